"""The tables of the staff register (org_*): units, cluster membership, positions, people and their terms.

A `capacity` column holds the position in which the author of the row was working.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import ColumnElement, ForeignKey, Index, SQLColumnExpression, and_, false, or_, text
from sqlalchemy.engine.default import DefaultExecutionContext
from sqlalchemy.orm import Mapped, mapped_column, validates

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.running_command import FromRequest, running_request
from saanphaen.workflows.core.names.name_order import name_order

# These conditions are literal SQL, because a partial index is used only by a query with the same text.
END_NOT_PROCESSED = text("settled_at IS NULL AND valid_to IS NOT NULL")

HANDOVER_PENDING = text("handed_at IS NULL")
RETURN_PENDING = text("returned_at IS NULL")
WELCOME_PENDING = text("welcomed_at IS NULL")

HAS_PREDECESSOR = text("replaces IS NOT NULL")


HAS_LEFT = text("left_at IS NOT NULL")


class Period:
    """A period from `valid_from` up to but not including `valid_to`. It is open-ended if `valid_to` is None."""

    valid_from: Mapped[Moment]
    valid_to: Mapped[Moment | None]

    def has_ended(self, at: dt.datetime) -> bool:
        """Return whether the period is over at a moment."""
        return self.valid_to is not None and self.valid_to <= at


MomentExpression = dt.datetime | SQLColumnExpression[dt.datetime] | SQLColumnExpression[dt.datetime | None]
"""A moment, or a SQL expression for one, such as a parameter of a prepared statement."""


def covers(table: type[Period], at: MomentExpression) -> ColumnElement[bool]:
    """Return the condition that a row's period contains a moment."""
    return and_(table.valid_from <= at, or_(table.valid_to.is_(None), table.valid_to > at))


def overlaps(table: type[Period], start: dt.datetime, end: dt.datetime | None) -> ColumnElement[bool]:
    """Return the condition that a row's period overlaps a given period. An empty period overlaps nothing."""
    lasts_past_start = or_(table.valid_to.is_(None), and_(table.valid_to > start, table.valid_to > table.valid_from))
    return lasts_past_start if end is None else and_(lasts_past_start, table.valid_from < end)


class Unit(Base):
    """The nation, a region, cluster, province, agency or local government, or an invited organisation."""

    __tablename__ = "org_unit"

    code: Mapped[Txt] = mapped_column(primary_key=True)  # TH-52, NU1, NORTH, TH, TH-52-PAO
    kind: Mapped[Txt]
    name_th: Mapped[Txt]  # the full name, such as จังหวัดลำปาง
    name_order: Mapped[Txt]  # the sort key; see `name_order`
    name_en: Mapped[Txt]
    parent: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"), index=True)  # listed below its parent
    sector: Mapped[Txt]  # its sector in consultations; empty if it is not invited as part of one
    owes_data: Mapped[bool]  # whether it must supply data for its province's plan
    renamed: Mapped[int] = mapped_column(default=0)  # on the nation's row: how often offices were renamed
    closed_at: Mapped[Moment | None]  # a closed office gets no appointments, requests or invitations
    merged_into: Mapped[Txt | None]  # for a closed duplicate: the office that its name and code now refer to

    @validates("name_th")
    def _update_name_order(self, _key: str, name: str) -> str:
        self.name_order = name_order(name)
        return name


class Term(Period, FromRequest):
    """The period in which a person holds or acts in a position. Its end can be recorded retroactively."""

    ended_by: Mapped[Txt | None]
    ended_at: Mapped[Moment | None]  # when the end was recorded, if known
    end_reason: Mapped[Txt]
    was_until: Mapped[Moment | None]  # the previous end, before somebody changed it
    acted_until: Mapped[Moment | None]  # for a backdated end: until when the person could actually act
    settled_at: Mapped[Moment | None]  # when the person's tasks in this position began to be reassigned
    ended_request_id: Mapped[Ref | None]  # the change request that ended it

    @validates("ended_at")
    def _note_request(self, _key: str, at: dt.datetime | None) -> dt.datetime | None:
        self.ended_request_id = None if at is None else running_request()
        return at


class ClusterMembership(Base, Period):
    """A province's membership in a cluster. `leads` marks the province whose governor heads the cluster."""

    __tablename__ = "org_cluster_membership"
    __table_args__ = (Index("ix_org_cluster_membership_cluster", "cluster"),)

    province: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"), primary_key=True)
    valid_from: Mapped[Moment] = mapped_column(primary_key=True)
    cluster: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"))
    leads: Mapped[bool]
    source: Mapped[Txt]  # announcement or resolution


class Position(Base):
    """A role at a unit; its code is the candidate group of tasks."""

    __tablename__ = "org_position"

    code: Mapped[Txt] = mapped_column(primary_key=True)  # governor@TH-52
    role: Mapped[Txt]
    unit: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"), index=True)  # listed with its unit


def _default_name_order(context: DefaultExecutionContext) -> str:
    return name_order(context.get_current_parameters()["name"])  # type: ignore[no-untyped-call]


class Person(Base):
    """A person who holds or held a position. The id reveals nothing about them."""

    __tablename__ = "org_person"
    __table_args__ = (
        # Lists the people who have left, most recent first.
        Index("ix_org_person_left_at", "left_at", sqlite_where=HAS_LEFT, postgresql_where=HAS_LEFT),
        Index("ix_org_person_name_order", "name_order", "id"),  # lists of people, a page at a time
    )
    # Python supplies every default, so an INSERT need not return any, and a long one can be a COPY.
    __mapper_args__ = {"eager_defaults": False}  # noqa: RUF012 (SQLAlchemy declares its type)

    id: Mapped[Txt] = mapped_column(primary_key=True)
    name: Mapped[Txt]  # with title, in Thai
    name_order: Mapped[Txt] = mapped_column(default=_default_name_order)  # the sort key; see `name_order`
    email: Mapped[Txt | None] = mapped_column(index=True)  # lower case; staff imports match people by it
    # The head who supplied the address. It is empty once an administrator has typed or checked the address.
    email_supplied_by: Mapped[Txt] = mapped_column(default="", server_default="")
    left_at: Mapped[Moment | None]  # from then on they have no permissions, whatever positions they hold
    left_by_head_alone: Mapped[bool] = mapped_column(default=False, server_default=false())  # with no administrator

    @validates("left_at")
    def _forget_who_decided(self, _key: str, left_at: dt.datetime | None) -> dt.datetime | None:
        self.left_by_head_alone = False
        return left_at

    @validates("name")
    def _update_name_order(self, _key: str, name: str) -> str:
        self.name_order = name_order(name)
        return name


class PositionAppointment(Base, Term):
    """An appointment of a person to a position. The row is kept after the appointment ends."""

    __tablename__ = "org_holding"
    __table_args__ = (
        Index("ix_org_holding_person", "person_id"),
        Index("ix_org_holding_position", "position"),
        Index("ix_org_holding_recorded_at", "recorded_at"),  # for auditors, the latest first
        Index("ix_org_holding_ending", "valid_to", sqlite_where=END_NOT_PROCESSED, postgresql_where=END_NOT_PROCESSED),
        Index("ix_org_holding_replaces", "replaces", sqlite_where=HAS_PREDECESSOR, postgresql_where=HAS_PREDECESSOR),
        Index("ix_org_holding_new", "valid_from", sqlite_where=WELCOME_PENDING, postgresql_where=WELCOME_PENDING),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    position: Mapped[Txt] = mapped_column(ForeignKey("org_position.code"))
    replaces: Mapped[Ref | None]  # the predecessor's appointment, whose tasks pass to this one
    title: Mapped[Txt]  # the job title as typed, such as นักวิเคราะห์นโยบายและแผนชำนาญการ; may be empty
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    welcomed_at: Mapped[Moment | None]  # when the person was notified of the work waiting in this position


class Absence(Base, Period):
    """A period in which a person is out of office and a colleague does their work."""

    __tablename__ = "org_absence"
    __table_args__ = (
        Index("ix_org_absence_person_id", "person_id", "valid_from"),
        Index("ix_org_absence_recorded_at", "recorded_at"),  # for auditors, the latest first
        Index(
            "ix_org_absence_beginning", "valid_from", sqlite_where=HANDOVER_PENDING, postgresql_where=HANDOVER_PENDING
        ),
        Index("ix_org_absence_ending", "valid_to", sqlite_where=RETURN_PENDING, postgresql_where=RETURN_PENDING),
        Index("ix_org_absence_substitute_id", "substitute_id", "valid_to"),  # finds whom a person covers
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    substitute_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    reason: Mapped[Txt]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    ended_by: Mapped[Txt | None]
    end_reason: Mapped[Txt]
    handed_at: Mapped[Moment | None]  # when the open tasks began to go to the substitute
    returned_at: Mapped[Moment | None]  # when they began to move again, because the absence had ended
    number: Mapped[Txt] = mapped_column(default="", server_default="")  # of the official order; may be empty
    dated: Mapped[Day | None]  # the date of that order


class MovedTask(Base):
    """A task that an absence moved, and that returns to the absent person if it is still as the absence left it."""

    __tablename__ = "org_moved_task"

    task_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_task.id"), primary_key=True, autoincrement=False)
    absence_id: Mapped[Ref] = mapped_column(ForeignKey("org_absence.id"), index=True)
    # The task's assignee and time of assignment after the move. Both are None if it was released.
    assignee: Mapped[Txt | None]
    claimed_at: Mapped[Moment | None]
    gap_ends_at: Mapped[Moment | None] = mapped_column(index=True)  # if the substitute has left: the planned return


class PendingMove(Base):
    """A task that an absence or the end of a term may have to move. The row is deleted in the task's turn."""

    __tablename__ = "org_pending_move"
    # finds the entries of an absence, and when they are due
    __table_args__ = (Index("ix_org_pending_move_absence_id", "absence_id", "queued_at"),)

    id: Mapped[Key]
    task_id: Mapped[Ref]
    absence_id: Mapped[Ref | None]  # the absence that began or ended; None for the end of a term
    appointment_id: Mapped[Ref | None]  # the appointment that ended
    order_id: Mapped[Ref | None]  # the acting order that ended, by itself or with the absence
    queued_at: Mapped[Moment]


class ActingOrder(Base, Term):
    """An order that lets a person act in another position.

    The person either replaces a missing holder (รักษาราชการแทน) or has delegated authority (ปฏิบัติราชการแทน).
    """

    __tablename__ = "org_acting_order"
    __table_args__ = (
        Index("ix_org_acting_order_person", "person_id"),
        Index("ix_org_acting_order_position", "position"),
        Index("ix_org_acting_order_recorded_at", "recorded_at"),
        Index(
            "ix_org_acting_order_ending", "valid_to", sqlite_where=END_NOT_PROCESSED, postgresql_where=END_NOT_PROCESSED
        ),
        Index("ix_org_acting_order_new", "valid_from", sqlite_where=WELCOME_PENDING, postgresql_where=WELCOME_PENDING),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    position: Mapped[Txt] = mapped_column(ForeignKey("org_position.code"))
    # an `ActingKind`
    kind: Mapped[Txt]
    number: Mapped[Txt]  # the official number of the order, such as ที่ 2145/2567
    dated: Mapped[Day | None]  # the date of the order; optional for an absence
    absence_id: Mapped[Ref | None] = mapped_column(index=True)  # the absence that the order covers, if any
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    welcomed_at: Mapped[Moment | None]  # when the person was notified of the work waiting in this position


class RegisterCorrection(Base, FromRequest):
    """A correction to the staff register, with the previous value, the author and the reason."""

    __tablename__ = "org_correction"
    __table_args__ = (
        Index("ix_org_correction_unit", "unit", "id"),
        Index("ix_org_correction_person", "person_id", "id"),
        Index("ix_org_correction_recorded_at", "recorded_at"),
    )

    id: Mapped[Key]
    unit: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"))  # either this or `person_id` is set
    person_id: Mapped[Txt | None] = mapped_column(ForeignKey("org_person.id"))
    what: Mapped[Txt]  # the corrected column, or one of `corrections.FOR_AUDITORS`
    before: Mapped[Txt]
    after: Mapped[Txt | None]  # None for corrections that are older than this column
    reason: Mapped[Txt]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    # made by a staff import; manual corrections take precedence
    by_list: Mapped[bool] = mapped_column(default=False)


class TwoPersonRuleRow(Base):
    """The actions that need two-person approval. The newest row applies, and the others are its history."""

    __tablename__ = "org_second_person_rule"

    id: Mapped[Key]
    acts: Mapped[Txt]  # action names, separated by spaces
    known: Mapped[Txt]  # the actions that the rule covers; actions added later use the product's default
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class SubstituteRule(Base, FromRequest):
    """A rule for who may substitute for a role. Rows are never changed, and the latest that has begun applies."""

    __tablename__ = "org_substitute_rule"
    # finds the current rule
    __table_args__ = (Index("ix_org_substitute_rule_role", "role", "valid_from", "id"),)

    id: Mapped[Key]
    role: Mapped[Txt]
    office: Mapped[Txt]  # eligible roles in the same office, separated by spaces
    above: Mapped[Txt]  # roles that are eligible if the office has nobody else
    valid_from: Mapped[Moment]
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class RoleName(Base):
    """A custom name for a role. Rows are never changed, and the latest applies."""

    __tablename__ = "org_role_name"
    __table_args__ = (Index("ix_org_role_name_role", "role", "id"),)  # finds the names of one role

    id: Mapped[Key]
    role: Mapped[Txt]
    name_th: Mapped[Txt]
    name_en: Mapped[Txt]
    title_th: Mapped[Txt]  # the text before the unit's name; if empty, the role's name is used
    title_en: Mapped[Txt]
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class SearchableText(Base):
    """The searchable text of a person or unit: names, email addresses and offices, folded for searching.

    If the database supports it, the text has a trigram index. The migration creates the index outside the models: FTS5
    on SQLite (`org_words_index`, maintained by triggers), or pg_trgm on PostgreSQL (`ix_org_words_words`).
    """

    __tablename__ = "org_words"

    id: Mapped[Key]
    # either this or `unit` is set
    person_id: Mapped[Txt | None] = mapped_column(ForeignKey("org_person.id"), unique=True)
    unit: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"), unique=True)
    words: Mapped[Txt]


def starts_after(at: MomentExpression) -> ColumnElement[bool]:
    """Return the condition that an appointment begins after a moment and was not cancelled."""
    return and_(
        PositionAppointment.valid_from > at,
        or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > PositionAppointment.valid_from),
    )


class ScopeChange(Base):
    """A change of the area that the installation serves. The latest row applies, and the default is the nation."""

    __tablename__ = "org_scope"

    id: Mapped[Key]
    # the code of the area that is served
    serves: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Adoption(Base):
    """The day on which a province or cluster started to use this installation. A trigger prevents changes."""

    __tablename__ = "org_adoption"

    unit: Mapped[Txt] = mapped_column(primary_key=True)
    adopted_on: Mapped[Day]
