"""Describes a calculation, and names its result in Thai for plans and their documents."""

from __future__ import annotations

import re
from enum import StrEnum
from typing import Final, NamedTuple

from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.states import Aggregation


class Result(StrEnum):
    """The kind of figure that a formula calculates from a year's value."""

    VALUE = "value"
    GROWTH = "growth"
    PER_HEAD = "per_head"
    PER_100_000 = "per_100000"


_CODE: Final = re.compile(
    rf"(year|fiscal_year)\.({'|'.join(Aggregation)}|)\.({'|'.join(Result)})\.(0|[1-9]\d{{0,8}})", re.ASCII
)
_THAI_STEP_NAMES: Final[dict[str, str]] = {
    Aggregation.SUM: "ผลรวมทั้งปี",
    Aggregation.MEAN: "ค่าเฉลี่ยทั้งปี",
    Aggregation.LAST: "ค่า ณ สิ้นปี",
    Result.GROWTH: "อัตราการขยายตัวจากปีก่อน",
    Result.PER_HEAD: "ต่อคน",
    Result.PER_100_000: "ต่อประชากรแสนคน",
}


class Formula(NamedTuple):
    """How a series becomes a figure for each year."""

    series_id: int
    year_kind: str
    aggregation: str = ""  # empty for a series that is already yearly
    result: str = Result.VALUE
    population_id: int = 0  # the series by which a rate per head is divided

    @classmethod
    def parse(cls, series_id: int, code: str) -> Formula:
        """Return the formula with this `code`, or raise `MeasureNotFound`."""
        parts = _CODE.fullmatch(code)
        if parts is None:
            raise MeasureNotFound(series_id=series_id)
        return cls(series_id, year_kind=parts[1], aggregation=parts[2], result=parts[3], population_id=int(parts[4]))

    @property
    def code(self) -> str:
        """The identifier of the formula within its series. Submitted plans store it, so its format is fixed."""
        return f"{self.year_kind}.{self.aggregation}.{self.result}.{self.population_id}"

    @property
    def thai_name(self) -> str:
        """The steps of the calculation, in Thai."""
        return " ".join(_THAI_STEP_NAMES[step] for step in (self.aggregation, self.result) if step in _THAI_STEP_NAMES)

    def result_name(self, name: str) -> str:
        """Return the name of the result. A yearly figure keeps the measure's name, but a rate is another quantity."""
        return name if self.result == Result.VALUE else f"{name} · {_THAI_STEP_NAMES[self.result]}"

    def result_unit(self, unit: str) -> str:
        """Return the unit of the result for a measure with this unit."""
        return "ร้อยละ" if self.result == Result.GROWTH else unit + _THAI_STEP_NAMES.get(self.result, "")
