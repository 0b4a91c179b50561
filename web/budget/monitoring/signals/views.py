"""Lists a year's signals, shows their evidence, and records the decisions on them.

A signal is the early warning (or opportunity) that one rule has found. Its items are the flagged projects, indicators
or topics, and the item `UNIT` is the whole budget. Assigning a signal gives an office a follow-up task.
"""

from __future__ import annotations

from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.monitoring.signals import labels
from saanphaen.web.budget.monitoring.signals.forms import DecisionForm, SignalQuery
from saanphaen.web.core.composition import Reading, current_access, directory, present_user, reading, trying
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import is_waiting_agency
from saanphaen.web.core.task_forms import FormSchemaError
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.signals import commands, queries
from saanphaen.workflows.budget.monitoring.signals.commands import WARNING
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalItem
from saanphaen.workflows.budget.monitoring.signals.states import (
    ACTIVE,
    ANSWERED_BY_REPORT,
    UNIT,
    SignalState,
    WarningRule,
)
from saanphaen.workflows.budget.monitoring.signals.summary import item_states
from saanphaen.workflows.budget.monitoring.signals.withdrawal import why_not_withdraw_decision
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.positions.titles import position_titles

blueprint = Blueprint("signals", __name__, url_prefix="/budget/<int:year_id>/warnings")
set_access_heading(blueprint, "monitoring")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(signal_words=labels))

_ACTIONS: Final = {
    "assign": _l("Assign a follow-up task"),
    "postpone": _l("Postpone"),
    "dismiss": _l("Dismiss the warning"),
    "meet": _l("Record a project for a need"),
}


@blueprint.get("")
@signed_in
@describe_route(_l("Early warnings"), expect.UNIT_READERS)
def index(year_id: int) -> str:
    """List the signals, the data that each rule had, and each rule's outcomes."""
    with reading() as read:
        session = read.session
        frame = load_readable_year(read, year_id)
        all_signals = queries.open_signals(session, [year_id], list(SignalState), with_decisions=True)[year_id]
        signals = [signal for signal in all_signals if SignalQuery().show != "active" or signal.state in ACTIVE]
        return render_template(
            "monitoring/signals/index.html",
            frame=frame,
            found=signals,
            is_filtered=signals != all_signals,
            check=queries.last_signal_checks(session, [year_id]).get(year_id),
            scores=queries.warning_rule_scores(session, frame.year.unit),
        )


@blueprint.get("/<int:signal_id>")
@signed_in
@describe_route(_l("Early warnings"), expect.UNIT_READERS)
def show(year_id: int, signal_id: int) -> str:
    """Show a signal's evidence and decisions, with the form for the next decision."""
    return _render_signal(year_id, signal_id)


def _render_signal(year_id: int, signal_id: int, form: DecisionForm | None = None) -> str:
    with reading() as read:
        session = read.session
        frame = load_readable_year(read, year_id)
        signal = queries.get_year_signal(session, year_id, signal_id)
        states = item_states(signal, day_of(read.now))
        page = offset_page("page", len(signal.items), size=20)
        items = sorted(_largest_first(signal), key=lambda item: (not item.active, states.get(item) != signal.state))
        tasks = {
            decision.id: read.tasks.find(TaskFilter(instance_id=str(decision.process_instance_id)))
            for decision in signal.decisions
            if decision.state == SignalState.ASSIGNED and not decision.cancelled
        }
        offered = (
            ["assign", "postpone", "dismiss"] if {SignalState.OPEN, SignalState.DONE} & set(states.values()) else []
        )
        if signal.rule == WarningRule.NEEDS and not all(item.outcome for item in items):
            offered.append("meet")
        if form and form.action in _ACTIONS:  # A refused form keeps its text, even if a colleague has decided since.
            offered.append(form.action)
        return render_template(
            "monitoring/signals/show.html",
            frame=frame,
            signal=signal,
            items=page.slice(items),
            page=page,
            states=states,
            query=SignalQuery(),
            uids=_fundable_uids(read, signal, frame.year),
            may_decide=commands.is_planner_or_leader(frame.access, frame.year.unit),
            withdrawal_refusals={
                decision.id: why_not_withdraw_decision(
                    frame.access, present_user().actor.id, frame.year.unit, decision, tasks.get(decision.id, ())
                )
                for decision in signal.decisions
            },
            actions={key: _ACTIONS[key] for key in offered},
            form=form or DecisionForm(read, signal),
            tasks=tasks,
            names=directory().names_of(
                session,
                {
                    person
                    for decision in signal.decisions
                    for person in (decision.recorded_by, decision.replied_by)
                    if person
                },
            ),
            titles=position_titles(
                session, {decision.position for decision in signal.decisions} - {""}, language=select_locale()
            ),
            now=read.now,
        )


@blueprint.post("/<int:signal_id>")
@signed_in
@describe_route(_l("Decide on a warning"), expect.UNIT_PLANNERS_AND_LEADERS.checked)
def decide(year_id: int, signal_id: int) -> Response | tuple[str, int]:
    """Assign, postpone, dismiss or reopen a signal, or record a project for a need."""
    # The permission check takes a lock, so it runs in a transaction that is rolled back.
    with trying() as test_run:
        form = DecisionForm(test_run, commands.lock_signal_for_decision(test_run, year_id, signal_id))
    if not (saved := form.submit(lambda uow: form.decide(uow, year_id, signal_id))):
        return _render_signal(year_id, signal_id, form), form.status
    confirm_outcome(saved.result, _("The decision was recorded."))
    return redirect(url_for(".show", year_id=year_id, signal_id=signal_id), 303)


def _largest_first(signal: Signal) -> list[SignalItem]:
    return sorted(signal.items, key=lambda item: (item.key != UNIT, -(item.amount or item.evidence.get("days", 0))))


def _fundable_uids(read: Reading, signal: Signal, year: BudgetYear) -> dict[int, str]:
    """Return the uids of the projects for which the user can request the leftover money."""
    if signal.rule != WarningRule.LEFTOVER or not current_access(BudgetAccess).may_write(year.unit):
        return {}
    flagged = select(YearProject).join(SignalItem).where(SignalItem.signal_id == signal.id, SignalItem.active)
    return {project.id: project.uid for project in read.session.scalars(flagged)}


def install_panels(panels: Panels) -> None:
    """Register the panel that shows a follow-up task the evidence for its items."""
    panels.contribute(_task_slots, order=10, details=["proof"])


def _task_slots(read: Reading, task: Task) -> Contribution | None:
    decision = WARNING.record_of_task(read.session, task)
    if decision is None:
        return None
    signal = read.session.get_one(Signal, decision.signal_id)
    access = current_access(BudgetAccess)
    year = read.session.get_one(BudgetYear, signal.year_id)
    keys = set(decision.item_keys)
    reads_all = access.may_read(year.unit)
    readable_project_ids = set(read.session.scalars(select(YearProject.id).where(access.projects(year))))
    items = [
        item
        for item in _largest_first(signal)
        if item.key in keys and (reads_all or item.project_id in readable_project_ids)
    ]
    if not items and is_waiting_agency(present_user(), task):
        return None
    context = {"signal": signal, "flagged": items, "reads_all": reads_all, "uids": _fundable_uids(read, signal, year)}
    context["has_report_form"] = any(item.project_id for item in items) and _has_report_form(read, task, signal)
    return Contribution("monitoring/signals/task.html", {**context, "instruction": decision.instruction})


def _has_report_form(read: Reading, task: Task, signal: Signal) -> bool:
    """Return whether the task's form lists the projects, which an older or customised form may not."""
    if not task.form_id or signal.rule not in ANSWERED_BY_REPORT:
        return False
    try:
        schema = upgraded_form_schema(task.form_id, read.deployments.form(task.definition_id, task.form_id))
    except FormSchemaError:
        return False
    return any(field.widget for field in schema.walk())
