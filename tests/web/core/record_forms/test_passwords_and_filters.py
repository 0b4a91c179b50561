"""A password is neither changed nor shown again, a filter reads the URL, and a folded form opens for its errors."""

import datetime as dt

from flask import render_template_string
from lxml import html

from saanphaen.web.core.record_forms import FilterForm, Form, Password, Text, TypedDay

FOLD = '{% from "macros/form.html" import folded_form with context %}{{ folded_form(form, "Close") }}'


class ClosingForm(Form):
    password = Password("Password")
    reason = Text("Reason", limit=20)


class PeriodFilter(FilterForm):
    since = TypedDay("From", required=False)


def test_a_password_is_read_exactly_as_typed(office):
    with office.app.test_request_context(method="POST", data={"password": " เเก  x ", "reason": "Left"}):
        form = ClosingForm()
        assert form.validate()
        assert form.password == " เเก  x "


def test_a_refused_form_opens_its_fold_and_omits_the_password(office):
    with office.app.test_request_context(method="POST", data={"password": "four secret words"}):
        assert not html.fromstring(render_template_string(FOLD, form=ClosingForm())).xpath("//details[@open]")
        form = ClosingForm()
        assert not form.validate()
        page = render_template_string(FOLD, form=form)

    assert "four secret words" not in page
    assert html.fromstring(page).xpath("//details[@open]//*[@type='password']/@autocomplete") == ["current-password"]


def test_a_filter_reads_the_arguments_of_the_url(office):
    with office.app.test_request_context("/?since=2026-10-01"):
        form = PeriodFilter()
        assert form.validate()
        assert form.since == dt.date(2026, 10, 1)
