"""The tables of content (content_*): the working copy of each plan, its changes, and the files that were sealed."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt
from workflows.core.database.running_command import FromRequest
from workflows.core.jobs.models import LeasedRow


class ContentObject(Base):
    """One object of the working copy of a plan."""

    __tablename__ = "content_object"
    __table_args__ = (Index("ix_content_object_standing", "document_id", "unseen", "revision"),)  # whether it changed

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    kind: Mapped[Txt]
    parent: Mapped[Txt | None]  # a uid of the same plan
    position: Mapped[int]  # among those of its kind below its parent
    body: Mapped[Txt]  # canonical JSON
    derived_from: Mapped[Txt | None]  # canonical JSON: plan, edition, uid
    revision: Mapped[int]  # of its body
    unseen: Mapped[bool]


class ContentChange(Base):
    """What somebody did to an object, or to one field of it; append-only by trigger."""

    __tablename__ = "content_change"
    __table_args__ = (
        Index("ix_content_change_document_id", "document_id", "id"),  # the changes of a plan, a page at a time
        Index("ix_content_change_uid", "document_id", "uid", "id"),  # those of one object
        Index("ix_content_change_actor", "document_id", "actor", "edition"),  # nobody signs what they wrote
    )

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    edition: Mapped[int]  # the number of the draft
    uid: Mapped[Txt]
    revision: Mapped[int]  # that the object had afterwards
    act: Mapped[Txt]
    field: Mapped[Txt]  # empty: the whole object
    old: Mapped[Txt | None]  # JSON
    new: Mapped[Txt | None]  # JSON
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class ContentAssignment(Base):
    """An object that an office is to write; its task says until when, and whether it is done."""

    __tablename__ = "content_assignment"
    __table_args__ = (Index("ix_content_assignment_position", "position"),)  # the plans in which an office writes

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    position: Mapped[Txt]
    run: Mapped[Txt]  # the id of the instance that has the task


class ContentFile(Base):
    """The bytes of a sealed file of the role `content`, here to commit with the edition; append-only by trigger."""

    __tablename__ = "content_file"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    body: Mapped[Txt]


class ContentImage(Base):
    """An image of the file store that a position has uploaded to a plan, or that a chapter holds or once held."""

    __tablename__ = "content_image"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    sha256: Mapped[Txt] = mapped_column(primary_key=True, index=True)
    holder: Mapped[Txt] = mapped_column(primary_key=True)  # the uploader's position, or the chapter's uid
    size: Mapped[int] = mapped_column(default=0)  # bytes of an upload
    uploaded_at: Mapped[Moment | None] = mapped_column(index=True)  # an upload expires; a chapter's row has no date


class FindingRule(Base, FromRequest):
    """One setting for one kind of finding at one step; append-only by trigger, the latest counts."""

    __tablename__ = "content_finding_rule"
    __table_args__ = (Index("ix_content_finding_rule_step", "process_id", "element_id", "code", "id"),)  # at a step

    id: Mapped[Key]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    code: Mapped[Txt]
    demand: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class SealedProject(Base):
    """A project of a sealed file, to be searched; made from the file, and made anew at any time."""

    __tablename__ = "content_project"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)  # a search names the files that it reads
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    position: Mapped[int]
    name: Mapped[Txt]
    leads: Mapped[Txt]
    places: Mapped[Txt]
    satang: Mapped[Ref]
    words: Mapped[Txt]
    offices: Mapped[Txt]  # codes, each between blanks
    areas: Mapped[Txt]  # the same; provinces by their digits
    points: Mapped[Txt]  # `latitude,longitude`, with blanks between them
    ministries: Mapped[Txt] = mapped_column(server_default="")


class DuplicateSearch(LeasedRow):
    """The job that seeks the likely duplicates of a plan's projects or offers, with what it has found."""

    __tablename__ = "content_duplicates"
    __table_args__ = (Index("ix_content_duplicates_question", "document_id", "sha256", unique=True),)  # a page's own

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    sha256: Mapped[Txt]  # of what was asked
    asked: Mapped[Txt]  # JSON: all that is compared, until it is answered
    found: Mapped[Txt | None]  # JSON: uids by uid; None while it waits, and where it has failed


class Offer(Base):
    """A project of a province before its cluster, sealed by itself, and the cluster's answer."""

    __tablename__ = "content_offer"
    __table_args__ = (Index("ix_content_offer_project", "document_id", "province", "uid"),)  # to a plan, from whom

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))  # the plan that `find_offer_holder` names
    reference: Mapped[Txt] = mapped_column(default="", server_default="")  # what an imported file calls it
    province: Mapped[Txt]
    uid: Mapped[Txt]  # of the project in the province's plan
    edition: Mapped[int]  # of that plan, at work or sealed
    sha256: Mapped[Txt]  # of its file in content_file
    name: Mapped[Txt]
    note: Mapped[Txt]  # what the provinces gain together
    provinces: Mapped[Txt]  # that it is to serve; codes with blanks between them
    sent_at: Mapped[Moment]
    sent_by: Mapped[Txt | None]  # None: the cluster has taken it from a sealed edition
    input_id: Mapped[Ref | None] = mapped_column(ForeignKey("plan_cluster_input.id"), index=True)  # its addendum
    state: Mapped[Txt]
    turn: Mapped[int]  # how often it was answered or withdrawn
    reason: Mapped[Txt]
    into: Mapped[Txt] = mapped_column("into_uid")  # of the cluster's project; empty where it went into none
    into_name: Mapped[Txt]  # as the province was told it
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]


class ContentComment(Base):
    """What somebody asks or wants of an object of a working copy, who is to see to it, and how it was settled."""

    __tablename__ = "content_comment"
    __table_args__ = (Index("ix_content_comment_document_id", "document_id", "settled_at"),)  # the open ones of a plan

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    uid: Mapped[Txt]
    anchor: Mapped[Txt] = mapped_column(default="", server_default="")  # a block's id or a cell's key in a chapter
    quote: Mapped[Txt]
    text: Mapped[Txt]
    owner: Mapped[Txt]
    owner_position: Mapped[Txt]
    asked_by: Mapped[Txt]
    asked_as: Mapped[Txt]  # a position
    asked_at: Mapped[Moment]
    answer: Mapped[Txt]
    settled_by: Mapped[Txt | None]
    settled_at: Mapped[Moment | None]


class ContentPresence(Base):
    """Somebody who writes in an object; their page renews the row, and one that is not renewed counts no more."""

    __tablename__ = "content_presence"
    __table_args__ = (
        Index("ix_content_presence_document_id", "document_id", "seen_at"),  # who is in a plan now
        Index("ix_content_presence_seen_at", "seen_at"),  # what is over its time
    )

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    person_id: Mapped[Txt]
    uid: Mapped[Txt]
    spot: Mapped[Txt]
    seen_at: Mapped[Moment]
