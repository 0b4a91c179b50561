"""The text of a chapter in a form: as JSON for the editor, and as lines with simple marks for a plain field."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from functools import lru_cache
from itertools import groupby
from typing import Final

import orjson

from engine import mended
from workflows.content.codec import checked, clean, dumps, plain, read
from workflows.content.diff.word_diff import redline
from workflows.content.errors import ContentRefused
from workflows.content.kinds import Section
from workflows.content.values import Block, BlockKind, Run

_BEGINS: Final = {BlockKind.HEADING: "# ", BlockKind.BULLET: "- ", BlockKind.NUMBERED: "+ "}
_BOLD, _ITALIC = "**", "__"
_MARKED: Final = re.compile(r"\*\*([^*]+)\*\*|__([^_]+)__")


def as_json(blocks: Iterable[Block]) -> str:
    """Return paragraphs as the editor gets them."""
    return dumps(plain(tuple(blocks)))


def from_json(text: str) -> list[Block]:
    """Return the tidied paragraphs that the editor has sent.

    Raises:
        ContentRefused: They are not of the schema of a chapter.
    """
    try:
        said = orjson.loads(text)
    except orjson.JSONDecodeError as error:
        raise ContentRefused("Expected paragraphs as JSON, but got another text.", field="blocks") from error
    return tidied(checked(read(Section, {"blocks": said})).blocks)


def tidied(blocks: Iterable[Block]) -> list[Block]:
    """Return paragraphs written as they look, each look in one run."""
    return [replace(block, runs=tuple(_joined(block.runs))) for block in blocks]


def as_lines(blocks: Iterable[Block]) -> str:
    """Return a paragraph a line."""
    return "\n".join(map(_line, blocks))


def from_lines(text: str, base: Sequence[Block]) -> list[Block]:
    """Return the paragraphs of a plain field that began with `base`; those that stay or change keep their ids."""
    lines = clean(text).rstrip().split("\n") if text.strip() else []
    known = hashlib.sha256(" ".join(one.id for one in base).encode()).hexdigest()
    blocks: list[Block] = []
    for tag, start, end, first, last in SequenceMatcher(None, [*map(_line, base)], lines).get_opcodes():
        if tag == "equal":
            blocks += base[start:end]
            continue
        ids = (one.id for one in base[start:end])
        for at, line in enumerate(lines[first:last], first):
            if line.strip():
                new = hashlib.sha256(f"{known} {at} {line}".encode()).hexdigest()[:12]  # sent twice, it is there once
                blocks.append(_block(next(ids, new), line))
    return tidied(blocks)


def differences(version: Block | str, other: Block | str | None) -> list[tuple[str, bool]]:
    """Return a version in pieces, each with whether its words differ from the other."""
    own, others = (_line(one) if isinstance(one, Block) else one or "" for one in (version, other))
    return _compared(own, others)[0] if own <= others else _compared(others, own)[1]


_compared: Final = lru_cache(maxsize=1)(redline)  # a page shows both sides of one comparison in turn


def _joined(runs: Iterable[Run]) -> Iterator[Run]:
    for look, same in groupby((one for one in runs if one.text or one.footnote), lambda one: replace(one, text="")):
        if look.footnote:
            yield from same
        elif text := mended("".join(one.text for one in same)):
            yield replace(look, text=text)


def _line(block: Block) -> str:
    marked = (f"{_BOLD * o.bold}{_ITALIC * o.italic}{o.text}{_ITALIC * o.italic}{_BOLD * o.bold}" for o in block.runs)
    return _BEGINS.get(block.kind, "") + "".join(marked).replace("\n", " ")


def _block(block_id: str, line: str) -> Block:
    kind = next((kind for kind, mark in _BEGINS.items() if line.startswith(mark)), BlockKind.PARAGRAPH)
    return Block(id=block_id, kind=kind, runs=tuple(_runs(line.removeprefix(_BEGINS.get(kind, "")), Run())))


def _runs(text: str, look: Run) -> Iterator[Run]:
    at = 0
    for found in _MARKED.finditer(text):
        yield replace(look, text=text[at : found.start()])
        yield from _runs(found[1] or found[2], replace(look, bold=True) if found[1] else replace(look, italic=True))
        at = found.end()
    yield replace(look, text=text[at:])
