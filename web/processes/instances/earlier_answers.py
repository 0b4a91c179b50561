"""Shows above a task what earlier steps answered and what was corrected.

In a plan, it shows only what the office has added to the shipped process: steps of its own, and fields in the shipped
forms.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from itertools import takewhile
from typing import Final

from flask_babel import gettext as _
from flask_login import current_user

from engine import HistoryEntry, Process, Task, TaskState
from web.core.composition import Reading, directory
from web.core.display.instance_labels import element_names
from web.core.task_panels.slots import Contribution
from web.core.text.labels import history_words
from web.processes.repairs.values import RunValues
from web.processes.text.expressions.instance_data import ToldData, ToldLine, told_data, words_in
from web.processes.text.repairs import done_words
from workflows.core.process_ids import ORDER
from workflows.organization.custom_cases import is_done_by_several
from workflows.processes import definitions
from workflows.processes.deploy_rules.lost_results import answers_in

MOST_SHOWN: Final = 50
_DONE, _REPAIRED = "task_completed", "instance_repaired"


@dataclass(frozen=True, slots=True)
class Earlier:
    """One step with its answers, or one repair with what it did."""

    title: str
    who: str
    at: dt.datetime
    data: ToldData
    mark: str = ""  # that it is of an earlier round


def earlier_slots(read: Reading, task: Task) -> Contribution | None:
    """Tell whoever does a task what came before it; plans have panels of their own for all that is shipped."""
    person = current_user.person_id
    does_it = task.is_offered_to(person, current_user.actor.groups) or person in (task.assignee, task.completed_by)
    if not does_it:
        return None
    process, is_shipped = read.deployments.process(task.definition_id), task.process_id in ORDER
    if is_shipped and not added_steps(process):
        return None
    entries = read.history.latest(
        task.instance_id, limit=MOST_SHOWN + 1, kinds=(_DONE,) if is_shipped else (_DONE, _REPAIRED)
    )
    before = list(_before(read, task, entries[:MOST_SHOWN]))
    shown = (of_the_office(process, task, before) if is_shipped else before)[::-1]
    if not shown:
        return None
    words = words_in(read.deployments.bundle(task.definition_id))
    names = element_names(process)
    latest = {one.element_id: one for one in entries[::-1] if one.kind == _DONE}
    people = directory().names_then(read.session, sorted({one.actor for one in shown}))
    steps: list[Earlier] = []
    own: list[Earlier] = []
    past: list[Earlier] = []
    for entry in shown:
        given = added_answers(process, entry) if is_shipped else entry.details.get("variables")
        if entry.kind == _REPAIRED:
            title = history_words(entry.kind, entry.actor)
            said = RunValues(words.everywhere(), {}).said
            done = ToldLine(_("Repairs made"), [done_words(entry.details, names, said)])
            lines = [done, ToldLine(_("Reason"), [str(entry.details.get("reason") or "–")])]
        else:
            title = names.get(entry.element_id or "", "")
            lines = list(told_data(given if isinstance(given, Mapping) else {}, words.asked_at(entry.element_id)).lines)
        where, mark = steps, ""
        if entry.kind == _DONE and not is_done_by_several(process, entry.element_id or ""):
            if latest[entry.element_id] is not entry:
                where, mark = past, _("replaced since")
            elif entry.element_id == task.element_id:
                where, mark = own, _("previous round")
        if lines:
            where.append(Earlier(title, people.at(entry.actor, entry.at), entry.at, ToldData(lines, ()), mark))
    last = shown[-1]
    is_returned = last is before[0] and last.details.get("outcome") == "return"
    context = {"steps": [*steps, *own], "past": past, "is_cut": len(entries) > MOST_SHOWN, "is_returned": is_returned}
    title = _title(last if last is before[0] else None, people.at(last.actor, last.at), names)
    return Contribution("processes/slots/earlier.html", context, title) if steps or own or past else None


def _title(last: HistoryEntry | None, who: str, names: Mapping[str, str]) -> str:
    if last is None or last.details.get("outcome") != "return":
        return str(_("Answers from earlier steps"))
    step = names.get(last.element_id or "", "")
    return str(_("%(who)s returned this for correction at “%(step)s”", who=who, step=step))


def _before(read: Reading, task: Task, entries: Sequence[HistoryEntry]) -> Iterator[HistoryEntry]:
    """Yield repairs, and of each task that was done when this one came its last answer; the latest first."""
    tasks = read.tasks.named({str(one.details["task"]) for one in entries if one.kind == _DONE})
    for entry in entries:
        if entry.kind == _REPAIRED:
            if task.ended_at is None or entry.at <= task.ended_at:
                yield entry
            continue
        done = tasks.pop(str(entry.details["task"]), None)
        if done and done.state is TaskState.COMPLETED and int(done.id) < int(task.id) and entry.at <= task.created_at:
            yield entry


def added_steps(process: Process) -> frozenset[str]:
    """Return the ids of the steps for people that the shipped process does not have."""
    shipped = _shipped_steps(process.id)
    return frozenset(key for key, one in process.elements.items() if one.user_task is not None and key not in shipped)


def of_the_office(process: Process, task: Task, done: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Return of the answers before a task, the latest first, those that no panel of the plan shows.

    A shipped step gets the added steps that have led to it; an added one all of them, and the added fields.
    """
    added = added_steps(process)
    if task.element_id not in added:
        return list(takewhile(lambda one: one.element_id in added, done))
    return [one for one in done if added_answers(process, one)]


def added_answers(process: Process, entry: HistoryEntry) -> Mapping[str, object]:
    """Return what a step has answered in fields that the shipped form of it does not have."""
    given, element = entry.details.get("variables"), process.elements.get(entry.element_id or "")
    if not isinstance(given, Mapping) or element is None or element.user_task is None:
        return {}
    shipped = _shipped_fields(element.user_task.form_id or "") if element.id in _shipped_steps(process.id) else ()
    return {name: value for name, value in given.items() if name not in shipped}


@cache
def _shipped_steps(process_id: str) -> frozenset[str]:
    return frozenset(end for source, target, _when in definitions.flows_of(process_id) for end in (source, target))


@lru_cache(maxsize=256)
def _shipped_fields(form_id: str) -> frozenset[str]:
    return frozenset(name.partition(".")[0] for name in answers_in(json.loads(definitions.form(form_id) or b"{}")))
