"""The pages of planning cycles: the grid of all steps, the calendar, and the header that all tabs share.

A cycle is one round in which provinces and clusters (units) write their plans, and is running while it is `ISSUED`. Its
board shows each unit's progress. `user_visibility()` returns which units the user may see.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache, partial
from urllib.parse import urlencode

from flask import Blueprint, render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.areas import cluster_name, region_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.cycles.board import BoardFilter, BoardQuery, BoardView, build_board_view
from saanphaen.web.plans.cycles.labels import STATUS_TONES, CellLabeller, current_step_label, set_back_lines
from saanphaen.web.plans.cycles.skipped_step_labels import skipped_step_labels_by_plan
from saanphaen.web.processes.tasks.assignees import describe_candidate_positions
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.authority import may_perform
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.commands import CYCLE_PROCESS
from saanphaen.workflows.plans.errors import NoUnitMissing, PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.process.cancellation import why_not_cancel_cycle, why_not_cancel_plan
from saanphaen.workflows.plans.process.join_open_cycle import why_not_join
from saanphaen.workflows.plans.queries import (
    ACTIVE,
    Board,
    CyclePage,
    DueView,
    StepView,
    board,
    cycle_page,
    cycles,
)
from saanphaen.workflows.plans.queries.review.meetings import decided_in_cycle
from saanphaen.workflows.plans.schedule.cycle_permissions import may_cancel, may_manage_cycle, may_open_cycle
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.schedule.rescheduling import why_not_reschedule
from saanphaen.workflows.plans.states import CycleState, PlanLevel, is_action_key
from saanphaen.workflows.plans.tracking.plan_status import SETBACK_STATUSES

blueprint = Blueprint("cycles", __name__, url_prefix="/cycles")
set_access_heading(blueprint, "cycles")
MAX_LISTED_CYCLES = 20


@dataclass(frozen=True, slots=True)
class AwaitedStep:
    """An open national step. Tasks of the same step for many plans are combined. `opened_at` is when it opened."""

    name: str
    groups: Sequence[str]
    count: int
    due: dt.datetime | None
    # The days overdue, or else the days left.
    working_days: int
    opened_at: dt.datetime
    task_id: str  # the most urgent of its tasks


@blueprint.app_template_global()
def offers_new_cycle(*, only_if_idle: bool = False) -> bool:
    """Return whether the user may open a cycle and, with `only_if_idle`, none is running."""
    with current_or_new_reading() as read:
        if not may_open_cycle(read.session, current_user.actor.groups):
            return False
        recent = cycles(read.session, visibility=user_visibility(), limit=MAX_LISTED_CYCLES) if only_if_idle else ()
        return all(cycle.state in {CycleState.CLOSED, CycleState.CANCELLED} for cycle in recent)


@blueprint.app_template_global()
def offers_cancellation(units: Sequence[str]) -> bool:
    """Return whether the user may cancel the plans of these units."""
    with current_or_new_reading() as read:
        return may_cancel(read.session, current_user.actor.groups, units)


@blueprint.app_template_global()
def cycle_cancellation_refusal(cycle_id: int) -> DomainError | None:
    """Return why a cycle cannot be cancelled now."""
    with current_or_new_reading() as read:
        return why_not_cancel_cycle(read, read.session.get_one(Cycle, cycle_id))


@blueprint.app_template_global()
def plan_cancellation_refusal(plan: Document) -> DomainError | None:
    """Return why a plan cannot be cancelled now."""
    with current_or_new_reading() as read:
        return why_not_cancel_plan(read, plan)


@blueprint.app_template_global()
def restart_url(code: str, unit: str | None = None) -> str:
    """Return the URL of the form that starts a cancelled cycle or plan again, or "" if the user cannot do that."""
    with current_or_new_reading() as read:
        cycle = get_cycle(read.session, code)
        if not may_manage(read, code):
            return ""
        if cycle.state != CycleState.CANCELLED:
            return url_for("cycles.ask_joining", code=code, unit=unit)
        if is_action_key(code):
            return url_for("action_plans.new", year=cycle.fiscal_year)
        return f"{url_for('cycles.new')}?{urlencode({'from': code})}"


@blueprint.get("/<code>/steps")
@signed_in
@describe_route(_l("Status of each unit at each step"), expect.CYCLE_VIEWERS)
def steps(code: str) -> str:
    """Show the grid of units and steps, with the days that each step took or has left."""
    with reading() as read:
        _view, context = board_context(read, read_board(read, code))
        return render_template("cycles/steps.html", **context, active_states=ACTIVE)


def board_context(read: Reading, cycle_board: Board) -> tuple[BoardView, dict[str, object]]:
    """Filter a board by the request. Also return the template context that its two pages share."""
    code = cycle_board.cycle
    criteria = BoardFilter.from_query(BoardQuery())
    view = build_board_view(cycle_board, criteria, region_name=region_name, cluster_name=cluster_name)
    return view, {
        **cycle_header_context(read, code),
        "view": view,
        "describe_cell": CellLabeller(),
        "current_step_label": current_step_label,
        "skipped": skipped_step_labels_by_plan(read, [row.plan_key for row in cycle_board.rows if row.plan_key]),
        "setback_statuses": SETBACK_STATUSES,
        "set_back_lines": set_back_lines(cycle_board.rows),
        "tones": STATUS_TONES,
        "plan_url": lambda row: url_for("plans.plan", cycle=code, unit=row.unit) if row.plan_key else "",
        "province": PlanLevel.PROVINCE,
    }


@blueprint.get("/<code>/calendar")
@signed_in
@describe_route(_l("The calendar of a cycle"), expect.CYCLE_VIEWERS)
def calendar(code: str) -> str:
    """Show each step's original and current date, and every rescheduling with its reason."""
    with reading() as read:
        visible_units = {row.unit for row in read_board(read, code).rows}
        frame = cycle_header_context(read, code)
        page = frame["page"]
        assert isinstance(page, CyclePage)
        dues = [due for due in page.calendar if not due.unit or due.unit in visible_units]
        actors = {rescheduling.actor for due in dues for rescheduling in due.reschedulings}
        return render_template(
            "cycles/calendar.html",
            **frame,
            dues=_group_equal_dues(dues),
            reschedulings=sum(len(due.reschedulings) for due in dues),
            may_reschedule=may_manage(read, code) and why_not_reschedule(get_cycle(read.session, code)) is None,
            unit_titles={unit.unit: translated(unit.title) for unit in page.units},
            names=directory().names_then(read.session, actors),
            capacity_title=cache(lambda capacity: directory().capacity_title(read.session, capacity)),
            working_days_until=directory().day_counter(read.session, read.now),
        )


def _group_equal_dues(dues: Sequence[DueView]) -> list[tuple[DueView, list[str]]]:
    """Return due dates with their units. Units that joined with the same date and still have it share a row."""
    rows: dict[tuple[object, ...], tuple[DueView, list[str]]] = {}
    for due in dues:
        key = (due.step, due.due) if due.unit and not due.reschedulings else (due.step, due.unit)
        rows.setdefault(key, (due, []))[1].append(due.unit)
    return list(rows.values())


def read_board(read: Reading, code: str) -> Board:
    """Return the rows of a cycle's board that the signed-in person can see.

    Raises:
        PlanNotFound: The cycle does not exist, or no row is visible. The two cases are indistinguishable.
    """
    cycle_board = board(
        read.session, code, now=read.now, working_days=directory().working_days, visibility=user_visibility()
    )
    if not cycle_board.rows:
        raise PlanNotFound
    return cycle_board


def may_manage_all_cycles() -> bool:
    """Return whether the signed-in person may manage every cycle."""
    return may_perform("start", current_user.actor.groups)


def may_manage(read: Reading, code: str) -> bool:
    """Return whether the signed-in person may reschedule this cycle's steps and add units to it."""
    return may_manage_cycle(read.session, current_user.actor.groups, code)


def cycle_header_context(read: Reading, code: str) -> dict[str, object]:
    """Return the template context for the header of every cycle page."""
    page = cycle_page(read.session, code, now=read.now, working_days=directory().working_days)
    cycle = get_cycle(read.session, code)
    is_manager = may_manage(read, code)
    join_refusal = why_not_join(read, cycle) if is_manager else None
    return {
        "page": page,
        "cycle": page.summary,
        "now": read.now,
        # Nobody looks for the action in a cycle that has all units, so it needs no explanation.
        "shows_joining": is_manager and not isinstance(join_refusal, NoUnitMissing),
        "join_refusal": join_refusal,
        "cycle_id": cycle.id,
        "projects_url": url_for("ranking.cycle_projects", cycle_id=cycle.id)
        if is_action_key(code)
        else url_for("project_search.index", cycle=code),
        "has_decisions": bool(
            decided_in_cycle(read.session, cycle, user_visibility(), body=None, before=None, limit=1)
        ),
        "waiting": _awaited_steps(
            page.open_steps if user_visibility().is_national else _cycle_wide_steps(page.open_steps)
        ),
        "own_groups": current_user.actor.groups,
        "whom": cache(partial(describe_candidate_positions, read)),
        "intake_closed": may_manage_all_cycles() and commands.is_intake_closed(read, cycle),
    }


def _cycle_wide_steps(steps: Sequence[StepView]) -> list[StepView]:
    """Return the steps that concern all units. Only national users may see how many plans are in review."""
    return [step for step in steps if step.process_id == CYCLE_PROCESS]


def _awaited_steps(steps: Sequence[StepView]) -> list[AwaitedStep]:
    """Combine the open national steps by name and positions, most urgent first."""
    steps_by_key: dict[tuple[str, Sequence[str]], list[StepView]] = {}
    for step in steps:
        steps_by_key.setdefault((step.name, step.groups), []).append(step)
    latest = dt.datetime.max.replace(tzinfo=dt.UTC)
    awaited = []
    for (name, groups), grouped_steps in steps_by_key.items():
        first = min(grouped_steps, key=lambda step: step.due or latest)
        days = first.working_days_late or first.working_days_left
        awaited.append(
            AwaitedStep(
                name=name,
                groups=groups,
                count=len(grouped_steps),
                due=first.due,
                working_days=days,
                opened_at=first.opened_at,
                task_id=first.task_id,
            )
        )
    return sorted(awaited, key=lambda waiting: waiting.due or latest)
