"""Enters statements and imports budget files through the pages of a budget year."""

from io import BytesIO

from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.workflows.budget.ledger.balances import load_year_position
from tests.support.budget.ledger import funded_year
from tests.support.imports.account import missing_date
from tests.support.imports.list_files import workbook

ENTRY = "/budget/1/statements/new"


def submit(browser, url, ending, **values):
    form = next(
        candidate
        for candidate in html.fromstring(browser.get(url).text).forms
        if (candidate.action or "").endswith(ending)
    )
    return browser.post(
        form.action, MultiDict(form.form_values()).to_dict(flat=False) | missing_date(browser, form) | values
    )


def upload(browser, stage, rows):
    return browser.post("/budget/1/import", {"stage": stage, "file": (BytesIO(workbook(*rows)), f"{stage}.xlsx")})


def planner_with_year(office, **options):
    with office.engine.unit_of_work() as uow:
        funded_year(uow, office.unit, 2570, owner="TH-55-A1", **options)
    return office.browser("planner")


def total(office):
    with office.engine.reading() as read:
        return load_year_position(read.session, 1).total


def named(values):
    return {key if key == "revision" else f"v:{key}": value for key, value in values.items()}


def send(browser, *amounts, day=20, url=ENTRY, **values):
    """Fill in the entry form, with the amounts in its first rows. An amount and its meaning come as a pair."""
    (form,) = html.fromstring(browser.get(url).text).xpath("//main//form")
    typed = {}
    for name, amount in zip(form.xpath(".//td/input/@name"), amounts, strict=False):
        typed |= (
            {name: amount[0], name.replace("line", "meaning"): amount[1]}
            if isinstance(amount, tuple)
            else {name: amount}
        )
    date = {"as_of:day": day, "as_of:month": 10, "as_of:year": 2569}
    return browser.post(form.action, dict(form.form_values()) | typed | named(date | values))
