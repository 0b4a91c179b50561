"""The preview pairs a corrected staff list with the register, with the staff pages' approvals, and can be withdrawn."""

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import func, select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.organization.models import Person, PositionAppointment, Unit, covers
from saanphaen.workflows.organization.positions.appointments import correct_person
from saanphaen.workflows.organization.staffing.undo import UndoStaffImport
from tests.support.organization.staff_list_pages import fields, send, workbook
from tests.support.organization.staff_lists import ANALYST
from tests.support.organization.staffed_province import Province
from tests.support.pages.page_text import text_of, words

LAMPANG = "/people/import/TH-52"
COMMERCE, MISSPELT = "สำนักงานพาณิชย์จังหวัดลำปาง", "สำนักงานพานิชย์จังหวัดลำปาง"


@pytest.fixture
def lampang(sqlite_url, tmp_path, mail_server):
    province = Province(sqlite_url, tmp_path, mail_server)
    with closing(province.engine):
        with province.engine.unit_of_work(SYSTEM) as uow:
            values = {"name": "นายวิบูลย์ รักน่าน", "email": "governor@example.go.th", "from_staff_import": True}
            correct_person(uow.session, "governor", **values, actor=SYSTEM, now=uow.now)
        yield province


def import_rows(browser, *rows, **answers):
    """Upload rows, send the answers with the drawn form, and import. Return the first preview and the redirect."""
    address = send(browser, workbook(*rows), address=LAMPANG).location
    first = browser.get(address).text
    browser.post(address, {**fields(first), **answers, "act": "look"})
    return first, browser.post(address, {**fields(browser.get(address).text), "act": "take"})


def state(lampang):
    term = PositionAppointment
    terms = select(term.id, term.person_id, term.position, term.valid_from, term.valid_to, term.title)
    queries = (
        select(Person.id, Person.name, Person.email),
        select(Unit.code, Unit.name_th, Unit.name_en).filter_by(parent="TH-52", closed_at=None),
        terms.where(covers(term, lampang.clock.now())),
    )
    return [sorted(lampang.rows(query)) for query in queries]


def test_a_respelt_governor_keeps_his_account_position_and_session(lampang):
    governor, admin, before = lampang.browser("governor"), lampang.admin(), state(lampang)
    rows = (1, "นายวิบูล รักน่าน", "ผู้ว่าราชการจังหวัด", "จังหวัดลำปาง"), (2, "นายก้อง ใจดี", ANALYST, COMMERCE)

    preview, refused = import_rows(admin, *rows)
    assert "answer:person:0" not in fields(preview)
    assert ("data-pair" in preview, 'value="take"' in preview) == (True, False)
    assert (refused.status_code, state(lampang)) == (422, before)

    import_rows(admin, rows[0], **{"answer:person:0": "person:governor"})

    assert [term[:3] for term in state(lampang)[2]] == [term[:3] for term in before[2]]
    assert len(state(lampang)[0]) == len(before[0])
    assert "นายวิบูล รักน่าน" in words(governor.get("/people/governor").text)


def test_a_pair_made_by_hand_gives_nobody_a_signer_s_account_without_an_administrator(lampang):
    before = state(lampang)
    row = (1, "นายธนกร มั่นคง", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ", "other@example.go.th")
    pair = {"new-person": "person:0", "gone-person": "person:governor", "answer:move:0": "both"}

    preview, _done = import_rows(lampang.browser("head"), row, **pair)

    (request,) = lampang.waiting()
    assert 'value="person:governor"' in preview
    assert (state(lampang), lampang.approvers(request)) == (before, {"admin"})
    shown = text_of(lampang.admin().get(f"/approvals/{request}").text, "//main")
    assert all(value in shown for value in ("governor@example.go.th", "other@example.go.th", "นายวิบูลย์ รักน่าน"))


def test_withdrawing_restores_names_first_days_and_offices(lampang):
    admin = lampang.admin()
    kong = (1, "นายก้อง ใจดี", ANALYST, MISSPELT, None, "1/10/2568")
    bun = (2, "นางบุญ มีสุข", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ", "bun@example.go.th", "1/10/2568")
    import_rows(admin, kong, bun, (3, "นายปลา ว่ายน้ำ", ANALYST, "สำนักงานประมงจังหวัด"))
    lampang.clock.advance(minutes=5)
    before = state(lampang)
    ((code,),) = lampang.rows(select(Unit.code).filter_by(name_th=MISSPELT))
    corrected = (*kong[:3], COMMERCE, None, "1/10/2567"), (*bun[:3], "สำนักงานประมงจังหวัด", *bun[4:])

    for _attempt in range(2):  # After a withdrawal, the same file asks the same question.
        preview, _done = import_rows(admin, *corrected, **{"answer:office:สํานักงานพาณิชย์": f"rename:{code}"})
        _people, offices, terms = state(lampang)
        lampang.ask("admin", UndoStaffImport(*lampang.rows(select(func.max(StoredImport.id)))[0]))
        lampang.clock.advance(minutes=5)

        assert f'value="rename:{code}"' in preview
        assert (code, COMMERCE, COMMERCE) in offices
        assert (len(offices), len(terms)) == (len(before[1]), len(before[2]))
        assert [term[3] for term in terms if term[2] == f"agency@{code}"] == [
            dt.datetime(2024, 9, 30, 17, tzinfo=dt.UTC)
        ]
        assert state(lampang) == before
