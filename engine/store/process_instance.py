"""The tables of process instances and of their execution state, which is stored in parts."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, LargeBinary, false, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Txt

# These are SQL literals, because a query uses a partial index only if it repeats the index's condition exactly.
UNANCHORED = text("NOT anchored")
RUNNING = text("state IN ('active', 'suspended')")
ENDED_ROOT = text("ended_at IS NOT NULL AND parent_id IS NULL")


class InstanceRow(Base):
    """One process instance.

    `lock_version` detects concurrent changes. `history_count` and `history_head` are the length and last hash of the
    instance's audit chain.
    """

    __tablename__ = "bpm_process_instance"
    __table_args__ = (
        Index("ix_bpm_process_instance_definition_id_state", "definition_id", "state"),  # lists, counts per version
        Index("ix_bpm_process_instance_running", "state", "id", sqlite_where=RUNNING, postgresql_where=RUNNING),
        Index("ix_bpm_process_instance_business_key", "business_key"),
        Index(
            "ix_bpm_process_instance_parent_id",
            "parent_id",
            sqlite_where=text("parent_id IS NOT NULL"),
            postgresql_where=text("parent_id IS NOT NULL"),
        ),
        Index("ix_bpm_process_instance_root_id", "root_id"),
        Index("ix_bpm_process_instance_tenant", "tenant", "id"),
        Index("ix_bpm_process_instance_unanchored", "id", sqlite_where=UNANCHORED, postgresql_where=UNANCHORED),
        # For purging by age.
        Index(
            "ix_bpm_process_instance_ended",
            *("definition_id", "ended_at", "id"),
            sqlite_where=ENDED_ROOT,
            postgresql_where=ENDED_ROOT,
        ),
        # One running instance per start message and key (see services/messages.py).
        Index(
            "ix_bpm_process_instance_started_by_message",
            "message_name",
            "message_key",
            sqlite_where=text("message_key IS NOT NULL"),
            postgresql_where=text("message_key IS NOT NULL"),
        ),
    )

    id: Mapped[Key]
    definition_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"))
    business_key: Mapped[Txt | None]
    state: Mapped[Txt]
    started_at: Mapped[Moment]
    ended_at: Mapped[Moment | None]
    started_by: Mapped[Txt]
    parent_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    # The ID under which the parent's call activity waits for this instance.
    parent_wait_id: Mapped[Txt | None]
    # The part of the parent's state that contains that call activity's token.
    parent_part: Mapped[Txt | None]
    parent_element_id: Mapped[Txt | None]
    root_id: Mapped[int | None] = mapped_column(BIG)  # The instance's own ID if it has no parent.
    # The name and correlation key of the message that started the instance, if one did.
    message_name: Mapped[Txt | None]
    message_key: Mapped[Txt | None]
    end_reason: Mapped[Txt | None]
    incidents: Mapped[int]  # The number of open incidents.
    lock_version: Mapped[int]
    history_count: Mapped[int]
    history_head: Mapped[bytes] = mapped_column(LargeBinary)
    # Whether a signed checkpoint of the audit log (an anchor) covers the current `history_head`.
    anchored: Mapped[bool] = mapped_column(server_default=false())
    variables: Mapped[Json | None]  # The final process variables. Until the end, they are in the state parts.
    tenant: Mapped[Txt | None]
    # Whether the instance's messages, signals and calls stay within its tenant.
    isolated: Mapped[bool] = mapped_column(server_default=false())


class StatePartRow(Base):
    """A part of an instance's state in the interpreter's format. The part with an empty name is the head."""

    __tablename__ = "bpm_state_part"

    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True)
    part: Mapped[Txt] = mapped_column(primary_key=True)
    data: Mapped[bytes] = mapped_column(LargeBinary)
