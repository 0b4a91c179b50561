"""Validates and records the statistics that another system submits through the API.

The values go into a data catalogue, which holds the statistics of one province or cluster. A measure is something that
is counted there, and a series holds its values for one area, breakdown and kind of period. Nothing is recorded until a
planner confirms the submission.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence
from dataclasses import dataclass
from decimal import Decimal

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.administration.exchange.queries import get_readable_measure
from saanphaen.workflows.administration.exchange.submissions import InvalidSubmission, Submission
from saanphaen.workflows.administration.service_accounts.authentication import Caller
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.data import recording
from saanphaen.workflows.data.errors import InvalidPeriod, MeasureNotFound, PeriodMismatch
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.observations import Changes, Observation, ObservationOrigin, RecordingOutcome
from saanphaen.workflows.data.periods import is_fiscal, period_containing, require_period_kind
from saanphaen.workflows.data.states import Channel, Status
from saanphaen.workflows.data.versions import lock_catalogue, source_key
from saanphaen.workflows.organization.approvals.models import ApprovalRequest


@dataclass(frozen=True, slots=True)
class ValueEntry:
    """One submitted number. If it names no series, it describes the catalogue's whole area."""

    measure_id: int
    period: str
    number: Decimal
    series_id: int | None = None
    status: str = Status.FINAL

    def period_kind(self, session: Session) -> str:
        """Return the kind of period that the entry must have."""
        if self.series_id is None:
            return session.get_one(Measure, self.measure_id).period_kind
        series = session.get(Series, self.series_id)
        if series is None or series.measure_id != self.measure_id:
            raise MeasureNotFound(f"Measure {self.measure_id} has no series {self.series_id}.")
        return series.period_kind


@dataclass(frozen=True)
class SubmitValues(Submission):
    """Numbers from one source for existing measures of one catalogue."""

    kind = "submitted_values"
    # The sender's idempotency key.
    key: str
    # The publisher of the numbers.
    source: str
    entries: tuple[ValueEntry, ...]

    @override
    def entry_keys(self, session: Session) -> Sequence[Hashable]:
        default_series_query = (
            select(Series.id)
            .join(Measure, Measure.id == Series.measure_id)
            .where(
                Series.id.in_({entry.series_id for entry in self.entries if entry.series_id}),
                Series.area == Measure.catalogue,
                Series.period_kind == Measure.period_kind,
                Series.dimension_key == "",
            )
        )
        # An entry may name the series of the whole area or leave it out.
        default_series_ids = set(session.scalars(default_series_query))
        source = source_key(self.source)
        return [
            (source, entry.measure_id, None if entry.series_id in default_series_ids else entry.series_id, entry.period)
            for entry in self.entries
        ]

    @override
    def validate(self, uow: UnitOfWork, caller: Caller, skipped: Collection[int]) -> str:
        measures: dict[int, Measure] = {}
        for index, entry in enumerate(self.entries):
            try:
                if entry.measure_id not in measures:
                    measures[entry.measure_id] = get_readable_measure(uow.session, caller, entry.measure_id)
                kind = entry.period_kind(uow.session)
                require_period_kind(entry.period, kind)
            except MeasureNotFound as error:
                raise MeasureNotFound(f"entries.{index}: {error.message}", **error.facts) from error
            except (InvalidPeriod, PeriodMismatch) as error:
                raise InvalidSubmission(f"entries.{index}.period: {error.message}") from error
            if entry.status != Status.ESTIMATE and entry.period > period_containing(day_of(uow.now), kind):
                raise InvalidSubmission(f"entries.{index}.period: A future period needs the status `estimate`.")
        if len(catalogues := {measure.catalogue for measure in measures.values()}) > 1:
            raise InvalidSubmission("The measures belong to several units. Send one submission for each unit.")
        for index, change in enumerate(self.preview(uow).items):
            if change.outcome is RecordingOutcome.DUPLICATE:
                raise InvalidSubmission(f"entries.{index}: An earlier entry has another number for this period.")
        return catalogues.pop()

    def preview(self, uow: UnitOfWork) -> Changes:
        """Return the changes that recording the entries would make now. No permission is checked."""
        origin = ObservationOrigin(channel=Channel.API, source=self.source)
        measure_ids = {entry.measure_id for entry in self.entries}
        catalogue, observations = self._observations(uow.session)
        return recording.preview(
            uow.session, catalogue, observations, origin, actor=uow.actor, now=uow.now, requested=measure_ids
        )

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_catalogue(uow.session, uow.session.get_one(Measure, self.entries[0].measure_id).catalogue)

    @override
    def replaces(self, uow: UnitOfWork, /) -> Sequence[str]:
        """Describe the stored values that the entries would overwrite."""
        try:
            changes = self.preview(uow).items
        except DomainError:  # `check` refuses such a draft, but its page must still open
            return ()
        return [f"{change.outcome} {change.before} {change.before_source}" for change in changes]

    @override
    def record(self, uow: UnitOfWork, request: ApprovalRequest, skipped: Collection[int]) -> None:
        origin = ObservationOrigin(
            channel=Channel.API, source=self.source, reference=str(request.id), note=request.title
        )
        catalogue, observations = self._observations(uow.session)
        to_record = [observation for index, observation in enumerate(observations) if index not in skipped]
        recording.record(uow.session, catalogue, to_record, origin, actor=uow.actor, now=uow.now, confirmed=True)

    def _observations(self, session: Session) -> tuple[str, list[Observation]]:
        """Return the code of the entries' catalogue, and the entries as observations."""
        catalogue = session.get_one(Measure, self.entries[0].measure_id).catalogue
        return catalogue, [
            Observation(
                entry.period,
                entry.number,
                area=catalogue,
                fiscal=is_fiscal(entry.period_kind(session)),
                status=entry.status,
                measure_id=entry.measure_id,
                series_id=entry.series_id,
            )
            for entry in self.entries
        ]
