"""The table of the installation's identity (web_installation)."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Txt


class Installation(Base):
    """The only row, which a migration creates. Backups and the move to PostgreSQL carry it along."""

    __tablename__ = "web_installation"

    id: Mapped[Txt] = mapped_column(primary_key=True)  # random
    # Hashes of uploads that the database named before it had an identity, separated by spaces.
    earlier_uploads: Mapped[Txt]
