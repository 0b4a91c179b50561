"""What has happened with a task's run, in words; what began or ended side by side for many offices is one line."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Final

from engine import SYSTEM, HistoryEntry
from web import labels
from web.composition import Reading, directory
from web.holders import NAMED, told_positions
from workflows.organization.directory import split_capacity

ENTRIES: Final = 300


@dataclass(frozen=True, slots=True)
class HistoryLine:
    """One act of the history, in words."""

    at: dt.datetime
    text: str
    who: str
    outcome: str
    comment: str
    offices: Sequence[str]  # all that it is about, where it names only the first
    alike: str  # with the lines that repeat it


@dataclass(frozen=True, slots=True)
class History:
    """The last lines of a run, the latest first; `is_cut` where there are earlier ones."""

    lines: Sequence[HistoryLine]
    is_cut: bool


def read_history(read: Reading, instance_id: str, names: Mapping[str, str]) -> History:
    """Return the last lines of a run; `names` are those of its steps."""
    entries = read.history.latest(instance_id, limit=ENTRIES + 1, kinds=tuple(labels.HISTORY_KINDS))
    shown = entries[:ENTRIES]
    together = [list(group) for _same, group in groupby(shown, key=_alike)]
    known = directory().names_then(read.session, sorted({entry.actor for entry in shown}))
    asked = {str(entry.details["task"]) for entry in shown if "task" in entry.details}
    offered = {task.id: task.candidate_groups for task in read.tasks.named(asked).values()}
    titles = directory().group_titles(read.session, {group for groups in offered.values() for group in groups})
    capacities = {one: directory().capacity_title(read.session, one) for one in {entry.capacity for entry in shown}}
    lines = []
    for group in together:
        entry = group[0]
        tasks = [str(one.details.get("task")) for one in reversed(group)]
        positions = list(dict.fromkeys(position for task in tasks for position in offered.get(task, ())))
        if split_capacity(entry.capacity)[0] in positions:
            positions = []  # it stands beside who has acted
        step = names.get(entry.element_id or "", "")
        about = [step, ", ".join(told_positions(positions, titles))]
        who = [known.at(entry.actor, entry.at), capacities[entry.capacity]]
        outcome = labels.outcome_word(entry.details)
        comment = str(entry.details.get("reason" if entry.kind == "task_cancelled" else "comment") or "")
        lines.append(
            HistoryLine(
                at=entry.at,
                text=": ".join(
                    filter(None, [labels.history_words(entry.kind, entry.actor), " · ".join(filter(None, about))])
                ),
                who=" · ".join(filter(None, who)),
                outcome=outcome,
                comment=comment,
                offices=[titles[position] for position in positions] if len(positions) > NAMED else (),
                alike="" if outcome or comment or entry.actor == SYSTEM.id else step,
            )
        )
    return History(lines, len(entries) > ENTRIES)


def _alike(entry: HistoryEntry) -> tuple[object, ...]:
    """Return what entries of one line have in common; what a person has done is a line of its own."""
    if entry.actor != SYSTEM.id or "task" not in entry.details:
        return (entry.seq,)
    return (entry.kind, entry.element_id, entry.details.get("outcome"), entry.details.get("comment"))
