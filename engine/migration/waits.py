"""The second half of a migration: what the new version waits for where the tokens stand now.

A time that runs follows the choice that was made for it; an unchanged one needs none.
What a diagram says as before stays as it is, also where people have changed it since; what it says otherwise is worked
out anew. Events beside a step that are new begin to be waited for; those that have happened before do not happen again.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from engine.bpmn.model import Element, EventDefinition, TimerKind, UserTaskSettings
from engine.interpreter.as_of import as_of
from engine.interpreter.contract import CloseReason, StepFailed, Wait, WaitKind, WaitOpened
from engine.interpreter.elements.event_gateway import EventGateway
from engine.interpreter.elements.event_sub_process import is_interrupted
from engine.interpreter.elements.sub_process import SubProcess
from engine.interpreter.elements.user_task import UserTask
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import DONE, LIVE, FlowNode, Token
from engine.interpreter.start import first_values, give
from engine.migration.plan import Obstacle, ObstacleCode, TimeChoice
from engine.migration.route import Route

_NO_SETTINGS: Final = UserTaskSettings()


@dataclass(frozen=True, slots=True)
class Kept:
    """A wait that goes on in the new version, under its id."""

    id: str
    kind: WaitKind
    was: str  # its element before
    now: str
    choice: TimeChoice | None = None  # what becomes of its time, where it has one
    wait: Wait | None = None  # as the new version would begin it, where that differs from before
    since: dt.datetime | None = None  # from when its time is counted


class WaitUpdate:
    """One pass over the run as one of the new version."""

    def __init__(self, instance: Instance, route: Route, before: Mapping[str, FlowNode]) -> None:
        self.obstacles: list[Obstacle] = []
        self.kept: list[Kept] = []
        self.begun: dict[str, tuple[TimeChoice, dt.datetime]] = {}  # new timers by wait: from when they are counted
        self._instance = instance
        self._route = route
        self._before = before

    def settle(self) -> bool:
        """Let everything wait as in the new version; False when something is in the way, all of which is noted."""
        instance = self._instance
        tokens = [one for root in instance.root_tokens() for one in instance.subtree(root)]
        with self._noting(instance.model.process.id):
            give(instance, first_values(instance, instance.data))
        for token in tokens:
            with self._noting(token.task_spec.element.id):
                if token.id in instance.subprocesses and isinstance(token.task_spec, SubProcess):
                    token.task_spec.make_scope(token)
                if token.wait is not None:
                    self._go_on_waiting(token, self._before[token.id])
        for token in tokens:
            self._open_beside(token)
        for workflow in instance.workflows():
            self._open_handlers(workflow)
        return not self.obstacles

    def open_tasks(self, token_ids: Iterable[str]) -> bool:
        """Open the user tasks at which these tokens arrive, so that the preview shows them and an undo cancels them."""
        for token in (self._instance.index[one] for one in token_ids):
            if isinstance(task := token.task_spec, UserTask):
                self._instance.moving.remove(token)
                with self._noting(task.element.id):
                    task.enter(token)
                    task.start(token)
        return not self.obstacles

    @contextmanager
    def _noting(self, element_id: str) -> Iterator[None]:
        """Note what the new version asks for and the run does not have."""
        try:
            yield
        except StepFailed as failure:
            origin = self._route.origins.get(element_id, "")
            self.obstacles.append(Obstacle(ObstacleCode.EXPRESSION_FAILED, origin, element_id, failure.message))

    def _refuse(self, code: ObstacleCode, now: Element) -> None:
        self.obstacles.append(Obstacle(code, self._route.origins.get(now.id, ""), now.id))

    # -- waits that are there -----------------------------------------------------------------------------------------

    def _go_on_waiting(self, token: Token, before: Any) -> None:
        spec, kind = token.task_spec, token.wait
        assert kind is not None
        kept = Kept(token.wait_id, kind, before.element.id, spec.element.id)
        if kind is WaitKind.USER_TASK:
            self._keep_task(token, before.element, kept)
        elif kind is WaitKind.TIMER:
            self._keep_timer(token, before.definition, kept)
        elif kind is WaitKind.CONDITION and before.definition.condition != spec.definition.condition:
            token.held, self._instance.to_look = None, True
        elif kind in (WaitKind.MESSAGE, WaitKind.SIGNAL) and _awaited(before.definition) != _awaited(spec.definition):
            self._instance.close_wait(token, CloseReason.CANCELLED)
            spec.open(token, spec.scope_for(token), token.id)
        else:
            self.kept.append(kept)

    def _keep_task(self, token: Token, was: Element, kept: Kept) -> None:
        now, instance = token.task_spec.element, self._instance
        settings = [element.user_task or _NO_SETTINGS for element in (was, now)]
        before, after = ((each.due_date, each.follow_up_date) for each in settings)
        has_time = self._route.due.get(token.wait_id) is not None or after not in (before, (None, None))
        choice = TimeChoice.KEEP
        if has_time:
            found = self._choice(now)
            if found is None:
                return
            choice = found
        differs = settings[0] != settings[1] or was.name != now.name
        if choice is TimeChoice.KEEP and not differs:
            self.kept.append(replace(kept, choice=choice))
            return
        since = self._route.began[token.wait_id] if choice is TimeChoice.REBASE else instance.context.now
        old_people, new_people = ((one.assignee, one.candidate_groups, one.candidate_users) for one in settings)
        with as_of(instance, since):
            wait = token.task_spec.wait_of(token, assigns=old_people != new_people)
        self.kept.append(replace(kept, choice=choice, wait=wait, since=since))

    def _keep_timer(self, token: Token, was: EventDefinition, kept: Kept) -> None:
        spec, instance = token.task_spec, self._instance
        choice: TimeChoice | None = TimeChoice.KEEP
        if spec.element.id not in self._route.follows:
            choice = self._choice(spec.element)
        if choice is TimeChoice.REBASE and token.firing and self._is_as_before(spec.element):
            choice = TimeChoice.KEEP  # counted from its beginning, it is where it is
        if choice is TimeChoice.KEEP:
            if _repeats(was) != _repeats(spec.definition):
                self._refuse(ObstacleCode.NOTHING_TO_KEEP, spec.element)
            self.kept.append(replace(kept, choice=choice))
        elif choice is TimeChoice.REBASE and token.firing:
            self._refuse(ObstacleCode.HAS_FIRED, spec.element)
        elif choice is not None:
            since = self._route.began[token.wait_id] if choice is TimeChoice.REBASE else instance.context.now
            token.cycle = None
            with as_of(instance, since):
                spec.open(token, spec.scope_for(token), token.id)
            opened = instance.effects.pop()
            assert isinstance(opened, WaitOpened)
            self.kept.append(replace(kept, choice=choice, wait=opened.wait, since=since))

    # -- waits that are new -------------------------------------------------------------------------------------------

    def _open_beside(self, token: Token) -> None:
        """Wait for events at a step, or in a race, that only the new version has."""
        spec, there = token.task_spec, {child.task_spec for child in token.children}
        if isinstance(spec, EventGateway) and token.state == LIVE:
            for flow in (flow for flow in spec.flows if flow.target not in there):
                self._open(flow.target.element, token, partial(spec.let_race, token, flow))
        if not token.entered or token.state == DONE:
            return
        for boundary in spec.boundary:
            if self._is_new(boundary, there):
                self._open(boundary.element, token, partial(boundary.listen, token))

    def _open_handlers(self, workflow: Any) -> None:
        """Wait for the event sub-processes that only the new version has, while the scope is open for them."""
        instance, host = self._instance, workflow.host
        is_closed = host is not None and (host.closing or host.task_spec.holds_choice)
        if is_closed or is_interrupted(workflow) or instance.only_handlers_left(workflow):
            return
        there = {token.task_spec for token in workflow.root_tokens()}
        for listener in workflow.spec.handlers:
            if self._is_new(listener, there):
                self._open(listener.element, host, partial(listener.begin_listening, workflow))

    def _is_new(self, listener: Any, there: set[Any]) -> bool:
        """Tell whether an event was not waited for before: one that was, and is no longer, has happened."""
        return listener.listens and listener not in there and listener.element.id not in self._route.origins

    def _open(self, element: Element, host: Token | None, begin: Callable[[], None]) -> None:
        """Begin to wait; a timer is counted from the moment that was chosen for it."""
        instance = self._instance
        since, choice = instance.context.now, None
        if any(definition.timer is not None for definition in element.events) and element.id not in self._route.follows:
            choice = self._choice(element)
            if choice is None or choice is TimeChoice.KEEP:
                if choice is TimeChoice.KEEP:
                    self._refuse(ObstacleCode.NOTHING_TO_KEEP, element)
                return
            if choice is TimeChoice.REBASE:
                began = self._beginning_of(host)
                if began is None:
                    self._refuse(ObstacleCode.BEGINNING_UNKNOWN, element)
                    return
                since = began
        known = len(instance.effects)
        with self._noting(element.id), as_of(instance, since):
            begin()
        for effect in instance.effects[known:]:
            if isinstance(effect, WaitOpened) and effect.wait.kind is WaitKind.TIMER and choice is not None:
                self.begun[effect.wait.id] = choice, since

    def _beginning_of(self, host: Token | None) -> dt.datetime | None:
        """Return when a step, or the run, began; None when it cannot be told."""
        if host is None:
            return self._route.began.get("")
        if host.wait is not None:
            return self._route.began.get(host.wait_id)
        element = self._before[host.id].element
        alike = [one for one in self._instance.index.values() if one.entered and one.task_spec is host.task_spec]
        return self._route.entered.get(element.id) if len(alike) == 1 and host.many is None else None

    # -- times --------------------------------------------------------------------------------------------------------

    def _choice(self, element: Element) -> TimeChoice | None:
        """Return what becomes of a time: unchanged it is kept; None, and an obstacle, when nobody has decided it."""
        choice = self._route.choices.get(element.id)
        if choice is None and self._is_as_before(element):
            return TimeChoice.KEEP
        if choice is None:
            self._refuse(ObstacleCode.TIME_UNDECIDED, element)
        return choice

    def _is_as_before(self, element: Element) -> bool:
        was = self._route.source.process.elements.get(self._route.origins.get(element.id, ""))
        return was is not None and _time_of(was) == _time_of(element)


def _time_of(step: Element) -> list[object]:
    """Return what a diagram says of the time of a step."""
    if step.user_task is not None:
        return [step.user_task.due_date, step.user_task.follow_up_date]
    return [*(event.timer for event in step.events if event.timer is not None), step.properties]


def _repeats(definition: EventDefinition) -> bool:
    return definition.timer is not None and definition.timer.kind is TimerKind.CYCLE


def _awaited(definition: EventDefinition) -> tuple[object, ...]:
    message = definition.message
    return definition.name, message and (message.name, message.correlation_key, message.any_until)
