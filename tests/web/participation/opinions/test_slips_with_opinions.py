"""Mistakes by officials and residents during a consultation are shown and can be corrected."""

import io
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.participation.opinions.answers.reason_templates import OnlyATemplate
from saanphaen.workflows.participation.opinions.intake.exporting import export_opinions
from saanphaen.workflows.participation.opinions.intake.public_text import release_as_proposed
from saanphaen.workflows.plans.models import Opinion
from tests.support.organization.demo_people import PLANNER
from tests.support.participation.answers import REPORT, to_amending
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import (
    ROAD,
    WEIR,
    enter_opinions,
    group_opinions,
    open_hearing,
    round_transaction,
)
from tests.support.participation.public_client import post, public_page_text, rows, send_public_opinion
from tests.support.plans.drafting import CYCLE, LAMPANG


@pytest.fixture
def hearing(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as product:
        yield product


def test_a_list_that_came_twice_is_pointed_out_and_taken_back(hearing):
    desk = OpinionRegisterClient(hearing)

    def bring(day):
        file = io.BytesIO(f"วันที่,ความคิดเห็น\n{day} ก.พ. 2569,ขอฝายที่หมู่ 3\n".encode())
        preview = desk.send(desk.open("/import"), "/import", file=[(file, "เวที.csv")])
        desk.send(preview, preview.xpath("//main//form[not(@id='sheet')]/@action")[0])
        return preview.xpath("//*[@data-count='repeated']/text()")

    assert [bring(1), bring(2)] == [[], ["1"]]
    hearing.browser(PLANNER).post("/imports/2/undo", {})
    bring(2)

    assert rows(hearing, Opinion.state, Opinion.ground) == [("in", ""), ("withheld", "mistake"), ("in", "")]
    export = b'{"rows": [\n' + b'{"received": "2026-02-01", "text": "a weir for the village", "way": "paper"},\n' * 9
    desk.send(desk.open("/import"), "/import", 422, file=[(io.BytesIO(export), "register.json")])


@pytest.mark.both_databases
def test_people_are_veiled_in_topics_and_reasons_and_a_bare_name_is_struck_later(hearing):
    desk, ids = OpinionRegisterClient(hearing), enter_opinions(hearing, "บัวผันขอพักหนี้", "บัวผันป่วย")
    with pytest.raises(OnlyATemplate):
        group_opinions(hearing, "หนี้", ids, "noted", "รับทราบ ขอบคุณครับ")
    reason = "ประสานนายคำ ปันดี และบัวผัน ตามหนังสือ นร 1100 ดู https://lampang.example"
    group = group_opinions(hearing, "หนี้ som@mail.example", ids, "noted", reason)
    with round_transaction(hearing) as (uow, round_):
        release_as_proposed(uow, round_, ids[:1])
    to_amending(hearing)
    hearing.act(LAMPANG, "publish_answers", {}, "publish")

    desk.send(desk.open(f"/topics/{group}"), "/strike", 422, words="สมศรี")
    desk.send(desk.open(f"/topics/{group}"), "/strike", words="บัวผัน")

    told = ("หนี้ [ไม่แสดงอีเมล]", "ประสาน[ไม่แสดงชื่อ] และ[ปิดข้อมูลส่วนบุคคล] ตามหนังสือ นร 1100 ดู https://lampang.example")
    assert [one for one in told if one not in public_page_text(hearing, REPORT)] == []
    with round_transaction(hearing) as (uow, round_):
        assert [(one.topic, one.reason, one.text) for one in export_opinions(uow.session, round_)] == [
            (*told, "[ปิดข้อมูลส่วนบุคคล]ขอพักหนี้"),
            (*told, ""),
        ]
    assert "บัวผัน" not in public_page_text(hearing, f"{REPORT}/{group}")


def test_a_villager_finds_a_project_in_her_own_words_and_is_told_of_her_number(hearing):
    for words, found in (("ตำบลแม่วัง", [WEIR]), ("แมวัง", [WEIR]), ("ถนนวัฒนธรรม", [ROAD]), ("สนามบิน", [])):
        page = public_page_text(hearing, f"/p/TH-52/{CYCLE}/1/draft?q={words}")
        assert [one for one in (WEIR, ROAD) if one in page] == found

    receipt = send_public_opinion(hearing, text := "ขอฝายด้วย แสงดา ใจสมมติ โทร 089-555-0202")

    assert PUBLIC.mask("อุ๊ยคำ ใจสมมติ ขอรถ, แสง ปันดี อายุ 82") == "[ไม่แสดงชื่อ] ขอรถ, [ไม่แสดงชื่อ] อายุ 82"
    assert PUBLIC.mask(text) == "ขอฝายด้วย [ไม่แสดงชื่อ] โทร [ไม่แสดงหมายเลข]"
    assert html.fromstring(hearing.app.test_client().get(receipt).text).xpath("//*[@data-personal]")
    assert post(hearing, "/p/receipt", {"code": f"ใบรับความเห็นของท่าน {receipt[-14:]}"}).location == receipt
