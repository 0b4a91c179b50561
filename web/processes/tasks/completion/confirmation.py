"""The confirmation of a finished task, which names the task, its edition and what comes next.

If no task of the instance is open yet, the worker is about to start the next step or another instance has it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from markupsafe import Markup
from sqlalchemy import select

from engine import ElementKind, InstanceState, Task, TaskFilter
from web.core.composition import Reading, directory, present_user
from web.core.forms.confirm_effects import told_effects
from web.core.text import labels
from web.core.text.translated_names import translated
from web.processes.tasks.assignees import NAMED, holders_of, with_the_rest
from workflows.organization.bodies import Outcome
from workflows.plans.editions.edition_status import last_rejection
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.editions.required_files import MEETING
from workflows.plans.handover.shown_content import Shown
from workflows.plans.models import Document
from workflows.plans.process.action_preview import Effects
from workflows.plans.review.agendas import going_on_from
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT, ANSWERS_REJECTION
from workflows.plans.states import DocumentState
from workflows.plans.tracking.plan_status import REVIEW, pending_of
from workflows.processes.calendar_steps import CALENDAR_NAMES

_ENTERED: Final = "element_entered"
_NAMED: Final = frozenset({ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY, ElementKind.SUB_PROCESS})
_PASSED: Final = frozenset({ElementKind.SERVICE_TASK, ElementKind.SCRIPT_TASK, ElementKind.SEND_TASK})

_DONE_MEANWHILE: Final = 20  # tasks of one run that others may finish in the same moment
LOOKED_AT: Final = 100  # open tasks of one run; more are only counted
_MENDING: Final = "draft"  # the stage in which a unit corrects its plan; it answers a rejection in that of the review


def confirmation(
    read: Reading,
    task: Task,
    ended_at: dt.datetime,
    decided: Sequence[Shown],
    outcome: str | None,
    *,
    opened: Sequence[Task],
) -> str:
    """Return the confirmation of a task.

    Args:
        read: Where it looks for what comes next.
        task: What is finished, as it was while open.
        ended_at: When.
        decided: The editions on which it has decided.
        outcome: The word that was chosen; None where the form was sent before, maybe with another.
        opened: The open tasks of its instance, oldest first and at most `LOOKED_AT`.
    """
    name = translated(task.name)
    if len(decided) == 1:
        name = f"{name} {_('(edition %(number)s)', number=decided[0].edition)}"
    has_left = bool(decided) or task.element_id == ANSWERS_POSTPONEMENT
    steps = (
        _asked_again(read, task)
        or (_next_body(read, task) if has_left else "")
        or _next_tasks(read, task, ended_at, opened)
    )
    steps = ", ".join(filter(None, [*_back_in_units(read, task, decided), steps]))
    if outcome := _recorded_outcome(read, task) if outcome is None else translated(outcome):
        told = _(
            "“%(name)s”: the outcome “%(outcome)s” is recorded. Reference %(id)s.",
            name=name,
            outcome=outcome,
            id=task.id,
        )
        return f"{told} {_('Next: %(steps)s.', steps=steps)}" if steps else str(told)
    if not steps:
        return str(_("“%(name)s” is completed. Reference %(id)s.", name=name, id=task.id))
    return str(_("“%(name)s” is completed. Reference %(id)s. Next: %(steps)s.", name=name, id=task.id, steps=steps))


def with_effects(read: Reading, message: str, task: Task, effects: Effects) -> str:
    """Add to a message what a reversible step has done to other people's work, and a link that undoes it."""
    if not effects.can_be_taken_back:
        return message
    shown = told_effects(read, effects)
    names = [f"{line.whose}: {line.becomes}" for line in shown.lines[:NAMED]]
    if (more := shown.total - len(names)) > 0:
        names.append(ngettext("and %(num)d more", "and %(num)d more", more))
    until = _("You can undo this until someone acts on the result.")
    told = " ".join([message, *shown.sums, f"({' / '.join(names)})", until])
    undo = url_for("tasks.ask_take_back", task_id=task.id)
    return Markup('{} <a href="{}" data-undo>{}</a>').format(told, undo, _("Reopen the task"))


def _recorded_outcome(read: Reading, task: Task) -> str:
    """Return the outcome in the word that was chosen, as the history has it; empty where the task has none."""
    recorded = _recorded(read, task) if task.form_id is not None else {}
    return labels.outcome_word(recorded) if recorded else ""


def _recorded(read: Reading, task: Task) -> Mapping[str, Any]:
    done = read.history.latest(task.instance_id, limit=_DONE_MEANWHILE, kinds=("task_completed",))
    return next((one.details for one in done if one.details.get("task") == task.id), {})


def _asked_again(read: Reading, task: Task) -> str:
    """Return the body to which a unit has objected; the review may not have logged the plan yet."""
    if task.element_id != ANSWERS_REJECTION or _recorded(read, task).get("outcome") != Outcome.OBJECT:
        return ""
    document = find_document(read.session, task.business_key or "")
    rejection = last_rejection(read.session, document) if document is not None else None
    if rejection is None:
        return ""
    meeting = _("the next meeting of %(body)s", body=labels.label(labels.BODIES, rejection.body))
    return labels.closed_up(meeting, rejection.body)


def _next_tasks(read: Reading, task: Task, ended_at: dt.datetime, opened: Sequence[Task]) -> str:
    """Return the tasks that follow; one that was open before runs beside the finished one."""
    following = going_on_from(read, task)
    if following is None:
        following = [one for one in opened if one.created_at >= ended_at]
        if not following:
            return about_to_begin(read, task)
    holders = holders_of(read, following[:NAMED], reader=present_user())
    named = [f"{translated(other.name)} ({holders[other.id]})" for other in following[:NAMED]]
    if len(following) == LOOKED_AT:
        return with_the_rest(read, named, TaskFilter(instance_id=task.instance_id))
    more = len(following) - NAMED
    return ", ".join([*named, ngettext("and %(num)d more", "and %(num)d more", more)] if more > 0 else named)


def _back_in_units(read: Reading, task: Task, decided: Sequence[Shown]) -> list[str]:
    """Return the tasks of the units to which a national body has sent plans back: they are none of its own run."""
    others = [one.plan_key for one in decided if one.plan_key != task.business_key]
    if not others:
        return []
    back = select(Document).where(Document.plan_key.in_(others), Document.state == DocumentState.RETURNED)
    plans = read.session.scalars(back.order_by(Document.unit)).all()
    if not plans:
        return []
    waits = pending_of(read.session, plans, read.now).values()
    mending = [one for of_plan in waits for one in of_plan if one.task_id and one.stage in {_MENDING, REVIEW}]
    titles = directory().group_titles(read.session, {group for one in mending[:NAMED] for group in one.groups})
    named = [f"{translated(one.name)} ({', '.join(titles[group] for group in one.groups)})" for one in mending[:NAMED]]
    more = len(mending) - NAMED
    return [*named, ngettext("and %(num)d more", "and %(num)d more", more)] if more > 0 else named


def _next_body(read: Reading, task: Task) -> str:
    """Return who has a plan that has left its unit: their task is none of the plan's own run."""
    document = find_document(read.session, task.business_key or "")
    waits = pending_of(read.session, [document], read.now)[document.id] if document is not None else []
    review = next((one for one in waits if one.stage == REVIEW and one.step), None)
    if review is None:
        return ""
    whom = ", ".join(directory().group_titles(read.session, review.groups).values())
    return f"{translated(review.name or CALENDAR_NAMES[review.step])} ({whom})"


def about_to_begin(read: Reading, task: Task) -> str:
    """Return the name of the step that is sure to come; empty where a condition or an event decides that."""
    kinds = {element.kind for element in read.deployments.process(task.definition_id).elements.values()}
    if ElementKind.CALL_ACTIVITY not in kinds and task.process_id != MEETING.process_id:
        return ""  # a process that stands alone is spared the questions
    lines = read.history.latest(task.instance_id, limit=1, kinds=(_ENTERED, "task_completed"))
    if not lines or lines[0].kind != _ENTERED:
        return ""  # the run has not moved: it waits for others
    run = read.instances.get(task.instance_id)
    process, at, leaves = read.deployments.process(run.definition_id), lines[0].element_id, False
    if run.state is InstanceState.COMPLETED and run.parent_id is not None:
        process = read.deployments.process(read.instances.get(run.parent_id).definition_id)
        at, leaves = run.parent_element_id, True
    element = process.elements.get(at or "")
    for _step in process.elements:
        if element is None or not (leaves or element.kind in _PASSED):
            break
        if len(element.outgoing) != 1 or element.multi_instance or element.standard_loop:
            return ""
        element, leaves = process.elements[process.flows[element.outgoing[0]].target], False
    return " ".join((translated(element.name)).split()) if element is not None and element.kind in _NAMED else ""
