"""Objects as JSON and back, by the types of their fields: keys sorted, decimals as text, what is empty left out."""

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

from engine import Cache
from workflows.core.richtext.blocks import Block, Cell, Row
from workflows.core.richtext.validation import InvalidBlocks, TooManyCells, validate
from workflows.core.richtext.walk import once_per_row
from workflows.plans.content.errors import ChapterTooLarge, ContentRefused
from workflows.plans.content.objects.citations import reconciled
from workflows.plans.content.objects.kinds import Body, Indicator, Section

T = TypeVar("T")
B = TypeVar("B", bound=Body)
_Reader = Callable[[Any], Any]

_NO_TEXT: Final = re.compile("[\x00-\x08\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_LINE_END: Final = re.compile("\r\n?|[\x0b\x0c]")
_MOST_DIGITS: Final = 28
_WHOLE: Final = range(-(2**31), 2**31)
MAX_BYTES: Final = 2_000_000
"""Bytes of one object."""
_rows: Final = Cache[bytes, tuple[Row, int]](2 * MAX_BYTES, weigh=lambda one: max(one[1], 200))
"""Table rows by their JSON, with its length. A save reads three versions of a table that share most rows."""


class _Unfit(Exception):
    """What was wanted, and what came; the way to its field is gathered on the way out."""

    def __init__(self, wanted: str, got: str, *way: str) -> None:
        super().__init__(wanted, got)
        self.way = list(way)


def dumps(value: object) -> str:
    """Return plain values as canonical JSON."""
    return encoded(value).decode()


def encoded(value: object) -> bytes:
    """Return the same as bytes."""
    return orjson.dumps(value, option=orjson.OPT_SORT_KEYS)


def plain(value: Any) -> Any:
    """Return an object or a value of it as what JSON can hold."""
    return _plain(value, None)


def to_json(value: object) -> bytes:
    """Return `encoded(plain(value))`, without encoding any table row a second time."""
    return encoded(_plain(value, lambda row: orjson.Fragment(_row_json(row) or encoded(plain(row)))))


def _plain(value: Any, of_row: Callable[[Row], object] | None) -> Any:
    if isinstance(value, str | int) or value is None:
        return value
    if isinstance(value, tuple | list):
        return [_plain(one, of_row) for one in value]
    if isinstance(value, Decimal):
        return f"{value.normalize() + 0:f}" if is_figure(value) else str(value)
    if of_row and type(value) is Row:
        return of_row(value)
    if not is_dataclass(value):
        return value.isoformat() if isinstance(value, dt.date) else value
    kind: Any = type(value)
    return {name: _plain(one, of_row) for name, usual in _usual(kind) if (one := getattr(value, name)) != usual}


@once_per_row
def _row_json(row: Row) -> bytes:
    return _encoded_or_empty(plain(row))


def _encoded_or_empty(value: object) -> bytes:
    try:
        return encoded(value)
    except orjson.JSONEncodeError:  # such as a lone surrogate, which reading removes
        return b""


def read(kind: type[T], value: object) -> T:
    """Return what JSON says as an object or value of a kind.

    Raises:
        ContentRefused: A field is unknown, missing or of another type.
    """
    try:
        return cast("T", _reader(cast("Any", kind))(value))
    except _Unfit as unfit:
        raise _refused(".".join(reversed(unfit.way)), *unfit.args) from unfit.__cause__


def checked(body: B) -> B:
    """Return what an object says as it is kept: without control characters or false citations, its years in order.

    Raises:
        ContentRefused: A field is of another type, a year stands twice, a block is invalid, or it is too large.
    """
    said = _plain(body, lambda row: row)
    if isinstance(body, Indicator) and isinstance(said.get("values"), list):
        read(Indicator, said)
        said["values"].sort(key=lambda one: one["year"])
    kept = read(type(body), said)
    if isinstance(kept, Indicator) and len({one.year for one in kept.values}) < len(kept.values):
        raise _refused("values", "each year once", "one twice")
    if isinstance(kept, Section):
        kept = cast("B", replace(kept, blocks=checked_blocks(kept.blocks)))
    if len(to_json(kept)) > MAX_BYTES:
        error = ChapterTooLarge if isinstance(kept, Section) else ContentRefused
        raise error(f"Expected at most {MAX_BYTES} bytes in an object, but got more.", field="")
    return cast("B", reconciled(kept)) if isinstance(kept, Indicator) else kept


def _without_result(block: Block) -> Block:
    if block.live is None:
        return block
    caption, live = "" if block.live.automatic_caption else block.caption, replace(block.live, automatic_caption=False)
    return replace(block, live=live, caption=caption, source="", table=None, chart="")


def checked_blocks(blocks: Iterable[Block]) -> tuple[Block, ...]:
    """Return blocks as a working copy holds them, where a live block has only its query and no result.

    Raises:
        ContentRefused: They break a rule of `richtext.validation`.
    """
    kept = tuple(map(_without_result, blocks))
    try:
        validate(kept)
    except TooManyCells as error:
        raise ChapterTooLarge(f"Expected {error}, but got more.", field="blocks") from error
    except InvalidBlocks as error:
        raise ContentRefused(f"Expected {error}, but the chapter breaks this rule.", field="blocks") from error
    return kept


def is_figure(number: Decimal) -> bool:
    """Tell whether a number is one that a plan can hold."""
    return number.is_finite() and abs(number.adjusted()) < _MOST_DIGITS


def clean(text: str) -> str:
    """Return a text with one kind of line end, and without what no file can hold."""
    return _NO_TEXT.sub("", _LINE_END.sub("\n", text))


@cache
def _usual(kind: Any) -> list[tuple[str, object]]:
    """Return the value of each field that is left out: an empty default, or any default that schema 2 added."""
    is_rich = kind.__module__ == Block.__module__
    return [
        (field.name, field.default if not field.default or (is_rich and field.name != "kind") else MISSING)
        for field in fields(kind)
    ]


@cache
def _reader(hint: Any) -> _Reader:
    origin, inner = get_origin(hint), get_args(hint)
    if origin in (Union, UnionType):
        some = _reader(inner[0])
        return lambda value: None if value is None else some(value)
    if origin is tuple:
        return partial(_several, _reader(inner[0]))
    if origin is Annotated or hint is int:
        return partial(_whole, inner[1] if inner else _WHOLE)
    if is_dataclass(hint):
        return partial(_row, _record(hint)) if hint is Row else _record(hint)
    if issubclass(hint, StrEnum):
        members = {str(one): one for one in hint}
        return lambda value: (isinstance(value, str) and members.get(value)) or _from_text(hint, value)
    return _text if hint is str else partial(_of, bool) if hint is bool else partial(_from_text, hint)


def _record(kind: Any) -> _Reader:
    hints = get_type_hints(kind, include_extras=True)
    nested = {"blocks": partial(_several, _cell_block)} if kind is Cell else {}
    readers = {field.name: nested.get(field.name) or _reader(hints[field.name]) for field in fields(kind)}
    needed = {field.name for field in fields(kind) if field.default is MISSING}
    known = frozenset(readers)

    def record(value: object) -> object:
        said: Mapping[str, object] = value if isinstance(value, dict) else _of(dict, value)
        if not needed <= said.keys() <= known:
            name = min(map(str, (said.keys() - known) | (needed - said.keys())))
            raise _Unfit(*(("a value", "none") if name in needed else ("no such field", "one")), name)
        found, name = {}, ""
        try:
            for name, one in said.items():
                found[name] = readers[name](one)
        except _Unfit as unfit:
            unfit.way.append(name)
            raise
        return kind(**found)

    return record


def _row(reader: _Reader, value: object) -> object:
    key = _row_json(value) if isinstance(value, Row) else _encoded_or_empty(value)
    if known := _rows.get(key):
        return known[0]
    row = reader(plain(value))
    if key:
        _rows.put(key, (row, len(key)))
    return row


def _cell_block(value: object) -> object:
    if isinstance(value, dict) and value.get("table") is not None:
        raise _Unfit("text or an image", "a table in a table")
    return _reader(Block)(value)


def _several(each: _Reader, value: object) -> tuple[object, ...]:
    said, found = _of(list, value), []
    try:
        for one in said:
            found.append(each(one))  # noqa: PERF401 - how far it came names the one that is unfit
    except _Unfit as unfit:
        unfit.way.append(str(len(found)))
        raise
    return tuple(found)


def _whole(allowed: range, value: object) -> int:
    if not isinstance(value, int) or isinstance(value, bool) or value not in allowed:
        raise _Unfit(f"a whole number from {allowed[0]} to {allowed[-1]}", "another value")
    return value


def _text(value: object) -> str:
    return value if type(value) is str and value.isprintable() else clean(_of(str, value))


def _from_text(kind: Any, said: object) -> object:
    text = _of(str, said)
    try:
        value = dt.date.fromisoformat(text) if kind is dt.date else kind(text)
    except (ValueError, ArithmeticError) as error:
        wanted = f"one of {', '.join(kind)}" if issubclass(kind, StrEnum) else f"a {kind.__name__.lower()}"
        raise _Unfit(wanted, repr(text[:60])) from error
    if isinstance(value, Decimal) and not is_figure(value):
        raise _Unfit(f"a number of at most {_MOST_DIGITS} digits", repr(text[:60]))
    return value


def _of(kind: type, value: object) -> Any:
    if not isinstance(value, kind):
        raise _Unfit(f"a {kind.__name__}", f"a {type(value).__name__}")
    return value


def _refused(field: str, wanted: str, got: str) -> ContentRefused:
    return ContentRefused(f"Expected {wanted} in {field or 'an object'}, but got {got}.", field=field)
