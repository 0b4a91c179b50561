"""The first phase of a migration, which maps each token to an element of the new version.

The instance is loaded in its old version. Nothing changes until every token has a target. The tokens are then moved,
and the state is reloaded in the new version.

`route` has both versions and their element mapping. A `spec` (a token's `task_spec`) is the executable node of an
element. A `workflow` holds the tokens of the process or of the sub-process `workflow.host`. A parked token has failed
and waits for a retry, and `records` list completed activities for compensation.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, ElementKind, WorkSettings
from saanphaen.engine.bpmn.vocabulary import ACTIVITIES
from saanphaen.engine.interpreter.as_of import as_of
from saanphaen.engine.interpreter.compensation_records import activities_in, rename_activities
from saanphaen.engine.interpreter.contract import StepFailed, Wait, WaitKind
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.compensation_event import CompensationDriver
from saanphaen.engine.interpreter.elements.complex_gateway import ComplexJoin
from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.event_sub_process import ScopeListener
from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.elements.start_quantity import StartQuantity
from saanphaen.engine.interpreter.inclusive_joins import upstream_nodes
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, IN_TRANSIT, Flow, FlowNode, ScopeSpec, Token
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode, TimeChoice
from saanphaen.engine.migration.reachable_states import ReachableStates, TokenLocation, TooManyWays, same_shape
from saanphaen.engine.migration.redirects import exit_flows, predecessors
from saanphaen.engine.migration.route import Route
from saanphaen.engine.migration.stuck_tokens import corrected_flow, is_stuck

_MAX_CHECKED_STEPS: Final = 50  # Limits the search for steps that an instance has passed over.


class TokenPlacement:
    """Finds the target of each token of an instance, and moves the tokens there."""

    def __init__(self, instance: Instance, route: Route) -> None:
        self.obstacles: list[Obstacle] = []
        # Earlier steps of the new version that the instance never executed.
        self.passed_over: list[str] = []
        # The old and new ID of each current element, as an ordered set.
        self.steps: dict[tuple[str, str], None] = {}
        self.old_nodes: dict[str, FlowNode] = {}  # The node in the old version, by token ID.
        # Task waits by wait ID, with the old version's due dates counted from each task's start.
        self.old_task_waits: dict[str, Wait] = {}
        self.stuck: dict[str, str] = {}  # The element at which each stuck token retries, by token ID.
        self.replacement_token_ids: list[str] = []  # The new tokens that replace those at removed steps.
        # The node that starts instead of a removed step, by token ID.
        self._redirected: dict[str, FlowNode] = {}
        self._arriving: set[str] = set()  # Stuck tokens that arrive again at the corrected element.
        # The scope and node of each stuck join that can now continue.
        self._released: set[tuple[int, FlowNode]] = set()
        self._instance = instance
        self._route = route
        self._specs: dict[str, FlowNode] = {}  # The target node, by token ID.
        self._flows: dict[str, str] = {}  # The new incoming flow of each token at a join, by token ID.
        # Tokens that await events which the new version no longer has there.
        self._obsolete_listeners: list[Token] = []

    def find_targets(self) -> bool:
        """Find a target for every token. Record any obstacles, and return whether there were none."""
        instance = self._instance
        # Queued tokens or unchecked conditional events mean that the instance is in the middle of a step.
        if instance.moving or instance.work or instance.needs_condition_check:
            self._add_obstacle(ObstacleCode.NOT_AT_REST)
        for token in (descendant for root in instance.root_tokens() for descendant in instance.subtree(root)):
            self._place_token(token)
        # Added last, so that the children and listeners of redirected tokens get no target.
        self._specs |= self._redirected
        self._check_compensation()
        if not self.obstacles:
            self._map_incoming_flows()
        if not self.obstacles:
            self._release_joins()
        if not self.obstacles:
            self._check_reachability()
        return not self.obstacles

    def move(self) -> None:
        """Move every token to its target, and terminate the listeners for events that were removed."""
        instance = self._instance
        for token in self._obsolete_listeners:
            if token.alive:
                instance.terminate(token)
        for workflow in instance.workflows():
            workflow.records.rename(self._route.places)
        for token_id, spec in self._specs.items():
            token = instance.index[token_id]
            if token_id in self._redirected:
                instance.terminate(token)
                (new_token,) = instance.set_out(token.workflow, [spec])
                new_token.flow = self._flows.get(token_id)
                self.replacement_token_ids.append(new_token.id)
                continue
            token.task_spec = spec
            token.flow = self._flows.get(token_id, token.flow)
            if token_id in self._arriving:
                token.flow = self._flows.get(token_id)
                token.set_state(IN_TRANSIT)
                if token_id not in instance.parked:
                    instance.moving.append(token)
            token.records = token.records and rename_activities(token.records, self._route.places)
            token.queued = token.queued and [self._route.places[element_id] for element_id in token.queued]

    # -- one token ---------------------------------------------------------------------------------------------------

    def _place_token(self, token: Token) -> None:
        element = token.task_spec.element
        parent = _parent_token(token)
        scope = self._target_scope(token.workflow)
        if scope is None or (parent is not None and parent.id not in self._specs):
            return  # The enclosing scope or the parent token has no target, so this token needs none.
        if parent is None and element.id in self._route.redirects:
            self._redirect(token, scope.task_specs[self._route.redirects[element.id]])
        else:
            self._place_at_counterpart(token, scope)

    def _place_at_counterpart(self, token: Token, scope: ScopeSpec) -> None:
        """Place a token at the counterpart of its element."""
        spec = token.task_spec
        element = token.task_spec.element
        target_id = self._route.places.get(element.id)
        # A helper node's name is its element's ID plus a suffix, which the target must have too.
        target_spec = None if target_id is None else scope.task_specs.get(target_id + spec.name[len(element.id) :])
        is_same_type = isinstance(target_spec, FlowNode) and type(target_spec) is type(spec)
        if self._is_listener(token) and not (is_same_type and self._is_still_attached(token, target_spec)):
            if token.id in self._instance.parked:
                self._add_obstacle(ObstacleCode.NOT_AT_REST, element.id)
            self._obsolete_listeners.append(token)
            return
        if not is_same_type and (flow := corrected_flow(token, self._route, scope)) is not None:
            self._reroute(token, flow)
            return
        if target_id is None or not isinstance(target_spec, FlowNode) or not is_same_type:
            self._add_obstacle(
                ObstacleCode.NO_PLACE if target_id is None else ObstacleCode.KIND_CHANGED, element.id, target_id or ""
            )
            return
        self._specs[token.id] = target_spec
        self.old_nodes[token.id] = spec
        if not self._is_listener(token):
            self.steps[element.id, target_id] = None
            if is_stuck(token):
                self.stuck[token.id] = target_id
        for code in self._incompatibilities(token, target_spec.element):
            self._add_obstacle(code, element.id, target_id)
        if (
            token.wait is WaitKind.USER_TASK
            and self._route.choices.get(target_id, TimeChoice.KEEP) is not TimeChoice.KEEP
        ):
            self._record_old_due_date(token)

    def _redirect(self, token: Token, target_spec: FlowNode) -> None:
        """Redirect a token from a removed step to another element."""
        step = token.task_spec.element.id
        target_id = target_spec.element.id
        flow = None
        if isinstance(target_spec, Join):
            exit_targets = exit_flows(self._route.source.process, step, self._route.places)
            flow = next(
                (
                    self._map_join_flow(flow_id, target_spec)
                    for flow_id, target in exit_targets.items()
                    if target == target_id
                ),
                None,
            )
        if target_spec.joins and flow is None:
            self._add_obstacle(ObstacleCode.JOIN_CHANGED, step, target_id)
        # An incident kept the step from starting, so there is nothing to cancel.
        elif token.state == IN_TRANSIT:
            self._reroute(token, Flow(flow or "", target_spec, None, is_default=False))
        elif any(descendant.id in self._instance.parked for descendant in self._instance.subtree(token)):
            self._add_obstacle(ObstacleCode.NOT_AT_REST, step)
        else:
            self._redirected[token.id] = target_spec
            self.steps[step, target_id] = None
            if flow:
                self._flows[token.id] = flow

    def _reroute(self, token: Token, flow: Flow) -> None:
        """Put a stuck token on a flow of the new version, because its gateway was replaced or removed."""
        target_spec = flow.target
        self._specs[token.id] = target_spec
        self.old_nodes[token.id] = token.task_spec
        self.steps[token.task_spec.element.id, target_spec.element.id] = None
        self.stuck[token.id] = target_spec.element.id
        if target_spec.joins:
            self._flows[token.id] = flow.id
        if not (target_spec.joins and token.state == AT_A_JOIN):
            self._arriving.add(token.id)

    def _incompatibilities(self, token: Token, new_element: Element) -> Iterator[ObstacleCode]:
        """Yield a code for each reason why the token's state would be invalid at the new element."""
        spec = token.task_spec
        old_element = token.task_spec.element
        # `queued` has the elements that a sequential ad-hoc sub-process will start next.
        unmapped_ids = [element_id for element_id in token.queued or () if element_id not in self._route.places]
        is_open = token.id in self._instance.subprocesses
        if token.driver is not None or token.pending is not None or isinstance(spec, CompensationDriver):
            yield ObstacleCode.UNDOING  # The token takes part in a running compensation.
        if isinstance(spec, ComplexJoin):
            yield ObstacleCode.COMPLEX_GATEWAY
        if isinstance(spec, StartQuantity) and old_element.start_quantity != new_element.start_quantity:
            yield ObstacleCode.JOIN_CHANGED
        if token.state == IN_TRANSIT and token.flow is not None and not _is_at_join(token):
            yield ObstacleCode.NOT_AT_REST
        if token.entered and old_element.inputs != new_element.inputs:
            yield ObstacleCode.INPUTS_CHANGED
        if _repetition_settings(old_element, token) != _repetition_settings(new_element, token):
            yield ObstacleCode.ITEMS_CHANGED
        if token.wait is WaitKind.JOB and _work_settings(old_element) != _work_settings(new_element):
            yield ObstacleCode.WORK_CHANGED
        has_child = token.wait is WaitKind.CHILD and token.wait_id not in self._route.unstarted_calls
        if has_child and _call_target(old_element) != _call_target(new_element):
            yield ObstacleCode.CALL_CHANGED
        if is_open and (unmapped_ids or _ad_hoc_settings(old_element) != _ad_hoc_settings(new_element)):
            yield ObstacleCode.CHOICES_CHANGED

    def _record_old_due_date(self, token: Token) -> None:
        """Record a task's due date in the old version, counted from the task's start."""
        try:
            with as_of(self._instance, self._route.began[token.wait_id]):
                self.old_task_waits[token.wait_id] = token.task_spec.wait_of(token, assigns=False)
        except StepFailed as failure:
            self._add_obstacle(ObstacleCode.DATE_WAS_SET, token.task_spec.element.id, message=failure.message)

    def _is_listener(self, token: Token) -> bool:
        """Return whether a token only listens for an event of a step or scope, or for a competing event."""
        return token.task_spec.beside_scope or (_parent_token(token) is not None and token.wrapper is None)

    def _is_still_attached(self, token: Token, target_spec: Any) -> bool:
        """Return whether a listener still belongs to the same step, gateway or event sub-process."""
        spec = token.task_spec
        parent = _parent_token(token)
        if isinstance(spec, ScopeListener):
            return bool(target_spec.handler.element.id == self._route.places.get(spec.handler.element.id))
        if parent is None:
            return True
        if isinstance(spec, BoundaryEvent):
            return target_spec.host is self._specs[parent.id]
        if isinstance(parent.task_spec, EventGateway):
            return any(flow.target is target_spec for flow in self._specs[parent.id].flows)
        return True  # The token awaits one of an element's several events, and moves with the others.

    def _target_scope(self, workflow: Any) -> ScopeSpec | None:
        """Return the scope of the new version in which the tokens of a running scope continue."""
        if workflow.host is None:
            return self._route.target.root
        host = self._specs.get(workflow.host.id)
        return None if host is None else self._route.target.scopes.get(host.element.id)

    # -- joins -------------------------------------------------------------------------------------------------------

    def _map_incoming_flows(self) -> None:
        """Find the new incoming flow of each token at a join or after an event-based gateway."""
        used_flows: dict[tuple[int, FlowNode, str], str] = {}
        for token_id, target_spec in self._specs.items():
            token = self._instance.index[token_id]
            parent = _parent_token(token)
            if parent is not None and isinstance(parent.task_spec, EventGateway):
                self._flows[token_id] = next(
                    outgoing.id for outgoing in self._specs[parent.id].flows if outgoing.target is target_spec
                )
            elif _is_at_join(token) and token.flow is not None and isinstance(target_spec, Join):
                flow = self._flows.get(token_id) or self._map_join_flow(token.flow, target_spec)
                if isinstance(target_spec, StartQuantity):
                    flow = flow or token.flow  # A start quantity counts tokens regardless of their flow.
                elif (
                    flow is None
                    or used_flows.setdefault((id(token.workflow), target_spec, flow), token.flow) != token.flow
                ):
                    self._add_obstacle(ObstacleCode.JOIN_CHANGED, token.task_spec.element.id, target_spec.element.id)
                    return
                self._flows[token_id] = flow

    def _release_joins(self) -> None:
        """Find the stuck joins that have all they need in the new version."""
        instance = self._instance
        waiting: dict[tuple[int, FlowNode], list[str]] = {}
        for token_id in (candidate_id for candidate_id in self._flows if self._specs[candidate_id].joins):
            waiting.setdefault((id(instance.index[token_id].workflow), self._specs[token_id]), []).append(token_id)
        for (scope, join), tokens in waiting.items():
            flows = {self._flows[token_id] for token_id in tokens}
            kind = join.element.kind
            if len(flows) < len(tokens) or {*self.stuck, *self._redirected}.isdisjoint(tokens):
                continue
            if kind is ElementKind.PARALLEL_GATEWAY and flows == set(join.incoming):
                # A parallel join only continues when a token arrives.
                self._arriving.add(next((token_id for token_id in tokens if token_id in instance.parked), tokens[0]))
                self._released.add((scope, join))
            elif kind is ElementKind.INCLUSIVE_GATEWAY:
                self._released.add((scope, join))

    def _target_locations(self, workflow: Any, tokens: list[Token]) -> tuple[TokenLocation, ...]:
        """Return the new locations of a scope's tokens. The tokens at a released join count as one."""
        released = {join for scope, join in self._released if scope == id(workflow)}
        other_ids = (token.id for token in tokens if self._specs[token.id] not in released)
        locations = [(self._specs[token_id].element.id, self._flows.get(token_id, "")) for token_id in other_ids]
        return tuple(sorted([*locations, *((join.element.id, "") for join in released)]))

    def _map_join_flow(self, flow: str, join: Join) -> str | None:
        """Return the flow into a join that corresponds to an old flow, or None if there is no unique match."""
        old = self._route.source.process
        new = self._route.target.process
        source = old.flows[flow].source
        new_source = self._route.places.get(source)
        direct = [incoming for incoming in join.incoming if new.flows[incoming].source == new_source]
        if direct:
            sibling_flows = [
                flow_id
                for flow_id in old.elements[old.flows[flow].target].incoming
                if old.flows[flow_id].source == source
            ]
            return direct[sibling_flows.index(flow)] if len(direct) == len(sibling_flows) else None
        preceding_specs = {
            self._route.target.specs[element_id] for element_id in predecessors(old, source, self._route.places)
        }
        candidates = [
            incoming
            for incoming in join.incoming
            if preceding_specs and preceding_specs <= upstream_nodes(join, incoming, via_boundary_events=True)
        ]
        return candidates[0] if len(candidates) == 1 else None

    # -- checks of the whole instance --------------------------------------------------------------------------------

    def _check_reachability(self) -> None:
        """Check for each scope that the new version can reach the migrated token positions."""
        old = self._route.source.process
        new = self._route.target.process
        element_map = self._route.places
        checked: set[tuple[str, tuple[TokenLocation, ...]]] = set()
        is_unchanged: dict[str, bool] = {}
        for workflow in self._instance.workflows():
            scope = workflow.spec.name
            target_scope = self._target_scope(workflow)
            assert target_scope is not None
            tokens = [token for token in workflow.root_tokens() if not token.task_spec.beside_scope]
            locations = self._target_locations(workflow, tokens)
            if scope not in is_unchanged:
                is_unchanged[scope] = same_shape(old, new, scope, element_map)
            if is_unchanged[scope] or (scope, locations) in checked:
                continue
            checked.add((scope, locations))
            first_id = tokens[0].task_spec.element.id if tokens else scope
            try:
                states = ReachableStates(new, target_scope.name)
                if states.is_reachable(locations):
                    self.passed_over += self._passed_over_steps(states, target_scope.name, locations)
                else:
                    self._add_obstacle(ObstacleCode.NO_SUCH_STATE, first_id, element_map.get(first_id, ""))
            except TooManyWays:
                self._add_obstacle(ObstacleCode.CANNOT_TELL, first_id, element_map.get(first_id, ""))

    def _passed_over_steps(
        self, states: ReachableStates, scope: str, locations: tuple[TokenLocation, ...]
    ) -> list[str]:
        """Return the steps that the new version requires before these locations but the instance never entered."""
        process = self._route.target.process
        origins = self._route.origins
        entered = self._route.entered
        children = [process.elements[element_id] for element_id in process.children.get(scope, ())]
        steps = [
            element.id
            for element in children
            if element.kind in ACTIVITIES and not (element.triggered_by_event or element.for_compensation)
        ]
        passed_over = []
        for element_id in [step for step in steps if origins.get(step) not in entered][:_MAX_CHECKED_STEPS]:
            try:
                if not states.is_reachable(locations, avoided_id=element_id):
                    passed_over.append(element_id)
            except TooManyWays:
                break  # The list is only informative, so it may be incomplete.
        return passed_over

    def _check_compensation(self) -> None:
        """Add an obstacle for each visited activity that the new version compensates differently."""
        for element_id in self._route.entered:
            before = self._route.source.specs.get(element_id)
            after = self._route.target.specs.get(self._route.places.get(element_id, ""))
            if (
                before is not None
                and after is not None
                and self._mapped_compensation_settings(before) != _compensation_settings(after)
            ):
                self._add_obstacle(ObstacleCode.UNDO_CHANGED, element_id, after.element.id)
        recorded = {name for workflow in self._instance.workflows() for name in workflow.records.named()}
        recorded |= activities_in([record for token in self._instance.index.values() for record in token.records or ()])
        for name in sorted(recorded - self._route.places.keys()):
            self._add_obstacle(ObstacleCode.UNDO_CHANGED, name)

    def _mapped_compensation_settings(self, spec: FlowNode) -> tuple[object, ...]:
        handler = spec.undone_by
        return spec.undoable, spec.opens_again, handler and self._route.places.get(handler.element.id, "?")

    def _add_obstacle(self, code: ObstacleCode, element_id: str = "", to: str = "", message: str = "") -> None:
        self.obstacles.append(Obstacle(code, element_id, to, message))


def _is_at_join(token: Token) -> bool:
    """Return whether a token waits at a join, or was stopped by an incident as it arrived there."""
    return token.state == AT_A_JOIN or (token.state == IN_TRANSIT and token.task_spec.joins and is_stuck(token))


def _parent_token(token: Token) -> Token | None:
    """Return the token that this token is attached to or is a part of, if any."""
    parent = token.parent
    return parent if isinstance(parent, Token) and isinstance(parent.task_spec, FlowNode) else None


def _compensation_settings(spec: FlowNode) -> tuple[object, ...]:
    """Return whether a node can be compensated, whether it contains its own handler, and its handler's ID."""
    return spec.undoable, spec.opens_again, spec.undone_by and spec.undone_by.element.id


def _repetition_settings(element: Element, token: Token) -> tuple[object, ...]:
    """Return the repetition settings that must stay the same for a running repeated activity.

    The end condition is evaluated after each iteration, so it may change until the first iteration completes.
    """
    # `many` is the progress of a loop or multi-instance activity.
    if token.many is None:
        return ()
    multi_instance = element.multi_instance
    loop = element.standard_loop
    return (
        (multi_instance, loop)
        if token.many.done
        else (multi_instance and replace(multi_instance, completion_condition=None),)
    )


def _work_settings(element: Element) -> WorkSettings | None:
    return element.work and replace(element.work, retries=None)


def _call_target(element: Element) -> tuple[object, ...]:
    call = element.call
    return () if call is None else (call.process_id, call.binding, call.version_tag, call.version)


def _ad_hoc_settings(element: Element) -> tuple[object, ...]:
    settings = element.ad_hoc
    return () if settings is None else (replace(settings, active_elements=None),)
