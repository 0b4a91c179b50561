"""What has happened with a task's run, in words; what began or ended side by side for many offices is one line."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Final

from engine import SYSTEM, HistoryEntry
from web import labels
from web.composition import Reading, directory
from web.holders import told_positions

LINES: Final = 60
ENTRIES: Final = 300  # of which so many lines are made


@dataclass(frozen=True, slots=True)
class HistoryLine:
    """One act of the history, in words."""

    at: dt.datetime
    text: str
    who: str
    outcome: str
    comment: str


def read_history(read: Reading, instance_id: str, names: Mapping[str, str]) -> list[HistoryLine]:
    """Return the last lines of a run, the latest first; `names` are those of its steps."""
    entries = read.history.latest(instance_id, limit=ENTRIES, kinds=tuple(labels.HISTORY_KINDS))
    together = [list(group) for _same, group in groupby(entries, key=_alike)][:LINES]
    shown = [entry for group in together for entry in group]
    known = directory().names_then(read.session, sorted({entry.actor for entry in shown}))
    asked = {str(entry.details["task"]) for entry in shown if entry.actor == SYSTEM.id and "task" in entry.details}
    offered = {task.id: task.candidate_groups for task in read.tasks.named(asked).values()}
    titles = directory().group_titles(read.session, {group for groups in offered.values() for group in groups})
    lines = []
    for group in together:
        entry = group[0]
        tasks = [str(one.details.get("task")) for one in reversed(group)]
        positions = list(dict.fromkeys(position for task in tasks for position in offered.get(task, ())))
        about = [names.get(entry.element_id or "", ""), ", ".join(told_positions(positions, titles))]
        who = [known.at(entry.actor, entry.at), directory().capacity_title(read.session, entry.capacity)]
        lines.append(
            HistoryLine(
                at=entry.at,
                text=": ".join(
                    filter(None, [labels.history_words(entry.kind, entry.actor), " · ".join(filter(None, about))])
                ),
                who=" · ".join(filter(None, who)),
                outcome=labels.outcome_word(entry.details),
                comment=str(entry.details.get("reason" if entry.kind == "task_cancelled" else "comment") or ""),
            )
        )
    return lines


def _alike(entry: HistoryEntry) -> tuple[object, ...]:
    """Return what entries of one line have in common; what a person has done is a line of its own."""
    if entry.actor != SYSTEM.id or "task" not in entry.details:
        return (entry.seq,)
    return (entry.kind, entry.element_id, entry.details.get("outcome"), entry.details.get("comment"))
