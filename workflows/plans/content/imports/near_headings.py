"""Recognises a heading that words a standard chapter differently."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.imports.pairing import name_likeness
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import heading_without_number
from saanphaen.workflows.plans.content.new_plan.dated_tables import read_applicable_rows
from saanphaen.workflows.plans.content.objects.tree import PlanFrame

_MIN_SIMILARITY: Final = 0.85
_GENERIC_SUFFIX: Final = re.compile(
    r"$|\(|(?:ของ|ใน)?(?:กลุ่ม|จังหวัด|พื้นที่|ประชาชน|ช่วง)|และ|ที่(?:ผ่านมา|สำคัญ)|(?:กับ|ตาม|ของ)(?:แผน|ยุทธ|นโยบาย)"
)
"""Text that may follow a known wording. Anything else, such as ด้านการเกษตร, indicates a narrower subject."""
_SERIES_NUMBER: Final = re.compile(r"ที่\d|\D\d\d?$")


def heading_key(heading: str) -> str:
    """Return a heading without its number, spaces and final punctuation."""
    return fold(heading_without_number(heading)).replace(" ", "").rstrip(".:")


class NearHeadings:
    """The wordings in `chapters.csv` of the standard chapters that a document does not name exactly.

    All headings and titles here are in the form that `heading_key` returns.
    """

    def __init__(self, frame: PlanFrame, headings: Collection[str]) -> None:
        self._wordings: dict[str, list[str]] = {}
        for row in read_applicable_rows("chapters.csv", frame, level=frame.level):
            title = heading_key(row["title"])
            if not any(heading.startswith(title) and not _SERIES_NUMBER.search(heading) for heading in headings):
                # The column `also` lists alternative wordings.
                self._wordings[title] = [title, *map(heading_key, filter(None, row["also"].split("|")))]

    def titles(self, heading: str) -> list[str]:
        """Return the standard titles that a heading may mean. A heading in a numbered series matches none."""
        if _SERIES_NUMBER.search(heading):
            return []
        # "Summary of"
        heading = heading.removeprefix("สรุป")
        return [
            title
            for title, wordings in self._wordings.items()
            if name_likeness(heading, title) >= _MIN_SIMILARITY
            or any(_begins_with(heading, wording) for wording in wordings)
        ]


def _begins_with(heading: str, wording: str) -> bool:
    return heading.startswith(wording) and _GENERIC_SUFFIX.match(heading, len(wording)) is not None
