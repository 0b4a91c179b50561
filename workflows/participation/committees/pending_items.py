"""Finds the matters that wait for a committee, and identifies the version of each.

For a project change, it describes in Thai what the committee is asked to approve.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Task, TaskFilter, UnitOfWork
from workflows.budget.evaluation.models import Evaluation
from workflows.budget.evaluation.queries import figures_of, notes_of
from workflows.budget.evaluation.scopes import Scope
from workflows.budget.ledger import follow_up
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.project_changes import contract as changes
from workflows.budget.project_changes.decisions import CHANGE
from workflows.budget.project_changes.models import ProjectChange
from workflows.budget.project_changes.queries import decisions_of
from workflows.budget.project_changes.values import Difference, Step
from workflows.core.calendar import day_of
from workflows.core.money import format_thai_baht
from workflows.imports.readers.values.areas import full_name
from workflows.organization.assignees import COMMITTEE_MEETING
from workflows.organization.roles import split_group
from workflows.organization.structure.installation_scope import planner_of
from workflows.participation.committees.models import OPEN, AgendaSection, Item, Meeting, digest
from workflows.participation.committees.permissions import secretary_of
from workflows.participation.partnerships import process as partnerships
from workflows.participation.partnerships.queries import day_text, terms_of
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.handover.shown_content import shown_by, write_shown
from workflows.processes.bindings.binding import action_of
from workflows.processes.contracts import Action, Contract

FREE: Final = "free:"
TASK: Final = "task:"
APPROVE: Final = "approve"
DEFER: Final = "defer"
_EVALUATION_OUTCOMES: Final = {APPROVE: "เห็นชอบ", "note": "รับทราบ", DEFER: "เลื่อนการพิจารณา"}
_FREE_OUTCOMES: Final = _EVALUATION_OUTCOMES | {"reject": "ไม่เห็นชอบ"}
_MAX_TASKS: Final = 200
_PLANNERS_DECISIONS: Final = {
    changes.CONTRACT.process_id: (changes.CONTRACT, changes.COMMITTEE),
    partnerships.CONTRACT.process_id: (partnerships.CONTRACT, partnerships.DECIDE),
}
"""The resolutions that the planners record while there is no secretary, by process."""
Component = Mapping[str, Any]
_FIELDS: Final = {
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
class Matter:
    """Something on which a committee can resolve. Its texts are in Thai."""

    key: str
    title: str
    summary: str = ""
    task: Task | None = None
    fields: Mapping[str, Component] = field(default_factory=dict)  # of the task's decision form, by key
    change: ProjectChange | None = None
    scope: Scope | None = None
    section: int = AgendaSection.DECISION.value
    is_ready: bool = True  # false for an evaluation in which nobody has written yet

    @property
    def outcomes(self) -> Mapping[str, str]:
        """The possible outcomes with their labels."""
        if self.fields:
            return {str(one["value"]): one["label"] for one in self.fields["outcome"]["values"]}
        return _EVALUATION_OUTCOMES if self.scope else _FREE_OUTCOMES


def waiting(read: UnitOfWork, unit: str) -> list[Matter]:
    """Return the matters that are on no open agenda, including the free items that the last meeting left undecided."""
    finished = select(Meeting).where(Meeting.unit == unit, Meeting.stage.not_in(OPEN)).order_by(Meeting.id.desc())
    last = read.session.scalar(finished.limit(1))
    matters = [*_tasks(read, unit), *_evaluations(read, unit), *_free(last.items if last else ())]
    is_taken = Item.outcome.not_in(["", DEFER]) | (Meeting.stage.in_(OPEN) & (Item.outcome == ""))
    listed = select(Item.source, Item.outcome).join(Meeting).where(Item.source.in_([one.key for one in matters]))
    with_task = {one.key for one in matters if one.task}  # an open task waits whatever was resolved before
    taken = {
        key for key, outcome in read.session.execute(listed.where(is_taken)) if not outcome or key not in with_task
    }
    return [one for one in matters if one.key not in taken]


def matters_of(read: UnitOfWork, meeting: Meeting) -> dict[int, Matter]:
    """Return the matters of undecided items by item id, without those that were decided or withdrawn elsewhere."""
    found = (*_tasks(read, meeting.unit), *_evaluations(read, meeting.unit), *_free(meeting.items))
    by_key = {one.key: one for one in found}
    return {one.id: by_key[one.source] for one in meeting.items if one.source in by_key and not one.outcome}


def version_of(read: UnitOfWork, matter: Matter) -> str:
    """Return a text that changes when the matter's documents or figures change."""
    if matter.scope:
        figures = figures_of(read.session, matter.scope, day_of(read.now), latest=bool(matter.task))
        return digest(
            figures.years, figures.issues, [(one.key, one.text) for one in notes_of(read.session, matter.scope)]
        )
    if matter.change:
        return matter.change.sha256
    editions = shown_by(read.session, read.tasks.get(matter.task.id)) if matter.task else ()
    return write_shown(editions) or digest(matter.summary)


def committee_unit(process_id: str, positions: Sequence[str]) -> str:
    """Return the unit whose committee could resolve a task of these positions, or an empty text. It needs no query."""
    for position in positions if process_id != COMMITTEE_MEETING else ():
        unit = split_group(position)[1]
        if position == secretary_of(unit) or (process_id in _PLANNERS_DECISIONS and position == planner_of(unit)):
            return unit
    return ""


def is_resolution_task(read: UnitOfWork, task: Task, unit: str) -> bool:
    """Tell whether a task for which `committee_unit` returned this unit can be put on an agenda."""
    if secretary_of(unit) not in task.candidate_groups:
        contract, action = _PLANNERS_DECISIONS[task.process_id]
        if action_of(read, contract, task) != action:
            return False
    return bool(_decision_fields(read, task))


def _free(items: Sequence[Item]) -> Iterator[Matter]:
    return (
        Matter(one.source, one.title, one.summary, section=one.section) for one in items if one.source.startswith(FREE)
    )


def _tasks(read: UnitOfWork, unit: str) -> Iterator[Matter]:
    """Yield the secretary's decision tasks, and those that go to the planners while there is no secretary."""
    own = TaskFilter(candidate_groups=[secretary_of(unit)])
    tasks = {task.id: task for task in read.tasks.find(own, limit=_MAX_TASKS)}
    for contract, action in _PLANNERS_DECISIONS.values():
        tasks |= {task.id: task for task in _planners_tasks(read, unit, contract, action)}
    for task in tasks.values():
        if fields := _decision_fields(read, task):
            change = CHANGE.of_task(read.session, task)
            yield Matter(TASK + task.id, *_describe(read, task, change), task, fields, change)


def _decision_fields(read: UnitOfWork, task: Task) -> dict[str, Component]:
    """Return the fields of a task's form, if it asks for an outcome."""
    if not task.form_id or task.process_id == COMMITTEE_MEETING:
        return {}
    fields = dict(_fields(json.loads(read.deployments.form(task.definition_id, task.form_id))))
    return fields if fields.get("outcome", {}).get("values") else {}


def _planners_tasks(read: UnitOfWork, unit: str, contract: Contract, action: Action) -> list[Task]:
    wanted = TaskFilter(candidate_groups=[planner_of(unit)], process_id=contract.process_id)
    return [task for task in read.tasks.find(wanted, limit=_MAX_TASKS) if action_of(read, contract, task) == action]


def _fields(component: Component) -> Iterator[tuple[str, Component]]:
    for child in component.get("components", ()):
        if child.get("type") == "group":
            yield from _fields(child)
        elif "key" in child:
            yield child["key"], child


def _describe(read: UnitOfWork, task: Task, change: ProjectChange | None) -> tuple[str, str]:
    if change:
        year = read.session.get_one(BudgetYear, change.year_id).fiscal_year
        names = ", ".join(one.after.brief.name for one in change.proposal.projects)
        return f"คำขอเปลี่ยนแปลงโครงการ ที่ {change.number}/{year}: {names}", "\n".join(change_lines(read.session, change))
    if partnership := partnerships.AGREEMENT.of_task(read.session, task):
        partners = ", ".join(dict.fromkeys(one.partner.name_th for one in partnership.commitments))
        return f"ความร่วมมือ: {partnership.title} ร่วมกับ {partners}", "\n".join(terms_of(partnership))
    document = find_document(read.session, task.business_key or "")
    subject = document.title if document else task.business_key or ""
    if document and task.element_id in {"committee_resolution", "decide_review"}:
        return f"{'การทบทวน' if task.element_id == 'decide_review' else 'ร่าง'}{subject}", ""
    return f"{task.name} {subject}".strip(), ""


def _evaluations(read: UnitOfWork, unit: str) -> Iterator[Matter]:
    """Yield the concluded evaluations, and those whose task is open."""
    concluded = select(Evaluation).where(Evaluation.unit == unit, Evaluation.concluded_on.is_not(None))
    found: dict[Scope, tuple[Task | None, bool]] = {}
    for one in read.session.scalars(concluded.order_by(Evaluation.id)):
        scope = Scope(unit, one.first_year, one.last_year)
        found[scope] = None, not (one.concluded_on and scope.is_over(one.concluded_on))
    for task in _planners_tasks(read, unit, follow_up.CONTRACT, follow_up.EVALUATE):
        years = select(BudgetYear.fiscal_year).filter_by(unit=unit, process_instance_id=int(task.instance_id))
        found |= {Scope(unit, year, year): (task, False) for year in read.session.scalars(years)}
    for scope, (open_task, is_interim) in found.items():
        period = f"ปีงบประมาณ พ.ศ. {scope.first}" if scope.is_year else f"แผน พ.ศ. {scope.first}–{scope.last}"
        title = f"รายงานการประเมินผล{period}{' (ระหว่างดำเนินการ)' * is_interim}"
        key = f"{'interim' if is_interim else 'evaluation'}:{scope.key}"
        is_ready = open_task is None or any(one.text for one in notes_of(read.session, scope))
        yield Matter(key, title, task=open_task, scope=scope, is_ready=is_ready)


def change_lines(session: Session, change: ProjectChange) -> Iterator[str]:
    """Yield a change's reason, its differences, its funding and the Budget Bureau's opinion."""
    proposal = change.proposal
    yield f"เหตุผล: {proposal.reason}"
    for project in proposal.projects:
        yield from _differences(project)
    if balance := proposal.amounts[None]:
        yield f"{'คืนเงินจากโครงการ' if balance > 0 else 'ใช้เงินที่คืนจากโครงการ'} {format_thai_baht(abs(balance))}"
    if proposal.leftover:
        yield f"ส่วนที่เป็นเงินเหลือจ่าย {format_thai_baht(proposal.leftover)}"
    if given := proposal.compensation:
        yield f"ชดเชยงบประมาณปี {given.fiscal_year} ที่พับไป: {given.name} {format_thai_baht(given.amount)}"
    if proposal.skipped:
        yield f"ข้ามโครงการ Y2 ลำดับที่ {', '.join(map(str, proposal.skipped))}: {proposal.skip_reason}"
    if opinion := decisions_of(session, change.id).get(Step.OPINION):
        letter = f"หนังสือ {opinion.reference} ลงวันที่ {day_text(opinion.dated)}"
        yield f"ความเห็นของสำนักงบประมาณ ({letter}) {opinion.comment}".strip()


def _differences(project: Difference) -> Iterator[str]:
    action = "เพิ่ม" if project.is_new else "แก้ไข" if project.after.active else "ยกเลิก"
    yield f"{action}โครงการ: {project.before.brief.name or project.after.brief.name}"
    for key, pair in project.texts.items():
        if key in _FIELDS:
            before, after = map(full_name, pair) if key == "district" else pair
            yield f"- {_FIELDS[key]}: " + (f"จาก “{before}” เป็น “{after or '-'}”" if before else after)
    for old, new in project.activities:
        if old.name not in {"", new.name}:
            yield f"- ชื่อกิจกรรม: จาก “{old.name}” เป็น “{new.name}”"
        if not old.name:
            yield f"- กิจกรรมใหม่ “{new.name}” {format_thai_baht(new.budget or 0)}"
        elif gain := (new.budget or 0) - (old.budget or 0):
            amounts = f"จาก {format_thai_baht(old.budget or 0)} เป็น {format_thai_baht(new.budget or 0)}"
            yield f"- กิจกรรม “{new.name}” {amounts} ({'เพิ่ม' if gain > 0 else 'ลด'} {format_thai_baht(abs(gain))})"
