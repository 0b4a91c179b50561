"""The hidden bookmarks that identify the parts of a plan book after it was edited in Word.

The plan book is a plan that Saanphaen exported as a document. Its live blocks are charts and tables generated from
data. Each bookmark's name contains a mark, which is a letter for the kind of part, followed by any digests.
"""

from __future__ import annotations

import hashlib
import re
from typing import Final, NamedTuple

from saanphaen.workflows.core.thai import tidy

DEEPEST_CHAPTER: Final = 3
"""The deepest chapter level. Deeper chapters and all headings within a chapter get the next level."""
PART: Final = "P"
"""The mark of a heading whose section is generated from the plan's data."""
_LINE = "L"
_CHAPTER = "C"
_LIVE = "G"
_DIGEST_LENGTH: Final = 10  # Three digests fit into the 40 characters of a bookmark name.
_NAME: Final = re.compile(
    rf"_({PART}|[{_LINE}{_LIVE}][0-9a-f]{{{_DIGEST_LENGTH}}}|{_CHAPTER}[0-9a-f]{{{3 * _DIGEST_LENGTH}}})_\d+"
)


class PrintedChapter(NamedTuple):
    """The digests of a chapter's id, title and text at the time when it was printed."""

    uid: str
    title: str
    text: str

    @property
    def mark(self) -> str:
        """The mark of the chapter's heading."""
        return _CHAPTER + "".join(self)


def digest(text: str) -> str:
    """Return the short hash that represents a text in a mark."""
    return hashlib.sha256(text.encode()).hexdigest()[:_DIGEST_LENGTH]


def line_mark(text: str) -> str:
    """Return the mark of a line that the layout adds. It matches only while the text is unchanged."""
    return _LINE + digest(tidy(text))


def live_block_mark(block_id: str) -> str:
    """Return the mark of the bookmark that spans everything printed for a live block."""
    return _LIVE + digest(block_id)


def is_live(mark: str) -> bool:
    """Return whether a mark belongs to a live block."""
    return mark.startswith(_LIVE)


def parse_chapter_mark(mark: str) -> PrintedChapter | None:
    """Return the digests in a chapter's mark, or None for any other mark."""
    if not mark.startswith(_CHAPTER):
        return None
    return PrintedChapter(*(mark[start : start + _DIGEST_LENGTH] for start in range(1, len(mark), _DIGEST_LENGTH)))


def bookmark_name(mark: str, number: int) -> str:
    """Return a name that Word hides, and that no other bookmark of the book has."""
    return f"_{mark}_{number}"


def mark_in_bookmark(name: str) -> str:
    """Return the mark in a bookmark's name, or an empty string if the plan book did not create it."""
    match = _NAME.fullmatch(name)
    return match[1] if match else ""
