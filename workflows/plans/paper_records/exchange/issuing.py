"""Lists what a plan can send to other installations, and issues the files.

A file is a digitally signed PDF with an embedded data package. It carries the projects that a province offers for its
cluster's plan, the cluster's answers to those offers, or an edition (version) of the plan.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.files.kinds import SEALED_PDF
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.offers.events import POSITION_ACTIONS, Side
from saanphaen.workflows.plans.content.offers.follow_up import reconcile, watch_editions
from saanphaen.workflows.plans.documents.official_letters.context import signature_lines
from saanphaen.workflows.plans.documents.signatures import online_signature
from saanphaen.workflows.plans.editions.lifecycle import get_document, planner_group_of
from saanphaen.workflows.plans.models import Document, IssuedFile, PackageKind
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import PaperIncomplete, PlanMovedOn
from saanphaen.workflows.plans.paper_records.exchange.calls import call_entry, cut_off_day
from saanphaen.workflows.plans.paper_records.exchange.entries import (
    answer_entries,
    event_entries,
    held_offer_entries,
    offer_entries,
    own_side,
    shared_proposals,
    statement_entries,
)
from saanphaen.workflows.plans.paper_records.exchange.errors import NoOfficeKey, NothingToIssue
from saanphaen.workflows.plans.paper_records.exchange.package import (
    MAX_LETTER_NUMBER_LENGTH,
    VERSION,
    EditionEntry,
    ExchangePackage,
    Official,
    write_package,
)
from saanphaen.workflows.plans.paper_records.exchange.parsing import decode_package
from saanphaen.workflows.plans.paper_records.exchange.partner_statements import await_confirmation
from saanphaen.workflows.plans.paper_records.exchange.queries import (
    LISTING_KINDS,
    content_files_by_edition,
    exchange_partners,
    newest_edition_for,
)
from saanphaen.workflows.plans.paper_records.exchange.receipts import (
    awaits_file_after_restore,
    note_resent,
    receipt_entries,
)
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, waiting_letter_task
from saanphaen.workflows.plans.seals.register import own_certificate
from saanphaen.workflows.plans.states import FINAL_STATES, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class Dispatch:
    """A kind of file that a plan can send, with its recipient."""

    kind: PackageKind
    recipient: str
    edition: int = 0


@dataclass(frozen=True)
class RecordSentFile(RecordClusterLetter):
    """Record that a file of offers was emailed. Nothing is retyped, so one planner is enough."""

    kind = "sent_file"
    needs_second = False


def possible_dispatches(session: Session, document: Document, now: dt.datetime) -> list[Dispatch]:
    """Return the offers, the answers, the call, and for each recipient the newest edition that it could read online."""
    partners = exchange_partners(session, document, now)
    offers = select(Offer.province).where(Offer.document_id == document.id).distinct()
    if document.level == PlanLevel.CLUSTER:
        offering_provinces = set(session.scalars(offers))
        dispatches = [Dispatch(PackageKind.ANSWERS, member) for member in partners if member in offering_provinces]
        if partners and document.state not in FINAL_STATES and cut_off_day(session, document, document.unit):
            dispatches.append(Dispatch(PackageKind.CALL, document.unit))
    else:
        has_offered = session.scalar(offers.where(Offer.province == document.unit)) is not None
        dispatches = [Dispatch(PackageKind.OFFERS, cluster) for cluster in partners if has_offered]
    reviewers = [] if served_unit_code(session) == NATION or document.is_registered else [NATION]
    for reader, recipients in ((Reader.PARTNER, partners), (Reader.REVIEWER, reviewers)):
        if edition := newest_edition_for(session, document, reader):
            dispatches += [Dispatch(PackageKind.EDITION, unit, edition.number) for unit in recipients]
    return dispatches


def issue_file(uow: UnitOfWork, plan_key: str, dispatch: Dispatch, *, number: str, dated: dt.date) -> int:
    """Store a file's data, queue its PDF and return its serial number.

    `number` and `dated` identify the covering letter.

    Raises:
        NotAuthorized: The actor is not a planner of this plan.
        NothingToIssue: The plan cannot send this to that recipient.
        NoOfficeKey: The installation has no usable key for the office seal.
    """
    from saanphaen.workflows.plans.paper_records.exchange.print_job import ExchangePrinter, PrintOrder

    document = get_document(uow.session, plan_key)
    recording.ensure_position(uow, planner_group_of(document))
    uow.session.refresh(document, with_for_update=True)
    if dispatch not in possible_dispatches(uow.session, document, uow.now):
        raise NothingToIssue
    if own_certificate(uow.session, uow.now) is None:
        raise NoOfficeKey
    if is_blank_letter_number(number) or len(number) > MAX_LETTER_NUMBER_LENGTH:
        raise PaperIncomplete(field=recording.LETTER_NUMBER_FIELD)
    ensure_recorded_date(dated, day_of(uow.now), field=recording.LETTER_DATE_FIELD)
    reconcile(uow, document)
    issued = IssuedFile(
        version=VERSION,
        document_id=document.id,
        kind=dispatch.kind,
        recipient=dispatch.recipient,
        edition=dispatch.edition,
        letter_number=tidy(number),
        letter_date=dated,
        issued_at=uow.now,
        issued_by=uow.actor.id,
        data="",
        # The print job fills in the size and the PDF.
        size=0,
        pdf=b"",
    )
    uow.session.add(issued)
    uow.session.flush()
    issued.data = write_package(_build_package(uow, document, issued)).decode()
    ExchangePrinter.enqueue(uow, PrintOrder(issued.id), key=str(issued.id))
    if dispatch.kind is PackageKind.EDITION and document.level == PlanLevel.PROVINCE and dispatch.recipient != NATION:
        watch_editions(uow.session, document)
    if dispatch.kind is PackageKind.OFFERS:
        await_confirmation(uow, document, dispatch.recipient)
    if dispatch.kind in LISTING_KINDS:
        note_resent(uow.session, document, dispatch.recipient)
    reconcile(uow, document)  # This ends the task that asked for the file.
    return issued.id


def file_name(document: Document, issued: IssuedFile) -> str:
    """Return a file name that email systems do not alter."""
    return f"{document.plan_key.replace('/', '_')}_{issued.kind}_to_{issued.recipient}_{issued.id}.pdf"


def build_sent_letter_command(
    read: UnitOfWork, files: FileStore, document: Document, issued: IssuedFile
) -> RecordSentFile:
    """Return the command that records a file of offers as the letter to the cluster, or raise `PlanMovedOn`."""
    task = waiting_letter_task(read, document, issued.recipient)
    if task is None or issued.kind != PackageKind.OFFERS:
        raise PlanMovedOn
    offers = decode_package(issued.data.encode()).current_offers
    if not offers:
        raise NothingToIssue
    names = (read_file(offer.content.encode()).items[offer.uid].body.name for offer in offers)
    notes = dict.fromkeys(offer.note for offer in offers)
    scan = Attachment(file_name(document, issued), files.put_generated(issued.pdf, SEALED_PDF))
    letter = recording.Letter(issued.letter_number, issued.letter_date, scan)
    return RecordSentFile(task.id, letter, {"projects": "\n".join(names), "summary": "\n".join(notes)})


def _build_package(uow: UnitOfWork, document: Document, issued: IssuedFile) -> ExchangePackage:
    package = ExchangePackage(
        kind=PackageKind(issued.kind),
        cycle=document.plan_key.partition("/")[0],
        sender=document.unit,
        recipient=issued.recipient,
        title=document.title,
        serial=issued.id,
        letter_number=issued.letter_number,
        letter_date=issued.letter_date,
        issuer=_official(uow, uow.actor, uow.now),
    )
    if package.kind is PackageKind.CALL:
        return replace(package, call=call_entry(uow.session, document))
    if issued.recipient == NATION:
        return replace(package, edition=_edition_entry(uow, document, issued.edition))
    proposals = shared_proposals(uow.session, document, issued.recipient)
    side = own_side(document)
    package = replace(
        package,
        statement=statement_entries(proposals, side),
        received=receipt_entries(uow.session, document, issued.recipient),
        is_restored=awaits_file_after_restore(uow.session, document, issued.recipient),
    )
    if package.kind is PackageKind.EDITION:
        return replace(package, edition=_edition_entry(uow, document, issued.edition))
    package = replace(package, events=event_entries(proposals, side))
    if package.kind is PackageKind.OFFERS:
        return replace(package, offers=offer_entries(uow.session, proposals))
    return replace(
        package,
        answers=answer_entries(uow.session, proposals),
        held_offers=held_offer_entries(uow.session, proposals),
        held_positions=tuple(entry for entry in event_entries(proposals, Side.SENDER) if entry.act in POSITION_ACTIONS),
    )


def _edition_entry(uow: UnitOfWork, document: Document, number: int) -> EditionEntry:
    edition, file = content_files_by_edition(uow.session, document)[number]
    signature = online_signature(uow.session, edition)
    signer = _official(uow, Actor.recorded(signature.actor, signature.capacity), signature.at) if signature else None
    return EditionEntry(number=edition.number, hash=edition.hash, source_sha256=file.sha256, signer=signer)


def _official(read: UnitOfWork, actor: Actor, at: dt.datetime) -> Official:
    """Return a user's name and official position at a given time."""
    name, posts = signature_lines(read, actor, at)
    return Official(name=name, capacity=" ".join(posts.splitlines()), at=at.isoformat())
