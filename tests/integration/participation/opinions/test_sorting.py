"""Copies and topics are proposed, and only a person sorts."""

from tests.support.participation.opinion_pages import DESK, AtDesk
from tests.support.participation.opinions import at_work, corrects, grouped, kept, said
from workflows.imports.readers.values.opinion_hashes import digest_of
from workflows.participation.opinions import listing
from workflows.participation.opinions.classification.comparison_job import Comparer

ROOM = "ขอห้องปลอดฝุ่นให้ศูนย์เด็กเล็กตำบล{} หมู่ {} เด็กป่วยทุกปีนาน 3 เดือน"


def test_near_copies_show_what_differs_and_are_joined_or_kept_apart(hearing):
    texts = [ROOM.format(*one) for one in (("พิชัย", 1), ("พิชัย", "๑"), ("ชมพู", 1), ("พิชัย", 12))]
    ids = said(hearing, *texts, "ไฟถนนดับมาหลายเดือน")
    said(hearing, texts[0], state="held")
    desk = AtDesk(hearing)
    page = desk.open("/copies")
    assert page.xpath("//@data-uncompared") == ["5"]
    page = desk.send(page, "/progress")
    assert page.xpath("//@data-set") == ["4"]
    assert page.xpath("//mark/text()") == ["พิชัย", "1", "ชมพู", "1", "พิชัย", "12"]
    assert kept(hearing, "group_id", ids) == [None] * 5

    named = {f"topic-{kept(hearing, 'alike', ids)[0]}": "ห้องปลอดฝุ่น"}
    page = desk.send(page, "/copies", 422, wording=digest_of(texts[0]))
    desk.send(page, "/copies", **named)
    desk.send(page, "/copies", 409, **named)
    group, *others = kept(hearing, "group_id", ids)
    assert others == [group, None, None, None]

    topic = f"/topics/{group}"
    beside = {"action": f"{DESK}{topic}/copies", "reason": "กำลังเขียน"}
    page = desk.open(topic)
    for text, button in ((texts[2], "apart"), (texts[3], "join")):
        entries = {one.name: one.value for one in page.xpath("//*[@data-set]/input")}
        page = desk.send(page, topic, wording=digest_of(text), **entries, **beside, **{button: "1"})
    assert page.xpath("//@data-set | //@data-overtaken") == []
    assert page.get_element_by_id("reason").text.strip() == "กำลังเขียน"
    assert kept(hearing, "group_id", ids) == [group, group, None, group, None]

    corrects(hearing, ids[0], "ขอสะพานข้ามห้วย")
    many = said(hearing, *(ROOM.format("พิชัย", number) for number in range(20, 320)))
    with at_work(hearing) as (_uow, round_):
        round_id = round_.id
    comparer = Comparer(hearing.engine)
    assert [comparer.compare(round_id, most=1) for _turn in range(3)] == [250, 51, 0]
    page = desk.open("/copies")
    late = said(hearing, ROOM.format("พิชัย", 9))
    comparer.compare(round_id)
    ticks = {name: page.xpath(f"//*[@name='{name}']/@value") for name in ("wording", "rest")}
    desk.send(page, "/copies", wording=ticks["wording"][1:], rest=ticks["rest"], **named)
    assert kept(hearing, "group_id", [ids[0], *late, *many]) == [None] * 3 + [group] * 299


def test_a_new_topic_is_proposed_at_once_and_sorting_is_undone_exactly(hearing):
    texts = ["ไฟถนนดับทั้งซอย", "ประปาไม่ไหลสามวัน", "หน้าแล้งน้ำประปาขุ่น", "ถนนมืด ขอไฟส่องสว่าง"]
    earlier = said(hearing, texts[0])
    light = grouped(hearing, "แสงสว่าง", earlier, "noted")
    ids, lines, desk = said(hearing, *texts), [digest_of(one) for one in texts], AtDesk(hearing)
    page = desk.open("/sort")
    desk.send(page, "/sort", 409, **{f"into-{lines[0]}": "999"})
    page = desk.send(page, "/sort", 422, **{f"into-{lines[0]}": light, f"topic-{lines[1]}": "ก" * 301})
    saved = desk.send(page, "/sort", **{f"topic-{lines[1]}": "น้ำกินน้ำใช้"})
    water = kept(hearing, "group_id", ids)[1]
    assert kept(hearing, "disposition", ids) == ["noted", None, None, None]
    assert saved.xpath("//*[@data-line-key=1]/input/@value") == [str(water), str(light)]

    overtaken = desk.send(page, "/sort", **{f"topic-{lines[1]}": "อีกเรื่อง"})
    assert "sorted or changed them in the meantime: 2." in overtaken.text_content()
    desk.send(saved, "/undo")
    assert kept(hearing, "group_id", earlier + ids) == [light, None, None, None, None]
    with at_work(hearing) as (uow, round_):
        assert [one.topic for one in listing.topics(uow.session, round_, limit=9)] == ["แสงสว่าง"]


def test_only_close_topics_are_proposed(hearing):
    grouped(hearing, "แสงสว่าง", said(hearing, "ไฟถนนดับทั้งซอย"))
    water = grouped(hearing, "น้ำกินน้ำใช้", said(hearing, "ประปาไม่ไหลสามวัน"))
    said(hearing, "หน้าแล้งน้ำประปาขุ่น", "ช้างป่าลงมาทำลายไร่", "ก")  # the first two share letter pairs with both topics

    rows = AtDesk(hearing).open("/sort").xpath("//*[@data-opinion]")

    assert [row.xpath(".//label[not(@hidden)]/input/@value") for row in rows] == [
        [str(water), "new:น้ำเพื่อการเกษตร", ""],
        [],
        [],
    ]
