"""Tells a cluster of what it is offered, and a province of each answer."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy.orm import Session

from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import holders_of_any
from workflows.plans.content.models import Offer
from workflows.plans.editions.lifecycle import drafters_of, find_document
from workflows.plans.models import Document


def source_key(cluster: Document, row: Offer) -> str:
    """Return the key of the plan from which an offer came."""
    return f"{cluster.plan_key.partition('/')[0]}/{row.province}"


def province_of(session: Session, cluster: Document, row: Offer) -> Document | None:
    """Return that plan, unless it is written in another installation."""
    return find_document(session, source_key(cluster, row))


def tell_of_offers(
    session: Session, readers: Document, offers: Sequence[Offer], *, now: dt.datetime, is_bare: bool = False,
    fate: str = "", into_from: str = "",
) -> None:  # fmt: skip
    """Tell the writers of a plan how some offers of one sending stand now; `is_bare`: merged without its parts.

    A `fate` has befallen the offer since its answer, whose reason is not of that. `into_from` is the province from
    which the project came into which it is merged.
    """
    first, position = offers[0], drafters_of(readers)
    facts = {
        "business_key": readers.plan_key, "group": position, "as": "concerned", "offer": first.id,
        "count": len(offers), "name": first.name, "province": first.province, "how": fate or first.state,
        "into": first.into_name, "reason": "" if fate else first.reason, "bare": is_bare, "into_from": into_from,
    }  # fmt: skip
    key = f"offer:{first.id}:{first.turn}" + (f":{fate}:{now.timestamp()}" if fate else "")
    people = sorted({one.person for one in holders_of_any(session, [position], now)})
    notices = [Notice(person_id=one, kind=MessageKind.PLAN_OFFER, key=key, facts=facts) for one in people]
    notify(session, notices, now=now)
