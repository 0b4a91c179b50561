"""Writes blocks as lines with simple marks, and reads them back, for browsers that cannot run the editor."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from typing import Any, Final

from workflows.core.richtext.blocks import TEXT_KINDS, Block, BlockKind, Row, Run
from workflows.core.richtext.ordering import merged_order
from workflows.core.richtext.walk import once_per_row

_SIGNS: Final = {BlockKind.HEADING: "#", BlockKind.BULLET: "-", BlockKind.NUMBERED: "+"}
_KINDS: Final = {sign: kind for kind, sign in _SIGNS.items()}
_PREFIX: Final = re.compile(r"([#+-])\1{0,8} ")
_MARKED: Final = re.compile(r"\*\*([^*]+)\*\*|__([^_]+)__")
_FORMATS: Final = {"u": "underline", "sup": "superscript", "sub": "subscript"}
_TAG: Final = re.compile(r"\[\[(/?(?:u|sup|sub|note)|/link|link \S+?)\]\]")
_BREAK: Final = "[[br]]"


def as_lines(blocks: Iterable[Block]) -> str:
    """Return one line for each block. A table, figure or section break is a placeholder with its caption."""
    return "\n".join(map(_line, blocks))


def describe(block: Block) -> list[str]:
    """Return everything in a block as lines for a person to read, one for each table row."""
    if block.kind in TEXT_KINDS:
        return [_line(block)]
    lines = [block.caption]
    if block.table:
        lines += map(_row_line, block.table.rows)
    elif image := block.image:
        lines.append(f"[[image {image.sha256[:8]} {image.width}%]] {image.alt}".strip())
    elif live := block.live:
        lines.append(f"[[{' '.join((live.query, live.view, *(one.value for one in live.parameters)))}]]")
    else:
        lines.append("[[landscape]]" if block.landscape else "[[portrait]]")
    return [line for line in (*lines, block.source) if line]


def read_lines(lines: Sequence[str], base: Sequence[Block]) -> list[Block]:
    """Return the blocks of edited lines. A block that has a placeholder is kept even if that line is missing."""
    objects = {_placeholder(one): one for one in base if one.kind not in TEXT_KINDS}
    known = hashlib.sha256(" ".join(one.id for one in base).encode()).hexdigest()
    latest = {(one.kind, one.level): one for one in reversed(base)}
    blocks: dict[str, Block] = {}
    for tag, start, end, first, last in SequenceMatcher(None, [*map(_line, base)], lines).get_opcodes():
        if tag == "equal":
            blocks.update((one.id, one) for one in base[start:end])
            latest.update(((one.kind, one.level), one) for one in base[start:end])
            continue
        replaced = (one for one in base[start:end] if one.kind in TEXT_KINDS)
        for at, line in enumerate(lines[first:last], first):
            head, bracket, caption = line.strip().partition("]]")
            if found := objects.get(head + bracket):
                is_break = found.kind is BlockKind.SECTION_BREAK
                blocks[found.id] = found if is_break else replace(found, caption=caption.strip().replace(_BREAK, "\n"))
            elif line.strip():
                new = hashlib.sha256(f"{known} {at} {line}".encode()).hexdigest()[:12]  # the same if sent twice
                block = _block(line, next(replaced, Block(id=new)), latest)
                blocks[block.id] = latest[block.kind, block.level] = block
    kept = {one.id: one for one in objects.values()} | blocks
    return [kept[one] for one in merged_order((), [one.id for one in base if one.id in kept], [*blocks])]


@once_per_row
def _row_line(row: Row) -> str:
    return " | ".join(" ".join(line for block in cell.blocks for line in describe(block)) for cell in row.cells)


def _placeholder(block: Block) -> str:
    return f"[[{block.kind} {block.id}]]"


def _line(block: Block) -> str:
    if block.kind not in TEXT_KINDS:
        return f"{_placeholder(block)} {block.caption}".strip().replace("\n", _BREAK)
    prefix = f"{_SIGNS[block.kind] * (block.level + 1)} " if block.kind in _SIGNS else ""
    return prefix + "".join(map(_marked, block.runs)).replace("\n", _BREAK)


def _marked(run: Run) -> str:
    if run.footnote:
        return f"[[note]]{run.footnote}[[/note]]"
    marks = "**" * run.bold + "__" * run.italic
    text = f"{marks}{run.text}{marks[::-1]}"
    for tag, name in _FORMATS.items():
        if getattr(run, name):
            text = f"[[{tag}]]{text}[[/{tag}]]"
    return f"[[link {run.link.replace(']', '%5D')}]]{text}[[/link]]" if run.link else text


def _block(line: str, old: Block, latest: dict[tuple[BlockKind, int], Block]) -> Block:
    """Read a line. It keeps the format of the block that it replaces, or is numbered like its neighbours."""
    kind, level = BlockKind.PARAGRAPH, 0
    if prefix := _PREFIX.match(line):
        kind, level, line = _KINDS[prefix[1]], prefix.end() - 2, line[prefix.end() :]
    if (old.kind, old.level) != (kind, level):
        like = latest.get((kind, level), Block())
        old = Block(id=old.id, kind=kind, level=level, number_format=like.number_format, pattern=like.pattern)
    return replace(old, runs=tuple(_tagged(line.replace(_BREAK, "\n"))))


def _tagged(line: str) -> Iterator[Run]:
    parts = ["", *_TAG.split(line)]
    formats: dict[str, Any] = {}
    for tag, text in zip(parts[::2], parts[1::2], strict=True):
        name, _space, url = tag.removeprefix("/").partition(" ")
        if name == "link":
            formats["link"] = url
        elif name in _FORMATS:
            formats[_FORMATS[name]] = tag == name
        yield from [Run(footnote=text)] if tag == "note" else _runs(text, Run(**formats))


def _runs(text: str, look: Run) -> Iterator[Run]:
    at = 0
    for found in _MARKED.finditer(text):
        yield replace(look, text=text[at : found.start()])
        yield from _runs(found[1] or found[2], replace(look, bold=True) if found[1] else replace(look, italic=True))
        at = found.end()
    yield replace(look, text=text[at:])
