"""English pages use the Common Era, while Thai pages and exports keep the Buddhist Era."""

import datetime as dt

import pytest
from flask import Flask
from flask_babel import Babel, force_locale

from saanphaen.web.core.text import years
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.plan_content import field_title
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.projects.fields import CODES, join_entry
from saanphaen.web.plans.projects.list_fields import fields_to_inputs, inputs_to_fields

PLAN = "แผนพัฒนาจังหวัดลำปาง พ.ศ. 2571–2575"


@pytest.fixture(autouse=True)
def _english():
    app = Flask("saanphaen.web")
    Babel(app, default_locale="en")
    with app.test_request_context():
        yield


@pytest.mark.parametrize(
    ("function", "arguments", "english", "thai", "exported"),
    [
        (years.format_year, [2570], "2027", "2570", "2570"),
        (years.format_year, ["2027"], "2027", "2027", "2027"),
        (years.format_fiscal_year, ["2570"], "FY 2027", "2570", "2570"),
        (years.format_fiscal_year, [None], "", "", ""),
        (years.year_range, [2571, 2575], "2028–2032", "2571–2575", "2571–2575"),
        (years.official_years, [2571, 2575], "B.E. 2571–2575", "", "B.E. 2571–2575"),
        (field_title, ["money.2027"], "2027", "พ.ศ. 2570", "B.E. 2570"),
        (short_date, [dt.date(2027, 1, 1)], "1 Jan 2027", "1 ม.ค. 70", "1 Jan 27"),
        (translated, [PLAN], "Lampang development plan 2028–2032", PLAN, "Lampang development plan B.E. 2571–2575"),
    ],
)
def test_the_era_depends_on_the_language_and_the_output(function, arguments, english, thai, exported):
    with years.export_years():
        assert function(*arguments) == exported
    with force_locale("th"):
        assert function(*arguments) == thai
    assert function(*arguments) == english


def test_a_meeting_number_keeps_its_official_year():
    assert translated("ประชุม ก.บ.จ. ครั้งที่ 1/2570") == "Provincial committee meeting 1/2570"


def test_an_untouched_english_project_form_changes_nothing():
    code = next(iter(CODES))
    slots = {"first_year": ["first_year"], code: [f"{code}/0"]}
    fields = {"first_year": "2571", code: join_entry("2570", "1/10/2570")}

    inputs = fields_to_inputs(slots, fields)

    assert list(inputs.values()) == ["2028", "2570", "1/10/2027"]
    assert inputs_to_fields(slots, inputs) == fields
