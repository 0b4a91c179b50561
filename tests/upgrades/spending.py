"""Reads the amounts in the `spending` database of releases up to 1.1.0: contracts beside sheets and progress reports.

Each project has one activity, and is named after its history. Today's commands refuse some of those histories, so later
releases keep their money in `corrections`.
"""

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.years import activities_of

_AMOUNTS = ("budget", "allotted", "paid", "committed", "carried", "returned", "lapsed", "lapsed_contract")


def amounts(office):
    """Return each activity's amounts in satang, by its uid."""
    described = {}
    with office.engine.reading() as read:
        for year_id in read.session.scalars(select(BudgetYear.id)).all():
            position = load_year_position(read.session, year_id)
            for uid, activity in activities_of(read.session, year_id).items():
                described[uid] = {name: getattr(position.activities[activity.id], name) for name in _AMOUNTS}
    return described
