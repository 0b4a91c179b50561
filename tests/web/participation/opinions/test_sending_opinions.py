"""A submitted opinion is stored once and as written, and a suspicious one is held instead of rejected."""

from __future__ import annotations

import datetime as dt
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from types import SimpleNamespace

import pytest
from lxml import html
from sqlalchemy import event

from saanphaen.engine import DatabaseUnavailable
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.participation.opinions.comment_period import open_comment_period
from saanphaen.workflows.participation.opinions.intake import public_submission
from saanphaen.workflows.participation.opinions.intake.rate_limits import Forgetting
from saanphaen.workflows.participation.opinions.models import Counter, Receipt
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import Consultation, Opinion
from tests.benchmarks import served
from tests.benchmarks.application.public import publish_sample_plans
from tests.benchmarks.application.public_sending import (
    Site,
    measure_flood,
    measure_steady_traffic,
    solve_page_challenge,
)
from tests.benchmarks.run import BenchmarkRun
from tests.support.participation.opinions import CHAPTER, group_opinions, open_hearing, round_transaction, uid_of
from tests.support.participation.public_client import SAY, post, public_page_text, rows, send_public_opinion, ticket

WISH = "ขอฝายสําหรับบ้านป่าตาล 🙏\n<b>please</b>"


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        yield product


@pytest.fixture
def strict(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path, opinions_a_day=2, opinions_alike=2)) as product:
        yield product


def test_an_opinion_is_kept_as_written_with_its_paragraph_sector_and_tambon(hearing):
    chapter = uid_of(hearing, CHAPTER)
    page = hearing.app.test_client().get(f"{SAY}?about={chapter}&passage=2")
    (form,) = html.fromstring(page.text).forms
    more = solve_page_challenge(page.text) | {
        "sector": "citizen",
        "area": "ปงแสนทอง",
        "state": "held",
        "public_text": "x",
    }

    receipt = send_public_opinion(hearing, WISH.replace("\n", "\0\r\n"), more, address=form.action)

    assert (page.headers["Cache-Control"], page.headers.get("Set-Cookie")) == ("private, no-cache", None)
    assert "email" not in form.fields
    assert rows(hearing, Opinion.text, Opinion.state, Opinion.public_text) == [(WISH, "in", None)]
    assert rows(hearing, Opinion.about, Opinion.passage, Opinion.on_what) == [(chapter, 2, CHAPTER)]
    assert "หน้าแล้งน้ำไม่พอใช้ · ประชาชน · ต.ปงแสนทอง อ.เมืองลำปาง" in public_page_text(hearing, receipt)
    assert public_page_text(hearing, receipt, "//blockquote") == WISH.replace("\n", " ")


def test_a_page_that_has_used_its_ticket_gets_another_one(hearing):
    answer = hearing.app.test_client().get(SAY, headers={"Accept": "application/json"})

    token, challenge = answer.json

    assert answer.status_code == 200
    assert token
    assert challenge["parameters"]["nonce"]


def test_the_plan_of_a_cluster_knows_the_tambons_of_all_its_provinces(hearing):
    fields, page = ticket(hearing) | {"text": WISH}, SAY.replace("TH-52", "NU1")
    with round_transaction(hearing) as (_uow, round_):
        round_.document.plan_key, round_.document.unit, round_.document.level = "FY2571-NEW/NU1", "NU1", "cluster"
    proposed = public_page_text(hearing, page, "//option[contains(@value, 'ช่างเคิ่ง')]/@value")

    post(hearing, page, fields | {"area": proposed})

    assert rows(hearing, Opinion.area, Opinion.state) == [("500301", "in")]


@pytest.mark.both_databases
def test_one_form_sent_many_times_at_once_is_one_opinion_and_its_work_counts_once(strict):
    same, shared = ticket(strict), ticket(strict)

    with ThreadPoolExecutor(4) as taps:
        receipts = set(taps.map(lambda _tap: send_public_opinion(strict, WISH, same), range(4)))
        others = set(taps.map(lambda at: send_public_opinion(strict, f"ขอถนนสาย {at}", shared), range(4)))
    neighbours = send_public_opinion(strict, WISH, browser="another")

    assert receipts == {min(receipts), f"{min(receipts)}?already_received=1"}
    assert len({min(receipts), *others, neighbours}) == 6
    assert sorted(rows(strict, Opinion.state, Opinion.held_for)) == [("held", "replayed")] * 3 + [("in", "")] * 3


def test_what_is_wrong_stands_at_its_field_and_all_that_was_typed_stays(hearing):
    cases = [("text", one) for one in ("", "   ", "กขค", "\u200b" * 9, "ก" * 5000)] + [("area", '"ที่ไหนสักแห่ง')]
    for name, typed in cases:
        fields = ticket(hearing) | {"text": WISH, "sector": "civil", name: typed}
        answer = post(hearing, SAY, fields)
        (form,) = html.fromstring(answer.text).forms

        assert (answer.status_code, form.xpath(".//*[@aria-invalid]/@name")) == (422, [name])
        assert all(form.fields[one] == fields[one] for one in fields.keys() - {"work_token"})
    assert rows(hearing, Opinion.id) == []
    chapter = uid_of(hearing, CHAPTER)
    for odd in ("about=gone%00", f"about={chapter}&passage={10**30}", f"about={chapter}&passage=๒"):
        send_public_opinion(hearing, WISH, address=f"{SAY}?{odd}")
    assert rows(hearing, Opinion.about, Opinion.passage) == [(None, None), (chapter, None), (chapter, 2)]


def test_the_words_come_back_while_the_database_is_away(hearing, monkeypatch):
    def away(*_given):
        raise DatabaseUnavailable

    monkeypatch.setattr(public_submission, "submit_opinion", away)
    fields = ticket(hearing) | {"text": WISH}

    answer = post(hearing, SAY, fields)

    assert (answer.status_code, html.fromstring(answer.text).findtext(".//textarea")) == (503, WISH)


def test_what_is_doubtful_is_held_and_has_its_receipt(hearing):
    stocked = ticket(hearing)
    hearing.clock.advance(hours=25)
    cases = [
        ("no_form", WISH, {"form_token": ""}),
        ("no_form", WISH, {"form_token": "ก." + ticket(hearing)["form_token"]}),
        *(("no_work", WISH, {"work_token": work}) for work in ("", "๑๒", stocked["work_token"])),
        ("no_work", WISH, stocked),
        ("link", "ดูที่ https://example.com/a", {}),
        ("phone", "โทร ๐๘๑-๒๓๔-๕๖๗๘", {}),
        ("threat", "ถ้าไม่ทำ กูจะฆ่ามึง", {}),
    ]

    for _doubt, text, fields in cases:
        assert "รอเจ้าหน้าที่ตรวจ" in public_page_text(hearing, send_public_opinion(hearing, text, fields))

    assert rows(hearing, Opinion.state, Opinion.held_for) == [("held", doubt) for doubt, *_sent in cases]


@pytest.mark.both_databases
def test_a_robot_that_does_the_work_is_held_from_its_beginning_and_its_neighbour_is_not(strict):
    send_public_opinion(strict, "มีคนจัดเข้าเรื่องแล้ว", browser="robot")
    group_opinions(strict, "น้ำ", rows(strict, Opinion.id)[0])
    for at in range(24):
        send_public_opinion(strict, f"โปรโมชัน {at}", browser="robot")
    send_public_opinion(strict, WISH)

    worked_on, *robots, neighbours = rows(strict, Opinion.state, Opinion.held_for, Opinion.burst)
    assert worked_on == neighbours == ("in", "", "")
    assert [(state, why, len(burst)) for state, why, burst in set(robots)] == [("held", "network", 16)]
    assert "192.0.2.7" not in str(rows(strict, Counter.key))
    for hours, removed in ((14, 0), (1, 6)):  # it was nine in the morning
        strict.clock.advance(hours=hours)
        with strict.engine.unit_of_work() as uow:
            assert Forgetting().run(uow) == removed
    assert set(rows(strict, Receipt.counter)) == {(None,)}


def test_many_browsers_of_one_network_and_the_same_words_from_many_are_counted_too(strict):
    for at in range(22):
        send_public_opinion(strict, f"ขอถนนสาย {at}", browser=str(at), network=f"2001:db8::{at}")
    for at in range(4):
        send_public_opinion(strict, "ไม่เอาเหมือง" + "!" * at, network=f"198.51.100.{at}")
    for at in range(8):
        send_public_opinion(strict, f"โปรโมชัน {at}", {"work_token": ""}, browser="script")
    send_public_opinion(strict, WISH, {"work_token": ""})

    doubts, bursts = zip(*rows(strict, Opinion.held_for, Opinion.burst), strict=True)
    assert [*doubts] == [""] * 20 + ["network"] * 2 + [""] * 2 + ["same_text"] * 2 + ["no_work"] * 9
    assert [bursts.count(one) for one in dict.fromkeys(bursts) if one] == [2, 2, 8, 1]


def test_who_was_typing_has_half_an_hour_and_is_then_offered_the_next_round(hearing):
    quick, slow = ticket(hearing), ticket(hearing)
    with round_transaction(hearing) as (uow, round_):
        round_.consultation.window_closes_at = uow.now
    hearing.clock.advance(minutes=29)
    receipt = send_public_opinion(hearing, "ทันเวลา", quick)
    assert public_page_text(hearing, SAY, "//h1") == "รอบนี้ปิดรับความเห็นแล้ว"
    hearing.clock.advance(minutes=2)

    offer = post(hearing, SAY, slow | {"text": WISH})

    assert (offer.status_code, send_public_opinion(hearing, "ทันเวลา", quick)) == (409, f"{receipt}?already_received=1")
    waiting = post(hearing, SAY, dict(html.fromstring(offer.text).forms[0].form_values()) | slow).location
    assert "รอบถัดไป" in public_page_text(hearing, waiting, "//h1")
    assert rows(hearing, Opinion.text, Opinion.state) == [("ทันเวลา", "in"), (WISH, "next")]

    with round_transaction(hearing) as (uow, round_):
        empty = dict.fromkeys(("place", "channel", "letter_number", "summary"), "")
        second = Consultation(id=99, document_id=round_.document.id, round=2, opened_at=uow.now, **empty)
        uow.session.add(second)
        uow.session.flush()
        open_comment_period(uow.session, Round(second, round_.document), dt.date(2026, 4, 1), now=uow.now)
    send_public_opinion(hearing, "จากลิงก์เก่า", {"next": "1"})
    assert rows(hearing, Opinion.consultation_id, Opinion.state)[1:] == [(99, "in")] * 2
    assert public_page_text(hearing, waiting, "//h1") == "ได้รับความเห็นของท่านแล้ว"


def test_sending_takes_few_statements(hearing):
    fields, asked = ticket(hearing) | {"text": WISH}, []
    with hearing.engine.reading() as read:
        database = read.session.connection().engine
    event.listen(database, "before_cursor_execute", lambda *told: asked.append(told[2].split()[0]))

    post(hearing, SAY, fields)

    assert (asked.count("SELECT"), asked.count("INSERT"), asked.count("UPDATE")) == (6, 6, 1)


@pytest.mark.usefixtures("warm_starts")
def test_a_real_server_loses_none_of_a_crowd_and_holds_all_of_a_flood(sqlite_url):
    run = BenchmarkRun(SimpleNamespace(name="sqlite"))
    with closing(open_engine(sqlite_url)) as engine:
        page = next(one for one in publish_sample_plans(engine, 2, 1) if "/say" in one)
        with served.serve_product(sqlite_url, processes=1, proxies=1) as server:
            site = Site(engine, server.port, page)
            found = [*measure_steady_traffic(run, site, seconds=1), *measure_flood(run, site, posts=400)]

        assert [row.value for row in found if row.unit == "opinions"] == [0] * 5
        assert (site.count(Opinion.state == "in"), site.count(Opinion.state == "held")) == (104, 400)


def test_details_that_are_added_after_back_reach_the_opinion_and_others_are_refused(hearing):
    form = ticket(hearing)
    receipt = send_public_opinion(hearing, WISH, form)

    completed = send_public_opinion(hearing, WISH, form | {"sector": "citizen", "area": "ปงแสนทอง"})
    refused = post(hearing, SAY, form | {"text": WISH, "sector": "business"})

    assert completed == f"{receipt}?done=details"
    assert "ประชาชน · ต.ปงแสนทอง" in public_page_text(hearing, completed)
    assert (refused.status_code, rows(hearing, Opinion.sector)) == (422, [("citizen",)])
    (kept,) = html.fromstring(refused.text).forms
    assert post(hearing, kept.action, dict(kept.form_values())).status_code == 303
    assert rows(hearing, Opinion.sector) == [("citizen",), ("business",)]


def test_a_withdrawn_opinion_is_sent_again_from_the_same_form(hearing):
    form = ticket(hearing)
    withdrawn = send_public_opinion(hearing, WISH, form)
    post(hearing, f"{withdrawn}/withdraw")

    receipt = send_public_opinion(hearing, WISH, form)

    assert send_public_opinion(hearing, WISH, form) == f"{receipt}?already_received=1"
    assert rows(hearing, Opinion.state, Opinion.text) == [("withdrawn", ""), ("in", WISH)]
