"""The panel above a task that shows the answers of earlier steps and any repairs.

For a plan, the panel shows only what the office has added to the shipped process (the one that comes with the
application): extra steps, and extra fields in the shipped forms. A round is one pass through a step, which is repeated
when work is returned for correction.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, lru_cache
from itertools import takewhile
from typing import Final

from flask_babel import gettext as _
from flask_login import current_user

from engine import HistoryEntry, Process, Task, TaskState
from web.core.composition import Reading, directory
from web.core.display.instance_labels import element_names
from web.core.task_panels.slots import Contribution
from web.core.text.labels import history_entry_label
from web.processes.repairs.values import InstanceValues
from web.processes.tasks.form_drafts.renamed_answers import answers_in_version
from web.processes.text.expressions.instance_data import (
    DescribedData,
    LabelledValue,
    describe_instance_data,
    known_values_of_bundle,
)
from web.processes.text.repairs import describe_applied_repair
from workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from workflows.deadlines.conversation.form_files import is_file_answer
from workflows.organization.custom_cases import is_multi_instance_step
from workflows.organization.safeguards.excluded_people import has_rounds, round_task_ids
from workflows.processes import definitions
from workflows.processes.deploy_rules.lost_results import answers_in

MAX_ENTRIES_SHOWN: Final = 50
_TASK_COMPLETED = "task_completed"
_REPAIRED = "instance_repaired"


@dataclass(frozen=True, slots=True)
class EarlierStep:
    """An earlier step with its answers, or a repair with its changes."""

    title: str
    actor_name: str
    at: dt.datetime
    data: DescribedData
    round_label: str = ""  # A label for answers from an earlier round.
    task_id: str = ""  # Empty for a repair.


def earlier_answers_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel of earlier answers for a user who may do the task or has done it.

    The shipped steps of a plan are left out, because they have their own panels.
    """
    person = current_user.person_id
    is_involved = task.is_offered_to(person, current_user.actor.groups) or person in (task.assignee, task.completed_by)
    if not is_involved:
        return None
    process = read.deployments.process(task.definition_id)
    # `PLANNING_CYCLE_PROCESSES` lists the IDs of the shipped processes.
    is_shipped = task.process_id in PLANNING_CYCLE_PROCESSES
    if is_shipped and not added_steps(process):
        return None
    entries = read.history.latest(
        task.instance_id,
        limit=MAX_ENTRIES_SHOWN + 1,
        kinds=(_TASK_COMPLETED,) if is_shipped else (_TASK_COMPLETED, _REPAIRED),
    )
    earlier_entries = list(_entries_before_task(read, task, entries[:MAX_ENTRIES_SHOWN]))
    shown_entries = (entries_of_additions(process, task, earlier_entries) if is_shipped else earlier_entries)[::-1]
    if not shown_entries:
        return None
    known_values = known_values_of_bundle(read.deployments.bundle(task.definition_id))
    names = element_names(process)
    latest = {entry.element_id: entry for entry in entries[::-1] if entry.kind == _TASK_COMPLETED}
    rounds = _latest_rounds(read, process, shown_entries)
    # Each person is shown under the name that they had at the time.
    people = directory().names_then(read.session, sorted({entry.actor for entry in shown_entries}))
    steps: list[EarlierStep] = []
    previous_round: list[EarlierStep] = []
    replaced_steps: list[EarlierStep] = []
    for entry in shown_entries:
        answers = added_answers(process, entry) if is_shipped else entry.details.get("variables")
        if entry.kind == _REPAIRED:
            title = history_entry_label(entry.kind, entry.actor)
            describe_value = InstanceValues(known_values.of_all_steps(), {}).describe
            repairs_line = LabelledValue(
                _("Repairs made"), [describe_applied_repair(entry.details, names, describe_value)]
            )
            lines = [repairs_line, LabelledValue(_("Reason"), [str(entry.details.get("reason") or "–")])]
        else:
            title = names.get(entry.element_id or "", "")
            lines = list(
                describe_instance_data(
                    answers if isinstance(answers, Mapping) else {}, known_values.results_of_step(entry.element_id)
                ).lines
            )
        section = steps
        round_label = ""
        if entry.kind == _TASK_COMPLETED and (
            entry.element_id in rounds or not is_multi_instance_step(process, entry.element_id or "")
        ):
            if latest[entry.element_id].seq != entry.seq and entry.details["task"] not in rounds.get(
                entry.element_id, ()
            ):
                section = replaced_steps
                round_label = _("replaced since")
            elif entry.element_id == task.element_id or _is_outdated_decision(process, entry, earlier_entries):
                section = previous_round
                round_label = _("previous round")
        if lines:
            task_id = str(entry.details.get("task", ""))
            section.append(
                EarlierStep(
                    title, people.at(entry.actor, entry.at), entry.at, DescribedData(lines, ()), round_label, task_id
                )
            )
    last = shown_entries[-1]
    is_returned = last is earlier_entries[0] and last.details.get("outcome") == "return"
    context = {
        "steps": [*steps, *previous_round],
        "past": replaced_steps,
        "is_cut": len(entries) > MAX_ENTRIES_SHOWN,
        "is_returned": is_returned,
    }
    title = _panel_title(last if last is earlier_entries[0] else None, people.at(last.actor, last.at), names)
    return (
        Contribution("processes/slots/earlier.html", context, title)
        if steps or previous_round or replaced_steps
        else None
    )


def _is_outdated_decision(process: Process, entry: HistoryEntry, entries: Sequence[HistoryEntry]) -> bool:
    """Return whether an entry is a decision, and every path to it passes a step that has been done since."""
    if not entry.details.get("outcome"):
        return False
    later_steps = {other.element_id for other in entries if other.kind == _TASK_COMPLETED and other.seq > entry.seq}
    later_steps.discard(entry.element_id)
    flows = process.flows.values()
    reached = process.elements.keys() - {flow.target for flow in flows}
    while following := {flow.target for flow in flows if flow.source in reached} - reached - later_steps:
        reached |= following
    return entry.element_id in process.elements and entry.element_id not in reached


def _latest_rounds(read: Reading, process: Process, entries: Sequence[HistoryEntry]) -> dict[str | None, list[str]]:
    """Return the task IDs of the last round of each step that all must answer. `entries` are oldest first."""
    last_task_ids = {
        entry.element_id: str(entry.details["task"])
        for entry in entries
        if entry.kind == _TASK_COMPLETED and has_rounds(process.elements.get(entry.element_id or ""))
    }
    return {step: round_task_ids(read.session, read.tasks.get(task_id)) for step, task_id in last_task_ids.items()}


def _panel_title(last_entry: HistoryEntry | None, actor_name: str, names: Mapping[str, str]) -> str:
    if last_entry is None or last_entry.details.get("outcome") != "return":
        return str(_("Answers from earlier steps"))
    step = names.get(last_entry.element_id or "", "")
    return str(_("%(who)s returned this for correction at “%(step)s”", who=actor_name, step=step))


def _entries_before_task(read: Reading, task: Task, entries: Sequence[HistoryEntry]) -> Iterator[HistoryEntry]:
    """Yield the repairs and the last answer of each task completed before `task` began, newest first."""
    tasks = read.tasks.named({str(entry.details["task"]) for entry in entries if entry.kind == _TASK_COMPLETED})
    for entry in entries:
        if entry.kind == _REPAIRED:
            if task.ended_at is None or entry.at <= task.ended_at:
                yield entry
            continue
        earlier_task = tasks.pop(str(entry.details["task"]), None)
        if (
            earlier_task
            and earlier_task.state is TaskState.COMPLETED
            and int(earlier_task.id) < int(task.id)
            and entry.at <= task.created_at
        ):
            answers = answers_in_version(read, earlier_task, entry.details.get("variables"), task.definition_id)
            # Files have their own line on the task page.
            typed = {key: answer for key, answer in answers.items() if not is_file_answer(answer)}
            yield replace(entry, details={**entry.details, "variables": typed})


def added_steps(process: Process) -> frozenset[str]:
    """Return the IDs of the user tasks that the shipped process does not have."""
    shipped = _shipped_steps(process.id)
    return frozenset(
        element_id
        for element_id, element in process.elements.items()
        if element.user_task is not None and element_id not in shipped
    )


def entries_of_additions(process: Process, task: Task, entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Return the entries before a task that no panel of the plan shows, newest first.

    A shipped step gets the added steps that directly precede it. An added step gets every entry with answers from an
    added step or an added field.
    """
    added = added_steps(process)
    if task.element_id not in added:
        return list(takewhile(lambda entry: entry.element_id in added, entries))
    return [entry for entry in entries if added_answers(process, entry)]


def added_answers(process: Process, entry: HistoryEntry) -> Mapping[str, object]:
    """Return a step's answers in the fields that its shipped form does not have."""
    answers = entry.details.get("variables")
    element = process.elements.get(entry.element_id or "")
    if not isinstance(answers, Mapping) or element is None or element.user_task is None:
        return {}
    shipped = _shipped_fields(element.user_task.form_id or "") if element.id in _shipped_steps(process.id) else ()
    return {name: value for name, value in answers.items() if name not in shipped}


@cache
def _shipped_steps(process_id: str) -> frozenset[str]:
    return frozenset(end for source, target, _when in definitions.flows_of(process_id) for end in (source, target))


@lru_cache(maxsize=256)
def _shipped_fields(form_id: str) -> frozenset[str]:
    return frozenset(name.partition(".")[0] for name in answers_in(json.loads(definitions.form(form_id) or b"{}")))
