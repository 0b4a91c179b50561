"""The append-only log of actions on personal data (web_privacy_act)."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import BigInteger, Index, Integer, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime

BIG = BigInteger().with_variant(Integer(), "sqlite")


class PrivacyAction(Base):
    """One export, anonymisation or purge, with the person concerned, the actor, the reason and the row counts."""

    __tablename__ = "web_privacy_act"
    __table_args__ = (Index("ix_web_privacy_act_person_id", "person_id"),)

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    # export, anonymise, or sweep_reads (a purge of the file access log)
    kind: Mapped[str] = mapped_column(String(20))
    person_id: Mapped[str] = mapped_column(String(64))  # empty for a purge
    actor: Mapped[str] = mapped_column(String(64))
    # the position in which the actor worked
    capacity: Mapped[str] = mapped_column(String(100))
    reason: Mapped[str] = mapped_column(Text())
    counts: Mapped[str] = mapped_column(Text())  # JSON: table → rows
    # JSON: the keys of the doubtful passages that were erased, for a restore to repeat. None if nobody was asked.
    passages: Mapped[str | None] = mapped_column(Text())
