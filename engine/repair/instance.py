"""An instance during a repair. A reopened task or timer can keep the timing of an earlier one.

A repair is an administrator's manual change, such as moving a token. Each reopened task or timer needs a `TimeChoice`:
keep the earlier due time, restart from now, or rebase (count again from the earlier start). There is no default, so a
missing choice is an obstacle.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.as_of import as_of
from saanphaen.engine.interpreter.contract import Resumed, StepFailed, Wait, WaitKind
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.scheduler import RunningInstance
from saanphaen.engine.interpreter.spiffworkflow import Token
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode, TimeChoice


class Refused(Exception):
    """Expected a repair that leaves the instance valid, but a problem prevents it."""

    def __init__(self, obstacle: Obstacle) -> None:
        super().__init__(obstacle)
        self.obstacle = obstacle


@dataclass(frozen=True, slots=True)
class PreviousTiming:
    """The timing of a past or running task or timer, at an element to which a repair may return."""

    element_id: str
    wait_id: str  # Empty for a timer that has ended.
    # When the task or timer started.
    since: dt.datetime
    due_at: dt.datetime | None = None  # Unknown for a timer that has ended, so it is recalculated.
    follow_up_at: dt.datetime | None = None
    # The task's ID, or empty for a timer.
    task: str = ""
    is_open: bool = False
    has_fired: bool = False
    followed_task_id: str = ""  # For a timer that follows its task's due date, the element ID of that task.


@dataclass(frozen=True, slots=True)
class RepairTimings:
    """The previous timings of an instance, newest first, and the choices for reopened tasks and timers."""

    earlier: tuple[PreviousTiming, ...] = ()
    choices: Mapping[str, TimeChoice] = field(default_factory=dict)


class RepairedInstance(RunningInstance):
    """A running instance that applies a repair's time choices to the waits that it opens."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.obstacles: list[Obstacle] = []
        self.applied_choices: list[tuple[Wait, TimeChoice, PreviousTiming]] = []
        self.withdrawn: set[str] = set()  # The IDs of the waits that the repair has ended.
        self.has_placed_tokens = False  # Whether the repair has placed a token. If not, waits open normally.
        # The previous timing of each moved token, by its target element.
        self.moved_timings: dict[str, PreviousTiming] = {}
        self._times = RepairTimings()
        # The previous timings by element ID and iteration.
        self._earlier: dict[tuple[str, str], list[PreviousTiming]] = {}
        self._ended_timers: dict[str, tuple[PreviousTiming]] = {}  # By element ID.
        self._is_rebasing = False
        self._stuck: frozenset[str] = frozenset()

    def set_timings(self, times: RepairTimings) -> None:
        """Store the previous timings and the time choices, and note which tokens are already stuck."""
        self._times = times
        self._stuck = frozenset(self.parked)
        for timing in times.earlier:
            if timing.wait_id:
                self._earlier.setdefault((timing.element_id, _iteration_of(timing.wait_id)), []).append(timing)
            else:
                self._ended_timers[timing.element_id] = (timing,)

    @override
    def run(self, budget: int, avoid: frozenset[str] = frozenset()) -> bool:
        """Run the instance. Tokens that were already stuck may stay stuck, but no others may get stuck.

        Raises:
            Refused: A token got stuck after the repair.
            StepFailed: A token that was stuck before the repair still cannot continue.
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
        """Open a wait for a token, with the due time that the repair's time choice gives it."""
        earlier = self._find_earlier(wait) if self.has_placed_tokens and not self._is_rebasing else None
        if earlier is None:
            super().open_wait(wait, token)
            return
        element_id = earlier.followed_task_id or wait.element_id
        choice = self._times.choices.get(element_id)
        if choice is None:
            self.obstacles.append(Obstacle(ObstacleCode.TIME_UNDECIDED, element_id))
        else:
            self.applied_choices.append((wait, choice, earlier))
        if choice in (None, TimeChoice.RESTART):
            super().open_wait(wait, token)
        elif wait.kind is WaitKind.USER_TASK:
            self._open_task(wait, token, earlier, keep_due_time=choice is TimeChoice.KEEP)
        else:
            self._open_timer(wait, token, earlier, keep_due_time=choice is TimeChoice.KEEP)

    def _find_earlier(self, wait: Wait) -> PreviousTiming | None:
        """Return the previous timing that a new wait can continue. A wait that is still open is never used."""
        if wait.kind is WaitKind.TIMER:
            timers = (
                *self._earlier.get((wait.element_id, _iteration_of(wait.id)), ()),
                *self._ended_timers.get(wait.element_id, ()),
            )
            return next((timing for timing in timers if self._is_over(timing)), None)
        if wait.kind is not WaitKind.USER_TASK:
            return None
        tasks = self._earlier.get((wait.element_id, _iteration_of(wait.id)), [])
        previous = next((timing for timing in tasks if self._is_over(timing)), None)
        if previous is not None:
            tasks.remove(previous)  # Only one new task can continue a timing.
        else:
            previous = self.moved_timings.pop(wait.element_id, None)
        has_time = previous is not None and any((previous.due_at, wait.due_date, wait.follow_up_date))
        return previous if has_time else None

    def _is_over(self, earlier: PreviousTiming) -> bool:
        return not earlier.is_open or earlier.wait_id in self.withdrawn

    def _open_task(self, wait: Wait, token: Token, earlier: PreviousTiming, *, keep_due_time: bool) -> None:
        if keep_due_time:
            resumed = Resumed(earlier.task, earlier.since, (earlier.due_at, earlier.follow_up_at))
        else:
            resumed = Resumed(earlier.task, earlier.since)
            with as_of(self, earlier.since):
                wait = token.task_spec.wait_of(token)
        super().open_wait(replace(wait, resumed=resumed), token)

    def _open_timer(self, wait: Wait, token: Token, earlier: PreviousTiming, *, keep_due_time: bool) -> None:
        spec = token.task_spec
        # `beside_scope` marks a node that listens for the start of an event sub-process.
        is_listener = spec.beside_scope or isinstance(spec, BoundaryEvent)
        if earlier.has_fired and (is_listener or token.cycle is not None):
            if token.cycle is not None or spec.element.interrupting:
                self.obstacles.append(Obstacle(ObstacleCode.HAS_FIRED, earlier.followed_task_id or wait.element_id))
            else:
                self.remove(token)  # The timer has already fired and must not fire again.
        elif earlier.followed_task_id:  # The timer follows its task's due date.
            super().open_wait(replace(wait, due_at=earlier.due_at or wait.due_at) if keep_due_time else wait, token)
        elif keep_due_time and earlier.due_at is not None and token.cycle is None:
            super().open_wait(replace(wait, due_at=earlier.due_at), token)
        else:
            token.cycle = None
            self._is_rebasing = True
            with as_of(self, earlier.since):
                spec.open(token, spec.scope_for(token), wait.token)
            self._is_rebasing = False


def _iteration_of(wait_id: str) -> str:
    """Return the iteration of a repeated step to which a wait belongs, or an empty string for other steps."""
    # A wait ID has the form `<token>.<iteration>:<firing>`, in which the last two parts are optional.
    return wait_id.partition(":")[0].partition(".")[2]
