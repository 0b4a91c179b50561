"""The table of removal records, which are all that remains of purged instances."""

from __future__ import annotations

from sqlalchemy import Index, LargeBinary, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Moment, Txt
from saanphaen.engine.store.process_instance import UNANCHORED


class RemovalRow(Base):
    """The last entry of a purged instance's audit chain (see `engine.audit.removals`).

    Triggers reject DELETE, any UPDATE except of `anchored`, and every INSERT into the planning application's database.
    """

    __tablename__ = "bpm_removal"
    __table_args__ = (
        Index("ix_bpm_removal_unanchored", "instance_id", sqlite_where=UNANCHORED, postgresql_where=UNANCHORED),
    )

    instance_id: Mapped[int] = mapped_column(BIG, primary_key=True, autoincrement=False)
    seq: Mapped[int]
    at: Mapped[Moment]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    head: Mapped[bytes] = mapped_column(LargeBinary)  # The hash of the last deleted entry.
    fingerprints: Mapped[bytes] = mapped_column(LargeBinary)  # The start of the hash of each entry before that one.
    hash: Mapped[bytes] = mapped_column(LargeBinary)
    anchored: Mapped[bool] = mapped_column(server_default=false())
