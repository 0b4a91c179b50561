"""The form that opens the action plans of a fiscal year."""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.action_plans.overview.envelope_form import Envelope
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.web.core.forms.date_ranges import DUE_DATE_LIMITS, RECENT_DATE_LIMITS
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.record_forms import Group, PastDay, Text, WholeNumber
from saanphaen.web.core.task_forms import FieldType, FormError
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.plans.cycles.forms import MAX_FISCAL_YEAR, MIN_FISCAL_YEAR, CalendarDates, UnitsForm
from saanphaen.web.plans.cycles.unit_picker import no_units_error, read_country
from saanphaen.workflows.budget.action_plans.process.opening import action_cycle, open_action_plans
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.money import is_implausible
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.schedule.cycles import why_not_open
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.states import CycleKind


class ActionPlanOpeningForm(UnitsForm):
    """The year, its due dates and circular, and the envelope of each unit."""

    fiscal_year = WholeNumber(_l("Fiscal year (C.E. or B.E.)"), within=range(MIN_FISCAL_YEAR, MAX_FISCAL_YEAR + 1))
    number = Text(_l("Number of the circular"), limit=80, required=False, folded=True)
    date = PastDay(_l("Date of the circular"), required=False, within=RECENT_DATE_LIMITS, folded=True)

    def __init__(self, read: Reading, year: int | None = None) -> None:
        unit = own_unit() or NATION
        holidays = read_calendar(read.session, areas_of(read.session, unit)).non_working_days
        dates = proposed_calendar(
            unit, CycleKind.ACTION_PLAN, "", today=day_of(read.now), days_off=holidays, notice_days=0
        )
        super().__init__({"calendar": dates, "fiscal_year": str(year) if year else None})
        self.country = read_country(read.session, read.now)
        self.chosen = self.country.chosen(self.units, [NATION] if own_unit() else self.areas)
        codes = sorted(self.country.codes)
        if len(codes) == 1:
            hint = _("Last year's amount is enough for now. You can change it later.")
            self.add(_envelope_key(codes[0]), Envelope(_("Budget envelope (baht)"), required=False, hint=hint))
        else:
            group = Group(_("Envelope of each unit (baht)"))
            for code in codes:
                self.add(_envelope_key(code), Envelope(area_name(code), required=False, group=group))
        self.add("calendar", CalendarDates(_("Due dates"), within=DUE_DATE_LIMITS))

    @cached_property
    @override
    def schema(self) -> FormSchema:
        """The fields, with the group of envelopes collapsed."""
        schema = super().schema
        fields = (replace(field, folded=True) if field.type == FieldType.GROUP else field for field in schema.fields)
        return translated_form(replace(schema, fields=tuple(fields)))

    @property
    @override
    def errors(self) -> tuple[FormError, ...]:
        return (*super().errors, no_units_error()) if self.is_submitted and not self.chosen else super().errors

    @override
    def check(self, read: Reading, /) -> None:
        units = units_for_cycle(read.session, self.chosen, read.now)
        if refusal := why_not_open(read.session, action_cycle(self.fiscal_year, units)):
            self.show_refusal(refusal)
        if self.number and not self.date:
            self.add_error("date", _("Enter the date of the circular too."))

    @override
    def questions(self, _read: Reading, /) -> list[str]:
        return [
            amount_question(area_name(unit), satang)
            for unit, satang in self._envelopes().items()
            if satang and is_implausible(satang)
        ]

    def open_plans(self, uow: UnitOfWork) -> str:
        """Open the action plans of the chosen units, and return the code of their cycle."""
        units = units_for_cycle(uow.session, self.chosen, uow.now)
        circular = {"number": self.number or None, "date": self.date}
        return open_action_plans(
            uow,
            self.fiscal_year,
            units,
            envelopes=self._envelopes(),
            calendar=self.values["calendar"],
            circular=circular,
        )

    def _envelopes(self) -> dict[str, int | None]:
        return {unit: self.values.get(_envelope_key(unit)) for unit in self.chosen}


def _envelope_key(unit: str) -> str:
    return f"envelope_{unit.replace('-', '')}"
