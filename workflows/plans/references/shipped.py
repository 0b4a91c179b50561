"""The top level of the national trees, as dated tables that hold until an office imports a tree of the same code."""

from __future__ import annotations

import csv
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from workflows.core.fiscal_years import to_common_year
from workflows.organization.geography import NATION
from workflows.plans.references.models import TreeNode, TreeVersion


@dataclass(frozen=True, slots=True)
class Shipped:
    """A tree that is in no database."""

    version: TreeVersion
    last_year: int
    nodes: Mapping[str, TreeNode]


@cache
def shipped_trees() -> Mapping[str, Shipped]:
    """Return them by their codes."""
    nodes, trees = _rows("shipped_nodes.csv"), {}
    for row in _rows("shipped_trees.csv"):
        first, last = (to_common_year(int(row[end])) for end in ("first", "last"))
        version = TreeVersion(code=row["tree"], title=row["title"], area=NATION, from_year=first, source=row["source"])
        own = (one for one in nodes if one["tree"] == version.code)
        its = {one["code"]: TreeNode(code=one["code"], name=one["name"], kpi="", selectable=True) for one in own}
        trees[version.code] = Shipped(version, last, its)
    return trees


def _rows(name: str) -> list[dict[str, str]]:
    return list(csv.DictReader(Path(__file__).with_name(name).read_text("utf-8").splitlines()))
