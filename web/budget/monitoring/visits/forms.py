"""The forms for a site visit to a project and for its follow-up task.

A finished project is checked after one and three years, and a visit's verdict answers that check. The prefix "v:" gives
the inputs the same names as in task forms.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

from flask import request
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.monitoring.visits.labels import VERDICTS
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Button, Code, Parameter
from saanphaen.web.core.record_forms import Choice, EditForm, Form, LongText, PastDay, PlannedDay, Text
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.visits.checks import project_checks
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, earliest_visit_day, editable_visit
from saanphaen.workflows.budget.monitoring.visits.errors import CheckNotOpen
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.visits.photos import MAX_CAPTION
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day


class VisitFields(Form):
    """The fields that the forms for a new and a corrected visit share."""

    name_prefix = "v:"

    visited_on = PastDay(_l("Date of the visit"))
    visitors = Text(_l("Who visited"), limit=1000)
    finding = LongText(_l("What was found"), limit=MAX_TEXT)
    verdict = Choice[str](
        _l("Use after completion"),
        {str(verdict): label for verdict, label in VERDICTS.items()},
        required=False,
        empty="",
        hint=_l("Choose a result to count this visit as the check after completion."),
    )
    has_sent_verdict = Button(name="v:verdict")

    def omit_verdict_unless_due(self, read: Reading, project: YearProject, *, has_verdict: bool = False) -> None:
        """Offer a verdict once a check is open. A submitted form has the field only if its page had it."""
        if request.method == "POST":
            is_offered = self.has_sent_verdict
        else:
            today = day_of(read.now)
            checks = (check for check in project_checks(read.session, project, today) if check.visit is None)
            is_offered = has_verdict or any(check.accepts(today) or check.is_due(today) for check in checks)
        if not is_offered:
            self.omit("verdict")

    def visit(self) -> NewVisit:
        """Return the visit that the form describes."""
        return NewVisit(self.visited_on, self.visitors, self.finding, self.verdict)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, CheckNotOpen):
            self.add_error("verdict", user_message(error))
        else:
            super().show_refusal(error)


class NewVisitForm(VisitFields):
    """Records a visit, by default one that the user made today."""

    def __init__(self, read: Reading, project: YearProject) -> None:
        person = present_user().actor.id
        name = directory().names_of(read.session, {person}).get(person)
        super().__init__({"visited_on": day_of(read.now), "visitors": name})
        self.change("visited_on", after=[earliest_visit_day(read.session, project, day_of(read.now))])
        self.omit_verdict_unless_due(read, project)


class CorrectVisitForm(VisitFields, EditForm[Visit]):
    """Corrects a visit."""

    def __init__(self, read: Reading, project: YearProject, visit: Visit) -> None:
        super().__init__(visit)
        self.change("visited_on", after=[earliest_visit_day(read.session, project, day_of(read.now))])
        self.omit_verdict_unless_due(read, project, has_verdict=bool(visit.verdict))

    @override
    def lock(self, uow: UnitOfWork) -> Visit:
        return editable_visit(uow, self.record.year_id, self.record.id)[1]

    def corrected(self, uow: UnitOfWork) -> NewVisit:
        """Return the visit to save. If the form has no verdict field, the stored verdict is kept."""
        return self.visit() if "verdict" in self.fields else replace(self.visit(), verdict=self.lock(uow).verdict)


class FollowUpForm(Form):
    """Turns a finding into a task."""

    name_prefix = "v:"

    reason = LongText(_l("What the owner must do"), limit=MAX_REASON_LENGTH)
    due_on = PlannedDay(
        _l("Due date"), within={"earliest": {"day": TODAY, "days": 1}, "latest": limit_years_from_today(1)}
    )

    def __init__(self, read: Reading, unit: str) -> None:
        super().__init__({"due_on": proposed_due_day(read.session, unit, read.now, dt.timedelta(weeks=2))})


class PhotoForm(Form):
    """Approves a photograph with its caption, withdraws the approval, or deletes the photograph."""

    action = Code(name="do")
    seen_caption = Parameter(str, name="seen")
    caption = Text(_l("Public caption"), limit=MAX_CAPTION, required=False)
