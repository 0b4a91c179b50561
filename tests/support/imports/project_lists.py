"""Imports project lists into a plan, through its pages or directly."""

from __future__ import annotations

import io
from dataclasses import replace

from lxml import html

from saanphaen.web.plans.projects.importing.store import ListReader, apply_list, load_list, prepare_list
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.imports.applying import frame_for_list
from tests.support.imports.account import OPEN, send_account
from tests.support.imports.list_files import workbook
from tests.support.pages.page_text import find_elements, texts_at
from tests.support.participation.opinions import round_transaction
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import content_of
from tests.support.product import Product

POND = "ขุดสระเก็บน้ำ"
HEADINGS = ("ชื่อโครงการ", "ปี 2571 (บาท)")
UNITLESS_HEADS = ("ที่", "ชื่อโครงการ", "เจ้าเรื่อง", "ปี 2571")
UNITLESS_ROWS = ((1, "สร้างฝาย <b>", "ชลประทาน", 2.5), (2, "ขุดสระ", "เกษตร", 4))
UNITLESS = workbook(UNITLESS_HEADS, *UNITLESS_ROWS, sheet="S")
QUESTION = "//form[@data-sheet-question]"
_HIDDEN = ("seen", "revision", "has_account", "confirms_layout")
HEADS = ("ชื่อโครงการ", "หน่วยงาน", "พื้นที่ดำเนินการ", "ปี 2571 (บาท)", "ปี 2572 (บาท)", "รวม (บาท)")


def import_list(product, *rows, headings=HEADINGS, overrides=False, same_as=None):
    with round_transaction(product) as (uow, round_):
        reader = ListReader(frame_for_list(uow, PLAN), None)
        parsed = read_table(uow.session, reader, open_file(workbook(headings, *rows)), {})
        stored, listed = (
            add_import(uow, ImportKind.CONTENT, str(round_.document.id), "a.xlsx", parsed),
            load_list(parsed.content),
        )
        listed = replace(listed, lines=[replace(line, same_as=same_as) for line in listed.lines])
        prepared = prepare_list(uow, PLAN, listed, overriding=[line.at for line in listed.lines if overrides])
        apply_list(uow, stored, PLAN, prepared)
        return stored.id


def edit(product, uid, **values):
    item = content_of(product).items[uid]
    with round_transaction(product) as (uow, _):
        commands.change(uow, PLAN, uid, replace(item.body, **values), revision=item.revision)


def send_sheet_form(browser, page, form, entries):
    (form,) = find_elements(page, form)
    answer = browser.post(form.action, dict(form.form_values()) | entries)
    return browser.get(answer.location) if answer.status_code == 303 else answer


def answer_sheet_question(browser, page, value):
    """Answer the first question, on its own form or in the account, and import nothing."""
    if keys := find_elements(page, f"{QUESTION}//input[@name='question']/@value"):
        return send_sheet_form(browser, page, QUESTION, {f"choice:{keys[0]}": value})
    offered = find_elements(page, f"{OPEN}//input[@type='radio'][@value='{value}']/@name")
    name = (offered or find_elements(page, f"{OPEN}//@name"))[0]
    return send_account(browser, page, imports=False, **{name: value})


def sentence(page):
    return texts_at(page, "//*[@data-sheet-summary]")[0]


def upload(browser, file: bytes):
    data = {"file": (io.BytesIO(file), "บัญชี.xlsx")}
    return browser.post(f"{LAMPANG}/import", data, content_type="multipart/form-data")


def take(browser, address: str, act: str = "all", shown=None, **ticks):
    """Press a button of the import form as the page drew it."""
    page = shown or browser.get(address)
    (form,) = find_elements(page, "//form[@id='take']")
    drawn = {name: value for name, value in form.form_values() if name.startswith("account:") or name in _HIDDEN}
    answer = browser.post(address, {**drawn, "act": act, **ticks})
    return browser.get(answer.location) if answer.location else answer


def answer_questions(browser, address: str, *answers: str):
    for answer in answers:
        answer_sheet_question(browser, browser.get(address), answer)
    return browser.get(address)


def agency(product: Product) -> str:
    with product.engine.reading() as read:
        return read.session.get_one(Unit, "TH-52-AGRI").name_th


def choose_columns(browser, url, *, kind="", **meanings):
    """Choose the meanings of columns, by their letters, in the form that the preview draws."""
    choices_url = f"/imports/{url.rpartition('/')[2]}/choices"
    if kind:
        browser.post(choices_url, {"kind": kind})
    page = html.fromstring(browser.get(f"{url}?sheet_edit=1").text)
    (form,) = page.xpath("//form[.//select[starts-with(@name, 'choice:column:')]]")
    sent = dict(form.form_values())
    for letter, meaning in meanings.items():
        (name,) = form.xpath(f".//select[starts-with(@name, 'choice:column:{letter}@')]/@name")
        sent[name] = meaning
    return browser.post(choices_url, sent)
