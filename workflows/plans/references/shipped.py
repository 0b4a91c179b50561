"""The built-in top level of the reference trees, which outline the goals of national plans.

Each applies for fixed years, or until an office imports a tree with the same code.
"""

from __future__ import annotations

import csv
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.plans.references.models import TreeNode, TreeVersion


@dataclass(frozen=True, slots=True)
class ShippedTree:
    """A built-in tree, which is read from CSV files and is not stored in the database."""

    version: TreeVersion
    last_year: int
    nodes: Mapping[str, TreeNode]


@cache
def shipped_trees() -> Mapping[str, ShippedTree]:
    """Return the built-in trees by code."""
    nodes = _read_csv("shipped_nodes.csv")
    trees = {}
    for row in _read_csv("shipped_trees.csv"):
        first_year, last_year = (to_common_year(int(row[column])) for column in ("first", "last"))
        version = TreeVersion(
            code=row["tree"], title=row["title"], area=NATION, from_year=first_year, source=row["source"]
        )
        node_rows = (node for node in nodes if node["tree"] == version.code)
        nodes_by_code = {
            node["code"]: TreeNode(code=node["code"], name=node["name"], kpi="", selectable=True) for node in node_rows
        }
        trees[version.code] = ShippedTree(version, last_year, nodes_by_code)
    return trees


def _read_csv(name: str) -> list[dict[str, str]]:
    return list(csv.DictReader(Path(__file__).with_name(name).read_text("utf-8").splitlines()))
