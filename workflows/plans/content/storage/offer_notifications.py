"""Notifies each side of a proposal of what the other side did."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping, Sequence
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.editions.lifecycle import find_document, planner_group_of
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel

_OFFICE_ROLES: Final[dict[str, str]] = {role.level: role.code for role in ROLES.values() if role.level in IN_PROVINCES}


def position_of(session: Session, unit: str) -> str:
    """Return the position that speaks for a cluster, a province or an office."""
    role = _OFFICE_ROLES.get(get_unit(session, unit).kind)
    return group(role, unit) if role else planner_of(unit)


def source_plan_key(cluster: Document, offer: Offer) -> str:
    """Return the key of the plan from which an offer came."""
    return f"{cluster.plan_key.partition('/')[0]}/{offer.province}"


def find_source_plan(session: Session, cluster: Document, offer: Offer) -> Document | None:
    """Return the plan in which an offer's sender works, or None if that plan is in another installation."""
    if cluster.level == PlanLevel.PROVINCE:
        return cluster
    return find_document(session, source_plan_key(cluster, offer))


class OfferNotices:
    """Collects the notices of many offers, so that they are stored together by `send`."""

    def __init__(self, session: Session, now: dt.datetime) -> None:
        self._session = session
        self._now = now
        self._people_by_position: dict[str, list[str]] = {}
        self._notices: list[Notice] = []

    def add(self, position: str, key: str, facts: Mapping[str, object]) -> bool:
        """Add a notice for each holder of a position, and return whether it has any."""
        if position not in self._people_by_position:
            holders = holders_of_any(self._session, [position], self._now)
            self._people_by_position[position] = sorted({holder.person for holder in holders})
        people = self._people_by_position[position]
        self._notices += [
            Notice(person_id=person_id, kind=MessageKind.PLAN_OFFER, key=key, facts=facts) for person_id in people
        ]
        return bool(people)

    def send(self) -> None:
        """Create the notifications."""
        notify(self._session, self._notices, now=self._now)


def notify_of_offers(
    session: Session,
    document: Document,
    offers: Sequence[Offer],
    *,
    now: dt.datetime,
    merged_without_parts: bool = False,
    fate: str = "",
    into_from: str = "",
    name: str = "",
    event: ProposalEvent | None = None,
    to_office: bool = False,
    amounts: Sequence[Sequence[int]] = (),
    batch: OfferNotices | None = None,
) -> bool:
    """Notify the writers of a plan of the current state of offers that were sent together.

    `fate` is what happened to the offer after it was answered, such as its removal; the answer's reason does not apply
    to that and is omitted. `into_from` is the source province of the project into which the offer was merged.
    `event` is the act to report, if it is not a new offer. An office, and not the writers, hears of its own answers.
    `name` replaces the name of the first offer. With `to_office`, the office hears of an act that the planners entered
    for it. `amounts` has each year with the cluster's satang before and after a change. With a `batch`, the caller
    sends the notices. Return whether anybody holds the position that is to be notified.
    """
    first = offers[0]
    has_office = document.level == PlanLevel.PROVINCE and first.province != document.unit
    is_for_office = has_office and bool(to_office or fate or (event and event.side == "receiver"))
    position = position_of(session, first.province) if is_for_office else planner_group_of(document)
    facts = {
        "business_key": document.plan_key,
        "group": position,
        "as": "concerned",
        "offer": first.id,
        "count": len(offers),
        "name": name or first.name,
        "province": first.province,
        "how": fate or first.state,
        "into": first.into_name,
        "reason": "" if fate else first.reason,
        "bare": merged_without_parts,
        "into_from": into_from,
    }
    if event is not None:
        facts |= {"act": event.act, "reason": event.reason, "into": event.target_name, "scope": event.scope}
    if has_office:
        facts["sender_office"] = get_unit(session, first.province).name_th
    # `turn` counts the offer's answers and withdrawals, so each of them is notified once.
    key = f"offer:{first.id}:{first.turn}" + (f":{fate}:{now.timestamp()}" if fate else "")
    if amounts:
        facts["amounts"] = amounts
        key += ":" + hashlib.sha256(repr(amounts).encode()).hexdigest()[:16]
    notices = batch or OfferNotices(session, now)
    is_held = notices.add(position, key, facts)
    if batch is None:
        notices.send()
    return is_held
