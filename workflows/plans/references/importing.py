"""Stores and withdraws the versions of a reference tree, and reads its JSON format.

A reference tree is the outline of goals in a national or regional plan. Provincial plans link their projects to its
nodes.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import re
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Final

import orjson
from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.references.models import WITHDRAWAL_PREFIX, TreeNode, TreeVersion
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.trees import all_versions

MAX_FILE_BYTES: Final = 20_000_000
MAX_NODES: Final = 20_000
TREE_CODE: Final = re.compile(r"[a-z][a-z0-9_-]{0,39}")
_MAX_ID_LENGTH: Final = 100


class TreeRefused(DomainError):
    """Expected a tree of codes as nested JSON, but got something else; nothing was imported."""

    code = "tree_refused"
    user_message = N_("This file is not a valid code hierarchy. Correct it, and import it again.")


@dataclass(frozen=True, slots=True)
class ImportedReferenceNode:
    """A tree node as it is read from a file."""

    code: str
    parent: str | None
    name: str
    kpi: str
    # Whether a plan may link to the node.
    selectable: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class TreeHeading:
    """The metadata of a tree."""

    code: str
    title: str
    from_year: int
    source: str
    area: str = NATION


@dataclass(frozen=True, slots=True)
class TreeImportResult:
    """The result of an import. `dropped` lists the codes that only the previous version has."""

    is_new: bool
    nodes: int
    dropped: Sequence[str]
    version_id: int | None = None  # set if a new version was stored


def read_nodes(file: bytes) -> list[ImportedReferenceNode]:
    """Return the nodes of a file, parents before their children.

    Raises:
        TreeRefused: The file is not a valid tree. The message says where the fault is.
    """
    if len(file) > MAX_FILE_BYTES:
        raise TreeRefused(f"Expected at most {MAX_FILE_BYTES} bytes, but the file has more.")
    try:
        parsed = orjson.loads(file.removeprefix(b"\xef\xbb\xbf"))
    except orjson.JSONDecodeError as error:
        raise TreeRefused(f"Expected JSON in UTF-8, but line {error.lineno} is invalid: {error.msg}.") from error
    nodes: dict[str, ImportedReferenceNode] = {}
    roots = parsed if isinstance(parsed, list) else [parsed]
    stack: list[tuple[object, str | None]] = [(root, None) for root in reversed(roots)]
    while stack:
        node, children = _parse_node(*stack.pop())
        if node.code in nodes:
            raise TreeRefused(f"Expected each id once, but {node.code!r} appears twice.")
        nodes[node.code] = node
        stack += [(child, node.code) for child in reversed(children)]
    _ensure_size(len(nodes))
    return list(nodes.values())


def import_tree(
    session: Session, heading: TreeHeading, nodes: Sequence[ImportedReferenceNode], *, now: dt.datetime
) -> TreeImportResult:
    """Store a new version of a tree, unless it is identical to the current version.

    Raises:
        TreeRefused: The code, title or source is invalid, or the area is not a region.
        UnknownUnit: There is no such area.
    """
    check_heading(session, heading)
    _ensure_size(len(nodes))
    current = current_version(session, heading)
    if is_stored_as(current, heading, nodes):
        return TreeImportResult(is_new=False, nodes=len(nodes), dropped=())
    dropped = sorted(nodes_of(session, current).keys() - {node.code for node in nodes})
    version = TreeVersion(**_version_columns(heading, nodes), imported_at=now)
    session.add(version)
    session.flush()
    rows = [{**asdict(node), "tree_id": version.id, "position": position} for position, node in enumerate(nodes)]
    session.connection().execute(insert(TreeNode), rows)
    return TreeImportResult(is_new=True, nodes=len(nodes), dropped=dropped, version_id=version.id)


def withdraw_version(session: Session, version: TreeVersion, *, now: dt.datetime) -> None:
    """Record that a version no longer applies.

    The withdrawal row starts in `MAXYEAR`, so that it never applies to a plan itself.
    """
    copied_columns = {name: getattr(version, name) for name in ("code", "title", "area", "source")}
    session.add(
        TreeVersion(**copied_columns, from_year=dt.MAXYEAR, sha256=f"{WITHDRAWAL_PREFIX}{version.id}", imported_at=now)
    )


def current_version(session: Session, heading: TreeHeading, *, excluded_id: int | None = None) -> TreeVersion | None:
    """Return the imported or built-in version that an import with this heading replaces."""
    built_in = [tree.version for tree in shipped_trees().values() if heading.from_year <= tree.last_year]
    versions = [*built_in, *(version for version in all_versions(session) if version.id != excluded_id)]
    same_tree = (
        version for version in reversed(versions) if (version.code, version.area) == (heading.code, heading.area)
    )
    return next((version for version in same_tree if version.from_year <= heading.from_year), None)


def nodes_of(session: Session, version: TreeVersion | None) -> dict[str, ImportedReferenceNode]:
    """Return the nodes of an imported or built-in version by their codes."""
    if version is None:
        return {}
    shipped = shipped_trees().get(version.code)
    stored = select(TreeNode).filter_by(tree_id=version.id).order_by(TreeNode.position)
    rows = shipped.nodes.values() if shipped and shipped.version is version else session.scalars(stored)
    return {row.code: ImportedReferenceNode(row.code, row.parent, row.name, row.kpi, row.selectable) for row in rows}


def is_stored_as(version: TreeVersion | None, heading: TreeHeading, nodes: Sequence[ImportedReferenceNode]) -> bool:
    """Return whether a version has exactly this heading and these nodes."""
    return version is not None and all(
        getattr(version, key) == expected for key, expected in _version_columns(heading, nodes).items()
    )


def _version_columns(heading: TreeHeading, nodes: Sequence[ImportedReferenceNode]) -> dict[str, object]:
    return {**asdict(heading), "sha256": hashlib.sha256(orjson.dumps(nodes)).hexdigest()}


def _ensure_size(count: int) -> None:
    if not 0 < count <= MAX_NODES:
        raise TreeRefused(f"Expected from 1 to {MAX_NODES} nodes, but got {count}.")


def check_heading(session: Session, heading: TreeHeading) -> None:
    """Raise `TreeRefused` or `UnknownUnit` if a tree cannot have this heading."""
    if not TREE_CODE.fullmatch(heading.code):
        raise TreeRefused(f"Expected a code of lowercase letters, digits, - and _, but got {heading.code!a}.")
    if not all(text.strip() and text.isprintable() for text in (heading.title, heading.source, heading.area)):
        raise TreeRefused("Expected a title, a source and an area of one line each, but one of them is invalid.")
    if heading.area != NATION and get_unit(session, heading.area).kind != UnitKind.REGION:
        raise TreeRefused(f"Expected a region, but {heading.area} is not one.")


def _parse_node(raw_node: object, parent: str | None) -> tuple[ImportedReferenceNode, list[object]]:
    """Validate one JSON object and return its node with its unparsed children."""
    where = "at the top" if parent is None else f"below {parent!r}"
    if not isinstance(raw_node, dict):
        raise TreeRefused(f"Expected objects {where}, but got a {type(raw_node).__name__}.")
    code = _clean_text(raw_node.get("id"))
    name = _clean_text(raw_node.get("name"))
    if not code or not name or len(code) > _MAX_ID_LENGTH:
        raise TreeRefused(
            f"Expected an id of at most {_MAX_ID_LENGTH} characters and a name in each node {where}, but one is "
            "missing or invalid."
        )
    children = raw_node.get("children") or []
    selectable = raw_node.get("selectable", True)
    if not isinstance(children, list) or not isinstance(selectable, bool):
        raise TreeRefused(
            f"Expected a list of children, and true or false as selectable, but got something else in {code!r}."
        )
    return ImportedReferenceNode(code, parent, name, _clean_text(raw_node.get("kpi")), selectable), children


def _clean_text(raw_value: object) -> str:
    """Return a JSON string or integer as one line of printable text, and anything else as ""."""
    text = str(raw_value) if isinstance(raw_value, str | int) and not isinstance(raw_value, bool) else ""
    return "".join(character for character in " ".join(text.split()) if character.isprintable())
