"""The tables for plans, their editions, their files, submissions, and files withheld from partners.

An edition is a version of a plan, and is sealed (made read-only) when it is submitted. Partners are outside
organisations with limited read access. In all tables, `capacity` is the position in which the user acted.
"""

from __future__ import annotations

from sqlalchemy import JSON, ForeignKey, Index, UniqueConstraint, false, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from saanphaen.workflows.plans.states import PlanLevel, ReviewStage, is_action_key, is_intake_key


class Document(Base):
    """The plan of a province or cluster in a cycle. Its process is correlated by `plan_key`."""

    __tablename__ = "plan_document"
    __table_args__ = (UniqueConstraint("cycle_id", "unit"),)

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"))
    unit: Mapped[Txt] = mapped_column(index=True)  # indexed to list a unit's plans over the years
    # Province or cluster.
    level: Mapped[Txt]
    plan_key: Mapped[Txt] = mapped_column(unique=True)
    title: Mapped[Txt]
    state: Mapped[Txt]
    review_stage: Mapped[Txt]
    bundle: Mapped[int]  # the number of the plan's national review batch, or 0 if it has none yet
    # Indexed because every task event looks it up.
    process_instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), index=True)
    opened_at: Mapped[Moment | None]
    inputs_closed_at: Mapped[Moment | None]  # a cluster's cut-off time; later input is an addendum
    submitted_at: Mapped[Moment | None]
    # The number of the official letter that submitted the plan.
    submission_number: Mapped[Txt | None]
    announced_on: Mapped[Day | None]
    url: Mapped[Txt | None]
    # The plan's code in eMENSCR, the national system for monitoring government plans.
    emenscr_code: Mapped[Txt | None]
    # The typed names that the draft replaced when offices were renamed, by object uid, office code and new name.
    typed_offices: Mapped[dict[str, str] | None] = mapped_column(JSON(none_as_null=True), deferred=True)

    @property
    def is_action_plan(self) -> bool:
        """Whether this is an annual action plan and not a development plan."""
        return is_action_key(self.plan_key)

    @property
    def is_intake(self) -> bool:
        """Whether this is no plan, but the place where projects are drafted before they are proposed for one."""
        return is_intake_key(self.plan_key)

    @property
    def can_call_for_projects(self) -> bool:
        """Whether this is a province's development plan, which can have an intake."""
        return self.level == PlanLevel.PROVINCE and not (self.is_action_plan or self.is_intake)

    @property
    def is_registered(self) -> bool:
        """Whether the plan was recorded from its approval letter, and so has no steps and no decisions."""
        return self.review_stage == ReviewStage.REGISTERED


class Edition(Base):
    """A numbered edition, whose `hash` covers its files. Triggers reject changes once it is sealed."""

    __tablename__ = "plan_edition"
    __table_args__ = (UniqueConstraint("document_id", "number"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    number: Mapped[int]
    state: Mapped[Txt]
    note: Mapped[Txt]
    hash: Mapped[Txt] = mapped_column(index=True)  # indexed for the page that verifies a printed document
    created_at: Mapped[Moment]
    created_by: Mapped[Txt]
    capacity: Mapped[Txt]
    changed_at: Mapped[Moment | None]  # when the edition's files last changed
    sealed_at: Mapped[Moment | None]  # when the edition was first submitted for a decision


class Sending(Base):
    """One submission of an edition by its planners or its signer. A trigger makes the table append-only."""

    __tablename__ = "plan_sending"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed by plan
    edition_number: Mapped[int]
    edition_hash: Mapped[Txt]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    missing: Mapped[Txt]  # the roles of the missing files, comma-separated
    reason: Mapped[Txt]  # why the edition was submitted without those files, or unchanged after a return
    # The last decision that returned the plan for changes.
    answers: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_decision.id"))
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Withholding(Base):
    """Records that a unit withheld a file from partners or released it again. The latest row applies."""

    __tablename__ = "plan_withholding"
    __table_args__ = (Index("ix_plan_withholding_document_id", "document_id", "sha256", "id"),)  # read per file

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    sha256: Mapped[Txt]  # identifies the file, so that copies in other editions are covered too
    name: Mapped[Txt]
    withholds: Mapped[bool]
    reason: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class PlanFile(Base):
    """A file of an edition or, without an edition, of the whole plan. The bytes are stored under their SHA-256."""

    __tablename__ = "plan_file"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed on the plan page
    # read by edition
    edition_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_edition.id"), index=True)
    # A `FileRole` value, such as plan book or minutes.
    role: Mapped[Txt]
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # indexed to find stored bytes that are no longer used
    uploaded_at: Mapped[Moment]
    uploaded_by: Mapped[Txt]
    capacity: Mapped[Txt]
    copied: Mapped[bool] = mapped_column(server_default=false())  # from an earlier edition; uses no quota
    supersedes: Mapped[int | None] = mapped_column(BIG)  # the sealed file of the whole plan that this replaces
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
