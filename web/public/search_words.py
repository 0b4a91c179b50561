"""Normalises a plan's texts and a citizen's search, so that different spellings of a place or office match."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine import fold, sought_words
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.personal_data.masking import PUBLIC_OUTPUT

# The word for the kind of place is dropped, except where it distinguishes one kind of office from another.
_KIND_OF_PLACE: Final = re.compile(
    r"((?:บริหารส่วน|เทศบาล|สาธารณสุข|สำนักงาน)(?:ตำบล|อำเภอ|จังหวัด))|ตำบล|อำเภอ|จังหวัด|หมู่(?=บ้าน)|(?<![ก-๎])[ตอจ]\."
)
_NO_TONES: Final = dict.fromkeys(range(0x0E48, 0x0E4C))


def searchable(text: str) -> str:
    """Return a text as written and with its abbreviations spelt out."""
    masked = PUBLIC_OUTPUT.mask(text)  # A search that found a masked number would confirm a guess.
    return without_tones(fold(" ".join(dict.fromkeys((masked, expand_abbreviations(masked))))))


def spellings(search: str) -> list[list[str]]:
    """Return the words of a search as typed, and then with its abbreviations spelt out."""
    texts = dict.fromkeys((search, expand_abbreviations(search) or search))
    return [list(sought_words(_KIND_OF_PLACE.sub(r"\1 ", text)) or sought_words(text)) for text in texts]


def without_tones(text: str) -> str:
    """Return a text without Thai tone marks."""
    return text.translate(_NO_TONES)
