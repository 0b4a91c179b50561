"""Moderators are notified of held opinions, and admit, withhold or publish only those that the page showed."""

import datetime as dt

import pytest
from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.notifications.messages import list_notifications as messages
from saanphaen.workflows.participation.opinions.intake import moderation, public_submission, public_text
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.process.reminders import Reminder
from saanphaen.workflows.plans.models import Opinion
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import (
    correct_opinion_text,
    enter_opinions,
    group_opinions,
    round_transaction,
    stored_opinion_values,
)
from tests.support.plans.writing import WRITERS

FLOOD = {"state": "held", "held_for": "no_work", "burst": "f1"}
AS_SPAM = {"act": "withhold", "ground": "spam", "reason": "โฆษณา"}
THREAT = "จะไปเผาศาลากลาง"


def ticks(page, *ids):
    return [page.xpath(f"//*[@data-opinion={one}]/input/@value")[0] for one in ids]


@pytest.mark.both_databases
def test_a_flood_goes_in_one_act_without_real_senders_threats_or_latecomers(hearing):
    spam = enter_opinions(hearing, *(f"สมัครวันนี้รับโบนัส {n}" for n in range(200)), **FLOOD)
    (within,) = enter_opinions(hearing, "ขอไฟถนน", **FLOOD)
    (beside,) = enter_opinions(hearing, "ขอฝาย", **FLOOD | {"burst": "own"})
    (threat,) = enter_opinions(hearing, THREAT, **FLOOD | {"held_for": "no_work threat"})
    desk = OpinionRegisterClient(hearing)
    before = desk.open("/held")
    assert before.xpath("//@data-opinion") == [str(threat), str(spam[0]), str(beside)]
    assert before.xpath("//li/@data-count") == ["1", "201", "1"]
    assert before.xpath("string(//*[@data-unlike]/p)") == "ขอไฟถนน"

    apart = desk.open("/held", burst="f1")
    desk.send(apart, "/held", line=ticks(apart, within), act="in")
    page = desk.send(before, "/held", 409, line=ticks(before, spam[0]), **AS_SPAM)
    assert page.get_element_by_id("reason").text == "โฆษณา"
    (late,) = enter_opinions(hearing, "ขอสะพาน", **FLOOD)
    for wrong in ({"reason": "-"}, {"ground": "\0"}, {"line": []}):
        desk.send(page, "/held", 422, **AS_SPAM | {"line": ticks(page, spam[0])} | wrong)
    page = desk.send(page, "/held", line=ticks(page, spam[0]), **AS_SPAM)
    assert set(stored_opinion_values(hearing, "state", spam)) == {"withheld"}
    assert stored_opinion_values(hearing, "state", [within, beside, threat, late]) == ["in", "held", "held", "held"]
    with hearing.engine.reading() as read:
        act = read.session.scalars(select(OpinionHistoryEntry).filter_by(act="withheld_spam")).one()
        assert (act.count, act.text) == (200, f"โฆษณา\n#{spam[0]}–{spam[-1]}")

    desk.send(page, "/held", all="2", line=ticks(page, beside), **AS_SPAM)
    assert stored_opinion_values(hearing, "ground", [beside, threat, late]) == ["spam", "", "spam"]
    assert stored_opinion_values(hearing, "burst", [beside, late]) == ["", "f1"]
    page = desk.open("/held", state="withheld")
    desk.send(page, "/held", line=ticks(page, spam[0], beside), act="release")
    assert stored_opinion_values(hearing, "state", [spam[0], beside]) == ["in", "in"]
    assert stored_opinion_values(hearing, "public_text", [spam[0], beside]) == [None, "ขอฝาย"]


@pytest.mark.both_databases
def test_only_what_was_read_is_released_and_it_can_be_withheld_after_publication(hearing):
    ids = enter_opinions(hearing, "ขอถนน", "ขอ ถนน", "ขอฝาย โทร ๐๘๐๐๐๐๐๐๐๑", "ขอไฟ", "ผมชื่อมานะ ขอน้ำ", "<b>ลับ")
    plain, _same, phone, changed, _named, hidden = ids
    desk = OpinionRegisterClient(hearing)
    page = desk.open("/release")
    assert page.xpath("//mark/text()") == ["๐๘๐๐๐๐๐๐๐๑", "มานะ"]
    correct_opinion_text(hearing, changed, "คำที่ไม่มีใครอ่าน")
    ids += enter_opinions(hearing, "ขอถนน")
    typed = {f"do-{phone}": "show", f"text-{phone}": "ขอฝาย 080 - 000 - 0001", f"do-{hidden}": "hide"}
    page = desk.send(page, "/release", 422, **typed)
    assert page.xpath("//@data-wrong") == ["number", "changed"]
    assert page.xpath("//li//textarea/text()") == ["ขอฝาย 080 - 000 - 0001", "คำที่ไม่มีใครอ่าน"]
    desk.send(page, "/release", **{f"text-{phone}": "ขอฝาย"})
    assert stored_opinion_values(hearing, "public_text", ids) == ["ขอถนน", "ขอถนน", "ขอฝาย", None, None, "", None]

    held = enter_opinions(hearing, "ดู www.example.org", "โทร 0800000002", state="held", held_for="link")
    page = desk.open("/held")
    correct_opinion_text(hearing, held[1], "คำใหม่ 0800000002")
    desk.send(page, "/held", 409, line=ticks(page, *held), act="release")
    desk.send(page, "/held", line=ticks(page, held[0]), act="release")
    assert stored_opinion_values(hearing, "public_text", held) == ["ดู [ไม่แสดงลิงก์]", None]

    group_opinions(hearing, "ฝาย", [plain, phone], "declined")
    with round_transaction(hearing) as (uow, round_):
        round_.consultation.answered_at = round_.consultation.published_at = uow.now
    page = desk.open("/held", state="in", q="ฝาย")
    desk.send(page, "/held", all="1", **AS_SPAM)
    assert [
        stored_opinion_values(hearing, name, [phone])[0] for name in ("public_text", "group_id", "disposition")
    ] == [None] * 3
    desk.send(page, "/held", 409, action=f"{DESK}/held?state=withheld", all="1", act="in")
    for act, *more in (
        (moderation.admit_opinions,),
        (moderation.withhold, "spam", "โฆษณา"),
        (public_text.release_texts,),
    ):
        with pytest.raises(NotAuthorized), round_transaction(hearing, "governor@TH-52") as (uow, round_):
            act(uow, round_, [], *more)


@pytest.mark.both_databases
def test_drafters_are_told_once_a_working_day_and_of_a_threat_though_it_is_withdrawn(hearing):
    def at(day, hour):
        return moment_of(dt.date(2027, 3, day), dt.time(hour))

    enter_opinions(hearing, "ขอถนน", given_at=at(5, 20))  # a Friday
    (threat,) = enter_opinions(hearing, THREAT, state="held", held_for="threat", given_at=at(6, 9))
    with round_transaction(hearing) as (uow, round_):
        public_submission.withdraw(uow.session, round_, uow.session.get(Opinion, threat))
    remind = Reminder(hearing.engine, 2, is_public=True)
    for moment in (at(6, 10), at(7, 10), at(8, 3), at(8, 10), at(8, 14), at(9, 10)):
        remind(moment)
    with hearing.engine.reading() as read:
        found = messages(read.session, hearing.holder(WRITERS).actor.id, limit=9)
    told = [one for one in found if one.kind == "opinions_wait"]
    assert [one.created_at for one in told] == [at(9, 10), at(8, 10), at(6, 10)]
    assert (told[0].facts["read_by"], told[2].facts["threats"]) == ("2027-03-09", 1)
    desk = OpinionRegisterClient(hearing)
    assert "Opinions waiting to be read: 1." in desk.browser.get("/notifications", follow_redirects=True).text
    assert THREAT in desk.browser.get(f"/notifications/{told[2].id}", follow_redirects=True).text


def test_admitting_says_why_texts_stay_unpublished_and_where_to_publish_them(hearing):
    ids, desk = (
        enter_opinions(hearing, "ขอถนน", "ขอฝาย", "ขอไฟ", state="held", held_for="link"),
        OpinionRegisterClient(hearing),
    )
    page = desk.open("/held")
    page = desk.send(page, "/held", line=ticks(page, ids[0]), act="release")
    assert page.xpath("normalize-space(//*[@id='messages'])").endswith("Published: 1.")

    told = desk.send(page, "/held", all="2", act="release").xpath("string(//*[@id='messages'])")

    assert "Published: 0. Only texts that you tick one by one" in told
    assert "open “Publish texts”" in told
    assert desk.open("/release").xpath("//@data-opinion") == [str(one) for one in ids[1:]]
