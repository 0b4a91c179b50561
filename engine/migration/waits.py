"""The second phase of a migration, which updates the tokens' waits to match the new version.

A wait is what a token waits for, such as a task, timer or message. `route` has both versions and their mapping, and
`route.origins` gives each element's old ID. A `spec` (a token's `task_spec`) is an element's executable node.

A running timer or due date follows its `TimeChoice`, and an unchanged one needs no choice. Settings that are the same
in both diagrams keep their current values, even if users have edited them. Changed settings are recalculated. The
instance starts listening for new events, but events that have already fired do not fire again.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, EventDefinition, TimerKind, UserTaskSettings
from saanphaen.engine.interpreter.as_of import as_of
from saanphaen.engine.interpreter.contract import CloseReason, StepFailed, Wait, WaitKind, WaitOpened
from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.event_sub_process import is_interrupted
from saanphaen.engine.interpreter.elements.sub_process import SubProcess
from saanphaen.engine.interpreter.elements.user_task import UserTask
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import DONE, STARTED, FlowNode, Token
from saanphaen.engine.interpreter.start import evaluate_data_objects, set_initial_variables
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode, TimeChoice
from saanphaen.engine.migration.route import Route

_NO_SETTINGS: Final = UserTaskSettings()


@dataclass(frozen=True, slots=True)
class RetainedWait:
    """A wait that continues in the new version with the same ID."""

    id: str
    kind: WaitKind
    old_element_id: str
    now: str
    choice: TimeChoice | None = None  # How its timer or due date is treated, if it has one.
    wait: Wait | None = None  # The wait as the new version would open it, if that differs.
    since: dt.datetime | None = None  # The time from which its timer or due date is counted.


class WaitUpdate:
    """Updates the waits of an instance that has been reloaded in the new version."""

    def __init__(self, instance: Instance, route: Route, old_nodes: Mapping[str, FlowNode]) -> None:
        self.obstacles: list[Obstacle] = []
        self.retained_waits: list[RetainedWait] = []
        # The time choice and start of each new timer, by wait ID.
        self.new_timers: dict[str, tuple[TimeChoice, dt.datetime]] = {}
        self._instance = instance
        self._route = route
        self._old_nodes = old_nodes

    def update_waits(self) -> bool:
        """Update all waits for the new version. Record any obstacles, and return whether there were none."""
        instance = self._instance
        tokens = [token for root in instance.root_tokens() for token in instance.subtree(root)]
        with self._recording_failures(instance.model.process.id):
            set_initial_variables(instance, evaluate_data_objects(instance, instance.data))
        for token in tokens:
            with self._recording_failures(token.task_spec.element.id):
                if token.id in instance.subprocesses and isinstance(token.task_spec, SubProcess):
                    token.task_spec.make_scope(token)
                if token.wait is not None:
                    self._update_wait(token, self._old_nodes[token.id])
        for token in tokens:
            self._open_new_listeners(token)
        for workflow in instance.workflows():
            self._open_handlers(workflow)
        return not self.obstacles

    def open_tasks(self, token_ids: Iterable[str]) -> bool:
        """Open the user tasks at which these tokens arrive, so that the preview shows them and an undo cancels them."""
        for token in (self._instance.index[token_id] for token_id in token_ids):
            if isinstance(task := token.task_spec, UserTask):
                self._instance.moving.remove(token)
                with self._recording_failures(task.element.id):
                    task.enter(token)
                    task.start(token)
        return not self.obstacles

    @contextmanager
    def _recording_failures(self, element_id: str) -> Iterator[None]:
        """Record a failed expression of the new version as an obstacle instead of raising it."""
        try:
            yield
        except StepFailed as failure:
            origin = self._route.origins.get(element_id, "")
            self.obstacles.append(Obstacle(ObstacleCode.EXPRESSION_FAILED, origin, element_id, failure.message))

    def _add_obstacle(self, code: ObstacleCode, element: Element) -> None:
        self.obstacles.append(Obstacle(code, self._route.origins.get(element.id, ""), element.id))

    # -- existing waits ----------------------------------------------------------------------------------------------

    def _update_wait(self, token: Token, old_spec: Any) -> None:
        """Keep a token's wait, or renew it if its condition, message or signal has changed.

        A call that has no child yet is always renewed, so that its child gets the instance's current variables.
        """
        spec = token.task_spec
        kind = token.wait
        assert kind is not None
        retained = RetainedWait(token.wait_id, kind, old_spec.element.id, spec.element.id)
        if kind is WaitKind.USER_TASK:
            self._keep_task(token, old_spec.element, retained)
        elif kind is WaitKind.TIMER:
            self._keep_timer(token, old_spec.definition, retained)
        elif token.wait_id in self._route.unstarted_calls:
            self.retained_waits.append(replace(retained, wait=spec.wait_of(token)))
        elif kind is WaitKind.CONDITION and old_spec.definition.condition != spec.definition.condition:
            # Forget the old condition's last value, and request a new check.
            token.held = None
            self._instance.needs_condition_check = True
        elif kind in (WaitKind.MESSAGE, WaitKind.SIGNAL) and _subscription_settings(
            old_spec.definition
        ) != _subscription_settings(spec.definition):
            self._instance.close_wait(token, CloseReason.CANCELLED)
            spec.open(token, spec.scope_for(token), token.id)
        else:
            self.retained_waits.append(retained)

    def _keep_task(self, token: Token, old_element: Element, retained: RetainedWait) -> None:
        new_element = token.task_spec.element
        instance = self._instance
        settings = [element.user_task or _NO_SETTINGS for element in (old_element, new_element)]
        old_dates, new_dates = ((task.due_date, task.follow_up_date) for task in settings)
        has_time = self._route.due.get(token.wait_id) is not None or new_dates not in (old_dates, (None, None))
        choice = TimeChoice.KEEP
        if has_time:
            planned_choice = self._time_choice(new_element)
            if planned_choice is None:
                return
            choice = planned_choice
        differs = settings[0] != settings[1] or old_element.name != new_element.name
        if choice is TimeChoice.KEEP and not differs:
            self.retained_waits.append(replace(retained, choice=choice))
            return
        since = self._route.began[token.wait_id] if choice is TimeChoice.REBASE else instance.context.now
        old_people, new_people = ((task.assignee, task.candidate_groups, task.candidate_users) for task in settings)
        with as_of(instance, since):
            wait = token.task_spec.wait_of(token, assigns=old_people != new_people)
        self.retained_waits.append(replace(retained, choice=choice, wait=wait, since=since))

    def _keep_timer(self, token: Token, old_definition: EventDefinition, retained: RetainedWait) -> None:
        spec = token.task_spec
        instance = self._instance
        choice: TimeChoice | None = TimeChoice.KEEP
        if spec.element.id not in self._route.follows:
            choice = self._time_choice(spec.element)
        # Rebasing counts the new duration from the original start. `firing` is non-zero once the timer has fired.
        if choice is TimeChoice.REBASE and token.firing and self._is_timing_unchanged(spec.element):
            choice = TimeChoice.KEEP  # Rebasing an unchanged timer would give the same due time.
        if choice is TimeChoice.KEEP:
            if _repeats(old_definition) != _repeats(spec.definition):
                self._add_obstacle(ObstacleCode.NOTHING_TO_KEEP, spec.element)
            self.retained_waits.append(replace(retained, choice=choice))
        elif choice is TimeChoice.REBASE and token.firing:
            self._add_obstacle(ObstacleCode.HAS_FIRED, spec.element)
        elif choice is not None:
            since = self._route.began[token.wait_id] if choice is TimeChoice.REBASE else instance.context.now
            token.cycle = None
            with as_of(instance, since):
                spec.open(token, spec.scope_for(token), token.id)
            opened = instance.effects.pop()
            assert isinstance(opened, WaitOpened)
            self.retained_waits.append(replace(retained, choice=choice, wait=opened.wait, since=since))

    # -- new waits ---------------------------------------------------------------------------------------------------

    def _open_new_listeners(self, token: Token) -> None:
        """Listen for the boundary events and event-based gateway branches that only the new version has."""
        spec = token.task_spec
        active_specs = {child.task_spec for child in token.children}
        if isinstance(spec, EventGateway) and token.state == STARTED:
            for flow in (flow for flow in spec.flows if flow.target not in active_specs):
                self._open_wait(flow.target.element, token, partial(spec.let_race, token, flow))
        if not token.entered or token.state == DONE:
            return
        for boundary in spec.boundary:
            if self._is_new(boundary, active_specs):
                self._open_wait(boundary.element, token, partial(boundary.listen, token))

    def _open_handlers(self, workflow: Any) -> None:
        """Listen for the event sub-processes that only the new version has, if the scope can still start them."""
        instance = self._instance
        host = workflow.host
        is_closed = host is not None and (host.closing or host.task_spec.holds_choice)
        if is_closed or is_interrupted(workflow) or instance.only_handlers_left(workflow):
            return
        active_specs = {token.task_spec for token in workflow.root_tokens()}
        for listener in workflow.spec.handlers:
            if self._is_new(listener, active_specs):
                self._open_wait(listener.element, host, partial(listener.begin_listening, workflow))

    def _is_new(self, listener: Any, active_specs: set[Any]) -> bool:
        """Return whether an event is new. An old event that is no longer awaited has already fired."""
        return listener.listens and listener not in active_specs and listener.element.id not in self._route.origins

    def _open_wait(self, element: Element, host: Token | None, start_waiting: Callable[[], None]) -> None:
        """Open a new wait. A timer starts counting at the time that its `TimeChoice` selects."""
        instance = self._instance
        since = instance.context.now
        choice = None
        if any(definition.timer is not None for definition in element.events) and element.id not in self._route.follows:
            choice = self._time_choice(element)
            if choice is None or choice is TimeChoice.KEEP:
                if choice is TimeChoice.KEEP:
                    self._add_obstacle(ObstacleCode.NOTHING_TO_KEEP, element)
                return
            if choice is TimeChoice.REBASE:
                started_at = self._start_time(host)
                if started_at is None:
                    self._add_obstacle(ObstacleCode.BEGINNING_UNKNOWN, element)
                    return
                since = started_at
        effect_count = len(instance.effects)
        with self._recording_failures(element.id), as_of(instance, since):
            start_waiting()
        for effect in instance.effects[effect_count:]:
            if isinstance(effect, WaitOpened) and effect.wait.kind is WaitKind.TIMER and choice is not None:
                self.new_timers[effect.wait.id] = choice, since

    def _start_time(self, host: Token | None) -> dt.datetime | None:
        """Return when a step started, or the instance if `host` is None. Return None if that is unknown."""
        if host is None:
            return self._route.began.get("")
        if host.wait is not None:
            return self._route.began.get(host.wait_id)
        element = self._old_nodes[host.id].element
        tokens_at_step = [
            token for token in self._instance.index.values() if token.entered and token.task_spec is host.task_spec
        ]
        return self._route.entered.get(element.id) if len(tokens_at_step) == 1 and host.many is None else None

    # -- times --------------------------------------------------------------------------------------------------------

    def _time_choice(self, element: Element) -> TimeChoice | None:
        """Return the time choice for an element, or record an obstacle and return None if it is missing.

        An unchanged timer or due date is kept by default.
        """
        choice = self._route.choices.get(element.id)
        if choice is None and self._is_timing_unchanged(element):
            return TimeChoice.KEEP
        if choice is None:
            self._add_obstacle(ObstacleCode.TIME_UNDECIDED, element)
        return choice

    def _is_timing_unchanged(self, element: Element) -> bool:
        old_element = self._route.source.process.elements.get(self._route.origins.get(element.id, ""))
        return old_element is not None and _timing_settings(old_element) == _timing_settings(element)


def _timing_settings(step: Element) -> list[object]:
    """Return the settings that determine a step's due date or timer."""
    if step.user_task is not None:
        return [step.user_task.due_date, step.user_task.follow_up_date]
    return [*(event.timer for event in step.events if event.timer is not None), step.properties]


def _repeats(definition: EventDefinition) -> bool:
    return definition.timer is not None and definition.timer.kind is TimerKind.CYCLE


def _subscription_settings(definition: EventDefinition) -> tuple[object, ...]:
    message = definition.message
    return definition.name, message and (message.name, message.correlation_key, message.any_until)
