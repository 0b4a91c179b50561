"""Decides whether each observation is new, a revision, a disagreement between sources, or nothing new.

An observation is an incoming value for one period of a statistical series. The catalogue never overwrites a value: each
change adds a version, which belongs to a batch of values from one source. A jump is a more than tenfold change, which
suggests a wrong unit.
"""

from __future__ import annotations

import datetime as dt
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Sequence
from decimal import Decimal
from operator import itemgetter
from typing import Final

from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.areas import ESTABLISHED
from saanphaen.workflows.data.errors import InvalidField, InvalidNumber
from saanphaen.workflows.data.matching import TargetSeries
from saanphaen.workflows.data.models import number_text
from saanphaen.workflows.data.observations import (
    Changes,
    Observation,
    ObservationChange,
    ObservationOrigin,
    RecordingOutcome,
)
from saanphaen.workflows.data.periods import first_day
from saanphaen.workflows.data.states import Channel, Status, VersionKind
from saanphaen.workflows.data.versions import (
    BatchFacts,
    SeriesVersionHistory,
    Version,
    current_version,
    source_key,
    text_key,
)

JUMP_FACTOR: Final = 10
_MAX_DIGITS: Final = 20
_MAX_DECIMALS: Final = 30
_LAST_DAY: Final = dt.date(2199, 12, 31)
_STATUSES: Final = {status.value: status.value for status in Status}
_MISSING_REASONS: Final[dict[str, str]] = {reason.value: reason.value for reason in Missing}
_REPORTED: Final = VersionKind.REPORTED.value
_STORED_OUTCOMES: Final = frozenset({RecordingOutcome.NEW, RecordingOutcome.REVISED, RecordingOutcome.DISAGREES})


class ObservationComparer:
    """Compares observations with the stored versions and with each other.

    The versions in `pending` have negative batch ids, one for each source, until they are stored.
    """

    def __init__(self, history: SeriesVersionHistory, origin: ObservationOrigin) -> None:
        self.history = history
        self.changes = Changes()
        self.pending: list[tuple[TargetSeries, Version]] = []
        self._origin = origin
        self._batch_ids: dict[str, int] = {}
        self._incoming_versions: dict[TargetSeries, dict[str, tuple[Version, ...]]] = defaultdict(dict)
        self._versions_by_target: dict[TargetSeries, dict[str, Sequence[Version]]] = {}
        # Caches the sorted (period, number) pairs of each series.
        self._stored_numbers: dict[int, list[tuple[str, str]]] = {}

    def add(self, observation: Observation, target: TargetSeries) -> None:
        """Compare an observation, add the outcome to `changes` and queue any new version in `pending`.

        A zero for a period that began before its area existed is stored as no data. A different number from the
        measure's owner is a revision, whichever source it names.
        """
        # A zero from before the area existed means "no data".
        established_on = ESTABLISHED.get(target.area)
        if established_on and observation.number == 0 and first_day(observation.period, target.kind) < established_on:
            observation = observation._replace(number=None, missing=Missing.NO_DATA)
            self.changes.zeros_before_area += 1
        if (versions_by_period := self._versions_by_target.get(target)) is None:
            versions_by_period = self._versions_by_target[target] = dict(self.history.series[target.id])
        versions = versions_by_period.get(observation.period, ())
        incoming_by_period = self._incoming_versions[target]
        new = self._build_version(observation, target, len(versions) + 1)
        earlier = incoming_by_period.get(observation.period, ())
        incoming_by_period[observation.period] = reported = (new,)
        current = current_version(versions) if versions else None
        outcome = RecordingOutcome.NEW
        current_number = None
        source = ""
        if current is not None:
            repeat_outcome = self._outcome_of_repeat(new, earlier) if earlier else None
            incoming_by_period[observation.period] = earlier if repeat_outcome else earlier + reported
            is_owner_correction = (
                observation.by_owner and current.number is not None and new.number not in {None, current.number}
            )
            outcome = repeat_outcome or (
                RecordingOutcome.REVISED if is_owner_correction else self._decide_outcome(new, current, versions)
            )
            current_number = None if current.number is None else Decimal(current.number)
            source = self.history.batches[current.batch_id].source
            if outcome is RecordingOutcome.DISAGREES:
                new = new._replace(kind=VersionKind.ALTERNATIVE.value)
        jump_from = None
        if outcome in _STORED_OUTCOMES:
            versions_by_period[observation.period] = (*versions, new) if versions else reported
            self.pending.append((target, new))
            jump_from = self._find_jump_origin(observation, target.id) if target.id else None
        self.changes.items.append(ObservationChange(observation, outcome, current_number, source, jump_from))

    def _build_version(self, observation: Observation, target: TargetSeries, version: int) -> Version:
        """Validate an observation and convert it into an unsaved version."""
        source = observation.source or self._origin.source
        if (batch_id := self._batch_ids.get(source)) is None:
            batch_id = self._batch_ids[source] = -1 - len(self._batch_ids)
            self.history.batches[batch_id] = BatchFacts(source, source_key(source), self._origin.channel)
        if (status := _STATUSES.get(observation.status)) is None:
            raise InvalidField(f"The status must be one of {', '.join(Status)}.", field="status")
        number, missing, day = (
            _missing_value_fields(observation)
            if observation.number is None
            else (_checked_text(observation.number), None, None)
        )
        late = False
        return Version(target.id, observation.period, version, _REPORTED, number, missing, day, status, late, batch_id)

    def _outcome_of_repeat(self, new: Version, earlier: Sequence[Version]) -> RecordingOutcome | None:
        """Return the outcome for a period that one source states twice, or None if this is no repeat.

        The first number is used, so importing the same file again adds nothing.
        """
        for earlier_version in earlier:
            if new.number is None:
                return RecordingOutcome.UNCHANGED if earlier_version.number is None else RecordingOutcome.KEPT
            if earlier_version.number == new.number:
                return RecordingOutcome.UNCHANGED
            if earlier_version.number is not None and not self._sources_differ(earlier_version, new):
                return RecordingOutcome.DUPLICATE
        return None

    def _decide_outcome(self, new: Version, current: Version, versions: Sequence[Version]) -> RecordingOutcome:
        """Return the outcome of a new version for a period that already has a current version.

        A report without a number leaves a stored number in place. Only a manual entry can remove it.
        """
        batches = self.history.batches
        source = batches[new.batch_id].key
        current_source = batches[current.batch_id].key
        same_content = _content(new) == _content(current)
        repeats = same_content and source in {"", current_source}
        if self._origin.channel == Channel.MANUAL:  # a person can also correct just the citation
            origin = self._origin
            cited = batches[current.batch_id]
            same_citation = (origin.url, origin.published_on) == (cited.url, cited.published_on) and not origin.note
            same_citation &= text_key(batches[new.batch_id].source) in {"", text_key(cited.source)}
            return RecordingOutcome.UNCHANGED if repeats and same_citation else RecordingOutcome.REVISED
        if repeats:
            return RecordingOutcome.UNCHANGED
        if new.number is None:
            if current.number is not None:
                # The stored number is kept, because only a manual entry can remove it.
                return RecordingOutcome.KEPT
            return (
                RecordingOutcome.UNCHANGED
                if same_content or new.missing == Missing.NO_DATA
                else RecordingOutcome.REVISED
            )
        source_reports = [
            report
            for report in self.history.reported_versions(versions)
            if batches[report.batch_id].key == source and batches[report.batch_id].channel != Channel.MANUAL
        ]
        return self._number_outcome(new, current, source_reports[-1] if source_reports else None)

    def _number_outcome(self, new: Version, current: Version, last_report: Version | None) -> RecordingOutcome:
        """Return the outcome of a new number. `last_report` is the previous report of the same source.

        A source that repeats its last report does not undo a manual correction. A different number revises the current
        one, unless both name a source and the sources differ.
        """
        # A source that repeats itself does not overturn a correction or reopen a choice.
        if (
            last_report is not None
            and _content(last_report) == _content(new)
            and not self._supersedes_imported_file(new, current)
        ):
            return RecordingOutcome.UNCHANGED
        if current.number is None:
            return RecordingOutcome.NEW
        if not self._sources_differ(current, new):
            return RecordingOutcome.REVISED
        if new.number != current.number:
            return RecordingOutcome.DISAGREES
        return RecordingOutcome.UNCHANGED if last_report is None else RecordingOutcome.REVISED

    def _supersedes_imported_file(self, new: Version, current: Version) -> bool:
        """Return whether a file follows another from the same source, even if only one names that source."""
        are_files = self._origin.channel == self.history.batches[current.batch_id].channel == Channel.IMPORT
        return are_files and current.decision_id is None and not self._sources_differ(current, new)

    def _sources_differ(self, first: Version, second: Version) -> bool:
        """Return whether two versions both name a source and these sources differ."""
        keys = {self.history.batches[version.batch_id].key for version in (first, second)}
        return len(keys - {""}) > 1

    def _find_jump_origin(self, observation: Observation, series_id: int) -> Decimal | None:
        """Return the stored number of this or the closest earlier period, if it is more than tenfold apart."""
        if (numbers := self._stored_numbers.get(series_id)) is None:
            current = filter(None, map(current_version, self.history.series[series_id].values()))
            numbers = sorted((row.period, row.number) for row in current if row.number and row.number != "0")
            self._stored_numbers[series_id] = numbers
        if not numbers or not observation.number:
            return None
        index = max(bisect_right(numbers, observation.period, key=itemgetter(0)) - 1, 0)
        last = Decimal(numbers[index][1])
        return last if is_jump(last, observation.number) else None


def is_jump(first: Decimal, second: Decimal) -> bool:
    """Return whether two numbers differ more than tenfold. Zeros are not compared."""
    small, large = sorted((abs(first), abs(second)))
    return 0 < small * JUMP_FACTOR < large


def _content(version: Version) -> tuple[str | None, ...]:
    return version.number, version.missing, version.expected_on, version.status


def _checked_text(number: Decimal) -> str:
    """Return a number as text, or raise `InvalidNumber` if it is not finite or has too many digits."""
    if number.is_finite() and (not number or -_MAX_DECIMALS <= number.adjusted() < _MAX_DIGITS):
        text = number_text(number)
        if len(text) <= _MAX_DECIMALS or len(text.partition(".")[2]) <= _MAX_DECIMALS:
            return text
    raise InvalidNumber(field="number")


def _missing_value_fields(observation: Observation) -> tuple[None, str, str | None]:
    """Validate an observation without a number, and return its `number`, `missing` and `expected_on`."""
    if (reason := _MISSING_REASONS.get(observation.missing)) is None:
        raise InvalidField(f"The reason for no number must be one of {', '.join(Missing)}.", field="missing")
    if reason != Missing.EXPECTED:
        return None, reason, None
    if observation.expected_on is None or observation.expected_on > _LAST_DAY:
        raise InvalidField("An expected value needs a date in the Common Era.", field="expected_on")
    return None, reason, observation.expected_on.isoformat()
