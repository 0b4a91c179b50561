"""Whoever governs the leading province of a cluster heads the cluster, from the same day on."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.models import ClusterMembership, Holding, covers
from workflows.organization.roles import group, split_group

HEAD: Final = "cluster_head"
_GOVERNOR: Final = "governor"
BECAUSE: Final = "ผู้ว่าราชการจังหวัดคนใหม่เป็นหัวหน้ากลุ่มจังหวัด"
"""Why the governor before heads the cluster no longer."""


def head_clusters(
    session: Session, made: Iterable[Holding], *, end: Callable[[Holding, dt.datetime], None], actor: Actor,
    now: dt.datetime,
) -> None:  # fmt: skip
    """Let new governors of leading provinces head their clusters; whoever was appointed there otherwise stays.

    `end` lets a holding end at a moment: that of the governor before.
    """
    for holding in [one for one in made if split_group(one.position)[0] == _GOVERNOR]:
        province, start = split_group(holding.position)[1], holding.valid_from
        cluster = session.scalar(
            select(ClusterMembership.cluster).where(
                ClusterMembership.province == province, ClusterMembership.leads, covers(ClusterMembership, start)
            )
        )
        if cluster is None:
            continue
        position = group(HEAD, cluster)
        there = _from_then_on(session, position, start)
        before = [one for one in there if one.valid_from < start and _governed(session, one.person_id, holding)]
        if len(before) < len(there):
            continue
        for one in before:
            end(one, start)
        session.flush()
        session.add(
            Holding(
                person_id=holding.person_id, position=position, valid_from=start, valid_to=holding.valid_to,
                recorded_at=now, recorded_by=actor.id, end_reason="", title="",
                replaces=before[0].id if before else None,
            )
        )  # fmt: skip
        session.flush()


def _from_then_on(session: Session, position: str, start: dt.datetime) -> Sequence[Holding]:
    still = or_(Holding.valid_to.is_(None), Holding.valid_to > start)
    begun = or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from)
    return session.scalars(select(Holding).where(Holding.position == position, still, begun)).all()


def _governed(session: Session, person: str, after: Holding) -> bool:
    """Tell whether somebody was governor of the same province until others came."""
    before = select(Holding.id).where(
        Holding.person_id == person, Holding.position == after.position, Holding.valid_to <= after.valid_from
    )
    return session.scalar(before.limit(1)) is not None
