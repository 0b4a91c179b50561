"""Drafts of processes: begun from a version or from nothing, proposed, and approved by a second person."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import (
    DeploymentRejected,
    Draft,
    DraftChanged,
    DraftEvent,
    DraftNotEditable,
    DraftState,
    InvalidArgument,
    LimitExceeded,
    NotAuthorized,
    ProcessDefinition,
    Severity,
    UnitOfWork,
    WrittenDecision,
    in_utf_8,
    with_layout,
)
from web.core.approvals import approve_draft, may_approve
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.request_limits import takes_files
from web.core.route_guards import requires_role
from web.processes.blueprint import ADMINISTRATOR, blueprint
from web.processes.drafts.approvers import SecondPeople, approves_alone, second_people
from web.processes.drafts.comments import CommentsOpen, comments_of, require_answers
from web.processes.drafts.impact import Touched, touched_by
from web.processes.drafts.new_diagram import new_diagram
from web.processes.drafts.presence import editors_of
from web.processes.drafts.proposal_form import proposal_form, said_in
from web.processes.drafts.uploads import read_upload
from web.processes.drafts.whole_versions import APPROVED, PROPOSED
from web.processes.text.decision_tables import told_decisions
from web.processes.text.diagrams import diagrams_in
from web.processes.text.findings import ToldProblem, told_all
from web.processes.text.lanes import lanes_of
from web.processes.trials.scenario_words import ScenarioLine, scenario_lines
from web.processes.trials.scenarios import ScenariosChanged, require_scenarios
from web.task_forms import BoundForm
from web.text.typed_text import whole
from workflows.deploy_rules.required_steps import NEED_GROUNDS
from workflows.trials.scenarios import SET_ASIDE, take_over_scenarios

DRAFTS_OF_PAGE: Final = 50
_NO_DIAGRAM: Final = _l("There is no diagram in this file that can be opened. Choose a .bpmn file.")
_WAITING: Final = (DraftState.PROPOSED, DraftState.APPROVED, DraftState.EDITING)
_ORDER: Final = (*_WAITING, DraftState.DEPLOYED, DraftState.DISCARDED)
STATES: Final[dict[DraftState, LazyString]] = {
    DraftState.EDITING: _l("is being edited"),
    DraftState.PROPOSED: LazyString(
        lambda: _("waits for approval") if approves_alone() else _("waits for a second person")
    ),
    DraftState.APPROVED: _l("approved, waits for its day"),
    DraftState.DEPLOYED: _l("in force"),
    DraftState.DISCARDED: _l("laid aside"),
}
EVENTS: Final[dict[str, LazyString]] = {
    "created": _l("Begun"),
    "proposed": _l("Proposed"),
    "withdrawn": _l("Taken back to edit on"),
    "returned": _l("Returned to its author"),
    "approved": _l("Approved by a second person"),
    "approved_alone": _l("Approved by its author alone, as this installation allows"),
    "deployed": _l("Put in force"),
    "unchanged": _l("Put in force; it is what was in force already, so that there is no new version"),
    "refused": _l("Refused by the check on its day, and returned to its author"),
    "grounds_named": _l("A change of the law is named"),
    "grounds_confirmed": _l("Confirmed that the law no longer asks for this step as before"),
    "discarded": _l("Laid aside"),
    "restored": _l("Taken up again"),
    SET_ASIDE: _l("Scenarios set aside, because going back undoes what they expect"),
}


@dataclass(frozen=True, slots=True)
class DraftPage:
    """Everything that the page of a draft shows."""

    draft: Draft
    base: ProcessDefinition | None
    came_of_it: Sequence[ProcessDefinition]  # versions, once it is in force
    names: dict[str, str]
    events: Sequence[DraftEvent]
    problems: Sequence[ToldProblem]
    may_approve: bool
    approver: str  # the name of whoever looks at it
    second: SecondPeople | None
    grounds: str  # the change of the law that its proposal names
    files: Sequence[str]
    form: BoundForm
    touched: Sequence[Touched]  # its processes, as long as it is not in force
    decisions: Sequence[WrittenDecision]
    scenarios: Sequence[ScenarioLine]
    goes_back_to: ProcessDefinition | None  # the earlier version that it puts in force again as it was

    @property
    def newer(self) -> ProcessDefinition | None:
        """The version that has come since this draft was begun."""
        if self.base is None:
            return None
        newest = (process.newest for process in self.touched if process.newest is not None)
        return next((found for found in newest if found.key == self.base.key and found.id > self.base.id), None)

    @property
    def has_diagram(self) -> bool:
        """Tell whether there is something to draw on: decisions may be proposed alone."""
        return bool(diagrams_in(self.files))

    @property
    def refuses(self) -> bool:
        """Tell whether the gate would refuse it as it is, whatever change of the law is named."""
        return any(problem.refuses and not problem.needs_grounds for problem in self.problems)

    @property
    def against_the_law(self) -> dict[str, str]:
        """The steps that the law asks for and it goes without, by name, each with that law."""
        return {one.facts["name"]: one.facts["law"] for one in self.problems if one.needs_grounds}


LONGEST_TITLE = 200  # as the engine keeps it


@blueprint.get("/processes/drafts")
@requires_role(ADMINISTRATOR)
def drafts() -> str:
    """List the drafts: those that wait for somebody first."""
    return _list()


def _list(refused: str = "") -> str:
    after = request.args.get("after", type=int)
    laid_aside = request.args.get("all") == "1"
    states = () if laid_aside else _WAITING
    with reading() as read:
        found = read.drafts.find(states=states, limit=DRAFTS_OF_PAGE + 1, after=after)
        page, rest = found[:DRAFTS_OF_PAGE], found[DRAFTS_OF_PAGE:]
        names = directory().names_of(read.session, {draft.changed_by for draft in page})
        order = [
            DraftState.PROPOSED,
            DraftState.APPROVED,
            DraftState.EDITING,
            DraftState.DEPLOYED,
            DraftState.DISCARDED,
        ]
        page.sort(key=lambda draft: order.index(draft.state))
        return render_template(
            "processes/drafts.html",
            refused=refused,
            drafts=page,
            editors=editors_of(read, [draft.id for draft in page]),
            names=names,
            states=STATES,
            next=page[-1].id if rest else None,
            laid_aside=laid_aside,
        )


@blueprint.post("/processes/drafts")
@requires_role(ADMINISTRATOR)
@takes_files
def begin_draft() -> Response | tuple[str, int]:
    """Begin a draft of a version, of files drawn elsewhere, or of an empty diagram, and open it in the editor."""
    base_id = request.form.get("definition", type=int)
    title = whole(request.form.get("title", "").strip(), LONGEST_TITLE)

    sent = [file for file in request.files.getlist("files") if file.filename]
    upload = read_upload(sent, seen=0, config=composition().engine.config)
    if sent and upload.errors:
        return _list(upload.errors[0].message), 422
    try:
        drawn = {name: in_utf_8(with_layout(upload.files[name], name), name) for name in diagrams_in(upload.files)}
    except DeploymentRejected as unreadable:
        return _list(told_all(unreadable.problems)[0].message), 422

    if sent and not drawn:
        return _list(str(_NO_DIAGRAM)), 422

    def begin(uow: UnitOfWork) -> Draft:
        if sent:
            return uow.drafts.create({**upload.files, **drawn})
        if base_id is None:
            return uow.drafts.create(new_diagram(title or str(_("New process"))), title=title or str(_("New process")))
        definition = uow.deployments.get(base_id)
        name = (definition.name or definition.key)[:160]
        called = title or _("%(name)s (draft from version %(number)s)", name=name, number=definition.version)
        begun = uow.drafts.begin_from(base_id, title=called)
        take_over_scenarios(uow, begun)
        return begun

    try:
        draft = transact(begin)
    except (InvalidArgument, LimitExceeded):
        return _list(str(_NO_DIAGRAM)), 422
    return redirect(url_for("processes.edit_draft", draft_id=draft.id), code=303)


@blueprint.get("/processes/drafts/<int:draft_id>")
@requires_role(ADMINISTRATOR)
def draft(draft_id: int) -> str:
    """Show one draft: what the check says, what happened to it, and what may happen next."""
    with reading() as read:
        return _show(read, draft_id)


@dataclass(frozen=True, slots=True)
class Act:
    """What somebody may do with a draft, and the words for having done it."""

    do: Callable[[UnitOfWork, int, int, str], Draft]
    done: LazyString


ACTS: Final[dict[str, Act]] = {
    "withdraw": Act(
        lambda uow, key, revision, note: uow.proposals.withdraw(key, revision=revision, note=note),
        _l("Taken back: it can be edited again."),
    ),
    "give_back": Act(
        lambda uow, key, revision, note: uow.proposals.give_back(key, revision=revision, note=note),
        _l("Returned to its author with your reason."),
    ),
    "approve": Act(
        lambda uow, key, revision, note: approve_draft(
            uow, key, revision=revision, note=note, confirmed=request.form.getlist("confirmed")
        ),
        APPROVED,
    ),
    "discard": Act(
        lambda uow, key, revision, _note: uow.drafts.discard(key, revision=revision),
        _l("Laid aside. It stays in the list of all drafts and can be taken up again."),
    ),
    "restore": Act(
        lambda uow, key, revision, _note: uow.drafts.restore(key, revision=revision),
        _l("Taken up again."),
    ),
}


@blueprint.post("/processes/drafts/<int:draft_id>/<any(withdraw, give_back, approve, discard, restore):act>")
@requires_role(ADMINISTRATOR)
def act_on_draft(draft_id: int, act: str) -> Response | tuple[str, int]:
    """Move a draft on, or say why it cannot be."""
    revision = request.form.get("revision", 0, type=int)
    note = request.form.get("note", "")

    def do(uow: UnitOfWork) -> None:
        ACTS[act].do(uow, draft_id, revision, note)
        if act == "approve":
            require_answers(uow, draft_id)

    try:
        if act == "approve":
            require_scenarios(draft_id)
        transact(do)
    except (DraftChanged, DraftNotEditable):
        return _look_again(draft_id)
    except (InvalidArgument, DeploymentRejected, NotAuthorized, CommentsOpen, ScenariosChanged) as refused:
        with reading() as read:
            return _show(read, draft_id, refused=_reason(refused), note=note), 422
    flash(str(ACTS[act].done), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/propose")
@requires_role(ADMINISTRATOR)
def propose_draft(draft_id: int) -> Response | tuple[str, int]:
    """Hand a draft to a second person."""
    revision = request.form.get("revision", 0, type=int)
    with reading() as read:
        grounds = any(problem.rule in NEED_GROUNDS for problem in read.drafts.problems(draft_id))
        form = proposal_form(read, request.form.to_dict(flat=False), grounds=grounds)
        if form.errors:
            return _show(read, draft_id, form=form), 422
    said = said_in(form)
    try:
        require_scenarios(draft_id)
        transact(lambda uow: uow.proposals.propose(draft_id, revision=revision, **said))
    except (DraftChanged, DraftNotEditable):
        return _look_again(draft_id)
    except (InvalidArgument, DeploymentRejected, ScenariosChanged) as refused:
        with reading() as read:
            return _show(read, draft_id, refused=_reason(refused), form=form), 422
    flash(str(PROPOSED), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


def _look_again(draft_id: int) -> Response:
    flash(_("This draft has changed since you opened the page: look at how it stands now, then decide again."), "due")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)


def _show(read: Reading, draft_id: int, *, refused: str = "", note: str = "", form: BoundForm | None = None) -> str:
    found = read.drafts.get(draft_id)
    events = read.drafts.events(draft_id)
    people = {found.created_by, found.changed_by, *(event.actor for event in events)}
    files = read.drafts.files(draft_id)
    problems = told_all(read.drafts.problems(draft_id), files)
    names = directory().names_of(read.session, {*people, current_user.person_id})
    processes = [bundle.process for bundle in read.drafts.bundles(draft_id)]
    page = DraftPage(
        draft=found,
        base=read.deployments.get(found.base_id) if found.base_id else None,
        came_of_it=read.deployments.find(deployment_id=found.deployment_id) if found.deployment_id else (),
        names=names,
        events=events,
        problems=problems,
        may_approve=may_approve(*read.drafts.authors(draft_id)),
        approver=names.get(current_user.person_id, ""),
        second=second_people(read, found),
        grounds=read.proposals.grounds(draft_id),
        files=sorted(files),
        form=form or proposal_form(read, grounds=any(problem.needs_grounds for problem in problems)),
        touched=touched_by(read, found) if found.state is not DraftState.DEPLOYED else (),
        decisions=told_decisions(processes, files),
        scenarios=scenario_lines(read, draft_id),
        goes_back_to=read.proposals.goes_back_to(draft_id),
    )
    return render_template(
        "processes/draft.html",
        comments=comments_of(read, draft_id),
        strays=lanes_of(processes)["strays"],
        page=page,
        states=STATES,
        events=EVENTS,
        form=page.form,
        refused=refused,
        note=note,
    )


def _reason(refused: Exception) -> str:
    if isinstance(refused, DeploymentRejected):
        if all(one.rule in NEED_GROUNDS for one in refused.problems if one.severity is Severity.ERROR):
            return str(_("Nothing is approved yet: confirm the change of the law for each step that it concerns."))
        return str(_("The check found something that must be mended first; it is listed below."))
    if isinstance(refused, CommentsOpen):
        return str(_("A comment at a step has no answer yet. It is listed below: have it answered, then approve."))
    if isinstance(refused, ScenariosChanged):
        return str(_("A scenario comes to something else than before: mend the draft, or accept what has changed."))
    if isinstance(refused, NotAuthorized):
        return str(
            _("Another administrator has to approve it: nobody approves what they proposed or edited themselves.")
        )
    return str(_("Write in one sentence what changes and why."))
