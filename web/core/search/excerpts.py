"""Cuts excerpts, and marks the search words in them."""

from __future__ import annotations

import re
from typing import Final

from markupsafe import Markup

from saanphaen.web.core.help.questions import is_filler
from saanphaen.workflows.core.search.terms import SearchTerms

_ATTACHED: Final = "[\u0e31\u0e33-\u0e3a\u0e47-\u0e4e]"  # characters that must stay with the preceding consonant
_TRAILING: Final = re.compile(f"{_ATTACHED}*")
_EITHER_DIGIT: Final = {ord(str(digit)): f"[{digit}{chr(0x0E50 + digit)}]" for digit in range(10)}
# The number of characters that an excerpt shows before the first match.
_LEAD: Final = 30


class Highlighter:
    """Finds the words of one search in displayed texts."""

    def __init__(self, terms: SearchTerms) -> None:
        words = sorted(terms.text.split(), key=len, reverse=True)
        choices = "|".join(_word_pattern(word, terms) for word in words) or "(?!)"
        self._pattern = re.compile(f"((?:{choices}){_ATTACHED}*)", re.IGNORECASE)

    def has_match_beyond_title(self, text: str, title: str) -> bool:
        """Return whether a text has a search word that its title lacks."""
        return any(match[0].lower() not in title.lower() for match in self._pattern.finditer(text))

    def excerpt(self, text: str, length: int) -> Markup:
        """Return about `length` characters that include the first match, as HTML."""
        match = self._pattern.search(text)
        is_far = match is not None and len(text) > length and match.end() > length // 2
        start = _boundary(text, max(match.start() - _LEAD, 0)) if match and is_far else 0
        end = _boundary(text, start + length)
        pieces = self._pattern.split(f"{'…' if start else ''}{text[start:end]}{'…' if text[end:] else ''}")
        mark = Markup("<mark>{}</mark>")
        return Markup().join(mark.format(piece) if index % 2 else piece for index, piece in enumerate(pieces))


def _word_pattern(word: str, terms: SearchTerms) -> str:
    """Match English letters and filler words only as whole words, and other short words at the start of a word."""
    pattern = re.escape(word).translate(_EITHER_DIGIT)
    if word.isascii() and word.isalpha() and (len(word) == 1 or is_filler(word)):
        return f"(?<![a-z]){pattern}(?![a-z])"
    return f"(?<![a-z]){pattern}" if word in terms.prefixes else pattern


def _boundary(text: str, position: int) -> int:
    """Move a cut to the right, past any Thai marks that belong to the preceding consonant."""
    trailing = _TRAILING.match(text, position)
    return trailing.end() if trailing else position
