"""The signer only signs. The planner then enters the number that the registry gave to the letter."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.workflows.install import search_indexer
from saanphaen.workflows.plans.documents import forms
from tests.support.files.letters import docx_text
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.plans.task_steps import product, to_the_signature

__all__ = ["product"]
PLANNER, GOVERNOR = "demo-th51-planner", "demo-th51-governor"


@pytest.fixture
def plan(product, monkeypatch):
    monkeypatch.setattr(forms, "as_pdf_letter", lambda letter, _style: f"%PDF-{letter}".encode())
    key = to_the_signature(product)
    page = product.browser(GOVERNOR).get(f"/tasks/{product.task(key, 'sign_submission').id}").text
    assert "v:comment" in page
    assert "v:document_" not in page
    product.act(key, "sign_submission", {"comment": "เอกสารประกอบจะส่งตามไป"}, "sign")
    return f"/plans/{key}"


def number_form(browser, plan, kind):
    (form,) = html.fromstring(browser.get(f"{plan}?tab=documents").text).xpath(f"//*[@data-letter-kind='{kind}']//form")
    return lambda number: browser.post(form.action, {**form.fields, "number": number})


@pytest.mark.both_databases
def test_the_number_reaches_the_letter_the_plan_and_the_audit_report(product, plan):
    planner, auditor = product.browser(PLANNER), product.browser("demo-th-auditor")

    def letter(kind):
        with planner.get(f"{plan}/letters/{kind}.docx") as response:
            return docx_text(response.data)

    assert "data-unnumbered" in planner.get(plan).text
    (report,) = html.fromstring(auditor.get(plan).text).xpath("//main//a[contains(@href, 'audit')]/@href")
    alarms = auditor.get(report).text.count("notice-late")
    search_indexer(product.engine).run_due()

    for kind, serial, in_thai in (("invitation", "4321", "๔๓๒๑"), ("submission", "8765", "๘๗๖๕")):
        number = f"ลพ 0017.2/{serial}"
        assert "ลงนามทางอิเล็กทรอนิกส์" in letter(kind)

        assert number_form(planner, plan, kind)(number).status_code == 303

        assert f"๐๐๑๗.๒/{in_thai}" in letter(kind)
        assert number in planner.get(f"{plan}?tab=all").text
        assert ("data-unnumbered" in planner.get(plan).text) == (kind == "invitation")
        audited = auditor.get(report).text
        assert number in audited
        assert audited.count("notice-late") == alarms
        search_indexer(product.engine).run_due()
        assert f"{plan}?tab=documents#letters" in planner.get(f"/search?q={serial}&group=letters").text


def test_an_older_page_does_not_replace_a_letters_number(product, plan):
    planner = product.browser(PLANNER)
    send = number_form(planner, plan, "submission")
    other_tab = number_form(planner, plan, "submission")
    assert [send(number).status_code for number in ("", "-")] == [422, 422]
    assert [tone(planner, tab("ลพ 1/11")) for tab in (send, other_tab)] == DONE_THEN_NOT

    refused = html.fromstring(send("ลพ 1/22").text)

    assert refused.xpath("//input[@aria-invalid]/@value") == ["ลพ 1/22"]
    overview = planner.get(plan).text
    assert "ลพ 1/11" in overview
    assert "data-unnumbered" not in overview, "the invitation needs no number once the plan is submitted"
    number_form(planner, plan, "submission")("ลพ 1/22")
    assert "ลพ 1/22" in planner.get(plan).text
