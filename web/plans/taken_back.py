"""Steps of a plan that were done and taken back: the plan's own register knows only how they stand now."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from flask_babel import gettext as _

from engine import HistoryEntry
from web.core.composition import Reading
from web.core.history_lines import read_lines
from web.plans.history import Happening
from workflows.plans.queries import PlanPage
from workflows.plans.values import text

_DONE: Final = "task_completed"
_REOPENED: Final = "task_reopened"


def taken_back(read: Reading, page: PlanPage) -> list[Happening]:
    """Return each time that a step was done in vain, and its taking back with the reason; of a run the latest first."""
    runs = {str(one) for one in (page.summary.instance_id, *(one.instance_id for one in page.consultations)) if one}
    names = {step.task_id: step.name for step in page.steps}
    touched = read.history.latest_of(runs, kinds=(_REOPENED,))
    return [one for run in sorted(touched) for one in _of_run(read, run, names)][::-1]


def _of_run(read: Reading, run: str, names: dict[str, str]) -> Iterator[Happening]:
    done: dict[str, HistoryEntry] = {}
    for line in read_lines(read, run, (_DONE, _REOPENED)):
        task = text(line.details, "task")
        if line.kind == _DONE:
            done[task] = line
        elif task in names and (first := done.pop(task, None)) is not None:
            yield Happening(at=first.at, icon="check-lg", text=names[task], actor=first.actor, capacity=first.capacity)
            yield Happening(
                at=line.at,
                icon="arrow-return-left",
                text=str(_("Taken back: %(step)s", step=names[task])),
                actor=line.actor,
                capacity=line.capacity,
                comment=text(line.details, "reason"),
                weighty=True,
            )
