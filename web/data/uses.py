"""Hooks that find where plans use a measure (a statistic). The web code for plans implements them."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from decimal import Decimal
from typing import Final, TypeAlias

from saanphaen.web.core.composition import Reading
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.data.models import Measure

CitedValue: TypeAlias = tuple[int, str, Decimal | None]
"""The series, period and number of a value."""


@dataclass(frozen=True, slots=True)
class MeasureUse:
    """An indicator in the newest readable edition of a plan."""

    plan_title: str
    indicator: str
    url: str
    is_draft: bool
    edition: int
    series_id: int | None
    targets: dict[int, Decimal]  # by fiscal year
    baseline: Decimal | None
    baseline_period: str


MEASURE_USES: Final = Hook[Callable[[Reading, Measure], list[MeasureUse]]]("measure uses")
"""Returns the indicators that use a measure, in the plans that the signed-in person may read."""

CITING_USES: Final = Hook[Callable[[Reading, str, Collection[int], Collection[CitedValue]], list[MeasureUse]]](
    "citing uses"
)
"""Takes a catalogue, measure ids and values, and returns the indicators whose baseline cites one of the values."""
