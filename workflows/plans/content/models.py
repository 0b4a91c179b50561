"""The `content_*` tables, which store each plan's working copy, its changes and its sealed files.

The working copy is the editable content. A sealed file is the read-only JSON of a submitted edition. `actor` is a
user's ID, and `capacity` is the position in which that user acted.
"""

from __future__ import annotations

from sqlalchemy import ColumnElement, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column
from typing_extensions import override

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.running_command import FromRequest
from saanphaen.workflows.core.jobs.models import LeasedRow


class ContentObject(Base):
    """One object of the working copy of a plan."""

    __tablename__ = "content_object"
    # The index is used to check whether a working copy has changed.
    __table_args__ = (Index("ix_content_object_standing", "document_id", "unseen", "revision"),)

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    kind: Mapped[Txt]
    parent: Mapped[Txt | None]  # a uid of the same plan
    position: Mapped[int]  # the order among siblings of the same kind
    body: Mapped[Txt]  # canonical JSON
    derived_from: Mapped[Txt | None]  # canonical JSON: plan, edition, uid
    revision: Mapped[int]  # the revision of the body
    # carried over or generated, and not yet reviewed by a writer
    unseen: Mapped[bool]


class ContentChange(Base):
    """One change to an object or to one of its fields. A trigger makes the table append-only."""

    __tablename__ = "content_change"
    __table_args__ = (
        Index("ix_content_change_document_id", "document_id", "id"),  # pages through a plan's changes
        Index("ix_content_change_uid", "document_id", "uid", "id"),  # finds the changes to one object
        Index("ix_content_change_actor", "document_id", "actor", "edition"),  # finds authors, who may not sign
        Index("ix_content_change_author", "document_id", "actor", "id"),  # pages through one person's changes
        Index("ix_content_change_author_uid", "document_id", "actor", "uid", "id"),  # the same, for one object
        Index("ix_content_change_removed_from", "document_id", "removed_from", "uid"),  # finds an object's lost parts
    )

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    edition: Mapped[int]  # the number of the draft
    uid: Mapped[Txt]
    revision: Mapped[int]  # the object's revision after the change
    # the action, such as added or changed
    act: Mapped[Txt]
    field: Mapped[Txt]  # empty if the change concerns the whole object
    old: Mapped[Txt | None]  # JSON
    new: Mapped[Txt | None]  # JSON
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    removed_from: Mapped[Txt | None]  # the uid of a removed object's parent


class ContentAssignment(Base):
    """The assignment of an object to an office for writing. Its task holds the due date and the status."""

    __tablename__ = "content_assignment"
    __table_args__ = (Index("ix_content_assignment_position", "position"),)  # finds an office's assignments

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    # the office's position that writes the object
    position: Mapped[Txt]
    run: Mapped[Txt]  # the id of the instance that has the task


class ContentFile(Base):
    """The bytes of a sealed file with the role `content`.

    They are stored in the database so that they commit together with the edition. A trigger makes the table
    append-only.
    """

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
    """How strictly one kind of finding from the automatic checks blocks one step of a process.

    A trigger makes the table append-only, and the latest row applies.
    """

    __tablename__ = "content_finding_rule"
    __table_args__ = (Index("ix_content_finding_rule_step", "process_id", "element_id", "code", "id"),)

    id: Mapped[Key]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    # the kind of finding
    code: Mapped[Txt]
    # whether it must be fixed, may be dismissed with a reason, or is ignored
    demand: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class SealedProject(Base):
    """The search index entry of a project in a sealed file. It can be rebuilt from the file at any time."""

    __tablename__ = "content_project"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)  # the sealed file, by which searches filter
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    position: Mapped[int]
    name: Mapped[Txt]
    # the names of the lead offices
    leads: Mapped[Txt]
    places: Mapped[Txt]
    # the requested budget
    satang: Mapped[Ref]
    # the text that searches match
    words: Mapped[Txt]
    offices: Mapped[Txt]  # codes, each surrounded by spaces
    areas: Mapped[Txt]  # codes, each surrounded by spaces; a province is given by its digits
    points: Mapped[Txt]  # `latitude,longitude` pairs, separated by spaces
    ministries: Mapped[Txt] = mapped_column(server_default="")
    issues: Mapped[Txt] = mapped_column(server_default="")  # the development issues, one on each line
    goals: Mapped[Txt] = mapped_column(server_default="[]")  # JSON: the tree, node and name of each goal


class SealedAmount(Base):
    """An amount that a `SealedProject` lists. It is rebuilt together with the project's entry."""

    __tablename__ = "content_amount"
    __table_args__ = (
        Index(
            "ix_content_amount_copies",
            "copied_key",
            sqlite_where=text("copied_key IS NOT NULL"),
            postgresql_where=text("copied_key IS NOT NULL"),
        ),
    )

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)  # of the project
    position: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)  # among the project's amounts
    year: Mapped[int | None]  # Common Era; None for the total of a project that has no yearly amounts
    funder: Mapped[Txt]
    source: Mapped[Txt]  # the funding source as typed
    satang: Mapped[Ref]
    key: Mapped[Txt]  # names the unit, the activity and the year, and is the same in every edition and cycle
    copied_key: Mapped[Txt | None]  # the `key` of the amount from which this one was copied


class SealedPick(Base):
    """Links an amount of a sealed action plan to the province's planned amount for which it stands.

    It is recorded at sealing, and cannot be rebuilt from the file. Both keys are like `SealedAmount.key`.
    """

    __tablename__ = "content_pick"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    key: Mapped[Txt] = mapped_column(primary_key=True)
    planned_key: Mapped[Txt] = mapped_column(primary_key=True, index=True)


class FunderAnswer(Base):
    """A writer's confirmation of who pays for a funding source of a plan. The latest row applies."""

    __tablename__ = "content_funder_answer"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)
    source: Mapped[Txt]  # as typed
    funder: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class DuplicateSearch(LeasedRow):
    """A job that searches for likely duplicates of a plan's projects or offers, with its result."""

    __tablename__ = "content_duplicates"
    __table_args__ = (Index("ix_content_duplicates_question", "document_id", "sha256", unique=True),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    sha256: Mapped[Txt]  # the hash of the request, by which a page finds its search
    asked: Mapped[Txt]  # JSON of everything to compare, kept until the search has finished
    # JSON of the duplicates' uids by uid; None if the search is waiting or has failed
    found: Mapped[Txt | None]

    @classmethod
    @override
    def has_failed(cls) -> ColumnElement[bool]:
        return cls.due_at.is_(None) & cls.found.is_(None)


class Offer(Base):
    """One sealed revision of a proposal. Its state and answer are derived from the proposal's events."""

    __tablename__ = "content_offer"
    __table_args__ = (Index("ix_content_offer_project", "document_id", "province", "uid"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))  # the plan that `find_offer_holder` names
    reference: Mapped[Txt] = mapped_column(default="", server_default="")  # the offer's ID in an imported file
    province: Mapped[Txt]  # the code of the sender, which is a province or one of its offices
    uid: Mapped[Txt]  # the project's uid in the province's plan
    edition: Mapped[int]  # the draft or sealed edition of the province's plan
    sha256: Mapped[Txt]  # the hash of the offer's file in content_file
    name: Mapped[Txt]
    note: Mapped[Txt]  # what the provinces gain together
    provinces: Mapped[Txt]  # the codes of the provinces that the project serves, separated by spaces
    sent_at: Mapped[Moment]
    sent_by: Mapped[Txt | None]  # None if the cluster took the project from a sealed edition
    input_id: Mapped[Ref | None] = mapped_column(ForeignKey("plan_cluster_input.id"), index=True)  # its addendum
    state: Mapped[Txt]
    turn: Mapped[int]  # how often the offer was answered or withdrawn
    reason: Mapped[Txt]
    into: Mapped[Txt] = mapped_column("into_uid")  # the cluster's project that took in the offer, or empty
    into_name: Mapped[Txt]  # that project's name, as it was reported to the province
    answered_at: Mapped[Moment | None]
    answered_by: Mapped[Txt | None]


class ProposalEvent(Base):
    """One act of a proposal's sender or receiver. Events are only added, and `id` orders those of one side."""

    __tablename__ = "proposal_event"

    id: Mapped[Key]
    offer_id: Mapped[Ref] = mapped_column(ForeignKey("content_offer.id"), index=True)  # the revision
    side: Mapped[Txt]
    act: Mapped[Txt]
    reference: Mapped[Txt]  # its ID in files; empty if it was inferred from a partner's list or edition
    reason: Mapped[Txt]
    due: Mapped[Day | None]  # when a returned proposal is expected back
    target: Mapped[Txt]  # the receiver's project, what a plan requests, or the acknowledged disagreement
    target_name: Mapped[Txt]  # that project's name, the funder of a referral, or the issue that a sender chose
    scope: Mapped[Txt]
    basis: Mapped[Txt]  # identifies the events to which this one responds
    author: Mapped[Txt | None]
    at: Mapped[Moment]
    file: Mapped[Txt]  # the number of the file that brought it
    # The number of the file in which a restored partner no longer had its event. Such an event does not count.
    forgotten_in: Mapped[Txt] = mapped_column(default="", server_default="")


class ProposalStatement(Base):
    """What one side of a proposal now states about its money. A newer statement replaces it."""

    __tablename__ = "proposal_statement"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)  # as in `Offer`
    province: Mapped[Txt] = mapped_column(primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True)
    side: Mapped[Txt] = mapped_column(primary_key=True)
    data: Mapped[Txt]  # the JSON of a `Statement`
    is_confirmed: Mapped[bool]
    changed_at: Mapped[Moment | None]


class ProposalTask(Base):
    """A unit's task for the returned proposals, or the disagreements, that one plan holds."""

    __tablename__ = "proposal_task"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True)
    unit: Mapped[Txt] = mapped_column(primary_key=True)
    kind: Mapped[Txt] = mapped_column(primary_key=True)
    plan_key: Mapped[Txt]  # the plan in which the unit works; a foreign key would make the other side wait for its lock
    plan_state: Mapped[Txt]  # that plan's state when the proposals were last checked
    run: Mapped[Txt] = mapped_column(index=True)  # the instance that runs or that explains unsent changes, if any
    due: Mapped[Day | None]  # the date with which the task was started


class ContentComment(Base):
    """A question or request about an object of a working copy, with its assignee and its resolution."""

    __tablename__ = "content_comment"
    # finds open comments
    __table_args__ = (Index("ix_content_comment_document_id", "document_id", "settled_at"),)

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    uid: Mapped[Txt]
    anchor: Mapped[Txt] = mapped_column(default="", server_default="")  # a block's id or a cell's key in a chapter
    quote: Mapped[Txt]
    text: Mapped[Txt]
    # the person who is asked to resolve the comment
    owner: Mapped[Txt]
    owner_position: Mapped[Txt]
    asked_by: Mapped[Txt]
    asked_as: Mapped[Txt]  # a position
    asked_at: Mapped[Moment]
    answer: Mapped[Txt]
    settled_by: Mapped[Txt | None]
    settled_at: Mapped[Moment | None]


class ContentPresence(Base):
    """A user who is editing an object. The user's page renews the row, which otherwise expires."""

    __tablename__ = "content_presence"
    __table_args__ = (
        Index("ix_content_presence_document_id", "document_id", "seen_at"),  # finds a plan's current editors
        Index("ix_content_presence_seen_at", "seen_at"),  # finds expired rows
    )

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    person_id: Mapped[Txt]
    uid: Mapped[Txt]
    # the field or paragraph that the user is editing
    spot: Mapped[Txt]
    seen_at: Mapped[Moment]
