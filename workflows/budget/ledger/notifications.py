"""Tells each office what happens to its projects' money, and the planners when others change a recorded year end.

Each function compares a year's position before and after a command, so a command that changes nothing notifies nobody.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from enum import StrEnum
from uuid import uuid4

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.fiscal_years import fiscal_year_end
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, create_notifications, refresh_fact
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import planner_of


class BudgetEvent(StrEnum):
    """What a budget notification reports."""

    SCREENING = "screening"
    ACT = "act"
    ALLOTMENT = "allotment"
    YEAR_END = "year_end"
    CORRECTED = "corrected"  # A cut, an allotment or a year end no longer stands as it was announced.
    LATE_FIGURES = "late_figures"
    LAPSING = "lapsing"  # The last day of some money is near.


@contextmanager
def announcing_screening(uow: Context, year_id: int) -> Iterator[None]:
    """Notify the offices whose requests the block rejects, reduces or puts in reserve.

    Results can be saved one by one, so an office is told at most once a day.
    """
    before = _screening_cuts(load_year_position(uow.session, year_id))
    yield
    after = _screening_cuts(load_year_position(uow.session, year_id))
    _announce_changes(uow, year_id, BudgetEvent.SCREENING, str(day_of(uow.now)), (before, after))


def announce_statements(uow: Context, year_id: int, before: YearPosition, after: YearPosition) -> None:
    """Notify the offices of cuts in the act and of allotments, or later of changes to the recorded year end.

    Lines can be matched one by one, so an office is told once for each statement, and without amounts.
    """
    if before.settled:
        _announce_corrected_year_end(uow, year_id, before, after)
    if day_of(uow.now) > after.last_day:
        return
    for event, amounts_of in ((BudgetEvent.ACT, _act_cuts), (BudgetEvent.ALLOTMENT, _allotments)):
        statements = (*before.counted_statements.values(), *after.counted_statements.values())
        statement_ids = [statement.id for statement in statements if statement.kind == event]
        if statement_ids:
            _announce_changes(uow, year_id, event, str(max(statement_ids)), (amounts_of(before), amounts_of(after)))


def announce_year_end(uow: Context, year_id: int, before: YearPosition, after: YearPosition) -> None:
    """Tell each office whose carry-over or lapse has changed what it can still pay, and what has lapsed."""
    facts_by_position = {
        position: facts
        for position, project_ids in _projects_by_position(uow, year_id).items()
        if (facts := _year_end_facts(after, project_ids)) != _year_end_facts(before, project_ids)
    }
    _notify_positions(uow, year_id, uuid4().hex, facts_by_position)


@contextmanager
def announcing_late_figures(uow: Context, year_id: int) -> Iterator[None]:
    """Notify the planners if someone else's figures change a recorded carry-over or lapse, or a closed year.

    Paying carried money in time changes none of these. An office hears of its new amounts whoever entered the figures.
    """
    year = uow.session.get_one(BudgetYear, year_id)
    has_ended = day_of(uow.now) > fiscal_year_end(year.fiscal_year)
    before = load_year_position(uow.session, year_id) if has_ended else None
    yield
    if before is None or not before.settled:
        return
    after = load_year_position(uow.session, year_id)
    _announce_corrected_year_end(uow, year_id, before, after)
    if budget_access_of(uow).may_write(year.unit):
        return
    names = ("carried", "lapsed", "paid") if before.balanced else ("carried", "lapsed")
    changed = [
        project_id
        for project_id, money in before.projects.items()
        if any((getattr(money, name) or 0) != (getattr(after.projects[project_id], name) or 0) for name in names)
    ]
    if changed:
        facts = {
            "how": BudgetEvent.LATE_FIGURES,
            "name": uow.session.get_one(YearProject, changed[0]).name,
            "count": len(changed),
            "before": {name: getattr(before.total, name) or 0 for name in names},
            "after": {name: getattr(after.total, name) or 0 for name in names},
        }
        _notify_positions(uow, year_id, uuid4().hex, {planner_of(year.unit): facts})


def announce_correction(uow: Context, year_id: int, project_ids: Collection[int]) -> None:
    """Tell the offices of some projects that their amounts have changed."""
    facts_by_position = {
        position: {"how": BudgetEvent.CORRECTED}
        for position, owned_ids in _projects_by_position(uow, year_id).items()
        if not set(owned_ids).isdisjoint(project_ids)
    }
    _notify_positions(uow, year_id, uuid4().hex, facts_by_position)


def _announce_corrected_year_end(uow: Context, year_id: int, before: YearPosition, after: YearPosition) -> None:
    """Give the new amounts to each office whose carry-over or lapse has changed since it was announced."""
    changed = {
        project_id
        for project_id, old in before.projects.items()
        if (new := after.projects.get(project_id)) and (old.carried, old.lapsed) != (new.carried, new.lapsed)
    }
    if not changed:
        return
    facts_by_position = {
        position: _year_end_facts(after, project_ids) | {"how": BudgetEvent.CORRECTED}
        for position, project_ids in _projects_by_position(uow, year_id).items()
        if changed.intersection(project_ids)
    }
    _notify_positions(uow, year_id, uuid4().hex, facts_by_position)


def _screening_cuts(position: YearPosition) -> dict[int, int]:
    """Return by project id what the screened activities requested in vain."""
    return {
        project_id: sum(
            max(0, (money.requested or 0) - money.supported)
            for money in map(position.activity_or_pool, activity_ids)
            if money.supported is not None
        )
        for project_id, activity_ids in position.project_activities.items()
    }


def _act_cuts(position: YearPosition) -> dict[int, int]:
    """Return by project id what the act lacks of the bill or the screened request, whichever is higher.

    A gap that the unmatched lines could still fill is not a cut.
    """
    if StatementKind.ACT not in position.statements:
        return {}
    screening_cuts = _screening_cuts(position)
    gaps = {
        project_id: max(money.bill or 0, (money.requested or 0) - screening_cuts[project_id]) - (money.act or 0)
        for project_id, money in position.projects.items()
    }
    return {project_id: gap for project_id, gap in gaps.items() if gap > (position.unassigned.act or 0)}


def _allotments(position: YearPosition) -> dict[int, int]:
    return {project_id: money.allotted or 0 for project_id, money in position.projects.items()}


def _year_end_facts(position: YearPosition, project_ids: Collection[int]) -> dict[str, object]:
    activity_ids = (key for project_id in project_ids for key in position.project_activities.get(project_id, ()))
    activities = position.spending_positions_of(activity_ids).values()
    carried = sum(money.still_carried for money in activities)
    lapsed = sum(money.lapsed for money in activities)
    return {
        "how": BudgetEvent.YEAR_END if carried or lapsed else BudgetEvent.CORRECTED,
        "carried": carried,
        "lapsed": lapsed,
        "day": position.carry_until.isoformat() if carried else None,
    }


def _announce_changes(
    uow: Context, year_id: int, event: BudgetEvent, occasion: str, amounts: tuple[Mapping[int, int], Mapping[int, int]]
) -> None:
    """Announce the event where an office's amount has risen, and a correction where its amounts only fell.

    Any fall of an allotment is a correction, because the office must not spend that money.

    The notice names one project and counts all of the office's projects that have such an amount. If more follow on
    the same occasion, its count is updated.
    """
    before, after = amounts
    differences = {key: after.get(key, 0) - before.get(key, 0) for key in {*before, *after}}
    if not any(differences.values()):
        return
    query = select(YearProject.id, YearProject.name).filter_by(year_id=year_id)
    names = {row.id: row.name for row in uow.session.execute(query)}
    facts_by_position: dict[str, dict[str, object]] = {}
    for position, project_ids in _projects_by_position(uow, year_id).items():
        if changed := sorted(filter(differences.get, project_ids)):
            largest = max(changed, key=lambda project_id: differences[project_id])
            smallest = min(changed, key=lambda project_id: differences[project_id])
            named = smallest if event is BudgetEvent.ALLOTMENT and differences[smallest] < 0 else largest
            how = event if differences[named] > 0 else BudgetEvent.CORRECTED
            facts_by_position[position] = {"how": how, "project": names[named]}
            if how is event:
                facts_by_position[position]["affected"] = sum(after.get(key, 0) > 0 for key in project_ids)
    _notify_positions(uow, year_id, f"{event}:{occasion}", facts_by_position)


def _projects_by_position(uow: Context, year_id: int) -> dict[str, list[int]]:
    query = select(YearProject.id, Unit.kind, Unit.code).join(Unit, Unit.code == YearProject.owner)
    query = query.where(YearProject.year_id == year_id, Unit.kind.in_(OWNER_ROLES))
    project_ids = defaultdict(list)
    for project_id, kind, code in uow.session.execute(query):
        project_ids[group(OWNER_ROLES[kind], code)].append(project_id)
    return project_ids


def _notify_positions(
    uow: Context, year_id: int, occasion: str, facts_by_position: Mapping[str, Mapping[str, object]]
) -> None:
    if not facts_by_position:
        return
    year = uow.session.get_one(BudgetYear, year_id)
    common = {"as": "concerned", "budget_year": year.id, "fiscal_year": year.fiscal_year, "unit": year.unit}
    holders = holders_of_any(uow.session, list(facts_by_position), uow.now)
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.BUDGET_EVENT,
            key=f"budget:{year_id}:{occasion}:{position}:{facts_by_position[position]['how']}",
            facts={**common, **facts_by_position[position], "group": position},
        )
        for person, position in sorted({(holder.person, holder.position) for holder in holders})
    ]
    created = create_notifications(uow.session, notices, now=uow.now)
    repeated = [notice for notice in notices if (notice.person_id, notice.key) not in created]
    refresh_fact(uow.session, repeated, "affected")
