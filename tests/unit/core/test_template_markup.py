"""Templates lose their indentation but not their values' white space, and components escape their attributes."""

import pytest
from jinja2 import DictLoader, Environment
from markupsafe import Markup

from saanphaen.web.core.runtime.html_attributes import html_attributes
from saanphaen.web.core.runtime.template_whitespace import TrimIndentation

TYPED = " แผน\n   พัฒนา "


def render(source, name="page.html"):
    loader = DictLoader({name: source})
    templates = Environment(
        loader=loader, autoescape=True, trim_blocks=True, lstrip_blocks=True, extensions=[TrimIndentation]
    )
    return templates.get_template(name).render(typed=TYPED)


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("<p>\n  {{ typed }}\n</p>", f"<p>{TYPED}</p>"),
        ("แผน<b>\n  พัฒนา\n</b>จังหวัด", "แผน<b>พัฒนา</b>จังหวัด"),
        ("<b>two</b>\n  <i>words</i>", "<b>two</b> <i>words</i>"),
        ("one<b> space </b>stays", "one<b> space </b>stays"),
        ("<input>\n  label", "<input> label"),
        ('<a\n  id="{{ 1 }}"\n  {%- if typed %} hidden{% endif %}>\n  text\n</a>', '<a id="1" hidden>text</a>'),
        ("<textarea\n  required>\n{{ typed }}\n  </textarea>", f"<textarea required>\n{TYPED}\n  </textarea>"),
        ("<pre><code>a\n  b</code></pre>\n  c", "<pre><code>a\n  b</code></pre> c"),
    ],
)
def test_only_indentation_is_removed(source, expected):
    assert render(source) == expected


def test_other_kinds_of_template_keep_their_white_space():
    assert render("Dear\n\n  reader", "letter.txt") == "Dear\n\n  reader"


def test_arguments_become_escaped_attributes():
    arguments = {"class": "wide", "data_count": 0, "hidden": True, "open": False, "id": '"<', "title": Markup('"a"')}

    assert (
        html_attributes(arguments, "chip")
        == ' class="chip wide" data-count="0" hidden id="&#34;&lt;" title="&#34;a&#34;"'
    )
