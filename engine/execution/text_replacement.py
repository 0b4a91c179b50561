"""Replaces a text in stored JSON without changing its structure, its typed values or the engine's identifiers."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

_FIELD_NAME: Final = re.compile(r"[a-z_]\w*", re.ASCII)
_IDENTIFIER_TEXT: Final = re.compile(r"[\w.:/$+-]+", re.ASCII)
# The names of parts have a prefix in the snapshots that reopen a task.
_VALUE_PART: Final = re.compile(r"(^|:)v:|\.i\d+$")
_VARIABLE_IN_PART: Final = re.compile(r"^((?:.*?:)??v:|)(.*?)(?=(?:\.i\d+)?$)", re.DOTALL)  # "v:" and "votes"
_COMPENSATION_PART: Final = re.compile(r"(^|:)u:")
_VARIABLE_FIELDS: Final = frozenset({"variables", "local", "handed", "headers", "memo"})
_RECORD_LISTS: Final = frozenset({"told", "tasks", "dropped", "cancelled"})
_IDENTIFIER_FIELDS: Final = frozenset(
    {"id", "instance_id", "parent_id", "process_id", "element_id", "wait_id", "task_id", "task", "child", "part"}
    | {"state", "kind", "binding", "version_tag", "signal", "escalation", "tenant", "period", "zone"}
    | {"waits", "opened", "written", "renamed", "counted", "lines"}
)


def distinct_replacement(keys: Iterable[str], text: str, replacement: str) -> str:
    """Return a replacement for a text that keeps all keys different, by adding a number such as " (2)" if needed."""
    distinct_keys = set(keys)
    candidate = replacement
    number = 1
    while len({key.replace(text, candidate) for key in distinct_keys}) < len(distinct_keys):
        number += 1
        candidate = f"{replacement} ({number})"
    return candidate


def keys_in(value: Any) -> Iterator[str]:
    """Yield the names of all variables and the keys of all maps in stored JSON."""
    if isinstance(value, list):
        for member in value:
            yield from keys_in(member)
    elif isinstance(value, dict):
        yield from value
        if isinstance(pairs := value.get("$map"), list):
            yield from (str(pair[0]) for pair in pairs if isinstance(pair, list) and pair)
        yield from keys_in(list(value.values()))


@dataclass(frozen=True, slots=True)
class TextReplacement:
    """Texts, and the function that replaces them in a string.

    Each method returns a changed copy of JSON in the tagged form of `engine.codec`.

    Only a text that could be part of an identifier, number or date needs care. Any other text, such as a full name or
    an email address, is replaced in every string and key, so that no copy of it remains.
    """

    texts: Sequence[str]
    edit: Callable[[str], str]

    @property
    def applies_everywhere(self) -> bool:
        """Whether the text is replaced in every string and key, including the names of variables."""
        return not any(_IDENTIFIER_TEXT.fullmatch(text) for text in self.texts)

    def in_variables(self, variables: Any, /) -> Any:
        """Replace the text in the values of variables. Diagrams refer to their names, which therefore stay."""
        if self.applies_everywhere:
            return self._everywhere(variables)
        if not isinstance(variables, dict) or "$map" in variables:
            return self._in_value(variables)
        return {name: self._in_value(value) for name, value in variables.items()}

    def in_record(self, record: Any) -> Any:
        """Replace the text in a record of the engine, such as a job's payload or an audit entry's details."""
        if self.applies_everywhere:
            return self._everywhere(record)
        if not isinstance(record, dict) or "$map" in record:
            return self._in_value(record)
        return {self._in_key(name): self._in_field(name, value) for name, value in record.items()}

    def in_state_part(self, name: str, part: Any) -> Any:
        """Replace the text in a part of an instance's state, whose format `state_codec` describes."""
        if self.applies_everywhere:
            return self._everywhere(part)
        if _VALUE_PART.search(name):
            return self._in_value(part)
        if _COMPENSATION_PART.search(name):
            return self._in_nested_variables(part)
        if not isinstance(part, dict) or "v" not in part:
            return self.in_record(part)
        editors = {"d": self.in_variables, "o": self._in_value, "b": self._in_token, "s": self._in_scopes}
        return {key: editors[key](value) if key in editors else value for key, value in part.items()}

    def in_part_name(self, name: str) -> str:
        """Replace the text in the name of a large variable's own part, such as `v:votes` or `v:votes.i2`."""
        return _VARIABLE_IN_PART.sub(lambda match: match[1] + self.edit(match[2]), name, count=1)

    def _everywhere(self, value: Any) -> Any:
        if isinstance(value, list):
            return [self._everywhere(member) for member in value]
        if isinstance(value, dict):
            return {self._everywhere(key): self._everywhere(member) for key, member in value.items()}
        return self.edit(value) if isinstance(value, str) else value

    def _in_scopes(self, scopes: Any, /) -> Any:
        return [
            [host, [self._in_token(row) for row in rows], *self._in_nested_variables(records)]
            for host, rows, *records in scopes
        ]

    def _in_token(self, row: Any, /) -> Any:
        *identifiers, fields = row
        if not isinstance(fields, dict):
            return row
        return [*identifiers, {key: self._in_nested_variables(value) for key, value in fields.items()}]

    def _in_nested_variables(self, value: Any) -> Any:
        """Edit nested lists in which objects hold variables and all other items are identifiers."""
        if isinstance(value, list):
            return [self._in_nested_variables(member) for member in value]
        return self.in_variables(value) if isinstance(value, dict) else value

    def _in_field(self, name: str, value: Any) -> Any:
        if name in _IDENTIFIER_FIELDS:
            return value
        if name in _VARIABLE_FIELDS:
            return self.in_variables(value)
        if name == "old_parts" and isinstance(value, dict):
            return {part: self.in_state_part(part, content) for part, content in value.items()}
        if name == "worked":
            return self._in_nested_variables(value)
        if name in _RECORD_LISTS and isinstance(value, list):
            return [self.in_record(record) for record in value]
        return self.in_record(value) if name == "called" else self._in_value(value)

    def _in_value(self, value: Any, /) -> Any:
        if isinstance(value, str):
            return self.edit(value)
        if isinstance(value, list):
            return [self._in_value(member) for member in value]
        if not isinstance(value, dict):
            return value
        if "$map" in value:
            return {"$map": [[self._in_key(key), self._in_value(member)] for key, member in value["$map"]]}
        if "$range" in value:
            return {"$range": self._in_value(value["$range"])}
        is_typed = any(key.startswith("$") for key in value)
        return value if is_typed else {self._in_key(key): self._in_value(member) for key, member in value.items()}

    def _in_key(self, key: str) -> str:
        """Keep a field name. Any other key is data, as in a map of votes by person."""
        return key if _FIELD_NAME.fullmatch(key) else self.edit(key)
