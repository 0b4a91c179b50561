"""Orders a development plan's book when the plan reaches its committee or its signer."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

import engine
from workflows.plans.content.storage.sealing import files_of_content
from workflows.plans.documents.book_jobs import order_book
from workflows.plans.editions.lifecycle import find_document, has_content
from workflows.plans.editions.required_files import COMMITTEE, SIGNING
from workflows.plans.handover.seal_on_send import sent_last


def order_book_for_decision(session: Session, event: object, now: dt.datetime) -> None:
    """Order the book that the covering letter encloses, unless it exists already."""
    if not isinstance(event, engine.events.TaskCreated) or event.element_id not in {COMMITTEE, SIGNING}:
        return
    key = event.business_key or ""
    document = find_document(session, key) if has_content(session, key) else None
    edition = sent_last(session, document) if document and not document.is_action_plan else None
    if edition is not None and (file := files_of_content(session, {key: edition}).get(key)):
        order_book(session, file, now)
