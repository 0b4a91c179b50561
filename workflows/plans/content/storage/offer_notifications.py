"""Notifies a cluster of the projects that provinces offer for its plan, and a province of the answers."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy.orm import Session

from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import holders_of_any
from workflows.plans.content.models import Offer
from workflows.plans.editions.lifecycle import find_document, planner_group_of
from workflows.plans.models import Document


def source_plan_key(cluster: Document, offer: Offer) -> str:
    """Return the key of the plan from which an offer came."""
    return f"{cluster.plan_key.partition('/')[0]}/{offer.province}"


def find_source_plan(session: Session, cluster: Document, offer: Offer) -> Document | None:
    """Return the plan from which an offer came, or None if that plan is in another installation."""
    return find_document(session, source_plan_key(cluster, offer))


def notify_of_offers(
    session: Session,
    document: Document,
    offers: Sequence[Offer],
    *,
    now: dt.datetime,
    merged_without_parts: bool = False,
    fate: str = "",
    into_from: str = "",
) -> None:
    """Notify the writers of a plan of the current state of offers that were sent together.

    `fate` is what happened to the offer after it was answered, such as its removal; the answer's reason does not apply
    to that and is omitted. `into_from` is the source province of the project into which the offer was merged.
    """
    first = offers[0]
    position = planner_group_of(document)
    facts = {
        "business_key": document.plan_key,
        "group": position,
        "as": "concerned",
        "offer": first.id,
        "count": len(offers),
        "name": first.name,
        "province": first.province,
        "how": fate or first.state,
        "into": first.into_name,
        "reason": "" if fate else first.reason,
        "bare": merged_without_parts,
        "into_from": into_from,
    }
    # `turn` counts the offer's answers and withdrawals, so each of them is notified once.
    key = f"offer:{first.id}:{first.turn}" + (f":{fate}:{now.timestamp()}" if fate else "")
    people = sorted({holder.person for holder in holders_of_any(session, [position], now)})
    notices = [Notice(person_id=person_id, kind=MessageKind.PLAN_OFFER, key=key, facts=facts) for person_id in people]
    notify(session, notices, now=now)
