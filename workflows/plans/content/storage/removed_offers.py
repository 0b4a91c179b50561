"""Notifies a province when its accepted offer is removed from the cluster's plan or restored.

An offer is a project that a province proposed, and its `into` is the uid of the cluster's project that received it.
This module covers only changes that the cluster makes without answering the offer again.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from enum import StrEnum
from typing import Final

import orjson
from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.content.models import ContentObject, Offer
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.offer_notifications import find_source_plan, notify_of_offers
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel

MONEY_LISTENER: Final = Hook[Callable[[UnitOfWork, Document], None]]("money listener")
"""Runs after a command has changed which projects a development plan has, or the money that they request."""


class OfferFate(StrEnum):
    """What happened to an offer after it was included in the plan."""

    REMOVED = "removed"
    PARTS_REMOVED = "parts_removed"  # activities that were merged into a project that stays
    RESIZED = "resized"  # the cluster requests other amounts than it accepted
    RESTORED = "restored"
    PICKABLE = "pickable"  # the upgrade has made its money the cluster's


class OfferRemovalTracker:
    """The projects and the copied activities that one command adds and removes."""

    def __init__(self) -> None:
        self._rows: list[ContentObject] = []
        self.has_changed_funding = False

    def record_funding(self, row: ContentObject, field: str) -> None:
        """Note a change that may alter what the plan requests for a project."""
        if row.kind in (Kind.PROJECT, Kind.ACTIVITY):
            self.has_changed_funding |= field in {"", "money"}
        if row.kind == Kind.PROJECT:  # A total without years keeps its source as typed text.
            self.has_changed_funding |= field in {"typed", "stated_total", "funder"}

    def record_change(self, row: ContentObject) -> None:
        """Record an object that was added or removed."""
        if row.kind == Kind.PROJECT or (row.kind == Kind.ACTIVITY and row.derived_from):
            self._rows.append(row)

    def forget(self) -> None:
        """Discard the recorded changes, because an answer to the offer already reports them."""
        self._rows.clear()
        self.has_changed_funding = False

    def notify_provinces(self, uow: UnitOfWork, cluster: Document, rows: Mapping[str, ContentObject]) -> None:
        """Notify each province whose offers were affected. `rows` is the current content of the plan."""
        if not any(cluster.level == PlanLevel.CLUSTER or row.derived_from for row in self._rows):
            return
        offers = uow.session.scalars(select(Offer).filter_by(document_id=cluster.id).order_by(Offer.id)).all()
        touched = {row.uid if row.kind == Kind.PROJECT else row.parent for row in self._rows}
        latest_accepted = {(candidate.province, candidate.uid): candidate for candidate in offers if candidate.into}
        for offer in latest_accepted.values():
            if offer.into in touched:
                hashes = {
                    version.sha256
                    for version in offers
                    if (version.province, version.uid) == (offer.province, offer.uid)
                }
                fate = self._determine_fate(offer, hashes, rows)
                if fate is OfferFate.REMOVED and _is_passed_on(uow, cluster, offer):
                    continue
                if fate and (province := find_source_plan(uow.session, cluster, offer)):
                    notify_of_offers(uow.session, province, [offer], now=uow.now, fate=fate)

    def _determine_fate(
        self, offer: Offer, hashes: Collection[str], rows: Mapping[str, ContentObject]
    ) -> OfferFate | None:
        if any(row.uid == offer.into for row in self._rows):
            return OfferFate.RESTORED if offer.into in rows else OfferFate.REMOVED
        parts = [row.uid for row in self._rows if row.parent == offer.into and _source_offer_hash(row) in hashes]
        # The cluster may freely edit a project that it accepted as a whole.
        if not parts or _source_offer_hash(rows[offer.into]) in hashes:
            return None
        return OfferFate.RESTORED if all(uid in rows for uid in parts) else OfferFate.PARTS_REMOVED


def _is_passed_on(uow: UnitOfWork, plan: Document, offer: Offer) -> bool:
    """Return whether the cluster has accepted the project that a province made of an office's proposal."""
    accepted = select(Offer.id).where(Offer.province == plan.unit, Offer.uid == offer.into, Offer.into != "")
    return plan.level == PlanLevel.PROVINCE and uow.session.scalar(accepted.limit(1)) is not None


def _source_offer_hash(row: ContentObject) -> str:
    """Return the hash of the offer from which an object was copied."""
    return str(orjson.loads(row.derived_from or "{}").get("offer", ""))
