"""The checks of pages in `make check` report the mistakes that they look for, and accept correct code."""

import pytest

from saanphaen.web.release.page_checks.template_scopes import check_templates
from saanphaen.web.release.page_checks.unsent_inputs import check_inputs

FORMS = """
class Prefixed(Form):
    name_prefix = "v:"

class ProposalForm(Prefixed):
    grounds = LongText("Grounds")

class ListQuery(Query):
    typed_into_the_url = Code()

class UploadAction(Action):
    asked = Flag(name={name!r})
"""


def web_folder(tmp_path, files):
    for name, text in files.items():
        path = tmp_path / "web" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, "utf-8")
    return tmp_path / "web"


@pytest.mark.parametrize(
    ("source", "problem"),
    [
        ("{% call table() %}{% set gaps = 1 %}{{ gaps }}{% endcall %}\n{% if gaps %}{% endif %}", ":2: `gaps` is set"),
        ("{% block a %}{% set gaps = 1 %}{% endblock %}{% block b %}{{ gaps }}{% endblock %}", ":1: `gaps` is set"),
        ("{% set found = 0 %}{% for a in b %}{% set found = 1 %}{% endfor %}\n{{ found }}", ":2: `found` is set"),
        ("{% macro link(page=1, funder=funder) %}{% endmacro %}", ":1: the default of `funder`"),
        ("{% macro link(funder=funder.value) %}{% endmacro %}", ":1: the default of `funder`"),
    ],
)
def test_a_lost_value_is_reported_with_its_line(tmp_path, source, problem):
    (reported,) = check_templates(web_folder(tmp_path, {"templates/page.html": source}))

    assert reported.startswith(f"web/templates/page.html{problem}")


@pytest.mark.parametrize(
    "source",
    [
        "{% if a %}{% set gaps = 1 %}{% endif %}{% call table() %}{{ gaps }}{% endcall %}{{ gaps }}",
        "{% set name = 0 %}{% for a in b %}{% set name = a %}{{ name }}{% endfor %}{{ name }}",
        "{% set sums = namespace(a=0) %}{% for a in b %}{% set sums.a = a %}{% endfor %}{{ sums.a }}",
        "{% macro row() %}{% set name = 1 %}{{ name }}{% endmacro %}{{ name }}",
        "{% macro link(chosen=funder) %}{% endmacro %}",
    ],
)
def test_correct_scopes_are_accepted(tmp_path, source):
    assert list(check_templates(web_folder(tmp_path, {"templates/page.html": source}))) == []


def test_an_input_that_lacks_the_prefix_of_its_field_is_reported(tmp_path):
    files = {"plans/forms.py": FORMS.format(name="grounds"), "templates/page.html": '{{ _("Why", grounds=text) }}'}

    (reported,) = check_inputs(web_folder(tmp_path, files))

    assert reported.startswith("web/plans/forms.py:12: no page sends `grounds`.")


@pytest.mark.parametrize(
    ("name", "sender"),
    [
        ("v:grounds", {}),
        ("seen", {"templates/page.html": '<input name="seen">'}),
        ("seen", {"templates/page.html": "{{ hidden(at=page(1), seen=1) }}"}),
        ("seen", {"frontend/src/page.js": "send({ uid, seen });"}),
        ("seen", {"plans/preview.py": "checkbox = UploadAction.asked.name"}),
    ],
)
def test_an_input_is_sent_by_a_field_a_template_a_script_or_a_view(tmp_path, name, sender):
    assert list(check_inputs(web_folder(tmp_path, {"plans/forms.py": FORMS.format(name=name), **sender}))) == []
