"""Finds the tasks and decisions that administrators skipped, and builds their "Skipped by …" labels.

A step is skipped through a repair, which is a manual change to a running process instance. Plans record their skips by
business key. For other instances, skips are read from the repair's audit entry.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Final, cast

from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.engine import SYSTEM, HistoryEntry, Instance, RepairAct, Task, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.workflows.core.form_values import mapping, number, rows, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.plans.queries.skipped_decisions import skip_by_decision_id, skips_for_keys

_MAX_REPAIRS: Final = 1_000


def skipped_by_label(read: Reading, people: Sequence[str], at: dt.datetime) -> str:
    """Return the "Skipped by …" label that replaces a signature, with people's names at that time."""
    names = directory().names_then(read.session, people)
    return str(_("Skipped by %(names)s", names=", ".join(names.at(person, at) or person for person in people)))


def skipped_decision_label(read: Reading, decision_id: int | None) -> str:
    """Return the "Skipped by …" label for a decision, or an empty string if it was not skipped."""
    skip = skip_by_decision_id(read.session, decision_id) if decision_id is not None else None
    return skipped_by_label(read, skip.people, skip.at) if skip is not None else ""


def skipped_outcome_label(read: Reading, entry: HistoryEntry) -> str:
    """Return the "Skipped by …" label for an audit entry that records a decision or reports it to a plan."""
    if entry.details.get("outcome") == DecisionOutcome.SKIPPED:
        return skipped_decision_label(read, number(entry.details, "decision"))
    review = mapping(mapping(entry.details.get("variables")).get("review"))
    if entry.kind != "message_received" or review.get("outcome") != DecisionOutcome.SKIPPED:
        return ""
    return _skipped_review(read, entry.instance_id, review, entry.at)


def skipped_variable_label(read: Reading, instance: Instance, name: str) -> str:
    """Return the "Skipped by …" label for an instance variable whose outcome is "skipped"."""
    # A variable that names a body, such as a committee, holds the result of that body's review.
    if "body" in (review := mapping(instance.variables.get(name))):
        return _skipped_review(read, instance.id, review, read.now)
    elements = read.deployments.process(instance.definition_id).elements
    skips = [
        skip
        for skip in skips_for_keys(read.session, [instance.business_key or ""])
        if str(skip.instance_id) == instance.id
    ]
    steps_setting_variable = {
        key
        for key, element in elements.items()
        if any(output.target.partition(".")[0] == name for output in element.outputs)
    }
    last_skip = next(
        (skip for skip in skips[::-1] if not steps_setting_variable or skip.element_id in steps_setting_variable), None
    )
    return skipped_by_label(read, last_skip.people, last_skip.at) if last_skip is not None else ""


def repair_skip_label(read: Reading, repair: HistoryEntry) -> str:
    """Return the label for the steps that a repair skipped. The system skips steps when an agenda is empty."""
    return (
        skipped_by_label(read, repair_authors(repair), repair.at) if repair.actor != SYSTEM.id else str(_("Not needed"))
    )


def skipped_tasks(read: Reading, tasks: Iterable[Task]) -> dict[str, str]:
    """Return the "Skipped by …" label of each skipped task, by task ID."""
    ended = [task for task in tasks if task.state is TaskState.CANCELLED and task.ended_at is not None]
    if not ended:
        return {}
    plan_skips = skips_for_keys(read.session, {task.business_key or "" for task in ended})
    plan_skips_by_task = {task: (skip.people, skip.at) for skip in plan_skips for task in skip.task_ids}
    other_instance_ids = {task.instance_id for task in ended if task.id not in plan_skips_by_task}
    repair_authors_by_step = {
        step_key: people
        for instance_id in other_instance_ids
        for step_key, people in _skipped_by_repairs(read, instance_id)
    }
    skips_by_task = {task.id: plan_skips_by_task[task.id] for task in ended if task.id in plan_skips_by_task}
    for task in ended:
        if task.ended_at and (people := repair_authors_by_step.get((task.instance_id, task.element_id, task.ended_at))):
            skips_by_task.setdefault(task.id, (people, task.ended_at))
    labels = {skip: skipped_by_label(read, *skip) for skip in set(skips_by_task.values())}
    return {task: labels[skip] for task, skip in skips_by_task.items()}


def label_skipped_entries(read: Reading, entries: Collection[HistoryEntry]) -> dict[tuple[str, int], str]:
    """Return the "Skipped by …" labels of the entries that cancelled skipped tasks, by instance and sequence."""
    task_ids = {
        (entry.instance_id, entry.seq): text(entry.details, "task")
        for entry in entries
        if entry.kind == "task_cancelled"
    }
    skipped = skipped_tasks(read, read.tasks.named(set(task_ids.values()) - {""}).values()) if task_ids else {}
    return {entry_key: skipped[task] for entry_key, task in task_ids.items() if task in skipped}


def repair_authors(repair: HistoryEntry) -> tuple[str, ...]:
    """Return the requester and the approver of a repair, or one person if they acted alone."""
    return tuple(dict.fromkeys([text(repair.details, "asked_by") or repair.actor, repair.actor]))


def _skipped_review(read: Reading, instance_id: str, review: Mapping[str, object], until: dt.datetime) -> str:
    """Return the label of the latest skipped decision of the reviewing body, up to `until`."""
    decisions = select(Decision.id).join(Document, Document.id == Decision.document_id)
    body_decisions = decisions.where(
        Document.process_instance_id == int(instance_id), Decision.body == text(review, "body")
    )
    newest_first = body_decisions.where(Decision.outcome == DecisionOutcome.SKIPPED, Decision.at <= until).order_by(
        Decision.id.desc()
    )
    return skipped_decision_label(read, read.session.scalar(newest_first.limit(1)))


def _skipped_by_repairs(
    read: Reading, instance_id: str
) -> Iterator[tuple[tuple[str, str, dt.datetime], tuple[str, ...]]]:
    """Yield (instance ID, element ID, time) and the authors for each step that a person's repair skipped."""
    for repair in read.history.latest(instance_id, limit=_MAX_REPAIRS, kinds=("instance_repaired",)):
        for step in rows(repair.details.get("steps")) if repair.actor != SYSTEM.id else ():
            # A repair step is stored with its action ("act") and the IDs of its elements ("at").
            if step.get("act") in {RepairAct.SKIP, RepairAct.LEAVE_OUT}:
                for element in cast("Sequence[str]", step.get("at", ())):
                    yield (instance_id, element, repair.at), repair_authors(repair)
