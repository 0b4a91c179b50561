"""Tells a province when what was made of its offer leaves the cluster's plan without an answer, or comes back."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import TYPE_CHECKING

import orjson
from sqlalchemy import select

from workflows.plans.content.models import ContentObject, Offer
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.storage.offer_notifications import province_of, tell_of_offers
from workflows.plans.models import Document
from workflows.plans.states import Level

if TYPE_CHECKING:
    from engine import UnitOfWork


class Fate(StrEnum):
    """What has become of an offer that went into the plan."""

    REMOVED = "removed"
    PARTS_REMOVED = "parts_removed"  # activities that were merged into a project that stays
    RESTORED = "restored"


class Leaving:
    """The projects and the copied activities that one command adds and removes."""

    def __init__(self) -> None:
        self._rows: list[ContentObject] = []

    def note(self, row: ContentObject) -> None:
        """Count an object that was added or removed."""
        if row.kind == Kind.PROJECT or (row.kind == Kind.ACTIVITY and row.derived_from):
            self._rows.append(row)

    def forget(self) -> None:
        """Leave untold what has happened so far: an answer says it."""
        self._rows.clear()

    def tell(self, uow: UnitOfWork, cluster: Document, rows: Mapping[str, ContentObject]) -> None:
        """Tell each province of its offers; `rows` is the plan as it stands now."""
        if not self._rows or cluster.level != Level.CLUSTER:
            return
        offers = uow.session.scalars(select(Offer).filter_by(document_id=cluster.id).order_by(Offer.id)).all()
        touched = {row.uid if row.kind == Kind.PROJECT else row.parent for row in self._rows}
        for held in {(one.province, one.uid): one for one in offers if one.into}.values():
            if held.into in touched:
                hashes = {one.sha256 for one in offers if (one.province, one.uid) == (held.province, held.uid)}
                fate = self._fate(held, hashes, rows)
                if fate and (province := province_of(uow.session, cluster, held)):
                    tell_of_offers(uow.session, province, [held], now=uow.now, fate=fate)

    def _fate(self, held: Offer, hashes: Collection[str], rows: Mapping[str, ContentObject]) -> Fate | None:
        if any(row.uid == held.into for row in self._rows):
            return Fate.RESTORED if held.into in rows else Fate.REMOVED
        parts = [row.uid for row in self._rows if row.parent == held.into and _came_with(row) in hashes]
        if not parts or _came_with(rows[held.into]) in hashes:  # what was taken is the cluster's own to write
            return None
        return Fate.RESTORED if all(uid in rows for uid in parts) else Fate.PARTS_REMOVED


def _came_with(row: ContentObject) -> str:
    """Return the hash of the offer from which an object was copied."""
    return str(orjson.loads(row.derived_from or "{}").get("offer", ""))
