"""Searches a stored document for personal data before it is published. The document is only read."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final, NamedTuple

from workflows.core.files.kinds import DOCX, ODT, PDF, PPTX
from workflows.core.files.limited_process import LimitedScript
from workflows.core.personal_data.masking import DOCUMENT

_TYPES_WITH_TEXT: Final = frozenset({PDF, DOCX, ODT, PPTX})
_CPU_SECONDS: Final = 180
_MAX_MEMORY_BYTES: Final = 768 * 1024**2
_MAX_CHARACTERS: Final = 5_000_000
_MAX_FINDINGS: Final = 1_000
_MIN_LETTERS: Final = 20  # A scanned page may still carry its page number as text.
_LETTERS: Final = re.compile("[ก-๙a-zA-Z0-9]+")
_NOT_FILLERS: Final = re.compile(r"[^\s.…_-]+")
# Older Thai fonts draw shifted letters and marks from the private use area, and PDFs keep those codes.
_SHIFTED_GLYPHS: Final = dict(enumerate("ฐิีึื่้๊๋์่้๊๋์ญัํ็่้๊๋์ฺุู", start=0xF700))
# A Thai vowel or tone mark that is missing from a PDF's character map arrives as an arbitrary symbol.
_UNMAPPED_MARK: Final = re.compile(r"(?<=[ก-๎])[^ก-๙ \n\d.(+]{1,2}(?=[ก-๎ \n]|\Z)")


class PersonalDataFinding(NamedTuple):
    """A phone number, an ID number or a name. Only a PDF has page numbers."""

    text: str
    page: int | None


@dataclass(frozen=True, slots=True)
class DocumentCheck:
    """The personal data found in a document, and the pages that could not be read. Images are never read."""

    findings: tuple[PersonalDataFinding, ...] = ()
    unread_pages: tuple[int, ...] = ()
    is_read: bool = False  # whether the search found text and reached the end of the file


def check_document(path: Path, media_type: str) -> DocumentCheck:
    """Search a file. This can take minutes, so call it outside a request and a transaction."""
    if media_type not in _TYPES_WITH_TEXT:
        return DocumentCheck()
    pages, is_complete = _extract(path)
    findings: dict[str, PersonalDataFinding] = {}
    unread = []
    for number, text in enumerate(pages, start=1):
        if not _is_legible(text):
            unread.append(number)
        if len(findings) > _MAX_FINDINGS:
            is_complete = False
            break
        for piece in _personal_data(_UNMAPPED_MARK.sub("", text) if media_type == PDF else text):
            findings.setdefault(piece, PersonalDataFinding(piece, number if media_type == PDF else None))
    is_read = is_complete and len(unread) < len(pages)
    return DocumentCheck(tuple(findings.values()), tuple(unread) if is_read else (), is_read)


def _extract(path: Path) -> tuple[list[str], bool]:
    """Return the text of each page that could be extracted, and whether the extraction finished.

    A child process with CPU and memory limits parses the file, because a damaged file can make a parser hang.
    """
    script = LimitedScript(Path(__file__).with_name("text_process.py"), "pypdf", _CPU_SECONDS, _MAX_MEMORY_BYTES)
    with path.open("rb") as file:
        process = script.run(file, _MAX_CHARACTERS)
    lines = process.stdout.split(b"\n")[:-1]
    return [json.loads(line).translate(_SHIFTED_GLYPHS) for line in lines], process.returncode == 0


def _is_legible(text: str) -> bool:
    """Return whether a page has real text. A font without a character map yields only symbols."""
    letters = sum(len(match[0]) for match in _LETTERS.finditer(text))
    return letters >= _MIN_LETTERS and 2 * letters > sum(len(match[0]) for match in _NOT_FILLERS.finditer(text))


def _personal_data(text: str) -> Iterator[str]:
    for line in text.split("\n"):
        yield from (piece for piece, kind in DOCUMENT.split_by_data_kind(line) if kind)
