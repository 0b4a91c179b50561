"""Reads and applies the import of a reference tree, the outline of goals in a national or regional plan.

The web page and the CLI command share this module.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Final

from sqlalchemy import select
from typing_extensions import override

from saanphaen.engine import SYSTEM, NotAuthorized, UnitOfWork
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, require_ready
from saanphaen.workflows.imports.undo import TreeRecord
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.acting_orders import lock_rows
from saanphaen.workflows.plans.references.importing import (
    ImportedReferenceNode,
    TreeHeading,
    TreeImportResult,
    import_tree,
    read_nodes,
)

_JSON: Final = re.compile(rb'(?:\xef\xbb\xbf)?\s*(?:\[\s*[\]\[{"]|\{\s*["}])')


@dataclass(frozen=True, slots=True)
class StoredTree:
    """The content of an import of a tree."""

    heading: TreeHeading
    nodes: Sequence[ImportedReferenceNode]
    findings: Sequence[ReaderFinding] = ()


class TreeReader(TableReader):
    """Reads a tree from a spreadsheet or from nested JSON."""

    kinds = (ImportKind.REFERENCES.value,)

    def __init__(self, heading: TreeHeading) -> None:
        self.heading = heading
        self.options = {"heading": asdict(heading)}

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        from saanphaen.workflows.imports.readers.kinds.goal_trees.reader import read_tree

        source = self.mask(opened, choices)
        tree = read_tree(source, choices)
        nodes = [
            ImportedReferenceNode(
                code=node.code,
                parent=node.parent.code if node.parent else None,
                name=node.name,
                kpi="; ".join(dict.fromkeys(node.kpis)),
                selectable=node.selectable,
            )
            for node in tree.lines
        ]
        content = dump(StoredTree(self.heading, nodes, tree.findings))
        return ParsedFile(content, tree.interpretation, source, rows=len(nodes))

    def read_json(self, name: str, file: bytes) -> ParsedFile | None:
        """Read a JSON file, or raise `TreeRefused`. Return None for any other format."""
        if not (name.lower().endswith(".json") or _JSON.match(file)):
            return None
        nodes = read_nodes(file)
        return ParsedFile(dump(StoredTree(self.heading, nodes)), options=self.options, rows=len(nodes))


def load_tree(content: str) -> StoredTree:
    """Return the tree in the content of an import."""
    return build(parse(content), StoredTree)


def lock_trees(uow: UnitOfWork) -> None:
    """Require an administrator or the operator, and wait for any other change of a tree."""
    if uow.actor is not SYSTEM and not administers(uow.actor.groups):
        raise NotAuthorized(f"Expected an administrator, but got {uow.actor.id!r}.", act="import_tree")
    # The nation's row serves as the lock for all trees.
    lock_rows(uow.session, select(Unit.code).where(Unit.code == NATION))


def apply_tree(uow: UnitOfWork, stored: StoredImport) -> TreeImportResult:
    """Store the tree as a new version, unless it is the current one, and record the outcome."""
    lock_trees(uow)
    require_ready(stored)
    tree = load_tree(stored.content)
    result = import_tree(uow.session, tree.heading, tree.nodes, now=uow.now)
    without_nodes = dump(StoredTree(tree.heading, (), tree.findings))
    outcome = {"is_new": result.is_new, "nodes": result.nodes}
    mark_applied(stored, outcome=outcome, rejected=without_nodes, now=uow.now, item_keys=[tree_key(tree.heading)])
    stored.undo = dump(TreeRecord(result.version_id))
    return result


def tree_key(heading: TreeHeading) -> str:
    """Return the key that an import shares with the imports that replace it."""
    return f"{heading.code} {heading.area} {heading.from_year}"
