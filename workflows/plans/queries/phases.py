"""Groups a plan's stages into the phases of its overview.

Side stages are omitted. These are custom steps, and a province's input to its cluster's plan.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.plans.queries.path import CLUSTER_INPUTS_STAGE, StageState, StageView
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES
from saanphaen.workflows.plans.states import PlanLevel
from saanphaen.workflows.processes.stages.marks import overview_code

_PRECEDENCE: Final = (
    StageState.REJECTED,
    StageState.CURRENT,
    StageState.LEFT_OUT,
    StageState.UPCOMING,
    StageState.DONE,
    StageState.SKIPPED,
)


@dataclass(frozen=True, slots=True)
class Phase:
    """One or more stages. `date` is when they were finished, or else when they are due."""

    code: str
    name: str
    state: StageState
    date: dt.datetime | None


def phases_of(stages: Sequence[StageView], level: str, current: str) -> list[Phase]:
    """Return the phases. A step that an office has added is a phase while it is the `current` stage."""
    groups: dict[str, list[StageView]] = {}
    for stage in stages:
        is_side = stage.code not in STAGE_NAMES or (stage.code == CLUSTER_INPUTS_STAGE and level == PlanLevel.PROVINCE)
        if stage.code == current or not is_side:
            groups.setdefault(overview_code(stage.code), []).append(stage)
    return [_phase(code, group) for code, group in groups.items()]


def _phase(code: str, stages: Sequence[StageView]) -> Phase:
    state = min((stage.state for stage in stages), key=_PRECEDENCE.index)
    dates = []
    if state is StageState.DONE:
        dates = [stage.finished_at for stage in stages]
    elif state is StageState.UPCOMING:
        # A repeated stage has a valid due date only if the body that returned the plan set one.
        dates = [stage.due for stage in stages if stage.set_by or not stage.comes_again]
    return Phase(code, stages[-1].name, state, max(filter(None, dates), default=None))
