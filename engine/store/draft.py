"""The tables of process drafts: their editable files, undo history and approval events."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, LargeBinary, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Key, Moment, Ref, Txt


class DraftRow(Base):
    """An editable bundle of process files. `revision` increases with every save, to detect stale saves."""

    __tablename__ = "bpm_draft"
    __table_args__ = (
        Index("ix_bpm_draft_state", "state", "id"),  # For listing drafts, newest first.
        Index("ix_bpm_draft_deployment_id", "deployment_id"),  # For finding the draft behind a version.
    )

    id: Mapped[Key]
    title: Mapped[Txt]
    process_id: Mapped[Txt]  # As last read from the diagram. Empty if there is none yet.
    base_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"))
    revision: Mapped[int]
    state: Mapped[Txt]
    created_at: Mapped[Moment]
    created_by: Mapped[Txt]
    changed_at: Mapped[Moment]
    changed_by: Mapped[Txt]
    note: Mapped[Txt]  # The proposal's note, which becomes the deployment's note.
    version_tag: Mapped[Txt | None]  # The tag by which other diagrams can call the deployed version.
    effective_at: Mapped[Moment | None]  # When to deploy the approved draft. None means immediately.
    proposed_by: Mapped[Txt | None]
    deployment_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_deployment.id"))


class DraftFileRow(Base):
    """A file of a draft. A removed file (`taken_out`) keeps its name and the revision that removed it."""

    __tablename__ = "bpm_draft_file"

    draft_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_draft.id"), primary_key=True)
    name: Mapped[Txt] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)
    revision: Mapped[int] = mapped_column(server_default="0")  # The draft revision that last changed the file.
    taken_out: Mapped[bool] = mapped_column(server_default=false())


class DraftPastRow(Base):
    """A file of a draft as it was before a change that can be undone."""

    __tablename__ = "bpm_draft_past"

    draft_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_draft.id"), primary_key=True)
    revision: Mapped[int] = mapped_column(primary_key=True)  # The draft revision that the change created.
    name: Mapped[Txt] = mapped_column(primary_key=True)
    content: Mapped[bytes | None] = mapped_column(LargeBinary)  # None if the change added the file.
    digest: Mapped[Txt]  # The hash of all files after the change. Undo requires that they still match it.


class DraftEventRow(Base):
    """An entry in a draft's append-only log of who proposed, returned, approved or deployed it."""

    __tablename__ = "bpm_draft_event"

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"), index=True)  # Events are read by draft.
    at: Mapped[Moment]
    kind: Mapped[Txt]
    actor: Mapped[Txt]
    # The position in which the actor acted.
    capacity: Mapped[Txt]
    revision: Mapped[int]
    note: Mapped[Txt]
