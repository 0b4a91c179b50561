"""Lets planners link a project to an earlier year, confirm its planned end and record an extension."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import (
    checked_text,
    log_year_event,
    reschedule_checks,
    writable_year,
)
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of, readable_project
from saanphaen.workflows.budget.ledger.spans import LinkedYear, Spans, load_project_spans, load_spans
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.core.errors import N_, DomainError, NothingToChange
from saanphaen.workflows.core.fiscal_years import buddhist_year, fiscal_year
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number
from saanphaen.workflows.plans.content.objects.name_matching import matching_key

_MAX_YEARS: Final = 10


class InvalidPlannedEnd(DomainError):
    """The end is before the work's first fiscal year, or more than ten years after it."""

    code = "planned_end_invalid"
    user_message = N_("Enter a date in the project's first fiscal year or in the ten years after it.")


class InvalidExtension(DomainError):
    """An extension lacks its letter, or does not end after a planned end."""

    code = "project_extension_invalid"
    user_message = N_("An extension needs a planned end, a later date and the letter that granted it.")


class CorrectionNeedsReason(DomainError):
    """A confirmed end was changed with neither a reason nor a new letter."""

    code = "planned_end_needs_reason"
    user_message = N_("Say why the date was wrong. If more time was granted, enter the extension with its letter.")


@dataclass(frozen=True, slots=True)
class Schedule:
    """A project's link to an earlier year, and the dates of its whole work."""

    continues_id: int | None = None
    planned_end: dt.date | None = None
    extended_end: dt.date | None = None
    extension_letter: str = ""


def schedule_of(spans: Spans, project_id: int) -> Schedule:
    """Return a project's stored schedule. Like all functions here, this needs spans with all links."""
    own = _own_year(spans, project_id)
    first = span.years[0] if (span := spans.work.get(project_id)) else own
    continues_id = own.continues_id if own.continues_id in spans.linked else None
    return Schedule(continues_id, first.planned_end, first.extended_end, first.extension_letter)


def possible_predecessors(spans: Spans, project_id: int) -> list[LinkedYear]:
    """Return the earlier projects that nothing else continues, latest first. An equal uid leaves no choice."""
    own = _own_year(spans, project_id)
    if own.continues_id not in spans.linked and spans.linked[project_id][0] != own:
        return []
    rows = {years[-1] for years in spans.linked.values() if years[-1].fiscal_year < own.fiscal_year}
    rows.update(year for year in spans.linked[project_id] if year.id == own.continues_id)
    return sorted(rows, key=lambda row: (-row.fiscal_year, row.name, row.id))


def suggested_predecessor(session: Session, spans: Spans, project_id: int) -> LinkedYear | None:
    """Return the previous year's only project of the same name, unless the project has an earlier year already.

    `spans` needs only the project's own links.
    """
    if project_id not in spans.linked or (own := spans.linked[project_id][0]).id != project_id:
        return None
    key = matching_key(own.name)
    previous_year = select(BudgetYear.id).filter_by(unit=own.unit, fiscal_year=own.fiscal_year - 1)
    names = session.execute(select(YearProject.id, YearProject.name).where(YearProject.year_id.in_(previous_year)))
    if not (namesake_ids := {other_id for other_id, name in names if matching_key(name) == key}):
        return None
    spans = load_project_spans(session, own.year_id, {project_id, *namesake_ids})
    matches = [row for row in possible_predecessors(spans, project_id) if row.id in namesake_ids]
    return matches[0] if len(matches) == 1 else None


def lock_schedules(uow: UnitOfWork, year_id: int) -> Spans:
    """Lock all years of a year's unit in a fixed order, and return their spans."""
    unit = uow.session.get_one(BudgetYear, year_id).unit
    for other_id in uow.session.scalars(select(BudgetYear.id).filter_by(unit=unit).order_by(BudgetYear.id)).all():
        writable_year(uow, other_id)
    return load_spans(uow.session, [year_id], all_links=True)


def set_schedule(uow: UnitOfWork, year_id: int, project_id: int, schedule: Schedule, reason: str = "") -> bool:
    """Save a project's link and dates, and note the change in the history of every linked year.

    Return whether anything changed. A reason without a change raises `NothingToChange`.
    """
    spans = lock_schedules(uow, year_id)
    project = readable_project(uow.session, uow.session.get_one(BudgetYear, year_id), project_id, budget_access_of(uow))
    before = schedule_of(spans, project_id)
    affected = {year.year_id for year in spans.linked[project_id]}
    reason = checked_text(reason, "reason")
    changes = []
    if schedule.continues_id != before.continues_id:
        names: dict[int | None, str] = {None: "–"}
        names |= {row.id: f"{row.name} ({row.fiscal_year})" for row in possible_predecessors(spans, project_id)}
        if schedule.continues_id not in names:
            raise InvalidEntry(field="continues_id")
        changes.append(f"{names[before.continues_id]} → {names[schedule.continues_id]}")
        project.continues_id = schedule.continues_id
        uow.session.flush()
        spans = load_spans(uow.session, [year_id], all_links=True)
        if schedule.continues_id and _release_dates(uow, spans, project_id, schedule, reason):
            before = Schedule()
            spans = load_spans(uow.session, [year_id], all_links=True)
    if _describe_dates(schedule) != _describe_dates(before):
        first = _first_year(spans, project_id, schedule.planned_end)
        _check_dates(first, schedule, reason)
        changes.append(f"{_describe_dates(first)} → {_describe_dates(schedule)}")
        holder = uow.session.get_one(YearProject, first.id, populate_existing=True)
        holder.planned_end = schedule.planned_end
        holder.extended_end = schedule.extended_end
        holder.extension_letter = checked_text(schedule.extension_letter, "extension_letter")
    if not changes:
        if reason:
            raise NothingToChange
        return False
    detail = f"{project.name}: {'; '.join(filter(None, (*changes, reason)))}"
    for affected_id in sorted(affected | {year.year_id for year in spans.linked[project_id]}):
        log_year_event(uow, affected_id, LedgerAction.PROJECT_CORRECTED, detail)
        reschedule_checks(uow, affected_id)
    return True


def _release_dates(uow: UnitOfWork, spans: Spans, project_id: int, schedule: Schedule, reason: str) -> bool:
    """Clear the dates of a newly linked year, so that they can be saved as if the link had come first.

    Return False if the year has no dates, or if those that a planner gave an earlier year already cover it.
    """
    own = _own_year(spans, project_id)
    if own.planned_end is None:
        return False
    first = spans.work[project_id].years[0]
    if first != own and (first.planned_end or first.extended_end):
        return False
    _check_dates(own, schedule, reason)
    project = uow.session.get_one(YearProject, project_id, populate_existing=True)
    project.planned_end = None
    project.extended_end = None
    project.extension_letter = ""
    uow.session.flush()
    return True


def _own_year(spans: Spans, project_id: int) -> LinkedYear:
    if project_id not in spans.linked:
        raise BudgetNotFound(project_id=project_id)
    return next(year for year in spans.linked[project_id] if year.id == project_id)


def _first_year(spans: Spans, project_id: int, planned_end: dt.date | None) -> LinkedYear:
    """Return the year that holds the dates. Work that spans years and ends in this one began in the year before."""
    if span := spans.work.get(project_id):
        return span.years[0]
    own = _own_year(spans, project_id)
    earlier = [year for year in spans.linked[project_id] if year.fiscal_year < own.fiscal_year]
    ends_this_year = planned_end is not None and fiscal_year(planned_end) == own.fiscal_year
    return earlier[-1] if earlier and ends_this_year and earlier[-1].id not in spans.work else own


def _check_dates(first: LinkedYear, schedule: Schedule, reason: str) -> None:
    for name, day in (("planned_end", schedule.planned_end), ("extended_end", schedule.extended_end)):
        if day and not 0 <= fiscal_year(day) - first.fiscal_year <= _MAX_YEARS:
            raise InvalidPlannedEnd(field=name)
    if schedule.extended_end or schedule.extension_letter:
        if (original_end := schedule.planned_end or first.contract_end) is None:
            raise InvalidExtension(field="planned_end")
        if schedule.extended_end is None or schedule.extended_end <= original_end:
            raise InvalidExtension(field="extended_end")
        if is_blank_letter_number(schedule.extension_letter):
            raise InvalidExtension(field="extension_letter")
    has_new_letter = schedule.extension_letter not in ("", first.extension_letter)
    corrects_extension = first.extended_end not in (None, schedule.extended_end) and not has_new_letter
    if not reason and (corrects_extension or first.planned_end not in (None, schedule.planned_end)):
        raise CorrectionNeedsReason(field="reason")


def _describe_dates(dates: Schedule | LinkedYear) -> str:
    planned, extended = (
        f"{day.day}/{day.month}/{buddhist_year(day)}" if day else "" for day in (dates.planned_end, dates.extended_end)
    )
    return ", ".join(filter(None, (planned or "–", extended, dates.extension_letter)))
