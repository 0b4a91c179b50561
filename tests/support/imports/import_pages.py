"""Uploads, corrects and confirms a table through the import pages."""

from __future__ import annotations

import io
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from lxml import html
from sqlalchemy import func, select
from werkzeug.datastructures import MultiDict

from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.cli import cli
from saanphaen.workflows.imports.models import StoredImport
from tests.support.imports.import_cases import CASES
from tests.support.participation.opinions import open_hearing

every_kind = pytest.mark.parametrize("case", CASES.values(), ids=CASES)
TREE_URL = "/references/import"
TREE_FORM = {"tree": "nesd", "title": "แผนสมมติ", "source": "ตัวอย่าง", "year": "๒๕๗๑", "area": "TH"}
TREE_ROWS = ("รหัส", "ชื่อ"), (1, "เกษตร"), (1.1, "ข้าวอินทรีย์")


def run_read_command(file: Path, *arguments: str, kind: str = "staff", province: str = "TH-52") -> Result:
    return CliRunner().invoke(cli, ["read", kind, str(file), "--province", province, *arguments])


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def count(product, name):
    with product.engine.reading() as read:
        return read.session.scalar(select(func.count()).select_from(table(name)))


def states(product):
    with product.engine.reading() as read:
        return read.session.scalars(select(StoredImport.state).order_by(StoredImport.id)).all()


def upload(browser, case, file):
    answer = browser.post(case.url, {"file": (io.BytesIO(file), "list.xlsx")})
    return browser.get(answer.location) if answer.location else answer


def import_form(page, case):
    assert page.status_code == 200
    forms = html.fromstring(page.text).forms
    return next((form for form in forms if form.method == "POST" and form.action.startswith(case.url)), None)


def send(browser, case, page):
    form = import_form(page, case)
    return browser.client.post(form.action, data=MultiDict([*form.form_values(), ("act", case.act)]))


def correct(browser, choices, **fields):
    answer = browser.post(
        "/imports/1/choices", {f"choice:{key}@รายชื่อ": value for key, value in choices.items()} | fields
    )
    assert answer.status_code == 303
    return browser.get(answer.location)
