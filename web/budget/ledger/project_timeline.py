"""Builds the timeline of a project."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select

from web.budget.labels import MILESTONES
from web.budget.ledger.labels import ACTIONS, AMOUNTS, STAGES
from web.core.composition import Reading
from workflows.budget.ledger.balances import BudgetPosition, YearPosition
from workflows.budget.ledger.balances.allotments import allotment_changes
from workflows.budget.ledger.contracts.values import Contract
from workflows.budget.ledger.models import Movement
from workflows.budget.ledger.origins import ProjectOrigin
from workflows.budget.ledger.spans import Span
from workflows.budget.ledger.states import MovementKind
from workflows.budget.monitoring.project_rows import ProjectSummary
from workflows.budget.monitoring.public_commitments import Promise
from workflows.budget.monitoring.reports.states import Milestone
from workflows.core.calendar import day_of


class TimelineEntry(NamedTuple):
    """Something that happened to a project, or is expected."""

    day: dt.date
    text: str
    satang: int | None = None


def build_project_timeline(
    read: Reading,
    row: ProjectSummary,
    ledger: YearPosition,
    origin: ProjectOrigin,
    promises: Sequence[Promise],
    *,
    span: Span | None,
) -> list[TimelineEntry]:
    """Return a project's history, the earliest entry first."""
    answered = {day_of(moment) for promise in promises if (moment := promise.consultation.published_at)}
    entries = [TimelineEntry(day, _("Published answer")) for day in answered]
    if origin.plan and origin.plan.announced_on:
        entries.append(TimelineEntry(origin.plan.announced_on, _("Included in the development plan")))
    entries += [
        TimelineEntry(ledger.dates[stage], str(AMOUNTS[stage]), satang)
        for stage in STAGES
        if stage in ledger.dates and (satang := getattr(row.position, stage))
        if not (stage == "allotted" and ledger.has_several_allotments)
    ]
    if ledger.has_several_allotments:
        entries += _allotment_entries(read, row.project.year_id, ledger, row.project.id)
    if span:
        entries.append(TimelineEntry(span.original_end, _("Planned end")))
        if span.letter:
            entries.append(TimelineEntry(span.end, f"{_('End after the extension')} ({span.letter})"))
    entries += _progress_entries(row)
    for contract in ledger.contracts.in_force(row.project.id):
        entries += _contract_entries(contract)
    entries += _movement_entries(read, row.project.year_id, ledger.project_activities.get(row.project.id, ()))
    entries += _year_end_entries(ledger, row.position)
    return sorted(entries, key=lambda entry: entry.day)


def _allotment_entries(read: Reading, year_id: int, ledger: YearPosition, project_id: int) -> Iterator[TimelineEntry]:
    """Yield what the letters of each day allotted, recalled or otherwise took away."""
    amounts: Counter[tuple[dt.date, str]] = Counter()
    for change in allotment_changes(read.session, year_id, ledger):
        if ledger.activity_projects[change.activity_id] == project_id:
            amounts[change.day, str(AMOUNTS["allotted"])] += change.amount + change.recalled
            amounts[change.day, _("Allotment recalled")] += change.recalled
    yield from (TimelineEntry(day, text, satang) for (day, text), satang in amounts.items() if satang)


def _progress_entries(row: ProjectSummary) -> Iterator[TimelineEntry]:
    if row.progress is None:
        return
    reached = {**row.progress.reached, Milestone.FINISHED: row.progress.finished_on}
    for milestone, day in reached.items():
        if day and milestone != Milestone.NOT_STARTED:
            yield TimelineEntry(day, str(MILESTONES[milestone]))
    if row.days_late and not row.progress.span and row.progress.due_on and row.progress.due_on != row.expected_end:
        yield TimelineEntry(row.progress.due_on, _("Original deadline"))
    if row.expected_end:
        yield TimelineEntry(row.expected_end, _("Expected end"))


def _contract_entries(contract: Contract) -> Iterator[TimelineEntry]:
    number = contract.terms.number
    for version in contract.versions:
        change = _("Contract cancelled; paid or still owed") if version.is_cancelled else _("Contract amended")
        text = " · ".join(filter(None, (number, change if version.changed_on else _("Contract signed"))))
        yield TimelineEntry(version.changed_on or contract.terms.signed_on, text, sum(version.terms.shares.values()))


def _year_end_entries(ledger: YearPosition, money: BudgetPosition) -> Iterator[TimelineEntry]:
    """Yield the derived carry-over and lapses. The lapses are totals up to the latest decision."""
    if decision := ledger.year_end:
        for day, name, satang in (
            (decision.first_day, "carried", money.carried),
            (decision.day, "lapsed_contract", money.lapsed_contract),
            (decision.day, "lapsed", money.lapsed - money.lapsed_contract),
        ):
            if satang:
                yield TimelineEntry(day, str(AMOUNTS[name]), satang)


def _movement_entries(read: Reading, year_id: int, activity_ids: Collection[int]) -> Iterator[TimelineEntry]:
    """Add up each day's movements by kind, so that transfers within the project cancel out."""
    concerns_project = Movement.source_id.in_(activity_ids) | Movement.target_id.in_(activity_ids)
    query = select(Movement).where(Movement.year_id == year_id, concerns_project).order_by(Movement.id)
    outflows: Counter[tuple[dt.date, str]] = Counter()
    for movement in read.session.scalars(query):
        if movement.source_id in activity_ids:
            outflows[movement.effective_on, movement.kind] += movement.amount
        if movement.target_id in activity_ids:
            outflows[movement.effective_on, movement.kind] -= movement.amount
    for (day, kind), satang in outflows.items():
        if satang and kind == MovementKind.TRANSFER:
            yield TimelineEntry(day, _("Budget reduced") if satang > 0 else _("Budget increased"), abs(satang))
        elif satang:
            yield TimelineEntry(day, str(ACTIONS[kind]), satang)
