"""The tables that describe the whole installation."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Moment, Txt


class Setting(Base):
    """A named value of the installation, such as the mark of a demo database."""

    __tablename__ = "plan_setting"

    name: Mapped[Txt] = mapped_column(primary_key=True)
    value: Mapped[Txt]


class DataConversion(Base):
    """How far an upgrade has come with one conversion of old data. There is no row before its first batch."""

    __tablename__ = "data_conversion"

    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    last_key: Mapped[Txt | None]  # JSON: the key of the last converted record, while the conversion is unfinished
    finished_at: Mapped[Moment | None]
