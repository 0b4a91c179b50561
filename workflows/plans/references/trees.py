"""Finds the reference trees that apply to a plan, and their nodes.

A reference tree outlines the goals of a national or regional plan, and projects link to its nodes. A node stays
readable after a newer version has dropped it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from sqlalchemy import bindparam, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.plans.references.models import WITHDRAWAL_PREFIX, TreeNode, TreeVersion
from saanphaen.workflows.plans.references.shipped import shipped_trees

MAX_VERSIONS: Final = 1_000
MAX_CHOICES: Final = 50
_CODES_PER_QUERY: Final = 500


@dataclass(frozen=True, slots=True)
class KnownNode:
    """A node as it appears in the latest version that contains it."""

    name: str
    selectable: bool
    dropped: bool
    first_name: str = ""  # the name in the oldest version that has the code

    def linked_name(self, stored_name: str) -> str:
        """Return the name stored with a link, or the code's original name if the link stored none."""
        return stored_name or self.first_name or self.name

    def is_reused(self, stored_name: str) -> bool:
        """Return whether the code's current name differs from the linked name, ignoring spaces."""
        return self.linked_name(stored_name).replace(" ", "") != self.name.replace(" ", "")


@dataclass(frozen=True, slots=True)
class Trees:
    """The applicable tree versions by code, and the requested nodes by tree code and node code."""

    versions: Mapping[str, TreeVersion] = field(default_factory=dict)
    nodes: Mapping[tuple[str, str], KnownNode] = field(default_factory=dict)

    def of_level(self, *, national: bool) -> set[str]:
        """Return the codes of the nation's trees, or of the region's."""
        return {code for code, version in self.versions.items() if (version.area == NATION) is national}


_NEWEST: Final = select(TreeVersion).order_by(TreeVersion.from_year.desc(), TreeVersion.id.desc()).limit(MAX_VERSIONS)
_NODES: Final = select(TreeNode.tree_id, TreeNode.code, TreeNode.name, TreeNode.selectable).where(
    TreeNode.tree_id.in_(bindparam("trees")), TreeNode.code.in_(bindparam("codes"))
)


def all_versions(session: Session, *, known_at: dt.datetime | None = None) -> Sequence[TreeVersion]:
    """Return the versions that were imported and not withdrawn, now or by `known_at`, oldest first."""
    rows = [version for version in session.scalars(_NEWEST) if known_at is None or version.imported_at <= known_at]
    # A withdrawal is a row whose `sha256` names the withdrawn version. Both rows are omitted.
    withdrawals = {version.sha256 for version in rows if version.sha256.startswith(WITHDRAWAL_PREFIX)}
    return [
        version
        for version in reversed(rows)
        if withdrawals.isdisjoint((version.sha256, f"{WITHDRAWAL_PREFIX}{version.id}"))
    ]


def trees_for(
    session: Session,
    unit: str,
    year: int,
    node_keys: Collection[tuple[str, str]],
    *,
    known_at: dt.datetime | None = None,
) -> Trees:
    """Return the trees that apply to a unit in a fiscal year, with the requested nodes.

    With `known_at`, only the versions imported by that time count.
    """
    areas = {NATION, *areas_or_nation(unit)}
    stored_versions = all_versions(session, known_at=known_at)
    by_id = {version.id: version for version in stored_versions if version.area in areas and version.from_year <= year}
    imported = {version.code: version for version in by_id.values()}
    shipped = {code: built_in for code, built_in in shipped_trees().items() if built_in.version.from_year <= year}
    versions = {code: built_in.version for code, built_in in shipped.items() if year <= built_in.last_year} | imported
    codes = sorted({node for tree, node in node_keys if tree in imported})
    rows = [
        row
        for start in range(0, len(codes), _CODES_PER_QUERY)
        for row in session.execute(_NODES, {"trees": list(by_id), "codes": codes[start : start + _CODES_PER_QUERY]})
    ]
    nodes: dict[tuple[str, str], KnownNode] = {}
    for tree_code, node_code in node_keys:
        shipped_tree = shipped.get(tree_code)
        if shipped_tree is not None and node_code in shipped_tree.nodes:
            is_dropped = versions.get(tree_code) is not shipped_tree.version
            nodes[tree_code, node_code] = KnownNode(
                shipped_tree.nodes[node_code].name, selectable=True, dropped=is_dropped
            )
    for row in sorted(rows, key=lambda node_row: (by_id[node_row.tree_id].from_year, node_row.tree_id)):
        tree = by_id[row.tree_id].code
        earlier = nodes.get((tree, row.code))
        first_name = earlier.linked_name("") if earlier else ""
        nodes[tree, row.code] = KnownNode(row.name, row.selectable, row.tree_id != versions[tree].id, first_name)
    return Trees(versions, nodes)


def search_nodes(
    session: Session, version: TreeVersion, search_text: str = "", *, limit: int = MAX_CHOICES
) -> Sequence[TreeNode]:
    """Return the selectable nodes whose code or name contains all search words.

    An imported tree returns up to `limit` + 1 nodes, so the caller can see that there are more.
    """
    search_words = search_text.lower().split()[:8]
    if (shipped := shipped_trees().get(version.code)) is not None and shipped.version is version:
        return [
            node for node in shipped.nodes.values() if all(word in f"{node.code} {node.name}" for word in search_words)
        ]
    query = select(TreeNode).where(TreeNode.tree_id == version.id, TreeNode.selectable)
    for word in search_words:
        contains_word = (
            func.lower(column).contains(word, autoescape=True) for column in (TreeNode.code, TreeNode.name)
        )
        query = query.where(or_(*contains_word))
    return session.scalars(query.order_by(TreeNode.position).limit(limit + 1)).all()
