"""The table of registered plans, which were approved before their province or cluster used the application."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Ref, Txt
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.plans.models import Document


class Registration(Base):
    """The letter from which a plan was recorded. Its request says who recorded it. Append-only by trigger."""

    __tablename__ = "plan_registration"

    document_id: Mapped[Ref] = mapped_column(ForeignKey(Document.id), primary_key=True)
    request_id: Mapped[Ref] = mapped_column(ForeignKey(ApprovalRequest.id))
    instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"))  # its chain in the audit trail
    letter: Mapped[Txt]
    approved_on: Mapped[Day]
    supersedes_id: Mapped[int | None] = mapped_column(BIG, ForeignKey(Document.id), unique=True)
