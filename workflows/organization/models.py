"""The tables of the organisation (org_*): units, dated membership, positions, people, who holds or acts when."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import ColumnElement, ForeignKey, Index, SQLColumnExpression, and_, or_, text
from sqlalchemy.engine.default import DefaultExecutionContext
from sqlalchemy.orm import Mapped, mapped_column, validates

from engine import Base
from workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from workflows.core.database.running_command import FromRequest, running_request
from workflows.organization.name_order import name_order

# As a literal, because a partial index serves only a query that says the same words.
ENDING = text("settled_at IS NULL AND valid_to IS NOT NULL")

BEGINNING = text("handed_at IS NULL")
NEW = text("welcomed_at IS NULL")

FOLLOWING = text("replaces IS NOT NULL")


HAS_LEFT = text("left_at IS NOT NULL")


class Period:
    """From a moment up to another, which no longer belongs to it; without end it goes on."""

    valid_from: Mapped[Moment]
    valid_to: Mapped[Moment | None]


At = dt.datetime | SQLColumnExpression[dt.datetime] | SQLColumnExpression[dt.datetime | None]
"""A moment, or the place of one in a statement that is made once."""


def covers(kind: type[Period], at: At) -> ColumnElement[bool]:
    """Return the condition that a row's period contains a moment."""
    return and_(kind.valid_from <= at, or_(kind.valid_to.is_(None), kind.valid_to > at))


def overlaps(kind: type[Period], start: dt.datetime, end: dt.datetime | None) -> ColumnElement[bool]:
    """Return the condition that a row's period shares a moment with another; one that never began shares none."""
    begun = or_(kind.valid_to.is_(None), and_(kind.valid_to > start, kind.valid_to > kind.valid_from))
    return begun if end is None else and_(begun, kind.valid_from < end)


class Unit(Base):
    """The nation, a region, cluster or province, an agency or local government, an organisation that is invited."""

    __tablename__ = "org_unit"

    code: Mapped[Txt] = mapped_column(primary_key=True)  # TH-52, NU1, NORTH, TH, TH-52-PAO
    kind: Mapped[Txt]
    name_th: Mapped[Txt]  # as written alone: จังหวัดลำปาง
    name_order: Mapped[Txt]  # offices are sorted by it: see `name_order`
    name_en: Mapped[Txt]
    parent: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"), index=True)  # listed below its parent
    sector: Mapped[Txt]  # of a consultation; empty where it is not invited as such
    owes_data: Mapped[bool]  # to the plan of its province
    renamed: Mapped[int] = mapped_column(default=0)  # of the nation: how often offices got other names
    closed_at: Mapped[Moment | None]  # from then on nobody is appointed there, and nobody asks or invites it
    merged_into: Mapped[Txt | None]  # of a closed duplicate: the office that its name and code mean now

    @validates("name_th")
    def _keep_order(self, _key: str, name: str) -> str:
        self.name_order = name_order(name)
        return name


class Term(Period, FromRequest):
    """The time of a person in a position, whose end somebody may say, also afterwards."""

    ended_by: Mapped[Txt | None]
    ended_at: Mapped[Moment | None]  # when that was written, where it is known
    end_reason: Mapped[Txt]
    was_until: Mapped[Moment | None]  # the end that was known before somebody said another one
    acted_until: Mapped[Moment | None]  # of an end that was written afterwards: until then the person could act
    settled_at: Mapped[Moment | None]  # when what the person had in this position went back to the others
    ended_request_id: Mapped[Ref | None]  # the change request that ended it

    @validates("ended_at")
    def _note_request(self, _key: str, at: dt.datetime | None) -> dt.datetime | None:
        self.ended_request_id = None if at is None else running_request()
        return at


class ClusterMembership(Base, Period):
    """A province in a cluster; the one whose governor heads the cluster leads."""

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


def _order_of_row(context: DefaultExecutionContext) -> str:
    return name_order(context.get_current_parameters()["name"])  # type: ignore[no-untyped-call]


class Person(Base):
    """Somebody who holds or held a position; the id says nothing about them."""

    __tablename__ = "org_person"
    __table_args__ = (
        # Who has left, the last one first.
        Index("ix_org_person_left_at", "left_at", sqlite_where=HAS_LEFT, postgresql_where=HAS_LEFT),
        Index("ix_org_person_name_order", "name_order", "id"),  # lists of people, a page at a time
    )

    id: Mapped[Txt] = mapped_column(primary_key=True)
    name: Mapped[Txt]  # with title, in Thai
    name_order: Mapped[Txt] = mapped_column(default=_order_of_row)  # people are sorted by it: see `name_order`
    email: Mapped[Txt | None] = mapped_column(index=True)  # in small letters; lists find people by it
    left_at: Mapped[Moment | None]  # from then on they may do nothing, whatever they hold

    @validates("name")
    def _keep_order(self, _key: str, name: str) -> str:
        self.name_order = name_order(name)
        return name


class Holding(Base, Term):
    """A person holds a position; the row stays when it is over."""

    __tablename__ = "org_holding"
    __table_args__ = (
        Index("ix_org_holding_person", "person_id"),
        Index("ix_org_holding_position", "position"),
        Index("ix_org_holding_recorded_at", "recorded_at"),  # for auditors, the latest first
        Index("ix_org_holding_ending", "valid_to", sqlite_where=ENDING, postgresql_where=ENDING),
        Index("ix_org_holding_replaces", "replaces", sqlite_where=FOLLOWING, postgresql_where=FOLLOWING),
        Index("ix_org_holding_new", "valid_from", sqlite_where=NEW, postgresql_where=NEW),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    position: Mapped[Txt] = mapped_column(ForeignKey("org_position.code"))
    replaces: Mapped[Ref | None]  # the holding that it follows: what its person had goes over to this one
    title: Mapped[Txt]  # of the job, as it was typed: นักวิเคราะห์นโยบายและแผนชำนาญการ; may be empty
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    welcomed_at: Mapped[Moment | None]  # when the person was told what waits in this position


class Absence(Base, Period):
    """A person is away from the office, and a colleague does the work."""

    __tablename__ = "org_absence"
    __table_args__ = (
        Index("ix_org_absence_person_id", "person_id", "valid_from"),
        Index("ix_org_absence_recorded_at", "recorded_at"),  # for auditors, the latest first
        Index("ix_org_absence_beginning", "valid_from", sqlite_where=BEGINNING, postgresql_where=BEGINNING),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    substitute_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    reason: Mapped[Txt]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    ended_by: Mapped[Txt | None]
    end_reason: Mapped[Txt]
    handed_at: Mapped[Moment | None]  # when the open tasks went to the substitute


class ActingOrder(Base, Term):
    """A person acts in a position by order: รักษาราชการแทน (nobody is there) or ปฏิบัติราชการแทน (delegated)."""

    __tablename__ = "org_acting_order"
    __table_args__ = (
        Index("ix_org_acting_order_person", "person_id"),
        Index("ix_org_acting_order_position", "position"),
        Index("ix_org_acting_order_recorded_at", "recorded_at"),
        Index("ix_org_acting_order_ending", "valid_to", sqlite_where=ENDING, postgresql_where=ENDING),
        Index("ix_org_acting_order_new", "valid_from", sqlite_where=NEW, postgresql_where=NEW),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt] = mapped_column(ForeignKey("org_person.id"))
    position: Mapped[Txt] = mapped_column(ForeignKey("org_position.code"))
    kind: Mapped[Txt]
    number: Mapped[Txt]  # ที่ 2145/2567
    dated: Mapped[Day | None]  # of an absence, only where somebody gave it
    absence_id: Mapped[Ref | None] = mapped_column(index=True)  # of who is away, where that is the reason
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    welcomed_at: Mapped[Moment | None]  # when the person was told what waits in this position


class Correction(Base, FromRequest):
    """An entry of the register was corrected: what stood there before, who changed it, and why."""

    __tablename__ = "org_correction"
    __table_args__ = (
        Index("ix_org_correction_unit", "unit", "id"),
        Index("ix_org_correction_person", "person_id", "id"),
        Index("ix_org_correction_recorded_at", "recorded_at"),
    )

    id: Mapped[Key]
    unit: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"))  # one of these two
    person_id: Mapped[Txt | None] = mapped_column(ForeignKey("org_person.id"))
    what: Mapped[Txt]  # the column, or see `corrections.FOR_AUDITORS`
    before: Mapped[Txt]
    after: Mapped[Txt | None]  # unknown of what was corrected before this was kept
    reason: Mapped[Txt]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    by_list: Mapped[bool] = mapped_column(default=False)  # a list of staff said so; what people correct outlives lists


class SecondPersonRule(Base):
    """For which repairs a second person is asked; the newest row counts, the others are its history."""

    __tablename__ = "org_second_person_rule"

    id: Mapped[Key]
    acts: Mapped[Txt]  # separated by blanks
    known: Mapped[Txt]  # the acts that the rule speaks of; for later ones the product's own holds
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class SubstituteRule(Base, FromRequest):
    """Who may act for a role from a moment on; rows are never changed, and the last that has begun counts."""

    __tablename__ = "org_substitute_rule"
    __table_args__ = (Index("ix_org_substitute_rule_role", "role", "valid_from", "id"),)  # which one counts

    id: Mapped[Key]
    role: Mapped[Txt]
    office: Mapped[Txt]  # roles of the office, separated by blanks
    above: Mapped[Txt]  # roles that may where the office has nobody else
    valid_from: Mapped[Moment]
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class RoleName(Base):
    """A name that a role was given; rows are never changed, and the last counts."""

    __tablename__ = "org_role_name"
    __table_args__ = (Index("ix_org_role_name_role", "role", "id"),)  # the renamings of one

    id: Mapped[Key]
    role: Mapped[Txt]
    name_th: Mapped[Txt]
    name_en: Mapped[Txt]
    title_th: Mapped[Txt]  # what stands before the unit; empty: the name
    title_en: Mapped[Txt]
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class Words(Base):
    """By what a person or a unit is found: names, addresses and offices, folded as they are searched.

    Where the database can, they have an index of their parts of three letters, which the migration makes beside the
    models: FTS5 on SQLite (`org_words_index`, kept by triggers), pg_trgm on PostgreSQL (`ix_org_words_words`).
    """

    __tablename__ = "org_words"

    id: Mapped[Key]
    person_id: Mapped[Txt | None] = mapped_column(ForeignKey("org_person.id"), unique=True)  # one of these two
    unit: Mapped[Txt | None] = mapped_column(ForeignKey("org_unit.code"), unique=True)
    words: Mapped[Txt]


def comes_later(at: At) -> ColumnElement[bool]:
    """Return the condition that somebody will hold a position after a moment, and was not called off."""
    return and_(Holding.valid_from > at, or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from))


class ScopeChange(Base):
    """One change of whom the installation serves. The last row counts; without rows it serves the nation."""

    __tablename__ = "org_scope"

    id: Mapped[Key]
    serves: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Adoption(Base):
    """The day on which a province or cluster started to work here. A trigger refuses to change it."""

    __tablename__ = "org_adoption"

    unit: Mapped[Txt] = mapped_column(primary_key=True)
    adopted_on: Mapped[Day]
