"""The table of repair requests. A repair is an administrator's manual change to a running process instance."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.workflows.core.database.columns import Ref, Txt
from saanphaen.workflows.organization.approvals.models import Request


class RepairRequest(Request):
    """A repair that one administrator has requested, and another's answer. Rows are never deleted."""

    __tablename__ = "repair_request"
    __table_args__ = (
        Index("ix_repair_request_state", "state", "id"),  # Lists pending requests, newest first.
        Index("ix_repair_request_instance_id", "instance_id", "id"),  # Lists an instance's requests.
    )

    instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"))
    plan: Mapped[Txt]  # Serialised by `RepairPlan.written`.
    places: Mapped[Txt]  # JSON: the element and multi-instance items of each token in the plan.
    reason: Mapped[Txt]
