"""The tables that the stakeholder register adds to the organisation's offices."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Txt


class Profile(Base):
    """Optional further details of an office. Its name and sector stay in `org_unit`."""

    __tablename__ = "stakeholder_profile"

    unit: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"), primary_key=True)
    added_for: Mapped[Txt] = mapped_column(default="")  # the province or cluster whose register created the office
    # the group that it represents, such as "farmers"
    kind: Mapped[Txt] = mapped_column(default="")
    district: Mapped[Txt] = mapped_column(default="")  # TH-52-5201
    contact: Mapped[Txt] = mapped_column(default="")
    phone: Mapped[Txt] = mapped_column(default="")
    email: Mapped[Txt] = mapped_column(default="")
    aliases: Mapped[Txt | None]  # the keys of the names that a person confirmed in an import, one on each line


class InviteeQuota(Base):
    """The minimum number of invitees that a province or cluster wants from a sector or kind."""

    __tablename__ = "stakeholder_quota"

    unit: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"), primary_key=True)
    key: Mapped[Txt] = mapped_column(primary_key=True)
    minimum: Mapped[int]
