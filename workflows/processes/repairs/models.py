"""The table of repair requests."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from workflows.core.database.columns import Ref, Txt
from workflows.organization.approvals.models import Request


class RepairRequest(Request):
    """A repair that one administrator has asked for, and what another has answered; rows are never deleted."""

    __tablename__ = "repair_request"
    __table_args__ = (
        Index("ix_repair_request_state", "state", "id"),  # what waits, newest first
        Index("ix_repair_request_instance_id", "instance_id", "id"),  # with its run
    )

    instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"))
    plan: Mapped[Txt]  # as RepairPlan.written says it
    places: Mapped[Txt]  # JSON: where each token of the plan stood: the element, and items
    reason: Mapped[Txt]
