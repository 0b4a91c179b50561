"""Converts rich text blocks to plain lines and back, for browsers that cannot run the editor.

A line that begins with `#`, `-` or `+` is a heading, bullet or numbered item, and repeating the character deepens its
level. `**bold**`, `__italic__` and tags such as `[[u]]` format the text. A run is a piece of text in one format.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from typing import Any, Final

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block, BlockKind, Row, Run
from saanphaen.workflows.core.richtext.ordering import merged_order
from saanphaen.workflows.core.richtext.walk import once_per_row

_PREFIX_CHARACTERS: Final = {BlockKind.HEADING: "#", BlockKind.BULLET: "-", BlockKind.NUMBERED: "+"}
_KINDS: Final = {character: kind for kind, character in _PREFIX_CHARACTERS.items()}
_PREFIX: Final = re.compile(r"([#+-])\1{0,8} ")
_MARKED: Final = re.compile(r"\*\*([^*]+)\*\*|__([^_]+)__")
_FORMATS: Final = {"u": "underline", "sup": "superscript", "sub": "subscript"}
_TAG: Final = re.compile(r"\[\[(/?(?:u|sup|sub|note)|/link|link \S+?)\]\]")
_BREAK: Final = "[[br]]"


def blocks_to_lines(blocks: Iterable[Block]) -> str:
    """Return one line for each block. A table, figure or section break is a placeholder with its caption."""
    return "\n".join(map(_format_block, blocks))


def describe_block(block: Block) -> list[str]:
    """Return everything in a block as lines for a person to read, one for each table row."""
    if block.kind in TEXT_KINDS:
        return [_format_block(block)]
    lines = [block.caption]
    if block.table:
        lines += map(_row_line, block.table.rows)
    elif image := block.image:
        lines.append(f"[[image {image.sha256[:8]} {image.width}%]] {image.alt}".strip())
    elif live := block.live:
        lines.append(f"[[{' '.join((live.query, live.view, *(parameter.value for parameter in live.parameters)))}]]")
    else:
        lines.append("[[landscape]]" if block.landscape else "[[portrait]]")
    return [line for line in (*lines, block.source) if line]


def lines_to_blocks(lines: Sequence[str], base: Sequence[Block]) -> list[Block]:
    """Convert edited lines to blocks. `base` holds the blocks from which the lines were made.

    A table, figure or section break is kept even if its placeholder line is missing.
    """
    blocks_by_placeholder = {
        _placeholder(base_block): base_block for base_block in base if base_block.kind not in TEXT_KINDS
    }
    base_hash = hashlib.sha256(" ".join(base_block.id for base_block in base).encode()).hexdigest()
    # The most recent block of each kind and level, from which a new list item takes its number format.
    latest = {(base_block.kind, base_block.level): base_block for base_block in reversed(base)}
    blocks: dict[str, Block] = {}
    for tag, base_start, base_end, lines_start, lines_end in SequenceMatcher(
        None, [*map(_format_block, base)], lines
    ).get_opcodes():
        if tag == "equal":
            blocks.update((base_block.id, base_block) for base_block in base[base_start:base_end])
            latest.update(((base_block.kind, base_block.level), base_block) for base_block in base[base_start:base_end])
            continue
        replaced = (base_block for base_block in base[base_start:base_end] if base_block.kind in TEXT_KINDS)
        for index, line in enumerate(lines[lines_start:lines_end], lines_start):
            head, bracket, caption = line.strip().partition("]]")
            if object_block := blocks_by_placeholder.get(head + bracket):
                is_break = object_block.kind is BlockKind.SECTION_BREAK
                blocks[object_block.id] = (
                    object_block if is_break else replace(object_block, caption=caption.strip().replace(_BREAK, "\n"))
                )
            elif line.strip():
                # The ID is derived from the content, so that a form that is sent twice gives the same ID.
                new_id = hashlib.sha256(f"{base_hash} {index} {line}".encode()).hexdigest()[:12]
                block = _parse_line(line, next(replaced, Block(id=new_id)), latest)
                blocks[block.id] = latest[block.kind, block.level] = block
    blocks_by_id = {base_block.id: base_block for base_block in blocks_by_placeholder.values()} | blocks
    base_order = [base_block.id for base_block in base if base_block.id in blocks_by_id]
    return [blocks_by_id[block_id] for block_id in merged_order((), base_order, [*blocks])]


@once_per_row
def _row_line(row: Row) -> str:
    return " | ".join(" ".join(line for block in cell.blocks for line in describe_block(block)) for cell in row.cells)


def _placeholder(block: Block) -> str:
    return f"[[{block.kind} {block.id}]]"


def _format_block(block: Block) -> str:
    if block.kind not in TEXT_KINDS:
        return f"{_placeholder(block)} {block.caption}".strip().replace("\n", _BREAK)
    prefix = f"{_PREFIX_CHARACTERS[block.kind] * (block.level + 1)} " if block.kind in _PREFIX_CHARACTERS else ""
    return prefix + "".join(map(_format_run, block.runs)).replace("\n", _BREAK)


def _format_run(run: Run) -> str:
    if run.footnote:
        return f"[[note]]{run.footnote}[[/note]]"
    marks = ""
    if run.bold:
        marks += "**"
    if run.italic:
        marks += "__"
    text = f"{marks}{run.text}{marks[::-1]}"
    for tag, name in _FORMATS.items():
        if getattr(run, name):
            text = f"[[{tag}]]{text}[[/{tag}]]"
    return f"[[link {run.link.replace(']', '%5D')}]]{text}[[/link]]" if run.link else text


def _parse_line(line: str, old: Block, latest: dict[tuple[BlockKind, int], Block]) -> Block:
    """Read a line. It keeps the format of the block that it replaces, or is numbered like its neighbours."""
    kind = BlockKind.PARAGRAPH
    level = 0
    if prefix := _PREFIX.match(line):
        kind = _KINDS[prefix[1]]
        level = prefix.end() - 2
        line = line[prefix.end() :]
    if (old.kind, old.level) != (kind, level):
        similar_block = latest.get((kind, level), Block())
        old = Block(
            id=old.id, kind=kind, level=level, number_format=similar_block.number_format, pattern=similar_block.pattern
        )
    return replace(old, runs=tuple(_parse_tags(line.replace(_BREAK, "\n"))))


def _parse_tags(line: str) -> Iterator[Run]:
    parts = ["", *_TAG.split(line)]
    formats: dict[str, Any] = {}
    for tag, text in zip(parts[::2], parts[1::2], strict=True):
        name, _space, url = tag.removeprefix("/").partition(" ")
        if name == "link":
            formats["link"] = url
        elif name in _FORMATS:
            # An opening tag turns the format on, and a closing tag turns it off.
            formats[_FORMATS[name]] = tag == name
        yield from [Run(footnote=text)] if tag == "note" else _parse_emphasis(text, Run(**formats))


def _parse_emphasis(text: str, style: Run) -> Iterator[Run]:
    offset = 0
    for match in _MARKED.finditer(text):
        yield replace(style, text=text[offset : match.start()])
        yield from _parse_emphasis(
            match[1] or match[2], replace(style, bold=True) if match[1] else replace(style, italic=True)
        )
        offset = match.end()
    yield replace(style, text=text[offset:])
