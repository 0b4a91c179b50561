"""The interpreter's public API, which loads an instance, runs it to its next waits and saves it.

A wait is a point at which a token waits, for example for a user task, job or message. The state is stored in named
parts, and `part` names the one with the waiting token. Each repetition of an activity is a body, which may have its own
part. A token's `task_spec` is its node, and a `workflow` holds the tokens inside the sub-process `workflow.host`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, ClassVar, Self

from saanphaen.engine.errors import InvalidVariables, StateConflict
from saanphaen.engine.interpreter.build import NotExecutable, build
from saanphaen.engine.interpreter.contract import (
    CloseReason,
    Effect,
    ElementEntered,
    FailedVariables,
    ProcessState,
    StateChange,
    StepContext,
    StepFailed,
    Variables,
    WaitKind,
)
from saanphaen.engine.interpreter.elements.ad_hoc_sub_process import AdHocSubProcess
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.listening import EventPart, ListeningNode
from saanphaen.engine.interpreter.elements.multi_instance import MultiInstanceActivity
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.elements.throwing import deliver_signal, escalate, throw_error
from saanphaen.engine.interpreter.expressions import whole_number
from saanphaen.engine.interpreter.item_labels import list_item_labels
from saanphaen.engine.interpreter.mappings import correct_inputs, write_variables
from saanphaen.engine.interpreter.model import ProcessModel
from saanphaen.engine.interpreter.recomputing import recompute_failed_values
from saanphaen.engine.interpreter.scheduler import RunningInstance
from saanphaen.engine.interpreter.scopes import Scope, deep_copy
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, READY, Token
from saanphaen.engine.interpreter.start import begin_instance
from saanphaen.engine.interpreter.state_codec import load_head, write_parts
from saanphaen.engine.interpreter.state_parts import StateParts

__all__ = ["LoadedProcess", "NotExecutable", "ProcessModel", "build"]


class LoadedProcess:
    """A process instance in memory, for one step.

    Methods such as `start`, `complete` and `fire` only close the wait and store the results. `run` then moves the
    tokens, so the action itself can be saved even if what follows it fails.
    """

    instance_class: ClassVar[type[RunningInstance]] = RunningInstance

    def __init__(self, instance: RunningInstance) -> None:
        self._instance = instance
        self._parked = tuple(instance.parked)
        self.had_one_token = len(instance.index) == 1
        """Whether the instance had exactly one token when it was loaded, and therefore no other waits."""

    @classmethod
    def start(
        cls,
        model: ProcessModel,
        variables: Mapping[str, Any],
        context: StepContext,
        *,
        start_element_id: str | None = None,
        failed: FailedVariables | None = None,
    ) -> LoadedProcess:
        """Start an instance at its plain start events, or at the element whose event has occurred.

        Raises:
            StepFailed: There is no such place to start.
        """
        instance = RunningInstance(model, context, StateParts())
        instance.scope.failed = dict(failed or {})
        begin_instance(instance, variables, start_element_id)
        return cls(instance)

    @classmethod
    def load(cls, model: ProcessModel, state: ProcessState, context: StepContext) -> Self:
        """Load an instance from its stored state."""
        instance = cls.instance_class(model, context, StateParts(state))
        load_head(instance)
        return cls(instance)

    # -- actions ------------------------------------------------------------------------------------------------------

    def complete(self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None) -> None:
        """Complete a user task or job.

        Raises:
            StateConflict: No open wait has this ID.
        """
        token = self._require_waiting_token(wait_id, part)
        self._instance.complete(token, deep_copy(dict(variables or {})))

    def fire(self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None, key: str = "") -> None:
        """Trigger a timer, message or signal wait. The first message can set the instance's correlation key.

        Raises:
            StateConflict: No open wait has this ID.
        """
        token = self._require_waiting_token(wait_id, part)
        # For a message wait, `token.name` is the variable that will hold the correlation key.
        if key and token.wait is WaitKind.MESSAGE and token.name is not None:
            self._instance.take_up(token.id)  # the message supplies a key that could not be evaluated
            write_variables(self._instance, self._instance.scope, {token.name: key})
        token.task_spec.triggered(token, deep_copy(dict(variables or {})))

    def signal(self, waits: Iterable[tuple[str, str]], variables: Mapping[str, Any] | None = None) -> None:
        """Deliver a signal to waits, given by ID and part. Waits that the signal itself ends are skipped."""
        listeners = [self._find_waiting_token(wait_id) for wait_id, _part in waits]
        deliver_signal(self._instance, [token for token in listeners if token is not None], variables or {})

    def child_completed(
        self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None, failed: FailedVariables | None = None
    ) -> None:
        """Complete a call activity whose child instance has ended.

        Raises:
            StateConflict: No open wait has this ID.
        """
        if failed:
            self._require_waiting_token(wait_id, part).failed = failed
        self.fire(wait_id, part, variables)

    def apply_child_variables(self, wait_id: str, part: str, variables: Mapping[str, Any]) -> None:
        """Apply a child instance's variables to its call activity, ahead of its error or escalation.

        Raises:
            StateConflict: No open wait has this ID.
            StepFailed: An output mapping cannot be evaluated.
        """
        token = self._require_waiting_token(wait_id, part)
        token.task_spec.receive_child_variables(token, deep_copy(dict(variables)))

    def escalate(self, wait_id: str, part: str, code: str, variables: Mapping[str, Any] | None = None) -> None:
        """Propagate an escalation from a user task, or from a call activity whose child did not catch it.

        Raises:
            StateConflict: No open wait has this ID.
        """
        escalate(self._instance, self._require_waiting_token(wait_id, part), code, deep_copy(dict(variables or {})))

    def throw_error(
        self, wait_id: str, part: str, code: str, message: str = "", variables: Mapping[str, Any] | None = None
    ) -> None:
        """Propagate a business error from a job, user task or call activity.

        Raises:
            StateConflict: No open wait has this ID.
            StepFailed: Nothing catches the error.
        """
        throw_error(
            self._instance, self._require_waiting_token(wait_id, part), code, message, deep_copy(dict(variables or {}))
        )

    def cancel(self) -> None:
        """Remove all tokens and close all waits."""
        self._instance.terminate_scope(self._instance)
        self._instance.ended = True

    def set_variables(self, scope: str, variables: Mapping[str, Any]) -> None:
        """Set variables in a scope, given by its token's ID. The process ID or an empty ID means the process.

        The input mappings of unfinished work are re-evaluated with the new values, and so are failed values.

        Raises:
            StateConflict: There is no such scope.
            StepFailed: An input mapping cannot be evaluated with the new values.
        """
        instance = self._instance
        target: Scope | None = instance.scope
        if scope not in ("", instance.scope.id):
            token = instance.find(scope)
            target = token.scope if token is not None and token.own_scope else None
        if target is None:
            raise StateConflict(f"Expected a scope of variables {scope!r}, but there is none.")
        for name, value in variables.items():
            target.values[name] = deep_copy(value)
            instance.note_variable(target, name)
        for token in self._work_with_inputs():
            if token.scope.is_within(target):
                correct_inputs(instance, token, target, variables.keys())
        recompute_failed_values(instance, target, variables.keys())

    def redispatch_job(self, wait_id: str, part: str) -> None:
        """Withdraw a job and execute its element again, so that the handler is looked up again.

        Raises:
            StateConflict: No open wait has this ID.
        """
        token = self._require_waiting_token(wait_id, part)
        self._instance.close_wait(token, CloseReason.CANCELLED)
        # The new wait gets a new ID.
        token.firing += 1
        token.set_state(READY)
        self._instance.work.append(token)

    def add_item(self, variable: str, item: object, element_ids: Sequence[str]) -> None:
        """Append an item to a process-level list, and start it in the activity that works through that list."""
        items = self._instance.scope.get(variable)
        if isinstance(items, list) and item not in items:
            self.set_variables("", {variable: [*items, item]})
            self.start_item(item, element_ids)

    def start_item(self, item: object, element_ids: Sequence[str]) -> bool:
        """Run an item in the multi-instance activity among these elements, and return whether that was possible."""
        specs = map(self._instance.model.specs.get, element_ids)
        return any(
            spec.start_item(workflow, item)
            for spec in specs
            if isinstance(spec, MultiInstanceActivity)
            for workflow in self._instance.workflows()
            if workflow.spec is spec.scope_spec
        )

    def repeat_body(self, part: str, element_ids: Sequence[str], item: object = None) -> None:
        """Run the item of a finished body again. Without the `item`, the body's state `part` identifies it.

        Raises:
            StateConflict: None of the elements is a running parallel multi-instance activity that can repeat the item.
        """
        if item is not None and self.start_item(item, element_ids):
            return
        wrapper_id, _dot, index = part.rpartition(".")
        wrapper = self._instance.find(wrapper_id)
        if not (
            wrapper is not None
            and isinstance(wrapper.task_spec, MultiInstanceActivity)
            and wrapper.task_spec.element.id in element_ids
            and wrapper.task_spec.repeat_body(wrapper, int(index))
        ):
            raise StateConflict(f"Expected {element_ids[0]!r} to be able to repeat an item, but it cannot.")

    def activate(self, ad_hoc: str, element_ids: Sequence[str]) -> None:
        """Start elements in an ad-hoc sub-process, which is identified by its token ID or element ID.

        Raises:
            StateConflict: The ID does not match exactly one running sub-process, or nothing can start now.
            InvalidArgument: An element is not among the choices.
        """
        workflow = self._require_ad_hoc(ad_hoc)
        workflow.host.task_spec.activate(workflow, element_ids)

    def conclude(self, ad_hoc: str) -> None:
        """End an ad-hoc sub-process on request. It is identified as in `activate`.

        Raises:
            StateConflict: The ID does not match exactly one running sub-process, or a condition ends it.
        """
        workflow = self._require_ad_hoc(ad_hoc)
        workflow.host.task_spec.conclude(workflow)

    def may_conclude(self) -> frozenset[str]:
        """Return the token IDs of the ad-hoc sub-processes that a user may end."""
        return frozenset(
            workflow.host.id for workflow in self._ad_hoc_workflows() if workflow.host.task_spec.may_conclude(workflow)
        )

    def _require_ad_hoc(self, ad_hoc: str) -> Any:
        matches = [
            workflow
            for workflow in self._ad_hoc_workflows()
            if ad_hoc in (workflow.host.id, workflow.host.task_spec.element.id)
        ]
        if len(matches) != 1:
            raise StateConflict(
                f"Expected one running ad-hoc sub-process {ad_hoc!r}, but there are {len(matches)}.", ad_hoc=ad_hoc
            )
        return matches[0]

    def choices(self) -> list[tuple[str, str, tuple[str, ...]]]:
        """Return the token ID, element ID and startable elements of each running ad-hoc sub-process.

        This loads all multi-instance bodies.
        """
        sub_processes: list[tuple[str, str, tuple[str, ...]]] = []
        for workflow in self._ad_hoc_workflows():
            spec = workflow.host.task_spec
            startable_ids = tuple(node.element.id for node in spec.choices(workflow))
            sub_processes.append((workflow.host.id, spec.element.id, startable_ids))
        return sub_processes

    def take_up(self, token: str | None = None) -> None:
        """Retry one parked token, or all of them. A token that is no longer parked is ignored."""
        for token_id in (token,) if token is not None else tuple(self._instance.parked):
            self._instance.take_up(token_id)

    # -- run and save -------------------------------------------------------------------------------------------------

    def run(self, budget: int, avoid: frozenset[str] = frozenset()) -> bool:
        """Move tokens until none can move. Return False if the budget ran out and another step must follow.

        Args:
            budget: How many elements may be entered.
            avoid: The IDs of tokens that have failed. They are parked where they failed, and the others continue.

        Raises:
            StepFailed: An element failed, and this object must be discarded.
        """
        return self._instance.run(budget, avoid)

    @property
    def parked(self) -> tuple[str, ...]:
        """The IDs of failed or postponed tokens, each of which waits for a job of its own."""
        return tuple(self._instance.parked)

    @property
    def postponed(self) -> tuple[str, ...]:
        """The IDs of the parked tokens whose work this step has left to the worker."""
        return tuple(token for token in self._instance.postponed if token in self._instance.parked)

    def attempts_of(self, token_id: str) -> int | None:
        """Return the number of attempts configured for a token's element, or None if it has none."""
        job_token = self._instance.find(token_id)
        work = None if job_token is None else job_token.task_spec.element.work
        if job_token is None or work is None:
            return None
        try:
            return whole_number(work.retries, job_token.scope, self._instance.context, job_token.task_spec.element.id)
        except StepFailed:
            return None  # an invalid setting falls back to the default

    @property
    def parked_before(self) -> tuple[str, ...]:
        """The IDs of the tokens that were parked when the process was loaded."""
        return self._parked

    def drain(self) -> list[Effect]:
        """Return and clear the effects recorded since the last call, in order."""
        effects = self._instance.effects
        self._instance.effects = []
        return effects

    def change(self) -> StateChange:
        """Serialise the state, and return the parts to write and delete.

        Raises:
            StepFailed: A variable has a value that cannot be stored exactly.
        """
        try:
            write_parts(self._instance)
        except InvalidVariables as error:
            raise StepFailed(self._instance.model.process.id, "invalid_variables", str(error)) from error
        return self._instance.parts.change()

    # -- reading ------------------------------------------------------------------------------------------------------

    def is_waiting(self, wait_id: str) -> bool:
        """Return whether an open wait has this ID."""
        return self._find_waiting_token(wait_id) is not None

    def variables(self, wait_id: str | None = None, part: str = "") -> Variables:
        """Return the variables visible from a wait, or from the process scope.

        Raises:
            StateConflict: No open wait has this ID.
        """
        if wait_id is None:
            return deep_copy(self._instance.scope.everything())
        token = self._require_waiting_token(wait_id, part)
        spec = token.task_spec
        scope = spec.scope_for(token) if isinstance(spec, ListeningNode) else token.scope
        return deep_copy(scope.everything())

    def job_variables(self, wait_id: str, *, whole_scope: bool = False) -> Variables | None:
        """Return a job's variables, or None if it has ended. With `whole_scope`, input mappings hide nothing."""
        token = self._find_waiting_token(wait_id)
        if token is None or token.wait is not WaitKind.JOB:
            return None
        return self.variables(wait_id) if whole_scope else token.task_spec.input_variables(token)

    def active_elements(self, token_ids: Sequence[str] | None = None) -> list[ElementEntered]:
        """Return the elements that these tokens, or else all tokens, have entered or are parked at."""
        instance = self._instance
        if token_ids is None:
            tokens = [token for root in instance.root_tokens() for token in instance.subtree(root)]
        else:
            tokens = [token for token in map(instance.find, token_ids) if token is not None]
        return [
            ElementEntered(token.task_spec.element.id, token.id, token.wrapper is not None)
            for token in tokens
            if token.entered or token.id in instance.parked
        ]

    def tokens(self) -> list[tuple[str, str, str]]:
        """Return the ID, element ID and kind of every token except listeners. This loads all bodies."""
        positions = []
        stack = list(reversed(self._instance.root_tokens()))
        while stack:
            token = stack.pop()
            # Skip listeners for event sub-processes, and omit the helper token around each ad-hoc choice.
            if token.task_spec.beside_scope:
                continue
            if not token.task_spec.holds_choice:
                positions.append((token.id, token.task_spec.element.id, _token_kind(token)))
            children = reversed(self._instance.below(token))
            stack.extend(child for child in children if not isinstance(child.task_spec, (BoundaryEvent, EventPart)))
        return positions

    def items_of(self, token_id: str) -> tuple[str, ...]:
        """Return the labels of the multi-instance items that a token works on, outermost first."""
        token = self._instance.find(token_id)
        return list_item_labels(token) if token is not None else ()

    def is_whole(self, token_id: str) -> bool:
        """Return whether a token is the wrapper of a repeated activity, rather than one repetition."""
        token = self._instance.find(token_id)
        return token is not None and token.many is not None

    def _work_with_inputs(self) -> list[Token]:
        """Return the tokens with evaluated inputs whose work is blocked or is waiting for a worker."""
        instance = self._instance
        if not any(element.inputs for element in instance.model.process.elements.values()):
            return []
        all_tokens = (token for root in instance.root_tokens() for token in instance.subtree(root))
        mapped = (
            token for token in all_tokens if isinstance(token.task_spec, WorkNode) and token.task_spec.element.inputs
        )
        return [token for token in mapped if token.own_scope and (token.state == READY or token.wait is WaitKind.JOB)]

    def _ad_hoc_workflows(self) -> list[Any]:
        if not self._instance.model.has_ad_hoc:
            return []
        self.tokens()  # loads all bodies
        subprocesses = self._instance.workflows()[1:]
        workflows = [workflow for workflow in subprocesses if isinstance(workflow.host.task_spec, AdHocSubProcess)]
        return sorted(workflows, key=lambda workflow: self._instance.age(workflow.host))

    def _find_waiting_token(self, wait_id: str) -> Token | None:
        token = self._instance.find(wait_id.partition(":")[0])
        return token if token is not None and token.wait is not None and token.wait_id == wait_id else None

    def _require_waiting_token(self, wait_id: str, part: str) -> Token:
        token = self._find_waiting_token(wait_id)
        if token is None:
            raise StateConflict(
                f"Expected an element waiting under {wait_id!r}, but it has ended.", wait=wait_id, part=part
            )
        return token


def _token_kind(token: Token) -> str:
    if token.wait is not None:
        return WaitKind(token.wait).value
    for part in token.children:
        if isinstance(part.task_spec, EventPart) and part.wait is not None:
            return WaitKind(part.wait).value
    return "join" if token.state == AT_A_JOIN else "other"
