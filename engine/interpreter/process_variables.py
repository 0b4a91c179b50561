"""Stores process variables: small ones in the head of the state, and each large one in its own part.

An instance's state is stored in named parts. The head is the part that every step loads.

A step therefore neither reads nor writes a large value that it does not use, such as a list of hundreds of units.
Values are replaced and never mutated, so comparing identity is enough to detect a change.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, MutableMapping
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine import codec
from saanphaen.engine.interpreter.state_parts import StateParts

MAX_INLINE_SIZE: Final = 1_024
"""The size in bytes, or characters for a string, above which a value gets its own part."""
_UNREAD: Final = object()


class ProcessVariables(MutableMapping[str, Any]):
    """The process variables in order of creation. Large values are loaded on first access."""

    def __init__(self, parts: StateParts) -> None:
        self._parts = parts
        self._values: dict[str, Any] = {}
        self._small: dict[str, Any] = {}  # the values as stored in the head
        self._large: dict[str, Any] = {}  # the values as stored in their own parts
        self._unread: set[str] = set()  # large variables whose stored parts have not been fetched

    def load(self, small: dict[str, Any], large_names: Iterable[str]) -> None:
        """Restore the variables from the head, which has all names in order and lists the large ones."""
        self._large = dict.fromkeys(large_names, _UNREAD)
        self._unread = set(self._large)
        self._values = {**small, **self._large}
        self._small = {name: value for name, value in small.items() if name not in self._large}

    def store(self) -> tuple[dict[str, Any], list[str]]:
        """Write the large values that changed, and return the head's values and the names of large ones.

        Raises:
            InvalidVariables: A value cannot be stored exactly.
        """
        for name, value in self._values.items():
            if name in self._large:
                if value is not self._large[name]:
                    self._replace(name, value)
            elif not (name in self._small and value is self._small[name]) and (data := _encoded_if_large(value)):
                self._write(name, value, data)
        self._small = {name: value for name, value in self._values.items() if name not in self._large}
        return {name: self._small.get(name) for name in self._values}, list(self._large)

    def everything(self) -> dict[str, Any]:
        """Return all variables, fetching the unread ones together."""
        unread = [name for name, value in self._values.items() if value is _UNREAD]
        if not unread:
            return dict(self._values)
        self._parts.fetch(map(_part_name, unread))
        return {name: self[name] for name in self._values}

    @override
    def __getitem__(self, name: str) -> Any:
        value = self._values[name]
        if value is _UNREAD:
            value = self._values[name] = self._large[name] = self._parts.value(_part_name(name))
            self._unread.discard(name)
        return value

    @override
    def __setitem__(self, name: str, value: Any) -> None:
        self._values[name] = value

    @override
    def __delitem__(self, name: str) -> None:
        del self._values[name]
        if self._large.pop(name, None) is not None:
            self._parts.remove(_part_name(name), stored=True)

    @override
    def __contains__(self, name: object) -> bool:
        return name in self._values

    @override
    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    @override
    def __len__(self) -> int:
        return len(self._values)

    def _replace(self, name: str, value: Any) -> None:
        if data := _encoded_if_large(value):
            self._write(name, value, data)
        else:
            self._parts.remove(_part_name(name), stored=True)
            del self._large[name]

    def _write(self, name: str, value: Any, data: bytes) -> None:
        if name in self._unread:  # a stored part must be read before it is overwritten
            self._parts.fetch([_part_name(name)])
            self._unread.discard(name)
        self._parts.write_encoded(_part_name(name), data)
        self._large[name] = value


def _part_name(name: str) -> str:
    return f"v:{name}"  # parts of tokens start with t


def _encoded_if_large(value: Any) -> bytes | None:
    if isinstance(value, str):
        return codec.dumps(value) if len(value) > MAX_INLINE_SIZE else None
    if isinstance(value, dict | list) and len(data := codec.dumps(value)) > MAX_INLINE_SIZE:
        return data
    return None
