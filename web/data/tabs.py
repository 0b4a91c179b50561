"""Tells the navigation which tabs of the open catalogue hold records."""

from __future__ import annotations

from sqlalchemy import exists, select

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.data.catalogues import chosen_catalogue
from saanphaen.workflows.data.subscriptions.queries import count_subscriptions
from saanphaen.workflows.plans.data_requests.models import DataRequest


def has_data_requests() -> bool:
    """Return whether offices were asked for figures of the catalogue."""
    with current_or_new_reading() as read:
        is_sent = (DataRequest.catalogue == chosen_catalogue(read)) & DataRequest.task_id.is_not(None)
        return bool(read.session.scalar(select(exists().where(is_sent))))


def has_subscriptions() -> bool:
    """Return whether the catalogue subscribes to open data."""
    with current_or_new_reading() as read:
        return count_subscriptions(read.session, chosen_catalogue(read)) > 0
