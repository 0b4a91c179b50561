"""Help is found by everyday words and short questions in both languages."""

import pytest

from saanphaen.web.core.help import guide
from saanphaen.web.core.help.questions import question_subject
from saanphaen.web.core.help.topics import find_topics, keywords
from saanphaen.workflows.core.search.terms import SearchTerms


def topics(query):
    return list(find_topics(SearchTerms.parse(query)))


def test_every_page_is_found_by_its_titles_and_keywords():
    assert keywords().keys() == guide.pages("en").keys()
    missed = [
        (slug, query)
        for slug, phrases in keywords().items()
        for query in (guide.pages("en")[slug].title, guide.pages("th")[slug].title, phrases[0], phrases[-1])
        if slug not in topics(query)[:3]
    ]
    assert missed == []


@pytest.mark.parametrize(
    ("query", "slug"),
    [
        ("How do I withdraw my request?", "taking-back"),
        ("withdrawal", "taking-back"),
        ("inserting approval steps", "change-process"),
        ("modify workflow", "change-process"),
        ("I can't log in", "sign-in"),
        ("I lost my phone yesterday", "two-factor"),
        ("Ask to have it back", "taking-back"),
        ("จะถอนคำร้องได้อย่างไรครับ", "taking-back"),
        ("วิธีเพิ่มขั้นตอนการอนุมัติ", "change-process"),
        ("มือถือหายทำยังไง", "two-factor"),
    ],
)
def test_the_closest_page_comes_first(query, slug):
    assert topics(query)[0] == slug


@pytest.mark.parametrize("text", ["ผ้าไหม", "จะนะ", "ความต้องการ", "canal", "whole plan"])
def test_a_word_that_resembles_a_question_word_is_kept(text):
    assert question_subject(text) == text


@pytest.mark.parametrize("query", ["", "%", "?", "zeppelin"])
def test_a_search_without_known_words_finds_nothing(query):
    assert topics(query) == []
