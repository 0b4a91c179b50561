"""The names of national and regional plans and their goals, for printing outside a transaction.

Each such plan is a reference tree, whose nodes are its goals.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.trees import KnownNode, Trees


@dataclass(frozen=True, slots=True)
class ReferenceNames:
    """Titles by tree and nodes by tree and code. The shipped trees supply what is missing."""

    titles: Mapping[str, str] = field(default_factory=dict)
    nodes: Mapping[tuple[str, str], KnownNode] = field(default_factory=dict)

    @classmethod
    def of(cls, trees: Trees) -> ReferenceNames:
        """Copy the names from the trees that apply to a plan."""
        return cls({code: version.title for code, version in trees.versions.items()}, trees.nodes)

    def title(self, tree: str) -> str:
        """Return a tree's title, or its code if it is unknown."""
        shipped = shipped_trees().get(tree)
        return self.titles.get(tree) or (shipped.version.title if shipped else tree)

    def name(self, tree: str, node: str) -> str:
        """Return a node's name for a link that did not store it."""
        if known := self.nodes.get((tree, node)):
            return known.linked_name("")
        shipped = shipped_trees().get(tree)
        return shipped.nodes[node].name if shipped and node in shipped.nodes else ""
