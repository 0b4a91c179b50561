"""A plan of one unit in one cycle, its numbered editions, their files, to whom they were sent, and from whom kept."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, UniqueConstraint, false, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from workflows.plans.states import ReviewStage, is_action_key


class Document(Base):
    """The plan of a province or cluster in a cycle; `plan_key` is what its process is correlated by."""

    __tablename__ = "plan_document"
    __table_args__ = (UniqueConstraint("cycle_id", "unit"),)

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"))
    unit: Mapped[Txt] = mapped_column(index=True)  # a unit's plans over the years
    level: Mapped[Txt]
    plan_key: Mapped[Txt] = mapped_column(unique=True)
    title: Mapped[Txt]
    state: Mapped[Txt]
    review_stage: Mapped[Txt]
    bundle: Mapped[int]  # number of the national bundle it came in, 0 before
    # one lookup for each task event
    process_instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), index=True)
    opened_at: Mapped[Moment | None]
    inputs_closed_at: Mapped[Moment | None]  # of a cluster: since then an input is an addendum
    submitted_at: Mapped[Moment | None]
    submission_number: Mapped[Txt | None]
    announced_on: Mapped[Day | None]
    url: Mapped[Txt | None]
    emenscr_code: Mapped[Txt | None]

    @property
    def is_action_plan(self) -> bool:
        """Whether this is an annual action plan and not a development plan."""
        return is_action_key(self.plan_key)

    @property
    def is_registered(self) -> bool:
        """Whether the plan was recorded from its approval letter, and so has no steps and no decisions."""
        return self.review_stage == ReviewStage.REGISTERED


class Edition(Base):
    """A numbered edition; `hash` covers its files. Triggers refuse any change once it is sealed: no draft any more."""

    __tablename__ = "plan_edition"
    __table_args__ = (UniqueConstraint("document_id", "number"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    number: Mapped[int]
    state: Mapped[Txt]
    note: Mapped[Txt]
    hash: Mapped[Txt] = mapped_column(index=True)  # the page that checks a paper
    created_at: Mapped[Moment]
    created_by: Mapped[Txt]
    capacity: Mapped[Txt]
    changed_at: Mapped[Moment | None]  # when its files became what they are
    sealed_at: Mapped[Moment | None]  # when it first went to somebody who decides on it


class Sending(Base):
    """One time that an edition was sent on, by those who write it or by whoever signs; append-only by trigger."""

    __tablename__ = "plan_sending"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # the plan page
    edition_number: Mapped[int]
    edition_hash: Mapped[Txt]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    missing: Mapped[Txt]  # roles of the files that should have been there, comma-separated
    reason: Mapped[Txt]  # why it went without them, or unchanged after it was returned
    answers: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_decision.id"))  # the last return before it
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Withholding(Base):
    """One time that a unit withheld bytes of its plan from partners, or let them be read again; the last counts."""

    __tablename__ = "plan_withholding"
    __table_args__ = (Index("ix_plan_withholding_document_id", "document_id", "sha256", "id"),)  # asked of each file

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    sha256: Mapped[Txt]  # so it holds for the copies in other editions
    name: Mapped[Txt]
    withholds: Mapped[bool]
    reason: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class PlanFile(Base):
    """A file of an edition, or (without edition) of the plan as a whole; its bytes stand under their SHA-256."""

    __tablename__ = "plan_file"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed on the plan page
    edition_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_edition.id"), index=True)  # hash, package
    role: Mapped[Txt]
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # whether any file still has these bytes
    uploaded_at: Mapped[Moment]
    uploaded_by: Mapped[Txt]
    capacity: Mapped[Txt]
    copied: Mapped[bool] = mapped_column(server_default=false())  # from the edition before: it takes no more room
    supersedes: Mapped[int | None] = mapped_column(BIG)  # a sealed file of the plan as a whole, which is never deleted
    withheld: Mapped[bool] = column_property(
        func.coalesce(
            select(Withholding.withholds)
            .where(Withholding.document_id == document_id, Withholding.sha256 == sha256)
            .order_by(Withholding.id.desc())
            .limit(1)
            .correlate_except(Withholding)
            .scalar_subquery(),
            false(),
        )
    )
