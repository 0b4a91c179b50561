"""A run while it is repaired: what begins anew in it goes on with the time of an earlier one, where that is chosen.

No time that begins anew is decided silently: one for which nobody has chosen is an obstacle.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from typing_extensions import override

from engine.interpreter.as_of import as_of
from engine.interpreter.contract import Resumed, StepFailed, Wait, WaitKind
from engine.interpreter.elements.boundary_event import BoundaryEvent
from engine.interpreter.scheduler import RunningInstance
from engine.interpreter.spiffworkflow import Token
from engine.migration.plan import Obstacle, ObstacleCode, TimeChoice


class Refused(Exception):
    """Expected a repair after which the run is sound, but something is in the way."""

    def __init__(self, obstacle: Obstacle) -> None:
        super().__init__(obstacle)
        self.obstacle = obstacle


@dataclass(frozen=True, slots=True)
class Earlier:
    """A time that has run, or runs, at an element to which a repair may bring the run again."""

    element_id: str
    wait_id: str  # empty for a timer that is over
    since: dt.datetime
    due_at: dt.datetime | None = None  # of a timer that is over it is not known: it is counted anew
    follow_up_at: dt.datetime | None = None
    task: str = ""
    is_open: bool = False
    has_fired: bool = False
    decided_at: str = ""  # of a timer that stands for the due date of its task: that one's element


@dataclass(frozen=True, slots=True)
class Times:
    """All that is known of the times of a run, the latest first, and what was chosen for those that begin anew."""

    earlier: tuple[Earlier, ...] = ()
    choices: Mapping[str, TimeChoice] = field(default_factory=dict)


class RepairedInstance(RunningInstance):
    """A process instance in the step that repairs it."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.obstacles: list[Obstacle] = []
        self.decided: list[tuple[Wait, TimeChoice, Earlier]] = []
        self.withdrawn: set[str] = set()  # waits that the repair has ended
        self.begins_anew = False  # whether tokens were put somewhere; else the run goes on as any does
        self.instead: dict[str, Earlier] = {}  # by element to which a token was moved: the time that it had before
        self._times = Times()
        self._earlier: dict[tuple[str, str], list[Earlier]] = {}
        self._over: dict[str, tuple[Earlier]] = {}  # timers that run no longer
        self._counts = False
        self._stuck: frozenset[str] = frozenset()

    def take_times(self, times: Times) -> None:
        """Note what has run before, and what was chosen."""
        self._times = times
        self._stuck = frozenset(self.parked)
        for one in times.earlier:
            if one.wait_id:
                self._earlier.setdefault((one.element_id, _place_of(one.wait_id)), []).append(one)
            else:
                self._over[one.element_id] = (one,)

    @override
    def run(self, budget: int, avoid: frozenset[str] = frozenset()) -> bool:
        """Run on; what was stuck before may stay so, but the repair must not end in something that is.

        Raises:
            Refused: An element cannot go on.
            StepFailed: One at which the run was stuck before cannot go on yet.
        """
        try:
            return super().run(budget, avoid)
        except StepFailed as failure:
            if failure.token in self._stuck:
                raise
            code = ObstacleCode.DEAD_JOIN if failure.code == "dead_join" else ObstacleCode.EXPRESSION_FAILED
            raise Refused(Obstacle(code, failure.element_id, message=failure.message)) from failure

    # -- times --------------------------------------------------------------------------------------------------------

    @override
    def open_wait(self, wait: Wait, token: Token) -> None:
        """Note that a token waits, until when it was chosen that it does."""
        earlier = self._find_earlier(wait) if self.begins_anew and not self._counts else None
        if earlier is None:
            super().open_wait(wait, token)
            return
        element_id = earlier.decided_at or wait.element_id
        choice = self._times.choices.get(element_id)
        if choice is None:
            self.obstacles.append(Obstacle(ObstacleCode.TIME_UNDECIDED, element_id))
        else:
            self.decided.append((wait, choice, earlier))
        if choice in (None, TimeChoice.RESTART):
            super().open_wait(wait, token)
        elif wait.kind is WaitKind.USER_TASK:
            self._open_task(wait, token, earlier, keeps=choice is TimeChoice.KEEP)
        else:
            self._open_timer(wait, token, earlier, keeps=choice is TimeChoice.KEEP)

    def _find_earlier(self, wait: Wait) -> Earlier | None:
        """Return the time that began before where one begins now; none that goes on elsewhere."""
        if wait.kind is WaitKind.TIMER:
            known = (
                *self._earlier.get((wait.element_id, _place_of(wait.id)), ()),
                *self._over.get(wait.element_id, ()),
            )
            return next((one for one in known if self._is_over(one)), None)
        if wait.kind is not WaitKind.USER_TASK:
            return None
        tasks = self._earlier.get((wait.element_id, _place_of(wait.id)), [])
        found = next((one for one in tasks if self._is_over(one)), None)
        if found is not None:
            tasks.remove(found)  # two tasks do not go on with the time of one
        else:
            found = self.instead.pop(wait.element_id, None)
        has_time = found is not None and any((found.due_at, wait.due_date, wait.follow_up_date))
        return found if has_time else None

    def _is_over(self, earlier: Earlier) -> bool:
        return not earlier.is_open or earlier.wait_id in self.withdrawn

    def _open_task(self, wait: Wait, token: Token, earlier: Earlier, *, keeps: bool) -> None:
        if keeps:
            resumed = Resumed(earlier.task, earlier.since, (earlier.due_at, earlier.follow_up_at))
        else:
            resumed = Resumed(earlier.task, earlier.since)
            with as_of(self, earlier.since):
                wait = token.task_spec.wait_of(token)
        super().open_wait(replace(wait, resumed=resumed), token)

    def _open_timer(self, wait: Wait, token: Token, earlier: Earlier, *, keeps: bool) -> None:
        spec = token.task_spec
        is_beside = spec.beside_scope or isinstance(spec, BoundaryEvent)
        if earlier.has_fired and (is_beside or token.cycle is not None):
            if token.cycle is not None or spec.element.interrupting:
                self.obstacles.append(Obstacle(ObstacleCode.HAS_FIRED, earlier.decided_at or wait.element_id))
            else:
                self.remove(token)  # it has come, and does not come twice
        elif earlier.decided_at:  # with its task
            super().open_wait(replace(wait, due_at=earlier.due_at or wait.due_at) if keeps else wait, token)
        elif keeps and earlier.due_at is not None and token.cycle is None:
            super().open_wait(replace(wait, due_at=earlier.due_at), token)
        else:
            token.cycle, self._counts = None, True
            with as_of(self, earlier.since):
                spec.open(token, spec.scope_for(token), wait.token)
            self._counts = False


def _place_of(wait_id: str) -> str:
    """Return which of several runs of a step a wait belongs to; nothing where there is one."""
    return wait_id.partition(":")[0].partition(".")[2]
