"""Finds the units with which a plan exchanges files, and the files that it has issued and imported."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.payloads import load_payload
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest
from saanphaen.workflows.plans.access.edition_access import Reader, find_readable_editions
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content
from saanphaen.workflows.plans.data_requests.inputs import external_cluster, external_members
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import (
    Cycle,
    Document,
    Edition,
    IssuedFile,
    PackageKind,
    PaperRecord,
    PlanFile,
    ReceivedFile,
)
from saanphaen.workflows.plans.paper_records.exchange.package import POSITIVE, ExchangePackage
from saanphaen.workflows.plans.paper_records.exchange.parsing import read_package
from saanphaen.workflows.plans.states import PlanLevel

LISTING_KINDS: Final = (PackageKind.OFFERS, PackageKind.ANSWERS)
"""The kinds of file that list all of their sender's acts."""
STATING_KINDS: Final = (*LISTING_KINDS, PackageKind.EDITION)
"""The kinds of file that carry a statement. A call does not, because it goes to every province."""


def exchange_partners(session: Session, document: Document, now: dt.datetime) -> list[str]:
    """Return the codes of a province's cluster, or of a cluster's members, that work outside this installation."""
    # A plan that was only recorded from its approval letter exchanges nothing.
    if document.is_registered:
        return []
    if document.level == PlanLevel.CLUSTER:
        cycle = session.get_one(Cycle, document.cycle_id)
        return [member.unit for member in external_members(session, cycle, document)]
    cluster = external_cluster(session, document, now)
    return [cluster] if cluster else []


def content_files_by_edition(session: Session, document: Document) -> dict[int, tuple[Edition, PlanFile]]:
    """Return each edition with its content file, by edition number. Withheld content is skipped."""
    return {
        edition.number: (edition, file)
        for edition, file in editions_with_content(session, document)
        if not file.withheld
    }


def newest_edition_for(session: Session, document: Document, reader: Reader) -> Edition | None:
    """Return the newest edition that a file can carry to this kind of reader."""
    editions = content_files_by_edition(session, document)
    numbers = editions.keys() & find_readable_editions(session, document, reader, tuple).editions.values()
    return editions[max(numbers)][0] if numbers else None


def issued_files(session: Session, document: Document, *, offset: int, limit: int) -> Sequence[IssuedFile]:
    """Return a page of the files that a plan has issued, the newest first."""
    files = select(IssuedFile).filter_by(document_id=document.id).order_by(IssuedFile.id.desc())
    return session.scalars(files.offset(offset).limit(limit)).all()


def count_issued(session: Session, document: Document) -> int:
    """Return how many files a plan has issued."""
    return session.scalars(select(func.count(IssuedFile.id)).where(IssuedFile.document_id == document.id)).one()


def latest_serials(session: Session, document: Document) -> set[int]:
    """Return the serial number of the last file of each kind for each recipient."""
    latest = select(func.max(IssuedFile.id)).where(IssuedFile.document_id == document.id)
    return set(session.scalars(latest.group_by(IssuedFile.kind, IssuedFile.recipient)))


def get_issued(session: Session, document: Document, serial: int) -> IssuedFile:
    """Return a printed file of a plan, or raise `PlanNotFound`."""
    issued = session.get(IssuedFile, serial) if serial in POSITIVE else None
    if issued is None or issued.document_id != document.id or not issued.size:
        raise PlanNotFound(f"Expected a file {serial} of {document.plan_key}, but there is none.")
    return issued


def latest_received(session: Session, document: Document) -> dict[tuple[str, str], ReceivedFile]:
    """Return the last import by kind and sender. It is also the newest, because older files are refused."""
    latest = select(func.max(ReceivedFile.id)).where(ReceivedFile.document_id == document.id)
    latest = latest.group_by(ReceivedFile.kind, ReceivedFile.sender)
    files = session.scalars(select(ReceivedFile).where(ReceivedFile.id.in_(latest)).order_by(ReceivedFile.id.desc()))
    return {(file.kind, file.sender): file for file in files}


def last_issued(session: Session, document: Document, recipient: str, *kinds: str) -> IssuedFile | None:
    """Return the last file of one of these kinds for a recipient."""
    files = select(IssuedFile).filter_by(document_id=document.id, recipient=recipient).where(IssuedFile.kind.in_(kinds))
    return session.scalar(files.order_by(IssuedFile.id.desc()).limit(1))


def latest_stating_file(session: Session, document: Document, sender: str) -> ReceivedFile | None:
    """Return the import that holds a partner's latest statement, which is the one that it issued last."""
    files = latest_received(session, document).values()
    stating = (file for file in files if file.sender == sender and file.kind in STATING_KINDS)
    return max(stating, key=lambda file: (file.issued_at, file.serial), default=None)


@dataclass(frozen=True, slots=True)
class _ImportedData:
    """The field of a stored `ImportSealedFile` that holds the file's data."""

    data: str


def received_package(session: Session, file: ReceivedFile) -> ExchangePackage:
    """Return the data of an import, which its approval request holds."""
    request = session.get_one(ApprovalRequest, session.get_one(PaperRecord, file.paper_id).request_id)
    return read_package(load_payload(request.payload, _ImportedData).data.encode())


def received_pdf(session: Session, file: ReceivedFile) -> ApprovalFile | None:
    """Return the sealed PDF of an import."""
    request_id = session.get_one(PaperRecord, file.paper_id).request_id
    return session.scalar(select(ApprovalFile).filter_by(request_id=request_id, media_type="application/pdf").limit(1))


def is_newest_package(session: Session, document: Document, package: ExchangePackage) -> bool:
    """Return whether a package is newer than every package of its kind already imported from its sender.

    The edition number decides first, then the time of issue, and then the serial number.
    """
    latest = latest_received(session, document).get((package.kind, package.sender))
    order = (package.edition_number, package.issuer.time, package.serial)
    return latest is None or order > (latest.edition, latest.issued_at, latest.serial)
