"""The masking profiles. Each one names the kinds of personal data that an audience may not read."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Any, Final

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.citizen_numbers import citizen_number_spans
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind, find_numbers, to_keyboard_characters
from saanphaen.workflows.core.personal_data.patterns import NAME, THREAT, compiled_patterns

# Each Thai placeholder means "… not shown", such as "[name not shown]".
NAME_PLACEHOLDER: Final = "[ไม่แสดงชื่อ]"
NUMBER_PLACEHOLDER: Final = "[ไม่แสดงหมายเลข]"
_PLACEHOLDERS: Final = {
    PersonalNumberKind.ID_NUMBER.value: NUMBER_PLACEHOLDER,
    PersonalNumberKind.PHONE.value: NUMBER_PLACEHOLDER,
    "email": "[ไม่แสดงอีเมล]",
    "link": "[ไม่แสดงลิงก์]",
    "line_id": "[ไม่แสดงไอดี]",
    "plate": "[ไม่แสดงทะเบียนรถ]",
    "address": "[ไม่แสดงบ้านเลขที่]",
    NAME: NAME_PLACEHOLDER,
}
# Every kind of data that a profile can detect. "line_id" is an account name in the LINE messenger.
DETECTABLE_KINDS: Final = (*_PLACEHOLDERS, THREAT)
# A match of the first kind is dropped if a match of the second kind ends at the same position.
_PART_OF: Final = {"link": "email", "line_id": "email", "phone": "id_number"}


@dataclass(frozen=True, slots=True)
class Profile:
    """Finds and masks phone and ID numbers, and the other `kinds` of personal data."""

    kinds: frozenset[str] = frozenset()
    mistyped: bool = True  # whether 13 plain digits with a wrong check digit count as an ID number
    known_names: re.Pattern[str] | None = None
    strict: bool = False  # whether doubtful names and LINE IDs stay, as official text requires
    like_books: bool = False  # whether it also finds every citizen number for which a book is kept private

    def split_by_data_kind(self, text: str) -> list[tuple[str, str]]:
        """Split a text into pieces, each with the kind of its data or with an empty kind."""
        # `mended` repairs the encoding of Thai text and removes invisible characters.
        cleaned = mended(text)
        position = 0
        segments: list[tuple[str, str]] = []
        for start, end, kind in self._spans(cleaned):
            # A match starts a new segment, unless it lies within the last one or overlaps one of the same kind.
            if start >= position or (end > position and segments[-1][1] != kind):
                segments += [(cleaned[position:start], ""), (cleaned[max(start, position) : end], kind)]
            else:
                segments[-1] = (segments[-1][0] + cleaned[position:end], segments[-1][1])
            position = max(position, end)
        if not segments:
            return [(text, "")]
        segments.append((cleaned[position:], ""))
        return [segment for segment in segments if segment[0]]

    def kinds_in(self, text: str) -> list[str]:
        """Return the kinds of data that a text seems to contain, each once."""
        detected_kinds = {kind for _start, _end, kind in self._spans(mended(text))}
        return [kind for kind in DETECTABLE_KINDS if kind in detected_kinds]

    def mask(self, text: str, *, keep: Collection[str] = ()) -> str:
        """Return a text with a placeholder instead of each piece of personal data, except the pieces in `keep`."""
        return "".join(replacement for _piece, replacement in self.replacements(text, keep=keep))

    def replacements(self, text: str, *, keep: Collection[str] = ()) -> list[tuple[str, str]]:
        """Split a text into pieces, each with the text that `mask` shows for it."""
        return [
            (piece, piece if piece in keep else _PLACEHOLDERS.get(kind, piece))
            for piece, kind in self.split_by_data_kind(text)
        ]

    def mask_all(self, value: Any) -> Any:
        """Mask every text in nested lists and mappings, including the keys."""
        if isinstance(value, Mapping):
            return {self.mask_all(key): self.mask_all(item) for key, item in value.items()}
        if type(value) in {list, tuple}:
            return type(value)(map(self.mask_all, value))
        return self.mask(value) if isinstance(value, str) else value

    def _spans(self, cleaned: str) -> list[tuple[int, int, str]]:
        """Return the start, end and kind of each match, ordered by position and then longest first."""
        plain = to_keyboard_characters(cleaned)
        spans = [(start, end, kind.value) for start, end, kind in find_numbers(plain, mistyped=self.mistyped)]
        if self.like_books:
            spans += [(*span, PersonalNumberKind.ID_NUMBER.value) for span in citizen_number_spans(plain)]
        for kind, pattern in compiled_patterns(self.kinds, strict=self.strict):
            spans += [(*match.span(match.lastindex or 0), kind) for match in pattern.finditer(plain)]
        if self.known_names is not None:
            spans += [(*match.span(), NAME) for match in self.known_names.finditer(cleaned)]
        ends = {(end, kind) for _start, end, kind in spans}
        complete_spans = (span for span in spans if (span[1], _PART_OF.get(span[2])) not in ends)
        return sorted(complete_spans, key=lambda span: (span[0], -span[1]))


SCREENING: Final = Profile(frozenset(DETECTABLE_KINDS))
"""Marks text for moderators before anybody else reads an opinion. Threats are marked but never masked."""

PUBLIC: Final = Profile(frozenset(_PLACEHOLDERS))
"""Masks a citizen's text for the public, for exports and for the agency that answers it."""

PUBLIC_ANSWER: Final = Profile(PUBLIC.kinds - {"link", "plate"})
"""Masks an official's text for the public. It keeps links, and letter numbers, which look like number plates."""

PUBLIC_VENUE: Final = Profile(PUBLIC_ANSWER.kinds - {"address"})
"""Masks the venue of a public meeting, but keeps its address."""

PUBLIC_OUTPUT: Final = Profile(PUBLIC_VENUE.kinds, mistyped=False, strict=True, like_books=True)
"""Masks everything that the public site sends. Plans and statistics may contain codes of 13 digits."""

DOCUMENT: Final = Profile(frozenset({NAME}), mistyped=False, strict=True)
"""Finds the personal data that the signer of a plan book should review. The book itself is never masked."""

STAFF: Final = Profile()
"""Masks opinions for officials who do not moderate them."""

PLAN_TEXT: Final = Profile(mistyped=False)
"""Masks imported lists, and a plan's texts for its partners. Both may contain codes of 13 digits."""


def mask_around(text: str, phones: Collection[str], mask: Callable[[str], str]) -> str:
    """Apply `mask` to all of a text but these phone numbers. The words before one are then not taken for a name."""
    if not phones:
        return mask(text)
    runs = groupby(STAFF.split_by_data_kind(text), key=lambda part: bool(part[1]) and part[0] in phones)
    texts = ((is_kept, "".join(piece for piece, _kind in parts)) for is_kept, parts in runs)
    return "".join(run if is_kept else mask(run) for is_kept, run in texts)
