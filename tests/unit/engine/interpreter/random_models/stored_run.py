"""Runs a random model to completion, and stores its state after every command."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import Any, Final

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.interpreter.contract import (
    Effect,
    ElementEntered,
    InstanceEnded,
    ProcessState,
    StepContext,
    Wait,
    WaitClosed,
    WaitKind,
    WaitOpened,
)
from saanphaen.engine.interpreter.process import LoadedProcess, ProcessModel
from saanphaen.engine.migration.state import MigratedState
from tests.unit.engine.interpreter.driver import NOW, ZONE
from tests.unit.engine.interpreter.random_models.random_blocks import Model

CONTEXT: Final = StepContext(NOW, lambda _type: False, lambda *_call: None, zone=ZONE)
_BESIDE: Final = (ElementKind.BOUNDARY_EVENT, ElementKind.START_EVENT)


def answer(random: Random, model: Model, number: int) -> dict[str, Any]:
    """Return what somebody might hand in."""
    decisions = {name: value for name, value in model.decisions().items() if random.random() < 0.5}
    return {f"res_{number}": number, **decisions}


class Run:
    """A run of a model, stored after every command."""

    def __init__(self, model: ProcessModel, variables: Mapping[str, Any], begins: str | None) -> None:
        self.model = model
        self.parts: dict[str, bytes] = {}
        self.open: dict[str, Wait] = {}
        self.entered: list[str] = []
        self.ended = False
        self._go(LoadedProcess.start(model, dict(variables), CONTEXT, start_element_id=begins))

    @property
    def state(self) -> ProcessState:
        return ProcessState(
            {"": self.parts[""]},
            self.parts.__getitem__,
            lambda names: {n: self.parts[n] for n in names if n in self.parts},
        )

    @property
    def choices(self) -> list[tuple[str, str, tuple[str, ...]]]:
        found = LoadedProcess.load(self.model, self.state, CONTEXT).choices()
        return [choice for choice in found if choice[2]]

    def happen(self, wait_id: str, values: Mapping[str, Any]) -> None:
        wait = self.open[wait_id]
        act = LoadedProcess.complete if wait.kind is WaitKind.USER_TASK else LoadedProcess.fire
        self.do(lambda process: act(process, wait.id, wait.part, values))

    def do(self, act: Callable[[Any], None], kind: type[LoadedProcess] = LoadedProcess) -> None:
        process = kind.load(self.model, self.state, CONTEXT)
        act(process)
        self._go(process)

    def go_over(self, model: ProcessModel, moved: MigratedState) -> None:
        assert moved.change is not None
        self.model = model
        self._note(moved.effects)
        self._write(moved.change)

    def finish(self, random: Random, values: Mapping[str, Any]) -> None:
        """Bring it to its end, whatever comes first."""
        elements = self.model.process.elements
        for _ in range(500):
            if self.ended:
                return
            waits = [wait.id for wait in self.open.values() if elements[wait.element_id].kind not in _BESIDE]
            if waits:
                self.happen(random.choice(waits), values)
            else:
                token, _element, options = self.choices[0]
                self.do(lambda process, token=token, options=options: process.activate(token, options[:1]))
        raise AssertionError(f"no end: {list(self.open.values())}")

    def _go(self, process: LoadedProcess) -> None:
        assert process.run(100_000)
        self._note(process.drain())
        if not self.ended:
            self._write(process.change())

    def _note(self, effects: Sequence[Effect]) -> None:
        for effect in effects:
            if isinstance(effect, WaitOpened):
                self.open[effect.wait.id] = effect.wait
            elif isinstance(effect, WaitClosed):
                del self.open[effect.wait_id]
            elif isinstance(effect, ElementEntered):
                self.entered.append(effect.element_id)
            elif isinstance(effect, InstanceEnded):
                self.ended = True

    def _write(self, change: Any) -> None:
        for name in change.removed:
            self.parts.pop(name, None)
        self.parts.update(change.written)
