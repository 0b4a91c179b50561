"""Steps of a plan that were done and taken back: the plan's own register knows only how they stand now."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from flask_babel import gettext as _

from engine import HistoryEntry
from web.plans.history import Happening
from workflows.plans.values import text

DONE: Final = "task_completed"
REOPENED: Final = "task_reopened"


def taken_back(lines: Iterable[HistoryEntry], names: Mapping[str, str]) -> list[Happening]:
    """Return each time that a named task was done in vain, and its taking back with the reason; the latest first."""
    return list(_in_order(lines, names))[::-1]


def _in_order(lines: Iterable[HistoryEntry], names: Mapping[str, str]) -> Iterator[Happening]:
    done: dict[str, HistoryEntry] = {}
    for line in lines:
        task = text(line.details, "task")
        if line.kind == DONE:
            done[task] = line
        elif line.kind == REOPENED and task in names and (first := done.pop(task, None)) is not None:
            yield Happening(at=first.at, icon="check-lg", text=names[task], actor=first.actor, capacity=first.capacity)
            yield Happening(
                at=line.at,
                icon="arrow-return-left",
                text=str(_("Reopened or withdrawn: %(step)s", step=names[task])),
                actor=line.actor,
                capacity=line.capacity,
                comment=text(line.details, "reason"),
                weighty=True,
            )
