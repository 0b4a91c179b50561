"""The page on which users set their notification preferences."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.preference_commands import get_preferences, mutes_of, save_language
from saanphaen.workflows.notifications.preferences import NewTaskTiming, QuietHours
from saanphaen.workflows.organization.models import Person
from tests.support.pages.flashed import assert_confirms_once
from tests.support.product import Product
from tests.support.web import Browser

PLANNER = "province_strategy@TH-52"
PAGE = "/notifications/settings"


@pytest.fixture(scope="module")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    folder = tmp_path_factory.mktemp("settings")
    path = folder / "test.db"
    path.write_bytes(sqlite_template.read_bytes())
    product = Product(f"sqlite:///{path}", folder, smtp_url="smtp://127.0.0.1:9", mail_from="plans@example.go.th")
    product.open_cycle(["TH-52"])
    yield product
    product.close()


@pytest.fixture
def person(prepared: Product) -> str:
    return prepared.holder(PLANNER).actor.id


@pytest.fixture
def browser(prepared: Product, person: str) -> Browser:
    with prepared.engine.unit_of_work(SYSTEM) as uow:
        row = uow.session.get(Person, person)
        assert row is not None
        row.email = "pim@example.go.th"
        save_language(uow.session, person, "th", now=uow.now)
    opened = Browser(prepared.app.test_client())
    opened.post("/demo/switch", {"person": person, "capacity": ""})
    return opened


def test_what_is_chosen_counts_and_is_shown_again(prepared: Product, person: str, browser: Browser) -> None:
    answer = browser.post(
        PAGE,
        {
            "tell": ["overdue:email", "due_soon:line", "x:y"],
            "quiet_from": "12:00",
            "quiet_to": "13:00",
            "language": "en",
            "new_tasks": "morning",
        },
    )

    with prepared.engine.reading() as read:
        wishes = get_preferences(read.session, person)
    shown = browser.get(PAGE).text
    assert answer.location == PAGE
    assert wishes.channels(MessageKind.OVERDUE) == (Channel.EMAIL,)
    assert wishes.channels(MessageKind.DUE_SOON) == ()
    assert (wishes.digest, wishes.language, wishes.quiet) == (False, "en", QuietHours(dt.time(12), dt.time(13)))
    assert wishes.new_tasks is NewTaskTiming.MORNING
    assert shown.count(" checked") == 2, "a way, and when new tasks are told"
    assert "pim@example.go.th" in shown
    assert '<html lang="en"' in shown


@pytest.mark.parametrize("hours", [("", "07:00"), ("07:00", "07:00"), ("25:00", "07:00"), ("x", "y")])
def test_hours_that_are_none_are_no_quiet_hours(
    prepared: Product, person: str, browser: Browser, hours: tuple[str, str]
) -> None:
    browser.post(PAGE, {"quiet_from": hours[0], "quiet_to": hours[1], "language": "klingon"})

    with prepared.engine.reading() as read:
        assert get_preferences(read.session, person).quiet is None


def test_a_plan_is_muted_with_a_reason_and_heard_of_again(prepared: Product, person: str, browser: Browser) -> None:
    key = "FY2571-NEW/TH-52"
    with prepared.engine.unit_of_work(SYSTEM) as uow:
        facts = {"business_key": key, "name": "ก"}
        notify(uow.session, [Notice(person_id=person, kind=MessageKind.DUE_SOON, key="m", facts=facts)], now=uow.now)

    silent = browser.post(f"{PAGE}/mute", {"about": key, "reason": " ", "days": "30"})
    foreign = browser.post(f"{PAGE}/mute", {"about": "FY2571-NEW/TH-81", "reason": "รอ", "days": "30"})
    muted = browser.post(f"{PAGE}/mute", {"about": key, "reason": "รอมติ ก.บ.จ.", "days": "30"}, follow_redirects=True)
    with prepared.engine.reading() as read:
        (mute,) = mutes_of(read.session, person, read.now)
    assert_confirms_once(browser, PAGE, "/unmute", {"about": key})

    assert (silent.status_code, foreign.status_code) == (422, 422)
    assert 'value="30" selected' in silent.text
    assert "รอมติ ก.บ.จ." in muted.text
    assert mute.until == prepared.day(30)
    with prepared.engine.reading() as read:
        assert mutes_of(read.session, person, read.now) == []


def test_unchanged_preferences_are_not_confirmed(drafting):
    assert_confirms_once(drafting.browser("demo-th52-planner"), PAGE, changes={"digest": None}, name="digest")
