"""Searches a stored document for personal data before it is published. The document is only read."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Final, NamedTuple

from saanphaen.workflows.core.files.kinds import DOCX, ODT, PDF, PPTX
from saanphaen.workflows.core.files.limited_process import LimitedScript
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.core.personal_data.masking import DOCUMENT
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind
from saanphaen.workflows.core.personal_data.text_process import Part

_TYPES_WITH_TEXT: Final = frozenset({PDF, DOCX, ODT, PPTX})
_CPU_SECONDS: Final = 180
_MAX_MEMORY_BYTES: Final = 768 * 1024**2
_MAX_CHARACTERS: Final = 5_000_000
_MAX_FINDINGS: Final = 1_000
_SHOWN_DIGITS: Final = 4
# A Thai vowel or tone mark that is missing from a PDF's character map arrives as an arbitrary symbol.
_UNMAPPED_MARK: Final = re.compile(r"(?<=[ก-๎])[^ก-๙ \n\d.(+]{1,2}(?=[ก-๎ \n]|\Z)")


class PersonalDataFinding(NamedTuple):
    """A phone number, a name or the last digits of an ID number. Only a PDF has page numbers."""

    text: str
    page: int | None


@dataclass(frozen=True, slots=True)
class DocumentCheck:
    """The personal data found in a document, and what could not be searched. Pictures are never read."""

    citizen_numbers: tuple[PersonalDataFinding, ...] = ()
    other_findings: tuple[PersonalDataFinding, ...] = ()
    unread_pages: tuple[int, ...] = ()
    is_complete: bool = False  # whether the search covered everything that the file shows


def check_document(file: IO[bytes], media_type: str, *, timeout: float | None = None) -> DocumentCheck:
    """Search an open file. This can take minutes, so call it outside a transaction.

    Raises:
        TimeoutError: The text was not extracted within `timeout` seconds.
    """
    if media_type not in _TYPES_WITH_TEXT:
        return DocumentCheck()
    parts, has_ended = _extract(file, timeout)
    numbers: dict[str, int | None] = {}
    others: dict[str, int | None] = {}
    for part in parts:
        for number in find_citizen_numbers(part.text):
            numbers.setdefault(number, part.page)
        if len(others) < _MAX_FINDINGS:
            for piece in _other_data(_UNMAPPED_MARK.sub("", part.text) if media_type == PDF else part.text):
                others.setdefault(piece, part.page)
    return DocumentCheck(
        tuple(PersonalDataFinding(_last_digits(number), page) for number, page in numbers.items())[:_MAX_FINDINGS],
        tuple(map(PersonalDataFinding._make, others.items()))[:_MAX_FINDINGS],
        tuple(part.page for part in parts if part.page and not part.is_whole),
        has_ended and all(part.is_whole for part in parts),
    )


def _extract(file: IO[bytes], timeout: float | None) -> tuple[list[Part], bool]:
    """Return the parts that could be extracted, and whether the extraction finished.

    A child process with CPU and memory limits parses the file, because a damaged file can make a parser hang.
    """
    script = LimitedScript(Path(__file__).with_name("text_process.py"), "pypdf", _CPU_SECONDS, _MAX_MEMORY_BYTES)
    process = script.run(file, _MAX_CHARACTERS, timeout=timeout)
    return [Part(*json.loads(line)) for line in process.stdout.split(b"\n")[:-1]], process.returncode == 0


def _other_data(text: str) -> Iterator[str]:
    """Yield names, phone numbers, and the ID numbers that are not valid citizen numbers."""
    for line in text.split("\n"):
        for piece, kind in DOCUMENT.split_by_data_kind(line):
            if kind and not any(find_citizen_numbers(piece)):
                yield _last_digits(piece) if kind == PersonalNumberKind.ID_NUMBER else piece


def _last_digits(number: str) -> str:
    return "…" + "".join(filter(str.isdigit, number))[-_SHOWN_DIGITS:]
