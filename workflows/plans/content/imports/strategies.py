"""Reads the national strategies (ยุทธศาสตร์ชาติ) that a cell of a project list names.

A cell holds numbers (`2, 5`, `ด้านที่ ๒`, `1-3`), names or distinctive parts of names. It replaces the project's
strategies, and an empty cell keeps them. If an entry is unknown, or its number and name disagree, the preview names it
and the row is imported without that cell.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from difflib import get_close_matches
from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.plans.content.objects.tree import PlanFrame
from saanphaen.workflows.plans.content.objects.values import Alignment
from saanphaen.workflows.plans.references.models import TreeNode
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.trees import search_nodes, trees_for

STRATEGY_TREE: Final = "strategy"
_MAX_NODES: Final = 500
_MAX_TEXT: Final = 2_000
_MIN_PART: Final = 6
"""A part of a name must have this many characters."""
_MIN_SIMILARITY: Final = 0.85
# Finds the words around the number or name of a strategy: `ยุทธศาสตร์ชาติ` (national strategy), `ระยะ 20 ปี` (20-year),
# `พ.ศ. 2561-2580` (its years) or `สอดคล้องกับ` (in line with).
_TITLE: Final = re.compile(
    r"ยุทธ(?:ศาสตร์|ฯ|์)? ?(?:ชาติ)?|ยศ\.? ?(?:ชาติ)?|(?:national )?strateg(?:y|ies)|(?:ระยะ ?)?20 ?ปี"
    r"|(?:พ\.? ?ศ\.? ?)?25\d\d ?[-–] ?(?:25)?\d\d|สอดคล้อง(?:กับ)?"
)
_RANGE: Final = re.compile(r"(?<![\d.])([1-9]) ?(?:[-–]|ถึง) ?([1-9])(?![\d.])")
_ENTRY: Final = re.compile(
    r"(?P<word>(?:ด้าน|ข้อ)? ?ที่ ?|(?:ด้าน|ข้อ) ?)?(?P<number>\d+(?:\.\d+)*)?"
    r"(?P<rest>(?:(?!(?:ด้าน|ข้อ)? ?(?:ที่)? ?\d)[^,;/&+|])*)"
)
"""Matches a number, the text up to the next number or separator, or both."""
_FILLER: Final = re.compile(r"^(?:และ|and|[-–—•*.:()\[\]])+|(?:และ|and|[-–—•*.:()\[\]])+$")
_NONE: Final = re.compile("ไม่มี|ไม่ระบุ|n/?a|none|[-–—]*")


class StrategyMatch(NamedTuple):
    """The strategies in a cell, and the parts of its text that name none."""

    links: list[Alignment]
    unmatched: list[str]


def load_strategies(session: Session, frame: PlanFrame) -> Sequence[TreeNode]:
    """Return the national strategies to which a plan's projects can link."""
    version = trees_for(session, frame.unit, frame.fiscal_year, ()).versions.get(STRATEGY_TREE)
    return search_nodes(session, version, limit=_MAX_NODES) if version else ()


class StrategyMatcher:
    """Matches numbers and names to the nodes of the strategies' tree, by default the built-in one."""

    def __init__(self, nodes: Sequence[TreeNode] | None = None) -> None:
        nodes = list(shipped_trees()[STRATEGY_TREE].nodes.values()) if nodes is None else nodes
        self._by_code = {fold(node.code): node for node in nodes}
        self._by_number = {re.sub(r"^\D+", "", fold(node.code)).lstrip("0"): node for node in nodes}
        self._by_name = {key: node for node in nodes if (key := _name_key(node.name))}
        names = "|".join(map(re.escape, sorted(self._by_name, key=len, reverse=True))) or "(?!)"
        self._name_breaks = re.compile(f"({names})|ด้าน")

    def match(self, text: str) -> StrategyMatch:
        """Read a cell such as "2", "ด้านที่ ๒, ๕" or "ด้านความมั่นคง". A number and its name must agree."""
        if len(text) > _MAX_TEXT:
            return StrategyMatch([], [text[:50]])
        text = " ".join(fold(text).split())
        if _NONE.fullmatch(text):
            return StrategyMatch([], [])
        found: Sequence[TreeNode | str] = [self._by_code[text]] if text in self._by_code else self._read(text) or [text]
        nodes = {node.code: node for node in found if not isinstance(node, str)}
        return StrategyMatch(
            [Alignment(tree=STRATEGY_TREE, node=code, name=node.name) for code, node in nodes.items()],
            [entry for entry in found if isinstance(entry, str)],
        )

    def _read(self, text: str) -> list[TreeNode | str]:
        """Return a node for each entry of a cell, or else the entry's text."""
        text = _RANGE.sub(_expand_range, _TITLE.sub(" ", text))
        found: list[TreeNode | str] = []
        for entry in _ENTRY.finditer(text):
            named = list(self._named(entry["rest"]))
            if number := entry["number"]:
                numbered = self._by_number.get(number.removesuffix(".0").lstrip("0"))
                # "1. … 2. …" numbers the entries of the cell, and "ด้านที่ 1 และด้าน…" begins a second entry.
                is_list_number = named and not entry["word"] and number == str(len(found) + 1)
                if not named or entry["rest"].lstrip().startswith("และ"):
                    named.insert(0, numbered or number)
                elif named[0] is not numbered and not is_list_number:
                    named[0] = None
            found += [entry[0].strip()] if None in named else filter(None, named)
        return found

    def _named(self, text: str) -> Iterator[TreeNode | str | None]:
        """Yield the node of each name in a text, or None for words that are no name."""
        for piece in self._name_breaks.split(text.replace(" ", "")):
            if key := _name_key(piece or ""):
                names = [name for name in self._by_name if key == name or (len(key) >= _MIN_PART and key in name)]
                names = [key] if key in names else names or get_close_matches(key, self._by_name, 2, _MIN_SIMILARITY)
                yield self._by_name[names[0]] if len(names) == 1 else None


def _name_key(name: str) -> str:
    """Return a name without spaces and without the words that writers put before it or leave out."""
    key = _FILLER.sub("", _TITLE.sub("", fold(name)).replace(" ", ""))
    return re.sub("^(?:ด้าน)?(?:การ|ความ)?", "", key)


def _expand_range(numbers: re.Match[str]) -> str:
    first, last = int(numbers[1]), int(numbers[2])
    return ",".join(map(str, range(first, last + 1))) if first < last else f"{first}.{last}"
