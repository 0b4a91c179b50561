"""Orders a plan's book when the plan reaches its committee or its signer, and again when it is signed."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan, find_content_file
from saanphaen.workflows.plans.documents.book_jobs import order_book
from saanphaen.workflows.plans.documents.models import BookPrinting
from saanphaen.workflows.plans.documents.signatures import online_signature
from saanphaen.workflows.plans.editions.lifecycle import find_document, has_content
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP, SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Edition
from saanphaen.workflows.plans.seals.register import own_certificate


def order_book_for_decision(session: Session, event: object, now: dt.datetime) -> None:
    """Order the book that the covering letter encloses, unless it exists already."""
    if not isinstance(event, engine.events.TaskCreated) or event.element_id not in {
        COMMITTEE_STEP,
        SIGN_SUBMISSION_STEP,
    }:
        return
    key = event.business_key or ""
    document = find_document(session, key) if has_content(session, key) else None
    edition = last_submitted_number(session, document) if document and not document.is_action_plan else None
    if edition is not None and (file := content_files_by_plan(session, {key: edition}).get(key)):
        order_book(session, file, now)


def order_signed_book(session: Session, edition: Edition, now: dt.datetime) -> None:
    """Order the book again with the signature on its cover.

    Without a key for digitally sealing PDFs, a book that nobody has requested yet is not ordered.
    """
    if (file := find_content_file(session, edition)) is None or online_signature(session, edition) is None:
        return
    if session.get(BookPrinting, file.id) is not None or own_certificate(session, now) is not None:
        order_book(session, file, now, force=True)
