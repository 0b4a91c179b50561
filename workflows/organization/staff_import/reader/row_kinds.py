"""Which rows of a list of staff are people, and which are headings and totals."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.non_data_rows import TOTAL
from workflows.imports.readers.values.name_titles import split_title
from workflows.imports.readers.values.office_headings import heading_office, is_office

_ALL: Final = re.compile(r"(?:$|[\s\d:(]|ทั้ง|ทุก|จำนวน)")
_COUNT: Final = re.compile(r"[\d,.\s()%-]*(?:คน|ราย|อัตรา|ตำแหน่ง)?")


def is_total(texts: Sequence[str]) -> bool:
    """Tell whether a row counts people: `รวม 45 คน`."""
    found = TOTAL.fullmatch(canonical(texts[0]))
    if found is None or any(_COUNT.fullmatch(canonical(text)) is None for text in texts[1:]):
        return False
    of = found["of"]
    return of is None or _ALL.match(of) is not None or is_office(of)


def names_staff_category(text: str) -> bool:
    """Tell whether a text names a category of staff, as group headings do."""
    return text.startswith(("ข้าราชการ", "พนักงานราชการ", "ลูกจ้าง", "ประเภท"))


def is_signer(texts: Sequence[str]) -> bool:
    """Tell whether a row is only the bracketed name below a signature."""
    if len(texts) != 1 or texts[0][0] + texts[0][-1] != "()":
        return False
    title, name = split_title(texts[0][1:-1])
    return title is not None and " " in name


def group_heading(texts: Mapping[int, str], names: Collection[int], numbers: Collection[int]) -> str | None:
    """Return the heading of a group: one text alone in its row, perhaps beside a number, that names no person."""
    words = [(at, text) for at, text in texts.items() if at not in numbers or len(texts) == 1]
    if len(words) != 1 or not any(map(str.isalpha, words[0][1])):
        return None
    ((at, text),) = words
    if at not in names:
        return text if len(texts) == 1 else None
    is_person = split_title(text)[0] is not None or (" " in text and heading_office(text) is not None)
    return None if is_person and not is_office(text) else text
