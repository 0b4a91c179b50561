"""The table of anchors, which are a sequence of signed checkpoints of the audit chains."""

from __future__ import annotations

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Moment, Txt


class AnchorRow(Base):
    """One anchor, exactly as it was signed (see `engine.audit.anchors`). Triggers reject UPDATE and DELETE."""

    __tablename__ = "bpm_anchor"

    sequence: Mapped[int] = mapped_column(BIG, primary_key=True, autoincrement=False)  # 1, 2, 3 …
    at: Mapped[Moment]
    chains: Mapped[int]  # The number of audit chains that the anchor covers.
    content: Mapped[Txt]  # The signed bytes, which are ASCII.
    signature: Mapped[bytes] = mapped_column(LargeBinary)
