"""Make the site's search find Thai words.

Sphinx splits text at combining marks, which cuts a Thai word apart at each vowel or tone mark. Thai also has no spaces
between words, so the index keeps whole phrases and Sphinx's partial matching finds the words inside them.
"""

from __future__ import annotations

import re
from functools import cache

from sphinx.application import Sphinx
from sphinx.search.en import SearchEnglish
from typing_extensions import override

from saanphaen.engine import THAI_MARKS

_WORD = re.compile(rf"[\w{THAI_MARKS}]+")
_stem = cache(SearchEnglish({}).stem)  # Sphinx caches stems only within one page


class EnglishAndThai(SearchEnglish):
    """English search that treats Thai combining marks as part of a word, in the index and in the query."""

    js_splitter_code = r"var splitQuery = (query) => query.match(/[\p{Letter}\p{Mark}\p{Number}_]+/gu) ?? [];"

    @override
    def split(self, input: str) -> list[str]:
        # Sphinx skips partial matches if any indexed word matches exactly. The suffix prevents that for Thai.
        return [word if word.isascii() else f"{word}_" for word in _WORD.findall(input)]

    @override
    def stem(self, word: str) -> str:
        return _stem(word.lower()) if word.isascii() else word.lower()


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.add_search_language(EnglishAndThai)
