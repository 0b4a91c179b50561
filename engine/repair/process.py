"""The door for repairs: tokens of a run are moved, counted as done or dropped, variables set; then the run goes on.

Where tokens are put must be a place in which a run of this version can come to stand with all others of the scope
(`engine.migration.reachable_states`): no join waits for ever then, and none goes on twice.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, ClassVar

from engine.bpmn.model import ElementKind
from engine.errors import StateConflict
from engine.interpreter.contract import CloseReason
from engine.interpreter.elements.ad_hoc_sub_process import AdHocSubProcess
from engine.interpreter.elements.boundary_event import BoundaryEvent
from engine.interpreter.elements.complex_gateway import ComplexJoin
from engine.interpreter.elements.event_gateway import EventGateway
from engine.interpreter.elements.listening import EventPart, ListeningNode
from engine.interpreter.elements.repeated_activity import RepeatedActivity
from engine.interpreter.elements.sub_process import SubProcess
from engine.interpreter.process import LoadedProcess
from engine.interpreter.scheduler import RunningInstance
from engine.interpreter.scopes import copied
from engine.interpreter.spiffworkflow import AT_A_JOIN, DONE, ON_ITS_WAY, FlowNode, Token
from engine.migration.plan import Obstacle, ObstacleCode
from engine.migration.reachable_states import ReachableStates, TooManyWays
from engine.repair.instance import Earlier, Refused, RepairedInstance, Times
from engine.repair.plan import RepairAct, RepairStep

__all__ = ["Earlier", "Refused", "RepairedProcess", "Times"]


class RepairedProcess(LoadedProcess):
    """A process instance in the step that repairs it."""

    runs_as: ClassVar[type[RunningInstance]] = RepairedInstance

    @property
    def instance(self) -> RepairedInstance:
        """The run in memory."""
        assert isinstance(self._instance, RepairedInstance)
        return self._instance

    def repair(self, steps: Iterable[RepairStep], times: Times, entered: frozenset[str]) -> None:
        """Do the steps of a repair; `run` does what follows.

        Args:
            steps: What is done, in order.
            times: What has run before at the elements of the process, and what becomes of it.
            entered: The elements to which the run has ever come.

        Raises:
            Refused: The run would not be sound afterwards.
            StepFailed: What begins asks for data that the run does not have.
        """
        self.instance.take_times(times)
        repairing = _RepairPass(self, times, entered)
        todo = [(step, [repairing.find(token_id) for token_id in step.tokens]) for step in steps]
        for step, tokens in todo:
            repairing.do(step, tokens)
        repairing.look_at_states()


class _RepairPass:
    """One pass over the steps of a repair."""

    def __init__(self, process: RepairedProcess, times: Times, entered: frozenset[str]) -> None:
        self._process = process
        self._instance = process.instance
        self._tasks = {one.wait_id: one for one in times.earlier if one.task and one.is_open}
        self._entered = entered
        self._touched: dict[int, Any] = {}  # scopes in which tokens were set or dropped

    def do(self, step: RepairStep, tokens: Sequence[Token]) -> None:
        """Do one step."""
        if step.act is RepairAct.SET:
            self._set(step)
        elif step.act in (RepairAct.SKIP, RepairAct.LEAVE_OUT):
            for token in tokens:
                self._expect_alive(token)
                self._skip(token, step)
        elif step.act is RepairAct.DROP:
            self._drop(tokens)
        elif step.act in (RepairAct.MOVE, RepairAct.REPEAT):
            self._put(tokens, step)

    def look_at_states(self) -> None:
        """Refuse what no run of this version can ever come to."""
        for workflow in self._touched.values():
            tokens = [token for token in workflow.root_tokens() if not token.task_spec.beside_scope]
            if not tokens:  # a later step has ended it
                continue
            spots = [(one.task_spec.element.id, (one.flow or "") if one.task_spec.joins else "") for one in tokens]
            where = tokens[-1].task_spec.element.id
            try:
                if not ReachableStates(self._instance.model.process, workflow.spec.name).can_be(spots):
                    raise _refused(ObstacleCode.NO_SUCH_STATE, where)
            except TooManyWays as error:
                raise _refused(ObstacleCode.CANNOT_TELL, where) from error

    # -- data ---------------------------------------------------------------------------------------------------------

    def _set(self, step: RepairStep) -> None:
        try:
            self._process.set_variables(step.scope, step.variables)
        except StateConflict as conflict:
            raise _refused(ObstacleCode.NO_SCOPE, message=conflict.message) from conflict
        self._process.take_up()

    # -- a token goes on as if what it waits for were done ------------------------------------------------------------

    def _skip(self, token: Token, step: RepairStep) -> None:
        instance, spec, results = self._instance, token.task_spec, copied(dict(step.variables))
        inside = instance.subprocesses.get(token.id)
        has_begun = token.state != ON_ITS_WAY or not isinstance(spec, RepeatedActivity)
        if token.state in (AT_A_JOIN, DONE) or isinstance(spec, EventGateway) or not has_begun:
            raise _refused(ObstacleCode.CANNOT_SKIP, spec.element.id)
        self._refuse_transaction(token)
        self._take_out(token)
        if token.many is not None:
            spec.end_early(token)
            return
        if inside is not None:
            instance.terminate_scope(inside)
        instance.close_wait(token, CloseReason.CANCELLED)
        if isinstance(spec, ListeningNode):
            instance.close_listeners(token)
            spec.happened(token, None, results)
        else:
            instance.complete(token, results)

    # -- tokens end, and perhaps another begins -----------------------------------------------------------------------

    def _drop(self, tokens: Sequence[Token]) -> None:
        for token in tokens:
            workflow = token.workflow
            self._end(token)
            if self._instance.is_empty(workflow):
                raise _refused(ObstacleCode.LAST_ONE, token.task_spec.element.id)
            self._touched[id(workflow)] = workflow

    def _put(self, tokens: Sequence[Token], step: RepairStep) -> None:
        if not tokens:
            raise _refused(ObstacleCode.MOVED_ON)
        workflow = tokens[0].workflow
        if any(token.workflow is not workflow for token in tokens):
            raise _refused(ObstacleCode.OTHER_SCOPE, tokens[0].task_spec.element.id, step.to)
        way = self._way(workflow, step.to)
        if step.act is RepairAct.REPEAT and step.to not in self._entered:
            raise _refused(ObstacleCode.NEVER_THERE, step.to)
        ended = [wait for token in tokens for wait in self._end(token)]
        timed = [self._tasks[wait] for wait in ended if wait in self._tasks and self._tasks[wait].due_at is not None]
        if len(timed) == 1:
            self._instance.instead[step.to] = timed[0]
        self._begin(workflow, way)

    def _end(self, token: Token) -> list[str]:
        """End a token with all that is inside and beside it; return the waits that are over by that."""
        self._expect_alive(token)
        spec = token.task_spec
        if token.parent is not token.workflow.task_tree:
            raise _refused(ObstacleCode.IN_A_RACE if token.wrapper is None else ObstacleCode.IN_A_BODY, spec.element.id)
        if spec.handles_events:
            raise _refused(ObstacleCode.EVENT_HANDLER, spec.element.id)
        if isinstance(spec, ComplexJoin):
            raise _refused(ObstacleCode.COMPLEX_GATEWAY, spec.element.id)
        self._refuse_transaction(token)
        waits = [one.wait_id for one in self._instance.subtree(token) if one.wait is not None]
        self._instance.withdrawn.update(waits)
        if token.state == AT_A_JOIN:
            spec.leave_line(token)
        self._instance.terminate(token)
        return waits

    def _way(self, workflow: Any, element_id: str) -> list[FlowNode]:
        """Return how one comes from a scope to an element in it: sub-processes, each around the next, then that."""
        specs = self._instance.model.specs
        spec = specs.get(element_id)
        if spec is None:
            raise _refused(ObstacleCode.UNKNOWN_ELEMENT, element_id)
        closed = spec.handles_events or spec.element.for_compensation or isinstance(spec, BoundaryEvent)
        if closed or spec.joins or spec.door is not None:
            raise _refused(ObstacleCode.NOT_A_PLACE, element_id)
        way = [spec]
        while way[0].scope_spec is not workflow.spec:
            around = specs.get(way[0].scope_spec.name)
            if around is None:
                raise _refused(ObstacleCode.OTHER_SCOPE, element_id)
            found = {
                ObstacleCode.IN_A_BODY: isinstance(around, RepeatedActivity),
                ObstacleCode.TRANSACTION: around.element.kind is ElementKind.TRANSACTION,
                ObstacleCode.EVENT_HANDLER: around.handles_events,
                ObstacleCode.NOT_A_PLACE: isinstance(around, AdHocSubProcess) or around.door is not None,
            }
            for code, is_so in found.items():
                if is_so:
                    raise _refused(code, element_id)
            way.insert(0, around)
        return way

    def _begin(self, workflow: Any, way: Sequence[FlowNode]) -> None:
        """Let a token arrive; the sub-processes around it are opened for that, and nothing else in them begins."""
        self._instance.begins_anew = True
        self._touched[id(workflow)] = workflow
        *around, target = way
        for spec in around:
            assert isinstance(spec, SubProcess)
            host = self._instance.new_token(spec, workflow)
            spec.enter(host)
            workflow = spec.open(host)
            self._instance.listen(workflow)
            self._touched[id(workflow)] = workflow
        self._instance.set_out(workflow, [target])

    # -- what they share ----------------------------------------------------------------------------------------------

    def find(self, token_id: str) -> Token:
        """Return a token with which something may be done."""
        token = self._instance.find(token_id)
        spec: Any = None if token is None else token.task_spec
        if token is None or spec.beside_scope or spec.holds_choice or isinstance(spec, (BoundaryEvent, EventPart)):
            raise _refused(ObstacleCode.MOVED_ON)
        one: Token | None = token
        while one is not None:
            if one.driver is not None or one.pending is not None:
                raise _refused(ObstacleCode.UNDOING, token.task_spec.element.id)
            one = one.wrapper or one.workflow.host
        return token

    def _expect_alive(self, token: Token) -> None:
        """Refuse what an earlier step, or token, has taken along."""
        if not token.alive:
            raise _refused(ObstacleCode.MOVED_ON, token.task_spec.element.id)

    def _refuse_transaction(self, token: Token) -> None:
        """Refuse to end a transaction whose work nobody would undo."""
        for one in self._instance.subtree(token):
            if one.task_spec.element.kind is ElementKind.TRANSACTION:
                raise _refused(ObstacleCode.TRANSACTION, one.task_spec.element.id)

    def _take_out(self, token: Token) -> None:
        """Let a token that was to move, or is stuck, not do what it would have done next."""
        self._instance.parked.pop(token.id, None)
        for queue in (self._instance.moving, self._instance.work):
            if token in queue:
                queue.remove(token)


def _refused(code: ObstacleCode, element_id: str = "", to: str = "", *, message: str = "") -> Refused:
    return Refused(Obstacle(code, element_id, to, message))
