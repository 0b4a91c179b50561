"""The pages on which somebody begins and proposes a draft of a process, and a second person approves it.

A draft begins from a version, from uploaded files or from a diagram with only a start event. Its scenarios are replayed
before it is proposed and before it is approved.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import (
    DeploymentRejected,
    Draft,
    DraftChanged,
    DraftNotEditable,
    DraftOvertaken,
    DraftState,
    InvalidArgument,
    LimitExceeded,
    NotAuthorized,
    UnitOfWork,
)
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.companions import with_companions
from saanphaen.web.processes.drafts.forms import DraftActionForm, NewDraftForm, ProposalForm
from saanphaen.web.processes.drafts.labels import refusal_message
from saanphaen.web.processes.drafts.outdated_drafts import MergeChoice, update_outdated_draft
from saanphaen.web.processes.drafts.page import other_users_present, render_draft_list, render_draft_page
from saanphaen.web.processes.drafts.titles import NEW_PROCESS_TITLE, unused_draft_title
from saanphaen.web.processes.drafts.uploads import diagrams_for_editor, has_upload, read_upload
from saanphaen.web.processes.drafts.whole_versions import APPROVED, PROPOSED
from saanphaen.web.processes.inputs import RevisionAction
from saanphaen.web.processes.test_runs.scenarios import replay_scenarios
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS
from saanphaen.workflows.processes.drafts.approvers import adopt_draft
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from saanphaen.workflows.processes.drafts.presence import record_presence
from saanphaen.workflows.simulation.test_runs import draft_approval
from saanphaen.workflows.simulation.test_runs.scenarios import inherit_scenarios

_OPEN_STATES: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)
_MAX_OTHER_DRAFTS: Final = 3

_NO_DIAGRAM: Final = _l("There is no diagram in this file that can be opened. Choose a .bpmn file.")


def describe_other_drafts(read: Reading, draft: Draft) -> list[str]:
    """Return a message about each other open draft of the same process and its author, newest first."""
    open_drafts = read.drafts.find(
        states=_OPEN_STATES, process_id=draft.process_id, limit=_MAX_OTHER_DRAFTS, after=draft.id
    )
    others = open_drafts if draft.process_id else []
    names = directory().names_of(read.session, {other.created_by for other in others})
    return [
        _(
            "You have another draft of this process: “%(title)s”. Whichever comes later has to be merged.",
            title=translated(other.title),
        )
        if other.created_by == current_user.person_id
        else _(
            "%(name)s has a draft of this process open, too: “%(title)s”. Whichever comes later has to be merged.",
            name=names.get(other.created_by, other.created_by),
            title=translated(other.title),
        )
        for other in others
    ]


@blueprint.get("/processes/drafts")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The drafts of processes"), expect.ADMINS)
def drafts() -> str:
    """List the drafts, starting with those that await approval."""
    return render_draft_list()


@blueprint.post("/processes/drafts")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Start a draft"), expect.ADMINS)
def begin_draft() -> Response | tuple[str, int]:
    """Begin a draft of a version, of files drawn elsewhere, or of an empty diagram, and open it in the editor."""
    form = NewDraftForm(instance="new")
    if not form.validate():
        return render_draft_list(form=form), form.status
    base_id = form.definition
    title = form.title
    is_upload = has_upload()
    upload = read_upload(newest_seen_id=0, config=composition().engine.config)
    if is_upload and upload.errors:
        return render_draft_list(upload.errors[0].message), 422
    try:
        diagrams = diagrams_for_editor(upload.files)
    except DeploymentRejected as error:
        return render_draft_list(describe_problems(error.problems)[0].message_with_place), 422

    if is_upload and not diagrams:
        return render_draft_list(str(_NO_DIAGRAM)), 422

    def begin(uow: UnitOfWork) -> tuple[Draft, list[str]]:
        messages: list[str] = []
        if is_upload:
            files, messages = with_companions(uow, {**upload.files, **diagrams})
            new_draft = uow.drafts.create(files)
        elif base_id is None:
            return uow.drafts.create(new_diagram(title or NEW_PROCESS_TITLE)), []
        else:
            definition = uow.deployments.get(base_id)
            new_draft = uow.drafts.begin_from(base_id, title=title or unused_draft_title(uow, definition))
        inherit_scenarios(uow, new_draft)
        return new_draft, messages

    try:
        draft, messages = transact(begin)
    except (InvalidArgument, LimitExceeded):
        return render_draft_list(str(_NO_DIAGRAM)), 422
    with reading() as read:
        for message in [*messages, *describe_other_drafts(read, draft)]:
            # The category "due" displays the message as a warning.
            flash(message, "due")
    return redirect(url_for("processes.edit_draft", draft_id=draft.id), code=303)


@blueprint.get("/processes/drafts/<int:draft_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("A draft and its validation results"), expect.RECORD_ADMINS)
def draft(draft_id: int) -> str:
    """Show a draft with its validation results, history and available actions."""
    with reading() as read:
        return render_draft_page(read, draft_id)


@dataclass(frozen=True, slots=True)
class DraftAction:
    """An action on a draft, and the message that confirms it."""

    # Called with the unit of work, the draft's ID, and the submitted form.
    perform: Callable[[UnitOfWork, int, DraftActionForm], Draft]
    success_message: LazyString


DRAFT_ACTIONS: Final[dict[str, DraftAction]] = {
    "withdraw": DraftAction(
        lambda uow, draft_id, form: uow.proposals.withdraw(draft_id, revision=form.revision, note=form.note),
        _l("Withdrawn. It can be edited again."),
    ),
    "give_back": DraftAction(
        lambda uow, draft_id, form: uow.proposals.give_back(draft_id, revision=form.revision, note=form.note),
        _l("Returned to its author with your reason."),
    ),
    "approve": DraftAction(
        lambda uow, draft_id, form: draft_approval.approve_draft(
            uow, draft_id, revision=form.revision, note=form.note, confirmed=form.confirmed
        ),
        APPROVED,
    ),
    "merge": DraftAction(
        lambda uow, draft_id, form: update_outdated_draft(uow, draft_id, form.revision, MergeChoice()),
        _l("The draft is now based on the version in force. Review the changes again."),
    ),
    "adopt": DraftAction(
        lambda uow, draft_id, form: adopt_draft(uow, draft_id, form.revision, has_read=form.has_read),
        _l("You are now responsible for the whole draft. Propose it, and another administrator can approve it."),
    ),
    "discard": DraftAction(
        lambda uow, draft_id, form: uow.drafts.discard(draft_id, revision=form.revision),
        _l("Set aside. It stays in the list of all drafts and can be resumed."),
    ),
    "restore": DraftAction(
        lambda uow, draft_id, form: uow.drafts.restore(draft_id, revision=form.revision),
        _l("Editing resumed."),
    ),
}


@blueprint.post(f"/processes/drafts/<int:draft_id>/<any({', '.join(DRAFT_ACTIONS)}):action_name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Approve, return, withdraw or set aside a draft"), expect.RECORD_ADMINS)
def draft_action(draft_id: int, action_name: str) -> Response | tuple[str, int]:
    """Perform an action on a draft, or show why it is not possible."""
    form = DraftActionForm(action_name)
    if not form.validate():
        with reading() as read:
            return render_draft_page(read, draft_id, error_message=form.errors[0].message, form=form), form.status
    try:
        if action_name == "approve":
            replay_scenarios(draft_id)
        transact(lambda uow: DRAFT_ACTIONS[action_name].perform(uow, draft_id, form))
    except (DraftChanged, DraftNotEditable):
        return _report_conflict(draft_id, form)
    except (InvalidArgument, DeploymentRejected, NotAuthorized, DraftOvertaken, DomainError) as error:
        with reading() as read:
            return render_draft_page(read, draft_id, error_message=refusal_message(error), form=form), 422
    flash(str(DRAFT_ACTIONS[action_name].success_message), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/propose")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Propose a draft to a second person"), expect.RECORD_ADMINS)
def propose_draft(draft_id: int) -> Response | tuple[str, int]:
    """Propose a draft for approval by a second person."""
    revision = RevisionAction().revision
    with reading() as read:
        # A draft that alters a legally required step must cite the change of law that allows it.
        needs_grounds = any(problem.rule in NEED_GROUNDS for problem in read.drafts.problems(draft_id))
        form = ProposalForm(ask_legal_grounds=needs_grounds)
        if not form.validate():
            return render_draft_page(read, draft_id, form=form), 422
    details = form.details()
    try:
        replay_scenarios(draft_id)
        transact(lambda uow: draft_approval.propose_draft(uow, draft_id, revision=revision, **details))
    except (DraftChanged, DraftNotEditable):
        return _report_conflict(draft_id, form)
    except (InvalidArgument, DeploymentRejected, DomainError) as error:
        with reading() as read:
            return render_draft_page(read, draft_id, error_message=refusal_message(error), form=form), 422
    flash(str(PROPOSED), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/present")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Who else has a draft open"), expect.RECORD_ADMINS)
def present_at_draft(draft_id: int) -> str:
    """Record that the user has a draft open, and show who else has it open."""
    transact(lambda uow: record_presence(uow, draft_id))
    with reading() as read:
        names = other_users_present(read, [draft_id]).get(draft_id, [])
    return render_template("processes/_present.html", names=names, draft_id=draft_id)


def _report_conflict(draft_id: int, form: DraftActionForm | ProposalForm) -> Response | tuple[str, int]:
    """Show the changed draft with the user's note. Redirect if there is none, or an earlier submission saved it."""
    message = _("This draft has changed since you opened the page: check the current status, then decide again.")
    with reading() as read:
        seen_revision = RevisionAction().revision
        saved_notes = {event.note for event in read.drafts.events(draft_id) if event.revision > seen_revision}
        if form.note and form.note not in saved_notes:
            return render_draft_page(read, draft_id, error_message=message, form=form), 409
    flash(message, "due")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)
