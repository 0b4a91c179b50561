"""What an auditor searches for: plan, person, act and days, as a form and as values."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import QueryableAttribute

from web.core.composition import Reading
from web.core.forms.page_forms import (
    UNTIL_TODAY,
    choice_field,
    choices,
    date_field,
    page_form,
    person_field,
    schema,
    years_away,
)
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
class Asked:
    """What was filled in; the rest is empty. `since` belongs to the time, `until` does not."""

    unit: str
    cycle: str
    person: str
    act: str
    since: dt.datetime | None
    until: dt.datetime | None

    @property
    def names_plans(self) -> bool:
        """Whether only some plans are meant."""
        return bool(self.unit or self.cycle)

    def plans(self) -> Select[int, str, str]:
        """Return the question for the plans that are meant: id, key, and the code of the cycle."""
        found = select(Document.id, Document.plan_key, Cycle.code).join(Cycle, Cycle.id == Document.cycle_id)
        found = found.where(Document.unit == self.unit) if self.unit else found
        return found.where(Cycle.code == self.cycle) if self.cycle else found

    def days(self, at: QueryableAttribute[dt.datetime]) -> list[ColumnElement[bool]]:
        """Return the conditions that a moment lies in the days that are meant."""
        return [*([at >= self.since] if self.since else []), *([at < self.until] if self.until else [])]


def search_form(
    read: Reading, typed: Mapping[str, Sequence[str]], acts: Sequence[tuple[str, str]], *, of_plans: bool
) -> tuple[BoundForm, Asked]:
    """Return the form as it was sent, and what it asks for where it has no errors."""
    until = {
        "earliest": ["=first", years_away(-60)],
        "latest": years_away(1),
    }  # the end of this fiscal year may be meant
    fields = [
        *(_plan_fields(read) if of_plans else ()),
        person_field("person", _("Person"), required=False),
        choice_field("act", _("Action type"), required=False, values=choices(acts)),
        date_field("first", _("From date"), required=False, within=UNTIL_TODAY),
        date_field("last", _("To date"), required=False, within=until),
    ]
    bound = page_form(read, schema("audit", *fields), people=whole_register(read)).submit({}, typed)
    first, last = day(bound.values, "first"), day(bound.values, "last")
    return bound, Asked(
        unit=text(bound.values, "unit"),
        cycle=text(bound.values, "cycle"),
        person=text(bound.values, "person"),
        act=text(bound.values, "act"),
        since=moment_of(first, dt.time()) if first is not None else None,
        until=moment_of(last + dt.timedelta(days=1), dt.time()) if last is not None else None,
    )


def _plan_fields(read: Reading) -> list[dict[str, object]]:
    """Return the choices of a plan: there are never more units than the country has, and a few cycles a year."""
    units = unit_names(read.session, read.session.scalars(select(Document.unit).distinct()).all())
    named = sorted(((code, unit_name(one, language=language())) for code, one in units.items()), key=_by_name)
    cycles = [(code, name) for code, name in read.session.execute(select(Cycle.code, Cycle.name).order_by(Cycle.id))]
    if not named:
        return []
    return [
        choice_field("unit", _("Plan of"), required=False, values=choices(named)),
        choice_field("cycle", _("Planning cycle"), required=False, values=choices(cycles[::-1])),
    ]


def _by_name(unit: tuple[str, str]) -> str:
    return name_order(unit[1])
