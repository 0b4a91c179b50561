"""Long lists a page at a time: which part the address asks for, and how many there are."""

from __future__ import annotations

from dataclasses import KW_ONLY, dataclass
from typing import Final

from flask import request, url_for

AT_ONCE: Final = 50
_DIGITS: Final = 6


@dataclass(frozen=True, slots=True)
class Part:
    """One page of a list; `name` is the word of the address that chooses it."""

    name: str
    page: int
    count: int  # of lines on all pages
    _: KW_ONLY
    at_once: int = AT_ONCE
    of: str = ""  # the address of the list, where the request may have another

    @property
    def pages(self) -> int:
        """How many pages there are."""
        return max(1, -(-self.count // self.at_once))

    @property
    def skip(self) -> int:
        """How many lines stand before this page."""
        return (self.page - 1) * self.at_once

    def address(self, page: int) -> str:
        """Return the present address with another page of this list."""
        if self.of:
            return f"{self.of}?{self.name}={page}"
        asked = {**request.args.to_dict(), self.name: str(page)}
        return url_for(request.endpoint or "", **{**(request.view_args or {}), **asked})


def part_of(name: str, count: int, *, at_once: int = AT_ONCE, of: str = "") -> Part:
    """Return the part that is asked for; beyond the last page the last one."""
    asked = request.args.get(name, "")
    page = int(asked) if asked.isascii() and asked.isdecimal() and len(asked) <= _DIGITS else 1
    return Part(name, min(max(page, 1), Part(name, 1, count, at_once=at_once).pages), count, at_once=at_once, of=of)
