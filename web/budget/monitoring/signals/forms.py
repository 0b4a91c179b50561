"""The form for a decision on a signal, which is an early warning or an opportunity."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Code, OneOf, Parameter, Query
from saanphaen.web.core.record_forms import Choice, Form, LongText, PlannedDay, Text
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.signals import commands
from saanphaen.workflows.budget.monitoring.signals.models import Signal
from saanphaen.workflows.budget.monitoring.signals.summary import item_states
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.organization.structure.installation_scope import planner_of

_WITHIN_A_YEAR: Final = {"earliest": {"day": TODAY, "days": 1}, "latest": limit_years_from_today(1)}
# "meet" records the project that meets a need which citizens have raised.
_FIELDS_BY_ACTION: Final = {
    "assign": {"to", "instruction", "due_on"},
    "postpone": {"reason", "until"},
    "dismiss": {"reason"},
    "meet": {"topic", "project"},
    "reopen": {"seen"},
}


class SignalQuery(Query):
    """The filter of the list, and the decision whose form a signal's page opens."""

    show = Code()
    action = OneOf(_FIELDS_BY_ACTION, name="do")


class DecisionForm(Form):
    """The form for the action that the URL's `do` parameter names."""

    # The inputs are named as in task forms.
    name_prefix = "v:"

    to = Choice[str](_l("Who follows up"), radio=True)
    instruction = LongText(_l("Instruction"), limit=2000, required=False)
    due_on = PlannedDay(_l("Due date"), within=_WITHIN_A_YEAR)
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH)
    until = PlannedDay(_l("Show it again on"), within=_WITHIN_A_YEAR)
    topic = Choice[str](_l("Topic"))
    project = Text(_l("Project"), limit=300)
    # The number of decisions that the page showed.
    seen = Parameter(int)

    def __init__(self, read: Reading, signal: Signal) -> None:
        self.action = SignalQuery().action or "assign"
        unit = read.session.get_one(BudgetYear, signal.year_id).unit
        recipients = {"planners": _("The planning office")}
        if request.method == "POST" or _has_owners(read, unit, signal):
            owners = _("Each project's owner, or the planning office if it has no account")
            recipients = {commands.OWNERS: owners, **recipients}
        due_on = proposed_due_day(read.session, unit, read.now, dt.timedelta(weeks=2))
        until = proposed_due_day(read.session, unit, read.now, dt.timedelta(weeks=4))
        super().__init__({"to": next(iter(recipients)), "due_on": due_on, "until": until})
        self.change("to", choices=recipients)
        self.change("topic", choices={item.key: item.name for item in signal.items})
        self.omit(*(self.fields.keys() - _FIELDS_BY_ACTION[self.action]))

    def decide(self, uow: UnitOfWork, year_id: int, signal_id: int) -> bool:
        """Call the command of the action, and return whether it changed anything."""
        if self.action == "reopen":
            return commands.reopen_signal(uow, year_id, signal_id, seen_decision_count=self.seen)
        if self.action == "meet":
            return commands.record_project_for_need(uow, year_id, signal_id, self.topic, self.project)
        if self.action == "assign":
            recipient = commands.OWNERS if self.to == commands.OWNERS else ""
            commands.assign_signal_items(uow, year_id, signal_id, recipient, self.due_on, instruction=self.instruction)
        else:
            commands.postpone_or_dismiss(uow, year_id, signal_id, self.reason, self.until)
        return True


class ChaseForm(Form):
    """The form that asks an office to act on lapsing money. Its task is due by that money's last day."""

    instruction = LongText(_l("Instruction"), limit=2000, required=False)
    due_on = PlannedDay(_l("Due date"), within=_WITHIN_A_YEAR)

    def __init__(self, read: Reading, unit: str, last_day: dt.date) -> None:
        due_on = min(proposed_due_day(read.session, unit, read.now, dt.timedelta(weeks=2)), last_day)
        super().__init__({"due_on": max(due_on, day_of(read.now) + dt.timedelta(days=1))})


def _has_owners(read: Reading, unit: str, signal: Signal) -> bool:
    """Return whether a warning's task could go to a project's own office instead of the planners."""
    positions = commands.item_keys_by_assignee(
        read.session, unit, list(item_states(signal, day_of(read.now))), read.now
    )
    return not signal.is_opportunity and bool(positions.keys() - {planner_of(unit)})
