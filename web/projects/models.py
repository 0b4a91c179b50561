"""Lists of projects or indicators that somebody has sent for a plan, and what offices have said of their columns."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import Moment, Txt


class ListColumn(Base):
    """What a heading means in the lists of an office."""

    __tablename__ = "web_list_column"

    office: Mapped[Txt] = mapped_column(primary_key=True)  # the code of a unit
    kind: Mapped[Txt] = mapped_column(primary_key=True)
    heading: Mapped[Txt] = mapped_column(primary_key=True)  # its letters and digits
    field: Mapped[Txt]
    changed_at: Mapped[Moment]
