"""The plans that a province or cluster has handed in: they wait for others, by tasks that it may not open."""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from sqlalchemy import bindparam, select

from web.core.composition import Reading
from web.core.permissions.visibility import sight_of
from web.core.users.current_user import SignedIn
from workflows.plans.models import Cycle, Document
from workflows.plans.states import DocumentState

_MOST_PLANS: Final = 10
_HANDED_IN: Final = (
    select(Document.title, Cycle.code, Document.unit, Document.submitted_at)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Document.unit == bindparam("unit"), Document.state == DocumentState.SUBMITTED)
    .order_by(Document.id.desc())
    .limit(_MOST_PLANS)
)


class PlanAbove(NamedTuple):
    """A plan that lies with a national body."""

    title: str
    cycle: str
    unit: str
    since: dt.datetime | None


def plans_above(read: Reading, user: SignedIn) -> list[PlanAbove]:
    """Return those of the unit for which somebody acts; the nation and invited offices have none, and are not asked."""
    sight = sight_of(user)
    if not sight.home or sight.is_national or not sight.upward:
        return []
    return [PlanAbove(*row) for row in read.session.connection().execute(_HANDED_IN, {"unit": sight.home})]
