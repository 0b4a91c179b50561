"""Renders the list of process drafts and the page of a single draft.

A draft is an editable copy of a process. An administrator proposes it and, normally, another approves it. A draft that
drops or alters a legally required step must cite its grounds: the change of law that allows it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import render_template
from flask_login import current_user

from saanphaen.engine import (
    Draft,
    DraftEvent,
    DraftState,
    ProcessDefinition,
    WrittenDecision,
)
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions.approvals import may_approve
from saanphaen.web.core.permissions.installation_scope import serves_one_province
from saanphaen.web.core.task_forms import told
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.approvers import DraftApprovers, find_draft_approvers
from saanphaen.web.processes.drafts.comments import load_draft_comments
from saanphaen.web.processes.drafts.forms import NOTE_LABELS, DraftActionForm, NewDraftForm, ProposalForm, last_proposal
from saanphaen.web.processes.drafts.impact import (
    AffectedProcess,
    VersionUsage,
    affected_processes,
    older_versions_in_use,
)
from saanphaen.web.processes.drafts.labels import EVENTS, STATES, describe_violation
from saanphaen.web.processes.drafts.outdated_drafts import NewerVersion, describe_newer_version
from saanphaen.web.processes.drafts.step_notes import step_notes
from saanphaen.web.processes.inputs import ShowAllQuery
from saanphaen.web.processes.test_runs.coverage import tested_bundle, unreached_steps
from saanphaen.web.processes.test_runs.scenario_labels import ScenarioRow, build_scenario_rows
from saanphaen.web.processes.text.diagrams import diagrams_in
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problems
from saanphaen.web.processes.text.grouped_findings import grouped_findings
from saanphaen.web.processes.text.lanes import analyse_lanes
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES
from saanphaen.workflows.processes.drafts.presence import people_present
from saanphaen.workflows.simulation.test_runs.draft_approval import why_not_approve, why_not_propose

DRAFTS_PER_PAGE: Final = 50
_OPEN_STATES: Final = (DraftState.PROPOSED, DraftState.APPROVED, DraftState.EDITING)
_STATE_ORDER: Final = (*_OPEN_STATES, DraftState.DEPLOYED, DraftState.DISCARDED)


@dataclass(frozen=True, slots=True)
class DraftPage:
    """Everything that the page of a draft shows."""

    draft: Draft
    # The version from which the draft was started.
    base: ProcessDefinition | None
    deployed_versions: Sequence[ProcessDefinition]  # The versions that deploying the draft created.
    older_versions: Sequence[VersionUsage]  # Older versions that still have running instances.
    # People's names by person ID.
    names: dict[str, str]
    events: Sequence[DraftEvent]
    problems: Sequence[DescribedProblem]
    # For display: grouped by cause for the author, and in full for the approver.
    findings: Sequence[DescribedProblem]
    may_approve: bool
    refusal: DomainError | None  # Why the draft cannot be proposed or approved now.
    approver: str  # The name of the current user.
    possible_approvers: DraftApprovers | None
    grounds: str  # The legal change that the proposal cites.
    files: Sequence[str]
    form: ProposalForm
    affected: Sequence[AffectedProcess]  # The draft's processes. Empty once the draft is deployed.
    decisions: Sequence[WrittenDecision]
    scenarios: Sequence[ScenarioRow]
    restored_version: ProcessDefinition | None  # The earlier version that the draft restores unchanged.
    scheduled_drafts: Sequence[tuple[Draft, bool]]  # Those that such a rollback affects, and whether it keeps each.
    newer_version: NewerVersion | None  # The version deployed since the draft was started.
    is_update: bool  # Whether an upgrade created the draft from a shipped process.

    @property
    def merge_events(self) -> list[DraftEvent]:
        """The events in which the draft was updated to a newer version."""
        return [event for event in self.events if event.kind in {"merged", "undoes_newer"}]

    @property
    def affects_all_units(self) -> bool:
        """Whether the draft changes a planning process that all units use."""
        keys = {self.draft.process_id, *(process.newest.key for process in self.affected if process.newest is not None)}
        return not PLANNING_PROCESSES.isdisjoint(keys) and not serves_one_province()

    @property
    def returned(self) -> DraftEvent | None:
        """The approver's return of the draft, until it is proposed again."""
        last = next((event for event in reversed(self.events) if event.kind in ("proposed", "returned")), None)
        return last if last is not None and last.kind == "returned" else None

    @property
    def has_diagram(self) -> bool:
        """Whether the draft has a diagram. A draft may contain only decision tables."""
        return bool(diagrams_in(self.files))

    @property
    def has_blocking_errors(self) -> bool:
        """Whether validation would reject the draft even if it cited a legal change."""
        return any(problem.refuses and not problem.needs_grounds for problem in self.problems)

    @property
    def legal_violations(self) -> dict[str, DescribedProblem]:
        """The findings about legally required steps, by step name."""
        return {problem.facts["name"]: problem for problem in self.problems if problem.needs_grounds}


def render_draft_list(error_message: str = "", form: NewDraftForm | None = None) -> str:
    """Render the list of drafts. `error_message` explains why a new draft could not be started."""
    after = int_cursor("after", strict=True)
    show_all = ShowAllQuery().show_all
    states = () if show_all else _OPEN_STATES
    with reading() as read:
        drafts = read.drafts.find(states=states, limit=DRAFTS_PER_PAGE + 1, after=after)
        page, pagination = cursor_page("after", drafts, DRAFTS_PER_PAGE, lambda draft: draft.id)
        names = directory().names_of(
            read.session, {person_id for draft in page for person_id in (draft.created_by, draft.changed_by)}
        )
        page.sort(key=lambda draft: _STATE_ORDER.index(draft.state))
        return render_template(
            "processes/drafts.html",
            refused=error_message,
            form=form or NewDraftForm(instance="new"),
            drafts=page,
            editors=other_users_present(read, [draft.id for draft in page]),
            names=names,
            pagination=pagination,
            show_all=show_all,
        )


def other_users_present(read: Reading, draft_ids: Sequence[int]) -> dict[int, list[str]]:
    """Return the names of the other users who have each draft open."""
    present = people_present(read, draft_ids, without=current_user.person_id)
    names = directory().names_of(read.session, {person for people in present.values() for person in people})
    return {draft_id: [names.get(person, person) for person in people] for draft_id, people in present.items()}


def render_draft_page(
    read: Reading, draft_id: int, *, error_message: str = "", form: DraftActionForm | ProposalForm | None = None
) -> str:
    """Render the page of a draft, with the error message and the user's input after a failed action."""
    from saanphaen.web.processes.deadline_impact.page import diagram_urls, impact_view
    from saanphaen.web.processes.text.tables.decision_tables import describe_decisions

    draft = read.drafts.get(draft_id)
    events = read.drafts.events(draft_id)
    people = {draft.created_by, draft.changed_by, *(event.actor for event in events)}
    files = read.drafts.files(draft_id)
    validated = read.drafts.problems(draft_id)
    problems = describe_problems(validated, files)
    names = directory().names_of(read.session, {*people, current_user.person_id})
    bundles = read.drafts.bundles(draft_id)
    processes = [bundle.process for bundle in bundles]
    deployed_versions = read.deployments.find(deployment_id=draft.deployment_id) if draft.deployment_id else ()
    page = DraftPage(
        draft=draft,
        base=read.deployments.get(draft.base_id) if draft.base_id else None,
        deployed_versions=deployed_versions,
        older_versions=older_versions_in_use(read, deployed_versions),
        names=names,
        events=events,
        problems=problems,
        findings=grouped_findings(read, validated, files) if draft.state is DraftState.EDITING else problems,
        may_approve=may_approve(*read.drafts.authors(draft_id)),
        refusal=(why_not_propose if draft.state is DraftState.EDITING else why_not_approve)(read, draft_id),
        approver=names.get(current_user.person_id, ""),
        possible_approvers=find_draft_approvers(read, draft),
        grounds=read.proposals.grounds(draft_id),
        files=sorted(files),
        form=form
        if isinstance(form, ProposalForm)
        else ProposalForm(
            last_proposal(read, draft), ask_legal_grounds=any(problem.needs_grounds for problem in problems)
        ),
        affected=affected_processes(read, bundles) if draft.state is not DraftState.DEPLOYED else (),
        decisions=describe_decisions(processes, files),
        scenarios=build_scenario_rows(read, draft_id),
        restored_version=read.proposals.goes_back_to(draft_id),
        scheduled_drafts=read.proposals.scheduled_after_rollback(draft_id),
        newer_version=describe_newer_version(read, draft_id),
        is_update=read.drafts.offered_release(draft_id) is not None,
    )
    tested = tested_bundle(draft, bundles) if draft.state in _OPEN_STATES and not page.has_blocking_errors else None
    outcomes = [scenario.outcome for scenario in page.scenarios if scenario.is_played]
    deadlines = impact_view(read, bundles, validated) if draft.state in _OPEN_STATES else None
    return render_template(
        "processes/draft.html",
        deadlines=deadlines,
        unreached=unreached_steps(read, tested, outcomes),
        deadline_diagrams=diagram_urls(read, deadlines, draft_id, bundles) if deadlines else {},
        notes=step_notes(read, bundles) if page.affected else [],
        comments=load_draft_comments(read, draft_id),
        # The steps that are drawn in the lane of another role.
        strays=analyse_lanes(processes)["strays"],
        page=page,
        events=EVENTS,
        law_words=describe_violation,
        form=page.form,
        refused=error_message,
        unsaved_answers=told(form.bound) if form and not _offers_form(page, form) else (),
        action_forms={
            action: form if form and form.instance == action else DraftActionForm(action) for action in NOTE_LABELS
        },
    )


def _offers_form(page: DraftPage, form: DraftActionForm | ProposalForm) -> bool:
    """Return whether the page still has the fields of a submitted form."""
    state = page.draft.state
    if isinstance(form, ProposalForm):
        return state is DraftState.EDITING and not page.has_blocking_errors
    if form.instance == "withdraw":
        return state is DraftState.APPROVED
    is_blocked = form.instance == "approve" and (page.newer_version or page.has_blocking_errors or page.refusal)
    return state is DraftState.PROPOSED and page.may_approve and not is_blocked


@blueprint.app_template_global()
def draft_state_label(state: DraftState) -> str:
    """Return the name of a draft's state."""
    return str(STATES[state])
