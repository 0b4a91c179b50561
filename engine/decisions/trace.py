"""The trace of a decision's evaluation, which records the rules that matched, their inputs and any failures."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.feel.builtins.conversions import string
from saanphaen.engine.feel.environment import Evaluation, HostFunctions
from saanphaen.engine.feel.errors import FeelError
from saanphaen.engine.feel.values import Value, kind_of

MAX_RECORDS: Final = 1_000  # The limit per evaluation, because a table may be inside a loop.
_MAX_SHOWN_CHARACTERS: Final = 200
_EPOCH: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)


@dataclass(frozen=True, slots=True)
class MatchedRule:
    """A rule that matched, with its number (from 1), ID, values by output name and annotations."""

    rule: int
    id: str | None
    outputs: Mapping[str, Value]
    annotations: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class TableRecord:
    """The trace of one decision table evaluation: its inputs, matching rules and result."""

    element_id: str
    name: str
    hit_policy: str
    inputs: tuple[tuple[str, Value], ...]  #: Each input column with its value.
    matched: tuple[MatchedRule, ...]
    result: Value


@dataclass(frozen=True, slots=True)
class Failure:
    """The reason for an unexpected null, with a stable code, the element's ID and a message."""

    code: str  # input_type, input_value, result_type, result_value, table_input, table_output, hit_policy
    element_id: str
    message: str


class DecisionEvaluationState(Evaluation):
    """The state of one decision evaluation, including its limits and its trace."""

    __slots__ = ("failures", "is_checked", "tables")

    def __init__(
        self, variables: Mapping[str, Value], now: dt.datetime, zone: dt.tzinfo, functions: HostFunctions | None
    ) -> None:
        super().__init__(variables, now, zone, functions)
        self.is_checked = False  # whether errors give a `Fault` instead of null
        self.tables: list[TableRecord] = []
        self.failures: list[Failure] = []

    def fail(self, code: str, element_id: str, message: str) -> None:
        """Record why a value is null."""
        if len(self.failures) < MAX_RECORDS:
            self.failures.append(Failure(code, element_id, message))

    def record(self, table: TableRecord) -> None:
        """Record the evaluation of a table."""
        if len(self.tables) < MAX_RECORDS:
            self.tables.append(table)

    def traced_values(self) -> list[Value]:
        """Return the inputs and results of all recorded tables."""
        inputs = [value for table in self.tables for _, value in table.inputs]
        return [*inputs, *(table.result for table in self.tables)]


def shown(value: Value) -> str:
    """Format a value as FEEL for a message, truncating it if it is long."""
    if value is None:
        return "null"
    if isinstance(value, str):
        text = f'"{value}"'
    else:
        try:
            text = str(string(Evaluation({}, _EPOCH, dt.UTC, None), value))
        except FeelError:
            return f"a large {kind_of(value)}"
    return text if len(text) <= _MAX_SHOWN_CHARACTERS else f"{text[:_MAX_SHOWN_CHARACTERS]}…"
