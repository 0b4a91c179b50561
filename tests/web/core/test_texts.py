"""Cached translations and URLs in templates are correct for every language and URL prefix."""

from __future__ import annotations

import pytest
from flask import Flask, render_template_string, url_for
from flask_babel import force_locale

from saanphaen.web.core.http.url_cache import with_query
from saanphaen.web.core.text.formatting import quantity
from tests.support.web import Office

SHOWN = '{{ _("Search everything") }}|{{ _("done %(when)s", when=when) }}|{{ url_for("tasks.inbox") }}'


def _shown(app: Flask, language: str, under: str = "") -> str:
    with app.test_request_context("/", environ_overrides={"SCRIPT_NAME": under}), force_locale(language):
        return render_template_string(SHOWN, when="<b>")


def test_each_language_has_its_own_words_and_variables_are_escaped(office: Office) -> None:
    app = office.app
    first, again = ([_shown(app, language) for language in ("th", "en")] for _ in range(2))

    assert first == again
    assert first[1] == "Search everything|done &lt;b&gt;|/tasks"
    assert first[0].startswith("ค้นทั้งระบบ")
    assert "&lt;b&gt;" in first[0]


def test_addresses_follow_the_place_under_which_the_site_is_reached(office: Office) -> None:
    shown = [_shown(office.app, "en", under).rpartition("|")[2] for under in ("", "/plan", "")]

    assert shown == ["/tasks", "/plan/tasks", "/tasks"]
    with office.app.test_request_context("/", environ_overrides={"SCRIPT_NAME": "/plan"}):
        for query in ({"q": "ก &=#+%/:~", "due": None, "seen": 0}, {"q": None}):
            assert with_query("tasks.inbox", **query) == url_for("tasks.inbox", **query)


@pytest.mark.parametrize(("language", "expected"), [("th", "ร้อยละ 86.3"), ("en", "86.3%")])
def test_a_percentage_follows_the_word_order_of_the_language(office, language, expected):
    with office.app.test_request_context(), force_locale(language):
        assert quantity("86.3", "ร้อยละ") == expected
