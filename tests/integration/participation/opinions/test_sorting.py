"""Duplicate opinions and topics are suggested automatically, but only a user can apply a suggestion."""

import pytest

from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import (
    correct_opinion_text,
    enter_opinions,
    group_opinions,
    round_transaction,
    stored_opinion_values,
)

ROOM = "ขอห้องปลอดฝุ่นให้ศูนย์เด็กเล็กตำบล{} หมู่ {} เด็กป่วยทุกปีนาน 3 เดือน"


@pytest.mark.both_databases
def test_near_copies_show_what_differs_and_are_joined_or_kept_apart(hearing):
    texts = [ROOM.format(*one) for one in (("พิชัย", 1), ("พิชัย", "๑"), ("ชมพู", 1), ("พิชัย", 12))]
    ids = enter_opinions(hearing, *texts, "ไฟถนนดับมาหลายเดือน")
    enter_opinions(hearing, texts[0], state="held")
    desk = OpinionRegisterClient(hearing)
    page = desk.open("/copies")
    assert page.xpath("//@data-uncompared") == ["5"]
    page = desk.send(page, "/progress")
    assert page.xpath("//@data-set") == ["4"]
    assert page.xpath("//mark/text()") == ["พิชัย", "1", "ชมพู", "1", "พิชัย", "12"]
    assert stored_opinion_values(hearing, "group_id", ids) == [None] * 5

    named = {f"topic-{stored_opinion_values(hearing, 'alike', ids)[0]}": "ห้องปลอดฝุ่น"}
    page = desk.send(page, "/copies", 422, wording=digest_of(texts[0]))
    desk.send(page, "/copies", **named)
    desk.send(page, "/copies", 409, **named, form_token="another-window")
    group, *others = stored_opinion_values(hearing, "group_id", ids)
    assert others == [group, None, None, None]

    topic = f"/topics/{group}"
    beside = {"action": f"{DESK}{topic}/copies", "reason": "กำลังเขียน"}
    page = desk.open(topic)
    for text, button in ((texts[2], "apart"), (texts[3], "join")):
        entries = {one.name: one.value for one in page.xpath("//*[@data-set]/input")}
        page = desk.send(page, topic, wording=digest_of(text), **entries, **beside, **{button: "1"})
    assert page.xpath("//@data-set | //@data-overtaken") == []
    assert page.get_element_by_id("reason").text.strip() == "กำลังเขียน"
    assert stored_opinion_values(hearing, "group_id", ids) == [group, group, None, group, None]

    correct_opinion_text(hearing, ids[0], "ขอสะพานข้ามห้วย")
    many = enter_opinions(hearing, *(ROOM.format("พิชัย", number) for number in range(20, 320)))
    with round_transaction(hearing) as (_uow, round_):
        round_id = round_.id
    comparer = Comparer(hearing.engine)
    assert [comparer.compare(round_id, limit=1) for _turn in range(3)] == [250, 51, 0]
    page = desk.open("/copies")
    late = enter_opinions(hearing, ROOM.format("พิชัย", 9))
    comparer.compare(round_id)
    ticks = {name: page.xpath(f"//*[@name='{name}']/@value") for name in ("wording", "rest")}
    desk.send(page, "/copies", wording=ticks["wording"][1:], rest=ticks["rest"], **named)
    assert stored_opinion_values(hearing, "group_id", [ids[0], *late, *many]) == [None] * 3 + [group] * 299


def test_a_new_topic_is_proposed_at_once_and_sorting_is_undone_exactly(hearing):
    texts = ["ไฟถนนดับทั้งซอย", "ประปาไม่ไหลสามวัน", "หน้าแล้งน้ำประปาขุ่น", "ถนนมืด ขอไฟส่องสว่าง"]
    earlier = enter_opinions(hearing, texts[0])
    light = group_opinions(hearing, "แสงสว่าง", earlier, "noted")
    ids, lines, desk = (
        enter_opinions(hearing, *texts),
        [digest_of(one) for one in texts],
        OpinionRegisterClient(hearing),
    )
    page = desk.open("/sort")
    desk.send(page, "/sort", 409, **{f"into-{lines[0]}": "999"})
    page = desk.send(page, "/sort", 422, **{f"into-{lines[0]}": light, f"topic-{lines[1]}": "ก" * 301})
    saved = desk.send(page, "/sort", **{f"topic-{lines[1]}": "น้ำกินน้ำใช้"})
    water = stored_opinion_values(hearing, "group_id", ids)[1]
    assert stored_opinion_values(hearing, "disposition", ids) == ["noted", None, None, None]
    assert saved.xpath("//*[@data-line-key=1]/input/@value") == [str(water), str(light)]

    overtaken = desk.send(page, "/sort", **{f"topic-{lines[1]}": "อีกเรื่อง"})
    assert "sorted or changed them in the meantime: 2." in overtaken.text_content()
    desk.send(saved, "/undo")
    assert stored_opinion_values(hearing, "group_id", earlier + ids) == [light, None, None, None, None]
    with round_transaction(hearing) as (uow, round_):
        assert [one.topic for one in listing.list_topics(uow.session, round_, limit=9)] == ["แสงสว่าง"]


def test_only_close_topics_are_proposed(hearing):
    group_opinions(hearing, "แสงสว่าง", enter_opinions(hearing, "ไฟถนนดับทั้งซอย"))
    water = group_opinions(hearing, "น้ำกินน้ำใช้", enter_opinions(hearing, "ประปาไม่ไหลสามวัน"))
    enter_opinions(
        hearing, "หน้าแล้งน้ำประปาขุ่น", "ช้างป่าลงมาทำลายไร่", "ก"
    )  # the first two share letter pairs with both topics

    rows = OpinionRegisterClient(hearing).open("/sort").xpath("//*[@data-opinion]")

    assert [row.xpath(".//label[not(@hidden)]/input/@value") for row in rows] == [
        [str(water), "new:น้ำเพื่อการเกษตร", ""],
        [],
        [],
    ]
