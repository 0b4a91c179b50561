"""Repairs an instance in memory by moving, skipping or dropping tokens and by setting variables.

The resulting token positions of each scope (the process or a sub-process) must be reachable in the process version.
This ensures that no join waits forever or fires twice.

A `workflow` holds the tokens of one scope, and a `spec` (a token's `task_spec`) is an element's executable node.
`handles_events` marks an event sub-process, and `beside_scope` the listener that waits for its start event.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, ClassVar

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.errors import StateConflict
from saanphaen.engine.interpreter.contract import CloseReason
from saanphaen.engine.interpreter.elements.ad_hoc_sub_process import AdHocSubProcess
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.complex_gateway import ComplexJoin
from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.listening import EventPart, ListeningNode
from saanphaen.engine.interpreter.elements.repeated_activity import RepeatedActivity
from saanphaen.engine.interpreter.elements.sub_process import SubProcess
from saanphaen.engine.interpreter.process import LoadedProcess
from saanphaen.engine.interpreter.scheduler import RunningInstance
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, DONE, IN_TRANSIT, FlowNode, Token
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode
from saanphaen.engine.migration.reachable_states import ReachableStates, TooManyWays
from saanphaen.engine.repair.instance import PreviousTiming, Refused, RepairedInstance, RepairTimings
from saanphaen.engine.repair.plan import RepairAct, RepairStep

__all__ = ["PreviousTiming", "Refused", "RepairTimings", "RepairedProcess"]


class RepairedProcess(LoadedProcess):
    """A loaded process instance to which repair steps can be applied."""

    instance_class: ClassVar[type[RunningInstance]] = RepairedInstance

    @property
    def instance(self) -> RepairedInstance:
        """The in-memory instance."""
        assert isinstance(self._instance, RepairedInstance)
        return self._instance

    def repair(self, steps: Iterable[RepairStep], times: RepairTimings, entered: frozenset[str]) -> None:
        """Apply the steps of a repair. Call `run` afterwards to let the instance continue.

        Args:
            steps: The repair steps, in order.
            times: The previous timings of tasks and timers, and the choices for them.
            entered: The IDs of all elements that the instance has entered.

        Raises:
            Refused: The repair would leave the instance in an invalid state.
            StepFailed: A starting element needs data that the instance does not have.
        """
        self.instance.set_timings(times)
        repair_pass = _RepairPass(self, times, entered)
        steps_with_tokens = [(step, [repair_pass.find(token_id) for token_id in step.tokens]) for step in steps]
        for step, tokens in steps_with_tokens:
            repair_pass.do(step, tokens)
        repair_pass.check_reachability()


class _RepairPass:
    """Applies the steps of one repair and checks the result."""

    def __init__(self, process: RepairedProcess, times: RepairTimings, entered: frozenset[str]) -> None:
        self._process = process
        self._instance = process.instance
        self._tasks = {timing.wait_id: timing for timing in times.earlier if timing.task and timing.is_open}
        self._entered = entered
        self._changed_scopes: dict[int, Any] = {}  # The scopes in which tokens were placed or dropped.

    def do(self, step: RepairStep, tokens: Sequence[Token]) -> None:
        """Apply one repair step to its tokens."""
        if step.act is RepairAct.SET:
            self._set_variables(step)
        # `LEAVE_OUT` is the skipping of a protected decision step.
        elif step.act in (RepairAct.SKIP, RepairAct.LEAVE_OUT):
            for token in tokens:
                self._expect_alive(token)
                self._skip(token, step)
        elif step.act is RepairAct.DROP:
            self._drop(tokens)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT):
            self._move_tokens(tokens, step)

    def check_reachability(self) -> None:
        """Refuse the repair if this process version can never reach the resulting token positions."""
        for workflow in self._changed_scopes.values():
            tokens = [token for token in workflow.root_tokens() if not token.task_spec.beside_scope]
            if not tokens:  # A later repair step has ended the scope.
                continue
            locations = [
                (token.task_spec.element.id, (token.flow or "") if token.task_spec.joins else "") for token in tokens
            ]
            element_id = tokens[-1].task_spec.element.id
            try:
                if not ReachableStates(self._instance.model.process, workflow.spec.name).is_reachable(locations):
                    raise _make_refusal(ObstacleCode.NO_SUCH_STATE, element_id)
            except TooManyWays as error:
                raise _make_refusal(ObstacleCode.CANNOT_TELL, element_id) from error

    # -- data ---------------------------------------------------------------------------------------------------------

    def _set_variables(self, step: RepairStep) -> None:
        try:
            self._process.set_variables(step.scope, step.variables)
        except StateConflict as conflict:
            raise _make_refusal(ObstacleCode.NO_SCOPE, message=conflict.message) from conflict
        # Retry the failed tokens with the new values.
        self._process.take_up()

    # -- skipping a step ---------------------------------------------------------------------------------------------

    def _skip(self, token: Token, step: RepairStep) -> None:
        instance = self._instance
        spec = token.task_spec
        results = deep_copy(dict(step.variables))
        inner_scope = instance.subprocesses.get(token.id)
        has_begun = token.state != IN_TRANSIT or not isinstance(spec, RepeatedActivity)
        if token.state in (AT_A_JOIN, DONE) or isinstance(spec, EventGateway) or not has_begun:
            raise _make_refusal(ObstacleCode.CANNOT_SKIP, spec.element.id)
        self._refuse_transaction(token)
        self._unschedule(token)
        # The token represents a whole loop or multi-instance activity.
        if token.many is not None:
            spec.end_early(token)
            return
        if inner_scope is not None:
            instance.terminate_scope(inner_scope)
        instance.close_wait(token, CloseReason.CANCELLED)
        if isinstance(spec, ListeningNode):
            instance.close_listeners(token)
            spec.happened(token, None, results)
        else:
            instance.complete(token, results)

    # -- dropping and moving tokens ----------------------------------------------------------------------------------

    def _drop(self, tokens: Sequence[Token]) -> None:
        for token in tokens:
            workflow = token.workflow
            self._terminate_token(token)
            if self._instance.is_empty(workflow):
                raise _make_refusal(ObstacleCode.LAST_ONE, token.task_spec.element.id)
            self._changed_scopes[id(workflow)] = workflow

    def _move_tokens(self, tokens: Sequence[Token], step: RepairStep) -> None:
        if not tokens:
            raise _make_refusal(ObstacleCode.MOVED_ON)
        workflow = tokens[0].workflow
        if any(token.workflow is not workflow for token in tokens):
            raise _make_refusal(ObstacleCode.OTHER_SCOPE, tokens[0].task_spec.element.id, step.to)
        path = self._path_to_element(workflow, step.to)
        if step.act is RepairAct.REPEAT and step.to not in self._entered:
            raise _make_refusal(ObstacleCode.NEVER_THERE, step.to)
        ended_wait_ids = [wait_id for token in tokens for wait_id in self._terminate_token(token)]
        dated_tasks = [
            self._tasks[wait_id]
            for wait_id in ended_wait_ids
            if wait_id in self._tasks and self._tasks[wait_id].due_at is not None
        ]
        # The target can inherit a due date only if exactly one ended task had one.
        if len(dated_tasks) == 1:
            self._instance.moved_timings[step.to] = dated_tasks[0]
        self._start_token(workflow, path)

    def _terminate_token(self, token: Token) -> list[str]:
        """Terminate a token with its children and listeners, and return the IDs of the waits that end."""
        self._expect_alive(token)
        spec = token.task_spec
        # A nested token is either one of several competing events or one repetition of an activity.
        if token.parent is not token.workflow.task_tree:
            raise _make_refusal(
                ObstacleCode.IN_A_RACE if token.wrapper is None else ObstacleCode.IN_A_BODY, spec.element.id
            )
        if spec.handles_events:
            raise _make_refusal(ObstacleCode.EVENT_HANDLER, spec.element.id)
        if isinstance(spec, ComplexJoin):
            raise _make_refusal(ObstacleCode.COMPLEX_GATEWAY, spec.element.id)
        self._refuse_transaction(token)
        waits = [descendant.wait_id for descendant in self._instance.subtree(token) if descendant.wait is not None]
        self._instance.withdrawn.update(waits)
        if token.state == AT_A_JOIN:
            spec.leave_line(token)
        self._instance.terminate(token)
        return waits

    def _path_to_element(self, workflow: Any, element_id: str) -> list[FlowNode]:
        """Return the sub-processes between a scope and an element, outermost first, followed by the element."""
        specs = self._instance.model.specs
        spec = specs.get(element_id)
        if spec is None:
            raise _make_refusal(ObstacleCode.UNKNOWN_ELEMENT, element_id)
        is_event_driven = spec.handles_events or spec.element.for_compensation or isinstance(spec, BoundaryEvent)
        # An activity has a `start_quantity_join` if it needs several tokens to start.
        if is_event_driven or spec.joins or spec.start_quantity_join is not None:
            raise _make_refusal(ObstacleCode.NOT_A_PLACE, element_id)
        path = [spec]
        while path[0].scope_spec is not workflow.spec:
            enclosing = specs.get(path[0].scope_spec.name)
            if enclosing is None:
                raise _make_refusal(ObstacleCode.OTHER_SCOPE, element_id)
            checks = {
                ObstacleCode.IN_A_BODY: isinstance(enclosing, RepeatedActivity),
                ObstacleCode.TRANSACTION: enclosing.element.kind is ElementKind.TRANSACTION,
                ObstacleCode.EVENT_HANDLER: enclosing.handles_events,
                ObstacleCode.NOT_A_PLACE: isinstance(enclosing, AdHocSubProcess)
                or enclosing.start_quantity_join is not None,
            }
            for code, applies in checks.items():
                if applies:
                    raise _make_refusal(code, element_id)
            path.insert(0, enclosing)
        return path

    def _start_token(self, workflow: Any, path: Sequence[FlowNode]) -> None:
        """Start a token at the end of a path, opening the enclosing sub-processes without starting their flow."""
        self._instance.has_placed_tokens = True
        self._changed_scopes[id(workflow)] = workflow
        *subprocesses, target = path
        for spec in subprocesses:
            assert isinstance(spec, SubProcess)
            host = self._instance.new_token(spec, workflow)
            spec.enter(host)
            workflow = spec.open(host)
            self._instance.listen(workflow)
            self._changed_scopes[id(workflow)] = workflow
        self._instance.set_out(workflow, [target])

    # -- shared helpers ----------------------------------------------------------------------------------------------

    def find(self, token_id: str) -> Token:
        """Return the token with this ID, or refuse the repair if it is gone or must not be changed."""
        token = self._instance.find(token_id)
        spec: Any = None if token is None else token.task_spec
        if token is None or spec.beside_scope or spec.holds_choice or isinstance(spec, (BoundaryEvent, EventPart)):
            raise _make_refusal(ObstacleCode.MOVED_ON)
        ancestor: Token | None = token
        while ancestor is not None:
            # These are set on tokens that take part in a running compensation.
            if ancestor.driver is not None or ancestor.pending is not None:
                raise _make_refusal(ObstacleCode.UNDOING, token.task_spec.element.id)
            ancestor = ancestor.wrapper or ancestor.workflow.host
        return token

    def _expect_alive(self, token: Token) -> None:
        """Refuse the repair if the token has already ended with an earlier repair step or another token."""
        if not token.alive:
            raise _make_refusal(ObstacleCode.MOVED_ON, token.task_spec.element.id)

    def _refuse_transaction(self, token: Token) -> None:
        """Refuse to end a transaction sub-process, because its work would not be compensated."""
        for descendant in self._instance.subtree(token):
            if descendant.task_spec.element.kind is ElementKind.TRANSACTION:
                raise _make_refusal(ObstacleCode.TRANSACTION, descendant.task_spec.element.id)

    def _unschedule(self, token: Token) -> None:
        """Remove a token from the scheduler's queues and from the stuck tokens."""
        self._instance.parked.pop(token.id, None)
        for queue in (self._instance.moving, self._instance.work):
            if token in queue:
                queue.remove(token)


def _make_refusal(code: ObstacleCode, element_id: str = "", to: str = "", *, message: str = "") -> Refused:
    return Refused(Obstacle(code, element_id, to, message))
