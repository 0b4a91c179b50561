"""People to choose from at 50,000 in the register: what is answered while somebody types in a field for a person.

Asked for over HTTP by an administrator, who searches among all; a row is what 95 of 100 answers stay below for one way
to look: the beginning of a name, a whole name, a position with its office, an office, what nearly everybody has, and
what nobody has. `people` is the slowest row. The floor is what one has without an index over words: a bare SELECT that
looks into every name with LIKE.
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

from engine import SYSTEM, SystemClock
from web.benchmarks.application.inbox import MOST
from web.benchmarks.baselines.connections import Floor
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.served import Browser, NotServed, product
from web.benchmarks.timing import Times
from web.benchmarks.workloads.bulk import settle
from web.benchmarks.workloads.country_people import PASSWORD, populate
from workflows.install import open_engine
from workflows.organization.geography import provinces
from workflows.organization.models import Holding, Person
from workflows.organization.roles import ADMIN, group
from workflows.organization.search_index import write_words

_PAGE: Final = "/offices/TH-52/people/new"
_TYPED: Final = {
    "beginning": "สม",
    "name": "ใจดี สมชาย",
    "position": "หัวหน้าสำนักงานจังหวัดลำปาง",
    "office": "ยุทธศาสตร์ แม่ฮ่องสอน",
    "everybody": "จังหวัด",
    "nobody": "อวกาศยาน",
}
_FIRST: Final = ("สมชาย", "สมหญิง", "พรทิพย์", "ธีรพล", "กมลชนก", "สุรชัย", "รัตนา", "วรเทพ", "อนุชา", "ศิริพร")
_LAST: Final = ("ใจดี", "แสงทอง", "คำปัน", "วงศ์เรือน", "จันทร์ทิพย์", "ปัญญาดี", "ศรีวิไล", "มูลใจ", "ทองคำ")
_AMONG: Final = re.compile('data-among="([^"]+)"')
_SCAN: Final = "SELECT id, name FROM org_person WHERE name LIKE ? ORDER BY name LIMIT 12"


def measure(run: Run) -> Iterator[Row]:
    """Type every kind of words in random order, and beside it scan for them."""
    with run.database() as url:
        login = _fill(url, run.size(50_000, 1_000))
        settle(url)
        with (
            product(url, processes=1) as server,
            closing(Browser(server.port)) as browser,
            closing(Floor(url)) as floor,
        ):
            browser.sign_in(login, PASSWORD)
            found = _AMONG.search(browser.get(_PAGE).text)
            if found is None:
                raise NotServed("Expected a page on which a person can be chosen, but there is no such field.")
            times = {kind: {"product": Times(clock=server.cpu), "floor": Times()} for kind in _TYPED}
            for kind in _TYPED:  # the first time, statements are made
                _search(browser, found[1], kind)
            order = [*_TYPED] * run.size(60, 1)
            random.Random(2574).shuffle(order)  # noqa: S311 - no secret
            for kind in order:
                times[kind]["product"].take(partial(_search, browser, found[1], kind))
                times[kind]["floor"].take(partial(_scan, floor, _TYPED[kind]))
    rows = [run.row(f"people/{kind}", sides["product"].p95, sides["floor"].p95) for kind, sides in times.items()]
    slowest = max(rows, key=lambda row: row.value)
    yield run.row("people", slowest.value, slowest.floor)
    for suffix, figure in MOST.items():
        own, own_floor = max((figure(sides["product"]), figure(sides["floor"])) for sides in times.values())
        yield run.row(f"people{suffix}", own, own_floor)
    yield from rows


def _search(browser: Browser, among: str, kind: str) -> None:
    answer = browser.post("/people/search", {"among": among, "text": _TYPED[kind]})
    if answer.status != HTTPStatus.OK or ('"code"' in answer.text) == (kind == "nobody"):
        raise NotServed(
            f"Expected people for {_TYPED[kind]!r}, but the answer was {answer.status}: {answer.text[:200]}"
        )


def _scan(floor: Floor, words: str) -> None:
    floor.execute(_SCAN, [f"%{words}%"]).fetchall()


def _fill(url: str, people: int) -> str:
    """Write an office for every province and so many people; return an administrator's account name."""
    engine = open_engine(url)
    try:
        with engine.unit_of_work(SYSTEM) as uow:
            chairs = populate(uow.session.connection(), uow.now)
            _crowd(uow.session.connection(), people, SystemClock().now())
    finally:
        engine.close()
    return chairs[ADMIN][0]


def _crowd(connection: Connection, number: int, now: dt.datetime) -> None:
    """Write people in the strategy groups of all provinces."""
    homes = list(provinces())
    ids = [f"c{each:05}" for each in range(number)]
    held = {"valid_from": now - dt.timedelta(days=365), "recorded_at": now, "recorded_by": SYSTEM.id, "end_reason": ""}
    people = [
        {
            "id": one,
            "name": f"นาย{_FIRST[at % len(_FIRST)]} {_LAST[at // 7 % len(_LAST)]} (สมมติ {at})",
            "email": f"{one}@example.go.th",
        }
        for at, one in enumerate(ids)
    ]
    holdings = [
        {
            "person_id": one,
            "position": group("province_strategy", homes[at % len(homes)]),
            "title": "นักวิเคราะห์นโยบายและแผน",
        }
        | held
        for at, one in enumerate(ids)
    ]
    connection.execute(insert(Person), people)
    connection.execute(insert(Holding), holdings)
    write_words(connection, people=ids)
