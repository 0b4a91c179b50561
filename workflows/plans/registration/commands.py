"""The approval command that registers a plan, or supersedes a mistaken registration.

Registering enters a plan that was approved before its province or cluster (the unit) adopted the application. The
evidence is the approval letter, and a second person confirms the request.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, ClassVar, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import SYSTEM, describe_subjects
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.files.kinds import DOCX, ODT, PDF
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number, is_same_letter
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.structure.installation_scope import adopt, adopted_on
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.linking.offices import LEDGER_LINKER, with_linked_offices
from saanphaen.workflows.plans.content.objects.rows import file_from_rows, read_file
from saanphaen.workflows.plans.content.publication.tasks import end_settled_task
from saanphaen.workflows.plans.content.storage.sealing import update_draft_content_file
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy
from saanphaen.workflows.plans.editions.lifecycle import add_edition, seal_edition
from saanphaen.workflows.plans.models import Cycle, Document, PlanFile
from saanphaen.workflows.plans.registration import audit, errors
from saanphaen.workflows.plans.registration.lists import Lists
from saanphaen.workflows.plans.registration.models import Registration
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.registration.queries import (
    RegisteredPlan,
    check_permission,
    check_unit,
    current_registrations,
    find_registered,
)
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.schedule.cycles import add_units, open_plans, unit_of_cycle
from saanphaen.workflows.plans.states import CycleKind, CycleState, DocumentState, EditionState, FileRole, ReviewStage

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_LETTER_NUMBER_LENGTH: Final = 200
# A plan may be approved at most this many years before its period begins.
_YEARS_AHEAD: Final = 3


@dataclass(frozen=True, kw_only=True)
class RegisterPlan(Command):
    """Record an approved plan as one sealed (read-only) edition, with no steps and no decisions."""

    kind: ClassVar[str] = "register_plan"

    unit: str
    period: FiscalYearRange
    approved_on: dt.date
    # The number of the approval letter.
    letter: str
    scan: Attachment | None = None  # The scan of that letter. Only the server's operator may omit it.
    book: Attachment | None = None
    # The imported projects and indicators.
    lists: Lists = field(default_factory=Lists)
    supersedes: str = ""  # the key of a mistaken registration
    funders: tuple[tuple[str, str], ...] = ()  # funding sources of the project list, each with its confirmed funder

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [file for file in (self.scan, self.book) if file is not None]

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        check_unit(uow, uow.actor, self.unit)
        self._check_date(uow)
        if (
            is_blank_letter_number(self.letter)
            or not self.letter.isprintable()
            or len(self.letter) > MAX_LETTER_NUMBER_LENGTH
        ):
            raise errors.LetterInvalid(field="letter")
        if self.scan is None and uow.actor is not SYSTEM:
            raise errors.ScanMissing(field="scan")
        if self.book is not None and self.book.stored.media_type not in {PDF, DOCX, ODT}:
            raise errors.BookInvalid(field="book")
        if (earlier := self._superseded(uow.session)) is not None:
            check_permission(uow, uow.actor, earlier.document.unit)
        self._check_other_plans(uow.session)
        title = f"แผนพัฒนา{get_unit(uow.session, self.unit).name_th} พ.ศ. {self.period.text}"
        return ApprovalTarget(self.unit, f"registration:{self.unit}", title)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        session = uow.session
        earlier = self._superseded(uow.session)
        adopt(session, self.unit, uow.now)
        cycle = self._create_cycle(uow)
        units = add_units(session, cycle, [unit_of_cycle(session, self.unit, uow.now)], joining=0)
        (document,) = open_plans(session, cycle, units)
        self._seal_edition(uow, document)
        document.state = DocumentState.ANNOUNCED
        document.review_stage = ReviewStage.REGISTERED
        document.submitted_at = uow.now  # this opens the edition to everybody who sees the plan
        registration = Registration(
            document_id=document.id,
            request_id=request.id,
            instance_id=audit.start_chain(uow, document),
            letter=self.letter,
            approved_on=self.approved_on,
            supersedes_id=earlier.document.id if earlier else None,
        )
        session.add(registration)
        if earlier is not None:
            earlier.document.state = DocumentState.SUPERSEDED
            # The suffix means "superseded".
            earlier.document.title += " (ถูกแทนที่แล้ว)"
            earlier.cycle.name += " (ถูกแทนที่แล้ว)"
            describe_subjects(session, {earlier.document.plan_key: earlier.document.title})
            end_settled_task(uow, earlier.document)
        session.flush()
        audit.attest(uow, RegisteredPlan(registration, document, cycle, request), earlier)
        superseded_years = range(earlier.cycle.plan_from, earlier.cycle.plan_to + 1) if earlier else ()
        with uow.as_system():
            # Link the budget ledger to the registered plan's projects.
            LEDGER_LINKER.get()(uow, {self.unit, earlier.document.unit} if earlier else {self.unit}, superseded_years)

    def _check_date(self, uow: UnitOfWork) -> None:
        """Require a date before the adoption, and within the plan's period or the three fiscal years before it."""
        ensure_recorded_date(self.approved_on, day_of(uow.now), field="approved_on")
        if self.approved_on >= adopted_on(uow.session, self.unit, uow.now):
            raise errors.ApprovalAfterAdoption(field="approved_on")
        if not self.period.first - _YEARS_AHEAD <= fiscal_year(self.approved_on) <= self.period.last:
            raise errors.ApprovalOutsidePeriod(field="approved_on")

    def _superseded(self, session: Session) -> RegisteredPlan | None:
        """Return the registration that this command supersedes, if it names one."""
        if not self.supersedes:
            return None
        earlier = find_registered(session, self.supersedes)
        if earlier is None or earlier.document.state == DocumentState.SUPERSEDED:
            raise errors.NothingToSupersede(field="supersedes")
        return earlier

    def _check_other_plans(self, session: Session) -> None:
        """Refuse a letter that the unit has already used, and a period that overlaps its other announced plans.

        Several units can share one letter. The plan that is being superseded does not count.
        """
        for registration, document, *_rest in current_registrations(session, [self.unit]):
            is_repeated = is_same_letter(registration.letter, registration.approved_on, self.letter, self.approved_on)
            if is_repeated and document.plan_key != self.supersedes:
                raise errors.LetterRepeated(field="letter", registered=document.plan_key)
        # A later revision may exist: the registered plan is then the one that it revised.
        overlapping = session.scalar(
            select(Document)
            .join(Cycle, Cycle.id == Document.cycle_id)
            .where(Document.unit == self.unit, Document.state == DocumentState.ANNOUNCED)
            .where(Document.plan_key != self.supersedes, DEVELOPMENT_CYCLE)
            .where(Cycle.plan_from <= self.period.last, Cycle.plan_to >= self.period.first)
            .where((Cycle.kind == CycleKind.NEW_PLAN) | (Cycle.fiscal_year <= self.period.first))
            .limit(1)
        )
        if overlapping is not None:
            raise errors.PeriodTaken(
                field="period", registered=overlapping.plan_key if overlapping.is_registered else ""
            )

    def _create_cycle(self, uow: UnitOfWork) -> Cycle:
        """Create the row that holds the plan's years. Its name marks the plan wherever the title appears."""
        count = uow.session.scalar(select(func.count()).select_from(Registration)) or 0
        cycle = Cycle(
            code=f"FY{self.period.first}-REG{count + 1}",
            name=f"แผนพัฒนา พ.ศ. {self.period.text} (ลงทะเบียนจากหนังสือ {self.letter})",
            fiscal_year=self.period.first,
            plan_from=self.period.first,
            plan_to=self.period.last,
            kind=CycleKind.NEW_PLAN,
            state=CycleState.REGISTERED,
            cabinet_verb="",
            ending_body="",
            notice_days=0,
            bundle=0,
            gathering=0,
            opened_at=uow.now,
            opened_by=uow.actor.id,
        )
        uow.session.add(cycle)
        uow.session.flush()
        return cycle

    def _seal_edition(self, uow: UnitOfWork, document: Document) -> None:
        session = uow.session
        actor = uow.actor
        now = uow.now
        edition = add_edition(session, document, actor=actor, now=now)
        working_copy = WorkingCopy(uow, document)
        if self.book is not None:
            stored = self.book.stored
            session.add(
                PlanFile(
                    document_id=document.id,
                    edition_id=edition.id,
                    role=FileRole.PLAN,
                    name=self.book.name,
                    media_type=stored.media_type,
                    size=stored.size,
                    sha256=stored.sha256,
                    uploaded_at=now,
                    uploaded_by=actor.id,
                    capacity=actor.capacity,
                )
            )
        for source, funder in self.funders:
            working_copy.funder_answers.record(uow, document, source, Funder(funder))
        if self.lists.reports:
            # Mark the changes as coming from an imported list.
            working_copy.is_import = True
            for content_object in with_linked_offices(session, read_file(self.lists.content.encode())).items.values():
                working_copy.add(content_object)
            working_copy.save()
        else:
            update_draft_content_file(session, edition, file_from_rows(working_copy.frame, ()), actor=actor, now=now)
        seal_edition(session, edition, EditionState.DECIDED, now=now, generate_documents=False)
