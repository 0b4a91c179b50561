"""What the list of drafts and the page of one show."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import render_template, request
from flask_login import current_user

from engine import (
    Draft,
    DraftEvent,
    DraftState,
    ProcessDefinition,
    WrittenDecision,
)
from web.core.composition import Reading, directory, reading
from web.core.pagination import cursor_page, int_cursor
from web.core.permissions.approvals import may_approve
from web.core.permissions.installation_scope import serves_one_province
from web.core.task_forms import BoundForm
from web.processes.deadline_impact.page import diagram_urls, impact_view
from web.processes.drafts.approvers import SecondPeople, second_people
from web.processes.drafts.comments import comments_of
from web.processes.drafts.forms import proposal_form
from web.processes.drafts.impact import RunsOfVersion, Touched, left_behind, touched_by
from web.processes.drafts.labels import EVENTS, STATES, law_words
from web.processes.drafts.outdated_drafts import Meanwhile, meanwhile_of
from web.processes.drafts.presence import editors_of
from web.processes.drafts.step_notes import step_notes
from web.processes.test_runs.scenario_labels import ScenarioLine, scenario_lines
from web.processes.text.diagrams import diagrams_in
from web.processes.text.findings import ToldProblem, told_all
from web.processes.text.grouped_findings import grouped_findings
from web.processes.text.lanes import lanes_of
from web.processes.text.tables.decision_tables import told_decisions
from workflows.organization.assignees import PLANNING

DRAFTS_OF_PAGE: Final = 50
_WAITING: Final = (DraftState.PROPOSED, DraftState.APPROVED, DraftState.EDITING)
_ORDER: Final = (*_WAITING, DraftState.DEPLOYED, DraftState.DISCARDED)


@dataclass(frozen=True, slots=True)
class DraftPage:
    """Everything that the page of a draft shows."""

    draft: Draft
    base: ProcessDefinition | None
    came_of_it: Sequence[ProcessDefinition]  # versions, once it is in force
    left_behind: Sequence[RunsOfVersion]  # the versions before those, by which runs still go on
    names: dict[str, str]
    events: Sequence[DraftEvent]
    problems: Sequence[ToldProblem]
    findings: Sequence[ToldProblem]  # the problems as listed: by cause for the author, all of them for the approver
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
    meanwhile: Meanwhile | None  # the version that has come since it was begun
    is_update: bool  # an upgrade created it from a shipped process

    @property
    def caught_up(self) -> list[DraftEvent]:
        """Each time that it was brought up to a newer version."""
        return [event for event in self.events if event.kind in {"merged", "undoes_newer"}]

    @property
    def is_for_all(self) -> bool:
        """Tell whether it changes a process by which every unit makes its plan."""
        keys = {self.draft.process_id, *(one.newest.key for one in self.touched if one.newest is not None)}
        return not PLANNING.isdisjoint(keys) and not serves_one_province()

    @property
    def returned(self) -> DraftEvent | None:
        """The approver's return of the draft, until it is proposed again."""
        last = next((one for one in reversed(self.events) if one.kind in ("proposed", "returned")), None)
        return last if last is not None and last.kind == "returned" else None

    @property
    def has_diagram(self) -> bool:
        """Tell whether there is something to draw on: decisions may be proposed alone."""
        return bool(diagrams_in(self.files))

    @property
    def refuses(self) -> bool:
        """Tell whether the gate would refuse it as it is, whatever change of the law is named."""
        return any(problem.refuses and not problem.needs_grounds for problem in self.problems)

    @property
    def against_the_law(self) -> dict[str, ToldProblem]:
        """The steps that the law asks for and it touches, by name, each with its finding."""
        return {one.facts["name"]: one for one in self.problems if one.needs_grounds}


def list_page(refused: str = "") -> str:
    """Return the list of drafts, with why no new one was begun."""
    after = int_cursor("after", strict=True)
    laid_aside = request.args.get("all") == "1"
    states = () if laid_aside else _WAITING
    with reading() as read:
        found = read.drafts.find(states=states, limit=DRAFTS_OF_PAGE + 1, after=after)
        page, pagination = cursor_page("after", found, DRAFTS_OF_PAGE, lambda draft: draft.id)
        names = directory().names_of(read.session, {who for one in page for who in (one.created_by, one.changed_by)})
        page.sort(key=lambda draft: _ORDER.index(draft.state))
        return render_template(
            "processes/drafts.html",
            refused=refused,
            drafts=page,
            editors=editors_of(read, [draft.id for draft in page]),
            names=names,
            states=STATES,
            pagination=pagination,
            laid_aside=laid_aside,
        )


def draft_page(
    read: Reading, draft_id: int, *, refused: str = "", note: str = "", form: BoundForm | None = None
) -> str:
    """Return the page of a draft, with what was refused and what was typed for it."""
    found = read.drafts.get(draft_id)
    events = read.drafts.events(draft_id)
    people = {found.created_by, found.changed_by, *(event.actor for event in events)}
    files = read.drafts.files(draft_id)
    validated = read.drafts.problems(draft_id)
    problems = told_all(validated, files)
    names = directory().names_of(read.session, {*people, current_user.person_id})
    bundles = read.drafts.bundles(draft_id)
    processes = [bundle.process for bundle in bundles]
    came_of_it = read.deployments.find(deployment_id=found.deployment_id) if found.deployment_id else ()
    page = DraftPage(
        draft=found,
        base=read.deployments.get(found.base_id) if found.base_id else None,
        came_of_it=came_of_it,
        left_behind=left_behind(read, came_of_it),
        names=names,
        events=events,
        problems=problems,
        findings=grouped_findings(read, validated, files) if found.state is DraftState.EDITING else problems,
        may_approve=may_approve(*read.drafts.authors(draft_id)),
        approver=names.get(current_user.person_id, ""),
        second=second_people(read, found),
        grounds=read.proposals.grounds(draft_id),
        files=sorted(files),
        form=form or proposal_form(read, grounds=any(problem.needs_grounds for problem in problems), draft=found),
        touched=touched_by(read, bundles) if found.state is not DraftState.DEPLOYED else (),
        decisions=told_decisions(processes, files),
        scenarios=scenario_lines(read, draft_id),
        goes_back_to=read.proposals.goes_back_to(draft_id),
        meanwhile=meanwhile_of(read, draft_id),
        is_update=read.drafts.offered_release(draft_id) is not None,
    )
    deadlines = impact_view(read, bundles, validated) if found.state in _WAITING else None
    return render_template(
        "processes/draft.html",
        deadlines=deadlines,
        deadline_diagrams=diagram_urls(read, deadlines, draft_id, bundles) if deadlines else {},
        notes=step_notes(read, bundles) if page.touched else [],
        comments=comments_of(read, draft_id),
        strays=lanes_of(processes)["strays"],
        page=page,
        states=STATES,
        events=EVENTS,
        law_words=law_words,
        form=page.form,
        refused=refused,
        note=note,
    )
