"""Serialises process variables without loss, as JSON with tags for the types that JSON lacks.

A tagged value is an object with one key that starts with `$`, e.g. `{"$decimal":"1.50"}`. A user's object with a key
that starts with `$` is escaped, so that no form field can be mistaken for a tag. Numbers keep their type: 0 is not
False, 1 is not 1.0, and Decimal("1.50") keeps its trailing zero. Unsupported values are rejected, never truncated.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
import math
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from functools import cache
from itertools import chain, repeat
from operator import itemgetter
from typing import Any, Final
from zoneinfo import ZoneInfo

import orjson

from saanphaen.engine.errors import InvalidVariables

_MAX_DEPTH: Final = 200
_INT64: Final = 2**63
_KEY_TYPES: Final = frozenset({str})
_UNCONVERTED_TYPES: Final = frozenset({str, bool, type(None)})
_PLAIN: Final = _UNCONVERTED_TYPES | {int}
_SCALARS: Final = _PLAIN | {float}
_BULK_TYPES: Final = _SCALARS | {Decimal, dict, list}
_MIN_BULK_ITEMS: Final = 64  # Lists and objects with at least this many items are checked in bulk.
_PLAIN_ANNOTATIONS: Final = ("str", "str | None", "bool", "int", "tuple[str, ...]")
_DECIMAL = "$decimal"
_INT = "$int"
_DATE = "$date"
_TIME = "$time"
_DATETIME = "$datetime"
_DURATION = "$duration"
_MAP = "$map"

Encoder = Callable[[Any], object]
Decoder = Callable[[Any], object]

_ENCODERS: dict[type, tuple[str, Encoder]] = {}
_DECODERS: dict[str, Decoder] = {}


def register(kind: type, tag: str, encode: Encoder, decode: Decoder) -> None:
    """Register a value type. `encode` converts a value to JSON (str, int or list), and `decode` converts it back."""
    _ENCODERS[kind] = (tag, encode)
    _DECODERS[tag] = decode


def dumps(value: object) -> bytes:
    """Serialise a value to the engine's JSON format, preserving types and key order.

    Raises:
        InvalidVariables: A value cannot be stored without loss. The message gives its path.
    """
    return _pack(_to_json(value, "", 0), 0)


def dumps_canonical(value: object) -> bytes:
    """Encode a value so that equal values give equal bytes (sorted keys), for hashing.

    Raises:
        InvalidVariables: A value cannot be stored exactly.
    """
    return _pack(_to_json(value, "", 0), orjson.OPT_SORT_KEYS)


def loads(data: bytes | str) -> Any:
    """Deserialise data produced by `engine.write_variables`."""
    value = orjson.loads(data)
    tagged = '"$' in data if isinstance(data, str) else b'"$' in data
    return from_json(value) if tagged else value


def dumps_variables(variables: Mapping[str, object]) -> bytes:
    """Encode variables by name.

    Raises:
        InvalidVariables: A name is not a string, or a value cannot be stored exactly.
    """
    for name in variables:
        if not isinstance(name, str):
            raise InvalidVariables(f"Expected names of variables to be text, but got {name!r}.", name=str(name))
    return dumps(variables)


def dumps_record(record: Any) -> bytes:
    """Encode the fields of one of the engine's dataclasses as `dumps` would.

    Fields that are annotated with a plain JSON type are not inspected.

    Raises:
        InvalidVariables: A value cannot be stored exactly.
    """
    fields = fields_of(record)
    kind: Any = type(record)
    for name in _fields_needing_conversion(kind):
        if type(fields[name]) not in _UNCONVERTED_TYPES:
            fields[name] = _to_json(fields[name], f".{name}", 1)
    return _pack(fields, 0)


@cache
def _fields_needing_conversion(kind: Any) -> tuple[str, ...]:
    return tuple(field.name for field in dataclasses.fields(kind) if field.type not in _PLAIN_ANNOTATIONS)


def fields_of(record: Any) -> dict[str, Any]:
    """Return a dataclass's fields by name. The values are not copied, so the caller must not modify them."""
    kind: Any = type(record)
    names = _field_names(kind)
    return dict(zip(names, map(getattr, repeat(record), names), strict=True))


@cache
def _field_names(kind: Any) -> tuple[str, ...]:
    return tuple(field.name for field in dataclasses.fields(kind))


def to_json(value: object) -> object:
    """Convert a value to its tagged form, which contains only JSON types."""
    return orjson.loads(dumps(value))


def from_json(value: object) -> Any:
    """Turn the tagged form back into the value."""
    if isinstance(value, dict):
        if len(value) == 1:
            (key,) = value
            if key[:1] == "$":
                return _decode(key, value[key])
        return {key: item if type(item) in _SCALARS else from_json(item) for key, item in value.items()}
    if isinstance(value, list):
        if len(value) >= _MIN_BULK_ITEMS:
            with suppress(KeyError, TypeError):  # Raised if an item is not a decimal. Only a tag has this key.
                return list(map(Decimal, map(itemgetter(_DECIMAL), value)))
        return [item if type(item) in _SCALARS else from_json(item) for item in value]
    return value


def _pack(value: object, option: int) -> bytes:
    try:
        return orjson.dumps(value, default=_tag_decimal, option=option)
    except (orjson.JSONEncodeError, RecursionError) as error:
        raise InvalidVariables(f"Expected variables that can be stored exactly, but {error}.") from error


def _tag_decimal(value: Decimal) -> dict[str, str]:
    """Tag a decimal that `_needs_no_conversion` has checked."""
    return {_DECIMAL: str(value)}


def _to_json(value: Any, path: str, depth: int, *, bulk: bool = True) -> object:  # noqa: PLR0911 (one branch a kind)
    """Convert a value. `bulk` is false inside one that has failed the bulk check, so that no item is checked twice."""
    kind = type(value)
    if value is None or kind is bool or kind is str:
        return value
    if kind is int:
        return value if -_INT64 <= value < _INT64 else {_INT: str(value)}
    if depth > _MAX_DEPTH:
        raise InvalidVariables(f"Expected at most {_MAX_DEPTH} levels of nesting, but {path!r} is deeper.", path=path)
    if kind is dict:
        if bulk and len(value) >= _MIN_BULK_ITEMS:
            return value if _needs_no_conversion([value], depth) else _mapping_to_json(value, path, depth, bulk=False)
        return _mapping_to_json(value, path, depth, bulk=bulk)
    if kind is list or kind is tuple:
        if bulk and len(value) >= _MIN_BULK_ITEMS:
            return value if _needs_no_conversion(value, depth + 1) else _list_to_json(value, path, depth, bulk=False)
        return value if _is_plain(value) else _list_to_json(value, path, depth, bulk=bulk)
    if kind is float:
        return _require_finite(value)
    if kind in _ENCODERS:
        tag, encode = _ENCODERS[kind]
        return {tag: encode(value)}
    return _subclass_to_json(value, path, depth)


def _is_plain(values: Sequence[Any]) -> bool:
    """Return whether all items are plain JSON values.

    This is a fast path, because lists of hundreds of strings are written at every step.
    """
    kinds = set(map(type, values))
    if not kinds <= _PLAIN:
        return False
    return int not in kinds or all(-_INT64 <= value < _INT64 for value in values if type(value) is int)


def _needs_no_conversion(values: Sequence[Any], depth: int) -> bool:
    """Return whether `_pack` can write these items without conversion.

    The check handles one level of nesting at a time with built-in functions, because a call for each of a million items
    would hold the write lock for seconds. If it fails, the caller converts the items one by one, which also produces
    any error message.
    """
    seen: set[int] = set()
    while values:
        kinds = set(map(type, values))
        if depth > _MAX_DEPTH or not kinds <= _BULK_TYPES:
            return False
        integers, floats, decimals, objects, lists = (
            _filter_by_type(kind, values, kinds) for kind in (int, float, Decimal, dict, list)
        )
        if integers and not -_INT64 <= min(integers) <= max(integers) < _INT64:
            return False
        if not (all(map(math.isfinite, floats)) and all(map(Decimal.is_finite, decimals))):
            return False
        keys = list(chain.from_iterable(objects))
        if not _KEY_TYPES.issuperset(map(type, keys)) or any(map(str.startswith, set(keys), repeat("$"))):
            return False
        expected = len(seen) + len(objects) + len(lists)
        seen.update(map(id, chain(objects, lists)))
        if len(seen) < expected:
            return False  # A value that occurs twice may contain itself, and the levels would then grow without end.
        values = [*chain.from_iterable(map(dict.values, objects)), *chain.from_iterable(lists)]
        depth += 1
    return True


def _filter_by_type(kind: type, values: Sequence[Any], kinds: set[type]) -> Sequence[Any]:
    if kind not in kinds:
        return ()
    return values if len(kinds) == 1 else [value for value in values if type(value) is kind]


def _list_to_json(values: Sequence[object], path: str, depth: int, *, bulk: bool) -> list[object]:
    packed = list(values)
    for index, item in enumerate(values):
        if type(item) not in _UNCONVERTED_TYPES:
            packed[index] = _to_json(item, f"{path}[{index}]", depth + 1, bulk=bulk)
    return packed


def _mapping_to_json(value: Mapping[str, object], path: str, depth: int, *, bulk: bool = True) -> object:
    if not _KEY_TYPES.issuperset(map(type, value)):
        for key in value:
            if not isinstance(key, str):
                raise InvalidVariables(f"Expected text as a key in {path!r}, but got {key!r}.", path=path)
        value = {str(name): item for name, item in value.items()}
    packed = dict(value)
    for key, item in value.items():
        if type(item) not in _UNCONVERTED_TYPES:  # Most items need no conversion.
            packed[key] = _to_json(item, f"{path}.{key}", depth + 1, bulk=bulk)
    escape = "$" in "".join(packed) and any(key.startswith("$") for key in packed)
    return {_MAP: list(packed.items())} if escape else packed


def _subclass_to_json(value: object, path: str, depth: int) -> object:
    """Convert a subclass (StrEnum, IntEnum, defaultdict, namedtuple) like its base type, and reject other values."""
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, int):
        return _to_json(int(value), path, depth)
    if isinstance(value, float):
        return _require_finite(float(value))
    if isinstance(value, Mapping):
        return _mapping_to_json(value, path, depth)
    if isinstance(value, list | tuple):
        return _to_json(list(value), path, depth)
    for registered_type, (tag, encode) in _ENCODERS.items():
        if isinstance(value, registered_type):
            return {tag: encode(value)}
    location = path.lstrip(".")
    raise InvalidVariables(
        f"The engine cannot store these variables: {location or 'the value'} has the type {type(value).__name__}.",
        path=location,
    )


def _decode(tag: str, value: Any) -> object:
    if tag == _MAP:
        return {key: from_json(item) for key, item in value}
    decode = _DECODERS.get(tag)
    if decode is None:
        raise InvalidVariables(f"Expected a known kind of stored value, but got {tag!r}.", tag=tag)
    return decode(value)


def _encode_decimal(value: Decimal) -> str:
    if not value.is_finite():
        raise InvalidVariables(f"Expected a finite number, but got {value}.")
    return str(value)


def _require_finite(value: float) -> float:
    if not math.isfinite(value):
        raise InvalidVariables(f"Expected a finite number, but got {value}.")
    return value


def _encode_datetime(value: dt.datetime) -> object:
    zone = value.tzinfo
    if isinstance(zone, ZoneInfo) and zone.key != "UTC":
        # The zone decides what "one day later" means, so it is kept beside the offset of this moment.
        return [value.isoformat(), zone.key, value.fold]
    return value.isoformat()


def _decode_datetime(value: Any) -> dt.datetime:
    if isinstance(value, str):
        return dt.datetime.fromisoformat(value)
    text, key, fold = value
    return dt.datetime.fromisoformat(text).replace(tzinfo=ZoneInfo(key), fold=fold)


def _encode_time(value: dt.time) -> object:
    zone = value.tzinfo
    # Without a date the zone has no offset, so the ISO text would lose the zone.
    if isinstance(zone, ZoneInfo):
        return [value.replace(tzinfo=None).isoformat(), zone.key]
    return value.isoformat()


def _decode_time(value: Any) -> dt.time:
    if isinstance(value, str):
        return dt.time.fromisoformat(value)
    text, key = value
    return dt.time.fromisoformat(text).replace(tzinfo=ZoneInfo(key))


def _encode_duration(value: dt.timedelta) -> list[int]:
    return [value.days, value.seconds, value.microseconds]


def _decode_duration(value: Any) -> dt.timedelta:
    days, seconds, microseconds = value
    return dt.timedelta(days=days, seconds=seconds, microseconds=microseconds)


register(Decimal, _DECIMAL, _encode_decimal, Decimal)
register(dt.datetime, _DATETIME, _encode_datetime, _decode_datetime)  # Must precede `date`, its base class.
register(dt.date, _DATE, dt.date.isoformat, dt.date.fromisoformat)
register(dt.time, _TIME, _encode_time, _decode_time)
register(dt.timedelta, _DURATION, _encode_duration, _decode_duration)
_DECODERS[_INT] = int
