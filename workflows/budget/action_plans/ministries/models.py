"""The tables of ministries' answers and agencies' plans.

Each row refers to an approval request, which stores the author and the attached file.
"""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Ref, Txt


class MinistryAnswer(Base):
    """An answer to a request. The table is append-only, and a project's last answer counts."""

    __tablename__ = "action_ministry_answer"

    id: Mapped[Key]
    # Answers are queried by plan.
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"))
    project: Mapped[Txt]  # The project's uid.
    answer: Mapped[Txt]
    fiscal_year: Mapped[int | None]
    satang: Mapped[int | None] = mapped_column(BIG)
    reason: Mapped[Txt]
    # The number of the ministry's letter.
    letter: Mapped[Txt]
    dated: Mapped[Day]


class AgencyPlan(Base):
    """An agency's own annual plan, as it was reported to the governor."""

    __tablename__ = "action_agency_plan"

    id: Mapped[Key]
    # Queried by action plan.
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"))
    office: Mapped[Txt]
    # A citation of the plan, or else the name of the attached file.
    reference: Mapped[Txt]


class Objection(Base):
    """The governor's objection to an agency's plan, with the agency's reply."""

    __tablename__ = "action_objection"

    id: Mapped[Key]
    # Queried by agency plan.
    agency_plan_id: Mapped[Ref] = mapped_column(ForeignKey("action_agency_plan.id"), index=True)
    request_id: Mapped[Ref] = mapped_column(ForeignKey("approval_request.id"))
    instance_id: Mapped[Txt] = mapped_column(index=True)  # Task events find the objection by this column.
    reason: Mapped[Txt]
    letter: Mapped[Txt]  # The number of the governor's letter. Empty if the governor objected online.
    dated: Mapped[Day]
    due_on: Mapped[Day]
    outcome: Mapped[Txt]  # empty while the task is open
    reply: Mapped[Txt]
    replied_on: Mapped[Day | None]
    # Set for a paper reply.
    reply_request_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("approval_request.id"))
