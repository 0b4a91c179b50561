"""Validates and displays text that users type, preserving its full length and layout."""

from __future__ import annotations

import re
import unicodedata
from itertools import groupby
from typing import Final

from flask_babel import gettext as _
from markupsafe import Markup, escape

from saanphaen.workflows.core.thai import trimmed

_CONTROL: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]")
_DIRECTION: Final = re.compile("[\u202a-\u202e\u2066-\u2069]")
_END_OF_EMBEDDING = "\u202c"
_END_OF_ISOLATE = "\u2069"
_ISOLATES: Final = "\u2066\u2067\u2068"
# Matches line breaks, tabs, right-to-left text, repeated spaces and very long words.
_NEEDS_FORMATTING: Final = re.compile("[\n\t\u0590-\u08ff\u200e\u200f\u202a-\u202e\u2066-\u2069]|  |[^ ]{25}")
_PLACE_NAME: Final = re.compile("(?<![ก-๎])[ก-ฮเ-ไ][ก-๎]{3,19}(?![ก-๎])")
_LINE_END: Final = re.compile("\r\n|[\r\x0b\x0c\u2028\u2029]")  # Word ends lines with some of these


class TooMuchText(Exception):
    """Expected a text that fits its field, but it is longer; it is shown again, to be shortened."""

    def __init__(self, text: str, max_length: int) -> None:
        self.text = text
        self.longest = max_length
        super().__init__(f"Expected at most {max_length} characters, but got {len(text)}.")


def validate_text_length(text: str, max_length: int) -> str:
    """Return the normalised text of a form field. Overlong text is rejected instead of being truncated.

    Raises:
        TooMuchText: The text is longer than `max_length`.
    """
    text = normalize_line_endings(text)
    if len(text) > max_length:
        raise TooMuchText(text, max_length)
    return close_bidi_controls(text)


def too_long_message(length: object, max_length: object) -> str:
    """Return the error for an overlong text. The arguments may be placeholders that a page's script fills in."""
    return str(
        _(
            "This text is too long: it has %(length)s characters, and the limit is %(limit)s. Please shorten it.",
            length=length,
            limit=max_length,
        )
    )


def clean_text(text: str) -> str:
    """Normalise text for storage: uniform line endings, no control characters, ำ as one character, trimmed."""
    text = unicodedata.normalize("NFC", _CONTROL.sub("", normalize_line_endings(text)))
    return close_bidi_controls(trimmed(text.replace("\u0e4d\u0e32", "\u0e33")))


def normalize_line_endings(text: str) -> str:
    """Convert all line endings to line feeds."""
    return _LINE_END.sub("\n", text)


def close_bidi_controls(text: str) -> str:
    """Close any open bidirectional control characters, so that they cannot reverse the text that follows."""
    terminators: list[str] = []
    for mark in _DIRECTION.findall(text.rpartition("\n")[2]):  # Controls on earlier lines end with their line.
        if mark == _END_OF_ISOLATE:
            # The end of an isolate also closes the embeddings that were opened inside it.
            while _END_OF_ISOLATE in terminators and terminators.pop() != _END_OF_ISOLATE:
                pass
        elif mark != _END_OF_EMBEDDING:
            terminators.append(_END_OF_ISOLATE if mark in _ISOLATES else _END_OF_EMBEDDING)
        elif terminators[-1:] == [_END_OF_EMBEDDING]:
            terminators.pop()
    return text + "".join(reversed(terminators))


def as_typed(text: object) -> Markup:
    """Render text as HTML, preserving line breaks and spaces. Tab-separated lines become a table."""
    plain = normalize_line_endings("" if text is None else str(text))
    if not _NEEDS_FORMATTING.search(plain):
        return escape(plain)
    parts = []
    for has_cells, group in groupby(plain.split("\n"), key=lambda line: "\t" in line):
        lines = list(group)
        is_table = has_cells and len(lines) > 1
        parts.append(_table(lines) if is_table else escape("\n".join([*lines, ""])))
    return Markup('<span class="typed">{}</span>').format(Markup("").join(parts).removesuffix("\n"))


def with_whole_places(text: str, places: str) -> Markup:
    """Render text like `as_typed`, but stop browsers from breaking lines inside the names in `places` (ห้วยปู|ลิง)."""
    names = sorted({*_PLACE_NAME.findall(places)}, key=len, reverse=True)
    if not names:
        return as_typed(text)
    # A name may follow the abbreviation for sub-district, district or province.
    whole_names = f"(?:[ตอจ]\\.)?(?:{'|'.join(names)})(?![ะ-ฺๅ-๎])"
    escaped = str(as_typed(text))
    return Markup(re.sub(whole_names, r"<whole-word>\g<0></whole-word>", escaped))  # noqa: S704


def _table(lines: list[str]) -> Markup:
    rows = (
        Markup("").join(Markup('<span role="cell">{} </span>').format(cell) for cell in line.split("\t"))
        for line in lines
    )
    inner = Markup("").join(Markup('<span role="row">{}</span>').format(row) for row in rows)
    return Markup('<span class="typed-table" tabindex="0"><span role="table">{}</span></span>').format(inner)
