"""Describes a plan's status in one sentence: the pending step, who has it, its age and its due date.

Besides its own tasks, a plan can wait for the end of the public comment period (`COMMENT_PERIOD_STEP`), for the input
of a cluster's provinces (`CLUSTER_INPUTS_STAGE`) or for the national review (`REVIEW_STAGE`). All numbers of days are
working days.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.display.signers import decision_skipped_by, skipped_by
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import (
    bangkok_date,
    clock_time,
    describe_received_overdue,
    long_date,
    weekday_date,
)
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.calendar import is_late, urgency_sort_key, was_overdue_on_arrival
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.queries import PlanPage, StepView
from saanphaen.workflows.plans.queries.registers import latest_valid_decision
from saanphaen.workflows.plans.states import DocumentState, InputState
from saanphaen.workflows.plans.tracking.plan_status import (
    CLUSTER_INPUTS_STAGE,
    COMMENT_PERIOD_STEP,
    REVIEW_STAGE,
    UPCOMING,
)

DaysBetween = Callable[[dt.datetime, dt.datetime], int]
"""Counts the working days after the day of one moment, up to the day of a later one."""

TitleOf = Callable[[str], str]
"""Returns the display name of a candidate group."""


@dataclass(frozen=True, slots=True)
class Wait:
    """A step that a plan is waiting for. The tasks of several offices at the same step are combined."""

    stage: str
    name: str
    # The positions that may do the step.
    groups: tuple[str, ...]
    # The display names of those positions.
    assignee_names: tuple[str, ...]
    holder: str  # The assignee's name. It is empty if there is none or the step has several tasks.
    since: dt.datetime
    due: dt.datetime | None
    waited_days: int
    is_late: bool
    late_days: int
    days_left: int
    task_id: str  # The ID of a task that the user may complete, or empty.
    deadline_task_id: str = ""  # The ID of the task to which `due` belongs.
    is_side: bool = False  # Whether the plan can continue without this step.

    @property
    def arrived_overdue(self) -> bool:
        """Whether the task was already overdue on arrival. If so, `late_days` counts from its arrival."""
        return was_overdue_on_arrival(self.due, self.since)


@dataclass(frozen=True, slots=True)
class WaitContext:
    """The time, names and calendar that are needed to describe pending steps to one user."""

    now: dt.datetime
    title_of: TitleOf
    count_working_days: DaysBetween
    holders: Mapping[str, str]  # The assignees' names by task ID.
    user_task_ids: Collection[str]  # The IDs of the tasks that the user may complete.
    side_steps: Collection[tuple[str, str]] = ()  # Pairs of process ID and element ID.


def waits_of(steps: Sequence[StepView], context: WaitContext) -> list[Wait]:
    """Group open tasks into one wait for each step, the most urgent first."""
    tasks_by_step: dict[tuple[str, str], list[StepView]] = {}
    for step in steps:
        tasks_by_step.setdefault((step.process_id, step.element_id), []).append(step)
    return sort_waits_by_urgency(
        (_combine_into_wait(step_tasks, context) for step_tasks in tasks_by_step.values()), context.now
    )


def external_waits(page: PlanPage, context: WaitContext) -> Iterator[Wait]:
    """Yield the waits outside a plan's own tasks, such as for a national body or for members' input."""
    awaited_members = (
        member for member in page.inputs if member.received_at is None or member.state == InputState.OFFERED
    )
    members = tuple(f"province_strategy@{member.province}" for member in awaited_members)
    for pending in page.pending:
        groups = members if pending.step == CLUSTER_INPUTS_STAGE else pending.groups
        since = pending.counted_from
        if pending.step == COMMENT_PERIOD_STEP or (pending.step and groups):
            yield Wait(
                stage=pending.stage,
                name=labels.pending_step_label(pending),
                groups=groups,
                assignee_names=tuple(context.title_of(group) for group in groups),
                holder="",
                since=pending.since,
                due=pending.due,
                waited_days=context.count_working_days(pending.since, context.now),
                is_late=is_late(pending.due, pending.since, context.now),
                late_days=context.count_working_days(since, context.now) if since else 0,
                days_left=context.count_working_days(context.now, since) if since else 0,
                task_id="",
            )


def sort_waits_by_urgency(waits: Iterable[Wait], now: dt.datetime) -> list[Wait]:
    """Return waits in the order of urgency, with side tasks last."""
    return sorted(waits, key=lambda wait: (wait.is_side, urgency_sort_key(wait.due, wait.since, now)))


def headline_waits(waits: Sequence[Wait]) -> list[Wait]:
    """Return the main path's most urgent wait.

    During the review, both the unit and a national body can have one.
    """
    waits = [wait for wait in waits if not wait.is_side]
    return [*waits[:1], *(wait for wait in waits[1:] if wait.stage == REVIEW_STAGE == waits[0].stage)]


def describe_plan_status(page: PlanPage, waits: Sequence[Wait], *, now: dt.datetime) -> str:
    """Return the sentence that describes the plan's status."""
    if headline_waits(waits):
        waiting = " ".join(describe_wait(wait, now=now) for wait in headline_waits(waits))
        cabinet = (
            latest_valid_decision(page.decisions, {DecisionBody.CABINET}) if page.summary.awaits_circular else None
        )
        if cabinet is None or not cabinet.consents:
            return waiting
        if skip_note := decision_skipped_by(cabinet):
            return f"{labels.label(labels.BODIES, cabinet.body)}: {skip_note} · {waiting}"
        return str(
            _("Cabinet has resolved: %(word)s. %(waiting)s", word=labels.decision_word(cabinet), waiting=waiting)
        )
    return _describe_idle_plan(page)


def _describe_idle_plan(page: PlanPage) -> str:
    """Describe the status of a plan that is not waiting for anybody."""
    if rejection := next((stage.rejection for stage in page.stages if stage.rejection), None):
        placeholders = {"body": labels.label(labels.BODIES, rejection.body), "date": long_date(rejection.day)}
        sentence = _("%(body)s did not approve the plan on %(date)s; it has ended in this cycle.", **placeholders)
        return labels.closed_up(sentence, rejection.body)
    state = page.summary.state
    submitted_on = long_date(page.sent_at)
    final_step_id = {DocumentState.ANNOUNCED: "announce", DocumentState.UNCHANGED: "sign_unchanged"}.get(
        DocumentState(state)
    )
    if skipped := next((skip for skip in page.skips if skip.element_id == final_step_id), None):
        standing = labels.label(labels.PLAN_STANDINGS, page.summary.standing)
        return f"{standing} · {translated(skipped.name)}: {skipped_by(skipped)}"
    if page.summary.has_skipped_review and page.announced_on:
        return str(_("Published on %(date)s, although a review step was skipped.", date=long_date(page.announced_on)))
    if page.current_standing == UPCOMING:
        start = long_date(page.summary.starts_on)
        return str(_("Published on %(date)s; in force from %(start)s.", date=long_date(page.announced_on), start=start))
    sentences_by_state: dict[str, str] = {
        DocumentState.PLANNED: _("Not started yet."),
        DocumentState.SUBMITTED: _("Handed in on %(date)s; waiting for the national review.", date=submitted_on),
        DocumentState.ANNOUNCED: _("In force: published on %(date)s.", date=long_date(page.announced_on)),
        DocumentState.UNCHANGED: _(
            "The plan in force stays as it is in this cycle; this was reported on %(date)s.", date=submitted_on
        ),
        DocumentState.CANCELLED: _("The plan is cancelled."),
        DocumentState.REJECTED: _("Not approved; the reasons are in the history."),
    }
    return sentences_by_state.get(state) or _(
        "The plan is %(state)s.", state=labels.label(labels.PLAN_STANDINGS, page.summary.standing)
    )


def describe_wait(wait: Wait, *, now: dt.datetime) -> str:
    """Return a sentence such as “Waiting for X by Y, for 3 working days, due tomorrow”."""
    if len(wait.assignee_names) > 1:
        subject = ngettext(
            "Waiting for “%(step)s” by %(num)d office",
            "Waiting for “%(step)s” by %(num)d offices",
            len(wait.assignee_names),
            step=wait.name,
        )
    elif wait.assignee_names:
        subject = _("Waiting for “%(step)s” by %(whom)s", step=wait.name, whom=wait.assignee_names[0])
    else:
        subject = _("Waiting for “%(step)s”", step=wait.name)
    since = describe_waiting_time(wait.since, wait.waited_days, now)
    return str(_("%(what)s, %(since)s, %(due)s.", what=subject, since=since, due=describe_wait_due_date(wait, now=now)))


def describe_wait_due_date(wait: Wait, *, now: dt.datetime) -> str:
    """Return the due date of a wait as the end of a sentence."""
    if wait.due is None:
        return str(_("without a due date"))
    if wait.arrived_overdue:
        return describe_received_overdue(0)  # The sentence has already given the days since the task arrived.
    days = (bangkok_date(wait.due) - bangkok_date(now)).days
    if wait.due <= now and wait.late_days:
        return str(ngettext("%(num)d working day late", "%(num)d working days late", wait.late_days))
    if wait.due <= now:
        return str(_("due since %(time)s", time=clock_time(wait.due) if days == 0 else weekday_date(wait.due)))
    if days <= 1:
        return str(_("due tomorrow") if days else _("due today"))
    return str(_("due on %(date)s", date=weekday_date(wait.due)))


def describe_waiting_time(since: dt.datetime, working_days: int, now: dt.datetime) -> str:
    """Return how long a plan has waited, for its page and for the list of plans."""
    if bangkok_date(since) == bangkok_date(now):
        return str(_("since today"))
    if working_days == 0:
        return str(_("since %(date)s", date=weekday_date(since)))
    return str(ngettext("for %(num)d working day", "for %(num)d working days", working_days))


def plan_status_label(standing: str, stage: str) -> str:
    """Return a plan's status. The stored state "drafting" lasts until the submission, so its stage refines it."""
    by_stage = {
        "consultation": _("in consultation"),
        "committee": _("before the committee"),
        "submission": _("waiting for the signature"),
    }
    if standing == DocumentState.DRAFTING and stage in by_stage:
        return str(by_stage[stage])
    return labels.label(labels.PLAN_STANDINGS, standing)


def _combine_into_wait(step_tasks: Sequence[StepView], context: WaitContext) -> Wait:
    """Combine the open tasks of one step into a wait that has the dates of the most urgent task."""
    most_urgent = min(step_tasks, key=lambda step: urgency_sort_key(step.due, step.opened_at, context.now))
    since = most_urgent.opened_at
    groups = tuple(dict.fromkeys(group for step in step_tasks for group in step.groups))
    user_task_ids = [step.task_id for step in step_tasks if step.task_id in context.user_task_ids]
    return Wait(
        stage=most_urgent.stage,
        name=translated(most_urgent.name),
        groups=groups,
        assignee_names=tuple(context.title_of(group) for group in groups),
        holder=context.holders.get(most_urgent.task_id, "") if len(step_tasks) == 1 else "",
        since=since,
        due=most_urgent.due,
        waited_days=context.count_working_days(since, context.now),
        is_late=is_late(most_urgent.due, since, context.now),
        late_days=most_urgent.working_days_late,
        days_left=most_urgent.working_days_left,
        task_id=user_task_ids[0] if user_task_ids else "",
        deadline_task_id=most_urgent.task_id,
        is_side=(most_urgent.process_id, most_urgent.element_id) in context.side_steps,
    )
