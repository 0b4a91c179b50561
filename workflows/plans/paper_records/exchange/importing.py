"""Verifies a file from another installation, and imports it as a letter that a second person confirms.

The file is a PDF that the sender has sealed (digitally signed). Its embedded package holds the projects that a province
offers for its cluster's plan, the cluster's answers to those offers, or an edition (version) of a plan.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command, command_of
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import waiting_request_about
from saanphaen.workflows.organization.approvals.requests import AlreadyRequested
from saanphaen.workflows.plans.content.offers.events import ProposalAction
from saanphaen.workflows.plans.content.offers.queries import input_texts, offers_sent_by
from saanphaen.workflows.plans.content.storage.sealing import store_sealed
from saanphaen.workflows.plans.data_requests.inputs import save_external_input
from saanphaen.workflows.plans.editions.lifecycle import get_document, planner_group_of
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Document,
    PackageKind,
    PaperRecord,
    PaperRecordKind,
    ReceivedFile,
)
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.exchange import errors
from saanphaen.workflows.plans.paper_records.exchange.calls import adopt_dates
from saanphaen.workflows.plans.paper_records.exchange.changes import FileChanges
from saanphaen.workflows.plans.paper_records.exchange.entries import shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage
from saanphaen.workflows.plans.paper_records.exchange.parsing import read_package
from saanphaen.workflows.plans.paper_records.exchange.queries import (
    exchange_partners,
    is_newest_package,
    received_package,
)
from saanphaen.workflows.plans.paper_records.task_letters import waiting_letter_task
from saanphaen.workflows.plans.seals.later_changes import LaterChanges
from saanphaen.workflows.plans.seals.verification import ensure_key_accepted, verify_for_import
from saanphaen.workflows.plans.states import InputState, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_CLOCK_TOLERANCE: Final = dt.timedelta(hours=1)
_PAPER_RECORD_KINDS: Final = {
    PackageKind.OFFERS: PaperRecordKind.FROM_MEMBER,
    PackageKind.ANSWERS: PaperRecordKind.FROM_CLUSTER,
    PackageKind.CALL: PaperRecordKind.FROM_CLUSTER,
    PackageKind.EDITION: PaperRecordKind.RECEIVED_EDITION,
}


@dataclass(frozen=True, slots=True)
class VerifiedFile:
    """The signed part of a PDF that a plan can import, without anything that was appended later."""

    pdf: bytes
    # The embedded package as JSON.
    data: str
    # Identifies the sender's certificate.
    fingerprint: str
    later_changes: LaterChanges


def verify_file(read: UnitOfWork, plan_key: str, pdf: bytes, *, limit: int) -> VerifiedFile:
    """Check a file's seal and data for a plan, without storing anything. A `DomainError` names any problem."""
    sealed = verify_for_import(read.session, pdf, read.now, limit=limit)
    if sealed.data is None:
        raise errors.NoEmbeddedData
    package = read_package(sealed.data.body)
    _ensure_importable(read, get_document(read.session, plan_key), sealed.data.body)
    if sealed.certificate.unit != package.sender:
        raise errors.WrongSender
    return VerifiedFile(
        pdf=sealed.sealed_bytes,
        data=sealed.data.body.decode(),
        fingerprint=sealed.certificate.fingerprint,
        later_changes=sealed.later_changes,
    )


@dataclass(frozen=True)
class ImportSealedFile(Command):
    """Import the offers, answers, call or edition of a `VerifiedFile`."""

    kind = "sealed_file"

    plan_key: str
    file: Attachment
    data: str
    fingerprint: str
    still_offered: tuple[str, ...] = ()  # see `FileChanges`
    adopts_calendar: bool = False  # whether a call sets all dates, and not only the cut-off

    def changes(self, read: UnitOfWork) -> FileChanges:
        """Return what the file would add to the record of proposals."""
        return FileChanges(read.session, get_document(read.session, self.plan_key), self.package, self.still_offered)

    @property
    def package(self) -> ExchangePackage:
        """The parsed data that is embedded in the file."""
        return read_package(self.data.encode())

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.file]

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        if task := self.waiting_task(uow):
            recording.lock_open_task(uow, task.id)  # Completing a task also locks its process before its plan.
        uow.session.refresh(get_document(uow.session, self.plan_key), with_for_update=True)

    @override
    def replaces(self, uow: UnitOfWork, /) -> Sequence[str]:
        """Return the offers' current states, so that a change before the confirmation can be detected."""
        if self.package.edition or self.package.call:
            return ()
        proposals = shared_proposals(uow.session, get_document(uow.session, self.plan_key), self.package.sender)
        return [f"{proposal.basis}:{proposal.state}" for proposal in proposals]

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        document = get_document(uow.session, self.plan_key)
        package = self.package
        recording.ensure_position(uow, planner_group_of(document))
        ensure_key_accepted(uow.session, self.fingerprint, package.sender, uow.now)
        _ensure_importable(uow, document, self.data.encode())
        ensure_recorded_date(package.letter_date, day_of(uow.now), field=recording.LETTER_DATE_FIELD)
        if is_blank_letter_number(package.letter_number):
            raise errors.PackageMalformed(part="letter_number")
        return ApprovalTarget(
            document.unit, import_request_subject(document, package.kind, package.sender), document.title
        )

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        document = get_document(uow.session, self.plan_key)
        package = self.package
        task = self.waiting_task(uow)
        found = self.changes(uow)  # It compares the file with the earlier imports.
        paper = self._store_letter(uow, request, document, task)
        content_sha256 = store_sealed(uow.session, package.edition.content.encode()) if package.edition else ""
        uow.session.add(
            ReceivedFile(
                document_id=document.id,
                paper_id=paper.id,
                kind=package.kind,
                sender=package.sender,
                edition=package.edition_number,
                issued_at=package.issuer.time,
                version=package.version,
                serial=package.serial,
                sha256=hashlib.sha256(self.data.encode()).hexdigest(),
                content_sha256=content_sha256,
            )
        )
        if package.call:
            adopt_dates(uow, document, package.call, letter=package.letter_number, whole_calendar=self.adopts_calendar)
        offers = found.store(uow)
        has_withdrawal = any(
            event.act == ProposalAction.WITHDRAW for change in found.changes for event in change.events
        )
        if has_withdrawal and document.level == PlanLevel.CLUSTER:
            _remove_from_inputs(uow.session, document, package.sender)
        if offers:
            cluster_input = _record_input(uow, document, paper, task, input_texts(offers))
            for offer in offers:
                # Only a late input, on which the cluster must still decide, is linked to its offers.
                offer.input_id = None if cluster_input.state == InputState.RECEIVED else cluster_input.id
        elif task is not None:
            _record_input(uow, document, paper, task, {"projects": f"{package.title} ฉบับที่ {package.edition_number}"})
        uow.session.flush()

    def waiting_request(self, read: UnitOfWork) -> ApprovalRequest | None:
        """Return the request in which this file already awaits confirmation.

        Raises:
            AlreadyRequested: Another file of this kind from the same sender is waiting.
        """
        package = self.package
        document = get_document(read.session, self.plan_key)
        request = waiting_request_about(read.session, import_request_subject(document, package.kind, package.sender))
        if request is None:
            return None
        command = command_of(request)
        if not isinstance(command, ImportSealedFile) or command.data != self.data:
            raise AlreadyRequested(request_id=request.id)
        return request

    def waiting_task(self, read: UnitOfWork) -> Task | None:
        """Return the cluster's task that this file completes."""
        document = get_document(read.session, self.plan_key)
        package = self.package
        is_input = document.level == PlanLevel.CLUSTER and (package.edition or self.changes(read).new_offers)
        return waiting_letter_task(read, document, package.sender) if is_input else None

    @property
    def _letter(self) -> recording.Letter:
        return recording.Letter(self.package.letter_number, self.package.letter_date, self.file)

    def _store_letter(
        self, uow: UnitOfWork, request: ApprovalRequest, document: Document, task: Task | None
    ) -> PaperRecord:
        package = self.package
        kind = _PAPER_RECORD_KINDS[package.kind]
        if task is not None:
            return recording.store_letter(uow, request, task, self._letter, kind=kind, sender=package.sender)
        return recording.store(
            uow,
            request,
            document,
            kind=kind,
            stage="",
            sender=package.sender,
            reference=package.letter_number,
            dated=package.letter_date,
            scan=self.file,
        )


def received_call(session: Session, document_id: int) -> ExchangePackage | None:
    """Return the last call that a province's plan has imported."""
    calls = select(ReceivedFile).filter_by(document_id=document_id, kind=PackageKind.CALL)
    file = session.scalar(calls.order_by(ReceivedFile.id.desc()).limit(1))
    return received_package(session, file) if file else None


def import_request_subject(document: Document, kind: PackageKind, sender: str) -> str:
    """Return the subject of the approval requests for one kind of file from one sender."""
    return f"sealed-file:{document.plan_key}:{sender}:{kind}"


def _ensure_importable(read: UnitOfWork, document: Document, data: bytes) -> None:
    """Check that a package is meant for this plan, comes from a partner, and is newer than earlier imports."""
    package = read_package(data)
    if package.recipient != (cluster_of(document.unit) if package.call else document.unit):
        raise errors.WrongRecipient(recipient=package.recipient)
    if package.cycle != document.plan_key.partition("/")[0]:
        raise errors.WrongCycle(cycle=package.cycle)
    if package.sender not in exchange_partners(read.session, document, read.now):
        raise errors.WrongSender
    expected = {PackageKind.OFFERS} if document.level == PlanLevel.CLUSTER else {PackageKind.ANSWERS, PackageKind.CALL}
    if package.kind is not PackageKind.EDITION and (package.kind not in expected or document.is_action_plan):
        raise errors.PackageMalformed(part="kind")
    if package.issuer.time > read.now + _CLOCK_TOLERANCE:  # Such a file would block all later files.
        raise errors.IssuedInFuture
    same_data = select(ReceivedFile.id).filter_by(document_id=document.id, sha256=hashlib.sha256(data).hexdigest())
    if read.session.scalar(same_data) is not None:
        raise errors.AlreadyImported
    if not is_newest_package(read.session, document, package):
        raise errors.NewerFileImported


def _record_input(
    uow: UnitOfWork, cluster: Document, paper: PaperRecord, task: Task | None, answers: dict[str, str]
) -> ClusterInput:
    """Complete the waiting task, and pass the input to the cluster's process as a paper letter does."""
    if task is not None:
        recording.complete(
            uow,
            task,
            paper,
            {**answers, recording.LETTER_NUMBER_FIELD: paper.reference, recording.LETTER_DATE_FIELD: paper.dated},
        )
    if message := save_external_input(uow.session, cluster, paper, answers):
        with uow.as_system():
            uow.messages.correlate(*message)
    return uow.session.scalars(select(ClusterInput).filter_by(document_id=cluster.id, paper_id=paper.id)).one()


def _remove_from_inputs(session: Session, cluster: Document, province: str) -> None:
    """Remove the names of withdrawn offers from the project lists that the cluster has received.

    Each earlier file of offers has a `ClusterInput` with such a list.
    """
    names = {offer.name for offer in offers_sent_by(session, cluster, province)}
    paper_ids = select(ReceivedFile.paper_id).filter_by(
        document_id=cluster.id, sender=province, kind=PackageKind.OFFERS
    )
    inputs = select(ClusterInput).where(ClusterInput.document_id == cluster.id, ClusterInput.paper_id.in_(paper_ids))
    for cluster_input in session.scalars(inputs):
        cluster_input.projects = "\n".join(name for name in cluster_input.projects.split("\n") if name in names)
