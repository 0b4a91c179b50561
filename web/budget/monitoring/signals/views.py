"""Lists a year's signals, shows their evidence, and records the decisions on them."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from engine import Task, TaskFilter
from web.budget.layout import year_frame
from web.budget.monitoring.signals import labels
from web.budget.monitoring.signals.forms import DecisionForm
from web.core.composition import Reading, current_access, directory, reading, trying
from web.core.http.preferences import select_locale
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import FormSchemaError
from web.core.task_panels.registry import Panels
from web.core.task_panels.slots import Contribution
from web.processes.tasks.page_sections.older_forms import schema_of
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess
from workflows.budget.monitoring.signals import commands, queries
from workflows.budget.monitoring.signals.commands import WARNING
from workflows.budget.monitoring.signals.models import Signal, SignalItem
from workflows.budget.monitoring.signals.states import ACTIVE, ANSWERED_BY_REPORT, UNIT, Rule, State
from workflows.budget.monitoring.signals.summary import item_states
from workflows.core.calendar import day_of
from workflows.organization.positions.titles import position_titles

blueprint = Blueprint("signals", __name__, url_prefix="/budget/<int:year_id>/warnings")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(signal_words=labels))

_ACTIONS: Final = {
    "assign": _l("Assign a follow-up task"),
    "postpone": _l("Postpone"),
    "dismiss": _l("Dismiss the warning"),
    "meet": _l("Record a project for a need"),
}


@blueprint.get("")
@signed_in
def index(year_id: int) -> str:
    """List the signals, the data that each rule had, and each rule's outcomes."""
    with reading() as read:
        session, frame = read.session, year_frame(read, year_id)
        every = queries.open_signals(session, [year_id], list(State), with_decisions=True)[year_id]
        found = [one for one in every if request.args.get("show") != "active" or one.state in ACTIVE]
        return render_template(
            "monitoring/signals/index.html",
            frame=frame,
            found=found,
            is_filtered=found != every,
            check=queries.checks_of(session, [year_id]).get(year_id),
            scores=queries.scores_of(session, frame.year.unit),
        )


@blueprint.get("/<int:signal_id>")
@signed_in
def show(year_id: int, signal_id: int) -> str:
    """Show a signal's evidence and decisions, with the form for the next decision."""
    return _page(year_id, signal_id)


def _page(year_id: int, signal_id: int, form: DecisionForm | None = None) -> str:
    with reading() as read:
        session, frame = read.session, year_frame(read, year_id)
        signal = queries.signal_of(session, year_id, signal_id)
        states = item_states(signal, day_of(read.now))
        page = offset_page("page", len(signal.items), size=20)
        items = sorted(_largest_first(signal), key=lambda one: (not one.active, states.get(one) != signal.state))
        running = [one for one in signal.decisions if one.state == State.ASSIGNED and not one.cancelled]
        offered = ["assign", "postpone", "dismiss"] if {State.OPEN, State.DONE} & set(states.values()) else []
        offered += ["meet"] if signal.rule == Rule.NEEDS and not all(one.outcome for one in items) else []
        if form and form.action in _ACTIONS:  # A refused form keeps its text, even if a colleague has decided since.
            offered.append(form.action)
        return render_template(
            "monitoring/signals/show.html",
            frame=frame,
            signal=signal,
            items=page.slice(items),
            page=page,
            states=states,
            uids=_fundable(read, signal, frame.year),
            may_decide=commands.may_decide(frame.access, frame.year.unit),
            actions={key: _ACTIONS[key] for key in offered},
            form=form or DecisionForm(read, signal),
            tasks={one.id: read.tasks.find(TaskFilter(instance_id=str(one.process_instance_id))) for one in running},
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
                session, {one.position for one in signal.decisions} - {""}, language=select_locale()
            ),
            now=read.now,
        )


@blueprint.post("/<int:signal_id>")
@signed_in
def decide(year_id: int, signal_id: int) -> Response | tuple[str, int]:
    """Assign, postpone, dismiss or reopen a signal, or record a project for a need."""
    with trying() as trial:
        form = DecisionForm(trial, commands.decidable(trial, year_id, signal_id))
    if not form.submit(lambda uow: form.decide(uow, year_id, signal_id)):
        return _page(year_id, signal_id, form), form.status
    flash(_("The decision was recorded."), "done")
    return redirect(url_for(".show", year_id=year_id, signal_id=signal_id), 303)


def _largest_first(signal: Signal) -> list[SignalItem]:
    return sorted(signal.items, key=lambda one: (one.key != UNIT, -(one.amount or one.evidence.get("days", 0))))


def _fundable(read: Reading, signal: Signal, year: BudgetYear) -> dict[int, str]:
    """Return the uids of the projects for which the user can request the leftover money."""
    if signal.rule != Rule.LEFTOVER or not current_access(BudgetAccess).may_write(year.unit):
        return {}
    flagged = select(YearProject).join(SignalItem).where(SignalItem.signal_id == signal.id, SignalItem.active)
    return {one.id: one.uid for one in read.session.scalars(flagged)}


def install_panels(panels: Panels) -> None:
    """Show a task the evidence on the items that it was given."""
    panels.contribute(_task_slots, order=10, details=["proof"])


def _task_slots(read: Reading, task: Task) -> Contribution | None:
    decision = WARNING.of_task(read.session, task)
    if decision is None:
        return None
    signal, access = read.session.get_one(Signal, decision.signal_id), current_access(BudgetAccess)
    year, keys = read.session.get_one(BudgetYear, signal.year_id), set(decision.item_keys)
    reads_all, own = (
        access.may_read(year.unit),
        set(read.session.scalars(select(YearProject.id).where(access.projects(year)))),
    )
    items = [one for one in _largest_first(signal) if one.key in keys and (reads_all or one.project_id in own)]
    context = {"signal": signal, "flagged": items, "reads_all": reads_all, "uids": _fundable(read, signal, year)}
    context["has_report_form"] = any(item.project_id for item in items) and _has_report_form(read, task, signal)
    return Contribution("monitoring/signals/task.html", {**context, "instruction": decision.instruction})


def _has_report_form(read: Reading, task: Task, signal: Signal) -> bool:
    """Tell whether the task's form lists the projects. The form of an older or customised diagram may not."""
    if not task.form_id or signal.rule not in ANSWERED_BY_REPORT:
        return False
    try:
        schema = schema_of(task.form_id, read.deployments.form(task.definition_id, task.form_id))
    except FormSchemaError:
        return False
    return any(field.widget for field in schema.walk())
