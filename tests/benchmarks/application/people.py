"""Measures the autocomplete of a person field, with 50,000 people in the staff register.

An administrator, who can find everybody, sends the searches over HTTP. Each row is the p95 for one kind of query: the
start of a name, a full name, a position with its office, an office, a word that matches nearly everybody, and a word
that matches nobody. `people` is the slowest row. The baseline ("floor") has no word index and scans every name with
LIKE.
"""

from __future__ import annotations

import datetime as dt
import random
import re
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from http import HTTPStatus
from typing import Final

from sqlalchemy import Connection, insert

from saanphaen.engine import SYSTEM, SystemClock
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.roles import ADMIN, group
from saanphaen.workflows.organization.search_index import write_words
from tests.benchmarks.application.inbox import EXTRA_STATISTICS
from tests.benchmarks.baselines.connections import BaselineConnection
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import Browser, NotServed, serve_product
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.country_people import PASSWORD, populate
from tests.support.organization.enrolment import SET_UP, enrolment_form

_PAGE: Final = "/offices/TH-52/people/new"
_QUERIES: Final = {
    "beginning": "สม",
    "name": "ใจดี สมชาย",
    "position": "หัวหน้าสำนักงานจังหวัดลำปาง",
    "office": "ยุทธศาสตร์ แม่ฮ่องสอน",
    "everybody": "จังหวัด",
    "nobody": "อวกาศยาน",
}
_FIRST_NAMES: Final = ("สมชาย", "สมหญิง", "พรทิพย์", "ธีรพล", "กมลชนก", "สุรชัย", "รัตนา", "วรเทพ", "อนุชา", "ศิริพร")
_LAST_NAMES: Final = ("ใจดี", "แสงทอง", "คำปัน", "วงศ์เรือน", "จันทร์ทิพย์", "ปัญญาดี", "ศรีวิไล", "มูลใจ", "ทองคำ")
_SCOPE_ATTRIBUTE: Final = re.compile('data-among="([^"]+)"')
_SCAN: Final = "SELECT id, name FROM org_person WHERE name LIKE ? ORDER BY name LIMIT 12"


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Send each kind of query in random order, alternating with the baseline's scan."""
    with run.database() as url:
        login = _fill_register(url, run.full_or_quick(50_000, 1_000))
        run_maintenance(url)
        with (
            serve_product(url, processes=1) as server,
            closing(Browser(server.port)) as browser,
            closing(BaselineConnection(url)) as baseline,
        ):
            browser.sign_in(login, PASSWORD)
            browser.post(SET_UP, enrolment_form(browser.get(SET_UP).text))
            scope_match = _SCOPE_ATTRIBUTE.search(browser.get(_PAGE).text)
            if scope_match is None:
                raise NotServed("Expected a page on which a person can be chosen, but there is no such field.")
            times = {kind: {"product": Timings(clock=server.cpu), "floor": Timings()} for kind in _QUERIES}
            for kind in _QUERIES:  # the first request compiles the SQL statements
                _search(browser, scope_match[1], kind)
            order = [*_QUERIES] * run.full_or_quick(60, 1)
            random.Random(2574).shuffle(order)
            for kind in order:
                times[kind]["product"].time_call(partial(_search, browser, scope_match[1], kind))
                times[kind]["floor"].time_call(partial(_scan, baseline, _QUERIES[kind]))
    rows = [run.row(f"people/{kind}", sides["product"].p95, sides["floor"].p95) for kind, sides in times.items()]
    slowest = max(rows, key=lambda row: row.value)
    yield run.row("people", slowest.value, slowest.floor)
    for suffix, figure in EXTRA_STATISTICS.items():
        product_ms, baseline_ms = max((figure(sides["product"]), figure(sides["floor"])) for sides in times.values())
        yield run.row(f"people{suffix}", product_ms, baseline_ms)
    yield from rows


def _search(browser: Browser, scope: str, kind: str) -> None:
    """Send one search, and check that it finds people unless its kind is "nobody"."""
    response = browser.post("/people/search", {"among": scope, "text": _QUERIES[kind]})
    if response.status != HTTPStatus.OK or ('"code"' in response.text) == (kind == "nobody"):
        raise NotServed(
            f"Expected people for {_QUERIES[kind]!r}, but the answer was {response.status}: {response.text[:200]}"
        )


def _scan(baseline: BaselineConnection, query: str) -> None:
    baseline.execute(_SCAN, [f"%{query}%"]).fetchall()


def _fill_register(url: str, people: int) -> str:
    """Create an office for every province and the given number of people. Return an administrator's login."""
    engine = open_engine(url)
    try:
        with engine.unit_of_work(SYSTEM) as uow:
            holders = populate(uow.session.connection(), uow.now)
            _insert_people(uow.session.connection(), people, SystemClock().now())
    finally:
        engine.close()
    return holders[ADMIN][0]


def _insert_people(connection: Connection, count: int, now: dt.datetime) -> None:
    """Insert `count` people, spread over the strategy groups of all provinces."""
    province_codes = list(provinces())
    ids = [f"c{index:05}" for index in range(count)]
    appointment_defaults = {
        "valid_from": now - dt.timedelta(days=365),
        "recorded_at": now,
        "recorded_by": SYSTEM.id,
        "end_reason": "",
    }
    people = [
        {
            "id": person_id,
            "name": (
                f"นาย{_FIRST_NAMES[index % len(_FIRST_NAMES)]} {_LAST_NAMES[index // 7 % len(_LAST_NAMES)]}"
                f" (สมมติ {index})"
            ),
            "email": f"{person_id}@example.go.th",
        }
        for index, person_id in enumerate(ids)
    ]
    appointments = [
        {
            "person_id": person_id,
            "position": group("province_strategy", province_codes[index % len(province_codes)]),
            "title": "นักวิเคราะห์นโยบายและแผน",
        }
        | appointment_defaults
        for index, person_id in enumerate(ids)
    ]
    connection.execute(insert(Person), people)
    connection.execute(insert(PositionAppointment), appointments)
    write_words(connection, people=ids)
