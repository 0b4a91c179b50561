"""Undoes the latest change to a draft, from any of the draft's pages."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    StateConflict,
    UnitOfWork,
    form_ids,
)
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Code, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.changes.drafts import describe_draft_changes, summarise_changes
from saanphaen.web.processes.drafts.file_pages import read_origin_params
from saanphaen.web.processes.inputs import RevisionAction
from saanphaen.workflows.organization.roles import ADMINISTRATOR

_RETURN_ENDPOINTS: Final = {
    "forms": "processes.draft_forms",
    "decisions": "processes.draft_decisions",
    "texts": "message_texts.index",
}


class UndoAction(RevisionAction):
    """The page to return to."""

    place = Code()
    key = Code()
    file = Parameter(str)


@blueprint.post("/processes/drafts/<int:draft_id>/undo")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Undo the latest change from the list"), expect.RECORD_ADMINS)
def undo_step(draft_id: int) -> Response:
    """Undo the latest change that was made from the list, or on another page about the draft's files."""
    action = UndoAction()

    def undo(uow: UnitOfWork) -> str:
        changed = uow.drafts.files(draft_id)
        uow.drafts.undo(draft_id, revision=action.revision)
        return summarise_changes(describe_draft_changes(uow, draft_id, uow.drafts.files(draft_id), changed))

    try:
        flash(_("Undone: %(what)s", what=transact(undo)), "done")
    except StateConflict:
        # The category "due" displays the message as a warning.
        flash(_("This can no longer be undone because the draft has changed since."), "due")
    source_page = action.place
    # The ID of the form or decision that the user had open.
    key = action.key
    if key and source_page == "decisions":  # That page redirects to the list if the decision no longer exists.
        return redirect(
            url_for("processes.draft_decision", draft_id=draft_id, decision=key, **read_origin_params()), code=303
        )
    with reading() as read:
        if source_page == "forms" and key in form_ids(read.drafts.files(draft_id)):
            return redirect(
                url_for("processes.draft_form", draft_id=draft_id, form=key, **read_origin_params()), code=303
            )
    endpoint = _RETURN_ENDPOINTS.get(source_page, "processes.draft_steps")
    return redirect(url_for(endpoint, draft_id=draft_id, file=action.file), code=303)
