"""Reading papers: their bytes, and what anybody may learn who has one in hand."""

from __future__ import annotations

import datetime as dt
import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.files.integrity import Damage
from workflows.organization.bodies import Outcome
from workflows.plans.content.annual.ranked_list import ranked_list
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.projects.budget_totals import Totals, totals_of
from workflows.plans.content.storage.sealing import bytes_of
from workflows.plans.documents.book_jobs import book_beside, earlier_books
from workflows.plans.documents.forms import BookFormat, Format
from workflows.plans.documents.models import BookPrinting, Paper, Printing
from workflows.plans.documents.print_data import Manuscript, manuscript_of
from workflows.plans.documents.print_orders import CODE, papers_of
from workflows.plans.editions.edition_status import Verdict, signature_on, verdicts_on
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.models import STANDS, Decision, Document, Edition, PlanFile

_MOST_EDITIONS: Final = 20


@dataclass(frozen=True, slots=True)
class Checked:
    """An edition whose papers bear a code; its page names no person."""

    document: Document
    edition: Edition
    verdict: Verdict
    body: str | None  # that has decided on it last; how is for those who see the plan
    signature: Decision | None  # or the skip in its place
    newer: int | None  # an edition that was sent on in its place
    sha256: str  # of its content
    totals: Totals | None  # as the paper has them
    papers: Mapping[str, str]  # their hashes by their names; also those of the book
    paper_id: int | None = None  # the record of what `body` decided
    earlier_hashes: tuple[tuple[str, str], ...] = ()  # the file names and hashes of replaced books


def paper_or_manuscript(
    session: Session, file: PlanFile, form: Format, *, site: str, now: dt.datetime
) -> bytes | Manuscript:
    """Return a paper of a file of content as it was made; where none was, what it can be printed from.

    Raises:
        SealBroken: The one or the other is not what its hash names.
    """
    paper = session.get(Paper, (file.id, str(form)))
    if paper is None:
        return manuscript_of(session, file, site=site, now=now)
    if hashlib.sha256(paper.body).hexdigest() != paper.sha256:
        raise SealBroken(sha256=paper.sha256, damage=Damage.ALTERED)
    return paper.body


def checked(session: Session, code: str) -> list[Checked]:
    """Return the editions that a code names, the newest first: it begins the hash of their content, or their own."""
    if not re.fullmatch(f"[0-9a-f]{{{CODE},64}}", code):
        return []
    printed = select(PlanFile).join(Printing).order_by(PlanFile.id.desc()).limit(_MOST_EDITIONS)
    of_content = printed.where(Printing.code == code[:CODE], PlanFile.sha256.startswith(code))
    begun = Edition.hash.between(code, code.ljust(64, "f"))  # LIKE would not go by the index
    of_edition = printed.where(PlanFile.edition_id.in_(select(Edition.id).where(begun)))
    return [_checked(session, file) for file in session.scalars(of_content).all() or session.scalars(of_edition).all()]


def _checked(session: Session, file: PlanFile) -> Checked:
    document, edition = session.get_one(Document, file.document_id), session.get_one(Edition, file.edition_id)
    on_it = (Decision.document_id == document.id, Decision.edition_number == edition.number, STANDS)
    considered = select(Decision).where(*on_it, Decision.outcome != Outcome.SKIPPED)
    last, book = sent_last(session, document), book_beside(session, file)
    of_book = {form.file_name: book.hashes[form.suffix] for form in BookFormat if book is not None and book.hashes}
    earlier = [replaced.hashes for replaced in earlier_books(session, file)]
    if book is None and (outdated := session.get(BookPrinting, file.id)) and not outdated.of_draft:
        earlier.insert(0, outdated.hashes)
    decided = session.scalar(considered.order_by(Decision.id.desc()).limit(1))
    if (totals := totals_of(session, file.id, file.sha256)) and document.is_action_plan:
        ranked = ranked_list(from_file(bytes_of(session, file)))
        totals = replace(totals, projects=len(ranked.rows), satang=ranked.total)
    return Checked(
        document=document,
        edition=edition,
        verdict=verdicts_on(session, document, [edition])[edition.number],
        body=decided.body if decided else None,
        paper_id=decided.paper_id if decided else None,
        signature=signature_on(session, document, edition.number),
        newer=None if last == edition.number else last,
        sha256=file.sha256,
        totals=totals,
        papers={one.name: one.sha256 for one in papers_of(session, file.id)} | of_book,
        earlier_hashes=tuple((form.file_name, hashes[form.suffix]) for hashes in earlier for form in BookFormat),
    )
