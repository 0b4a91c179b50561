"""Corrects typing errors from the texts that the user may read.

There is no word list: each search reads the current texts, so it cannot suggest a hidden record or an erased name.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import islice, product
from math import inf
from typing import Any, Final

from saanphaen.web.core.help.wording import has_synonyms
from saanphaen.web.core.search.sources import SearchRequest, SearchSource
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.search.queries import similar_texts
from saanphaen.workflows.core.search.terms import TRIGRAM_LENGTH, SearchTerms
from saanphaen.workflows.core.search.typing_errors import TypedWord

_MAX_ATTEMPTS: Final = 3
_MAX_ERRORS: Final = 2  # misspelt words in one search
_PLACES_PER_TEXT: Final = 3
_FREQUENT: Final = 5
_DISTINCTIVE_LENGTH: Final = 7
_SHORT_THAI: Final = 5
_WORD_ENDING_LENGTH: Final = 2
_SAME_SOUNDS: Final = ("กขคฆ", "สศษซ", "ดตทธฐฑฒถฎฏ", "นณญรลฬ", "บปพภฟ", "ไใ", "ิี", "ึื", "ุู")
_BY_SOUND: Final = {
    **{ord(letter): letters[0] for letters in _SAME_SOUNDS for letter in letters},
    **dict.fromkeys(range(0x0E47, 0x0E4D), ""),  # tone marks
}


class Speller:
    """Corrects the words of one request."""

    def __init__(self, search: SearchRequest, sources: Sequence[SearchSource[Any]]) -> None:
        self._search = search
        self._sources = sources
        self._spellings: dict[str, list[str]] = {}

    def corrections(self, terms: SearchTerms) -> Iterator[SearchTerms]:
        """Yield the likeliest corrections of the words that no readable text contains."""
        choices = []
        errors = 0
        for word in terms.words:
            if word not in self._spellings:
                self._spellings[word] = self._find_spellings(TypedWord(word))
            errors += word not in self._spellings[word]
            if errors > _MAX_ERRORS:
                return
            choices.append(list(enumerate(dict.fromkeys([*self._spellings[word], word]))))
        combinations = sorted(product(*choices), key=lambda words: sum(place for place, _word in words))
        for combination in combinations[:_MAX_ATTEMPTS]:
            yield SearchTerms.parse(" ".join(word for _place, word in combination))

    def joins_known_words(self, terms: SearchTerms) -> bool:
        """Return whether a search only lacks spaces: the short lists have all its words, and nothing similar to it."""
        pieces = SearchTerms.parse(" ".join(split_into_tokens(terms.text)))
        if any(len(piece) < TRIGRAM_LENGTH for piece in pieces.words):
            return False
        joined = [TypedWord(word) for word in terms.words if word not in pieces.words]
        return (
            bool(joined)
            and all(any(piece in text for text in self._listed_texts) for piece in pieces.words)
            and not any(any(typed.surroundings(text)) for typed in joined for text in self._listed_texts)
        )

    @cached_property
    def _listed_texts(self) -> list[str]:
        return [text for source in self._sources if source.texts for text in source.texts(self._search)]

    def _find_spellings(self, typed: TypedWord) -> list[str]:
        """Return the word itself if a text has it, or else its corrections. Distant records are the last resort."""
        if not typed.is_correctable:
            return [typed.word]
        exact = SearchTerms((typed.word,))
        places: Counter[str] = Counter()
        for texts, enough in self._batches(typed):
            for text in texts:
                if typed.halves[0] in text or typed.halves[1] in text:
                    if exact.are_in(text):
                        return [typed.word]
                    places.update(islice(typed.surroundings(text), _PLACES_PER_TEXT))
            if places.total() >= enough and (spellings := _likeliest(typed, places)):
                return spellings
        return []

    def _batches(self, typed: TypedWord) -> Iterator[tuple[Iterable[str], float]]:
        """Yield readable texts, the cheapest first, each with the number of similar places that ends the search.

        A short word resembles many others, so it is always compared with the near records, offices and people.
        """
        search = self._search
        frequent = _FREQUENT if len(typed.text) >= _DISTINCTIVE_LENGTH else inf
        yield self._listed_texts, frequent
        readable = [part for source in self._sources if source.entries for part in search.shared(source.entries)]
        for part in readable:
            yield similar_texts(search.read.session, typed, [part], distant=False), frequent
        finders = (source.similar_texts for source in self._sources if source.similar_texts)
        yield (text for find in finders for text in find(search, typed)), 1
        for part in readable:
            yield similar_texts(search.read.session, typed, [part], distant=True), 1


def _likeliest(typed: TypedWord, places: Counter[str]) -> list[str]:
    """Prefer spellings that sound the same, then whole words, the same first letter, frequent and longer ones."""
    counts: Counter[str] = Counter()
    for place, count in places.items():
        counts.update(dict.fromkeys(typed.spellings(place), count))
    ranked = []
    typed_words = split_into_tokens(typed.text)
    for spelling, count in counts.items():
        sounds_different = spelling.translate(_BY_SOUND) != typed.text.translate(_BY_SOUND)
        words = split_into_tokens(spelling)
        word_count = len(words)
        # A similar place may begin inside a word, as นดวัน does in กำหนดวัน.
        starts_inside_word = not spelling.isascii() and len(words[0]) <= _WORD_ENDING_LENGTH < len(typed_words[0])
        is_fragment = word_count > 1 and (len(spelling) <= _SHORT_THAI or starts_inside_word)
        # เซ็นแผน (sign the plan) is two correct words, and no error for เป็นแผน.
        replaces_known_word = word_count >= len(typed_words) > 1 and any(
            has_synonyms(word) and word not in spelling for word in typed_words
        )
        if not (sounds_different and (is_fragment or replaces_known_word)):
            order = (sounds_different, word_count, spelling[0] != typed.text[0], -count, -len(spelling))
            ranked.append((order, spelling))
    return [spelling for _order, spelling in sorted(ranked)[:_MAX_ATTEMPTS]]
