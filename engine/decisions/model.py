"""The parsed form of DMN files, in which each element is linked to its requirements and ready to evaluate."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from saanphaen.engine.feel.checked.compiler import compile_checked
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Evaluation
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.types import SIMPLE_TYPES
from saanphaen.engine.feel.values import FeelType, Value

Constraint = Callable[[Value, Evaluation], bool]


@dataclass(frozen=True, slots=True)
class ItemType:
    """A FEEL type with the constraints of its item definitions. `holds` is None if every value is allowed."""

    feel: FeelType
    # Returns whether a value satisfies the constraints.
    holds: Constraint | None = None


ANY: Final = ItemType(SIMPLE_TYPES["Any"])


class CompiledLogic:
    """An element's expression, compiled for FEEL's own results and, once a process needs it, for checked ones."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self.plain = compile_tree(node)

    @cached_property
    def checked(self) -> Closure:
        """The closure that gives a `Fault` where an error affects the value."""
        return compile_checked(self._node)


@dataclass(eq=False, slots=True)
class Element:
    """A node of a DMN decision requirements graph. Other nodes read its value by the name in `variable`."""

    id: str
    name: str
    variable: str
    file: str
    type: ItemType = ANY
    requires: tuple[Requirement, ...] = ()
    version_tag: str | None = None


@dataclass(eq=False, slots=True)
class InputData(Element):
    """An input whose value the caller supplies."""


@dataclass(eq=False, slots=True)
class Decision(Element):
    """A DMN decision. `logic` is its compiled expression, or None if it has no expression."""

    logic: CompiledLogic | None = None
    aliases: tuple[str, ...] = ()  # If the decision declares no variable, its ID and its table's output names.
    # The name and declared type of each variable that a column reads.
    texts: tuple[tuple[str, FeelType], ...] = ()


@dataclass(eq=False, slots=True)
class Knowledge(Element):
    """A business knowledge model. `logic` evaluates to a function, and `type` is that function's result type."""

    logic: CompiledLogic | None = None


@dataclass(eq=False, slots=True)
class Service(Element):
    """A DMN decision service, which is called like a function of its inputs. `type` is its result type."""

    outputs: tuple[Decision, ...] = ()
    parameters: tuple[InputData | Decision, ...] = ()


@dataclass(frozen=True, slots=True)
class Requirement:
    """A dependency on another element. `prefix` is the name of the import that provides it, or empty."""

    prefix: str
    element: Element


@dataclass(eq=False, slots=True)
class DecisionFile:
    """A DMN file with its elements in document order. `imports` pairs each imported file with its prefix."""

    file: str
    name: str
    namespace: str
    version: str
    elements: list[Element] = field(default_factory=list)
    imports: list[tuple[str, DecisionFile]] = field(default_factory=list)

    def decidable(self, wanted: str) -> Decision | Service | None:
        """Find a decision or service by ID, or else by name. This file is searched before its imports."""
        for file in (self, *self.imported()):
            for key in ("id", "name"):
                for element in file.own():
                    if getattr(element, key) == wanted:
                        return element
        return None

    def imported(self) -> list[DecisionFile]:
        """Return the files that this one imports, directly or not."""
        files: list[DecisionFile] = []
        stack = [file for _, file in self.imports]
        while stack:
            file = stack.pop()
            if file is not self and file not in files:
                files.append(file)
                stack.extend(other for _, other in file.imports)
        return files

    def own(self) -> list[Decision | Service]:
        """Return the file's own decisions and services."""
        return [element for element in self.elements if isinstance(element, Decision | Service)]

    def decidable_names(self) -> list[str]:
        """Return the names of the file's decisions and services."""
        return [element.name for element in self.own()]
