"""The value that stands for an error in a checked evaluation, and the wording of its reason."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.free_names import read_names
from saanphaen.engine.feel.values import Value, kind_of

# The member names that lead to a value inside another. None stands for any item of a list.
ValuePath = tuple[str | None, ...]


class Cause(StrEnum):
    """The kinds of error."""

    MISSING = "missing"
    EMPTY = "empty"
    WRONG_TYPE = "wrong_type"
    CALCULATION = "calculation"
    TABLE = "table"  # one of the others has left it open which rules of a decision table match


@dataclass(frozen=True, slots=True)
class Fault:
    """An error in place of a value. `is_null` says whether FEEL gives null here, so that a null test notices it."""

    cause: Cause
    reason: str
    is_null: bool = True
    # If the error happened earlier: the element at which it did, and the variable that has held it since.
    element: str = ""
    variable: str = ""

    @property
    def explanation(self) -> str:
        """The reason, with the origin of an earlier error."""
        return f"`{self.variable}` comes from {self.element!r}, where {self.reason}" if self.element else self.reason

    def swallowed(self) -> Fault:
        """Return this fault for a place where FEEL has turned its null into an ordinary value."""
        return replace(self, is_null=False)

    def for_result(self, feel_result: Value) -> Fault:
        """Return this fault for an operation to which FEEL gives `feel_result`."""
        return self if feel_result is None else self.swallowed()


class Interrupted(Exception):
    """Carries a fault out of one of FEEL's ordinary closures, which cannot pass it on as a value."""

    def __init__(self, fault: Fault) -> None:
        super().__init__(fault.reason)
        self.fault = fault


def interrupting(closure: Closure) -> Closure:
    """Return a closure that raises `Interrupted` where `closure` gives a fault."""

    def evaluate(scope: Scope) -> Value:
        value = closure(scope)
        if type(value) is Fault:
            raise Interrupted(value)
        return value

    return evaluate


def new_fault(scope: Scope, cause: Cause, reason: str) -> Fault:
    """Return a fault, and note that the lists and contexts of this evaluation may now contain one."""
    scope.evaluation.has_faults = True
    return Fault(cause, reason)


def missing(scope: Scope, name: str, path: str, description: str) -> Fault | None:
    """Return the fault for a variable or member that does not exist, or null if it may be missing."""
    if name in scope.evaluation.optional or is_tested(path, scope.evaluation.tested):
        return None
    return new_fault(scope, Cause.MISSING, f"{description} does not exist")


def is_tested(path: str, tested: Collection[str]) -> bool:
    """Return whether a test for null covers a path. One for `order.note` also covers a missing `order`."""
    return any(f"{other}.".startswith(f"{path}.") for other in tested)


def unusable(scope: Scope, operation: str, operands: Iterable[tuple[tree.Node, Value]]) -> Fault:
    """Return the fault of an operation that has no result for these operands. It names no value, only types."""
    operands = list(operands)
    for node, value in operands:
        if value is None:
            return new_fault(scope, Cause.EMPTY, f"{operation} needs a value and {label(node)} is null")
    described = " and ".join(f"{label(node)} ({kind_of(value)})" for node, value in operands)
    return new_fault(scope, Cause.WRONG_TYPE, f"{operation} has no result for {described or 'no arguments'}")


def label(node: tree.Node) -> str:
    """Name a part of an expression for a message, by the variables that it reads."""
    if path := path_text(node):
        return f"`{path}`"
    names = ", ".join(f"`{name}`" for name in sorted(read_names(node)))
    return f"the value computed from {names}" if names else "a constant"


def path_text(node: tree.Node) -> str:
    """Return the text of a name or a path such as `order.amount`, or an empty text for any other node."""
    if isinstance(node, tree.Path):
        base = path_text(node.base)
        return f"{base}.{node.name}" if base else ""
    return node.name if isinstance(node, tree.Name) else ""


def is_null(value: Value) -> bool:
    """Return whether FEEL gives null for a checked value."""
    return value is None or (type(value) is Fault and value.is_null)


def without_fault(value: Value) -> Value:
    """Return null in place of a fault."""
    return None if type(value) is Fault else value


def faults_in(value: Value, path: ValuePath = ()) -> Iterator[tuple[ValuePath, Fault]]:
    """Yield the faults in a value and in its lists and contexts, each with its place."""
    if type(value) is Fault:
        yield path, value
    elif type(value) is dict:
        for name, member in value.items():
            yield from faults_in(member, (*path, name))
    elif type(value) is list:
        for item in value:
            yield from faults_in(item, (*path, None))


def first_fault(scope: Scope, *values: Value) -> Fault | None:
    """Return the first fault in or inside some values. Searching counts towards the evaluation's limit."""
    evaluation = scope.evaluation
    if not evaluation.has_faults:
        return None
    for value in values:
        if type(value) is Fault:
            return value
    pending = list(values)
    while pending:
        value = pending.pop()
        if type(value) is Fault:
            return value.swallowed()
        if type(value) is dict or type(value) is list:
            evaluation.spend(1 + len(value) // 8)
            pending += value.values() if type(value) is dict else value
    return None
