"""The register is one queue: saving an item opens the next, without JavaScript."""

import pytest

from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.pages.form_users import text_at_xpath
from tests.support.participation.answers import to_amending, write_chapter
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import CHAPTER, enter_opinions, group_opinions, stored_opinion_values, uid_of
from tests.support.plans.drafting import LAMPANG

STAGE = "//main//*[@aria-current='step']"

# The desk is a tab of the plan, so its own heading stands below the plan's.
HEADING = "(//h1 | //h2[@class='opinions-heading'])[last()]"


def test_each_save_opens_the_next_item_from_reading_to_publishing(hearing):
    me, texts = OpinionRegisterClient(hearing), ["ขอฝาย", "ไฟดับ"]
    ids = enter_opinions(hearing, *texts, state="held")
    assert me.open().xpath("//main//*[contains(@class, 'btn-primary')]/@href") == [f"{DESK}/held"]

    page = me.open("/held")
    for _text in texts:
        page = me.send(page, "/held", act="in", line=page.xpath("//*[@name='line']/@value")[0])
    assert (text_at_xpath(page, STAGE), text_at_xpath(page, HEADING)) == ("Read opinions", "2 opinions left to sort")
    for text in texts:
        page = me.send(page, "/sort", **{f"topic-{digest_of(text)}": text})
    assert (text_at_xpath(page, STAGE), text_at_xpath(page, HEADING)) == ("Write answers", "2 topics left to answer")
    topics = stored_opinion_values(hearing, "group_id", ids)
    for topic in topics:
        page = me.send(page, f"/topics/{topic}", disposition="accepted", reason="จะทำปีหน้า")
    for topic in topics:
        page = me.send(page, f"/topics/{topic}/effects", project=[], observation="สำนักงานจังหวัดจะสำรวจ")
    assert (text_at_xpath(page, STAGE), stored_opinion_values(hearing, "public_text", ids)) == (
        "Publish results",
        [None, None],
    )
    page = me.send(page, "/release")

    assert stored_opinion_values(hearing, "public_text", ids) == texts
    assert text_at_xpath(page, HEADING) == "All opinions have been answered"
    assert page.xpath("//*[@data-next]/@href")[0].startswith("/tasks/")


@pytest.mark.both_databases
def test_the_last_sorting_can_be_undone_from_the_page_that_follows(hearing):
    me, ids = OpinionRegisterClient(hearing), enter_opinions(hearing, "ขอฝาย")
    page = me.send(me.open("/sort"), "/sort", **{f"topic-{digest_of('ขอฝาย')}": "ฝาย"})
    assert text_at_xpath(page, "//*[@id='topic-title']") == "ฝาย"

    page = me.send(page, "/undo")

    assert (text_at_xpath(page, HEADING), stored_opinion_values(hearing, "group_id", ids)) == (
        "1 opinion left to sort",
        [None],
    )


def test_the_queue_skips_topics_assigned_to_another_office(hearing):
    me, day = OpinionRegisterClient(hearing), hearing.day(3)
    theirs, mine = (f"/topics/{group_opinions(hearing, one, enter_opinions(hearing, one))}" for one in ("ฝาย", "ถนน"))
    due = {"v:due:day": day.day, "v:due:month": day.month, "v:due:year": day.year + 543}
    me.send(me.open(theirs), "/office", **due, **{"v:position": agency_position("TH-52")})

    page = me.send(me.open(mine), mine, disposition="noted", reason="ขอบคุณที่แจ้ง")

    assert text_at_xpath(page, STAGE) == "Publish results"
    assert me.open().xpath("//*[@data-next]/@href") == [f"{DESK}/release"]


def test_the_queue_stops_at_an_effect_that_the_submitted_edition_lacks(hearing):
    me, topic = (
        OpinionRegisterClient(hearing),
        group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ขอฝาย"), "accepted"),
    )
    to_amending(hearing)
    write_chapter(hearing, "๑๒")
    hearing.act(LAMPANG, "amend_draft", {"edition": 2})
    write_chapter(hearing, 15)

    page = me.send(me.open(f"/topics/{topic}/effects"), "/effects", changed=uid_of(hearing, CHAPTER))

    assert page.xpath("//*[@data-unsent-effect]")


def test_the_overview_links_to_every_tool_that_the_user_may_open(hearing):
    def links(desk):
        return {one.removeprefix(f"{DESK}/") for one in desk.open().xpath("//main//a/@href") if one.startswith(DESK)}

    enter_opinions(hearing, "ขอฝาย")
    for_readers = {"register", "report", "announce"}

    assert links(OpinionRegisterClient(hearing, "nesdc@TH")) == for_readers
    assert links(OpinionRegisterClient(hearing)) == for_readers | {
        "sort",
        "held",
        "effects",
        "release",
        "key",
        "import",
        "reasons",
    }
