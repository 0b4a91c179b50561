"""The auditor's search form, and the criteria that it produces: plan, person, action and dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import QueryableAttribute

from web.core.composition import Reading
from web.core.forms.date_ranges import UNTIL_TODAY, limit_years_from_today
from web.core.forms.page_forms import choice_field, choices, date_field, page_form, person_field, schema
from web.core.forms.people_picker import whole_register
from web.core.task_forms import BoundForm
from web.core.text.template_texts import language
from workflows.core.calendar import moment_of
from workflows.core.form_values import day, text
from workflows.organization.name_order import name_order
from workflows.organization.positions.titles import unit_name
from workflows.organization.units import unit_names
from workflows.plans.models import Cycle, Document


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


def search_form(
    read: Reading, form_data: Mapping[str, Sequence[str]], actions: Sequence[tuple[str, str]], *, has_plan_filter: bool
) -> tuple[BoundForm, AuditCriteria]:
    """Return the submitted form and its search criteria. The criteria apply only if the form has no errors."""
    # The last day may be in the future, such as the end of this fiscal year.
    last_day_range = {"earliest": ["=first", limit_years_from_today(-60)], "latest": limit_years_from_today(1)}
    fields = [
        *(_plan_fields(read) if has_plan_filter else ()),
        person_field("person", _("Person"), required=False),
        choice_field("act", _("Action type"), required=False, values=choices(actions)),
        date_field("first", _("From date"), required=False, within=UNTIL_TODAY),
        date_field("last", _("To date"), required=False, within=last_day_range),
    ]
    form = page_form(read, schema("audit", *fields), people=whole_register(read)).submit({}, form_data)
    first = day(form.values, "first")
    last = day(form.values, "last")
    return form, AuditCriteria(
        unit=text(form.values, "unit"),
        cycle=text(form.values, "cycle"),
        person=text(form.values, "person"),
        action=text(form.values, "act"),
        since=moment_of(first, dt.time()) if first is not None else None,
        until=moment_of(last + dt.timedelta(days=1), dt.time()) if last is not None else None,
    )


def _plan_fields(read: Reading) -> list[dict[str, object]]:
    """Return the unit and cycle fields. They need no paging, because there are few units and cycles."""
    units = unit_names(read.session, read.session.scalars(select(Document.unit).distinct()).all())
    unit_choices = sorted(((code, unit_name(unit, language=language())) for code, unit in units.items()), key=_by_name)
    cycles = [(code, name) for code, name in read.session.execute(select(Cycle.code, Cycle.name).order_by(Cycle.id))]
    if not unit_choices:
        return []
    return [
        choice_field("unit", _("Plan of"), required=False, values=choices(unit_choices)),
        choice_field("cycle", _("Planning cycle"), required=False, values=choices(cycles[::-1])),
    ]


def _by_name(unit: tuple[str, str]) -> str:
    return name_order(unit[1])
