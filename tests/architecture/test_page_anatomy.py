"""Staff templates leave headers, tabs, statuses, notices and tables to the layouts and components."""

import re
from pathlib import Path

import pytest

TEMPLATES = Path(__file__).parents[2] / "web" / "templates"
SHARED_OR_NOT_FOR_STAFF = ("layouts/", "macros/ui.html", "public/", "api/", "notifications/letter.html")


def css_class(*names):
    """Match a class in an attribute, also where a Jinja expression chooses it."""
    return rf"""class=["'](?:\{{\{{[^}}]*\}}\}}|[^"'>])*?(?:\{{\{{[^}}]*?" ?)?(?<![\w.-])(?:{"|".join(names)})(?![\w.(-])"""


HAND_WRITTEN = {
    "layout": r'extends [^%]*"(?:base|plain|layouts/_page)\.html"',
    "header": "<h1|" + css_class("page-head", "crumbs"),
    "tabs": css_class("tabs", "view-switch", "toolbar"),
    "status": css_class("chip", "badge") + "|chip-(?:active|brand|due|late|done)",
    "notice": css_class("notice", "alert") + "|notice-(?:due|late|done)",
    "table": r"<table\s+" + css_class("table"),
}


def templates_that_draw(part):
    sources = {path.relative_to(TEMPLATES).as_posix(): path.read_text("utf-8") for path in TEMPLATES.rglob("*.html")}
    return sorted(name for name, source in sources.items() if re.search(HAND_WRITTEN[part], source))


@pytest.mark.parametrize("part", HAND_WRITTEN)
def test_no_staff_template_draws_a_shared_part(part):
    assert [name for name in templates_that_draw(part) if not name.startswith(SHARED_OR_NOT_FOR_STAFF)] == []


@pytest.mark.parametrize(
    ("part", "markup"),
    [
        ("layout", '{% extends "base.html" %}'),
        ("header", "<h1>Plans</h1>"),
        ("tabs", '<nav class="no-print tabs">'),
        ("status", '<span class="{{ "chip" if is_late }}">'),
        ("notice", '<p class="notice{{ tone }}">'),
        ("table", '<table\n  class="table stacked">'),
    ],
)
def test_hand_written_markup_is_recognised(part, markup):
    assert re.search(HAND_WRITTEN[part], markup)
