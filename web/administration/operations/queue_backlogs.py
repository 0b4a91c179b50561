"""Reads how many items wait in the worker's queues for printing, email, search and other jobs, and since when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from typing import Any

from sqlalchemy import ColumnElement, Select, SQLColumnExpression, func, select
from sqlalchemy.orm import Session

from saanphaen.web.administration.operations.request_counts import shared_numbers
from saanphaen.web.administration.operations.worker_status import Backlog
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.invites.link_emails import sends_public_links
from saanphaen.web.organization.accounts.models import PasswordRequest
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.search.models import SearchChange
from saanphaen.workflows.participation.invitations.models import InviteeContact
from saanphaen.workflows.participation.opinions.contacts import due_times
from saanphaen.workflows.plans.content.models import DuplicateSearch
from saanphaen.workflows.plans.documents.models import BookPrinting, Printing, PublicBook, RequestedForms
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer


def read_backlogs(session: Session, now: dt.datetime, settings: Settings) -> dict[str, Backlog]:
    """Return the backlogs by name. An item that is running, or that waits for its next attempt, is not due."""
    backlogs = {}
    for name, times in _due_times(now, settings):
        (due_at,) = times.subquery().columns
        backlogs[name] = Backlog(*session.execute(select(func.count(), func.min(due_at))).one())
    return backlogs


def _due_times(now: dt.datetime, settings: Settings) -> Iterator[tuple[str, Select[Any]]]:
    """Yield each queue's name, which is a Prometheus label and must not change, and the due times of its items."""

    def due(column: SQLColumnExpression[Any], *conditions: ColumnElement[bool]) -> Select[Any]:
        return select(column).where(column <= now, *conditions)

    is_editable = QueuedJob.kind == RemainingFormRenderer.kind
    yield "forms", due(Printing.due_at)
    yield "editable_forms", due(QueuedJob.due_at, is_editable)
    yield "requested_forms", due(RequestedForms.due_at)
    yield "books", due(BookPrinting.due_at)
    yield "public_books", due(PublicBook.due_at)
    yield "duplicate_searches", due(DuplicateSearch.due_at)
    yield "other_jobs", due(QueuedJob.due_at, ~is_editable)
    yield "password_requests", due(PasswordRequest.asked_at)
    if sends_public_links(settings):
        yield "invitation_emails", due(InviteeContact.send_at)
        yield "citizen_emails", due_times(now)


class SearchQueueWatch:
    """Finds the age of the search queue by observing it, because triggers fill it and do not know the clock.

    The age counts from the first reading that saw a change which still waits. It may therefore be too low, but is never
    too high. The web processes of a server share what they have seen.
    """

    def __init__(self) -> None:
        self._seen = shared_numbers(2)  # the newest change at a reading, and the time of that reading

    def read(self, session: Session, now: dt.datetime) -> Backlog:
        """Return the queue's backlog."""
        ids = SearchChange.id
        count, oldest, newest = session.execute(select(func.count(), func.min(ids), func.max(ids))).one()
        if not count:
            return Backlog(0, None)
        if oldest > self._seen[0]:
            self._seen[1] = now.timestamp()
            self._seen[0] = newest
        return Backlog(count, dt.datetime.fromtimestamp(self._seen[1], dt.UTC))
