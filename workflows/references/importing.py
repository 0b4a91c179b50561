"""A tree of codes comes in as nested JSON: `id`, `name`, and where there are any `children`, `kpi`, `selectable`."""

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

from workflows.errors import DomainError
from workflows.organization.geography import NATION
from workflows.organization.roles import UnitKind
from workflows.organization.units import get_unit
from workflows.references.models import TreeNode, TreeVersion

LARGEST: Final = 20_000_000
MOST_NODES: Final = 20_000
_CODE: Final = re.compile(r"[a-z][a-z0-9_-]{0,39}")
_LONGEST_ID: Final = 100


class TreeRefused(DomainError):
    """Expected a tree of codes as nested JSON, but got something else; nothing was imported."""

    code = "tree_refused"


@dataclass(frozen=True, slots=True)
class Node:
    """A node as a file has it."""

    code: str
    parent: str | None
    name: str
    kpi: str
    selectable: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class Heading:
    """What is said of a tree beside its nodes."""

    code: str
    title: str
    from_year: int
    source: str
    area: str = NATION


@dataclass(frozen=True, slots=True)
class Imported:
    """What an import has come to; `dropped` are the nodes that only the version before has."""

    is_new: bool
    nodes: int
    dropped: Sequence[str]


def read_nodes(file: bytes) -> list[Node]:
    """Return the nodes of a file, parents before their children.

    Raises:
        TreeRefused: It is no such tree; the message says where.
    """
    if len(file) > LARGEST:
        raise TreeRefused(f"Expected at most {LARGEST} bytes, but the file has more.")
    try:
        said = orjson.loads(file.removeprefix(b"\xef\xbb\xbf"))
    except orjson.JSONDecodeError as error:
        raise TreeRefused(f"Expected JSON in UTF-8, but line {error.lineno} is none: {error.msg}.") from error
    nodes: dict[str, Node] = {}
    tops = said if isinstance(said, list) else [said]
    waiting: list[tuple[object, str | None]] = [(one, None) for one in reversed(tops)]
    while waiting:
        node, children = _node(*waiting.pop())
        if node.code in nodes:
            raise TreeRefused(f"Expected each id once, but {node.code!r} stands twice.")
        nodes[node.code] = node
        waiting += [(child, node.code) for child in reversed(children)]
    if not 0 < len(nodes) <= MOST_NODES:
        raise TreeRefused(f"Expected from 1 to {MOST_NODES} nodes, but got {len(nodes)}.")
    return list(nodes.values())


def import_tree(session: Session, heading: Heading, nodes: Sequence[Node], *, now: dt.datetime) -> Imported:
    """Keep a new version of a tree; the one that holds already is not kept twice.

    Raises:
        TreeRefused: Its code, title or source cannot stand, or its area is no region.
        UnknownUnit: There is no such area.
    """
    _ensure_heading(session, heading)
    earlier = select(TreeVersion).where(TreeVersion.code == heading.code, TreeVersion.area == heading.area)
    earlier = earlier.where(TreeVersion.from_year <= heading.from_year)
    last = session.scalar(earlier.order_by(TreeVersion.from_year.desc(), TreeVersion.id.desc()).limit(1))
    said = {**asdict(heading), "sha256": hashlib.sha256(orjson.dumps(nodes)).hexdigest()}
    if last is not None and all(getattr(last, name) == value for name, value in said.items()):
        return Imported(is_new=False, nodes=len(nodes), dropped=())
    before = set(session.scalars(select(TreeNode.code).where(TreeNode.tree_id == last.id))) if last else set()
    version = TreeVersion(**said, imported_at=now)
    session.add(version)
    session.flush()
    rows = [{**asdict(node), "tree_id": version.id, "position": place} for place, node in enumerate(nodes)]
    session.connection().execute(insert(TreeNode), rows)
    return Imported(is_new=True, nodes=len(nodes), dropped=sorted(before - {node.code for node in nodes}))


def _ensure_heading(session: Session, heading: Heading) -> None:
    if not _CODE.fullmatch(heading.code):
        raise TreeRefused(f"Expected a code of small letters, digits, - and _, but got {heading.code!a}.")
    if not all(text.strip() and text.isprintable() for text in (heading.title, heading.source, heading.area)):
        raise TreeRefused("Expected a title, a source and an area of one line each, but one of them is none.")
    if heading.area != NATION and get_unit(session, heading.area).kind != UnitKind.REGION:
        raise TreeRefused(f"Expected a region, but {heading.area} is none.")


def _node(said: object, parent: str | None) -> tuple[Node, list[object]]:
    where = "at the top" if parent is None else f"below {parent!r}"
    if not isinstance(said, dict):
        raise TreeRefused(f"Expected objects {where}, but got a {type(said).__name__}.")
    code, name = _text(said.get("id")), _text(said.get("name"))
    if not code or not name or len(code) > _LONGEST_ID:
        raise TreeRefused(f"Expected an id of at most {_LONGEST_ID} signs and a name in each node {where}, but not so.")
    children, selectable = said.get("children") or [], said.get("selectable", True)
    if not isinstance(children, list) or not isinstance(selectable, bool):
        raise TreeRefused(f"Expected a list of children, and true or false as selectable, but not so in {code!r}.")
    return Node(code, parent, name, _text(said.get("kpi")), selectable), children


def _text(said: object) -> str:
    text = str(said) if isinstance(said, str | int) and not isinstance(said, bool) else ""
    return "".join(sign for sign in " ".join(text.split()) if sign.isprintable())
