"""Validates JSON request bodies. An option that is not supported is refused, never ignored."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final

from flask import request

from saanphaen.engine import InvalidArgument, PreparedVariables
from saanphaen.web.api.common.limits import json_body

MAX_INTEGER: Final = 2**31 - 1
MAX_MILLISECONDS: Final = 10 * 365 * 86_400_000
MAX_NAME: Final = 255
MAX_ITEMS: Final = 1_000
_BYTES_PER_CHARACTER: Final = 3  # as in Thai; PostgreSQL limits the size of an index entry


def invalid(detail: str) -> InvalidArgument:
    """Return an error that results in status 400."""
    return InvalidArgument(detail)


class JsonBody:
    """A JSON object with typed access to its fields. A null field counts as absent."""

    def __init__(self, fields: object, allowed: Collection[str], path: str = "") -> None:
        if not isinstance(fields, dict):
            raise invalid(f"`{path}` must be an object.")
        self._prefix = f"{path}." if path else ""
        self.fields: dict[str, Any] = {}
        for name, value in fields.items():
            if name in allowed and value is not None:
                self.fields[name] = value
            elif value not in (None, [], {}):  # clients spell out their empty defaults
                raise self._field_error(
                    name[:MAX_NAME], f"is not supported. Supported: {', '.join(allowed) or 'no fields'}"
                )

    def __contains__(self, name: str) -> bool:
        return name in self.fields

    def text(self, name: str, max_length: int | None = None) -> str | None:
        """Return a string, or None if it is absent."""
        value = self.fields.get(name)
        if value is not None and not isinstance(value, str):
            raise self._field_error(name, "must be a string")
        if (
            value
            and max_length is not None
            and max(len(value), len(value.encode()) / _BYTES_PER_CHARACTER) > max_length
        ):
            raise self._field_error(
                name, f"must have at most {max_length} characters and {max_length * _BYTES_PER_CHARACTER} bytes"
            )
        return value

    def required_text(self, name: str, max_length: int | None = MAX_NAME) -> str:
        """Return a string that is not blank."""
        value = self.text(name, max_length)
        if not value or value.isspace():
            raise self._field_error(name, "is required")
        return value

    def integer(self, name: str, default: int | None = None, minimum: int = 0, maximum: int = MAX_INTEGER) -> int:
        """Return a whole number. Without a default, the field is required."""
        value = self.fields.get(name, default)
        if type(value) is not int or not minimum <= value <= maximum:
            raise self._field_error(name, f"must be a whole number from {minimum} to {maximum}")
        return value

    def flag(self, name: str, *, default: bool = False) -> bool:
        """Return a boolean."""
        value = self.fields.get(name, default)
        if not isinstance(value, bool):
            raise self._field_error(name, "must be true or false")
        return value

    def array(self, name: str, max_items: int = MAX_ITEMS) -> list[Any]:
        """Return an array, which is empty if it is absent."""
        value = self.fields.get(name, [])
        if not isinstance(value, list) or len(value) > max_items:
            raise self._field_error(name, f"must be an array of at most {max_items} items")
        return value

    def texts(self, name: str) -> list[str]:
        """Return an array of strings."""
        values = self.array(name)
        if not all(isinstance(value, str) for value in values):
            raise self._field_error(name, "must be an array of strings")
        return values

    def part(self, name: str, *allowed: str) -> JsonBody:
        """Return a nested object that may have the `allowed` fields."""
        return JsonBody(self.fields.get(name, {}), allowed, self._prefix + name)

    def one_of(self, *names: str) -> str:
        """Return which of several alternative fields was sent."""
        sent = [name for name in names if name in self]
        if len(sent) != 1:
            raise invalid(f"Send exactly one of {' and '.join(f'`{self._prefix}{name}`' for name in names)}.")
        return sent[0]

    def variables(self) -> dict[str, Any]:
        """Return the process variables."""
        value = self.fields.get("variables", {})
        if not isinstance(value, dict):
            raise self._field_error("variables", "must be an object")
        return value

    def prepared_variables(self) -> PreparedVariables:
        """Return the process variables, converted for storage. Call this before the transaction opens."""
        return PreparedVariables(self.variables())

    def _field_error(self, name: str, problem: str) -> InvalidArgument:
        return invalid(f"`{self._prefix}{name}` {problem}.")


def read_body(*allowed: str, parameters: Collection[str] = ()) -> JsonBody:
    """Read the request's body, which may be absent and may have the `allowed` fields. The URL may have `parameters`."""
    if unknown := set(request.args).difference(parameters):
        raise invalid(f"The URL parameter `{min(unknown)}` is not supported. Send options in the JSON body.")
    return JsonBody(json_body(), allowed)
