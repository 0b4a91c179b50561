"""The panel above a task that shows the answers of earlier steps, what has changed in them, and any repairs.

A round is one pass through a step, which is repeated when work is returned for correction. A plan passes many steps, so
its panel shows the work that led to the task, and folds the steps before that.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, lru_cache, partial
from itertools import takewhile
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import HistoryEntry, Process, Task, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.permissions.partner_masking import is_partner_by_key
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.labels import history_entry_label, shown_reason
from saanphaen.web.processes.repairs.values import describe_repaired_values
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import answers_in_version
from saanphaen.web.processes.text.expressions.instance_data import (
    DescribedData,
    LabelledValue,
    describe_instance_data,
    format_known_value,
    known_values_of_bundle,
)
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues
from saanphaen.web.processes.text.repairs import describe_applied_repair
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES, SHIPPED
from saanphaen.workflows.deadlines.conversation.form_files import is_file_answer
from saanphaen.workflows.organization.custom_cases import is_multi_instance_step
from saanphaen.workflows.organization.requests.readers import request_of_task
from saanphaen.workflows.organization.safeguards.excluded_people import has_rounds, round_task_ids
from saanphaen.workflows.organization.supervision import is_outside_office
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.decision_tasks import SHIPPED_DECISIONS
from saanphaen.workflows.processes.deploy_rules.lost_results import answers_in
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.rounds import is_decision, is_outdated_decision, runs_side_by_side
from saanphaen.workflows.processes.tasks.return_paths import repeats_after_return

MAX_ENTRIES_SHOWN: Final = 50
_CONTEXT_LENGTH: Final = 25  # the characters that are shown before a change
_TASK_COMPLETED = "task_completed"
_REPAIRED = "instance_repaired"
_COMMENT: Final = "comment"  # the optional remarks that every form of the step dialog has


@dataclass(frozen=True, slots=True)
class EarlierStep:
    """An earlier step with its answers, or a repair with its changes."""

    title: str
    actor_name: str
    at: dt.datetime
    data: DescribedData
    round_label: str = ""  # A label for answers from an earlier round.
    task_id: str = ""  # Empty for a repair.


class ChangedAnswer(NamedTuple):
    """An answer that differs from that of the step's previous round."""

    label: str
    before: str
    now: str


@dataclass(slots=True)
class Sections:
    """The parts of the panel, each with the oldest step first."""

    current: list[EarlierStep] = field(default_factory=list)
    previous_round: list[EarlierStep] = field(default_factory=list)
    older: list[EarlierStep] = field(default_factory=list)  # a plan's steps before the work that led to the task
    replaced: list[EarlierStep] = field(default_factory=list)


def earlier_answers_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel of earlier answers for a user who may do the task or has done it.

    A planning process to which the office has added no step has none, because the plan's panels show its records.
    Neither has a request, whose page shows its answers.
    """
    person = current_user.person_id
    may_read = task.is_offered_to(person, current_user.actor.groups) or person in (task.assignee, task.completed_by)
    is_plan = task.process_id in PLANNING_CYCLE_PROCESSES
    process = read.deployments.process(task.definition_id)
    if not may_read or (is_plan and not added_steps(process)) or request_of_task(read.session, task):
        return None
    kinds = (_TASK_COMPLETED,) if is_plan else (_TASK_COMPLETED, _REPAIRED)
    history = read.history.latest(task.instance_id, limit=MAX_ENTRIES_SHOWN + 1, kinds=kinds)
    earlier = list(_entries_before_task(read, task, history[:MAX_ENTRIES_SHOWN]))
    shown = _readable_in_plan(process, task, earlier) if is_plan else earlier
    if not shown:
        return None
    known_values = known_values_of_bundle(read.deployments.bundle(task.definition_id))
    # Each person is shown under the name that they had at the time.
    people = directory().names_then(read.session, sorted({entry.actor for entry in shown}))
    names = element_names(process)
    latest_task_ids = _latest_task_ids(read, process, history, shown)
    first_of_work = _start_of_work(process, task, earlier) if is_plan else 0
    last = shown[0]
    is_returned = last.seq == earlier[0].seq and last.details.get("outcome") == "return"
    sections = Sections()
    for entry in reversed(shown):
        is_request = task.process_id not in SHIPPED and not is_decision(entry)
        step = _describe_entry(entry, people.at(entry.actor, entry.at), names, known_values, shows_gaps=is_request)
        if not step.data.lines:
            continue
        current_ids = latest_task_ids.get(entry.element_id) if entry.kind == _TASK_COMPLETED else None
        if current_ids and step.task_id not in current_ids:
            sections.replaced.append(replace(step, round_label=_("replaced since")))
        elif current_ids and (entry.element_id == task.element_id or is_outdated_decision(process, entry, earlier)):
            sections.previous_round.append(replace(step, round_label=_("previous round")))
        elif is_returned and _is_voided_by(process, entry, last):
            sections.previous_round.append(replace(step, round_label=_("no longer counts")))
        else:
            (sections.older if entry.seq < first_of_work else sections.current).append(step)
    if sections == Sections():
        return None
    context = {
        "sections": sections,
        "changes": list(_changed_answers(process, task, shown, known_values)),
        "is_cut": len(history) > MAX_ENTRIES_SHOWN,
        "is_returned": is_returned,
        "reason": shown_reason(last.details.get("comment")) if is_returned else "",
    }
    title = _("Answers from earlier steps")
    if is_returned:
        returner = {"who": people.at(last.actor, last.at), "step": names.get(last.element_id or "", "")}
        title = _("%(who)s returned this for correction at “%(step)s”", **returner)
    return Contribution("processes/slots/earlier.html", context, str(title))


def added_steps(process: Process) -> frozenset[str]:
    """Return the IDs of the user tasks that the shipped planning process does not have."""
    tasks = (element.id for element in process.elements.values() if element.user_task is not None)
    return frozenset(tasks) - _shipped_steps(process.id)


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
            yield replace(
                entry, details={**entry.details, "variables": answers, "groups": earlier_task.candidate_groups}
            )


def _readable_in_plan(process: Process, task: Task, entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Return the entries that a plan's task shows, with the answers that its people may read.

    Added steps and the plan's decisions show everything. Other steps show the added steps that directly precede them.
    A partner reads the shipped fields only of its own position's tasks, because they hold other offices' data.
    """
    added = added_steps(process)
    if task.element_id not in added and (process.id, task.element_id) not in SHIPPED_DECISIONS:
        return list(takewhile(lambda entry: entry.element_id in added, entries))
    is_partner = is_partner_by_key(task.business_key or "") or any(map(is_outside_office, task.candidate_groups))
    readable = []
    for entry in entries:
        answers = mapping(entry.details["variables"])
        if entry.element_id not in added and entry.details["groups"] != task.candidate_groups:
            hidden = _shipped_fields(process, entry.element_id or "", answers) if is_partner else ()
            answers = masked_variables(process.id, {key: answers[key] for key in answers if key not in hidden})
        readable.append(replace(entry, details={**entry.details, "variables": answers}))
    return readable


def _start_of_work(process: Process, task: Task, entries: Sequence[HistoryEntry]) -> int:
    """Return the number of the history entry with which the work that led to a plan's task begins.

    For an added step, that is the latest shipped step before it that decided nothing. A shipped step has its own panel
    for that, so only the added steps that directly precede it count.
    """
    added = added_steps(process)
    if task.element_id not in added:
        return next((entry.seq + 1 for entry in entries if entry.element_id not in added), 0)
    shipped_before = ProcessGraph(process).leading_to([task.element_id], ()) - added
    return next((entry.seq for entry in entries if entry.element_id in shipped_before and not is_decision(entry)), 0)


def _latest_task_ids(
    read: Reading, process: Process, history: Sequence[HistoryEntry], shown: Sequence[HistoryEntry]
) -> dict[str | None, list[str]]:
    """Return the tasks of each step's latest round. A step whose tasks do not replace each other is left out."""
    latest: dict[str | None, list[str]] = {
        entry.element_id: [str(entry.details["task"])]
        for entry in reversed(history)
        if entry.kind == _TASK_COMPLETED and not is_multi_instance_step(process, entry.element_id or "")
    }
    for entry in shown:
        element = process.elements.get(entry.element_id or "")
        if entry.kind == _TASK_COMPLETED and entry.element_id not in latest and has_rounds(element):
            latest[entry.element_id] = round_task_ids(read.session, read.tasks.get(str(entry.details["task"])))
    return latest


def _describe_entry(
    entry: HistoryEntry, actor_name: str, names: Mapping[str, str], known_values: KnownValues, *, shows_gaps: bool
) -> EarlierStep:
    if entry.kind == _REPAIRED:
        describe_value = partial(describe_repaired_values, known_values)
        title = history_entry_label(entry.kind, entry.actor, details=entry.details)
        lines: Sequence[LabelledValue] = [
            LabelledValue(_("Repairs made"), [describe_applied_repair(entry.details, names, describe_value)]),
            LabelledValue(_("Reason"), [str(entry.details.get("reason") or "–")]),
        ]
    else:
        title = names.get(entry.element_id or "", "")
        fields = known_values.results_of_step(entry.element_id)
        lines = _describe_answers(mapping(entry.details["variables"]), fields, shows_gaps=shows_gaps)
    task_id = str(entry.details.get("task", ""))
    return EarlierStep(title, actor_name, entry.at, DescribedData(lines, ()), task_id=task_id)


def _describe_answers(
    answers: Mapping[str, object], fields: Sequence[KnownValue], *, shows_gaps: bool
) -> Sequence[LabelledValue]:
    """Return a step's answers in the order of its form, without the files, which have their own line on the page.

    With `shows_gaps`, an empty answer is listed too, because an approver must notice that an amount is missing.
    """
    typed: dict[str, object] = {}
    for key in dict.fromkeys(known.name.partition(".")[0] for known in fields):
        if key in answers and not is_file_answer(answers[key]):
            is_gap = shows_gaps and key != _COMMENT and answers[key] in (None, "", [])
            typed[key] = _("not given") if is_gap else answers[key]
    return describe_instance_data(typed, fields).lines


def _changed_answers(
    process: Process, task: Task, entries: Sequence[HistoryEntry], known_values: KnownValues
) -> Iterator[ChangedAnswer]:
    """Yield what has changed in the repeated work since the task's step last saw it, or else since the last round."""
    completions = [entry for entry in entries if entry.kind == _TASK_COMPLETED]
    last_seen = next((entry.seq for entry in completions if entry.element_id == task.element_id), 0)
    rounds: dict[str, list[HistoryEntry]] = {}
    for entry in completions:
        step = entry.element_id or ""
        if step != task.element_id and not is_decision(entry) and not runs_side_by_side(process, step):
            rounds.setdefault(step, []).append(entry)
    for step, (latest, *earlier) in reversed(rounds.items()):
        if not earlier or latest.seq < last_seen:
            continue
        previous = next((entry for entry in earlier if entry.seq < last_seen), earlier[0])
        for value in known_values.results_of_step(step):
            old, new = (mapping(entry.details["variables"]).get(value.name) for entry in (previous, latest))
            before, now = (", ".join(format_known_value(answer, value)) for answer in (old, new))
            if is_file_answer(old) and is_file_answer(new) and old != new:
                yield ChangedAnswer(value.label, before, _("another file"))
            elif before != now:
                yield ChangedAnswer(value.label, *_from_first_difference(before, now))


def _from_first_difference(before: str, now: str) -> tuple[str, str]:
    """Leave out most of a long beginning that two texts share, because the page shows only their first line."""
    differences = (index for index, (old, new) in enumerate(zip(before, now, strict=False)) if old != new)
    shared = next(differences, min(len(before), len(now)))
    if shared <= 2 * _CONTEXT_LENGTH:
        return before, now
    return f"…{before[shared - _CONTEXT_LENGTH :]}", f"…{now[shared - _CONTEXT_LENGTH :]}"


def _is_voided_by(process: Process, entry: HistoryEntry, return_entry: HistoryEntry) -> bool:
    """Return whether an entry is an agreement in an office's own process that a return makes necessary again."""
    if process.id in SHIPPED or entry is return_entry or not is_decision(entry):
        return False
    return repeats_after_return(process, return_entry.element_id or "", entry.element_id or "")


def _shipped_fields(process: Process, step_id: str, answers: Mapping[str, object]) -> frozenset[str]:
    """Return the keys of a shipped step's own fields. If this version lacks the step, all its answers count."""
    step = process.elements.get(step_id)
    if step is None or step.user_task is None:
        return frozenset(answers)
    return _keys_of_shipped_form(step.user_task.form_id or "")


@cache
def _shipped_steps(process_id: str) -> frozenset[str]:
    return frozenset(end for source, target, _when in definitions.flows_of(process_id) for end in (source, target))


@lru_cache(maxsize=256)
def _keys_of_shipped_form(form_id: str) -> frozenset[str]:
    return frozenset(name.partition(".")[0] for name in answers_in(json.loads(definitions.form(form_id) or b"{}")))
