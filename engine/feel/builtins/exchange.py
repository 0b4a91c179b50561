"""FEEL functions from Camunda 8 for data exchange formats: JSON, Base64 and timer cycles."""

from __future__ import annotations

import base64
import json
from decimal import Decimal
from typing import Final, NoReturn
from zoneinfo import ZoneInfo

from engine.feel import moments, numeric
from engine.feel.builtins.conversions import Notation, joined, written
from engine.feel.environment import Run
from engine.feel.limits import TEXT_A_STEP
from engine.feel.numeric import Number, whole
from engine.feel.signatures import Library
from engine.feel.values import Kind, Value

LIBRARY: Final = Library()

_INTERVAL: Final = "interval: days and time duration | years and months duration"


@LIBRARY.add("cycle", _INTERVAL)
def endless(interval: Value) -> str:
    """Return an endless ISO 8601 repeating interval for a timer cycle."""
    return f"R/{moments.show(interval)}"


@LIBRARY.add("cycle", "repetitions: number | Null", _INTERVAL)
def cycle(repetitions: Number | None, interval: Value) -> Value:
    """Return an ISO 8601 repeating interval for a timer cycle. Null repetitions make it endless."""
    times = None if repetitions is None else whole(repetitions)
    if repetitions is not None and (times is None or times < 1):
        return None
    return f"R{times or ''}/{moments.show(interval)}"


@LIBRARY.add(
    "fromAi",
    "value: Any",
    "description?: string | Null",
    "type?: string | Null",
    "schema?: context | Null",
    "options?: context | Null",
)
def from_ai(value: Value, *_hints: Value) -> Value:
    """Return the value unchanged. The other arguments are hints for a language model, and are ignored."""
    return value


@LIBRARY.add("to base64", "value: string")
def to_base64(run: Run, text: str) -> str:
    """Return a text in Base64."""
    run.spend(len(text) // TEXT_A_STEP)
    return joined([base64.b64encode(text.encode("utf-8", "replace")).decode("ascii")])


@LIBRARY.add("from json", "value: string")
def from_json(run: Run, text: str) -> Value:
    """Parse a JSON string, or return null if it is invalid."""
    run.spend(len(text))
    try:
        return json.loads(text, parse_float=_number, parse_constant=_refuse)
    except (ValueError, RecursionError):
        return None


@LIBRARY.add("to json", "value: Any")
def to_json(run: Run, value: Value) -> str:
    """Return a value as JSON: numbers with every digit, dates, times and durations as ISO 8601 texts."""
    return joined(written(value, run, _JSON))


def _plain(value: Value, kind: Kind) -> str:
    if kind is Kind.NUMBER:
        return numeric.show(value)
    if kind is Kind.DATE_TIME and isinstance(value.tzinfo, ZoneInfo):
        return f'"{moments.show_with_offset(value)}"'
    if kind in (Kind.DATE, Kind.TIME, Kind.DATE_TIME, Kind.DAYS, Kind.MONTHS):
        return f'"{moments.show(value)}"'
    is_json_native = kind in (Kind.STRING, Kind.BOOLEAN)
    return json.dumps(value if is_json_native else None, ensure_ascii=False)


def _number(text: str) -> Decimal:
    return numeric.CONTEXT.create_decimal(text)


def _refuse(text: str) -> NoReturn:
    raise ValueError(f"{text} is no number of JSON")


_JSON: Final = Notation(",", ":", lambda name: json.dumps(name, ensure_ascii=False), _plain)
