"""Lets a unit start using the application in the middle of a cycle.

The adoption date is the day on which a province or cluster (the unit) began to use the application. A planner enters
the stages that were done earlier, with evidence, and a second person confirms the request. The stages' tasks are then
completed in the order of the process diagram.

If an office has added a step to the diagram, the planner records the stages before it, completes it online, and then
records the rest.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select, update
from typing_extensions import override

from saanphaen.engine import Task
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command, command_of
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import waiting_request_about
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.structure.installation_scope import adopted_on
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions.lifecycle import (
    files_of,
    get_document,
    hash_files,
    last_edition,
    latest_edition_status,
    planner_group_of,
)
from saanphaen.workflows.plans.models import (
    IS_CURRENT_DECISION,
    Consultation,
    Cycle,
    Decision,
    Document,
    PaperRecord,
    PaperRecordKind,
    PlanFile,
    PlanStep,
)
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import (
    EvidenceMissing,
    NotBeforeAdoption,
    PaperIncomplete,
    PlanMovedOn,
    ProcessBlocked,
    StageMissing,
)
from saanphaen.workflows.plans.rules.plan_types import cycle_kind_of, plans_in_family
from saanphaen.workflows.plans.rules.steps import PlanStage, stages_of
from saanphaen.workflows.plans.states import CycleKind, DecisionSubject, DocumentState, FileRole, PlanLevel, StepState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_TASKS_BY_STAGE: Final[Mapping[str, tuple[str, ...]]] = {
    "review_decision": ("decide_review",),
    "work_plan": ("work_plan",),
    "data_returns": ("close_collection",),
    "analysis": ("analysis",),
    "survey": ("survey",),
    "cluster_inputs": ("close_gathering",),
    "consolidate": ("consolidate",),
    "draft": ("draft",),
    "consultation": ("plan_meeting", "sign_invitation", "hold_meeting"),
    "committee": ("amend_draft", "committee_resolution"),
    "submission": ("sign_submission",),
}
"""The tasks that recording a stage completes. After a consultation the plan waits for its amended draft."""
STAGES_REQUIRING_FILE: Final = frozenset({"review_decision", "draft", "consultation", "committee", "submission"})
"""The stages whose evidence must be a file. For the other stages, a description is enough."""
# These stages end automatically if no office is asked.
_DATA_COLLECTION_STAGES: Final = frozenset({"data_returns", "cluster_inputs"})
_FILE_ROLE_BY_STAGE: Final = {
    "survey": FileRole.SURVEY,
    "consultation": FileRole.MINUTES,
    "committee": FileRole.MINUTES,
}
_OUTCOMES: Final = {
    "decide_review": DecisionOutcome.REVISE,
    "sign_invitation": DecisionOutcome.SIGN,
    "committee_resolution": DecisionOutcome.APPROVE,
    "sign_submission": DecisionOutcome.SIGN,
}
# The comment on each completed task: "Done before the system came into use".
_NOTE: Final = "ดำเนินการก่อนเริ่มใช้ระบบ"


@dataclass(frozen=True, slots=True)
class DoneStage:
    """A completed stage, with the date on which it was actually done and its evidence."""

    stage: str
    done_on: dt.date
    # A description of the evidence, or the number of the submission letter.
    reference: str = ""
    file: Attachment | None = None


@dataclass(frozen=True)
class RecordEarlierWork(Command):
    """Record the next stages of a plan as done before adoption."""

    kind = "before_adoption"

    plan_key: str
    stages: tuple[DoneStage, ...]
    edition_hash: str = ""  # `latest_edition_hash` when the request was made
    amended_book: Attachment | None = None  # what the committee approved, if it differs from the consulted draft

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        """Require the next stages without a gap. Only a yearly revision may leave out the consultation."""
        document = get_document(uow.session, self.plan_key)
        recording.ensure_position(uow, planner_group_of(document))
        remaining_codes = [stage.code for stage in recordable_stages(uow, document)]
        requested_codes = [done_stage.stage for done_stage in self.stages]
        if not remaining_codes or not set(requested_codes) <= set(remaining_codes):
            raise PlanMovedOn
        if "committee" in requested_codes and self.edition_hash != latest_edition_hash(uow, document):
            raise PlanMovedOn
        if "consultation" not in requested_codes and "draft" in remaining_codes and _is_revision(uow, document):
            remaining_codes.remove("consultation")  # not needed if a revision does not change the substance
        if not requested_codes or requested_codes != remaining_codes[: len(requested_codes)]:
            first_missing = next((code for code in remaining_codes if code not in requested_codes), remaining_codes[0])
            raise StageMissing(field=f"{first_missing}_date")
        self._check_stages(uow, document)
        return ApprovalTarget(document.unit, earlier_work_subject(document), document.title)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        document = get_document(uow.session, self.plan_key)
        for done_stage in self.stages:
            paper = recording.store(
                uow,
                request,
                document,
                kind=PaperRecordKind.BEFORE_ADOPTION,
                stage=done_stage.stage,
                sender=document.unit,
                reference=done_stage.reference or (done_stage.file.name if done_stage.file else ""),
                dated=done_stage.done_on,
                scan=done_stage.file,
            )
            if done_stage.file is not None and done_stage.stage in _FILE_ROLE_BY_STAGE:
                name = f"{done_stage.done_on.isoformat()} {done_stage.file.name}"
                role = _FILE_ROLE_BY_STAGE[done_stage.stage]
                commands.attach_file(uow, self.plan_key, done_stage.file.stored, name=name, role=role, to_edition=False)
            if done_stage.stage == "consultation":
                is_open_round = (Consultation.document_id == document.id, Consultation.closed_at.is_(None))
                uow.session.execute(update(Consultation).where(*is_open_round).values(paper_id=paper.id))
            self._complete_stage(uow, document, done_stage, paper)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        # same lock as an upload
        uow.session.refresh(get_document(uow.session, self.plan_key), with_for_update=True)

    @override
    def replaces(self, uow: UnitOfWork, /) -> Sequence[str]:
        return [f"{file.name}:{file.sha256}" for file in self.affected_files(uow)]

    def affected_files(self, read: UnitOfWork) -> Sequence[PlanFile]:
        """Return the current files of the edition whose plan book this record replaces."""
        if not (self.amended_book or any(done_stage.stage == "draft" for done_stage in self.stages)):
            return ()
        edition = last_edition(read.session, get_document(read.session, self.plan_key))
        return files_of(read.session, edition) if edition is not None else ()

    def books(self) -> list[Attachment]:
        """Return the attachments that become books of the plan."""
        return list(filter(None, (*(done.file for done in self.stages if done.stage == "draft"), self.amended_book)))

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [
            file for file in (*(done_stage.file for done_stage in self.stages), self.amended_book) if file is not None
        ]

    def _check_stages(self, uow: UnitOfWork, document: Document) -> None:
        """Check that each stage has its evidence and a date before the adoption.

        The dates must follow the order of the stages, except that the survey need only follow the work plan. The
        submission needs both the letter's number and its scan.
        """
        adoption_date = adopted_on(uow.session, document.unit, uow.now)
        dates = _recorded_dates(uow, document)
        for done_stage in self.stages:
            # A survey runs in parallel with the collection and analysis of data.
            start = dates.get("work_plan") or dates.get("review_decision")
            earliest = start if done_stage.stage == "survey" else max(dates.values(), default=None)
            earlier_stage = EventDay(earliest, N_("the date of an earlier stage"))
            ensure_recorded_date(done_stage.done_on, day_of(uow.now), earlier_stage, field=f"{done_stage.stage}_date")
            if done_stage.done_on >= adoption_date:
                raise NotBeforeAdoption(field=f"{done_stage.stage}_date", limit=adoption_date)
            if done_stage.file is None and done_stage.stage in STAGES_REQUIRING_FILE:
                raise EvidenceMissing(field=f"{done_stage.stage}_file")
            lacks_number = done_stage.stage == "submission" and is_blank_letter_number(done_stage.reference)
            if lacks_number or (done_stage.file is None and not done_stage.reference.strip()):
                raise PaperIncomplete(field=f"{done_stage.stage}_reference")
            dates[done_stage.stage] = done_stage.done_on

    def _complete_stage(self, uow: UnitOfWork, document: Document, done_stage: DoneStage, paper: PaperRecord) -> None:
        task = None
        for element in _TASKS_BY_STAGE[done_stage.stage]:
            if (task := _open_task(uow, document, element)) is None:
                continue
            if book := self._book_for(element, done_stage):
                _replace_book(uow, document, book)
            outcome = str(_OUTCOMES[element]) if element in _OUTCOMES else None
            answers = self._answers(element, paper, edition=latest_edition_status(uow.session, document)[0])
            recording.complete(uow, task, paper, answers, outcome=outcome, comment=_NOTE)
            with uow.as_system():  # a called process normally starts and returns after the commit
                # Run the jobs that this transaction has queued.
                for job in uow.woken:
                    uow.jobs.run(job, wait=True)
        if task is None and done_stage.stage not in _DATA_COLLECTION_STAGES:
            raise ProcessBlocked(field=f"{done_stage.stage}_date")

    def _book_for(self, element: str, done_stage: DoneStage) -> Attachment | None:
        """Return the plan book to attach before a task is completed, if any."""
        if element == "draft":
            return self.amended_book if self._skips_consultation and self.amended_book else done_stage.file
        return self.amended_book if element == "amend_draft" else None

    @property
    def _skips_consultation(self) -> bool:
        stage_codes = {done_stage.stage for done_stage in self.stages}
        return "committee" in stage_codes and "consultation" not in stage_codes

    def _answers(self, element: str, paper: PaperRecord, *, edition: int) -> Mapping[str, object]:
        """Return the form values for a task, taken from the evidence. Unknown values are left empty."""
        answers: Mapping[str, Mapping[str, object]] = {
            "decide_review": {"meeting_date": paper.dated},
            "draft": {"edition": edition, "substance_changed": not self._skips_consultation},
            "plan_meeting": {"meeting_date": paper.dated, "invitations": []},
            "hold_meeting": {"held_on": paper.dated},
            "amend_draft": {"edition": edition},
            "committee_resolution": {"meeting_date": paper.dated},
            "sign_submission": {
                recording.LETTER_NUMBER_FIELD: paper.reference,
                recording.LETTER_DATE_FIELD: paper.dated,
            },
        }
        return answers.get(element, {})


def earlier_work_subject(document: Document) -> str:
    """Return the subject of approval requests about the earlier work of a plan."""
    return f"before-adoption:{document.plan_key}"


def awaits_earlier_work(read: UnitOfWork, document: Document) -> bool:
    """Return whether a record of earlier work awaits confirmation, and none of its stages was done online since."""
    if document.state != DocumentState.DRAFTING:
        return False
    request = waiting_request_about(read.session, earlier_work_subject(document))
    if request is None or not isinstance(command := command_of(request), RecordEarlierWork):
        return False
    return {done.stage for done in command.stages} <= {stage.code for stage in recordable_stages(read, document)}


def latest_edition_hash(read: UnitOfWork, document: Document) -> str:
    """Return the hash of the plan's latest edition. A committee's approval is confirmed on that edition only."""
    edition = last_edition(read.session, document)
    return hash_files(files_of(read.session, edition)) if edition is not None else ""


def recordable_stages(read: UnitOfWork, document: Document) -> list[PlanStage]:
    """Return the stages that can still be recorded as done before adoption, starting at the current stage."""
    if document.is_action_plan or document.state != DocumentState.DRAFTING or not _began_on_paper(read, document):
        return []
    path = stages_of(
        PlanLevel(document.level), read.session.get_one(Cycle, document.cycle_id).kind, feeds_cluster=False
    )
    stages = [stage for stage in path if stage.code in _TASKS_BY_STAGE]
    is_open = (PlanStep.document_id == document.id, PlanStep.state == StepState.OPEN)
    open_elements = set(read.session.scalars(select(PlanStep.element_id).where(*is_open)))
    first = next(
        (index for index, stage in enumerate(stages) if open_elements.intersection(_TASKS_BY_STAGE[stage.code])), None
    )
    return stages[first:] if first is not None else []


def _began_on_paper(read: UnitOfWork, document: Document) -> bool:
    """Return whether the cycle was under way at adoption, with no invitation or decision made online since.

    The unit's first plan of its kind in the application qualifies whatever the cycle's date.
    """
    session = read.session
    circular_date = session.get_one(Cycle, document.cycle_id).circular_date
    earlier_plan = select(PlanStep.id).join(Document).where(Document.unit == document.unit, Document.id < document.id)
    earlier_plan = earlier_plan.where(plans_in_family(cycle_kind_of(session, document)))
    cycle_predates_adoption = circular_date is not None and circular_date < adopted_on(session, document.unit, read.now)
    earlier_work = select(PaperRecord.id).where(
        PaperRecord.document_id == document.id, PaperRecord.kind == PaperRecordKind.BEFORE_ADOPTION
    )
    later_decisions = select(Decision.id).where(
        Decision.document_id == document.id,
        Decision.subject == DecisionSubject.PLAN,
        Decision.paper_id.is_(None) | Decision.paper_id.not_in(earlier_work),
    )
    online_invitations = select(Consultation.id).where(
        Consultation.document_id == document.id, Consultation.meeting_date.is_not(None), Consultation.paper_id.is_(None)
    )
    obstacles = (
        (later_decisions, online_invitations)
        if cycle_predates_adoption
        else (later_decisions, online_invitations, earlier_plan)
    )
    return not any(session.scalar(query.limit(1)) for query in obstacles)


def _recorded_dates(read: UnitOfWork, document: Document) -> dict[str, dt.date]:
    """Return the dates of the stages on record, including a decision to revise that was entered in its task."""
    conditions = (PaperRecord.document_id == document.id, PaperRecord.kind == PaperRecordKind.BEFORE_ADOPTION)
    dates = {paper.stage: paper.dated for paper in read.session.scalars(select(PaperRecord).where(*conditions))}
    meetings = select(Decision.meeting_date).filter_by(document_id=document.id, subject=DecisionSubject.REVIEW)
    if decided_on := read.session.scalar(meetings.where(IS_CURRENT_DECISION).order_by(Decision.id.desc()).limit(1)):
        dates["review_decision"] = decided_on
    return dates


def _is_revision(read: UnitOfWork, document: Document) -> bool:
    return read.session.get_one(Cycle, document.cycle_id).kind == CycleKind.REVISION


def _open_task(uow: UnitOfWork, document: Document, element: str) -> Task | None:
    conditions = (PlanStep.document_id == document.id, PlanStep.state == StepState.OPEN, PlanStep.element_id == element)
    task_id = uow.session.scalar(select(PlanStep.task_id).where(*conditions).limit(1))
    return recording.lock_open_task(uow, task_id)[0] if task_id is not None else None


def _replace_book(uow: UnitOfWork, document: Document, book: Attachment) -> None:
    """Add a plan book to the working edition, and remove the books copied from an earlier edition."""
    commands.attach_file(uow, document.plan_key, book.stored, name=book.name, role=FileRole.PLAN)
    edition = last_edition(uow.session, document)
    for file in files_of(uow.session, edition) if edition is not None else ():
        if file.role == FileRole.PLAN and file.copied:
            commands.detach_file(uow, file.id)
