"""The hidden bookmarks by which the plan book knows its parts again, after people have edited it in Word."""

from __future__ import annotations

import hashlib
import re
from typing import Final, NamedTuple

from workflows.core.thai import tidy

DEEPEST_CHAPTER: Final = 3
"""The book gives deeper chapters, and all headings within a chapter, the next level."""
PART: Final = "P"
"""Of a heading whose part is printed from the plan's data."""
_LINE, _CHAPTER, _LIVE = "L", "C", "G"
_DIGITS: Final = 10  # three of them fit into the 40 signs of a name
_NAME: Final = re.compile(rf"_({PART}|[{_LINE}{_LIVE}][0-9a-f]{{{_DIGITS}}}|{_CHAPTER}[0-9a-f]{{{3 * _DIGITS}}})_\d+")


class Printed(NamedTuple):
    """A chapter as it was printed, in digests."""

    uid: str
    title: str
    text: str

    @property
    def mark(self) -> str:
        """That of its heading."""
        return _CHAPTER + "".join(self)


def digest(text: str) -> str:
    """Return what stands for a text in a mark."""
    return hashlib.sha256(text.encode()).hexdigest()[:_DIGITS]


def of_line(text: str) -> str:
    """Return the mark of a line that the layout adds; it holds only while the line says the same."""
    return _LINE + digest(tidy(text))


def of_live(block_id: str) -> str:
    """Return the mark of the bookmark that spans everything printed for a live block."""
    return _LIVE + digest(block_id)


def is_live(mark: str) -> bool:
    """Tell whether a mark belongs to a live block."""
    return mark.startswith(_LIVE)


def printed_as(mark: str) -> Printed | None:
    """Return the chapter that a mark means, if any."""
    if not mark.startswith(_CHAPTER):
        return None
    return Printed(*(mark[at : at + _DIGITS] for at in range(1, len(mark), _DIGITS)))


def bookmark_name(mark: str, number: int) -> str:
    """Return a name that Word hides, and that no other bookmark of the book has."""
    return f"_{mark}_{number}"


def mark_in(name: str) -> str:
    """Return the mark of a bookmark; empty of one that is not ours."""
    found = _NAME.fullmatch(name)
    return found[1] if found else ""
