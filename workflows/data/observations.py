"""The input and result types for recording values in the statistics catalogue.

`recording.preview` and `recording.record` use them. A measure is one statistic, and a series holds its values for one
area and one set of dimensions (categories such as sex).
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from types import MappingProxyType
from typing import NamedTuple

from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.states import Channel, Status


class Observation(NamedTuple):
    """One reported number, or the reason why there is none.

    Its series is `series_id` if given. Otherwise the measure (`measure_id`, or `name` and `unit`), area, dimensions and
    kind of period identify the series, and a missing measure or series is created.
    """

    period: str
    number: Decimal | None = None
    name: str = ""
    unit: str = ""
    area: str = ""
    dimensions: Mapping[str, str] = MappingProxyType({})
    fiscal: bool = False
    status: str = Status.FINAL
    source: str = ""  # replaces the source of the `ObservationOrigin`
    missing: str = Missing.NO_DATA  # applies only without a number
    expected_on: dt.date | None = None
    # The name of a location that has no area code.
    place: str = ""
    # The code of the area that contains `place`.
    within: str = ""
    is_total: bool = False
    label: str = ""
    measure_id: int | None = None
    series_id: int | None = None
    by_owner: bool = False  # the measure's owner typed the number, so it replaces that of any source


@dataclass(frozen=True, slots=True)
class ObservationOrigin:
    """Where some observations come from."""

    channel: Channel
    source: str = ""  # the publisher; empty if unknown
    url: str = ""
    file_name: str = ""
    published_on: dt.date | None = None
    # The id of the import, request or subscription.
    reference: str = ""
    note: str = ""
    due_on: dt.date | None = None  # values recorded after this day are marked as late
    # Whether this is demonstration data.
    invented: bool = False


class RecordingOutcome(StrEnum):
    """What recording does with an observation."""

    NEW = "new"
    REVISED = "revised"
    DISAGREES = "disagrees"  # stored beside the current number until the owner chooses
    UNCHANGED = "unchanged"
    KEPT = "kept"  # the observation has no number, so the stored number stays
    DUPLICATE = "duplicate"  # ignored, because this source already gave another number for the period


class ObservationChange(NamedTuple):
    """An observation compared with the catalogue."""

    observation: Observation
    outcome: RecordingOutcome
    # The number that was current before, followed by its source.
    before: Decimal | None = None
    before_source: str = ""
    jump_from: Decimal | None = None  # the stored number from which it differs more than tenfold


@dataclass(slots=True)
class Changes:
    """The effect of some observations. `items` has one entry for each, in the same order."""

    items: list[ObservationChange] = field(default_factory=list)
    new_measures: list[tuple[str, str]] = field(default_factory=list)  # name and unit
    new_series: int = 0
    zeros_before_area: int = 0  # zeros that count as no data because the area did not exist yet
    measure_ids: list[int] = field(default_factory=list)  # a preview lists only those that exist
    series_ids: list[int] = field(default_factory=list)  # likewise
    batch_ids: list[int] = field(default_factory=list)  # one for each source; empty if nothing was written

    @property
    def counts(self) -> Counter[RecordingOutcome]:
        """The number of observations with each outcome."""
        return Counter(change.outcome for change in self.items)

    @property
    def written_count(self) -> int:
        """The number of versions that recording adds."""
        counts = self.counts
        return counts[RecordingOutcome.NEW] + counts[RecordingOutcome.REVISED] + counts[RecordingOutcome.DISAGREES]

    @property
    def jumps(self) -> list[ObservationChange]:
        """The more than tenfold changes, which a person must confirm."""
        return [change for change in self.items if change.jump_from is not None]
