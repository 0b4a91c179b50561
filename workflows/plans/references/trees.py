"""The trees that hold for a plan, and their nodes; one that a newer version has dropped stays readable."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from sqlalchemy import bindparam, func, or_, select
from sqlalchemy.orm import Session

from workflows.organization.geography import NATION, areas_or_nation
from workflows.plans.references.models import WITHDRAWS, TreeNode, TreeVersion
from workflows.plans.references.shipped import shipped_trees

MOST_VERSIONS: Final = 1_000
MOST_FOUND: Final = 50
_AT_ONCE: Final = 500


@dataclass(frozen=True, slots=True)
class Known:
    """A node as the last version says that has it."""

    name: str
    selectable: bool
    dropped: bool
    first_name: str = ""  # in the oldest version that has the code

    def linked_name(self, chosen: str) -> str:
        """Return the name that a link means. A link that stored no name means the code's first name."""
        return chosen or self.first_name or self.name

    def is_reused(self, chosen: str) -> bool:
        """Tell whether the code now has another name than the link means, ignoring spaces."""
        return self.linked_name(chosen).replace(" ", "") != self.name.replace(" ", "")


@dataclass(frozen=True, slots=True)
class Trees:
    """The versions that hold, by their code, and those nodes that were asked for, by tree and node."""

    versions: Mapping[str, TreeVersion] = field(default_factory=dict)
    nodes: Mapping[tuple[str, str], Known] = field(default_factory=dict)

    def of_level(self, *, national: bool) -> set[str]:
        """Return the codes of the nation's trees, or of the region's."""
        return {code for code, one in self.versions.items() if (one.area == NATION) is national}


_NEWEST: Final = select(TreeVersion).order_by(TreeVersion.from_year.desc(), TreeVersion.id.desc()).limit(MOST_VERSIONS)
_NODES: Final = select(TreeNode.tree_id, TreeNode.code, TreeNode.name, TreeNode.selectable).where(
    TreeNode.tree_id.in_(bindparam("trees")), TreeNode.code.in_(bindparam("codes"))
)


def all_versions(session: Session, *, known_at: dt.datetime | None = None) -> Sequence[TreeVersion]:
    """Return the versions that were imported and not withdrawn, now or by `known_at`, the older first."""
    rows = [one for one in session.scalars(_NEWEST) if known_at is None or one.imported_at <= known_at]
    withdrawals = {one.sha256 for one in rows if one.sha256.startswith(WITHDRAWS)}
    return [one for one in reversed(rows) if withdrawals.isdisjoint((one.sha256, f"{WITHDRAWS}{one.id}"))]


def trees_for(
    session: Session, unit: str, year: int, named: Collection[tuple[str, str]], *, known_at: dt.datetime | None = None
) -> Trees:
    """Return the trees that hold for a unit in a fiscal year; with `known_at` only what was imported by then."""
    areas = {NATION, *areas_or_nation(unit)}
    known = all_versions(session, known_at=known_at)
    by_id = {one.id: one for one in known if one.area in areas and one.from_year <= year}
    imported = {one.code: one for one in by_id.values()}
    shipped = {code: one for code, one in shipped_trees().items() if one.version.from_year <= year}
    versions = {code: one.version for code, one in shipped.items() if year <= one.last_year} | imported
    codes = sorted({node for tree, node in named if tree in imported})
    rows = [
        row
        for start in range(0, len(codes), _AT_ONCE)
        for row in session.execute(_NODES, {"trees": list(by_id), "codes": codes[start : start + _AT_ONCE]})
    ]
    nodes = {
        (tree, node): Known(its.nodes[node].name, selectable=True, dropped=versions.get(tree) is not its.version)
        for tree, node in named
        if (its := shipped.get(tree)) is not None and node in its.nodes
    }
    for row in sorted(rows, key=lambda one: (by_id[one.tree_id].from_year, one.tree_id)):
        tree = by_id[row.tree_id].code
        earlier = nodes.get((tree, row.code))
        first = earlier.linked_name("") if earlier else ""
        nodes[tree, row.code] = Known(row.name, row.selectable, row.tree_id != versions[tree].id, first)
    return Trees(versions, nodes)


def choices(session: Session, version: TreeVersion, words: str = "", *, limit: int = MOST_FOUND) -> Sequence[TreeNode]:
    """Return the first nodes that can be chosen and have all words in their code or name, and one more if there is."""
    sought = words.lower().split()[:8]
    if (its := shipped_trees().get(version.code)) is not None and its.version is version:
        return [one for one in its.nodes.values() if all(word in f"{one.code} {one.name}" for word in sought)]
    wanted = select(TreeNode).where(TreeNode.tree_id == version.id, TreeNode.selectable)
    for word in sought:
        has = (func.lower(column).contains(word, autoescape=True) for column in (TreeNode.code, TreeNode.name))
        wanted = wanted.where(or_(*has))
    return session.scalars(wanted.order_by(TreeNode.position).limit(limit + 1)).all()
