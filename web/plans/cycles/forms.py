"""The forms that open a planning cycle, add units to it and reschedule its steps."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from http import HTTPStatus

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import Questions, read_answers
from saanphaen.web.core.forms.date_ranges import DUE_DATE_LIMITS, DateRange, limit_years_from_today
from saanphaen.web.core.inputs import Code, Many
from saanphaen.web.core.record_forms import Choice, Form, LongText, PlannedDay, Text, WholeNumber
from saanphaen.web.core.record_forms.field_set import DisplayText, FormField
from saanphaen.web.core.task_forms import Field, FieldType
from saanphaen.web.core.task_forms.checks import Check
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.errors import CalendarRefused, CycleOutdated, CycleRefused
from saanphaen.workflows.plans.schedule.cycles import CABINET_VERBS, ENDING_BODIES
from saanphaen.workflows.plans.schedule.local_calendar import local_calendar_steps
from saanphaen.workflows.plans.states import CycleKind

ALL_UNITS = "*"
"""The option value for all units. An empty value would mean that nothing was chosen."""
# fiscal years in the Buddhist era
MIN_FISCAL_YEAR = 2500
MAX_FISCAL_YEAR = 2699
MAX_NOTICE_DAYS = 90
ANNOUNCED = "announced"
DRAFTED = "drafted"
"""The two sources of a cycle's criteria."""


_YEARS = range(MIN_FISCAL_YEAR, MAX_FISCAL_YEAR + 1)
_REASON_HINT = _l("It is kept permanently and shown with the date.")


class CalendarDates(FormField[object]):
    """A due date for each row of the initial value. Each row has a `step`, a `label`, a `due` and an `after`."""

    control_type = FieldType.LIST

    def __init__(self, label: DisplayText, *, within: DateRange) -> None:
        super().__init__(label, required=False)
        self.within = within

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        # `after` is the name of the step that must come first.
        too_early = Check(
            f"some other in {self.key} satisfies other.label = after and other.due > due",
            _("This date must not come before that of “%(step)s”. Change one of the two.", step="{{after}}"),
            refuses=True,
        )
        step = Text(_l("Step"), limit=300).schema_field(numbers, name_prefix)
        due = PlannedDay(_l("Due date"), within=self.within, checks=[too_early]).schema_field(numbers, name_prefix)
        cells = (replace(step, key="label", shown=True), replace(due, key="due"))
        return replace(
            field, children=cells, source=f"={self.key}", fixed_rows=True, keep=("step", "after"), pasted=True
        )


class UnitsForm(Form):
    """A form with the picker for units, which its page draws."""

    name_prefix = "v:"

    units = Many(str, name="unit")
    areas = Many(str, name="area")


class OpeningForm(UnitsForm):
    """The settings of a new cycle. An installation for one unit needs no period and drafts no criteria."""

    kind = Choice[str](
        _l("Cycle type"),
        {kind.value: labels.CYCLE_KINDS[kind] for kind in (CycleKind.NEW_PLAN, CycleKind.REVISION)},
        radio=True,
    )
    fiscal_year = WholeNumber(_l("Fiscal year (C.E. or B.E.)"), within=_YEARS)
    plan_from = WholeNumber(_l("First year of the plan"), required=True, within=_YEARS)
    plan_to = WholeNumber(_l("Last year of the plan"), required=True, within=_YEARS)
    first_step = Choice[str](
        _l("Next step, if the work has already started"),
        required=False,
        empty="",
        hint=_l("The calendar starts at this step. The plan reaches it once you have recorded the earlier work."),
    )
    criteria = Choice[str](
        _l("Criteria and calendar"),
        {
            ANNOUNCED: _l("Already announced: record them from the circular and start the plans immediately"),
            DRAFTED: _l("Not yet announced: draft them here for the policy committee and cabinet"),
        },
        required=False,
        radio=True,
    )
    cabinet_verb = Choice[str](
        _l("Default cabinet resolution"),
        {verb.value: labels.CABINET_OUTCOMES[verb] for verb in CABINET_VERBS},
        hint=_l("Proposed when cabinet's resolution is recorded; it can be changed there for each plan."),
        folded=True,
        stays_folded=True,
    )
    ending_body = Choice[str](
        _l("Who can end a plan by not approving it"),
        {body.value: labels.BODIES[body] for body in ENDING_BODIES},
        required=False,
        hint=_l("All other bodies send back, or pass on with a negative opinion."),
        folded=True,
        stays_folded=True,
    )
    notice_days = WholeNumber(
        _l("Minimum notice for the consultative meeting"),
        within=range(MAX_NOTICE_DAYS + 1),
        unit=_l("days"),
        folded=True,
        stays_folded=True,
    )
    act = Code()

    def __init__(self, read: Reading, initial: Mapping[str, object] | None = None) -> None:
        super().__init__(initial)
        unit = served_unit_code(read.session)
        if unit == NATION:
            self.omit("first_step")
            return
        self.omit("criteria")
        steps = [step for step in local_calendar_steps(unit, CycleKind.NEW_PLAN)[1:] if step.code != "cluster_inputs"]
        self.change("first_step", choices={step.code: translated(step.name) for step in steps})
        hint = _("If this is empty, a revision keeps the years of its plan and a new plan runs for five.")
        for key in ("plan_from", "plan_to"):
            self.change(key, required=False, hint=hint, folded=True, stays_folded=True)

    def reopen(self, read: Reading) -> None:
        """Show the entries that come back from the preview, without validating them."""
        self.bound = self._task_form(read).open({}, self.submission())

    def entries(self, read: Reading) -> dict[str, list[str]]:
        """Return the inputs that the preview carries."""
        return self._task_form(read).keep_declared(self.submission())


class JoiningForm(UnitsForm):
    """The units that join a cycle, with their due dates."""

    calendar = CalendarDates(
        _l("Dates for these units"), within={"earliest": TODAY, "latest": limit_years_from_today(2)}
    )
    previewed = Code(name="seen")

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, CycleRefused | CycleOutdated | CalendarRefused):
            self._status = HTTPStatus.CONFLICT
            self.problems.append(
                _("The cycle has changed in the meantime, and no unit was added. Review it and submit again.")
            )
        else:
            super().show_refusal(error)


class ReschedulingForm(Form):
    """The new date of a step, for one unit or for all."""

    name_prefix = "v:"

    step = Choice[str](_l("Step"))
    unit = Choice[str](_l("Applies to"))
    due = PlannedDay(_l("New date"), within=DUE_DATE_LIMITS)
    order_ref = Text(
        _l("Authorising order or resolution"),
        limit=300,
        hint=_l("For example: cabinet resolution of 19 August 2025, or the number of a circular."),
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, hint=_REASON_HINT)

    @property
    def unit_code(self) -> str:
        """The chosen unit, or "" for all units."""
        return "" if self.unit == ALL_UNITS else self.unit

    def validate_for_preview(self, read: Reading) -> Questions:
        """Validate the entries and return their questions, which the preview asks together with the effects."""
        self.is_submitted = True
        self.bound, questions = read_answers(self._task_form(read), {}, self.submission())
        self.values = {key: field.to_value(self.bound.values.get(key)) for key, field in self.fields.items()}
        return questions
