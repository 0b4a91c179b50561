"""Input that other offices owe a plan: data from agencies, and member provinces' input to a cluster plan."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class DataReturn(Base):
    """One agency's data for a plan. The row is created with the request, and is empty until the agency replies."""

    __tablename__ = "plan_data_return"
    __table_args__ = (UniqueConstraint("document_id", "unit"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    # The agency's code.
    unit: Mapped[Txt]
    role: Mapped[Txt]
    name: Mapped[Txt]
    summary: Mapped[Txt]
    needs: Mapped[Txt]
    source: Mapped[Txt]
    returned_at: Mapped[Moment | None]
    returned_by: Mapped[Txt | None]
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord, if recorded from paper


class ClusterInput(Base):
    """A member province's input to the joint plan of its cluster, a group of neighbouring provinces.

    Input that arrives after the cut-off date is `late`, and counts as an addendum.
    """

    __tablename__ = "plan_cluster_input"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # the cluster's plan
    province: Mapped[Txt]
    projects: Mapped[Txt]
    summary: Mapped[Txt]
    received_at: Mapped[Moment]
    sent_by: Mapped[Txt]
    late: Mapped[bool]
    # An `InputState` value.
    state: Mapped[Txt]
    comment: Mapped[Txt]
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord, if recorded from paper
