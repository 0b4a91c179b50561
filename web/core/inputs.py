"""Declares the inputs of a request that no form field draws: query arguments, buttons and the values of small actions.

A view declares them as attributes of a `Query` or an `Action`, and a `Form` accepts the same declarations. These values
come from the product's own links and buttons, so one that is missing or unreadable gives its default and no error. A
value that people type and save belongs in a field of a `Form`, which validates it and shows it again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Generic, Self, TypeVar, overload

from flask import request
from typing_extensions import override
from werkzeug.datastructures import MultiDict

from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.workflows.core.database.ids import MAX_ID

Value = TypeVar("Value")
Converted = TypeVar("Converted")
Option = TypeVar("Option", bound=str)


class Action:
    """The values that a POST request sends."""

    def sent_values(self) -> MultiDict[str, str]:
        """Return the part of the request that the declared inputs read. Views do not call this."""
        return request.form


class Query(Action):
    """The arguments in a request's URL."""

    @override
    def sent_values(self) -> MultiDict[str, str]:
        return request.args


class QueryOrAction(Action):
    """Values that a link carries in its URL and a form in its body. The URL wins."""

    @override
    def sent_values(self) -> MultiDict[str, str]:
        return request.values


class Input(Generic[Value]):
    """An input that is declared as a class attribute. It has the attribute's name, unless `name` gives another."""

    def __init__(self, *, name: str = "") -> None:
        self.name = name

    def __set_name__(self, _owner: object, key: str) -> None:
        self.name = self.name or key

    @overload
    def __get__(self, inputs: None, owner: object) -> Self: ...
    @overload
    def __get__(self, inputs: Action, owner: object) -> Value: ...
    def __get__(self, inputs: Action | None, owner: object) -> Self | Value:
        return self if inputs is None else self.read(inputs.sent_values())

    def read(self, sent: MultiDict[str, str]) -> Value:
        """Return the input's value."""
        raise NotImplementedError


class Parameter(Input[Value]):
    """One value. It is the default if it is missing or `convert` raises a `ValueError`."""

    @overload
    def __init__(
        self: Parameter[Converted | None], convert: Callable[[str], Converted | None], *, name: str = ""
    ) -> None: ...
    @overload
    def __init__(self, convert: Callable[[str], Value], *, default: Value, name: str = "") -> None: ...
    def __init__(self, convert: Callable[[str], Any], *, default: Any = None, name: str = "") -> None:
        super().__init__(name=name)
        self.convert: Callable[[str], Value] = convert
        self.default: Value = default

    @override
    def read(self, sent: MultiDict[str, str]) -> Value:
        return sent.get(self.name, self.default, type=self.convert)


class Code(Input[str]):
    """A code, key or token, exactly as it was sent. It is cut at `limit` characters, and is empty if it is missing."""

    def __init__(self, *, limit: int | None = None, name: str = "") -> None:
        super().__init__(name=name)
        self.limit = limit

    @override
    def read(self, sent: MultiDict[str, str]) -> str:
        return sent.get(self.name, "")[: self.limit]


class SearchText(Input[str]):
    """The words in a search box, cleaned and cut at `limit` characters."""

    def __init__(self, *, limit: int = 200, name: str = "") -> None:
        super().__init__(name=name)
        self.limit = limit

    @override
    def read(self, sent: MultiDict[str, str]) -> str:
        return clean_text(sent.get(self.name, ""))[: self.limit].strip()


class RecordId(Input[int | None]):
    """The ID of a record. Anything that cannot be an ID counts as missing."""

    @override
    def read(self, sent: MultiDict[str, str]) -> int | None:
        text = sent.get(self.name, "")
        is_number = text.isascii() and text.isdecimal() and len(text) <= len(str(MAX_ID))
        return int(text) if is_number and int(text) <= MAX_ID else None


class OneOf(Input[Value]):
    """One of a fixed set of texts or the members of a `StrEnum`. Any other value gives the default."""

    @overload
    def __init__(self: OneOf[Option | None], options: Iterable[Option], *, name: str = "") -> None: ...
    @overload
    def __init__(self: OneOf[Option], options: Iterable[Option], *, default: Option, name: str = "") -> None: ...
    def __init__(self, options: Iterable[Any], *, default: Any = None, name: str = "") -> None:
        super().__init__(name=name)
        self.options: dict[str | None, Value] = {option: option for option in options}
        self.default: Value = default

    @override
    def read(self, sent: MultiDict[str, str]) -> Value:
        return self.options.get(sent.get(self.name), self.default)


class Many(Input[list[Value]]):
    """All values of one name, such as the ticked rows of a list, without those that `convert` refuses."""

    def __init__(self, convert: Callable[[str], Value], *, name: str = "") -> None:
        super().__init__(name=name)
        self.convert = convert

    @override
    def read(self, sent: MultiDict[str, str]) -> list[Value]:
        return sent.getlist(self.name, type=self.convert)


class ByKey(Input[dict[str, str]]):
    """The values whose names start with a prefix, by the rest of the name, such as one choice for each row."""

    def __init__(self, prefix: str) -> None:
        super().__init__()
        self.prefix = prefix

    @override
    def read(self, sent: MultiDict[str, str]) -> dict[str, str]:
        return {name.removeprefix(self.prefix): value for name, value in sent.items() if name.startswith(self.prefix)}


class Flag(Input[bool]):
    """Whether the input was sent with a value that is not empty, as a ticked box is."""

    @override
    def read(self, sent: MultiDict[str, str]) -> bool:
        return bool(sent.get(self.name))


class Button(Input[bool]):
    """Whether the input was sent at all, as the name of a pressed button is."""

    @override
    def read(self, sent: MultiDict[str, str]) -> bool:
        return self.name in sent
