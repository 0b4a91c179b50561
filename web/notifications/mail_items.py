"""What a letter tells, item by item, and how a list of them is read."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import ngettext

from web.notifications.new_task_texts import with_number
from web.notifications.sentences import Said
from workflows.notifications.messages import Message

LONGEST_LIST: Final = 100
"""So many lines a letter has; of what follows it says how much there is."""


@dataclass(frozen=True, slots=True)
class Item:
    """One message of a letter: in words, what it is about, where it leads, and its facts as pairs for reading."""

    message: Message
    said: Said
    url: str
    facts: Sequence[tuple[str, str]]


@dataclass(frozen=True, slots=True)
class Line:
    """Items that say the same, word for word, in one line with their number; or how many do not stand in the list."""

    text: str
    note: str = ""
    about: str = ""
    url: str = ""
    count: int = 1  # of the items for which it stands


def lines_of(items: Sequence[Item]) -> list[Line]:
    """Return the items of a letter as its list has them."""
    same: dict[tuple[str, ...], list[Item]] = {}
    for item in items:
        same.setdefault((item.said.text, item.said.note, item.said.about), []).append(item)
    groups = list(same.values())
    lines = [
        Line(with_number(first.said.text, count), first.said.note, first.said.about, first.url, count)
        for first, count in ((group[0], len(group)) for group in groups[:LONGEST_LIST])
    ]
    if left := sum(len(group) for group in groups[LONGEST_LIST:]):
        lines.append(Line(ngettext("and %(num)d more item", "and %(num)d more items", left), count=left))
    return lines


def write_plain(lines: Sequence[Line]) -> Iterator[str]:
    """Yield the lines of a list for letters without markup."""
    for line in lines:
        yield "\n  ".join(filter(None, (f"• {line.text}", line.note, line.about, line.url)))
