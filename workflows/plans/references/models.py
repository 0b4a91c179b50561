"""The tables of code trees (reference_*): each import is a version of its own; append-only by trigger."""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt

WITHDRAWS: Final = "withdraws:"
"""Rows cannot be deleted, so an undo adds a row whose `sha256` is this prefix and the id of the withdrawn version."""


class TreeVersion(Base):
    """One tree as it holds from a fiscal year on; an installation has some dozens."""

    __tablename__ = "reference_tree"

    id: Mapped[Key]
    code: Mapped[Txt]  # what alignments call it, in all its versions
    title: Mapped[Txt]
    area: Mapped[Txt]  # the nation, or the region whose plans serve it
    from_year: Mapped[int]  # of the common era
    source: Mapped[Txt]
    sha256: Mapped[Txt]  # of its nodes
    imported_at: Mapped[Moment]


class TreeNode(Base):
    """One node of one version."""

    __tablename__ = "reference_node"

    tree_id: Mapped[Ref] = mapped_column(ForeignKey("reference_tree.id"), primary_key=True)
    code: Mapped[Txt] = mapped_column(primary_key=True)
    parent: Mapped[Txt | None]
    position: Mapped[int]  # in the whole tree, parents before their children
    name: Mapped[Txt]
    kpi: Mapped[Txt]
    selectable: Mapped[bool]
