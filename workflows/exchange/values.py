"""Values that another system submits for the data catalogue."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from sqlalchemy.orm import Session
from typing_extensions import override

from engine import UnitOfWork
from workflows.approvals.models import ApprovalRequest
from workflows.calendar import day_of
from workflows.data import recording
from workflows.data.errors import InvalidPeriod, MeasureNotFound, PeriodMismatch
from workflows.data.models import Measure, Series
from workflows.data.observations import Changes, Observation, Origin, Outcome
from workflows.data.periods import containing, is_fiscal, require_fit
from workflows.data.states import Channel, Status
from workflows.exchange.reading import measure_of
from workflows.exchange.submissions import InvalidSubmission, Submission
from workflows.service_accounts.callers import Caller


@dataclass(frozen=True, slots=True)
class ValueEntry:
    """One number. Without a series, it describes the catalogue's whole area."""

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
    key: str
    source: str
    entries: tuple[ValueEntry, ...]

    @override
    def validate(self, uow: UnitOfWork, caller: Caller) -> str:
        measures = [measure_of(uow.session, caller, key) for key in {one.measure_id for one in self.entries}]
        if len({one.catalogue for one in measures}) > 1:
            raise InvalidSubmission("The measures belong to several units. Send one submission for each unit.")
        for index, one in enumerate(self.entries):
            kind = one.period_kind(uow.session)
            try:
                require_fit(one.period, kind)
            except (InvalidPeriod, PeriodMismatch) as error:
                raise InvalidSubmission(f"entries.{index}.period: {error.message}") from error
            if one.status != Status.ESTIMATE and one.period > containing(day_of(uow.now), kind):
                raise InvalidSubmission(f"entries.{index}.period: A future period needs the status `estimate`.")
        for index, change in enumerate(self.preview(uow).items):
            if change.outcome is Outcome.DUPLICATE:
                raise InvalidSubmission(f"entries.{index}: An earlier entry has another number for this period.")
        return measures[0].catalogue

    def preview(self, uow: UnitOfWork) -> Changes:
        """Return what recording would change now. This checks no permission."""
        origin, measures = Origin(channel=Channel.API, source=self.source), {one.measure_id for one in self.entries}
        observed = self._observations(uow.session)
        return recording.preview(uow.session, *observed, origin, actor=uow.actor, now=uow.now, requested=measures)

    @override
    def record(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        origin = Origin(channel=Channel.API, source=self.source, reference=str(request.id), note=request.title)
        observed = self._observations(uow.session)
        recording.record(uow.session, *observed, origin, actor=uow.actor, now=uow.now, confirmed=True)

    def _observations(self, session: Session) -> tuple[str, list[Observation]]:
        catalogue = session.get_one(Measure, self.entries[0].measure_id).catalogue
        return catalogue, [
            Observation(
                one.period,
                one.number,
                area=catalogue,
                fiscal=is_fiscal(one.period_kind(session)),
                status=one.status,
                measure_id=one.measure_id,
                series_id=one.series_id,
            )
            for one in self.entries
        ]
