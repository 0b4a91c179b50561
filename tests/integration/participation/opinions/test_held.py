"""A person lets in, withholds and releases just what was shown, and is told that it waits."""

import datetime as dt

import pytest
from sqlalchemy import select

from engine import NotAuthorized
from tests.support.participation.opinion_pages import DESK, AtDesk
from tests.support.participation.opinions import at_work, corrects, grouped, kept, said
from tests.support.plans.writing import WRITERS
from workflows.core.calendar import moment_of
from workflows.notifications.messages import page as messages
from workflows.participation.opinions.intake import moderation, public_submission, public_text
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.process.reminders import Reminder
from workflows.plans.models import Opinion

FLOOD = {"state": "held", "held_for": "no_work", "burst": "f1"}
AS_SPAM = {"act": "withhold", "ground": "spam", "reason": "โฆษณา"}
THREAT = "จะไปเผาศาลากลาง"


def ticks(page, *ids):
    return [page.xpath(f"//*[@data-opinion={one}]/input/@value")[0] for one in ids]


def test_a_flood_goes_in_one_act_without_real_senders_threats_or_latecomers(hearing):
    spam = said(hearing, *(f"สมัครวันนี้รับโบนัส {n}" for n in range(200)), **FLOOD)
    (within,) = said(hearing, "ขอไฟถนน", **FLOOD)
    (beside,) = said(hearing, "ขอฝาย", **FLOOD | {"burst": "own"})
    (threat,) = said(hearing, THREAT, **FLOOD | {"held_for": "no_work threat"})
    desk = AtDesk(hearing)
    before = desk.open("/held")
    assert before.xpath("//@data-opinion") == [str(threat), str(spam[0]), str(beside)]
    assert before.xpath("//li/@data-count") == ["1", "201", "1"]
    assert before.xpath("string(//*[@data-unlike]/p)") == "ขอไฟถนน"

    apart = desk.open("/held", burst="f1")
    desk.send(apart, "/held", line=ticks(apart, within), act="in")
    page = desk.send(before, "/held", 409, line=ticks(before, spam[0]), **AS_SPAM)
    assert page.get_element_by_id("reason").text == "โฆษณา"
    (late,) = said(hearing, "ขอสะพาน", **FLOOD)
    for wrong in ({"reason": "-"}, {"ground": "\0"}, {"line": []}):
        desk.send(page, "/held", 422, **AS_SPAM | {"line": ticks(page, spam[0])} | wrong)
    page = desk.send(page, "/held", line=ticks(page, spam[0]), **AS_SPAM)
    assert set(kept(hearing, "state", spam)) == {"withheld"}
    assert kept(hearing, "state", [within, beside, threat, late]) == ["in", "held", "held", "held"]
    with hearing.engine.reading() as read:
        act = read.session.scalars(select(OpinionAct).filter_by(act="withheld_spam")).one()
        assert (act.count, act.text) == (200, f"โฆษณา\n#{spam[0]}–{spam[-1]}")

    desk.send(page, "/held", all="2", line=ticks(page, beside), **AS_SPAM)
    assert kept(hearing, "ground", [beside, threat, late]) == ["spam", "", "spam"]
    assert kept(hearing, "burst", [beside, late]) == ["", "f1"]
    page = desk.open("/held", state="withheld")
    desk.send(page, "/held", line=ticks(page, spam[0], beside), act="release")
    assert kept(hearing, "state", [spam[0], beside]) == ["in", "in"]
    assert kept(hearing, "public_text", [spam[0], beside]) == [None, "ขอฝาย"]


def test_only_what_was_read_is_released_and_it_can_be_withheld_after_publication(hearing):
    ids = said(hearing, "ขอถนน", "ขอ ถนน", "ขอฝาย โทร ๐๘๐๐๐๐๐๐๐๑", "ขอไฟ", "ผมชื่อมานะ ขอน้ำ", "<b>ลับ")
    plain, _same, phone, changed, _named, hidden = ids
    desk = AtDesk(hearing)
    page = desk.open("/release")
    assert page.xpath("//mark/text()") == ["๐๘๐๐๐๐๐๐๐๑", "มานะ"]
    corrects(hearing, changed, "คำที่ไม่มีใครอ่าน")
    ids += said(hearing, "ขอถนน")
    typed = {f"do-{phone}": "show", f"text-{phone}": "ขอฝาย 080 - 000 - 0001", f"do-{hidden}": "hide"}
    page = desk.send(page, "/release", 422, **typed)
    assert page.xpath("//@data-wrong") == ["number", "changed"]
    assert page.xpath("//li//textarea/text()") == ["ขอฝาย 080 - 000 - 0001", "คำที่ไม่มีใครอ่าน"]
    desk.send(page, "/release", **{f"text-{phone}": "ขอฝาย"})
    assert kept(hearing, "public_text", ids) == ["ขอถนน", "ขอถนน", "ขอฝาย", None, None, "", None]

    held = said(hearing, "ดู www.example.org", "โทร 0800000002", state="held", held_for="link")
    page = desk.open("/held")
    corrects(hearing, held[1], "คำใหม่ 0800000002")
    desk.send(page, "/held", 409, line=ticks(page, *held), act="release")
    desk.send(page, "/held", line=ticks(page, held[0]), act="release")
    assert kept(hearing, "public_text", held) == ["ดู [ไม่แสดงลิงก์]", None]

    grouped(hearing, "ฝาย", [plain, phone], "declined")
    with at_work(hearing) as (uow, round_):
        round_.consultation.answered_at = round_.consultation.published_at = uow.now
    page = desk.open("/held", state="in", q="ฝาย")
    desk.send(page, "/held", all="1", **AS_SPAM)
    assert [kept(hearing, name, [phone])[0] for name in ("public_text", "group_id", "disposition")] == [None] * 3
    desk.send(page, "/held", 409, action=f"{DESK}/held?state=withheld", all="1", act="in")
    for act, *more in ((moderation.let_in,), (moderation.withhold, "spam", "โฆษณา"), (public_text.release,)):
        with pytest.raises(NotAuthorized), at_work(hearing, "governor@TH-52") as (uow, round_):
            act(uow, round_, [], *more)


def test_drafters_are_told_once_a_working_day_and_of_a_threat_though_it_is_withdrawn(hearing):
    def at(day, hour):
        return moment_of(dt.date(2027, 3, day), dt.time(hour))

    said(hearing, "ขอถนน", given_at=at(5, 20))  # a Friday
    (threat,) = said(hearing, THREAT, state="held", held_for="threat", given_at=at(6, 9))
    with at_work(hearing) as (uow, round_):
        public_submission.withdraw(uow.session, round_, uow.session.get(Opinion, threat))
    remind = Reminder(hearing.engine, 2, is_public=True)
    for moment in (at(6, 10), at(7, 10), at(8, 3), at(8, 10), at(8, 14), at(9, 10)):
        remind(moment)
    with hearing.engine.reading() as read:
        found = messages(read.session, hearing.holder(WRITERS).actor.id, limit=9)
    told = [one for one in found if one.kind == "opinions_wait"]
    assert [one.created_at for one in told] == [at(9, 10), at(8, 10), at(6, 10)]
    assert (told[0].facts["read_by"], told[2].facts["threats"]) == ("2027-03-09", 1)
    desk = AtDesk(hearing)
    assert "Opinions waiting to be read: 1." in desk.browser.get("/notifications", follow_redirects=True).text
    assert THREAT in desk.browser.get(f"/notifications/{told[2].id}", follow_redirects=True).text


def test_admitting_says_why_texts_stay_unpublished_and_where_to_publish_them(hearing):
    ids, desk = said(hearing, "ขอถนน", "ขอฝาย", "ขอไฟ", state="held", held_for="link"), AtDesk(hearing)
    page = desk.open("/held")
    page = desk.send(page, "/held", line=ticks(page, ids[0]), act="release")
    assert page.xpath("normalize-space(//*[@id='messages'])").endswith("Published: 1.")

    told = desk.send(page, "/held", all="2", act="release").xpath("string(//*[@id='messages'])")

    assert "Published: 0. Only texts that you tick one by one" in told
    assert "open “Publish texts”" in told
    assert desk.open("/release").xpath("//@data-opinion") == [str(one) for one in ids[1:]]
