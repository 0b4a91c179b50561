"""The statistics of an uploaded file, as they are stored between the import's preview and its application."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, fields
from decimal import Decimal
from typing import Any, NamedTuple, Self, TypeAlias

from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.observations import Observation
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.values.examples import TableExamples

Cell: TypeAlias = tuple[str, str | None, str]
"""A period with its number and `Status`, or with None and either a `Missing` or the day on which it is expected."""


@dataclass(frozen=True, slots=True, kw_only=True)
class DataOptions:
    """The options that a user or a subscription supplies with a file."""

    source: str = ""  # replaces the file's sources
    measure: str = ""  # names unnamed values, or replaces the file's only name
    unit: str = ""  # This and the two defaults apply only where the file states none.
    default_source: str = ""
    default_measure: str = ""
    url: str = ""
    published_on: str = ""
    # The `Channel` through which the file arrived.
    how: str = Channel.IMPORT.value
    # Whether the file holds demonstration data.
    invented: bool = False
    unit_candidates: Sequence[str] = ()  # The reviewer is asked about these if neither the file nor `unit` has a unit.

    @classmethod
    def of(cls, stored: Mapping[str, Any]) -> Self:
        """Return the options that were stored with an import."""
        return cls(**{field.name: stored[field.name] for field in fields(cls) if field.name in stored})


class TableSeries(NamedTuple):
    """The cells of one series that have the same source."""

    name: str
    unit: str
    # The full name, including the dimensions (categories such as sex).
    label: str
    area: str
    # The name of a location that has no area code.
    place: str
    # The code of the area that contains `place`.
    within: str
    dimensions: dict[str, str]
    fiscal: bool
    is_total: bool
    source: str
    cells: list[Cell]


@dataclass(frozen=True, slots=True)
class DataTable:
    """The content of an import."""

    series: Sequence[TableSeries]
    findings: Sequence[ReaderFinding]
    options: DataOptions
    examples: Sequence[TableExamples] = ()

    @property
    def size(self) -> int:
        """The number of values."""
        return sum(len(series.cells) for series in self.series)

    @property
    def rejected(self) -> list[ReaderFinding]:
        """The cells that could not be read, and are not imported."""
        return [finding for finding in self.findings if finding.code is Code.UNREADABLE]

    def observations(self) -> Iterator[Observation]:
        """Yield the values in the form that the catalogue records."""
        no_data = Missing.NO_DATA
        for name, unit, label, area, place, within, dimensions, fiscal, is_total, source, cells in self.series:
            for period, number, state in cells:
                value = None if number is None else Decimal(number)
                status = "final" if number is None else state
                expected_on = None
                # Positional arguments are faster, and this runs for every cell of a table.
                observation = Observation(
                    period,
                    value,
                    name,
                    unit,
                    area,
                    dimensions,
                    fiscal,
                    status,
                    source,
                    no_data,
                    expected_on,
                    place,
                    within,
                    is_total,
                    label,
                )
                yield observation if number is not None else _without_number(observation, state)

    def dump(self) -> str:
        """Return the table as JSON. The series bypass the import codec, which takes seconds for a large table."""
        parts = {"series": self.series, "findings": dump(self.findings), "options": asdict(self.options)}
        parts["examples"] = dump(self.examples)
        return json.dumps(parts, ensure_ascii=False, separators=(",", ":"))

    @classmethod
    def load(cls, content: str) -> Self:
        """Return the table that `dump` has written."""
        parts = json.loads(content)
        findings = build(parse(parts["findings"]), list[ReaderFinding])
        examples = build(parse(parts.get("examples", "[]")), list[TableExamples])
        return cls(
            [TableSeries(*series) for series in parts["series"]], findings, DataOptions.of(parts["options"]), examples
        )


def _without_number(observation: Observation, reason: str) -> Observation:
    """Add the reason for a missing number, which is a `Missing` code or the expected ISO date."""
    if reason[0].isdigit():
        return observation._replace(missing=Missing.EXPECTED, expected_on=dt.date.fromisoformat(reason))
    return observation._replace(missing=reason)
