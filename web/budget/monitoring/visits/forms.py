"""The forms for a visit and for its follow-up."""

from __future__ import annotations

import datetime as dt

from flask import request
from flask_babel import gettext as _

from web.budget.monitoring.visits.labels import VERDICTS
from web.core.composition import Reading, directory, present_user
from web.core.forms import page_forms as forms
from web.core.task_forms import BoundForm
from web.core.task_forms.date_limits import TODAY
from web.organization.approvals.forms import bind
from workflows.budget.ledger.command_support import MAX_TEXT
from workflows.budget.ledger.models import YearProject
from workflows.budget.monitoring.visits.checks import project_checks
from workflows.budget.monitoring.visits.commands import NewVisit
from workflows.budget.monitoring.visits.models import Visit
from workflows.core.calendar import day_of


def visit_form(read: Reading, project: YearProject, visit: Visit | None = None) -> BoundForm:
    """Return the form for a new or a corrected visit. It offers a verdict once a check is open."""
    today, person = day_of(read.now), visit.recorded_by if visit else present_user().actor.id
    fields = [
        forms.date_field("visited_on", _("Date of the visit"), within=forms.ON_A_PAPER),
        forms.text_field("visitors", _("Who visited"), longest=1000),
        {**forms.text_field("finding", _("What was found"), longest=MAX_TEXT), "type": "textarea"},
    ]
    values: dict[str, object] = {
        "visited_on": today,
        "visitors": directory().names_of(read.session, {person}).get(person),
    }
    if visit:
        values |= {
            key: value for key in ("visited_on", "visitors", "finding", "verdict") if (value := getattr(visit, key))
        }
    checks = (one for one in project_checks(read.session, project, today) if one.visit is None)
    is_open = any(one.accepts(today) or one.is_due(today) for one in checks)
    if is_open or "verdict" in values or request.form.get("v:verdict"):
        verdicts = forms.choices([(key, str(label)) for key, label in VERDICTS.items()])
        hint = _("Choose a result to count this visit as the check after completion.")
        fields.append(
            forms.choice_field("verdict", _("Use after completion"), hint=hint, required=False, values=verdicts)
        )
    return bind(forms.page_form(read, forms.schema("visit", *fields)), values)


def new_visit(bound: BoundForm) -> NewVisit:
    """Return what a valid form says."""
    texts = (str(bound.values.get(key) or "") for key in ("visitors", "finding", "verdict"))
    return NewVisit(dt.date.fromisoformat(str(bound.values["visited_on"])), *texts)


def follow_up_form(read: Reading, *, submitted: bool = False) -> BoundForm:
    """Return the form that turns a finding into a task."""
    within = {"earliest": {"day": TODAY, "days": 1}, "latest": forms.years_away(1)}
    fields = forms.reason_field(_("What the owner must do")), forms.date_field("due_on", _("Due date"), within=within)
    form = forms.page_form(read, forms.schema("follow_up", *fields))
    values = {"due_on": day_of(read.now) + dt.timedelta(weeks=2)}
    return bind(form, values) if submitted else form.open(values)
