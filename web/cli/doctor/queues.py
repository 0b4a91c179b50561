"""Counts the items of each queue that have failed or are long overdue.

Notifications and audit anchors have checks of their own.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import Select, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.invites.link_emails import sends_public_links
from saanphaen.web.organization.accounts.models import PasswordRequest
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.search import failures as search_failures
from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher
from saanphaen.workflows.data.subscriptions.models import Subscription
from saanphaen.workflows.participation.invitations import contacts as invitation_contacts
from saanphaen.workflows.participation.opinions import contacts as opinion_contacts
from saanphaen.workflows.plans.content.models import DuplicateSearch
from saanphaen.workflows.plans.documents.models import BookPrinting, Printing, PublicBook, RequestedForms

_MAX_DELAY: Final = dt.timedelta(hours=1)
_REPORT_PERIOD: Final = dt.timedelta(days=7)  # for an item that is no longer retried
_MAX_COUNT: Final = 10_000
_LABELS: Final = {
    "invitation_emails": _l("Invitation emails"),
    "citizen_emails": _l("Emails to citizens"),
    "password_requests": _l("Requests for a new password"),
    "forms": _l("Printing of official forms"),
    "requested_forms": _l("Printing of the forms of working copies"),
    "books": _l("Printing of plan books"),
    "public_books": _l("Printing of public books"),
    "duplicate_searches": _l("Searches for duplicate projects"),
    "search_index": _l("Records for the search index"),
    "subscriptions": _l("Data subscriptions"),
    "jobs": _l("Other background jobs"),
}


def check_queues(session: Session, now: dt.datetime, settings: Settings) -> DoctorFinding:
    """Report the queues that hold failed or overdue items."""
    counts = {
        name: count
        for name, items in _troubled_items(now, settings)
        if (count := session.scalar(select(func.count()).select_from(items.limit(_MAX_COUNT).subquery())))
    }
    if not counts:
        return good("queues", _l("No background work has failed."))
    message = _l(
        "Some background work has failed or is overdue. %(counts)s. The worker log gives the reasons: see "
        "docs/administration/README.md.",
        counts=LazyString(_describe_counts, counts),
    )
    return warning("queues", message, **counts)


def _troubled_items(now: dt.datetime, settings: Settings) -> Iterator[tuple[str, Select[Any]]]:
    overdue = now - _MAX_DELAY
    since = now - _REPORT_PERIOD
    if sends_public_links(settings):
        yield "invitation_emails", invitation_contacts.troubled_emails(now, overdue=overdue)
        yield "citizen_emails", opinion_contacts.troubled_emails(overdue=overdue, since=since)
    # Only a request that has failed lies in the future.
    is_postponed = PasswordRequest.asked_at > now + dt.timedelta(minutes=1)
    yield "password_requests", select(PasswordRequest.id).where(is_postponed | (PasswordRequest.asked_at < overdue))
    yield "forms", Printing.troubled(overdue=overdue, since=since)
    yield "requested_forms", RequestedForms.troubled(overdue=overdue, since=since)
    yield "books", BookPrinting.troubled(overdue=overdue, since=since)
    yield "public_books", PublicBook.troubled(overdue=overdue, since=since)
    yield "duplicate_searches", DuplicateSearch.troubled(overdue=overdue, since=since)
    jobs = QueuedJob.troubled(overdue=overdue, since=since)
    yield "search_index", jobs.where(QueuedJob.kind == search_failures.KIND)
    refreshes = jobs.with_only_columns(QueuedJob.key).where(QueuedJob.kind == SubscriptionRefresher.kind)
    is_stuck = Subscription.id.cast(QueuedJob.key.type).in_(refreshes)
    is_failing = or_(Subscription.failure != "", Subscription.next_at < overdue, is_stuck)
    yield "subscriptions", select(Subscription.id).where(is_failing)
    yield "jobs", jobs.where(QueuedJob.kind.not_in([search_failures.KIND, SubscriptionRefresher.kind]))


def _describe_counts(counts: Mapping[str, int]) -> str:
    return ", ".join(f"{_LABELS[name]}: {count}" for name, count in counts.items())
