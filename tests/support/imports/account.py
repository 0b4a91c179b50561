"""Reads and submits the account, which is a part of an import preview's own form."""

from __future__ import annotations

from werkzeug.datastructures import MultiDict

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.calendar import day_of
from tests.support.pages.page_text import find_elements, texts_at

ACCOUNT = "//form[input[@name='has_account']]"
OPEN = "//*[@data-account-question]"


def open_reasons(page):
    return find_elements(page, f"{OPEN}/@data-account-question")


def is_known(page):
    return bool(find_elements(page, "//dl[contains(@class, 'account-sums')]"))


def import_button(page):
    return texts_at(page, f"{ACCOUNT}//button[contains(@class, 'btn-primary')]")[0]


def selected(page):
    """Return the selected value of each list in the account, by its key without the sheet."""
    lists = find_elements(page, f"{ACCOUNT}//select[starts-with(@name, 'account:')]")
    return {control.name.removeprefix("account:").partition("@")[0]: control.value for control in lists}


def send_account(browser, page, answers=None, *, imports=True, **entries):
    """Submit the drawn form with answers, whose keys begin those of their controls, and return the next page."""
    (form,) = find_elements(page, ACCOUNT)
    sent = MultiDict(form.form_values())
    names = form.xpath(".//@name[starts-with(., 'account:')]")
    for key, value in (answers or {}).items():
        sent[next(name for name in names if name.startswith(f"account:{key}"))] = value
    for name, value in {**entries, **({} if imports else {"refresh": ""})}.items():
        sent[name] = value
    answer = browser.client.post(form.action, data=sent)
    return browser.get(answer.location) if answer.status_code == 303 else answer


def missing_date(browser, form):
    """Return the entries with which a planner types today's date, if the file has left that field of a form empty."""
    drawn = dict(form.form_values())
    if "v:as_of:day" not in form.inputs or drawn.get("v:as_of:day"):
        return {}
    today = day_of(browser.client.application.extensions[EXTENSION].engine.clock.now())
    return {"v:as_of:day": today.day, "v:as_of:month": today.month, "v:as_of:year": today.year + 543}


def type_missing_date(page, day):
    """In a real browser, type the date of the figures if the file has left that field empty."""
    if not page.input_value("[name='v:as_of:day']"):
        page.fill("[name='v:as_of:day']", str(day.day))
        page.select_option("[name='v:as_of:month']", str(day.month))
        page.fill("[name='v:as_of:year']", str(day.year + 543))
