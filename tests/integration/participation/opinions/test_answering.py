"""Drafters sort and answer opinions on the web pages, with access checks and without losing input."""

from functools import partial

import pytest
from sqlalchemy import event, select

from saanphaen.workflows.participation.opinions.answers.reason_templates import BUILT_IN_TEMPLATES
from saanphaen.workflows.plans.models import Opinion, OpinionGroup
from saanphaen.workflows.simulation.replay.people import agency_position
from tests.support.core.task_forms import date_fields
from tests.support.pages.form_users import text_at_xpath
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import WEIR, enter_opinions, group_opinions, round_transaction, uid_of

AGENCY, NO = agency_position("TH-52"), {"disposition": "declined", "reason": "อยู่ในเขตป่า"}

# The desk is a tab of the plan, so its own heading stands below the plan's.
HEADING = "(//h1 | //h2[@class='opinions-heading'])[last()]"


def standing(product):
    """Return topic and disposition of each opinion."""
    with round_transaction(product) as (uow, _round):
        wanted = select(OpinionGroup.topic, Opinion.disposition).select_from(Opinion).outerjoin(OpinionGroup)
        return [tuple(row) for row in uow.session.execute(wanted.order_by(Opinion.id))]


@pytest.mark.both_databases
def test_the_desk_leads_from_unsorted_opinions_to_the_task(hearing):
    me, weir = OpinionRegisterClient(hearing), {"about": uid_of(hearing, WEIR), "on_what": WEIR}
    enter_opinions(hearing, "ขอฝาย", "ขอ ฝาย!", "ฝายพัง", **weir)
    enter_opinions(hearing, "หลุมมาก", on_what="ถนน หมู่ ๖")
    enter_opinions(hearing, "ไฟดับ", on_what="ถนนหมู่ 6")
    (alone,) = enter_opinions(hearing, "ขอบคุณ")
    desk = me.open()
    assert text_at_xpath(desk, HEADING) == "6 opinions left to sort"

    assert text_at_xpath(me.send(me.open("/sort"), "/by-object"), HEADING) == "1 opinion left to sort"
    single = me.open(f"/register/{alone}")
    for _twice in range(2):
        page = me.send(single, f"/{alone}", topic=WEIR, disposition="noted", reason="ยินดี")
    assert text_at_xpath(page, HEADING) == "2 topics left to answer"
    assert "ขอฝาย identical text, sent 2 times" in text_at_xpath(page, "//*[@id='wordings']//li[1]")
    page = me.send(page, "/topics/1", **NO)
    me.send(page, "/topics/2", disposition="accepted", reason="จะซ่อมปีหน้า")
    desk = me.open()

    assert standing(hearing) == [(WEIR, "declined")] * 3 + [("ถนน หมู่ ๖", "accepted")] * 2 + [(WEIR, "noted")]
    assert text_at_xpath(desk, HEADING) == "1 accepted topic shows no effect"
    assert desk.xpath("//*[@data-round-task]//a/@href")[-1].startswith("/tasks/")
    assert "6 of 6 opinions answered" in me.browser.get("/opinions").text
    enter_opinions(hearing, "ไม่เอาฝาย", **weir)
    me.send(me.open("/sort"), "/by-object")
    assert standing(hearing)[-1] == (WEIR, None), "it got an answer that was written without it"
    enter_opinions(hearing, "ซื้อหวย", state="held")
    assert text_at_xpath(me.open(), HEADING) == "1 held opinion to review"


@pytest.mark.both_databases
def test_filters_find_and_only_what_was_shown_is_moved(hearing):
    me = OpinionRegisterClient(hearing)
    (water,) = enter_opinions(hearing, "น\u0e4d\u0e49\u0e32ไม่ไหล หมู่ ๑๒", way="paper", sector="civil", on_what="ประปา")
    (dust,) = enter_opinions(hearing, "ฝุ่น PM2.5 100%")
    held, roads = (
        enter_opinions(hearing, "ถนนเถื่อน", state="held"),
        enter_opinions(hearing, *(f"ถนนสาย {n}" for n in range(52))),
    )
    group = group_opinions(hearing, "ฝุ่น", [dust], "declined")
    for expected, queries in (
        ([water], ({"q": "น้ำ 12"}, {"way": "paper"}, {"sector": "civil"}, {"about": "ประปา"})),
        ([dust], ({"q": "pm2.5"}, {"q": "%"}, {"group": group}, {"disposition": "declined"})),
        (roads[50:], ({"sector": "-", "about": "-", "group": "-", "disposition": "-", "page": 9},)),
        (held, ({"state": "held"},)),
        ([], ({"group": "9" * 30}, {"group": "²"}, {"way": "x\0"})),
    ):
        for query in queries:
            assert [int(one) for one in me.open("/register", **query).xpath("//@data-opinion")] == expected, query

    page = me.open("/register", q="ถนน")
    enter_opinions(hearing, "ถนนที่มาทีหลัง")
    refused = me.send(page, "/register", 422, opinion=f"{roads[3]}:0")
    assert refused.xpath("//*[@name='opinion'][@checked]/@value") == [f"{roads[3]}:0"]
    me.send(page, "/register", all="52", topic="ถนน")
    me.send(page, "/register", 409, opinion=f"{roads[0]}:0", topic="ทาง")
    me.send(page, "/register", opinion=f"{water}:0", into=group)
    me.send(page, "/register", opinion=f"{dust}:{group}", into="-")
    assert standing(hearing) == [("ฝุ่น", "declined"), *[(None, None)] * 2, *[("ถนน", None)] * 52, (None, None)]


def test_what_happened_meanwhile_is_shown_beside_what_was_typed(hearing):
    me, at = (
        OpinionRegisterClient(hearing),
        f"/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}",
    )
    page = me.open(at)
    wrong = me.send(page, at, 422, disposition="passed_on", reason="ก" * 5001)
    assert wrong.xpath("//*[@aria-invalid]/@name") == ["passed_to", "reason"]
    assert text_at_xpath(wrong, "//*[@id='reason']") == "ก" * 5001
    group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ไม่เอาฝาย"), "noted", "คำตอบของเพื่อน")

    page = me.send(page, at, 409, **NO)

    assert all(one in text_at_xpath(page, "//*[@data-overtaken]") for one in ("Opinions added: 1.", "คำตอบของเพื่อน"))
    assert text_at_xpath(page, "//*[@id='wordings']//li[1]//p[1]") == "just added ไม่เอาฝาย"
    out = page.xpath("//button[@name='same']")[0]
    me.send(me.send(page, at, action=out.get("formaction"), same=out.get("value")), at)
    assert standing(hearing) == [("ฝาย", "declined"), (None, None)]


@pytest.mark.both_databases
def test_templates_begin_a_reason_and_are_none(hearing):
    me, at = (
        OpinionRegisterClient(hearing),
        f"/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}",
    )
    own = "จังหวัดสำรวจแล้ว พบว่า"
    kept = me.send(me.open("/reasons"), "/reasons", text=own)
    me.send(kept, "/reasons", 422, text="ก" * 501)
    page = me.open(at)
    assert page.xpath("//*[@name='template']/@value") == [own, *BUILT_IN_TEMPLATES]
    for reason in (own, f"{own} ... ครับ", "".join(BUILT_IN_TEMPLATES)):
        assert "is not enough. Give the reason" in text_at_xpath(
            me.send(page, at, 422, disposition="noted", reason=reason)
        )

    page = me.send(page, at, template=own, **NO)

    assert (text_at_xpath(page, "//*[@id='reason']"), standing(hearing)) == (f"{own} อยู่ในเขตป่า", [("ฝาย", None)])
    me.send(page, at)
    assert standing(hearing) == [("ฝาย", "declined")]
    assert own not in text_at_xpath(me.send(kept, "/reasons", remove=own))


def test_topics_are_renamed_merged_and_removed_and_a_reply_comes_after_the_end(hearing):
    me, road = (
        OpinionRegisterClient(hearing),
        group_opinions(hearing, "ถนน", enter_opinions(hearing, "ขอถนน"), "passed_on"),
    )
    lane, weir = (
        me.open(f"/topics/{group_opinions(hearing, one, enter_opinions(hearing, one), 'noted')}")
        for one in ("ซอย", "ฝาย")
    )

    at = f"/topics/{road}"
    page = me.send(me.send(lane, "/merge", into=road), at, action=f"{DESK}{at}/name", topic="ทาง", reason="เป็นของแขวง")
    assert text_at_xpath(page, "//*[@id='topic-title' or @id='reason']") == "ทาง เป็นของแขวง"
    page = me.send(page, at, was="ทาง", topic="ถนนและซอย", stay="1")
    me.send(weir, "/remove", 409, revision="1")
    me.send(weir, "/remove")
    group_opinions(hearing, "ตลาด", enter_opinions(hearing, "ขอตลาด"), "noted")

    assert NO["reason"] in text_at_xpath(me.send(lane, "/topics/2", 404, **NO), "//body")
    with round_transaction(hearing) as (uow, round_):
        round_.consultation.published_at = uow.now
    me.send(page, at, 409, **NO)
    assert standing(hearing) == [("ถนนและซอย", "passed_on")] * 2 + [(None, None), ("ตลาด", "noted")]
    assert text_at_xpath(me.send(page, "/reply", reply="ซ่อมแล้ว"), "//*[@id='reply']") == "ซ่อมแล้ว"
    me.send(page, "/reply", 409, reply="ยังไม่ซ่อม")


@pytest.mark.both_databases
def test_an_owner_reads_its_topics_veiled_and_reviewers_nothing_that_is_held(hearing):
    me, agency, day = OpinionRegisterClient(hearing), OpinionRegisterClient(hearing, AGENCY), hearing.day(3)
    spoken = enter_opinions(
        hearing, "นายสมปอง ทองดี ขอฝาย โทร 081-234-5678", speaker="นายสมปอง ทองดี", on_what="นาของนายสมปอง"
    )
    own = f"/topics/{group_opinions(hearing, 'ฝายของนายสมปอง', spoken)}"
    other = f"/topics/{group_opinions(hearing, 'ตลาดนัด', enter_opinions(hearing, 'ขอตลาดนัด'))}"
    assert (agency.status(""), DESK in agency.browser.get("/opinions").text) == (403, False)
    due = {"v:position": AGENCY, "v:due:day": day.day, "v:due:month": day.month, "v:due:year": day.year + 543}
    given = me.send(me.open(own), "/office", **due)

    desk, page = agency.open(), agency.open(own)

    assert text_at_xpath(desk, HEADING).startswith("1 topic left to answer, by Thursday")
    shown = text_at_xpath(desk, "/html") + text_at_xpath(page, "/html")
    assert [one for one in ("ขอฝาย", "สมปอง", "5678", "ตลาดนัด") if one in shown] == ["ขอฝาย"]
    assert (agency.status(other), agency.status("/register")) == (404, 403)
    agency.send(page, own, 404, action=DESK + other, **NO)
    agency.send(page, own, 403, action=f"{DESK}{own}/remove")
    assert agency.send(page, own, **NO).xpath("//*[@data-next]/@href")[0].startswith("/tasks/")
    assert "1 of 1 opinions answered" in agency.browser.get("/opinions").text
    me.send(given, "/back")
    assert agency.status(own) == 403
    readers = {"governor@TH-52": 200, "auditor@TH": 200, "nesdc@TH": 403, "system_admin@TH": 403, "governor@TH-51": 404}
    assert {one: OpinionRegisterClient(hearing, one).status("/register?state=withheld") for one in readers} == readers


def test_ten_times_the_opinions_cost_no_more_statements_rows_or_bytes(hearing):
    me, costs = OpinionRegisterClient(hearing), []

    def cost_of(act):
        statements, rows = [], []
        with hearing.engine.reading() as read:
            database = read.session.connection().engine
        ears = (
            (database, "before_cursor_execute", lambda *told: statements.append(told[2])),
            (Opinion, "load", lambda row, _context: rows.append(row)),
        )
        for ear in ears:
            event.listen(*ear)
        size = len(text_at_xpath(act()))
        for ear in ears:
            event.remove(*ear)
        return sum("opinion" in one for one in statements), len(rows), size

    for more in (55, 500):
        at = f"/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, *(f'ขอฝาย {more + n}' for n in range(more))), 'noted')}"
        acts = [partial(me.open, path) for path in ("", "/register", at)]
        acts += [partial(me.open, "/register", q="ฝาย", way="public"), partial(me.send, me.open(at), at, **NO)]
        costs.append([cost_of(act) for act in acts])

    few, many = costs
    assert [one[:2] for one in many] == [one[:2] for one in few]
    assert [rows for _statements, rows, _size in many] == [0, 50, 20, 50, 25]  # the last answer opens a page of texts
    assert all(large[2] - small[2] < 500 for small, large in zip(few, many, strict=True))
    assert standing(hearing) == [("ฝาย", "declined")] * 555


def test_an_older_page_neither_renames_nor_reassigns_a_topic_unseen(hearing):
    me, day = OpinionRegisterClient(hearing), hearing.day(3)
    at = f"/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}"
    older, name = me.open(at), {"action": f"{DESK}{at}/name"}
    first = {"seen_name": older.xpath("//*[@name='seen_name']/@value")[0], "was": "ฝาย"}
    me.send(older, at, **name, **first, topic="ฝายของเพื่อน")
    for address in (name, {}):
        refused = me.send(older, at, 409, **address, **first, **NO, topic="ฝายของฉัน")
        assert "ฝายของเพื่อน" in text_at_xpath(refused, "//*[@data-error-summary]")
        assert refused.get_element_by_id("topic").value == "ฝายของฉัน"
    me.send(refused, at, **name, seen_name=refused.xpath("//*[@name='seen_name']/@value")[0], topic="ฝายของฉัน")
    assert standing(hearing) == [("ฝายของฉัน", None)]

    due = {"v:position": AGENCY, "v:due:day": day.day, "v:due:month": day.month, "v:due:year": day.year + 543}
    me.send(older, "/office", **due)
    me.send(me.send(older, "/office", 409, **due, form_token="another-window"), "/office")


def test_an_older_page_does_not_recall_a_topic_from_another_office(hearing):
    desk = OpinionRegisterClient(hearing)
    path = f"/topics/{group_opinions(hearing, 'ฝาย', enter_opinions(hearing, 'ขอฝาย'))}"
    page = desk.open(path)
    first, second = page.xpath("//*[@name='v:position']/option[@value!='']/@value")[:2]
    due = date_fields("due", hearing.day(3))
    older = desk.send(page, "/office", **due, **{"v:position": first})
    desk.send(older, "/office", **due, **{"v:position": second})

    desk.send(older, "/back", 409)

    current = desk.open(path)
    assert current.xpath("//*[@name='position']/@value") == [second]
    assert desk.send(current, "/back").xpath("//*[@name='position']") == []
