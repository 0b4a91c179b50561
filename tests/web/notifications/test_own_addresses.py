"""A user's own notification channels: the calendar feed, webhook, LINE and browser push."""

from __future__ import annotations

import base64
import datetime as dt
import hashlib
import hmac
import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.web.notifications.preferences import LINE_CODE_LIFETIME
from saanphaen.workflows.core.calendar import day_of, end_of_business
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.preference_commands import (
    MAX_ADDRESSES,
    add_address,
    addresses_of,
    get_preferences,
)
from tests.support.pages.flashed import assert_confirms_once
from tests.support.product import Product
from tests.support.security.addresses import ADDRESSES
from tests.support.security.side_effect_monitor import CONNECTS, monitor_side_effects
from tests.support.web import Browser

PLANNER = "province_strategy@TH-52"
PAGE = "/notifications/settings"
SECRET = "of the LINE account"


@pytest.fixture(scope="module")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    folder = tmp_path_factory.mktemp("addresses")
    path = folder / "test.db"
    path.write_bytes(sqlite_template.read_bytes())
    product = Product(f"sqlite:///{path}", folder, webhook_hosts=frozenset({"*"}), line_token="t", line_secret=SECRET)
    product.open_cycle(["TH-52"])
    yield product
    product.close()


@pytest.fixture
def person(prepared: Product) -> str:
    return prepared.holder(PLANNER).actor.id


@pytest.fixture
def browser(prepared: Product, person: str) -> Browser:
    opened = Browser(prepared.app.test_client())
    opened.post("/demo/switch", {"person": person, "capacity": ""})
    return opened


def channels_of(product: Product, person: str) -> list[str]:
    with product.engine.reading() as read:
        return [address.channel for address in addresses_of(read.session, person)]


def new_feed(browser: Browser) -> str:
    shown = browser.post(f"{PAGE}/feed").text
    return re.findall(r"http://localhost(/feeds/[\w-]+\.ics)", shown)[0]


def dates(content: bytes) -> list[dict[str, str]]:
    """Read a calendar as RFC 5545 says, by hand: what is not as it should be raises."""
    assert content.endswith(b"\r\n")
    lines = content.split(b"\r\n")
    assert max(map(len, lines)) <= 75
    assert b"\n" not in b"".join(lines)
    text = content.replace(b"\r\n ", b"").decode("utf-8")
    events = re.findall(r"BEGIN:VEVENT\r\n(.*?)END:VEVENT\r\n", text, re.DOTALL)
    return [dict(line.split(":", 1) for line in event.strip().split("\r\n")) for event in events]


def test_a_calendar_follows_when_a_date_moves(prepared: Product, browser: Browser) -> None:
    address = new_feed(browser)
    outside = prepared.app.test_client()
    task = next(task for task in prepared.engine.tasks(business_key="FY2571-NEW/TH-52") if task.due_at is not None)

    before = outside.get(address)
    with prepared.engine.unit_of_work(SYSTEM) as uow:
        assert task.due_at is not None
        closes = end_of_business(day_of(task.due_at) + dt.timedelta(days=1))
        uow.tasks.set_due(task.id, closes, reason="น้ำท่วม")
    after = outside.get(address)
    unchanged = outside.get(address, headers={"If-None-Match": after.headers["ETag"]})
    order, orders = Order(number="1", dated=dt.date(2026, 3, 1), authority="ก.น.บ.", reason="น้ำท่วม"), Orders(areas_of)
    for act in (orders.pause, orders.resume):
        with prepared.engine.unit_of_work(SYSTEM) as uow:
            act(uow, task.id, order)
    (third,) = [event for event in dates(outside.get(address).data) if event["URL"].endswith(f"/{task.id}")]

    (first,) = [event for event in dates(before.data) if event["URL"].endswith(f"/{task.id}")]
    (second,) = [event for event in dates(after.data) if event["URL"].endswith(f"/{task.id}")]
    assert before.content_type == "text/calendar; charset=utf-8"
    assert first["SUMMARY"].startswith("ครบกำหนด: ")
    assert {first["UID"], second["UID"], third["UID"]} == {first["UID"]}
    assert [event["SEQUENCE"] for event in (first, second, third)] == ["0", "1", "2"]
    assert int(second["DTSTART;VALUE=DATE"]) > int(first["DTSTART;VALUE=DATE"])
    assert unchanged.status_code == 304
    assert "เวลา" not in first["DESCRIPTION"]
    assert second["DESCRIPTION"].endswith("เวลา 16:30 น.")


def test_a_new_secret_address_ends_the_one_before(prepared: Product, person: str, browser: Browser) -> None:
    old = new_feed(browser)
    new = new_feed(browser)
    outside = prepared.app.test_client()

    assert (outside.get(old).status_code, outside.get(new).status_code) == (404, 200)
    with prepared.engine.reading() as read:
        (entry,) = [one for one in addresses_of(read.session, person) if one.channel == "calendar"]
    assert entry.lookup not in new  # whoever reads the database cannot fetch it
    assert_confirms_once(browser, PAGE, "/remove", {"address": str(entry.id)})
    assert outside.get(new).status_code == 404


def test_nobody_takes_out_the_address_of_another(prepared: Product, person: str, browser: Browser) -> None:
    address = new_feed(browser)
    with prepared.engine.reading() as read:
        entries = [str(one.id) for one in addresses_of(read.session, person)]
    other = Browser(prepared.app.test_client())
    other.post("/demo/switch", {"person": prepared.holder("governor@TH-52").actor.id, "capacity": ""})

    for entry in (*entries, "x", "9" * 30):
        assert other.post(f"{PAGE}/remove", {"address": entry}).status_code == 303

    assert prepared.app.test_client().get(address).status_code == 200


def test_a_webhook_shows_its_key_once_and_is_chosen(prepared: Product, person: str, browser: Browser) -> None:
    made = browser.post(f"{PAGE}/webhook", {"url": "https://example.org/hook"}).text

    assert re.search(r"whsec_[\w+/=]{40,}", made)
    assert "whsec_" not in browser.get(PAGE).text
    with prepared.engine.reading() as read:
        assert Channel.WEBHOOK in get_preferences(read.session, person).channels(MessageKind.OVERDUE)


def test_no_address_in_our_own_network_is_asked(prepared: Product, browser: Browser) -> None:
    with monitor_side_effects(CONNECTS) as seen:
        refused = [browser.post(f"{PAGE}/webhook", {"url": address}).status_code == 422 for address in ADDRESSES]

    assert seen.events == []
    # An https address is looked up only when something leaves: the guard then refuses the network behind it.
    assert [one for one, is_refused in zip(ADDRESSES, refused, strict=True) if not is_refused] == [
        "https://127.0.0.1:9/"
    ]


def line_says(product: Product, events: object, *, secret: str = SECRET) -> int:
    body = json.dumps({"destination": "x", "events": events}).encode()
    signature = base64.b64encode(hmac.new(secret.encode(), body, hashlib.sha256).digest()).decode()
    answer = product.app.test_client().post("/line/events", data=body, headers={"X-Line-Signature": signature})
    return answer.status_code


def test_line_is_connected_by_a_code_that_its_person_sends(prepared: Product, person: str, browser: Browser) -> None:
    code = re.findall(r">(\d{8})<", browser.post(f"{PAGE}/line").text)[0]
    message = {"type": "message", "source": {"userId": "U1"}, "message": {"type": "text", "text": f" {code} "}}

    forged = line_says(prepared, [message], secret="another")
    before = channels_of(prepared, person)
    heard = line_says(prepared, [{"type": "message"}, "x", {"source": 1}, message])
    connected = channels_of(prepared, person)
    line_says(prepared, [{"type": "unfollow", "source": {"userId": "U1"}}])

    assert (forged, heard) == (403, 200)
    assert ("line" in before, "line" in connected, "line_code" in connected) == (False, True, False)
    assert "line" not in channels_of(prepared, person)


def test_a_code_is_good_for_a_short_while_only(prepared: Product, person: str, browser: Browser) -> None:
    code = re.findall(r">(\d{8})<", browser.post(f"{PAGE}/line").text)[0]
    prepared.clock.advance(seconds=LINE_CODE_LIFETIME.total_seconds() + 1)

    line_says(prepared, [{"type": "message", "source": {"userId": "U1"}, "message": {"text": code}}])

    assert "line" not in channels_of(prepared, person)


def test_what_is_not_set_up_is_not_there(browser: Browser) -> None:
    answer = browser.post(f"{PAGE}/push", {"endpoint": "https://example.org/"}, follow_redirects=True)

    assert "ระบบยังไม่ได้ตั้งค่าช่องทางนี้" in answer.text
    assert browser.get("/push-worker.js").content_type.startswith("text/javascript")


def test_one_address_too_many_is_refused_on_the_page_and_at_its_field(prepared: Product) -> None:
    person = prepared.holder("governor@TH-52").actor.id
    with prepared.engine.unit_of_work(SYSTEM) as uow:
        for number in range(MAX_ADDRESSES):
            add_address(uow.session, person, Channel.PUSH, lookup=f"full {number}", address="", now=uow.now)
    full, url = prepared.browser(person, "governor@TH-52"), "https://hooks.example.org/plans"

    answers = [full.post(f"{PAGE}/{way}", {"url": url}) for way in ("feed", "line", "webhook")]

    assert [(one.status_code, 'id="mute-title"' in one.text) for one in answers] == [(422, True)] * 3
    assert str(MAX_ADDRESSES) in html.fromstring(answers[-1].text).get_element_by_id("url-error").text_content()
    assert f'value="{url}"' in answers[-1].text
    assert len(channels_of(prepared, person)) == MAX_ADDRESSES


def test_a_feed_without_due_dates_has_a_component(browser: Browser, monkeypatch: pytest.MonkeyPatch) -> None:
    """RFC 5545 requires a component in section 3.6, and these properties of a time zone in section 3.6.5."""
    monkeypatch.setattr("saanphaen.web.notifications.calendar_feeds.MAX_EVENTS", 0)

    feed = browser.get(new_feed(browser))

    assert dates(feed.data) == []
    assert set(feed.text.splitlines()) >= {
        "BEGIN:VTIMEZONE",
        "TZID:Asia/Bangkok",
        "BEGIN:STANDARD",
        "DTSTART:19700101T000000",
        "TZOFFSETFROM:+0700",
        "TZOFFSETTO:+0700",
    }
