"""Search normalisation treats texts that look alike or are typed alike as equal."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from saanphaen.engine import sqlite3
from saanphaen.engine.search_text import ESCAPE, fold, fts_phrase, like_pattern, mended


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("ปี ๒๕๗๑", "ปี 2571"),
        ("ABC", "abc"),
        ("น้ำ", "น\u0e49\u0e4d\u0e32"),  # SARA AM in two parts, after the tone mark
        ("น้ำ", "น\u0e4d\u0e49\u0e32"),  # and before it
        ("แผน", "เเผน"),  # two SARA E look like one SARA AE
        ("แผน\u200bพัฒนา", "แผนพัฒนา"),  # a break that nobody sees
        ("ครั้งที่ 1 ใหม่", "ครั\uf70bงที\uf70a 1 ใหม\uf88b"),  # marks of fonts, out of a PDF
        ("  สอง   คำ ", "สอง คำ"),
        ("é", "e\u0301"),
    ],
)
def test_what_looks_alike_is_found_alike(one: str, other: str) -> None:
    assert fold(one) == fold(other)


def test_a_fixed_text_looks_as_it_did() -> None:
    assert mended("เเผน ๒๕๗๑\n น\u0e4d\u0e49\u0e32\u200bPlan") == "แผน ๒๕๗๑\n น้ำPlan"


@given(st.text(max_size=40))
def test_folding_again_changes_nothing(text: str) -> None:
    assert fold(fold(text)) == fold(text)


@given(st.text(alphabet="ก%_\\\"' *abน้", max_size=12), st.text(alphabet="ก%_\\\"' *abน้", max_size=6))
def test_a_pattern_means_its_text_and_nothing_else(hay: str, needle: str) -> None:
    with sqlite3.connect(":memory:") as database:
        (found,) = database.execute("SELECT ? LIKE ? ESCAPE ?", (hay, like_pattern(needle), ESCAPE)).fetchone()

    assert bool(found) == (needle in hay)


@given(st.text(alphabet='กขค"*()-:^ANDORNOT ', min_size=3, max_size=12))
def test_a_phrase_has_no_operators(text: str) -> None:
    words = fold(text)
    with sqlite3.connect(":memory:") as database:
        database.execute("CREATE VIRTUAL TABLE w USING fts5(words, tokenize = 'trigram case_sensitive 1')")
        database.execute("INSERT INTO w VALUES (?)", (f"หน้า {words} หลัง",))
        found = database.execute("SELECT 1 FROM w WHERE w MATCH ?", (fts_phrase(words),)).fetchone()

    assert len(words) < 3 or found


@pytest.mark.parametrize(
    ("copied", "meant"),
    [("ส านักงานจังหวัดล าปาง", "สำนักงานจังหวัดลำปาง"), ("ต้นน ้า", "ต้นน้ำ"), ("ต้นน้ า", "ต้นน้ำ"), ("สระ า", "สระ า")],
)
def test_a_blank_where_a_pdf_has_lost_the_ring_of_sara_am_is_that_ring(copied, meant):
    assert mended(copied) == meant
