"""The preview of every email template has sample data for all its placeholders."""

from __future__ import annotations

import re

import pytest
from flask_babel import Domain
from lxml import html

from saanphaen.web.core.text.notifications import MESSAGE_TEXTS
from saanphaen.web.notifications.messages import template_language
from tests.support.pages.edit_forms import send_edit_form
from tests.support.product import Product
from tests.support.web import Browser

HOLE = re.compile(r"“\s*–?”|\(\s*\)|\S  +\S| [.,:](?!\w)|[:–] $|–\.?$|^\s|\{\{|%\(|\bNone\b|\b0\b")


@pytest.fixture
def admin(shared_product: Product) -> Browser:
    browser = Browser(shared_product.app.test_client())
    browser.post("/demo/switch", {"person": shared_product.holder("system_admin@TH").actor.id, "capacity": ""})
    return browser


def _lines(page: str) -> list[str]:
    (preview,) = html.fromstring(page).find_class("letter-example")
    return [one.text_content() for one in preview.xpath(".//p | .//dd | .//li")]


@pytest.mark.parametrize("language", ["th", "en"])
def test_every_preview_fills_every_placeholder(admin: Browser, language: str, monkeypatch: pytest.MonkeyPatch) -> None:
    empty = []
    for method in ("gettext", "ngettext"):  # Thai has no spaces between words, so a missing value can leave no trace
        translate = getattr(Domain, method)

        def watched(domain, text, *args, _translate=translate, **values):
            empty.extend((text, key) for key, value in values.items() if value in ("", "–", None))
            return _translate(domain, text, *args, **values)

        monkeypatch.setattr(Domain, method, watched)

    for name in MESSAGE_TEXTS:
        page = admin.get(f"/message-texts/edit?name={name}&language={language}").text
        assert "<dd>" in page or name in {"digest", "new_tasks", "acted_for", "way_in"}, name  # these have no table
        assert [line for line in _lines(page) if not line or HOLE.search(line)] == [], name

        template = " ".join(html.fromstring(page).xpath("//*[@name='subject']/@value | //*[@name='body']/text()"))
        used = [word for word in template_language.INLINE_PLACEHOLDERS if "{{" + word + "}}" in template]
        used += ["task", "about", "unit", "due"] if "due" in name else []
        body = "\n\n".join(word + "={{" + word + "}}" for word in used)
        form = {"subject": "x", "body": body, "act": "preview"}
        filled = dict(
            line.split("=", 1)
            for line in _lines(send_edit_form(admin, f"/message-texts/edit?name={name}&language={language}", form).text)
            if "=" in line
        )
        assert [word for word in used if not filled[word]] == [], name
    assert empty == []
