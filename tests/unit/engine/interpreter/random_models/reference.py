"""A reference implementation of BPMN semantics for block-structured models, independent of the engine.

A token is a call that goes on; a group counts the tokens that can still come to its end: a scope (process or
sub-process), or a branch of an inclusive gateway.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping
from typing import Any

from tests.unit.engine.interpreter.random_models.blocks import (
    Again,
    Block,
    Boundary,
    Catch,
    Choice,
    Choices,
    Crowd,
    Handler,
    Jump,
    Leave,
    Loop,
    Many,
    Quorum,
    Race,
    Rounds,
    Script,
    Sequence,
    Some,
    Spread,
    Sub,
    Task,
    Together,
)
from tests.unit.engine.interpreter.random_models.choosing import Choosing
from tests.unit.engine.interpreter.random_models.event_waits import Awaited, begin_with, race
from tests.unit.engine.interpreter.random_models.reference_state import Activity, Frame, GoOn, Group, Scope, Wait
from tests.unit.engine.interpreter.random_models.repetition import Repetition, Rerun


class Reference:
    """A run of a block model, which one of several events may begin."""

    def __init__(self, body: Sequence, variables: Mapping[str, Any], first: int = 0) -> None:
        self.visits: Counter[str] = Counter()
        self.ended = False
        self.waits: list[Wait] = []
        self.choosing: list[Choosing] = []  # all that ever began
        self._first = first
        self.frame = Frame(dict(variables))
        self._arrived: dict[tuple[Scope, str], Counter[int]] = defaultdict(Counter)
        scope = Scope(self.frame)
        group = Group(scope, self._end)
        if not (body.blocks and isinstance(body.blocks[0], Race) and body.blocks[0].opens):
            self.visit("start")
        self.follow(body, group, self._ending("end", group))

    @property
    def choices(self) -> list[Choosing]:
        """The ad-hoc sub-processes that run."""
        return [one for one in self.choosing if one.activity.alive]

    def _end(self) -> None:
        self.ended = True

    def visit(self, element: str) -> None:
        self.visits[element] += 1

    def _ending(self, element: str, group: Group) -> GoOn:
        def end() -> None:
            self.visit(element)
            group.vanish()

        return end

    def passing(self, element: str, go_on: GoOn) -> GoOn:
        def passes() -> None:
            self.visit(element)
            go_on()

        return passes

    # -- blocks -------------------------------------------------------------------------------------------------------

    def follow(self, block: Block, group: Group, go_on: GoOn) -> None:
        frame = group.scope.frame
        match block:
            case Sequence():
                self._one_after_the_other(block.blocks, group, go_on)
            case Script():
                self.visit(block.id)
                frame.write(f"n_{block.id}", frame.get(f"n_{block.id}") + 1)
                go_on()
            case Leave():
                self.visit(block.id)
                (self._ending(f"{block.id}_end", group) if frame.get(block.flag) else go_on)()
            case Choice():
                self.visit(block.id)
                chosen = next(branch for flag, branch in _by_flag(block.branches) if flag is None or frame.get(flag))
                self.follow(chosen, group, self.passing(f"{block.id}_join", go_on))
            case Loop():
                self._loop(block, group, go_on)
            case Rounds():
                inner = (f"{block.id}_start", f"{block.id}_end", block.id)
                self.visits.update(inner)
                self.visits.update({f"{block.id}_{name}": block.times for name in ("in", "count", "more")})
                go_on()
            case Together() | Spread():
                self._split(block.id, group, lambda: self._fork(block, group, go_on), waits=_splits_by_task(block))
            case Some():
                self._split(block.id, group, lambda: self._choose_some(block, group, go_on), waits=block.by_task)
            case Quorum():
                self._split(block.id, group, lambda: self._gather(block, group, go_on), waits=False)
            case Jump():
                self.visits.update((f"{block.id}_from", f"{block.id}_to"))
                go_on()
            case Crowd():
                self._crowd(block, group, go_on)
            case Race():
                if block.opens:
                    begin_with(self, block, self._first, group, go_on)
                else:
                    self._split(block.id, group, lambda: race(self, block, group, go_on), waits=False)
            case Catch() | Task() | Sub() | Choices():
                self._activity(block, group, go_on)

    def _one_after_the_other(self, blocks: tuple[Block, ...], group: Group, go_on: GoOn) -> None:
        if not blocks:
            go_on()
        else:
            self.follow(blocks[0], group, lambda: self._one_after_the_other(blocks[1:], group, go_on))

    def _loop(self, block: Loop, group: Group, go_on: GoOn) -> None:
        def check() -> None:
            self.visit(block.id)
            if group.scope.frame.get(block.again):
                self._loop(block, group, go_on)
            else:
                go_on()

        self.visit(f"{block.id}_in")
        self.follow(block.body, group, check)

    def _split(self, element: str, group: Group, go_on: GoOn, *, waits: bool) -> None:
        self.visit(element)
        if waits:
            self._open(Activity(group.scope), Task(element), group.scope.frame, group.scope.path, go_on)
        else:
            go_on()

    def _fork(self, block: Together | Spread, group: Group, go_on: GoOn) -> None:
        group.add(len(block.branches) - 1)
        for number, branch in enumerate(block.branches):
            meeting = self._meeting if isinstance(block, Together) else self._passing_on
            self.follow(branch, group, meeting(block, number, group, go_on))

    def _passing_on(self, block: Spread, _number: int, group: Group, go_on: GoOn) -> GoOn:
        return self.passing(f"{block.id}_meet", lambda: self.follow(block.tail, group, go_on))

    def _meeting(self, block: Together, number: int, group: Group, go_on: GoOn) -> GoOn:
        arrived = self._arrived[group.scope, block.id]

        def meet() -> None:
            arrived[number] += 1
            if all(arrived[one] for one in range(len(block.branches))):
                arrived.subtract(range(len(block.branches)))
                group.add(1 - len(block.branches))
                self.visit(f"{block.id}_join")
                go_on()

        return meet

    def _gather(self, block: Quorum, group: Group, go_on: GoOn) -> None:
        """Go on as one when enough have come; who comes later ends here."""
        arrived = 0

        def arrive() -> None:
            nonlocal arrived
            arrived += 1
            if arrived == block.enough:
                group.add(1 - arrived)
                self.visit(f"{block.id}_join")
                self.follow(block.tail, group, go_on)
            elif arrived > block.enough:
                group.vanish()

        group.add(len(block.branches) - 1)
        for branch in block.branches:
            self.follow(branch, group, arrive)

    def _choose_some(self, block: Some, group: Group, go_on: GoOn) -> None:
        frame = group.scope.frame
        chosen = [branch for flag, branch in block.branches if flag is not None and frame.get(flag)]
        chosen = chosen or [branch for flag, branch in block.branches if flag is None]
        arrived = 0

        def check() -> None:
            if arrived and not any(lane.tokens for lane in lanes):
                group.add(1 - arrived)
                self.visit(f"{block.id}_join")
                go_on()

        def arrive(lane: Group) -> None:
            nonlocal arrived
            arrived += 1
            lane.tokens -= 1
            check()

        lanes = [Group(group.scope, check, group) for _ in chosen]
        group.add(len(chosen) - 1)
        for lane, branch in zip(lanes, chosen, strict=True):
            self.follow(branch, lane, lambda lane=lane: arrive(lane))

    def _crowd(self, block: Crowd, group: Group, go_on: GoOn) -> None:
        arrived = self._arrived[group.scope, block.id]

        def arrive() -> None:
            arrived[0] += 1
            if arrived[0] == block.size:
                arrived[0] = 0
                group.add(1 - block.size)
                self._split(f"{block.id}_all", group, go_on, waits=True)

        self.visit(block.id)
        group.add(block.size - 1)
        for _ in range(block.size):
            self.follow(block.path, group, arrive)

    # -- activities ---------------------------------------------------------------------------------------------------

    def _activity(self, block: Catch | Task | Sub | Choices, group: Group, go_on: GoOn) -> None:
        scope, activity = group.scope, Activity(group.scope)
        scope.live.append(activity)
        self.visit(block.id)
        boundaries = () if isinstance(block, Catch) else block.boundaries
        leaves = self.passing(f"{block.id}_out", go_on) if any(one.merges for one in boundaries) else go_on
        for boundary in boundaries:
            self._listen(boundary, activity, group, leaves)
        if isinstance(block, Choices):
            self.choosing.append(Choosing(self, block, activity, leaves))
            self.choosing[-1].begin(block.active)
        elif isinstance(block, Catch) or block.many is None:
            self.body(block, activity, Frame({}, scope.frame), scope.path, leaves)
        elif isinstance(block.many, Again):
            Rerun(self, block, activity, leaves).begin()
        else:
            Repetition(self, block, activity, leaves).begin()

    def body(
        self, block: Catch | Task | Sub, activity: Activity, frame: Frame, path: tuple[int, ...], go_on: GoOn
    ) -> None:
        if not isinstance(block, Sub):
            self._open(activity, block, frame, path, go_on)
            return
        outside = dict.fromkeys(block.shadows)
        frame.values.update({flag: not frame.get(flag) for flag in outside})
        inside = Scope(frame, path)
        activity.inside.append(inside)

        def is_over() -> None:
            if block.tells is not None:
                frame.write(f"got_{block.id}", frame.get(block.tells))
            self.finish(activity, go_on)

        group = Group(inside, is_over)
        listeners = [self._wait_beside(handler, inside, group) for handler in block.handlers]
        flow = Group(inside, lambda: self._stop_listening(listeners), group, is_flow=True)
        self.visit(f"{block.id}_start")
        self.follow(block.body, flow, self._ending(f"{block.id}_end", flow))

    def _stop_listening(self, listeners: list[Activity]) -> None:
        """No event sub-process begins when the scope's own flow has ended."""
        for listener in listeners:
            self.cancel(listener)

    def _wait_beside(self, handler: Handler, scope: Scope, group: Group) -> Activity:
        """Start the handler inside the scope when its event comes; an interrupting one takes the place of all there."""
        listener = Activity(scope)
        scope.live.append(listener)

        def happen(values: Mapping[str, Any]) -> None:
            if handler.interrupting:
                for one in list(scope.live):
                    self.cancel(one)
                group.tokens = 1
            else:
                group.add(1)
            run = f"v_{handler.event}"
            frame = Frame({run: None}, scope.frame)
            for name, value in values.items():
                frame.write(name, value)
            activity = Activity(scope)
            inside = Scope(frame, (*scope.path, frame.values[run]))
            activity.inside.append(inside)
            scope.live.append(activity)
            within = Group(inside, lambda: self.finish(activity, group.vanish))
            self.visits.update((handler.id, handler.event))
            self.follow(handler.path, within, self._ending(f"{handler.id}_end", within))

        event = (handler.event, handler.kind)
        Awaited(self, listener, event, scope.path, happen, stays=not handler.interrupting)
        return listener

    def wait_for(self, event: tuple[str, str], group: Group, go_on: GoOn) -> None:
        """Wait for an event in the flow."""
        activity = Activity(group.scope)
        group.scope.live.append(activity)
        self._open(activity, Catch(*event), group.scope.frame, group.scope.path, go_on)

    def _open(self, activity: Activity, block: Catch | Task, frame: Frame, path: tuple[int, ...], go_on: GoOn) -> None:
        if activity not in activity.scope.live:
            activity.scope.live.append(activity)
        turns = block.turns if isinstance(block, Task) else None
        seen = frame.get(turns) if turns is not None else None

        def happen(values: Mapping[str, Any]) -> None:
            told = values if turns is None else {turns: not seen, f"got_{block.id}": values[f"v_{block.id}"]}
            for name, value in told.items():
                frame.write(name, value)
            if isinstance(block, Task) and isinstance(block.many, Many):  # its collection reads what it has brought
                frame.values.update({name: value for name, value in values.items() if name not in told})
            self.finish(activity, go_on)

        if isinstance(block, Catch):
            Awaited(self, activity, (block.id, block.kind), path, happen, aside=False)
        else:
            self.add(activity, Wait(block.id, path, False, happen))

    def _listen(self, boundary: Boundary, host: Activity, group: Group, leaves: GoOn) -> None:
        def happen(values: Mapping[str, Any]) -> None:
            for name, value in values.items():
                group.scope.frame.write(name, value)
            self.visit(boundary.id)
            lanes, whole = group.lanes()
            if boundary.interrupting:
                self.cancel(host)
                if boundary.merges:
                    self.follow(boundary.path, group, leaves)
                    return
                for lane in lanes:  # from here no way leads to their ends
                    lane.tokens -= 1
                for lane in [one for one in lanes if one.tokens == 0]:
                    lane.emptied()
            else:
                whole.add(1)
            self.follow(boundary.path, whole, self._ending(f"{boundary.id}_end", whole))

        event = (boundary.id, boundary.kind)
        Awaited(self, host, event, group.scope.path, happen, stays=not boundary.interrupting)

    def add(self, activity: Activity, wait: Wait) -> None:
        activity.waits.append(wait)
        self.waits.append(wait)

    def remove(self, activity: Activity, wait: Wait) -> None:
        activity.waits.remove(wait)
        self.waits.remove(wait)

    def finish(self, activity: Activity, go_on: GoOn) -> None:
        self.cancel(activity)
        go_on()

    def cancel(self, activity: Activity) -> None:
        activity.alive = False
        for wait in list(activity.waits):
            self.remove(activity, wait)
        for inside in activity.inside:
            for one in list(inside.live):
                self.cancel(one)
        for body in activity.bodies:
            self.cancel(body)
        if activity in activity.scope.live:
            activity.scope.live.remove(activity)


def _by_flag(branches: tuple[tuple[str | None, Sequence], ...]) -> list[tuple[str | None, Sequence]]:
    """The default comes last, wherever it stands."""
    return sorted(branches, key=lambda branch: branch[0] is None)


def _splits_by_task(block: Together | Spread) -> bool:
    return isinstance(block, Spread) or block.by_task
