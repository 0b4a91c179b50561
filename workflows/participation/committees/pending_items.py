"""Finds the items that await a committee's decision, and identifies the version of each.

For a project change, this module also describes in Thai what the committee is asked to approve.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Task, TaskFilter, UnitOfWork
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures, evaluation_notes
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes import contract as changes
from saanphaen.workflows.budget.project_changes.decisions import CHANGE
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.queries import change_decisions_by_step
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep, ProjectDifference
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_thai_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.organization.assignees import COMMITTEE_MEETING
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, AgendaItem, AgendaSection, Meeting, digest
from saanphaen.workflows.participation.committees.permissions import secretary_position
from saanphaen.workflows.participation.partnerships import process as partnerships
from saanphaen.workflows.participation.partnerships.queries import day_text, describe_terms
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.handover.shown_content import editions_shown_by_task, serialise_shown_editions
from saanphaen.workflows.processes.bindings.binding import action_of
from saanphaen.workflows.processes.contracts import Action, Contract

# The key prefix of a free item, which is typed into the agenda and has no task.
FREE_ITEM_PREFIX: Final = "free:"
TASK_ITEM_PREFIX: Final = "task:"
APPROVE: Final = "approve"
DEFER: Final = "defer"
_EVALUATION_OUTCOMES: Final = {APPROVE: "เห็นชอบ", "note": "รับทราบ", DEFER: "เลื่อนการพิจารณา"}
_FREE_OUTCOMES: Final = _EVALUATION_OUTCOMES | {"reject": "ไม่เห็นชอบ"}
_MAX_TASKS: Final = 200
_MAX_FREE_ITEMS: Final = 200
_PLANNERS_DECISIONS: Final = {
    changes.CONTRACT.process_id: (changes.CONTRACT, changes.COMMITTEE),
    partnerships.CONTRACT.process_id: (partnerships.CONTRACT, partnerships.DECIDE),
}
"""The resolutions that the planners record while there is no secretary, by process."""
FormComponent = Mapping[str, Any]
_PROJECT_FIELD_LABELS: Final = {
    "name": "ชื่อโครงการ",
    "reason": "หลักการและเหตุผล",
    "objectives": "วัตถุประสงค์",
    "output": "ผลผลิต",
    "outcome": "ผลลัพธ์",
    "target_group": "กลุ่มเป้าหมาย",
    "place": "พื้นที่ดำเนินการ",
    "district": "อำเภอ",
    "owner_name": "หน่วยงานรับผิดชอบ",
}


@dataclass(frozen=True, slots=True)
class PendingItem:
    """A task, evaluation or free item that awaits a committee's resolution. Its texts are in Thai."""

    key: str
    title: str
    summary: str = ""
    task: Task | None = None
    fields: Mapping[str, FormComponent] = field(default_factory=dict)  # of the task's decision form, by key
    change: ProjectChange | None = None
    # the unit and years of an evaluation
    scope: EvaluationScope | None = None
    section: int = AgendaSection.DECISION.value
    is_ready: bool = True  # false for an evaluation in which nobody has written yet
    item_id: int | None = None  # of the agenda item from which a free item was read

    @property
    def outcomes(self) -> Mapping[str, str]:
        """The possible outcomes with their labels."""
        if self.fields:
            return {str(option["value"]): option["label"] for option in self.fields["outcome"]["values"]}
        return _EVALUATION_OUTCOMES if self.scope else _FREE_OUTCOMES


def list_pending_items(read: UnitOfWork, unit: str) -> list[PendingItem]:
    """Return the pending items that are on no open agenda.

    They include the free items that any meeting left undecided or deferred, until they are resolved or withdrawn.
    """
    pending_items = [
        *_pending_tasks(read, unit),
        *_pending_evaluations(read, unit),
        *_waiting_free_items(read.session, unit),
    ]
    is_taken = AgendaItem.outcome.not_in(["", DEFER]) | (Meeting.stage.in_(OPEN_STAGES) & (AgendaItem.outcome == ""))
    agenda_query = (
        select(AgendaItem.source, AgendaItem.outcome)
        .join(Meeting)
        .where(AgendaItem.source.in_([pending_item.key for pending_item in pending_items]))
    )
    # An item with an open task is pending, regardless of earlier resolutions.
    keys_with_task = {pending_item.key for pending_item in pending_items if pending_item.task}
    taken_keys = {
        key
        for key, outcome in read.session.execute(agenda_query.where(is_taken))
        if not outcome or key not in keys_with_task
    }
    return [pending_item for pending_item in pending_items if pending_item.key not in taken_keys]


def pending_items_of(read: UnitOfWork, meeting: Meeting) -> dict[int, PendingItem]:
    """Return the pending item of each undecided agenda item, by the agenda item's ID.

    Items that were decided or withdrawn elsewhere are omitted.
    """
    pending_items = (
        *_pending_tasks(read, meeting.unit),
        *_pending_evaluations(read, meeting.unit),
        *_unsettled_free_items(read.session, meeting),
    )
    by_key = {pending_item.key: pending_item for pending_item in pending_items}
    return {item.id: by_key[item.source] for item in meeting.items if item.source in by_key and not item.outcome}


def pending_item_version(read: UnitOfWork, pending_item: PendingItem) -> str:
    """Return a string that changes when the pending item's documents or figures change."""
    if pending_item.scope:
        figures = evaluation_figures(
            read.session, pending_item.scope, day_of(read.now), ignore_interim=bool(pending_item.task)
        )
        return digest(
            figures.years,
            figures.issues,
            [(note.key, note.text) for note in evaluation_notes(read.session, pending_item.scope)],
        )
    if pending_item.change:
        return pending_item.change.sha256
    editions = editions_shown_by_task(read.session, read.tasks.get(pending_item.task.id)) if pending_item.task else ()
    return serialise_shown_editions(editions) or digest(pending_item.summary)


def committee_unit(process_id: str, positions: Sequence[str]) -> str:
    """Return the unit whose committee could resolve a task of these positions, or an empty string.

    This function runs no query.
    """
    if process_id == COMMITTEE_MEETING:
        return ""
    for position in positions:
        unit = split_group(position)[1]
        if position == secretary_position(unit) or (process_id in _PLANNERS_DECISIONS and position == planner_of(unit)):
            return unit
    return ""


def is_resolution_task(read: UnitOfWork, task: Task, unit: str) -> bool:
    """Return whether a task can be put on an agenda. `unit` is the task's `committee_unit`."""
    if secretary_position(unit) not in task.candidate_groups:
        contract, action = _PLANNERS_DECISIONS[task.process_id]
        if action_of(read, contract, task) != action:
            return False
    return bool(_decision_fields(read, task))


def _waiting_free_items(session: Session, unit: str) -> Iterator[PendingItem]:
    """Yield the unit's unsettled free items, oldest first.

    An item that was carried over is listed once. One that was typed again with the same heading and words replaces the
    earlier one, unless its meeting is on an earlier day.
    """
    later = aliased(AgendaItem)
    later_meeting = aliased(Meeting)
    is_repeated = exists().where(
        later_meeting.unit == unit,
        later.meeting_id == later_meeting.id,
        later.meeting_id > AgendaItem.meeting_id,
        (later.source == AgendaItem.source) | (later_meeting.day >= Meeting.day),
        later.source.startswith(FREE_ITEM_PREFIX),
        later.section == AgendaItem.section,
        later.title == AgendaItem.title,
        later.summary == AgendaItem.summary,
    )
    query = (
        select(AgendaItem)
        .join(Meeting)
        .where(Meeting.unit == unit, AgendaItem.source.startswith(FREE_ITEM_PREFIX), ~_is_settled(), ~is_repeated)
    )
    return map(_free_item, session.scalars(query.order_by(AgendaItem.id).limit(_MAX_FREE_ITEMS)))


def _unsettled_free_items(session: Session, meeting: Meeting) -> Iterator[PendingItem]:
    """Yield the free items of an agenda that are still to be decided.

    Returned minutes can reopen an agenda with an item that was resolved or withdrawn in the meantime.
    """
    query = select(AgendaItem).where(
        AgendaItem.meeting_id == meeting.id, AgendaItem.source.startswith(FREE_ITEM_PREFIX), ~_is_settled()
    )
    return map(_free_item, session.scalars(query))


def _is_settled() -> ColumnElement[bool]:
    """Return the condition that an item is withdrawn, or resolved at any meeting. A deferred item is neither."""
    same = aliased(AgendaItem)
    return exists().where(same.source == AgendaItem.source, same.is_withdrawn | same.outcome.not_in(["", DEFER]))


def _free_item(item: AgendaItem) -> PendingItem:
    return PendingItem(item.source, item.title, item.summary, section=item.section, item_id=item.id)


def _pending_tasks(read: UnitOfWork, unit: str) -> Iterator[PendingItem]:
    """Yield the secretary's decision tasks, and those that go to the planners while there is no secretary."""
    secretary_filter = TaskFilter(candidate_groups=[secretary_position(unit)])
    tasks = {task.id: task for task in read.tasks.find(secretary_filter, limit=_MAX_TASKS)}
    for contract, action in _PLANNERS_DECISIONS.values():
        tasks |= {task.id: task for task in _planners_tasks(read, unit, contract, action)}
    for task in tasks.values():
        if fields := _decision_fields(read, task):
            change = CHANGE.record_of_task(read.session, task)
            yield PendingItem(TASK_ITEM_PREFIX + task.id, *_describe_task(read, task, change), task, fields, change)


def _decision_fields(read: UnitOfWork, task: Task) -> dict[str, FormComponent]:
    """Return the fields of a task's form, if it asks for an outcome."""
    if not task.form_id or task.process_id == COMMITTEE_MEETING:
        return {}
    fields = dict(_walk_form_fields(json.loads(read.deployments.form(task.definition_id, task.form_id))))
    return fields if fields.get("outcome", {}).get("values") else {}


def _planners_tasks(read: UnitOfWork, unit: str, contract: Contract, action: Action) -> list[Task]:
    task_filter = TaskFilter(candidate_groups=[planner_of(unit)], process_id=contract.process_id)
    return [
        task for task in read.tasks.find(task_filter, limit=_MAX_TASKS) if action_of(read, contract, task) == action
    ]


def _walk_form_fields(component: FormComponent) -> Iterator[tuple[str, FormComponent]]:
    for child in component.get("components", ()):
        if child.get("type") == "group":
            yield from _walk_form_fields(child)
        elif "key" in child:
            yield child["key"], child


def _describe_task(read: UnitOfWork, task: Task, change: ProjectChange | None) -> tuple[str, str]:
    """Return the Thai title and summary of a task's agenda item."""
    if change:
        year = read.session.get_one(BudgetYear, change.year_id).fiscal_year
        names = ", ".join(project.after.brief.name for project in change.proposal.projects)
        return f"คำขอเปลี่ยนแปลงโครงการ ที่ {change.number}/{year}: {names}", "\n".join(change_lines(read.session, change))
    if partnership := partnerships.AGREEMENT.record_of_task(read.session, task):
        partners = ", ".join(dict.fromkeys(commitment.partner.name_th for commitment in partnership.commitments))
        return f"ความร่วมมือ: {partnership.title} ร่วมกับ {partners}", "\n".join(describe_terms(partnership))
    document = find_document(read.session, task.business_key or "")
    subject = document.title if document else task.business_key or ""
    if document and task.element_id in {"committee_resolution", "decide_review"}:
        return f"{'การทบทวน' if task.element_id == 'decide_review' else 'ร่าง'}{subject}", ""
    return f"{task.name} {subject}".strip(), ""


def _pending_evaluations(read: UnitOfWork, unit: str) -> Iterator[PendingItem]:
    """Yield the concluded evaluations, and those whose task is open."""
    concluded = select(Evaluation).where(Evaluation.unit == unit, Evaluation.concluded_on.is_not(None))
    # Maps each scope to its open task and to whether the evaluation is an interim one.
    evaluations: dict[EvaluationScope, tuple[Task | None, bool]] = {}
    for evaluation in read.session.scalars(concluded.order_by(Evaluation.id)):
        scope = EvaluationScope(unit, evaluation.first_year, evaluation.last_year)
        evaluations[scope] = None, not (evaluation.concluded_on and scope.is_over(evaluation.concluded_on))
    for task in _planners_tasks(read, unit, follow_up.CONTRACT, follow_up.EVALUATE):
        years = select(BudgetYear.fiscal_year).filter_by(unit=unit, process_instance_id=int(task.instance_id))
        evaluations |= {EvaluationScope(unit, year, year): (task, False) for year in read.session.scalars(years)}
    for scope, (open_task, is_interim) in evaluations.items():
        period = f"ปีงบประมาณ พ.ศ. {scope.first}" if scope.is_year else f"แผน พ.ศ. {scope.first}–{scope.last}"
        title = f"รายงานการประเมินผล{period}"
        if is_interim:
            title += " (ระหว่างดำเนินการ)"
        key = f"{'interim' if is_interim else 'evaluation'}:{scope.key}"
        is_ready = open_task is None or any(note.text for note in evaluation_notes(read.session, scope))
        yield PendingItem(key, title, task=open_task, scope=scope, is_ready=is_ready)


def change_lines(session: Session, change: ProjectChange) -> Iterator[str]:
    """Yield a change's reason, its differences, its funding and the Budget Bureau's opinion."""
    proposal = change.proposal
    yield f"เหตุผล: {proposal.reason}"
    for project in proposal.projects:
        yield from _describe_differences(project)
    # The key None holds the money that is returned from projects (positive) or reused (negative).
    if balance := proposal.amounts[None]:
        yield f"{'คืนเงินจากโครงการ' if balance > 0 else 'ใช้เงินที่คืนจากโครงการ'} {format_thai_baht(abs(balance))}"
    if proposal.leftover:
        yield f"ส่วนที่เป็นเงินเหลือจ่าย {format_thai_baht(proposal.leftover)}"
    if compensation := proposal.compensation:
        amount = format_thai_baht(compensation.amount)
        yield f"ชดเชยงบประมาณปี {compensation.fiscal_year} ที่พับไป: {compensation.name} {amount}"
    # Y2 projects are the ranked reserve for money that becomes free.
    if proposal.skipped:
        yield f"ข้ามโครงการ Y2 ลำดับที่ {', '.join(map(str, proposal.skipped))}: {proposal.skip_reason}"
    if opinion := change_decisions_by_step(session, change.id).get(ProjectChangeStep.OPINION):
        letter = f"หนังสือ {opinion.reference} ลงวันที่ {day_text(opinion.dated)}"
        yield f"ความเห็นของสำนักงบประมาณ ({letter}) {opinion.comment}".strip()


def _describe_differences(project: ProjectDifference) -> Iterator[str]:
    if project.is_new:
        action = "เพิ่ม"
    elif project.after.active:
        action = "แก้ไข"
    else:
        action = "ยกเลิก"
    yield f"{action}โครงการ: {project.before.brief.name or project.after.brief.name}"
    for key, pair in project.texts.items():
        if key in _PROJECT_FIELD_LABELS:
            before, after = map(thai_area_name, pair) if key == "district" else pair
            yield f"- {_PROJECT_FIELD_LABELS[key]}: " + (f"จาก “{before}” เป็น “{after or '-'}”" if before else after)
    for old, new in project.activities:
        if old.name not in {"", new.name}:
            yield f"- ชื่อกิจกรรม: จาก “{old.name}” เป็น “{new.name}”"
        if not old.name:
            yield f"- กิจกรรมใหม่ “{new.name}” {format_thai_baht(new.budget or 0)}"
        elif gain := (new.budget or 0) - (old.budget or 0):
            amounts = f"จาก {format_thai_baht(old.budget or 0)} เป็น {format_thai_baht(new.budget or 0)}"
            yield f"- กิจกรรม “{new.name}” {amounts} ({'เพิ่ม' if gain > 0 else 'ลด'} {format_thai_baht(abs(gain))})"
