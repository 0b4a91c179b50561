"""The forms that correct and withdraw a body's recorded decision."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import DateRange, limit_years_from_today
from saanphaen.web.core.inputs import Button
from saanphaen.web.core.record_forms import Choice, Form, LongText, PastDay, PlannedDay, Text
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.date_limits import Days
from saanphaen.web.core.task_forms.decisions import OBSERVATIONS
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.errors import ReasonRequired, RemarkRequired
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.schedule.reference_dates import (
    MAX_DAYS_BEFORE_EDITION,
    PLAN_DAY,
    PRECEDING_MILESTONES,
    PlanDay,
)

_READ_BY_OTHERS: Final = _l("The unit and the other bodies read this.")


class MeetingNumber(Text):
    """The number of a meeting, which must match the same pattern as in the task's own form."""

    task_field: Field | None = None

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        source = self.task_field or field
        return replace(field, pattern=source.pattern, pattern_message=source.pattern_message)


class CorrectionForm(Form):
    """Records a new version of a decision. It asks about the meeting only what the task's own form asked."""

    name_prefix = "v:"

    decision: Choice[str] = Choice(_l("Outcome decided"))
    meeting_no = MeetingNumber(_l("Number of the meeting"), limit=40)
    meeting_date = PastDay(_l("Day of the resolution"))
    observations = LongText(_l("Observations (one per line)"), limit=20_000, required=False)
    fix_by = PlannedDay(
        _l("Remarks are to be answered by"),
        required=False,
        within={"earliest": limit_years_from_today(-5), "latest": limit_years_from_today(1)},
    )
    comment = LongText(_l("Reason or opinion"), limit=MAX_REASON_LENGTH, required=False)
    reason = LongText(_l("Reason for correction"), limit=MAX_REASON_LENGTH, hint=_READ_BY_OTHERS)

    def __init__(
        self, recorded: DecisionView, outcome_labels: Mapping[str, str], task_fields: Mapping[str, Field], days: Days
    ) -> None:
        super().__init__(
            {
                "decision": recorded.outcome,
                "comment": recorded.comment,
                OBSERVATIONS: "\n".join(recorded.remarks),
                "meeting_no": recorded.meeting_no,
                "meeting_date": recorded.meeting_date,
                "fix_by": recorded.fix_by,
            }
        )
        self._days = days
        self.change("decision", choices={code: translated(label) for code, label in outcome_labels.items()})
        self.change("meeting_no", task_field=task_fields.get("meeting_no"))
        self.change("meeting_date", within=_resolution_date_limits(recorded.body), stored_days=[recorded.meeting_date])
        self.change("fix_by", stored_days=[recorded.fix_by])
        self.omit(*{"meeting_no", "meeting_date", OBSERVATIONS}.difference(task_fields))
        if "fix_by" not in task_fields or recorded.outcome != DecisionOutcome.DEFER:
            self.omit("fix_by")

    @override
    def days(self, _read: Reading, /) -> Days:
        return self._days

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, RemarkRequired):
            self.add_error(OBSERVATIONS, _("Write at least one observation, or choose another outcome."))
        elif isinstance(error, ReasonRequired):
            self.add_error("comment", _("This outcome requires a reason."))
        else:
            super().show_refusal(error)


class WithdrawalForm(Form):
    """Withdraws a decision, so that the body decides again."""

    name_prefix = "v:"

    is_chosen = Button(name="recall")
    reason = LongText(_l("Reason for withdrawal"), limit=MAX_REASON_LENGTH, hint=_READ_BY_OTHERS)


def _resolution_date_limits(body: str) -> DateRange:
    """Return the earliest dates on which a body can have passed its resolution."""
    # The limits refer to dates in the plan's history. A limit with `ask` only needs confirmation.
    before = [f"{PLAN_DAY}{day}" for day in PRECEDING_MILESTONES.get(body, ())]
    edition = f"{PLAN_DAY}{PlanDay.EDITION}"
    uploaded = [{"day": edition, "days": -MAX_DAYS_BEFORE_EDITION}, {"day": edition, "ask": True}]
    return {"earliest": [*before, *uploaded, limit_years_from_today(-5), limit_years_from_today(-1, ask=True)]}
