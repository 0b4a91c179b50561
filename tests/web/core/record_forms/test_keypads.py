"""A field that accepts negative numbers gets the full keyboard, because an iPhone's keypads have no minus key."""

from decimal import Decimal

from flask import render_template_string
from lxml import html

from saanphaen.web.core.record_forms import Form, Money, Number, WholeNumber

FIELDS = '{% from "macros/form.html" import form_fields with context %}{{ form_fields(form) }}'


class NumbersForm(Form):
    growth = Number("Growth")
    offset = WholeNumber("Days", within=range(-30, 31))
    recalled = Money("Recalled", signed=True)
    weight = Number("Weight", minimum=Decimal(0))
    votes = WholeNumber("Votes")


def test_only_fields_that_refuse_negative_numbers_get_a_keypad(office):
    with office.app.test_request_context():
        page = html.fromstring(render_template_string(FIELDS, form=NumbersForm()))

    assert page.xpath("//input[@inputmode='decimal' or @inputmode='numeric']/@name") == ["weight", "votes"]
    assert {"growth", "offset", "recalled"} < set(page.xpath("//input/@name"))
