"""On paper, what people have typed keeps its lines, its lists and its tables."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page

from engine import SYSTEM
from tests.support.browser import sign_in
from tests.support.web import Office

pytestmark = pytest.mark.browser

TYPED = "Heading\n\n- first\n   - inner\nRoad\tSeventy\nWaterworks\tNine"
WHERE = """(typed, words) => Object.fromEntries(words.map(word => {
  const texts = document.createTreeWalker(typed, NodeFilter.SHOW_TEXT), range = document.createRange();
  while (texts.nextNode() && !texts.currentNode.data.includes(word));
  const at = texts.currentNode.data.indexOf(word);
  range.setStart(texts.currentNode, at);
  range.setEnd(texts.currentNode, at + word.length);
  return [word, range.getBoundingClientRect().toJSON()];
}))"""
WORDS = ["Heading", "first", "inner", "Road", "Seventy", "Waterworks", "Nine"]


def test_lines_lists_and_tables_keep_their_shape_in_print(office: Office, address: str, desk: Page) -> None:
    done, open_task = office.taken(), office.taken()
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.tasks.complete(done.id, {}, comment=TYPED)
    sign_in(desk, address, person="somchai")
    desk.goto(f"{address}/tasks/{done.id}")
    desk.emulate_media(media="print")

    at = desk.locator(".typed:visible", has_text="Heading").first.evaluate(WHERE, WORDS)

    line = at["inner"]["y"] - at["first"]["y"]
    assert line > 0
    assert at["first"]["y"] - at["Heading"]["y"] == pytest.approx(2 * line, abs=1)  # the empty line
    assert at["inner"]["x"] > at["first"]["x"]
    assert at["inner"]["y"] < at["Road"]["y"] == at["Seventy"]["y"] < at["Waterworks"]["y"] == at["Nine"]["y"]
    assert at["Seventy"]["x"] == at["Nine"]["x"] > at["Waterworks"]["right"]
    shown = desk.locator("details.fold:not([open]) > :not(summary)").evaluate_all(
        "parts => parts.map(part => part.checkVisibility())"
    )
    assert shown
    assert all(shown), "what is folded is printed too"

    desk.emulate_media(media="screen")
    desk.goto(f"{address}/tasks/{open_task.id}")
    desk.get_by_label("สาระสำคัญเปลี่ยน").check()
    field = desk.locator("textarea:visible").first
    field.fill("\n".join([TYPED] * 12))
    desk.emulate_media(media="print")

    assert field.evaluate("field => field.scrollHeight - field.clientHeight") <= 1  # no line is scrolled away
