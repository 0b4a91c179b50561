"""FEEL functions from Camunda 8 for data exchange formats: JSON, Base64 and timer cycles.

A parameter named `run` receives the current evaluation, and `run.spend` counts work towards its step limit.
"""

from __future__ import annotations

import base64
import json
from decimal import Decimal
from typing import Final, NoReturn
from zoneinfo import ZoneInfo

from saanphaen.engine.feel import moments, numeric
from saanphaen.engine.feel.builtins.conversions import Notation, format_parts, join_within_limit
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP
from saanphaen.engine.feel.numeric import Number, to_whole_number
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Value

LIBRARY: Final = Library()

_INTERVAL: Final = "interval: days and time duration | years and months duration"


@LIBRARY.add("cycle", _INTERVAL)
def endless_cycle(interval: Value) -> str:
    """Return an endless ISO 8601 repeating interval for a timer cycle."""
    return f"R/{moments.format_temporal(interval)}"


@LIBRARY.add("cycle", "repetitions: number | Null", _INTERVAL)
def cycle(repetitions: Number | None, interval: Value) -> Value:
    """Return an ISO 8601 repeating interval for a timer cycle. Null repetitions make it endless."""
    times = None if repetitions is None else to_whole_number(repetitions)
    if repetitions is not None and (times is None or times < 1):
        return None
    return f"R{times or ''}/{moments.format_temporal(interval)}"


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
def to_base64(run: Evaluation, text: str) -> str:
    """Return a text in Base64."""
    run.spend(len(text) // CHARACTERS_PER_STEP)
    return join_within_limit([base64.b64encode(text.encode("utf-8", "replace")).decode("ascii")])


@LIBRARY.add("from json", "value: string")
def from_json(run: Evaluation, text: str) -> Value:
    """Parse a JSON string, or return null if it is invalid."""
    run.spend(len(text))
    try:
        return json.loads(text, parse_float=_number, parse_constant=_reject_constant)
    except (ValueError, RecursionError):
        return None


@LIBRARY.add("to json", "value: Any")
def to_json(run: Evaluation, value: Value) -> str:
    """Return a value as JSON: numbers with every digit, dates, times and durations as ISO 8601 texts."""
    return join_within_limit(format_parts(value, run, _JSON))


def _format_scalar(value: Value, kind: FeelValueKind) -> str:
    if kind is FeelValueKind.NUMBER:
        return numeric.format_number(value)
    if kind is FeelValueKind.DATE_TIME and isinstance(value.tzinfo, ZoneInfo):
        return f'"{moments.format_with_offset(value)}"'
    if kind in (
        FeelValueKind.DATE,
        FeelValueKind.TIME,
        FeelValueKind.DATE_TIME,
        FeelValueKind.DAYS,
        FeelValueKind.MONTHS,
    ):
        return f'"{moments.format_temporal(value)}"'
    is_json_native = kind in (FeelValueKind.STRING, FeelValueKind.BOOLEAN)
    return json.dumps(value if is_json_native else None, ensure_ascii=False)


def _number(text: str) -> Decimal:
    return numeric.DECIMAL_CONTEXT.create_decimal(text)


def _reject_constant(text: str) -> NoReturn:
    raise ValueError(f"{text} is not a JSON number")


_JSON: Final = Notation(",", ":", lambda name: json.dumps(name, ensure_ascii=False), _format_scalar)
