"""The notification bell and list: texts, grouping by day, read status and links."""

from __future__ import annotations

from functools import partial

import pytest
from lxml import html

from saanphaen.engine import Task
from saanphaen.workflows.notifications.kinds import MessageKind
from tests.support.notifications.deliveries import OVER
from tests.support.notifications.deliveries import tell as tell_anything
from tests.support.web import GOVERNOR, LAMPHUN, PLANNERS, Office

TODAY = "2026-11-24T16:59:59+00:00"
tell = partial(tell_anything, by="wichai")  # The bell shows a reminder only if a person sent it.


def about(task: Task, **facts: object) -> dict[str, object]:
    return {"task_id": task.id, "business_key": task.business_key, **facts}


@pytest.mark.parametrize(
    ("kind", "facts", "words"),
    [
        (MessageKind.DUE_SOON, {"rung": -3}, "“ยกร่างแผน” ครบกำหนดในอีก 3 วันทำการ คือวันพฤหัสบดีที่ 26 พฤศจิกายน 2569"),
        (MessageKind.DUE_TODAY, {"due": TODAY}, "“ยกร่างแผน” ครบกำหนดวันนี้ วันอังคารที่ 24 พฤศจิกายน 2569"),
        (MessageKind.DUE_TODAY, {"due": "2026-11-26T09:30:00+00:00"}, "วันพฤหัสบดีที่ 26 พฤศจิกายน 2569 เวลา 16:30 น."),
        (MessageKind.OVERDUE, {"working_days_late": 1}, "“ยกร่างแผน” เกินกำหนด 1 วันทำการ"),
        (MessageKind.OVERDUE, {"working_days_late": 0}, "“ยกร่างแผน” เกินกำหนดแล้ว"),
        (
            MessageKind.OVERDUE_BELOW,
            {"working_days_late": 4, "as": "superior"},
            "“ยกร่างแผน” ของTH-52 เกินกำหนด 4 วันทำการ",
        ),
    ],
)
def test_a_message_is_told_in_words(office: Office, kind: MessageKind, facts: dict[str, object], words: str) -> None:
    tell(office, kind=kind, **facts)

    assert words in office.browser("somchai").get("/notifications").text


@pytest.mark.parametrize(
    ("kind", "facts", "words"),
    [
        # Who gets a task two working days before it is due stands on the rung of five.
        (MessageKind.DUE_SOON, {"rung": -5, "working_days_left": 2}, "ครบกำหนดในอีก 2 วันทำการ"),
        # An outage has held these up.
        (MessageKind.DUE_SOON, {"rung": -1, "due": TODAY, "working_days_left": 0}, "ครบกำหนดวันนี้"),
        (MessageKind.DUE_SOON, {"rung": -1, "due": OVER, "working_days_late": 1}, "“ยกร่างแผน” เกินกำหนด 1 วันทำการ"),
        (MessageKind.DUE_TODAY, {"rung": 0, "due": OVER, "working_days_late": 1}, "“ยกร่างแผน” เกินกำหนด 1 วันทำการ"),
        # The last working day before a due date on which offices are closed.
        (MessageKind.DUE_TODAY, {"rung": 0, "working_days_left": 0}, "“ยกร่างแผน” ครบกำหนดวันพฤหัสบดีที่ 26"),
    ],
)
def test_a_message_counts_from_the_day_on_which_it_is_told(
    office: Office, kind: MessageKind, facts: dict[str, object], words: str
) -> None:
    tell(office, kind=kind, **facts)

    assert words in office.browser("somchai").get("/notifications").text


def test_a_message_of_another_time_with_few_facts_is_met_calmly(office: Office) -> None:
    tell(office, due=None, name=None, rung="x", business_key=7, group=None)

    assert "ครบกำหนด" in office.browser("somchai").get("/notifications").text


def test_everybody_sees_their_own_messages_only(office: Office) -> None:
    mine = tell(office, "somchai")
    browser = office.browser("wichai")

    assert "ยังไม่มีการแจ้งเตือน" in browser.get("/notifications").text
    assert browser.get(f"/notifications/{mine}").status_code == 404
    browser.post("/notifications/read")
    assert "ยังไม่ได้อ่าน 1 รายการ" in office.browser("somchai").get("/notifications").text


def test_messages_stand_under_their_day(office: Office) -> None:
    tell(office, name="เรื่องเก่า")
    office.clock.advance(days=1)
    tell(office, name="เรื่องเมื่อวาน")
    office.clock.advance(days=1)
    tell(office, name="เรื่องวันนี้")

    shown = office.browser("somchai").get("/notifications").text

    places = [shown.index(text) for text in ("วันนี้ · ", "เรื่องวันนี้", "เมื่อวาน · ", "เรื่องเมื่อวาน", "24 พฤศจิกายน", "เรื่องเก่า")]
    assert places == sorted(places)


def test_what_several_levels_say_of_a_task_on_one_day_stands_there_once(office: Office) -> None:
    tell(office, task_id="7", rung=-5, working_days_left=1)
    office.clock.advance(hours=1)
    newest = tell(office, task_id="7", rung=-1, working_days_left=1)
    tell(office, task_id="8", rung=-1, working_days_left=1)

    shown = office.browser("somchai").get("/notifications").text

    assert shown.count("ครบกำหนดในอีก 1 วันทำการ คือวันพฤหัสบดีที่ 26 พฤศจิกายน 2569</a>") == 2, "two tasks, one line each"
    assert f'href="/notifications/{newest}"' in shown


def test_a_message_leads_to_its_task_and_is_read_from_then_on(office: Office) -> None:
    task = office.taken()
    message = tell(office, **about(task, assignee="somchai"))
    browser = office.browser("somchai")

    answer = browser.get(f"/notifications/{message}")

    assert answer.location == f"/tasks/{task.id}"
    assert browser.get(answer.location).status_code == 200
    assert "ท่านอ่านครบทุกรายการแล้ว" in browser.get("/notifications").text


def test_work_of_another_capacity_names_the_capacity(office: Office) -> None:
    message = tell(office, "pim", group=GOVERNOR, **about(office.start()))
    browser = office.browser("pim", capacity=PLANNERS)

    away = browser.get(f"/notifications/{message}", follow_redirects=True).text
    browser.post("/capacity", {"capacity": GOVERNOR})

    assert f'value="{GOVERNOR}">ดำเนินการต่อในตำแหน่ง ผู้ว่าราชการจังหวัดลำปาง</button>' in away
    assert browser.get(f"/notifications/{message}").location.startswith("/tasks/")


def test_what_cannot_be_opened_any_more_says_so(office: Office) -> None:
    foreign = tell(office, group=LAMPHUN)
    above = tell(office, kind=MessageKind.OVERDUE_BELOW, **{"as": "superior"})
    browser = office.browser("somchai")

    for message in (foreign, above):
        answer = browser.get(f"/notifications/{message}", follow_redirects=True)
        assert answer.status_code == 200
        assert "เปิดเรื่องนี้ในตำแหน่งที่ท่านใช้อยู่ไม่ได้" in answer.text


@pytest.mark.parametrize("address", ["/notifications/999", "/notifications/99999999999999999999", "/notifications/x"])
def test_an_unknown_message_is_not_found(office: Office, address: str) -> None:
    assert office.browser("somchai").get(address).status_code == 404


def test_one_is_marked_as_read_and_the_others_stay(office: Office) -> None:
    first, second = tell(office, name="หนึ่ง"), tell(office, name="สอง")
    browser = office.browser("somchai")

    browser.get(f"/notifications/{first}")

    unread = browser.get("/notifications?show=unread").text
    assert "“สอง”" in unread
    assert "“หนึ่ง”" not in unread
    assert f'href="/notifications/{second}"' in unread


def test_all_are_marked_as_read_but_not_what_came_meanwhile(office: Office) -> None:
    for name in ("หนึ่ง", "สอง"):
        tell(office, name=name)
    browser = office.browser("somchai")
    upto = browser.get("/notifications").text.split('name="upto" value="')[1].split('"', maxsplit=1)[0]
    tell(office, name="สาม")

    done = browser.post("/notifications/read", {"upto": upto}, follow_redirects=True).text

    assert "ทำเครื่องหมายว่าอ่านแล้ว 2 รายการ" in done
    assert "ยังไม่ได้อ่าน 1 รายการ" in done


@pytest.mark.parametrize(
    ("kind", "facts", "is_news"),
    [
        (MessageKind.NEW_TASK, {"how": "opened", "reason": "", "name": 'The "returned" plan'}, False),
        (MessageKind.NEW_TASK, {"how": "opened", "reason": "A step was skipped."}, True),
        (MessageKind.NEW_TASK, {"how": "returned"}, True),
        (MessageKind.NEW_TASK, {"how": "rejected"}, True),
        (MessageKind.DUE_SOON, {}, False),
        (MessageKind.DUE_TODAY, {}, False),
        (MessageKind.DUE_SOON, {"as": "superior"}, True),
        (MessageKind.OVERDUE, {}, True),
        (MessageKind.TAKEN_BACK, {"how": "withdrawn", "unstarted": True}, False),
        (MessageKind.TAKEN_BACK, {"how": "withdrawn"}, True),
    ],
)
def test_the_bell_leaves_out_what_the_inbox_shows(office, kind, facts, is_news):
    message = tell_anything(office, kind=kind, **facts)
    browser = office.browser("somchai")

    page = html.fromstring(browser.get("/notifications").text)

    assert (len(page.find_class("note-row")), page.xpath("//@data-count")) == (is_news, [str(int(is_news))])
    assert browser.get(f"/notifications/{message}").status_code == 303, "an email's link still works"


@pytest.mark.both_databases
def test_a_plans_decisions_are_one_entry_and_its_proposals_are_another(office):
    def tell_of(plan, kind, **facts):
        return tell_anything(office, kind=kind, business_key=plan, **{"as": "concerned"}, **facts)

    for plan in ("FY/TH-52", "FY/TH-51"):
        for body in ("central_team", "cabinet"):
            latest = tell_of(plan, MessageKind.PLAN_RESULT, body=body, outcome="approve", next="announce")
    for sender, count in (("A", 1), ("B", 5), ("A", 3)):
        proposal = tell_of(
            "FY/TH-52", MessageKind.PLAN_OFFER, how="open", offer=1, count=count, province=sender, sender_office=sender
        )
    browser = office.browser("somchai")

    page = html.fromstring(browser.get("/notifications").text)

    links = page.xpath("//a[@data-row-link]")
    assert [len(row.xpath(".//details//a")) for row in page.find_class("note-row")] == [3, 1, 1]
    assert page.xpath("//@data-count") == ["3"]
    assert "2 หน่วยงานส่งข้อเสนอโครงการรวม 9 รายการ" in links[0].text_content()
    assert [link.get("href") for link in links[:2]] == [f"/notifications/{proposal}?all=1", f"/notifications/{latest}"]
    assert browser.get(links[0].get("href")).location.endswith("/proposals")
    assert 'data-count="2"' in browser.get("/notifications").text


def test_the_inbox_and_the_bells_poll_count_the_tasks_for_the_navigation(office):
    browser = office.browser("somchai")
    assert browser.get("/notifications/bell?seen=0&work=0").status_code == 204

    office.start()

    assert 'data-work="1"' in browser.get("/notifications/bell?seen=0&work=0").text
    assert 'data-work="1"' in browser.get("/tasks").text


def test_the_list_goes_on_page_by_page(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("saanphaen.web.notifications.views.PAGE_SIZE", 2)
    for name in ("หนึ่ง", "สอง", "สาม"):
        tell(office, name=name)
    browser = office.browser("somchai")

    first = browser.get("/notifications").text
    following = first.split('rel="next" href="')[1].split('"', maxsplit=1)[0].replace("&amp;", "&")
    second = browser.get(following).text

    assert [name in first for name in ("“สาม”", "“สอง”", "“หนึ่ง”")] == [True, True, False]
    assert "“หนึ่ง”" in second
    assert 'rel="next"' not in second
    assert browser.get("/notifications?before=nonsense").status_code == 200
    assert browser.get(f"/notifications?before={'9' * 40}").status_code == 200


def test_the_bell_answers_only_when_its_count_has_changed(office: Office) -> None:
    browser = office.browser("somchai")
    assert browser.get("/notifications/bell?seen=0").status_code == 204

    tell(office)

    changed = browser.get("/notifications/bell?seen=0")
    assert changed.status_code == 200
    assert 'data-count="1"' in changed.text
    assert "การแจ้งเตือน: ยังไม่ได้อ่าน 1 รายการ" in changed.text
    assert browser.get("/notifications/bell?seen=1").status_code == 204
    assert 'data-count="1"' in browser.get("/tasks").text


def test_a_page_that_asks_by_itself_keeps_no_session_alive(office: Office) -> None:
    browser = office.browser("somchai")

    for _minutes in range(0, 130, 10):
        office.clock.advance(minutes=10)
        answer = browser.get("/notifications/bell?seen=0", headers={"HX-Request": "true"})

    assert answer.status_code == 401


def test_polling_an_ordinary_page_keeps_no_session_alive(office: Office) -> None:
    browser, statuses = office.browser("somchai"), []

    for _minutes in range(0, 130, 10):
        office.clock.advance(minutes=10)
        statuses.append(browser.get("/tasks", headers={"HX-Request": "true", "X-Saanphaen-Poll": "1"}).status_code)

    assert (statuses[0], statuses[-1]) == (200, 401)


def test_a_late_answer_to_a_poll_cannot_replace_the_cookie_of_a_new_session(office: Office) -> None:
    answer = office.app.test_client().get("/notifications/bell", headers={"HX-Request": "true"})

    assert (answer.status_code, answer.headers.get("Set-Cookie")) == (401, None)


def test_the_bell_is_for_those_who_have_signed_in(office: Office) -> None:
    assert office.browser().get("/notifications").status_code == 303
    assert office.browser().get("/notifications/bell", headers={"HX-Request": "true"}).status_code == 401
