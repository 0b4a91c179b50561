"""Fills a letter's layout with its facts, giving a plain value that the PDF and Word renderers share."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import groupby, pairwise
from typing import Final

from saanphaen.workflows.core.form_values import has_marker
from saanphaen.workflows.core.thai import to_arabic_digits
from saanphaen.workflows.plans.documents.rendering.fields import FIELD, extract_field_names
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Cell, Forms, Imprint, Table
from saanphaen.workflows.plans.documents.rendering.layout import (
    COLUMN,
    CONTROL_CHARACTERS,
    IN_ORDER,
    LINE,
    LIST,
    NOTE,
    TITLE,
    KeyRule,
    Layout,
    parse_sections,
)
from saanphaen.workflows.plans.documents.rendering.letter_kinds import (
    COMMON_FIELDS,
    DIGIT_CONVERTED_FIELDS,
    INVITATION_ATTACHMENTS,
    LETTER_DEFINITIONS,
    PLAN_FIELDS,
    FieldValues,
    LetterDefinition,
    LetterKind,
)
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle, shipped_letters
from saanphaen.workflows.plans.seals.statement import seal_note

ADDED_FIELD: Final = "ช่อง:"
"""Begins the name of a field that an office has added to a task's form."""
_SHAPES: Final = {
    "หัวหนังสือ": "head",
    "ครุฑ": "emblem",
    "วันที่": "date",
    TITLE: "title",
    "หัวข้อ": "heading",
    "ข้อความ": "text",
    "ย่อหน้า": "paragraph",
    LINE: "line",
    LIST: "item",
    "ลงชื่อ": "sign",
    NOTE: "foot",
    "หน้าใหม่": "page",
}
"""Maps each layout key to its name in the PDF template."""
# The kinds of block that have a label: the letterhead, a labelled line, a list and a signature.
_LABELLED: Final = frozenset({"head", "line", "item", "sign"})
_CONTINUATION: Final = "+"
"""Starts a line that continues the previous one, so that a sentence can be omitted on its own."""
_ADDRESS: Final = re.compile(
    r"((?:https?://|www\.|[a-z0-9._%+-]{0,64}@)\S+|[a-z0-9.-]{1,64}\.[a-z]{2,}(?:[/:?]\S*)?)", re.IGNORECASE
)
# The closing paragraph, which begins with "therefore", the signature or the footer.
_CLOSING: Final = re.compile(rf"^[ \t]*(?:ย่อหน้า *= *จึง|(?:ลงชื่อ|{NOTE}) *=)", re.MULTILINE)
_MAX_LINES: Final = 40
_MAX_COLUMNS: Final = 8


@dataclass(frozen=True, slots=True, kw_only=True)
class LetterFacts:
    """The data from which one letter is rendered."""

    kind: LetterKind
    said: FieldValues
    rows: Sequence[FieldValues]
    day: dt.date
    is_draft: bool
    emblem: bytes = b""
    signed_on: dt.date | None = None  # only if it was signed in the system
    # whether the PDF gets the office seal, which is a digital signature
    is_sealed: bool = False
    notes: tuple[str, ...] = ()  # These paragraphs are printed with every layout.


@dataclass(frozen=True, slots=True)
class LetterBlock:
    """A filled-in line of the layout. The `label` is printed before or above the text."""

    # the kind of block, which is a value of `_SHAPES`
    shape: str
    text: str
    label: str = ""
    stays: bool = False  # Whether the block stays on the same page as the next one.


@dataclass(frozen=True, slots=True)
class Letter:
    """A letter, an announcement, an agenda or minutes."""

    forms: Forms  # Carries only the imprint, and has no sheets.
    blocks: Sequence[LetterBlock | Table]
    emblem: bytes


def _rules(definition: LetterDefinition) -> dict[str, KeyRule]:
    allowed_fields = {**COMMON_FIELDS, **definition.fields}
    rules = {
        key: KeyRule("หัวข้อ | ข้อความ", [allowed_fields, allowed_fields], 0, _MAX_LINES, (ADDED_FIELD,))
        if shape in _LABELLED
        else KeyRule("ข้อความ", [allowed_fields], 0, _MAX_LINES, (ADDED_FIELD,))
        for key, shape in _SHAPES.items()
    }
    if definition.columns is not None:
        rules[COLUMN] = KeyRule(
            "หัวคอลัมน์ | 20 | {ชื่อ}", [allowed_fields, range(1, 1000), definition.columns], 0, _MAX_COLUMNS
        )
    return rules


_RULES: Final = {definition.name: _rules(definition) for definition in LETTER_DEFINITIONS.values()}


@lru_cache(maxsize=8)
def parse_letter_layout(source: str) -> Layout:
    """Parse a layout of letters. The built-in layout supplies the letters that it does not define.

    Raises:
        NotPrinted: The layout is invalid. The error names the line.
    """
    custom_sections = {name: section for name, section in parse_sections(source, _RULES).items() if section[IN_ORDER]}
    return {**parse_sections(shipped_letters(), _RULES), **custom_sections}


def with_added_field(source: str, kind: LetterKind, name: str) -> str:
    """Return a layout in which a letter prints an added field, with its label, before its closing.

    A letter that the layout leaves out starts from the built-in wording. One that has the field stays as it is.
    """
    heading = f"[{LETTER_DEFINITIONS[kind].name}]"
    pattern = re.compile(rf"^[ \t]*{re.escape(heading)}.*(?:\n(?![ \t]*\[).*)*", re.MULTILINE)
    sections = [text for text in pattern.findall(source) if re.search(r"(?m)^[^#\n]*=", text)]
    section: str = (sections or pattern.findall(shipped_letters()))[-1].rstrip()
    if name in FIELD.findall(section):
        return source
    paragraph = f"ย่อหน้า = {name.removeprefix(ADDED_FIELD)}: {{{name}}}"
    closing = _CLOSING.search(section)
    end = closing.start() - 1 if closing else len(section)
    extended = f"{section[:end]}\n{paragraph}{section[end:]}"
    return source.replace(section, extended, 1) if sections else f"{source}\n{extended}\n"


def fields_by_letter() -> dict[str, list[str]]:
    """Return the common fields under the key "", followed by the additional fields of each letter."""
    return {
        "": list(COMMON_FIELDS),
        **{
            f"[{definition.name}]": [*definition.fields, *(definition.columns or ())]
            for definition in LETTER_DEFINITIONS.values()
        },
    }


def sample_facts(kind: LetterKind, day: dt.date, layout: str = "") -> LetterFacts:
    """Return invented facts for a sample letter. The added fields that `layout` uses show their own labels."""
    added = {
        name: f"({name.removeprefix(ADDED_FIELD)})" for name in FIELD.findall(layout) if name.startswith(ADDED_FIELD)
    }
    definition = LETTER_DEFINITIONS[kind]
    return LetterFacts(
        kind=kind,
        said={**COMMON_FIELDS, **definition.fields, **added},
        rows=[definition.columns or {}],
        day=day,
        is_draft=True,
    )


def build_letter(facts: LetterFacts, style: DocumentStyle) -> Letter:
    """Build a letter from its facts, in the wording of a template version.

    Raises:
        NotPrinted: The layout is invalid.
    """
    name = LETTER_DEFINITIONS[facts.kind].name
    blocks = list[LetterBlock | Table]()
    for key, lines in groupby(parse_letter_layout(style.letters)[name][IN_ORDER], lambda line: line[0]):
        parts = [line[1:] for line in lines]
        if key != COLUMN:
            blocks += [
                block for line_parts in parts for block in _build_blocks(_SHAPES[key], line_parts, facts.said, style)
            ]
        elif facts.rows:
            blocks.append(_table(parts, facts, style))
    _add_notes(blocks, facts.notes, style)
    if facts.signed_on is not None:
        _add_signature_note(blocks, facts, style.day(facts.signed_on), style)
    for index, (current, following) in enumerate(pairwise(blocks)):
        if (
            isinstance(current, LetterBlock)
            and isinstance(following, LetterBlock)
            and following.shape in {"sign", "foot"}
        ):
            blocks[index] = replace(current, stays=True)  # A signature or footer must not be alone on a page.
    # An empty code marks a draft, so any other text serves for a final letter.
    imprint = Imprint(title=name, unit="", edition=0, day=facts.day, code="" if facts.is_draft else facts.kind)
    return Letter(Forms(imprint=imprint, foot=[""], summary=[], briefs=[]), blocks, facts.emblem)


def _add_notes(blocks: list[LetterBlock | Table], notes: Sequence[str], style: DocumentStyle) -> None:
    """Insert paragraphs before the letter's closing, or at its end if the layout has no closing."""
    closings = (
        index
        for index, block in enumerate(blocks)
        if isinstance(block, LetterBlock) and (block.shape in {"sign", "foot"} or block.text.startswith("จึง"))
    )
    end = next(closings, len(blocks))
    blocks[end:end] = [LetterBlock("paragraph", _in_digits(_strip_control_characters(note), style)) for note in notes]


def _add_signature_note(blocks: list[LetterBlock | Table], facts: LetterFacts, day: str, style: DocumentStyle) -> None:
    """State the signature and the seal. This is not part of the layout, so an office's own wording has it too."""
    # the fields for the signer's name and title
    signer = [_fill_fields(field, facts.said, style) for field in ("{ผู้ลงนาม}", "{ตำแหน่ง}")]
    note = [f"ลงนามทางอิเล็กทรอนิกส์เมื่อวันที่ {day}", seal_note(is_sealed=facts.is_sealed)]
    has_signature = any(isinstance(block, LetterBlock) and block.shape == "sign" for block in blocks)
    if not has_signature and facts.kind not in INVITATION_ATTACHMENTS:
        blocks.append(LetterBlock("sign", ""))
    for index, block in enumerate(blocks):
        if isinstance(block, LetterBlock) and block.shape == "sign":
            omitted = [line for line in signer if line not in block.text]
            blocks[index] = replace(block, text="\n".join([block.text, *omitted, *note]))


def _build_blocks(
    shape: str, parts: Sequence[str], field_values: FieldValues, style: DocumentStyle
) -> Iterator[LetterBlock]:
    """Yield the blocks that one line of the layout produces."""
    label = _fill_fields(parts[0], field_values, style) if parts[1:] else ""
    text = _fill_fields(parts[-1], field_values, style)
    lines = [line for line in text.split("\n") if line.strip()]
    if shape == "item":
        listed = field_values.get(parts[-1][1:-1])
        points = [*map(_strip_control_characters, listed)] if isinstance(listed, tuple) else lines
        if points and label:
            yield LetterBlock("heading", label)
        has_markers = any(map(has_marker, points))
        yield from (
            LetterBlock(shape, point, "" if has_markers else style.number(f"{position}."))
            for position, point in enumerate(points, 1)
        )
    elif shape == "paragraph":
        yield from (LetterBlock(shape, line.strip()) for line in lines)
    elif lines or shape in {"head", "emblem", "sign"}:
        yield LetterBlock(shape, text, label)


def _table(columns: Sequence[Sequence[str]], facts: LetterFacts, style: DocumentStyle) -> Table:
    def cell(text: str, row: FieldValues) -> Cell:
        return Cell(_fill_fields(text, row, style) or EMPTY_DASH, align="center" if text == "{ลำดับ}" else "left")

    head = [Cell(_fill_fields(heading, facts.said, style)) for heading, _width, _text in columns]
    rows = [[cell(text, row) for _heading, _width, text in columns] for row in facts.rows]
    return Table([int(width) for _heading, width, _text in columns], [head], rows).fitted(wide=False)


def _fill_fields(text: str, field_values: Mapping[str, object], style: DocumentStyle) -> str:
    """Fill in the fields of a text, omitting the lines whose fields are all empty."""

    def field_text(name: str) -> str:
        field_value = field_values.get(name, "")
        joined = "\n".join(field_value) if isinstance(field_value, tuple) else str(field_value)
        return _strip_control_characters(_in_digits(joined, style) if name in DIGIT_CONVERTED_FIELDS else joined)

    def fill_line(line: str) -> str:
        # Splitting puts the field names at the odd indexes.
        parts = [
            field_text(part) if index % 2 else _in_digits(part, style) for index, part in enumerate(FIELD.split(line))
        ]
        # A cluster's name ends in a number, which Thai sets apart from the next word.
        return "".join(
            f"{part} " if part[-1:].isdigit() and following[:1].isalpha() else part
            for part, following in pairwise([*parts, ""])
        )

    filled_lines: list[str] = []
    for line in text.split("\n"):
        optional_fields = extract_field_names(line) - PLAN_FIELDS.keys()
        if not optional_fields or any(map(field_text, optional_fields)):
            separator = " " if line.startswith(_CONTINUATION) else "\n"
            filled_lines.append(separator + fill_line(line.removeprefix(_CONTINUATION)).strip())
    return "".join(filled_lines)[1:]  # The first line needs no separator.


def _in_digits(text: str, style: DocumentStyle) -> str:
    """Convert all digits to those of the template, except in email addresses and URLs."""
    parts = enumerate(_ADDRESS.split(text))
    return "".join(part if index % 2 else style.number(to_arabic_digits(part)) for index, part in parts)


def _strip_control_characters(typed: str) -> str:
    return CONTROL_CHARACTERS.sub("", typed).replace("\t", " ")
