"""Officials key, correct and import opinions on pages, and hand out receipts."""

import io
from contextlib import closing

import pytest
from sqlalchemy import select
from werkzeug.datastructures import FileStorage

from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.participation.opinions.intake.receipts import find_opinion
from saanphaen.workflows.plans.models import Opinion
from tests.support.imports.list_files import workbook
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import (
    WEIR,
    enter_opinions,
    group_opinions,
    open_hearing,
    round_transaction,
    uid_of,
)


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def kept(product, *columns):
    with round_transaction(product) as (uow, _round):
        return uow.session.execute(select(*columns)).all()


def test_an_opinion_is_keyed_once_its_impossible_day_is_corrected(product):
    desk = OpinionRegisterClient(product)
    page = desk.open("/key")
    for days, told in ((1, "last possible day"), (-800, "first possible day")):
        page = desk.send(page, "/key", 422, text="ขอฝาย", way="line", day=product.day(days).isoformat())
        assert told in page.xpath("string(//*[@id='day']/ancestor::*[contains(@class, 'has-error')][1])")

    desk.send(page, "/key", day=product.day().isoformat())

    assert kept(product, Opinion.text) == [("ขอฝาย",)]


def test_a_keyed_opinion_counts_once_and_keeps_its_receipt_through_a_correction(product):
    desk = OpinionRegisterClient(product)
    form, typed = desk.open("/key"), {"text": "ขอฝ่าย", "way": "line", "on_what": WEIR}
    assert form.get_element_by_id("day").value == ""
    typed["day"] = product.day().isoformat()
    for wrong in ({"day": ""}, {"day": "31/2/2569"}, {"day": "1/1/2599"}, {"way": "public"}, {"sector": "x"}):
        refused = desk.send(form, "/key", 422, **typed | wrong)
        assert refused.get_element_by_id("text").text.strip() == "ขอฝ่าย"
    following = desk.send(form, "/key", **typed)
    assert following.get_element_by_id("way").value == "line"
    assert "entered by an official" in following.text_content()
    (code,) = desk.send(form, "/key", **typed, slip="1").xpath("//*[@data-code]/text()")
    ((keyed, about),) = kept(product, Opinion.id, Opinion.about)
    assert about == uid_of(product, WEIR)

    group_opinions(product, "ฝาย", [keyed], "declined")
    stale = desk.open(path := f"/keyed/{keyed}")
    desk.send(stale, path, sector="civil")
    assert kept(product, Opinion.sector, Opinion.disposition) == [("civil", "declined")]
    desk.send(stale, path, 409, sector="business")
    desk.send(stale, path, text="ขอฝาย")
    with round_transaction(product) as (uow, _round):
        one = find_opinion(uow.session, code)
        assert (one.text, one.sector, one.disposition, one.group_id) == ("ขอฝาย", "civil", None, None)

    (own,) = enter_opinions(product, "ส่งเองจากโทรศัพท์")
    status = desk.status(f"/keyed/{own}")
    slips = desk.send(desk.open("/keyed"), "/slips", of=f"{keyed}-{own}-{'9' * 40}")
    assert (status, slips.xpath("//*[@data-code]/text()")) == (404, [code])


def test_the_blank_list_is_filled_in_shown_and_taken_once(product):
    desk = OpinionRegisterClient(product)
    heads = open_file(desk.browser.get(f"{DESK}/template").data).sheets[0].rows[0].values
    rows = [("1/10/2569", "Civil society", WEIR, "ขอฝาย จากมานะ ใจดี", None, "มานะ ใจดี"), ("1/10/2569", "Citizens")]
    form = desk.open("/import")
    refused = desk.send(form, "/import", 422, file=FileStorage(io.BytesIO(b"%PDF-1.7"), "a.pdf"))
    assert "is not a spreadsheet" in refused.text_content()
    shown = desk.send(
        form, "/import", file=FileStorage(io.BytesIO(workbook((*heads, "Name"), *rows)), "a.xlsx"), way="meeting"
    )
    assert shown.xpath("//@data-fate") == ["no_text", "new"]
    ((sent, content),) = kept(
        product, StoredImport.id, StoredImport.content + StoredImport.source + StoredImport.interpretation
    )
    assert ("ขอฝาย" in content, "มานะ" in content, kept(product, Opinion.id)) == (True, False, [])
    for _click in range(2):
        done = desk.send(shown, f"/import/{sent}")
        assert (done.xpath("//*[@data-count='new']/text()"), done.xpath("//@data-fate")) == (["1"], ["no_text"])
    assert kept(product, Opinion.way, Opinion.sector, Opinion.about) == [("meeting", "civil", uid_of(product, WEIR))]
    assert "ขอฝาย" not in kept(product, StoredImport.content)[0].content
    assert kept(product, StoredImport.source) == [(None,)]
    exported = desk.browser.get(f"{DESK}/export?format=csv").text
    assert "2026-10-01,Civil society" in exported
