"""Correcting how a file is read keeps the entries of the import form."""

import pytest
from lxml import html
from werkzeug.datastructures import MultiDict

from tests.support.imports.import_cases import CASES, JOB, OFFICE
from tests.support.imports.import_pages import correct, count, import_form, product, send, upload

__all__ = ["product"]


def values(page, case):
    return MultiDict(import_form(page, case).form_values())


def save_draft(browser, case, page, **entries):
    form = values(page, case).to_dict(flat=False) | entries | {"draft": "save"}
    assert browser.client.post(import_form(page, case).get("data-import-draft"), data=form).status_code == 204


@pytest.mark.parametrize(("kind", "field"), [("holidays", "note"), ("staff", "reason")])
def test_ticks_and_text_survive_even_a_reading_without_rows(product, kind, field):
    case = CASES[kind]
    browser, before = product.browser(case.person), count(product, case.table)
    page = upload(browser, case, case.file())
    save_draft(browser, case, page, take=values(page, case).getlist("take")[:2], **{field: "คำสั่ง 12/2570"})

    correct(browser, {"column:B": "ignore"})
    page = correct(browser, {"column:B": "", "row:2": "rejected"})

    assert values(page, case)[field] == "คำสั่ง 12/2570"
    send(browser, case, page)
    assert count(product, case.table) == before + 1


def test_a_skipped_project_stays_skipped_after_a_correction_and_on_other_tabs(product):
    case = CASES["projects"]
    browser = product.browser(case.person)
    changed = case._replace(rows=[(name, 2 * baht) for name, baht in case.rows])
    upload(browser, case, changed.file())
    send(browser, case, upload(browser, case, case.file()))
    save_draft(browser, case, browser.get("/imports/1"), skip="2")

    page = correct(browser, {"row:2": "rejected"})
    assert html.fromstring(page.text).xpath("//*[@name='skip'][@checked]/@value") == ["1"]
    assert values(browser.get("/imports/1?show=new"), case).getlist("skip") == ["1"]


def test_a_staff_answer_survives_a_correction_and_is_not_claimed_for_other_lists(product):
    case = CASES["staff"]
    browser = product.browser(case.person)
    colleagues = case._replace(rows=[(name, JOB, OFFICE) for name in ("นางมาลี ทะเลงาม", "นายเมฆ ลอยฟ้า")])
    upload(browser, case, case.file())
    send(browser, case, upload(browser, case, colleagues.file()))
    save_draft(browser, case, browser.get("/imports/1"), **{"answer:whole": "part"})
    banner = "คำตอบที่เคยให้ไว้"

    assert banner in upload(browser, case, case.file()).text
    assert values(correct(browser, {"row:3": "rejected"}), case)["answer:whole"] == "part"
    other = case._replace(rows=[("นายปลา ว่ายน้ำ", JOB, "สำนักงานประมงจังหวัดลำปาง")])
    assert banner not in upload(browser, case, other.file()).text
