"""Queries for generated documents and for the public page that verifies them by their code."""

from __future__ import annotations

import datetime as dt
import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.files.integrity import Damage
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.projects.budget_totals import Totals, load_file_totals
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.documents.book_jobs import earlier_books, find_book_job
from saanphaen.workflows.plans.documents.forms import BookFormat, Format
from saanphaen.workflows.plans.documents.models import BookPrinting, GeneratedDocument, Printing
from saanphaen.workflows.plans.documents.print_data import Manuscript, load_manuscript
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH, list_generated_documents
from saanphaen.workflows.plans.editions.edition_status import EditionVerdict, signature_on, verdicts_by_edition
from saanphaen.workflows.plans.handover.legal_force import LegalForce, legal_force
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Decision, Document, Edition, PlanFile

_MAX_EDITIONS: Final = 20


@dataclass(frozen=True, slots=True)
class VerifiedEdition:
    """An edition that a verification code identifies. Its public page shows no personal names."""

    document: Document
    edition: Edition
    verdict: EditionVerdict
    force: LegalForce
    # The body that decided on the edition last. Only users who can see the plan learn the outcome.
    body: str | None
    signature: Decision | None  # The signature, or the record that signing was skipped.
    newer_edition: int | None  # The number of the edition that was submitted in place of this one.
    sha256: str  # The hash of the content.
    totals: Totals | None  # The totals as the documents print them.
    document_hashes: Mapping[str, str]  # The hashes of the generated documents and the book, by file name.
    paper_id: int | None = None  # The paper record of the decision of `body`.
    earlier_hashes: tuple[tuple[str, str], ...] = ()  # the file names and hashes of replaced books


def read_stored_form(session: Session, file: PlanFile, form: Format) -> bytes | None:
    """Return a form that was printed when its edition was submitted, or None if there is none.

    Raises:
        SealBroken: The document does not match its hash.
    """
    stored = session.get(GeneratedDocument, (file.id, str(form)))
    if stored is not None and hashlib.sha256(stored.body).hexdigest() != stored.sha256:
        raise SealBroken(sha256=stored.sha256, damage=Damage.ALTERED)
    return stored.body if stored else None


def stored_document_or_manuscript(
    session: Session, file: PlanFile, form: Format, *, site: str, now: dt.datetime
) -> bytes | Manuscript:
    """Return a stored generated document or, if there is none, the manuscript to render it from.

    Raises:
        SealBroken: The document or the content does not match its hash.
    """
    return read_stored_form(session, file, form) or load_manuscript(session, file, site=site, now=now)


def find_editions_by_code(session: Session, code: str, *, now: dt.datetime) -> list[VerifiedEdition]:
    """Return the editions that a verification code identifies, the newest first.

    The code is a prefix of either the content hash or the edition's own hash.
    """
    if not re.fullmatch(f"[0-9a-f]{{{CODE_LENGTH},64}}", code):
        return []
    printed = select(PlanFile).join(Printing).order_by(PlanFile.id.desc()).limit(_MAX_EDITIONS)
    by_content_hash = printed.where(Printing.code == code[:CODE_LENGTH], PlanFile.sha256.startswith(code))
    starts_with_code = Edition.hash.between(code, code.ljust(64, "f"))  # LIKE would not use the index.
    by_edition_hash = printed.where(PlanFile.edition_id.in_(select(Edition.id).where(starts_with_code)))
    return [
        describe_edition(session, file, now=now)
        for file in session.scalars(by_content_hash).all() or session.scalars(by_edition_hash).all()
    ]


def describe_edition(session: Session, file: PlanFile, *, now: dt.datetime) -> VerifiedEdition:
    """Return the public facts about the sealed edition that has this content file."""
    document = session.get_one(Document, file.document_id)
    edition = session.get_one(Edition, file.edition_id)
    on_edition = (Decision.document_id == document.id, Decision.edition_number == edition.number, IS_CURRENT_DECISION)
    decisions = select(Decision).where(*on_edition, Decision.outcome != DecisionOutcome.SKIPPED)
    last_submitted = last_submitted_number(session, document)
    book = find_book_job(session, file)
    book_hashes = {form.file_name: book.hashes[form.suffix] for form in BookFormat if book is not None and book.hashes}
    earlier = [replaced.hashes for replaced in earlier_books(session, file)]
    if book is None and (outdated := session.get(BookPrinting, file.id)) and not outdated.of_draft:
        earlier.insert(0, outdated.hashes)
    last_decision = session.scalar(decisions.order_by(Decision.id.desc()).limit(1))
    if (totals := load_file_totals(session, file.id, file.sha256)) and document.is_action_plan:
        ranked = ranked_list(content_from_file(read_content_bytes(session, file)))
        totals = replace(totals, projects=len(ranked.rows), satang=ranked.total)
    return VerifiedEdition(
        document=document,
        edition=edition,
        verdict=verdicts_by_edition(session, document, [edition])[edition.number],
        force=legal_force(session, document, edition.number, now=now),
        body=last_decision.body if last_decision else None,
        paper_id=last_decision.paper_id if last_decision else None,
        signature=signature_on(session, document, edition.number),
        newer_edition=None if last_submitted == edition.number else last_submitted,
        sha256=file.sha256,
        totals=totals,
        document_hashes={generated.name: generated.sha256 for generated in list_generated_documents(session, file.id)}
        | book_hashes,
        earlier_hashes=tuple((form.file_name, hashes[form.suffix]) for hashes in earlier for form in BookFormat),
    )
