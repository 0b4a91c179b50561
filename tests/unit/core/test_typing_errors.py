"""A word is found again after any one typing error."""

import pytest

from saanphaen.workflows.core.search.terms import normalised
from saanphaen.workflows.core.search.typing_errors import TypedWord


def misspellings(word, stray):
    for position, letter in enumerate(word):
        before = word[:position]
        after = word[position + 1 :]
        yield before + after
        yield before + stray + after
        yield before + stray + letter + after
        yield before + after[:1] + letter + after[1:]


@pytest.mark.parametrize(("word", "stray"), [("ceramics", "x"), ("water", "x"), ("เซรามิก", "ค"), ("ลำปาง", "ค")])
def test_every_single_error_is_corrected(word, stray):
    text = normalised("ส่งเสริมเซรามิกลำปางสู่สากล clean water and ceramics fair")

    for misspelt in set(misspellings(word, stray)) - {word}:
        typed = TypedWord(normalised(misspelt))
        assert any(word in typed.spellings(place) for place in typed.surroundings(text)), misspelt
        assert any(before in text and after in text for before, after in typed.intact_parts), misspelt


@pytest.mark.parametrize("word", ["2571", "0017.2/15", "fy2571-new", "map", "น้ำ"])
def test_numbers_and_short_words_are_not_corrected(word):
    assert not TypedWord(normalised(word)).is_correctable
