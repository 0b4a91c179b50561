"""The first half of a migration: every token of a run gets its place in the other version, or a reason why it has none.

The run stands in memory as one of its old version. Nothing is changed until all tokens have a place; then they get it,
and the state is read anew, as one of the new version.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Final

from engine.bpmn.model import Element, ElementKind, WorkSettings
from engine.bpmn.vocabulary import ACTIVITIES
from engine.interpreter.as_of import as_of
from engine.interpreter.compensation_records import activities_in, renamed
from engine.interpreter.contract import StepFailed, Wait, WaitKind
from engine.interpreter.elements.boundary_event import BoundaryEvent
from engine.interpreter.elements.compensation_event import CompensationDriver
from engine.interpreter.elements.complex_gateway import ComplexJoin
from engine.interpreter.elements.event_gateway import EventGateway
from engine.interpreter.elements.event_sub_process import ScopeListener
from engine.interpreter.elements.join import Join
from engine.interpreter.elements.start_quantity import StartQuantity
from engine.interpreter.inclusive_joins import reaching
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import AT_A_JOIN, ON_ITS_WAY, Flow, FlowNode, ScopeSpec, Token
from engine.migration.plan import Obstacle, ObstacleCode, TimeChoice
from engine.migration.reachable_states import ReachableStates, Spot, TooManyWays, same_shape
from engine.migration.redirects import exits, predecessors
from engine.migration.route import Route
from engine.migration.stuck_tokens import corrected_flow, is_stuck

_MOST_NEW: Final = 50  # steps that are looked at to tell which of them a run has passed over


class TokenPlacement:
    """One pass over all tokens of a run: where each of them goes."""

    def __init__(self, instance: Instance, route: Route) -> None:
        self.obstacles: list[Obstacle] = []
        self.passed_over: list[str] = []
        self.steps: dict[tuple[str, str], None] = {}  # where the run stands, and where it will
        self.before: dict[str, FlowNode] = {}  # by token
        self.counted: dict[str, Wait] = {}  # tasks, by wait, as the old version counts their due dates from their start
        self.stuck: dict[str, str] = {}  # by token that the old diagram has stopped: the element where it tries again
        self.starting: list[str] = []  # the new tokens that replace those at removed steps
        self._redirected: dict[str, FlowNode] = {}  # by token at a removed step: what starts instead
        self._arriving: set[str] = set()  # stuck tokens that arrive again, at the corrected element
        self._released: set[tuple[int, FlowNode]] = set()  # by scope: stuck joins that can continue now
        self._instance = instance
        self._route = route
        self._specs: dict[str, FlowNode] = {}  # by token: where it goes
        self._flows: dict[str, str] = {}  # by token at a join: the flow on which it would have come
        self._gone: list[Token] = []  # what waits for events that the new version does not have there

    def look(self) -> bool:
        """Find a place for every token; False when something is in the way, all of which is noted."""
        instance = self._instance
        if instance.moving or instance.work or instance.to_look:
            self._refuse(ObstacleCode.NOT_AT_REST)
        for token in (one for root in instance.root_tokens() for one in instance.subtree(root)):
            self._place(token)
        self._specs |= self._redirected  # only now, so that nothing inside or beside them gets a place
        self._look_at_what_is_done()
        if not self.obstacles:
            self._label()
        if not self.obstacles:
            self._release_joins()
        if not self.obstacles:
            self._look_at_states()
        return not self.obstacles

    def move(self) -> None:
        """Give every token its place; what waits beside them for events that are not there any more ends."""
        instance = self._instance
        for token in self._gone:
            if token.alive:
                instance.terminate(token)
        for workflow in instance.workflows():
            workflow.records.rename(self._route.places)
        for token_id, spec in self._specs.items():
            token = instance.index[token_id]
            if token_id in self._redirected:
                instance.terminate(token)
                (fresh,) = instance.set_out(token.workflow, [spec])
                fresh.flow = self._flows.get(token_id)
                self.starting.append(fresh.id)
                continue
            token.task_spec = spec
            token.flow = self._flows.get(token_id, token.flow)
            if token_id in self._arriving:
                token.flow = self._flows.get(token_id)
                token.mark(ON_ITS_WAY)
                if token_id not in instance.parked:
                    instance.moving.append(token)
            token.records = token.records and renamed(token.records, self._route.places)
            token.queued = token.queued and [self._route.places[element_id] for element_id in token.queued]

    # -- one token ---------------------------------------------------------------------------------------------------

    def _place(self, token: Token) -> None:
        element, whole = token.task_spec.element, _whole(token)
        scope = self._scope_of(token.workflow)
        if scope is None or (whole is not None and whole.id not in self._specs):
            return  # it goes with what it is inside of, or beside
        if whole is None and element.id in self._route.redirects:
            self._redirect(token, scope.task_specs[self._route.redirects[element.id]])
        else:
            self._keep(token, scope)

    def _keep(self, token: Token, scope: ScopeSpec) -> None:
        """Place a token at the counterpart of its element."""
        spec, element = token.task_spec, token.task_spec.element
        place = self._route.places.get(element.id)
        there = None if place is None else scope.task_specs.get(place + spec.name[len(element.id) :])
        fits = isinstance(there, FlowNode) and type(there) is type(spec)
        if self._is_beside(token) and not (fits and self._is_still_beside(token, there)):
            if token.id in self._instance.parked:
                self._refuse(ObstacleCode.NOT_AT_REST, element.id)
            self._gone.append(token)
            return
        if not fits and (flow := corrected_flow(token, self._route, scope)) is not None:
            self._reroute(token, flow)
            return
        if place is None or not isinstance(there, FlowNode) or not fits:
            self._refuse(ObstacleCode.NO_PLACE if place is None else ObstacleCode.KIND_CHANGED, element.id, place or "")
            return
        self._specs[token.id], self.before[token.id] = there, spec
        if not self._is_beside(token):
            self.steps[element.id, place] = None
            if is_stuck(token):
                self.stuck[token.id] = place
        for code in self._changes(token, there.element):
            self._refuse(code, element.id, place)
        if token.wait is WaitKind.USER_TASK and self._route.choices.get(place, TimeChoice.KEEP) is not TimeChoice.KEEP:
            self._count(token)

    def _redirect(self, token: Token, there: FlowNode) -> None:
        """Let a token leave a removed step, and arrive at another element."""
        step, to, flow = token.task_spec.element.id, there.element.id, None
        if isinstance(there, Join):
            leaving = exits(self._route.source.process, step, self._route.places)
            flow = next((self._way(one, there) for one, target in leaving.items() if target == to), None)
        if there.joins and flow is None:
            self._refuse(ObstacleCode.JOIN_CHANGED, step, to)
        elif token.state == ON_ITS_WAY:  # an incident kept the step from starting, so there is nothing to cancel
            self._reroute(token, Flow(flow or "", there, None, is_default=False))
        elif any(one.id in self._instance.parked for one in self._instance.subtree(token)):
            self._refuse(ObstacleCode.NOT_AT_REST, step)
        else:
            self._redirected[token.id], self.steps[step, to] = there, None
            self._flows |= {token.id: flow} if flow else {}

    def _reroute(self, token: Token, flow: Flow) -> None:
        """Let a stuck token arrive on a flow of the new version, because its gateway was replaced or removed."""
        there = flow.target
        self._specs[token.id], self.before[token.id] = there, token.task_spec
        self.steps[token.task_spec.element.id, there.element.id] = None
        self.stuck[token.id] = there.element.id
        if there.joins:
            self._flows[token.id] = flow.id
        if not (there.joins and token.state == AT_A_JOIN):
            self._arriving.add(token.id)

    def _changes(self, token: Token, now: Element) -> Iterator[ObstacleCode]:
        """Yield in what the new version differs so that a token there would not be what it is for a run of that."""
        spec, was = token.task_spec, token.task_spec.element
        lost = [one for one in token.queued or () if one not in self._route.places]
        is_open = token.id in self._instance.subprocesses
        found = {
            ObstacleCode.UNDOING: token.driver is not None
            or token.pending is not None
            or isinstance(spec, CompensationDriver),
            ObstacleCode.COMPLEX_GATEWAY: isinstance(spec, ComplexJoin),
            ObstacleCode.JOIN_CHANGED: isinstance(spec, StartQuantity) and was.start_quantity != now.start_quantity,
            ObstacleCode.NOT_AT_REST: token.state == ON_ITS_WAY and token.flow is not None and not _is_at_join(token),
            ObstacleCode.INPUTS_CHANGED: token.entered and was.inputs != now.inputs,
            ObstacleCode.ITEMS_CHANGED: _repeated(was, token) != _repeated(now, token),
            ObstacleCode.WORK_CHANGED: token.wait is WaitKind.JOB and _work(was) != _work(now),
            ObstacleCode.CALL_CHANGED: token.wait is WaitKind.CHILD and _called(was) != _called(now),
            ObstacleCode.CHOICES_CHANGED: is_open and (bool(lost) or _choosing(was) != _choosing(now)),
        }
        yield from (code for code, is_so in found.items() if is_so)

    def _count(self, token: Token) -> None:
        """Note when a task is due by the old version, counted from its beginning."""
        try:
            with as_of(self._instance, self._route.began[token.wait_id]):
                self.counted[token.wait_id] = token.task_spec.wait_of(token, assigns=False)
        except StepFailed as failure:
            self._refuse(ObstacleCode.DATE_WAS_SET, token.task_spec.element.id, message=failure.message)

    def _is_beside(self, token: Token) -> bool:
        """Tell whether a token only listens: beside a step, a scope, or others in a race."""
        return token.task_spec.beside_scope or (_whole(token) is not None and token.wrapper is None)

    def _is_still_beside(self, token: Token, there: Any) -> bool:
        spec, whole = token.task_spec, _whole(token)
        if isinstance(spec, ScopeListener):
            return bool(there.handler.element.id == self._route.places.get(spec.handler.element.id))
        if whole is None:
            return True
        if isinstance(spec, BoundaryEvent):
            return there.host is self._specs[whole.id]
        if isinstance(whole.task_spec, EventGateway):
            return any(flow.target is there for flow in self._specs[whole.id].flows)
        return True  # one of several events, which goes with the others

    def _scope_of(self, workflow: Any) -> ScopeSpec | None:
        """Return the scope of the new version in which the tokens of one go on."""
        if workflow.host is None:
            return self._route.target.root
        host = self._specs.get(workflow.host.id)
        return None if host is None else self._route.target.scopes.get(host.element.id)

    # -- joins -------------------------------------------------------------------------------------------------------

    def _label(self) -> None:
        """Find for tokens at joins, and in races, the flows on which they would have come in the new version."""
        taken: dict[tuple[int, FlowNode, str], str] = {}
        for token_id, there in self._specs.items():
            token = self._instance.index[token_id]
            whole = _whole(token)
            if whole is not None and isinstance(whole.task_spec, EventGateway):
                self._flows[token_id] = next(f.id for f in self._specs[whole.id].flows if f.target is there)
            elif _is_at_join(token) and token.flow is not None and isinstance(there, Join):
                flow = self._flows.get(token_id) or self._way(token.flow, there)
                if isinstance(there, StartQuantity):
                    flow = flow or token.flow  # all count there, whichever way they came
                elif flow is None or taken.setdefault((id(token.workflow), there, flow), token.flow) != token.flow:
                    self._refuse(ObstacleCode.JOIN_CHANGED, token.task_spec.element.id, there.element.id)
                    return
                self._flows[token_id] = flow

    def _release_joins(self) -> None:
        """Find the stuck joins that have all they need in the new version."""
        instance = self._instance
        waiting: dict[tuple[int, FlowNode], list[str]] = {}
        for token_id in (one for one in self._flows if self._specs[one].joins):
            waiting.setdefault((id(instance.index[token_id].workflow), self._specs[token_id]), []).append(token_id)
        for (scope, join), tokens in waiting.items():
            flows, kind = {self._flows[one] for one in tokens}, join.element.kind
            if len(flows) < len(tokens) or {*self.stuck, *self._redirected}.isdisjoint(tokens):
                continue
            if kind is ElementKind.PARALLEL_GATEWAY and flows == set(join.incoming):
                # A parallel join only continues when a token arrives.
                self._arriving.add(next((one for one in tokens if one in instance.parked), tokens[0]))
                self._released.add((scope, join))
            elif kind is ElementKind.INCLUSIVE_GATEWAY:
                self._released.add((scope, join))

    def _spots(self, workflow: Any, tokens: list[Token]) -> tuple[Spot, ...]:
        """Return where the tokens of a scope will be. Those at a released join count as one."""
        released = {join for scope, join in self._released if scope == id(workflow)}
        others = (one.id for one in tokens if self._specs[one.id] not in released)
        spots = [(self._specs[one].element.id, self._flows.get(one, "")) for one in others]
        return tuple(sorted([*spots, *((join.element.id, "") for join in released)]))

    def _way(self, flow: str, join: Join) -> str | None:
        """Return the one flow into a join on which whoever came on an old flow comes now; None when it is not clear."""
        old, new = self._route.source.process, self._route.target.process
        source = old.flows[flow].source
        place = self._route.places.get(source)
        direct = [incoming for incoming in join.incoming if new.flows[incoming].source == place]
        if direct:
            alike = [one for one in old.elements[old.flows[flow].target].incoming if old.flows[one].source == source]
            return direct[alike.index(flow)] if len(direct) == len(alike) else None
        behind = {self._route.target.specs[one] for one in predecessors(old, source, self._route.places)}
        found = [
            incoming for incoming in join.incoming if behind and behind <= reaching(join, incoming, by_events=True)
        ]
        return found[0] if len(found) == 1 else None

    # -- the whole ---------------------------------------------------------------------------------------------------

    def _look_at_states(self) -> None:
        """Ask for each scope whether a run of the new version can ever stand as this one would."""
        old, new, places = self._route.source.process, self._route.target.process, self._route.places
        known: set[tuple[str, tuple[Spot, ...]]] = set()
        same: dict[str, bool] = {}
        for workflow in self._instance.workflows():
            scope, there = workflow.spec.name, self._scope_of(workflow)
            assert there is not None
            tokens = [token for token in workflow.root_tokens() if not token.task_spec.beside_scope]
            spots = self._spots(workflow, tokens)
            if scope not in same:
                same[scope] = same_shape(old, new, scope, places)
            if same[scope] or (scope, spots) in known:
                continue
            known.add((scope, spots))
            first = tokens[0].task_spec.element.id if tokens else scope
            try:
                standing = ReachableStates(new, there.name)
                if standing.can_be(spots):
                    self.passed_over += self._never_done(standing, there.name, spots)
                else:
                    self._refuse(ObstacleCode.NO_SUCH_STATE, first, places.get(first, ""))
            except TooManyWays:
                self._refuse(ObstacleCode.CANNOT_TELL, first, places.get(first, ""))

    def _never_done(self, standing: ReachableStates, scope: str, spots: tuple[Spot, ...]) -> list[str]:
        """Return the steps that every run of the new version has behind it there, and this one has not."""
        process, origins, entered = self._route.target.process, self._route.origins, self._route.entered
        inside = [process.elements[element_id] for element_id in process.children.get(scope, ())]
        steps = [e.id for e in inside if e.kind in ACTIVITIES and not (e.triggered_by_event or e.for_compensation)]
        found = []
        for element_id in [one for one in steps if origins.get(one) not in entered][:_MOST_NEW]:
            try:
                found += [] if standing.can_be(spots, without=element_id) else [element_id]
            except TooManyWays:
                break  # it is told for a person's sake only
        return found

    def _look_at_what_is_done(self) -> None:
        """Refuse where what was done would be undone otherwise than the new version says."""
        for element_id in self._route.entered:
            before = self._route.source.specs.get(element_id)
            after = self._route.target.specs.get(self._route.places.get(element_id, ""))
            if before is not None and after is not None and self._undone(before) != _undone_in(after):
                self._refuse(ObstacleCode.UNDO_CHANGED, element_id, after.element.id)
        recorded = {name for workflow in self._instance.workflows() for name in workflow.records.named()}
        recorded |= activities_in([one for token in self._instance.index.values() for one in token.records or ()])
        for name in sorted(recorded - self._route.places.keys()):
            self._refuse(ObstacleCode.UNDO_CHANGED, name)

    def _undone(self, spec: FlowNode) -> tuple[object, ...]:
        by = spec.undone_by
        return spec.undoable, spec.opens_again, by and self._route.places.get(by.element.id, "?")

    def _refuse(self, code: ObstacleCode, element_id: str = "", to: str = "", message: str = "") -> None:
        self.obstacles.append(Obstacle(code, element_id, to, message))


def _is_at_join(token: Token) -> bool:
    """Tell whether a token waits at a join, or was stopped by an incident as it arrived there."""
    return token.state == AT_A_JOIN or (token.state == ON_ITS_WAY and token.task_spec.joins and is_stuck(token))


def _whole(token: Token) -> Token | None:
    """Return the token that another one is beside or a part of."""
    above = token.parent
    return above if isinstance(above, Token) and isinstance(above.task_spec, FlowNode) else None


def _undone_in(spec: FlowNode) -> tuple[object, ...]:
    return spec.undoable, spec.opens_again, spec.undone_by and spec.undone_by.element.id


def _repeated(element: Element, whole: Token) -> tuple[object, ...]:
    """Return over what a step runs several times, and until when, which is asked whenever one of them is done."""
    if whole.many is None:
        return ()
    many, loop = element.multi_instance, element.standard_loop
    return (many, loop) if whole.many.done else (many and replace(many, completion_condition=None),)


def _work(element: Element) -> WorkSettings | None:
    return element.work and replace(element.work, retries=None)


def _called(element: Element) -> tuple[object, ...]:
    call = element.call
    return () if call is None else (call.process_id, call.binding, call.version_tag, call.version)


def _choosing(element: Element) -> tuple[object, ...]:
    settings = element.ad_hoc
    return () if settings is None else (replace(settings, active_elements=None),)
