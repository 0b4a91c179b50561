"""Registers an approved plan through the page or the command, and reads why a paper record is refused."""

from __future__ import annotations

from io import BytesIO

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.simulation.replay.player import sample_pdf
from tests.support.imports.list_files import csv_text, workbook

LETTER = "นร 1112/ว 2244"
PLANNER = "province_strategy@TH-52"
HEAD = ("ชื่อโครงการ", "หน่วยงานรับผิดชอบ", "งบประมาณ 2566", "งบประมาณ 2567")
PROJECTS = csv_text(HEAD, ("ฝายห้วยหลวง", "ชลประทาน", 1_500_000, 250_000.5), ("ถนนสายใหม่", "ทางหลวง", 3_000_000, None))
INDICATORS = (("ตัวชี้วัด", "หน่วย", 2564, 2565, 2566), ("พื้นที่ป่า", "ไร่", 100, 110, 120))
FORM = {"unit": "TH-52", "period": "2566-2570", "approved_on": "5/4/2565", "letter": LETTER}
BOOK = sample_pdf("book")


def refusal(office, command, by="planner"):
    with pytest.raises(DomainError) as raised:
        office.submit(command, by)
    return raised.value.code, raised.value.facts.get("field")


def upload(data, name):
    return BytesIO(data.encode() if isinstance(data, str) else data), name


def filled(**changes):
    return FORM | {
        "scan": upload(sample_pdf("letter"), "letter.pdf"),
        "book": upload(BOOK, "book.pdf"),
        "projects": upload(PROJECTS, "projects.csv"),
        "indicators": upload(workbook(*INDICATORS), "indicators.xlsx"),
        **changes,
    }


def send(browser, data):
    named = {f"v:{key}" if key in FORM else key: value for key, value in data.items()}
    for part, value in zip(("day", "month", "year"), named.pop("v:approved_on", "").split("/"), strict=False):
        if value:
            named[f"v:approved_on:{part}"] = value
    return browser.post("/plans/register", named)


def by_command(cli, **changes):
    options = FORM | {"approved_on": "2022-04-05"} | changes
    return cli("plans", "register", "--json", *(f"--{key.replace('_', '-')}={value}" for key, value in options.items()))


def values_of(page):
    return dict(html.fromstring(page.text).get_element_by_id("command-form").form_values())


def fields_in_error(page):
    names = html.fromstring(page.text).xpath("//*[contains(@class, 'has-error')]//@name")
    return sorted({name.removeprefix("v:").partition(":")[0] for name in names})


def plan_keys(product):
    with product.engine.reading() as read:
        return read.session.scalars(select(Document.plan_key)).all()
