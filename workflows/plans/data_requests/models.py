"""The tables of data requests, which ask offices for new values of statistics (measures).

A measure has expired when its next value is overdue. A series holds its values for one area and category.
"""

from __future__ import annotations

from typing import NotRequired, TypedDict

from sqlalchemy import JSON, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.data.models import Measure


class AskedRow(TypedDict):
    """One series of a request. A measure without values has no series yet."""

    measure: int
    series: int | None
    # the kind of period, such as year or month
    kind: str
    last: str | None  # the last period that had a number
    periods: list[str]
    omitted: NotRequired[list[str]]  # the first and last missing period that did not fit


class DataRequest(Base):
    """The figures that one office is asked for, either for a plan or because they have expired."""

    __tablename__ = "data_request"
    __table_args__ = (Index("ix_data_request_catalogue", "catalogue", "id"),)

    id: Mapped[Key]
    # the code of the province or cluster that keeps the measures
    catalogue: Mapped[Txt]
    office: Mapped[Txt]
    plan_key: Mapped[Txt | None] = mapped_column(index=True)
    task_id: Mapped[Txt | None] = mapped_column(index=True)
    instance_id: Mapped[Txt | None] = mapped_column(index=True)  # Set for a request for expired values.
    measure_ids: Mapped[list[int]] = mapped_column(JSON)
    rows: Mapped[list[AskedRow]] = mapped_column(JSON, deferred=True)
    # `CellAnswer.text` by cell key
    answers: Mapped[dict[str, str]] = mapped_column(JSON, default=dict, deferred=True)
    asked: Mapped[int]  # The number of requested cells.
    omitted: Mapped[int]  # cells that exceed the size of a grid
    # the number of answered cells
    answered: Mapped[int] = mapped_column(default=0)
    late: Mapped[bool] = mapped_column(default=False)
    created_at: Mapped[Moment]
    answered_at: Mapped[Moment | None]
    closed_at: Mapped[Moment | None]


class ExpiryState(Base):
    """The follow-up state of an expired measure, valid only while it keeps this owner and expiry date."""

    __tablename__ = "data_expiry_state"

    measure_id: Mapped[Ref] = mapped_column(ForeignKey(Measure.id), primary_key=True, autoincrement=False)
    owner: Mapped[Txt]
    expires_on: Mapped[Day | None]
    request_id: Mapped[Ref | None] = mapped_column(ForeignKey(DataRequest.id), index=True)  # while its task is open
    postponed_until: Mapped[Day | None]
