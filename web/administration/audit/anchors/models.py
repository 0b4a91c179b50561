"""The table that records the last audit anchor delivered on each channel (a folder or a mailbox).

An anchor is a numbered, signed checkpoint of the audit log.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import BigInteger, Integer, String
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime

BIG = BigInteger().with_variant(Integer(), "sqlite")


class AnchorDelivery(Base):
    """The progress of one delivery channel. `claimed_until` keeps two workers from sending at the same time."""

    __tablename__ = "web_anchor_delivery"

    channel: Mapped[str] = mapped_column(String(20), primary_key=True)
    delivered: Mapped[int] = mapped_column(BIG)  # the sequence number of the last delivered anchor
    claimed_until: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
