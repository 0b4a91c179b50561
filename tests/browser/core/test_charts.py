"""Charts are accessible and readable with the staff and public styles, in both themes, and in print."""

from __future__ import annotations

import pytest
from flask import render_template_string

from tests.support.core.charts import samples
from tests.support.pages.browser import ConsoleErrors, assert_accessible

pytestmark = pytest.mark.browser

GALLERY = """{% from "macros/charts.html" import chart %}<!doctype html><html lang="th"><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>Charts</title><link rel="stylesheet" href="{{ asset(style) }}">
<body class="public"><main class="public-main p-3"><h1>Charts</h1>{% for spec in specs %}{{ chart(spec) }}{% endfor %}</main>"""

UNREADABLE_LABELS = """() => [...document.querySelectorAll("figure > svg")].flatMap((svg) => {
  const frame = svg.getBoundingClientRect();
  const labels = frame.width ? [...svg.querySelectorAll("text")].map((text) => [text, text.getBoundingClientRect()]) : [];
  const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom;
  return labels.filter(([text, box]) => box.left < frame.left - 1 || box.right > frame.right + 1
    || parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a < 12
    || labels.some(([, other]) => overlap(box, other))).map(([text]) => text.textContent);
})"""


@pytest.mark.parametrize(("size", "style", "theme"), [("desk", "app.css", "light"), ("phone", "public.css", "dark")])
def test_charts_are_accessible_and_their_labels_do_not_collide(office, address, own_page, *, size, style, theme):
    with office.app.test_request_context():
        gallery = render_template_string(GALLERY, style=style, specs=samples().values())
    page = own_page(size, color_scheme=theme)
    complaints = ConsoleErrors(page)
    page.route("**/sign-in", lambda route: route.fulfill(response=route.fetch(), body=gallery))  # keeps the real CSP

    page.goto(f"{address}/sign-in")
    page.locator("summary").nth(1).click()
    page.evaluate("document.fonts.ready")

    assert_accessible(page, "charts")
    assert page.evaluate(UNREADABLE_LABELS) == []
    assert complaints.serious() == []
    page.emulate_media(media="print")
    assert page.locator("table").first.evaluate("table => table.checkVisibility()")
