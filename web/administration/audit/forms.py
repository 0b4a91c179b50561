"""The auditor's search form, and the criteria that it produces: plan, person, action and dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import QueryableAttribute
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import ANY_PAST_DATE, limit_years_from_today
from saanphaen.web.core.forms.people_picker import People, whole_register
from saanphaen.web.core.inputs import Button, Code, QueryOrAction
from saanphaen.web.core.record_forms import Choice, FilterForm, PastDay, PlannedDay, Search
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.states import INTAKE_KIND


@dataclass(frozen=True, slots=True)
class AuditCriteria:
    """The criteria of a search. Unused ones are empty. `since` is inclusive and `until` is exclusive."""

    unit: str
    cycle: str
    person: str
    action: str
    since: dt.datetime | None
    until: dt.datetime | None

    @property
    def filters_by_plan(self) -> bool:
        """Whether the search is limited to the plans of a unit or cycle."""
        return bool(self.unit or self.cycle)

    def plans_query(self) -> Select[int, str, str]:
        """Return a query for the ID, key and cycle code of the matching plans."""
        query = select(Document.id, Document.plan_key, Cycle.code).join(Cycle, Cycle.id == Document.cycle_id)
        if self.unit:
            query = query.where(Document.unit == self.unit)
        if self.cycle:
            query = query.where(Cycle.code == self.cycle)
        return query

    def date_conditions(self, at: QueryableAttribute[dt.datetime]) -> list[ColumnElement[bool]]:
        """Return the SQL conditions that limit a time column to the chosen dates."""
        conditions: list[ColumnElement[bool]] = []
        if self.since:
            conditions.append(at >= self.since)
        if self.until:
            conditions.append(at < self.until)
        return conditions


class AuditSearchForm(QueryOrAction, FilterForm):
    """The search in a log. It is posted, and then repeated in the URL of the results."""

    name_prefix = "v:"

    unit = Choice[str](_l("Plan of"), required=False)
    cycle = Choice[str](_l("Planning cycle"), required=False)
    person = Search(_l("Person"), required=False)
    act = Choice[str](_l("Action type"), required=False)
    first = PastDay(_l("From date"), required=False, within=ANY_PAST_DATE)
    # The last day may be in the future, such as the end of this fiscal year.
    last = PlannedDay(
        _l("To date"),
        required=False,
        within={"earliest": ["=first", limit_years_from_today(-60)], "latest": limit_years_from_today(1)},
    )
    before = Code()
    sheet = Button()

    def __init__(self, read: Reading, actions: Sequence[tuple[str, str]], *, has_plan_filter: bool) -> None:
        super().__init__()
        self.change("act", choices=dict(actions))
        if has_plan_filter and (units := _unit_choices(read)):
            cycles = read.session.execute(
                select(Cycle.code, Cycle.name).where(Cycle.kind != INTAKE_KIND).order_by(Cycle.id.desc())
            )
            self.change("unit", choices=units)
            self.change("cycle", choices={cycle.code: cycle.name for cycle in cycles})
        else:
            self.omit("unit", "cycle")

    @override
    def people(self, read: Reading, /) -> People:
        return whole_register(read)

    def criteria(self) -> AuditCriteria:
        """Return the criteria of a validated form. They apply only if it has no errors."""
        values = self.bound.values
        first = day(values, "first")
        last = day(values, "last")
        return AuditCriteria(
            unit=text(values, "unit"),
            cycle=text(values, "cycle"),
            person=text(values, "person"),
            action=text(values, "act"),
            since=moment_of(first, dt.time()) if first is not None else None,
            until=moment_of(last + dt.timedelta(days=1), dt.time()) if last is not None else None,
        )


def _unit_choices(read: Reading) -> dict[str, str]:
    """Return the names of the units that have plans. They are few, so they need no paging."""
    units = unit_names(read.session, read.session.scalars(select(Document.unit).distinct()).all())
    return dict(sorted(((code, unit_name(unit, language=language())) for code, unit in units.items()), key=_by_name))


def _by_name(unit: tuple[str, str]) -> str:
    return name_order(unit[1])
