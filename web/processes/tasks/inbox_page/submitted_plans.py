"""Lists the plans that a province or cluster has submitted. They wait in tasks that it may not open."""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from sqlalchemy import bindparam, select

from web.core.composition import Reading
from web.core.permissions.visibility import visibility_of_user
from web.core.users.current_user import SignedIn
from workflows.plans.models import Cycle, Document
from workflows.plans.states import DocumentState

_MAX_PLANS: Final = 10
_SUBMITTED_PLANS: Final = (
    select(Document.title, Cycle.code, Document.unit, Document.submitted_at)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Document.unit == bindparam("unit"), Document.state == DocumentState.SUBMITTED)
    .order_by(Document.id.desc())
    .limit(_MAX_PLANS)
)


class SubmittedPlan(NamedTuple):
    """A plan that is with a national body."""

    title: str
    cycle: str
    unit: str
    since: dt.datetime | None


def find_submitted_plans(read: Reading, user: SignedIn) -> list[SubmittedPlan]:
    """Return the submitted plans of the user's unit.

    National users and invited offices have none, so no query is made for them.
    """
    visibility = visibility_of_user(user)
    # `home` is the user's province or cluster, and `upward` is false for an office that is only invited.
    if not visibility.home or visibility.is_national or not visibility.upward:
        return []
    return [
        SubmittedPlan(*row) for row in read.session.connection().execute(_SUBMITTED_PLANS, {"unit": visibility.home})
    ]
