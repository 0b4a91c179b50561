"""Recipients and timing of new-task notifications on the last afternoon before the Songkran holidays."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.organization.models import Person
from tests.support.product import Product
from tests.support.servers.smtp_process import SmtpProcess, running_smtp_server

SITE = "https://plans.example.go.th"
LAMPANG = "province_strategy@TH-52"


def at(day: int, time: str) -> dt.datetime:
    """A moment in April 2026: the 10th is a Friday, 13 to 15 are Songkran, the 16th is the next working day."""
    return dt.datetime.combine(dt.date(2026, 4, day), dt.time.fromisoformat(time), BANGKOK)


class Week:
    """An installation whose letters leave, hour by hour."""

    def __init__(self, url: str, folder: Path, mail: SmtpProcess) -> None:
        self.product = Product(
            url,
            folder,
            morning="2026-04-10T02:00:00+00:00",
            smtp_url=mail.url,
            mail_from="a@example.go.th",
            site_url=SITE,
        )
        self.mail = mail
        settings = self.product.app.extensions["saanphaen"].settings
        self.courier = Courier(self.product.engine, transports_of(settings), lambda: self.product.app, site=SITE)
        with self.product.engine.unit_of_work() as uow:
            for person in uow.session.scalars(select(Person)):
                person.email = f"{person.id}@example.go.th"

    def letters(self, until: dt.datetime, *, every: dt.timedelta = dt.timedelta(hours=1)) -> list[tuple[str, str]]:
        """Let time pass as a worker does; returns who got a letter, and its subject."""
        self.mail.empty()
        while (now := self.product.clock.now()) < until:
            self.product.clock.set(min(now + every, until))
            self.product.engine.run_due()
            self.courier.deliver(Channel.EMAIL)
        return [(str(one["To"]).partition("@")[0], str(one["Subject"])) for one in self.mail.messages()]


@pytest.fixture
def week(sqlite_url: str, tmp_path: Path) -> Iterator[Week]:
    with running_smtp_server(tmp_path / "mail") as mail:
        opened = Week(sqlite_url, tmp_path, mail)
        yield opened
        opened.product.close()


def test_who_hears_of_new_tasks_around_days_off(week: Week) -> None:
    product, plan = week.product, {"note": "ประชุมทุกสัปดาห์", "questions": "ผลการดำเนินงาน"}
    cycle, minutes = product.open_cycle(["TH-50", "TH-52"]), dt.timedelta(minutes=5)
    opened = week.letters(at(10, "16:50"))
    product.act(f"{cycle}/TH-52", "work_plan", plan)
    at_once = week.letters(at(10, "17:00"), every=minutes)
    afterwards = week.letters(at(10, "20:30"), every=minutes)
    product.act(f"{cycle}/TH-50", "work_plan", plan)
    days_off = week.letters(at(16, "08:00"), every=dt.timedelta(hours=4))
    back_at_work = week.letters(at(16, "09:00"), every=minutes)

    planner = product.holder(LAMPANG).actor.id
    assert (planner, "งานใหม่: วางแผนงาน – จังหวัดลำปาง") in opened
    assert ("demo-th52-agency", "งานใหม่: ส่งข้อมูลให้จังหวัด – จังหวัดลำปาง") in at_once
    assert planner not in dict(at_once), "the page has led them to what is theirs next"
    assert afterwards == [(planner, "งานใหม่: ปิดรับข้อมูล – จังหวัดลำปาง")], "and they have left it there"
    assert days_off == [], "at night and on days off nothing is sent"
    assert ("demo-th50-agency", "งานใหม่: ส่งข้อมูลให้จังหวัด – จังหวัดเชียงใหม่") in back_at_work
    assert {person[:9] for person, _subject in back_at_work} == {"demo-th50"}, "Lampang has heard all on Friday"
    assert len(back_at_work) == len(dict(back_at_work)), "nobody gets two letters on that morning"
