"""The tables of reference trees, which outline the goals of national and regional plans.

Each import adds a version, and triggers make the tables append-only.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt

WITHDRAWAL_PREFIX: Final = "withdraws:"
"""Rows cannot be deleted, so an undo adds a row whose `sha256` is this prefix and the id of the withdrawn version."""


class TreeVersion(Base):
    """A version of a tree that applies from a fiscal year on. An installation has a few dozen."""

    __tablename__ = "reference_tree"

    id: Mapped[Key]
    code: Mapped[Txt]  # alignments refer to the tree by this code, which all its versions share
    title: Mapped[Txt]
    area: Mapped[Txt]  # the nation, or the region to whose plans the tree applies
    from_year: Mapped[int]  # Common Era
    source: Mapped[Txt]
    sha256: Mapped[Txt]  # the hash of the version's nodes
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
