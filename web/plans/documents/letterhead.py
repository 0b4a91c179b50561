"""A unit's writers say what its letters have at their head and foot: address, number, signatory, emblem."""

from __future__ import annotations

from typing import Final

from flask import flash, make_response, redirect, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import NotAuthorized
from web.core.composition import reading, transact
from web.core.error_pages.field_errors import own_words
from web.core.http.request_limits import takes_files
from web.core.permissions.route_guards import signed_in
from web.organization.staffing.edit_conflicts import conflict_messages, was_shown
from web.plans.documents.letter_page import letters_page
from web.plans.documents.reports import ONE_AT_A_TIME
from web.plans.documents.views import blueprint
from web.plans.plan_page.page import may_draft, visible_document
from workflows.core.calendar import day_of
from workflows.core.thai import tidy
from workflows.organization.staffing.conflicts import ChangedMeanwhile
from workflows.plans.documents.errors import EmblemRefused
from workflows.plans.documents.official_letters.letterheads import (
    LARGEST_EMBLEM,
    TEXTS,
    change_letterhead,
    check_emblem,
)
from workflows.plans.schedule.cycles import plan_key

_LONGEST: Final = 300
_MOST_LINES: Final = 4


@blueprint.post("/plans/<cycle>/<unit>/letterhead")
@takes_files
@signed_in
def save_letterhead(cycle: str, unit: str) -> Response:
    """Keep it for all letters of the unit from now on."""
    with reading() as read:
        document, today = visible_document(read, current_user, plan_key(cycle, unit)), day_of(read.now)
    if not may_draft(current_user, document):
        raise NotAuthorized
    typed = {name: "\n".join(filter(None, map(tidy, request.form.get(name, "").splitlines()))) for name in TEXTS}
    too_long = _("Write at most %(lines)s lines with %(signs)s characters in total.", lines=_MOST_LINES, signs=_LONGEST)
    problems = {
        name: too_long for name, said in typed.items() if len(said) > _LONGEST or said.count("\n") >= _MOST_LINES
    }
    if not typed["address"]:
        problems["address"] = _("Write the name of the office that sends the letters.")
    sent = request.files.get("emblem")
    emblem = sent.read(LARGEST_EMBLEM + 1) if sent else b"" if request.form.get("without_emblem") else None
    try:
        if sent:
            with ONE_AT_A_TIME:
                check_emblem(emblem or b"", today)
    except EmblemRefused as refused:
        problems["emblem"] = own_words(refused)
    again = {"emblem": _("Choose the file of the emblem again.")} if sent else {}
    if problems:
        with reading() as read:
            return make_response(letters_page(read, document, typed, again | problems), 422)
    try:
        transact(lambda uow: change_letterhead(uow, document, typed, emblem, shown=was_shown(request.form)))
    except ChangedMeanwhile as conflict:
        with reading() as read:
            return make_response(letters_page(read, document, typed, conflict_messages(read, conflict) | again), 409)
    flash(
        _(
            "The letterhead is saved. Stored letters stay the same until regenerated. A new prefix applies only to "
            "later letters."
        ),
        "done",
    )
    return redirect(url_for("papers.letters", cycle=cycle, unit=unit), code=303)
