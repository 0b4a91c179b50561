"""Decides which goals of national and regional plans a project serves, and names the goals that the index stores.

Each such plan is a reference tree, whose nodes are its goals.

In each tree, a project without links of its own takes those of its development issues. Goals are not added up to their
parents.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

import orjson
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import YEARS
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.trees import trees_for


class Goal(NamedTuple):
    """A node of a reference tree. Older links did not store its name."""

    tree: str
    node: str
    name: str = ""


def goals_of(content: Content, project: Item[Project]) -> list[Goal]:
    """Return a project's goals. In each tree, they are those of the project, its parts and set, or else its issues."""
    own = [link for item in content.with_parts_and_set(project) for link in item.body.alignments]
    own_trees = {link.tree for link in own}
    of_issues = (link for uid in issue_ids_of(content, project) for link in content.items[uid].body.alignments)
    links = (*own, *(link for link in of_issues if link.tree not in own_trees))
    return sorted({(link.tree, link.node): Goal(link.tree, link.node, link.name) for link in links}.values())


def encode_goals(goals: Iterable[Goal]) -> str:
    """Return goals as `SealedProject.goals` stores them."""
    return orjson.dumps([tuple(goal) for goal in goals]).decode()


def decode_goals(stored: str) -> list[Goal]:
    """Return the goals in `SealedProject.goals`."""
    return [Goal(*goal) for goal in orjson.loads(stored)]


def goal_marker(tree: str, node: str) -> str:
    """Return a text that occurs in stored goals only if they include this node, under any name."""
    return orjson.dumps([tree, node]).decode().removesuffix("]") + ","


class GoalNames:
    """The titles of the trees and the labels of the goals that some units' projects serve."""

    def __init__(self, session: Session, goals_by_unit: Mapping[str, Collection[Goal]]) -> None:
        regions: defaultdict[Sequence[str], list[str]] = defaultdict(list)
        for unit in (NATION, *goals_by_unit):
            regions[areas_or_nation(unit)[:2]].append(unit)
        keys = {(goal.tree, goal.node) for goals in goals_by_unit.values() for goal in goals}
        self._names: dict[str, ReferenceNames] = {}
        for units in regions.values():
            self._names |= dict.fromkeys(units, ReferenceNames.of(trees_for(session, units[0], YEARS[-1], keys)))
        self.national = {
            tree: self._names[NATION].title(tree) for tree in (*shipped_trees(), *self._names[NATION].titles)
        }
        """The titles of the national trees by code."""
        other_titles: defaultdict[str, set[str]] = defaultdict(set)
        for unit, goals in goals_by_unit.items():
            for tree in {goal.tree for goal in goals} - self.national.keys():
                other_titles[tree].add(self._names[unit].title(tree))
        self.titles = self.national | {tree: " / ".join(sorted(other_titles[tree])) for tree in sorted(other_titles)}
        """Those titles, followed by the titles of the other trees in use. Regions' trees can share a code."""

    def name(self, goal: Goal, unit: str = NATION) -> str:
        """Return the name that a goal had when it was linked."""
        return goal.name or self._names[unit].name(goal.tree, goal.node)
