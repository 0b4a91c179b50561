"""The door of the room: one running process, loaded, acted on, run to its next wait states, and saved."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, ClassVar, Self

from engine.errors import InvalidVariables, StateConflict
from engine.interpreter.build import NotExecutable, build
from engine.interpreter.contract import (
    CloseReason,
    Effect,
    ElementEntered,
    ProcessState,
    StateChange,
    StepContext,
    StepFailed,
    Variables,
    WaitKind,
)
from engine.interpreter.elements.ad_hoc_sub_process import AdHocSubProcess
from engine.interpreter.elements.boundary_event import BoundaryEvent
from engine.interpreter.elements.listening import EventPart, ListeningNode
from engine.interpreter.elements.node import WorkNode
from engine.interpreter.elements.throwing import escalate, hear, throw_error
from engine.interpreter.expressions import whole_number
from engine.interpreter.item_labels import items_of
from engine.interpreter.mappings import correct_inputs, write
from engine.interpreter.model import ProcessModel
from engine.interpreter.scheduler import RunningInstance
from engine.interpreter.scopes import Scope, copied
from engine.interpreter.spiffworkflow import AT_A_JOIN, DUE, Token
from engine.interpreter.start import begin
from engine.interpreter.state_codec import load_head, write_parts
from engine.interpreter.state_parts import Parts

__all__ = ["LoadedProcess", "NotExecutable", "ProcessModel", "build"]


class LoadedProcess:
    """A process instance in memory, for one step.

    `start`, `complete`, `fire` and their like only note what happened: the wait is closed, results are kept. `run` does
    the rest, so that what happened can be saved by itself even when the rest fails.
    """

    runs_as: ClassVar[type[RunningInstance]] = RunningInstance

    def __init__(self, instance: RunningInstance) -> None:
        self._instance = instance
        self._parked = tuple(instance.parked)
        self.had_one_token = len(instance.index) == 1
        """Whether there was nothing but one token when it was taken up: what that waits for is all that waits."""

    @classmethod
    def start(
        cls,
        model: ProcessModel,
        variables: Mapping[str, Any],
        context: StepContext,
        *,
        start_element_id: str | None = None,
    ) -> LoadedProcess:
        """Begin an instance at its plain start events, or at the given element whose event has come.

        Raises:
            StepFailed: There is no such place to start.
        """
        instance = RunningInstance(model, context, Parts())
        begin(instance, variables, start_element_id)
        return cls(instance)

    @classmethod
    def load(cls, model: ProcessModel, state: ProcessState, context: StepContext) -> Self:
        """Take an instance up from its stored state."""
        instance = cls.runs_as(model, context, Parts(state))
        load_head(instance)
        return cls(instance)

    # -- what happened ------------------------------------------------------------------------------------------------

    def complete(self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None) -> None:
        """Note that a user task or job is done.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        token = self._waiting(wait_id, part)
        self._instance.complete(token, copied(dict(variables or {})))

    def fire(self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None, key: str = "") -> None:
        """Note that a timer is due, or that a message or signal has come; the first message of a run tells its key.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        token = self._waiting(wait_id, part)
        if key and token.wait is WaitKind.MESSAGE and token.name is not None:
            self._instance.take_up(token.id)  # what the message says mends a key that could not be read
            write(self._instance, self._instance.scope, {token.name: key})
        token.task_spec.triggered(token, copied(dict(variables or {})))

    def signal(self, waits: Iterable[tuple[str, str]], variables: Mapping[str, Any] | None = None) -> None:
        """Note that a signal has come to waits, by id and part; those that it ended itself are passed over."""
        found = [self._find(wait_id) for wait_id, _part in waits]
        hear(self._instance, [token for token in found if token is not None], variables or {})

    def child_completed(self, wait_id: str, part: str, variables: Mapping[str, Any] | None = None) -> None:
        """Note that the child of a call activity has ended.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        self.fire(wait_id, part, variables)

    def child_told(self, wait_id: str, part: str, variables: Mapping[str, Any]) -> None:
        """Note what the child of a call activity has when an error or escalation leaves it, which comes next.

        Raises:
            StateConflict: Nothing waits under this id.
            StepFailed: An output mapping cannot be evaluated.
        """
        token = self._waiting(wait_id, part)
        token.task_spec.told(token, copied(dict(variables)))

    def escalate(self, wait_id: str, part: str, code: str, variables: Mapping[str, Any] | None = None) -> None:
        """Take an escalation outwards from a call activity whose child did not catch it, or from a user task.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        escalate(self._instance, self._waiting(wait_id, part), code, copied(dict(variables or {})))

    def throw_error(
        self, wait_id: str, part: str, code: str, message: str = "", variables: Mapping[str, Any] | None = None
    ) -> None:
        """Take a business error outwards from a job, user task or call activity.

        Raises:
            StateConflict: Nothing waits under this id.
            StepFailed: Nobody catches it.
        """
        throw_error(self._instance, self._waiting(wait_id, part), code, message, copied(dict(variables or {})))

    def cancel(self) -> None:
        """Remove everything: all waits close."""
        self._instance.terminate_scope(self._instance)
        self._instance.ended = True

    def set_variables(self, scope: str, variables: Mapping[str, Any]) -> None:
        """Give variables values in a scope: the process by its id (or nothing), others by the id of their token.

        They reach work that is still to be done through its inputs, too.

        Raises:
            StateConflict: There is no such scope.
            StepFailed: An input cannot be evaluated with them.
        """
        instance = self._instance
        target: Scope | None = instance.scope
        if scope not in ("", instance.scope.id):
            token = instance.find(scope)
            target = token.scope if token is not None and token.own_scope else None
        if target is None:
            raise StateConflict(f"Expected a scope of variables {scope!r}, but there is none.")
        for name, value in variables.items():
            target.values[name] = copied(value)
            instance.note_variable(target, name)
        for token in self._work_with_inputs():
            if token.scope.is_within(target):
                correct_inputs(instance, token, target, variables.keys())

    def work_anew(self, wait_id: str, part: str) -> None:
        """Withdraw a job: its step looks again for who does its work.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        token = self._waiting(wait_id, part)
        self._instance.close_wait(token, CloseReason.CANCELLED)
        token.firing += 1
        token.mark(DUE)
        self._instance.work.append(token)

    def merge_variables(self, wait_id: str, part: str, variables: Mapping[str, Any]) -> None:
        """Give variables values as seen from a wait: each where its name lives, else in the outermost scope.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        write(self._instance, self._waiting(wait_id, part).scope, copied(dict(variables)))

    def activate(self, ad_hoc: str, element_ids: Sequence[str]) -> None:
        """Begin what somebody has chosen inside an ad-hoc sub-process: named by its token's id, or by its element's.

        Raises:
            StateConflict: None is running, or several are: name its token; or nothing may be begun now.
            InvalidArgument: It is none of what may be chosen.
        """
        found = self._one_ad_hoc(ad_hoc)
        found.host.task_spec.activate(found, element_ids)

    def conclude(self, ad_hoc: str) -> None:
        """End an ad-hoc sub-process because somebody says that it is done; it is named as in `activate`.

        Raises:
            StateConflict: None is running, or several are; or a condition ends it.
        """
        found = self._one_ad_hoc(ad_hoc)
        found.host.task_spec.conclude(found)

    def may_conclude(self) -> frozenset[str]:
        """Return the tokens of those ad-hoc sub-processes that somebody may end."""
        return frozenset(one.host.id for one in self._ad_hoc() if one.host.task_spec.may_conclude(one))

    def _one_ad_hoc(self, ad_hoc: str) -> Any:
        found = [one for one in self._ad_hoc() if ad_hoc in (one.host.id, one.host.task_spec.element.id)]
        if len(found) != 1:
            raise StateConflict(
                f"Expected one running ad-hoc sub-process {ad_hoc!r}, but there are {len(found)}.", ad_hoc=ad_hoc
            )
        return found[0]

    def choices(self) -> list[tuple[str, str, tuple[str, ...]]]:
        """Return the running ad-hoc sub-processes: token, element, and what may be begun; bodies are loaded for it."""
        return [
            (one.host.id, one.host.task_spec.element.id, tuple(s.element.id for s in one.host.task_spec.choices(one)))
            for one in self._ad_hoc()
        ]

    def take_up(self, token: str | None = None) -> None:
        """Let a parked token try again, or all of them; one that is parked no more is none of our business."""
        for one in (token,) if token is not None else tuple(self._instance.parked):
            self._instance.take_up(one)

    # -- run and save -------------------------------------------------------------------------------------------------

    def run(self, budget: int, avoid: frozenset[str] = frozenset()) -> bool:
        """Move tokens until none can move; False when `budget` elements were used up before: go on after loading.

        Args:
            budget: How many elements may be entered.
            avoid: Tokens, by id, that have failed: they are parked where they failed, and the others go on.

        Raises:
            StepFailed: An element cannot go on; the process in memory is spoilt.
        """
        return self._instance.run(budget, avoid)

    @property
    def parked(self) -> tuple[str, ...]:
        """Tokens, by id, that wait to be taken up."""
        return tuple(self._instance.parked)

    def attempts_of(self, token: str) -> int | None:
        """Return how often the work at a token is tried, where its element says so."""
        found = self._instance.find(token)
        work = None if found is None else found.task_spec.element.work
        if found is None or work is None:
            return None
        try:
            return whole_number(work.retries, found.scope, self._instance.context, found.task_spec.element.id)
        except StepFailed:
            return None  # what cannot be counted is tried as often as anything else

    @property
    def parked_before(self) -> tuple[str, ...]:
        """Those that were parked when the process was loaded."""
        return self._parked

    def drain(self) -> list[Effect]:
        """Return what happened since the last time, in order."""
        effects, self._instance.effects = self._instance.effects, []
        return effects

    def change(self) -> StateChange:
        """Return what is to be written.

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
        """Tell whether something waits under this id."""
        return self._find(wait_id) is not None

    def variables(self, wait_id: str | None = None, part: str = "") -> Variables:
        """Return everything visible from a wait, or from the process scope.

        Raises:
            StateConflict: Nothing waits under this id.
        """
        if wait_id is None:
            return copied(self._instance.scope.everything())
        token = self._waiting(wait_id, part)
        spec = token.task_spec
        scope = spec.scope_for(token) if isinstance(spec, ListeningNode) else token.scope
        return copied(scope.everything())

    def handed_at(self, wait_id: str, *, whole_scope: bool = False) -> Variables | None:
        """Return a job's variables, or None if it has ended. With `whole_scope`, input mappings hide nothing."""
        token = self._find(wait_id)
        if token is None or token.wait is not WaitKind.JOB:
            return None
        return self.variables(wait_id) if whole_scope else token.task_spec.handed(token)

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
        """Return where the instance stands: id, element and kind of every token; bodies are loaded for it."""
        found = []
        to_see = list(reversed(self._instance.root_tokens()))
        while to_see:
            token = to_see.pop()
            if token.task_spec.beside_scope:
                continue
            if not token.task_spec.holds_choice:
                found.append((token.id, token.task_spec.element.id, _kind(token)))
            below = reversed(self._instance.below(token))
            to_see.extend(child for child in below if not isinstance(child.task_spec, (BoundaryEvent, EventPart)))
        return found

    def items_of(self, token_id: str) -> tuple[str, ...]:
        """Return on which items of multi-instances a token works, the outermost first."""
        token = self._instance.find(token_id)
        return items_of(token) if token is not None else ()

    def is_whole(self, token_id: str) -> bool:
        """Tell whether a token stands for all runs of a repeated activity."""
        token = self._instance.find(token_id)
        return token is not None and token.many is not None

    def _work_with_inputs(self) -> list[Token]:
        """Return the tokens whose inputs are evaluated and whose work is not done: it is stuck, or left to a worker."""
        instance = self._instance
        if not any(one.inputs for one in instance.model.process.elements.values()):
            return []
        every = (token for root in instance.root_tokens() for token in instance.subtree(root))
        mapped = (token for token in every if isinstance(token.task_spec, WorkNode) and token.task_spec.element.inputs)
        return [token for token in mapped if token.own_scope and (token.state == DUE or token.wait is WaitKind.JOB)]

    def _ad_hoc(self) -> list[Any]:
        if not self._instance.model.has_ad_hoc:
            return []
        self.tokens()  # loads all
        inside = self._instance.workflows()[1:]
        found = [one for one in inside if isinstance(one.host.task_spec, AdHocSubProcess)]
        return sorted(found, key=lambda one: self._instance.age(one.host))

    def _find(self, wait_id: str) -> Token | None:
        token = self._instance.find(wait_id.partition(":")[0])
        return token if token is not None and token.wait is not None and token.wait_id == wait_id else None

    def _waiting(self, wait_id: str, part: str) -> Token:
        token = self._find(wait_id)
        if token is None:
            raise StateConflict(
                f"Expected something that waits under {wait_id!r}, but it is over.", wait=wait_id, part=part
            )
        return token


def _kind(token: Token) -> str:
    if token.wait is not None:
        return WaitKind(token.wait).value
    for part in token.children:
        if isinstance(part.task_spec, EventPart) and part.wait is not None:
            return WaitKind(part.wait).value
    return "join" if token.state == AT_A_JOIN else "other"
