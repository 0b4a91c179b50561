"""What an office has added to a shipped process: steps of its own, and fields in the shipped forms."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from functools import cache, lru_cache
from itertools import takewhile

from engine import HistoryEntry, Process, Task
from workflows import definitions
from workflows.deploy_rules.lost_results import answers_in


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
