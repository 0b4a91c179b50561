"""Variable scopes of the process, sub-processes, multi-instance bodies and elements with inputs."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.interpreter.contract import FailedVariables, Variables
from saanphaen.engine.interpreter.process_variables import ProcessVariables

_CONTAINER_TYPES: Final = (dict, list)
_BULK_CHECK_LENGTH: Final = 64  # From this length, it pays to check the types of a list in bulk.


class Scope:
    """Variables with an optional parent scope. A lookup uses the innermost scope that has the name."""

    __slots__ = ("element_id", "failed", "id", "optional", "parent", "values", "writable")

    def __init__(
        self, scope_id: str, element_id: str, values: Any, parent: Scope | None = None, *, writable: bool = True
    ) -> None:
        self.id = scope_id
        self.element_id = element_id
        self.values: Variables = values
        self.parent = parent
        self.writable = writable
        # Those of the scope's own variables that an error has produced.
        self.failed: FailedVariables = {}
        # The names of variables and members that count as null while they do not exist.
        self.optional: frozenset[str] = frozenset() if parent is None else parent.optional

    def failed_variables(self) -> FailedVariables:
        """Return the visible variables that an error has produced."""
        failed = {} if self.parent is None else self.parent.failed_variables()
        if failed:
            failed = {name: failures for name, failures in failed.items() if name not in self.values}
        return failed | self.failed if self.failed else failed

    def with_values(self, values: Variables, failed: FailedVariables | None) -> Scope:
        """Return a temporary scope within this one."""
        inner = Scope(self.id, self.element_id, values, self)
        inner.failed = dict(failed or {})
        return inner

    def without(self, names: Collection[str]) -> Scope:
        """Return a temporary copy of this scope that lacks some of its own variables."""
        values = {name: self.values[name] for name in self.values if name not in names}
        copy = Scope(self.id, self.element_id, values, self.parent)
        copy.failed = {name: failures for name, failures in self.failed.items() if name not in names}
        copy.optional = self.optional
        return copy

    def holder(self, name: str, *, within: frozenset[str] = frozenset()) -> Scope:
        """Return the innermost writable scope that has the variable, or else the outermost scope.

        Args:
            name: The variable.
            within: The IDs of scopes in which a new variable is created instead of in the outermost one.
        """
        scope = self
        fallback_scope = None
        while True:
            if scope.writable:
                if name in scope.values:
                    return scope
                if fallback_scope is None and scope.id in within:
                    fallback_scope = scope
            if scope.parent is None:
                return fallback_scope or scope
            scope = scope.parent

    def is_within(self, other: Scope) -> bool:
        """Return whether this scope is `other` or is nested in it."""
        scope: Scope | None = self
        while scope is not None and scope is not other:
            scope = scope.parent
        return scope is not None

    def is_lent(self, name: str) -> bool:
        """Return whether a variable is read-only, like the counters and outputs of a multi-instance activity."""
        scope: Scope | None = self
        while scope is not None and name not in scope.values:
            scope = scope.parent
        return scope is not None and not scope.writable

    def get(self, name: str) -> Any:
        """Return the innermost value of a name; None when there is none."""
        scope: Scope | None = self
        while scope is not None:
            if name in scope.values:
                return scope.values[name]
            scope = scope.parent
        return None

    def visible(self) -> Mapping[str, Any]:
        """Return a lazy view of all variables visible in this scope."""
        return self.values if self.parent is None else VisibleVariables(self)

    def everything(self) -> Variables:
        """Return all variables visible in this scope as one dict."""
        chain = []
        scope: Scope | None = self
        while scope is not None:
            chain.append(scope.values)
            scope = scope.parent
        variables: Variables = {}
        for values in reversed(chain):
            variables |= (
                values.everything() if isinstance(values, ProcessVariables) else {name: values[name] for name in values}
            )
        return variables


class VisibleVariables(Mapping[str, Any]):
    """A view of a scope and its ancestors as one mapping, without copying."""

    __slots__ = ("_scope",)

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    @override
    def __getitem__(self, name: str) -> Any:
        scope: Scope | None = self._scope
        while scope is not None:
            if name in scope.values:
                return scope.values[name]
            scope = scope.parent
        raise KeyError(name)

    @override
    def __contains__(self, name: object) -> bool:
        scope: Scope | None = self._scope
        while scope is not None:
            if name in scope.values:
                return True
            scope = scope.parent
        return False

    @override
    def __iter__(self) -> Iterator[str]:
        return iter(self._scope.everything())

    @override
    def __len__(self) -> int:
        return len(self._scope.everything())


def deep_copy(value: Any) -> Any:
    """Copy dicts and lists recursively, so that callers cannot change stored values."""
    if isinstance(value, dict):
        return {key: deep_copy(item) if isinstance(item, _CONTAINER_TYPES) else item for key, item in value.items()}
    if isinstance(value, list):
        if len(value) >= _BULK_CHECK_LENGTH and not any(
            issubclass(kind, _CONTAINER_TYPES) for kind in set(map(type, value))
        ):
            return list(value)
        return [deep_copy(item) if isinstance(item, _CONTAINER_TYPES) else item for item in value]
    return value
