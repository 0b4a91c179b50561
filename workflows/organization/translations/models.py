"""The table of translations that administrators have entered."""

from __future__ import annotations

from sqlalchemy.orm import Mapped

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt


class Translation(Base):
    """One change of a translation. Rows are only added, and the newest row for a source text applies."""

    __tablename__ = "name_translation"

    id: Mapped[Key]
    source: Mapped[Txt]
    english: Mapped[Txt]  # empty: the custom translation was removed
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
