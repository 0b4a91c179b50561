"""Builds the events of a plan's history from the notes of what was taken back."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.plan_page.history import PlanEvent
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.database.entry_notes.queries import notes_of
from saanphaen.workflows.plans.content.ownership.withdrawals import ASSIGNMENT_ENTRY, content_withdrawals
from saanphaen.workflows.plans.content.queries import load_shown_content
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.schedule.cancelled_records import PLAN_ENTRY


def cancellation_events(session: Session, document: Document, page: PlanPage) -> Iterator[PlanEvent]:
    """Yield the cancellations and restarts, newest first. A restart dates from the first task after a cancellation."""
    if not any(step.is_discarded for step in page.steps):
        return
    restarts: set[dt.datetime] = set()
    for note in reversed(notes_of(session, PLAN_ENTRY, [document.id]).get(document.id, [])):
        later = (step.opened_at for step in page.steps if step.opened_at > note.at or not step.is_discarded)
        if (restarted_at := min(later, default=None)) and restarted_at not in restarts:
            restarts.add(restarted_at)
            yield PlanEvent(at=restarted_at, icon="arrow-return-left", text=_("Plan started again"), is_major=True)
        yield _event(note, _("Plan cancelled"), icon="x-lg")


def content_withdrawal_events(session: Session, document: Document, version: ShownVersion) -> Iterator[PlanEvent]:
    """Yield recalled and reopened parts and undone imports, newest first, for readers of the working copy."""
    withdrawals = content_withdrawals(session, document.id)
    if not withdrawals:
        return
    items = load_shown_content(session, document, version).items
    for note, file_name in withdrawals:
        item = items.get(note.entry_key.partition(":")[2])
        part = item.body.name if item else "–"
        if file_name is not None:
            yield _event(note, _("Import withdrawn: %(name)s", name=file_name))
        elif note.kind == ASSIGNMENT_ENTRY:
            yield _event(
                note, _("Assignment to %(office)s withdrawn: %(part)s", office=translated(note.value), part=part)
            )
        else:
            yield _event(note, _("Task withdrawn: %(step)s", step=part))


def _event(note: EntryNote, text: str, icon: str = "arrow-return-left") -> PlanEvent:
    return PlanEvent(
        at=note.at, icon=icon, text=text, actor=note.author, capacity=note.capacity, comment=note.reason, is_major=True
    )
