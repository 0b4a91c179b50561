"""The table of named values that belong to the whole installation."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Txt


class Setting(Base):
    """A named value of the installation, such as the mark of a demo database."""

    __tablename__ = "plan_setting"

    name: Mapped[Txt] = mapped_column(primary_key=True)
    value: Mapped[Txt]
