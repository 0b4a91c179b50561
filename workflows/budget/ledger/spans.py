"""Links a project's budget years, and finds the years that are one continuous piece of work.

Projects of one unit are linked if they have the same uid, or if a planner has confirmed that one continues the other.
A link does not prove continuous work, because a yearly course starts again every year. Linked years form a span only
as far as a planned end reaches.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any, Final, NamedTuple

from sqlalchemy import Select, bindparam, case, literal, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, ContractVersion, YearProject, contract_end
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, start_of_fiscal_year
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.fiscal_years import fiscal_year, fiscal_year_start

_MAX_UNRECORDED_YEARS: Final = 10
_EARLIER_WORK: Final = N_(
    "If the work began in an earlier year, a planner first enters its planned end under “Years and planned end”."
)


class LinkedYear(NamedTuple):
    """A project in one budget year. `id` is that of its `YearProject`."""

    unit: str
    fiscal_year: int
    opened_at: dt.datetime
    contract_end: dt.date | None  # The first end of a contract that has shares in later years.
    id: int
    year_id: int
    uid: str
    name: str
    owner: str
    state: str
    continues_id: int | None
    planned_end: dt.date | None
    extended_end: dt.date | None
    extension_letter: str


class Span(NamedTuple):
    """The years of continuous work, which share one physical progress. The first of them holds the dates."""

    years: tuple[LinkedYear, ...]
    original_end: dt.date
    end: dt.date  # The extended end, or else the original one.
    letter: str  # The letter that granted the extension.

    @property
    def checked_id(self) -> int | None:
        """The id of the one project in the span that is checked after completion."""
        return next((year.id for year in self.years if year.state == ProjectState.ACTIVE), None)


@dataclass(slots=True)
class Spans:
    """Each project's linked years, oldest first, and its span if it has one. The keys are project ids."""

    linked: dict[int, tuple[LinkedYear, ...]] = field(default_factory=dict)
    work: dict[int, Span] = field(default_factory=dict)

    def sharing_progress(self, year_ids: Collection[int]) -> set[LinkedYear]:
        """Return the projects of all spans that include one of these years."""
        spans = (span for span in self.work.values() if any(year.year_id in year_ids for year in span.years))
        return {year for span in spans for year in span.years}


def load_spans(session: Session, year_ids: Collection[int], *, all_links: bool = False) -> Spans:
    """Return the spans and confirmed links of these years' units, with one query.

    With `all_links`, the result covers every project of the units. Dropped projects are always left out.
    """
    return _spans_of(session.execute(_query(all_links=all_links), {"year_ids": list(year_ids)}).all())


def load_project_spans(session: Session, year_id: int, project_ids: Collection[int]) -> Spans:
    """Return all links and spans of some projects in the unit of a year."""
    ids = set(project_ids)
    while True:
        uids = select(YearProject.uid).where(YearProject.id.in_(ids)).correlate(None)
        query = _query(all_links=True).where(YearProject.uid.in_(uids) | YearProject.continues_id.in_(ids))
        rows = session.execute(query, {"year_ids": [year_id]}).all()
        linked_ids = {key for row in rows for key in (row.id, row.continues_id) if key}
        if linked_ids <= ids:
            return _spans_of(rows)
        ids |= linked_ids


def _spans_of(rows: Sequence[Sequence[Any]]) -> Spans:
    spans = Spans()
    for years in _link_years([LinkedYear(*row) for row in rows]):
        spans.linked |= {year.id: years for year in years}
        spans.work |= {year.id: span for span in _find_spans(years) for year in span.years}
    return spans


@cache
def _query(*, all_links: bool) -> Select[Any]:
    units = select(BudgetYear.unit).where(BudgetYear.id.in_(bindparam("year_ids", expanding=True))).correlate(None)
    columns = (getattr(YearProject, name) for name in LinkedYear._fields[4:])
    has_contract = select(ContractVersion.id).where(ContractVersion.project_id == YearProject.id).exists()
    end = case((has_contract, contract_end(YearProject.id)))  # The cheap test spares most projects the subquery.
    query = select(BudgetYear.unit, BudgetYear.fiscal_year, BudgetYear.opened_at, end, *columns)
    query = query.join_from(BudgetYear, YearProject)
    # With a parameter, a reused query plan may expect no rows and repeat the subqueries for each project.
    dropped = literal(ProjectState.DROPPED.value, literal_execute=True)
    query = query.where(BudgetYear.unit.in_(units), YearProject.state != dropped)
    if not all_links:
        continued = query.with_only_columns(YearProject.continues_id).correlate(None)
        is_confirmed = YearProject.continues_id.is_not(None) | YearProject.id.in_(continued)
        has_end = YearProject.planned_end.is_not(None) | end.is_not(None)
        uids = query.with_only_columns(YearProject.uid).where(is_confirmed | has_end).correlate(None)
        query = query.where(YearProject.uid.in_(uids))
    return query.order_by(BudgetYear.fiscal_year, YearProject.id)


def _link_years(rows: Sequence[LinkedYear]) -> list[tuple[LinkedYear, ...]]:
    """Group rows, given oldest first, by project. A confirmed link takes precedence over an equal uid."""
    first_by_id: dict[int | None, int] = {}
    first_by_uid: dict[tuple[str, str], int] = {}
    groups = defaultdict(list)
    for row in rows:
        first_id = first_by_id.get(row.continues_id) or first_by_uid.get((row.unit, row.uid), row.id)
        first_by_id[row.id] = first_by_uid[row.unit, row.uid] = first_id
        groups[first_id].append(row)
    return [tuple(years) for years in groups.values()]


def _find_spans(years: tuple[LinkedYear, ...]) -> Iterator[Span]:
    while years:
        first = years[0]
        count = 1
        if original_end := first.planned_end or first.contract_end:
            end = max(original_end, first.extended_end or original_end)
            count += sum(year.fiscal_year <= fiscal_year(end) for year in years[1:])
            yield Span(years[:count], original_end, end, first.extension_letter if end > original_end else "")
        years = years[count:]


def start_of_work(spans: Spans, project_id: int, year: int, *, worked_on: dt.date | None = None) -> EventDay:
    """Return the first day on which the work of a project in this fiscal year can have been contracted or visited.

    Work that has a planned end spans years, so it may have begun on paper, before the first year in the ledger.
    """
    span = spans.work.get(project_id)
    if span and span.years[0].planned_end:
        first_day = fiscal_year_start(span.years[0].fiscal_year - _MAX_UNRECORDED_YEARS)
        return EventDay(first_day, N_("the earliest possible start of the work"))
    start = start_of_fiscal_year(span.years[0].fiscal_year if span else year, worked_on=worked_on)
    return replace(start, remedy=_EARLIER_WORK)
