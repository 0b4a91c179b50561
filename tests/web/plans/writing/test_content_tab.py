"""The Content tab opens on the plan's text, with its outline and with comments at their passages."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.workflows.plans.content.objects.kinds import Issue, Section
from tests.support.files.images import illustrated
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import DESK, add_content_object, chapter, content_of
from tests.support.plans.writing_pages import writer_browser

EDITION = f"/plans/{LAMPANG}?tab=chapters"
FILLED_BUTTON = "//main//*[contains(@class, 'btn-primary')]"


def values(page, path):
    return html.fromstring(page.text).xpath(path)


def write_comment(browser, uid, text, **place):
    owner = values(browser.get(f"{DESK}/comments?about={uid}"), "//*[@id='owner']/*/@value")[-1]
    assert browser.post(f"{DESK}/comments", {"uid": uid, "text": text, "owner": owner, **place}).status_code == 303


@pytest.mark.parametrize("url", [DESK, f"{DESK}?read=removed&page=x", EDITION])
def test_the_tab_opens_on_the_first_text_and_pages_on_to_the_strategy(drafting, url):
    parent = add_content_object(drafting, chapter("Background"))
    add_content_object(drafting, chapter("Province", "It has 13 districts."), parent)
    add_content_object(drafting, Issue(name="Water"))
    planner = writer_browser(drafting)

    page = planner.get(url, follow_redirects=True)
    following = planner.get(values(page, "//a[@rel='next']/@href")[0])

    assert texts_at(page, "//*[@id='outline']//*[@aria-current]") == ["1.1 Province"]
    assert texts_at(page, "//*[@data-text]/*[@class='rich']") == ["It has 13 districts."]
    assert values(page, "//a[@rel='prev'] | //main//textarea") == []
    assert texts_at(following, "//*[@data-text]//h3") == ["1. Water"]
    assert texts_at(following, "//*[@id='outline']//*[@aria-current]/span[last()]") == ["1"]


@pytest.mark.parametrize("url", [DESK, EDITION])
def test_the_views_have_the_header_of_the_overview_and_empty_ones_are_under_more(drafting, url):
    add_content_object(drafting, Issue(name="Water"))
    planner = writer_browser(drafting)
    header = "//*[@class='page-head']"
    expected = texts_at(planner.get(f"/plans/{LAMPANG}"), header)

    opened = planner.get(url, follow_redirects=True)
    text, checks, *changes = values(opened, "//*[@class='toolbar']/nav/a/@href")
    assert changes == ([f"{DESK}/changes"] if url == DESK else [])
    (remarks,) = values(opened, "//*[@data-more-actions]//a[contains(@href, 'tab=remarks')]/@href")

    for view in (text, remarks, checks, *changes):
        page = planner.get(view)
        assert texts_at(page, header) == expected
        assert values(page, "//*[@class='toolbar']/nav/a[@aria-current]/@href") == [view]


def test_only_a_writer_is_invited_to_start_or_edit(drafting):
    planner = writer_browser(drafting)
    governor = drafting.browser(drafting.holder("governor@TH-52").actor.id)
    assert values(planner.get(DESK), f"{FILLED_BUTTON}/@value") == ["template"]
    assert values(governor.get(DESK), FILLED_BUTTON) == []

    uid = add_content_object(drafting, chapter("Province", "Thirteen districts"))

    assert values(planner.get(DESK), f"{FILLED_BUTTON}/@href") == [f"{DESK}/{uid}"]
    assert "Thirteen districts" in governor.get(DESK).text
    assert values(governor.get(DESK), FILLED_BUTTON) == []


def test_a_comment_follows_the_words_that_it_quotes_or_leads_if_they_are_gone(drafting):
    uid = add_content_object(drafting, chapter("Province", "First", "Second has <b> in it", "Third"))
    planner = writer_browser(drafting)
    write_comment(planner, uid, "Why?", quote="has <b>")
    write_comment(planner, uid, "Outdated", quote="deleted words")

    page = planner.get(DESK)

    texts = texts_at(page, "//*[@class='rich']/p | //*[@data-comment]")
    assert [text.split()[0] for text in texts] == ["Outdated", "First", "Second", "Why?", "Third"]
    assert texts[2] == "Second has <b> in it"
    assert texts_at(page, "//main//mark") == ["has <b>"]
    assert values(page, "//a[*[@data-remarked]]/@href") == [f"{DESK}?read={uid}"]


def test_a_comment_on_a_cell_follows_its_table(drafting):
    illustrated(drafting)
    (section,) = content_of(drafting).every(Section)
    table = next(block for block in section.body.blocks if block.table)
    planner = writer_browser(drafting)
    write_comment(planner, section.uid, "Source?", anchor=table.id, row="1", column="1")

    assert values(planner.get(DESK), "//*[@data-comment]/preceding-sibling::*[1]/figure[last()]//table")
