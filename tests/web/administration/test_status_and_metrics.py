"""The system status page, the administrators' warning banner and the Prometheus metrics."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import insert, update

from saanphaen.web.administration.operations import health_page
from saanphaen.web.administration.operations.worker import HEARTBEAT_INTERVAL, LATE_AFTER, HeartbeatWriter
from saanphaen.web.administration.operations.worker_monitor import WorkerMonitor
from saanphaen.web.core.config.nightly_timer import JobSchedule, ScheduleState
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.workflows.notifications.models import Delivery
from tests.support.pages.page_text import text_of
from tests.support.web import Office

POLLED = 15
"""Seconds between two questions of a page (operations/_watch.html)."""


@pytest.fixture
def office(sqlite_url: str, tmp_path: Path) -> Iterator[Office]:
    office = Office(sqlite_url, metrics_token="", backup_dir=tmp_path / "backups")
    yield office
    office.close()


def test_an_administrator_learns_within_a_minute_that_no_worker_runs(office: Office) -> None:
    admin = office.browser("admin")
    HeartbeatWriter(office.engine)(office.clock.now())

    lives = admin.get("/operations/watch").text
    office.clock.advance(seconds=LATE_AFTER.total_seconds() + 1)
    silent = admin.get("/operations/watch").text

    assert 'role="alert"' not in lives
    assert 'role="alert"' in silent
    assert "ไม่มีโปรแกรมเบื้องหลัง" in silent
    assert f"every {POLLED}s" in silent
    assert LATE_AFTER.total_seconds() + 1 + POLLED < 60
    assert HEARTBEAT_INTERVAL * 3 < LATE_AFTER
    assert "/operations/watch" in admin.get("/tasks").text
    assert "/operations/watch" not in office.browser("somchai").get("/tasks").text


def test_a_clock_set_back_hides_no_dead_worker_and_calls_no_living_one_silent(office: Office) -> None:
    steady = [0.0]
    office.app.extensions["saanphaen.watch"] = WorkerMonitor(lambda: steady[0])
    admin, living, dead = office.browser("admin"), HeartbeatWriter(office.engine), HeartbeatWriter(office.engine)
    dead._name = "another machine:1"
    dead(office.clock.now())
    living(office.clock.now())

    def answers() -> tuple[bool, int, bool]:
        health = admin.get("/healthz").json
        assert health is not None
        metrics = office.app.test_client().get("/metrics").text
        banner = 'role="alert"' in admin.get("/operations/watch").text
        return banner, 0 if health["status"] == "degraded" else 1, "saanphaen_workers_alive 0.0" in metrics

    first = answers()
    office.clock.advance(hours=-1)
    for _ in range(6):  # a minute, in which one of them beats
        steady[0] += 10
        office.clock.advance(seconds=10)
        living(office.clock.now())
        assert answers() == first == (False, 1, False)
    with office.engine.reading() as read:
        assert [worker.name for worker in WorkerMonitor().read_workers(read.session, read.now)] == [living._name]

    office.clock.advance(hours=-1)
    answers()
    steady[0] += LATE_AFTER.total_seconds() + 1
    assert answers() == (True, 0, True)


def test_the_page_shows_workers_backlog_what_was_given_up_and_the_backups(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    HeartbeatWriter(office.engine)(office.clock.now())

    page = office.browser("admin").get("/operations/health").text

    assert "มีโปรแกรมเบื้องหลังทำงานอยู่ 1 ตัว" in page
    assert "กำหนดเวลาและขั้นตอนของกระบวนการ" in page
    assert "ข้อความที่ส่งไม่สำเร็จ" in page
    assert "ไม่พบไฟล์สำรองข้อมูลบนเครื่องนี้" in page
    monkeypatch.setattr(
        health_page, "last_sound_backup_at", lambda _folder: dt.datetime(2026, 11, 23, 19, 15, tzinfo=dt.UTC)
    )
    parts = office.app.extensions["saanphaen"]
    office.app.extensions["saanphaen"] = replace(parts, settings=replace(parts.settings, settings=MACHINE))
    night = JobSchedule(ScheduleState.PLANNED, dt.datetime(2026, 11, 24, 19, 15, tzinfo=dt.UTC))
    monkeypatch.setattr(health_page, "next_backup", lambda _folder, _now, **_whose: night)
    page = office.browser("admin").get("/operations/health").text
    assert text_of(page, "//*[@aria-labelledby='backup-title']//dd[1]") == "24 พ.ย. 69 02:15 น."
    assert text_of(page, "//dt[.='การสำรองข้อมูลครั้งต่อไป']/following-sibling::dd[1]") == "25 พ.ย. 69 02:15 น."
    monkeypatch.setattr(health_page, "next_backup", lambda _folder, _now, **_whose: JobSchedule(ScheduleState.STOPPED))
    assert "จะไม่มีการสำรองข้อมูล" in office.browser("admin").get("/operations/health").text


def test_mail_that_does_not_arrive_is_no_work_that_is_done(office: Office) -> None:
    """A letter that waits for its next attempt should have arrived long ago; one that nobody tries any more, too."""
    HeartbeatWriter(office.engine)(office.clock.now())
    now = office.clock.now()
    letter = {
        "notification_id": 1,
        "person_id": "ann",
        "channel": "email",
        "kind": "overdue",
        "state": "waiting",
        "digest": False,
        "created_at": now,
        "due_at": now + dt.timedelta(minutes=9),
        "attempts": 2,
        "trouble": "away",
        "texts": "",
        "packed_at": now - dt.timedelta(minutes=7),
    }
    with office.engine.unit_of_work() as uow:
        uow.session.execute(insert(Delivery), [letter])
    administrator = office.browser("admin")

    page = administrator.get("/operations/health").text
    assert "ระบบทำงานที่ถึงเวลาครบแล้ว" not in page
    assert "ถึงเวลาแล้วแต่ยังไม่ได้ทำ 1 รายการ" in page
    assert "7 นาที" in page

    with office.engine.unit_of_work() as uow:
        uow.session.execute(update(Delivery).values(state="dead", due_at=None))
    page = administrator.get("/operations/health").text
    assert "ระบบทำงานที่ถึงเวลาครบแล้ว" not in page
    assert "มี 1 รายการรอผู้ดูแลระบบ" in page


def test_measures_are_for_this_machine_alone_while_no_token_is_set(office: Office) -> None:
    office.start()
    client = office.app.test_client()

    here = client.get("/metrics")
    elsewhere = client.get("/metrics", environ_base={"REMOTE_ADDR": "10.0.0.7"})
    through_a_proxy = client.get("/metrics", headers={"X-Forwarded-For": "10.0.0.7"})

    assert here.status_code == 200
    assert "saanphaen_workers_alive 0.0" in here.text
    assert 'saanphaen_due{kind="jobs"} 0.0' in here.text
    assert {elsewhere.status_code, through_a_proxy.status_code} == {404}
    assert "ลำปาง" not in here.text


def test_measures_ask_for_the_token_where_one_is_set(sqlite_url: str) -> None:
    office = Office(sqlite_url, metrics_token="t" * 32)
    client = office.app.test_client()

    answers = [
        client.get("/metrics", headers=headers, environ_base={"REMOTE_ADDR": "10.0.0.7"}).status_code
        for headers in ({}, {"Authorization": "Bearer wrong"}, {"Authorization": f"Bearer {'t' * 32}"})
    ]
    office.close()

    assert answers == [404, 404, 200]
