"""Converts content objects to and from JSON, according to the types of their fields.

Keys are sorted, decimals are written as text, and empty fields are omitted.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import MISSING, fields, is_dataclass, replace
from decimal import Decimal
from enum import StrEnum
from functools import cache, partial
from types import UnionType
from typing import Annotated, Any, Final, TypeVar, Union, cast, get_args, get_origin, get_type_hints

import orjson

from saanphaen.engine import Cache
from saanphaen.workflows.core.richtext.blocks import Block, Cell, Row
from saanphaen.workflows.core.richtext.validation import InvalidBlocks, TooManyCells, validate
from saanphaen.workflows.core.richtext.walk import once_per_row
from saanphaen.workflows.plans.content.errors import ChapterTooLarge, ContentRefused
from saanphaen.workflows.plans.content.objects.citations import without_stale_citation
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Section

T = TypeVar("T")
B = TypeVar("B", bound=Body)
_Reader = Callable[[Any], Any]

_INVALID_CHARACTERS: Final = re.compile("[\x00-\x08\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_LINE_END: Final = re.compile("\r\n?|[\x0b\x0c]")
_MAX_DIGITS: Final = 28
_INTEGER_RANGE: Final = range(-(2**31), 2**31)
MAX_BYTES: Final = 2_000_000
"""The maximum size of one object's JSON."""
_row_cache: Final = Cache[bytes, tuple[Row, int]](2 * MAX_BYTES, weigh=lambda entry: max(entry[1], 200))
"""Table rows by their JSON, with its length. A save reads three versions of a table that share most rows."""


class _Unfit(Exception):
    """A value does not fit its field's type. The field's path is collected as the exception propagates."""

    def __init__(self, expected: str, actual: str, *path: str) -> None:
        super().__init__(expected, actual)
        self.path = list(path)


def dumps(value: object) -> str:
    """Return plain values as canonical JSON."""
    return dump_bytes(value).decode()


def dump_bytes(value: object) -> bytes:
    """Return plain values as canonical JSON bytes."""
    return orjson.dumps(value, option=orjson.OPT_SORT_KEYS)


def to_plain(value: Any) -> Any:
    """Convert an object or one of its values to types that JSON can hold."""
    return _plain(value, None)


def to_json(value: object) -> bytes:
    """Return an object as canonical JSON bytes, without encoding any table row a second time."""
    return dump_bytes(_plain(value, lambda row: orjson.Fragment(_row_json(row) or dump_bytes(to_plain(row)))))


def _plain(value: Any, convert_row: Callable[[Row], object] | None) -> Any:
    if isinstance(value, str | int) or value is None:
        return value
    if isinstance(value, tuple | list):
        return [_plain(element, convert_row) for element in value]
    if isinstance(value, Decimal):
        # Adding 0 turns a negative zero into 0.
        return f"{value.normalize() + 0:f}" if is_storable_number(value) else str(value)
    if convert_row and type(value) is Row:
        return convert_row(value)
    if not is_dataclass(value):
        return value.isoformat() if isinstance(value, dt.date) else value
    kind: Any = type(value)
    return {
        name: _plain(field_value, convert_row)
        for name, default in _omitted_defaults(kind)
        if (field_value := getattr(value, name)) != default
    }


@once_per_row
def _row_json(row: Row) -> bytes:
    return _encoded_or_empty(to_plain(row))


def _encoded_or_empty(value: object) -> bytes:
    try:
        return dump_bytes(value)
    except orjson.JSONEncodeError:  # such as a lone surrogate, which reading removes
        return b""


def from_plain(kind: type[T], value: object) -> T:
    """Convert parsed JSON to an object or value of the type `kind`.

    Raises:
        ContentRefused: A field is unknown, missing or of another type.
    """
    try:
        return cast("T", _reader_for(cast("Any", kind))(value))
    except _Unfit as error:
        raise _field_error(".".join(reversed(error.path)), *error.args) from error.__cause__


def validated_body(body: B) -> B:
    """Validate an object's body and return it as it is stored.

    Control characters and outdated citations are removed, and an indicator's years are sorted.

    Raises:
        ContentRefused: A field has the wrong type, a year occurs twice, a block is invalid, or the body is too large.
    """
    data = _plain(body, lambda row: row)
    if isinstance(body, Indicator) and isinstance(data.get("values"), list):
        # Validate first, so that every entry has a year to sort by.
        from_plain(Indicator, data)
        data["values"].sort(key=lambda year_value: year_value["year"])
    cleaned = from_plain(type(body), data)
    if isinstance(cleaned, Indicator) and len({year_value.year for year_value in cleaned.values}) < len(cleaned.values):
        raise _field_error("values", "each year once", "one twice")
    if isinstance(cleaned, Section):
        cleaned = cast("B", replace(cleaned, blocks=checked_blocks(cleaned.blocks)))
    if len(to_json(cleaned)) > MAX_BYTES:
        error = ChapterTooLarge if isinstance(cleaned, Section) else ContentRefused
        raise error(f"Expected at most {MAX_BYTES} bytes in an object, but got more.", field="")
    return cast("B", without_stale_citation(cleaned)) if isinstance(cleaned, Indicator) else cleaned


def _without_result(block: Block) -> Block:
    """Remove the generated table or chart from a live block, which is one that is defined by a data query."""
    if block.live is None:
        return block
    caption = "" if block.live.automatic_caption else block.caption
    live = replace(block.live, automatic_caption=False)
    return replace(block, live=live, caption=caption, source="", table=None, chart="")


def checked_blocks(blocks: Iterable[Block]) -> tuple[Block, ...]:
    """Return blocks as a working copy holds them, where a live block has only its query and no result.

    Raises:
        ContentRefused: The blocks break a rule of `richtext.validation`.
    """
    stored_blocks = tuple(map(_without_result, blocks))
    try:
        validate(stored_blocks)
    except TooManyCells as error:
        raise ChapterTooLarge(f"Expected {error}, but got more.", field="blocks") from error
    except InvalidBlocks as error:
        raise ContentRefused(f"Expected {error}, but the chapter breaks this rule.", field="blocks") from error
    return stored_blocks


def is_storable_number(number: Decimal) -> bool:
    """Return whether a number is finite and of a magnitude that a plan can store."""
    return number.is_finite() and abs(number.adjusted()) < _MAX_DIGITS


def clean_content_text(text: str) -> str:
    """Return a text with normalised line ends, and without the characters that files cannot hold."""
    return _INVALID_CHARACTERS.sub("", _LINE_END.sub("\n", text))


@cache
def _omitted_defaults(kind: Any) -> list[tuple[str, object]]:
    """Return, for each field, the value that is left out of the JSON.

    That is an empty default, or any default of a rich text field, which version 2 of the file format added.
    """
    is_rich = kind.__module__ == Block.__module__
    return [
        (field.name, field.default if not field.default or (is_rich and field.name != "kind") else MISSING)
        for field in fields(kind)
    ]


@cache
def _reader_for(hint: Any) -> _Reader:
    """Return the function that converts parsed JSON to the type of a type hint."""
    origin = get_origin(hint)
    inner = get_args(hint)
    if origin in (Union, UnionType):
        read_value = _reader_for(inner[0])
        return lambda value: None if value is None else read_value(value)
    if origin is tuple:
        return partial(_read_tuple, _reader_for(inner[0]))
    if origin is Annotated or hint is int:
        return partial(_read_integer, inner[1] if inner else _INTEGER_RANGE)
    if is_dataclass(hint):
        return partial(_read_cached_row, _dataclass_reader(hint)) if hint is Row else _dataclass_reader(hint)
    if issubclass(hint, StrEnum):
        members = {str(member): member for member in hint}
        return partial(_read_enum, hint, members)
    scalar_readers: dict[type, _Reader] = {str: _read_text, bool: partial(_require_type, bool)}
    return scalar_readers.get(hint) or partial(_parse_text, hint)


def _read_enum(kind: Any, members: Mapping[str, object], value: object) -> object:
    member = members.get(value) if isinstance(value, str) else None
    return member or _parse_text(kind, value)


def _dataclass_reader(kind: Any) -> _Reader:
    hints = get_type_hints(kind, include_extras=True)
    nested = {"blocks": partial(_read_tuple, _read_cell_block)} if kind is Cell else {}
    readers = {field.name: nested.get(field.name) or _reader_for(hints[field.name]) for field in fields(kind)}
    required_fields = {field.name for field in fields(kind) if field.default is MISSING}
    known_fields = frozenset(readers)

    def read_dataclass(value: object) -> object:
        data: Mapping[str, object] = value if isinstance(value, dict) else _require_type(dict, value)
        if not required_fields <= data.keys() <= known_fields:
            name = min(map(str, (data.keys() - known_fields) | (required_fields - data.keys())))
            if name in required_fields:
                raise _Unfit("a value", "none", name)
            raise _Unfit("no such field", "one", name)
        arguments = {}
        name = ""
        try:
            for name, field_value in data.items():
                arguments[name] = readers[name](field_value)
        except _Unfit as error:
            error.path.append(name)
            raise
        return kind(**arguments)

    return read_dataclass


def _read_cached_row(reader: _Reader, value: object) -> object:
    key = _row_json(value) if isinstance(value, Row) else _encoded_or_empty(value)
    if cached := _row_cache.get(key):
        return cached[0]
    row = reader(to_plain(value))
    if key:
        _row_cache.put(key, (row, len(key)))
    return row


def _read_cell_block(value: object) -> object:
    if isinstance(value, dict) and value.get("table") is not None:
        raise _Unfit("text or an image", "a table in a table")
    return _reader_for(Block)(value)


def _read_tuple(read_element: _Reader, value: object) -> tuple[object, ...]:
    raw_elements = _require_type(list, value)
    elements = []
    try:
        for raw_element in raw_elements:
            elements.append(read_element(raw_element))  # noqa: PERF401 - the length so far locates an invalid element
    except _Unfit as error:
        error.path.append(str(len(elements)))
        raise
    return tuple(elements)


def _read_integer(allowed: range, value: object) -> int:
    if not isinstance(value, int) or isinstance(value, bool) or value not in allowed:
        raise _Unfit(f"a whole number from {allowed[0]} to {allowed[-1]}", "another value")
    return value


def _read_text(value: object) -> str:
    return value if type(value) is str and value.isprintable() else clean_content_text(_require_type(str, value))


def _parse_text(kind: Any, raw_value: object) -> object:
    text = _require_type(str, raw_value)
    try:
        value = dt.date.fromisoformat(text) if kind is dt.date else kind(text)
    except (ValueError, ArithmeticError) as error:
        expected = f"one of {', '.join(kind)}" if issubclass(kind, StrEnum) else f"a {kind.__name__.lower()}"
        raise _Unfit(expected, repr(text[:60])) from error
    if isinstance(value, Decimal) and not is_storable_number(value):
        raise _Unfit(f"a number of at most {_MAX_DIGITS} digits", repr(text[:60]))
    return value


def _require_type(kind: type, value: object) -> Any:
    if not isinstance(value, kind):
        raise _Unfit(f"a {kind.__name__}", f"a {type(value).__name__}")
    return value


def _field_error(field: str, expected: str, actual: str) -> ContentRefused:
    return ContentRefused(f"Expected {expected} in {field or 'an object'}, but got {actual}.", field=field)
