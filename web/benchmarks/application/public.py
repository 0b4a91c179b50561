"""The public site with a plan of 1,000 projects: what a first view weighs, and how soon a slow line has it."""

from __future__ import annotations

import datetime as dt
import gzip
import http.client
import re
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from http import HTTPStatus
from typing import TYPE_CHECKING, Final, NamedTuple
from urllib.parse import quote, urljoin

from web.benchmarks.application.public_sending import measure_sending
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.served import HOST, NotServed, product
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.content_office import Office
from workflows.install import open_engine
from workflows.plans.content.objects.values import Kind
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.models import Consultation

if TYPE_CHECKING:
    from engine import ProcessEngine

_BYTES_A_SECOND: Final = 1_600_000 / 8
_ROUND_TRIPS: Final = 5 * 0.15  # seconds: name, connection, TLS, page, style
_LOADED: Final = re.compile(rb"""(?:<link [^>]*href=|\bsrc=|<use href=|\burl\()"?([^")#]+)""")


class View(NamedTuple):
    """What an empty cache fetches for a page; text is read before the fonts have come."""

    size: int
    before_reading: int
    seconds: float


def measure(run: Run) -> Iterator[Row]:
    """Ask a fresh server for each kind of page; the rows are of the heaviest, and of the slowest."""
    with run.database() as url, closing(open_engine(url)) as engine:
        pages = put_before_public(engine, run.size(1_000, 30), run.size(60, 2))
        with product(url, processes=1) as server:
            first, again = ([first_view(partial(_fetch, server.port), one) for one in pages] for _turn in range(2))
        sent = list(measure_sending(run, engine, url, next(one for one in pages if "/say" in one)))
    yield run.row("public", 1000 * max(one.seconds for one in again))
    yield run.row("public/first-view", max(one.size for one in first) / 1000, unit="kB")
    on_the_line = (one.seconds + _ROUND_TRIPS + one.before_reading / _BYTES_A_SECOND for one in first)
    yield run.row("public/first-view/readable", 1000 * max(on_the_line))
    yield from sent


def put_before_public(engine: ProcessEngine, projects: int, chapters: int) -> list[str]:
    """Let a province have an announced plan and a draft that takes opinions; returns a page of each kind."""
    office = Office(engine)
    old, new = (office.plan(plans.objects(projects, chapters)) for _plan in range(2))
    office.announce(old)
    office.seal(new)
    with engine.unit_of_work() as uow:
        closes = uow.now + dt.timedelta(days=15)
        uow.session.add(
            Consultation(
                document_id=get_document(uow.session, new).id, round=1, edition_number=1, meeting_date=closes.date(),
                place="หอประชุมจังหวัด", channel="onsite", letter_number="", summary="", opened_at=uow.now,
                window_opens_at=uow.now, window_closes_at=closes,
            )
        )  # fmt: skip
    home = f"/p/{plans.UNIT}"
    draft = f"{home}/{new.partition('/')[0]}/1/draft"
    topics = (f"{draft}?topic={key}" for key in (plans.uid(Kind.ISSUE, 0), plans.uid(Kind.SECTION, 0), "projects"))
    chosen = (f"{draft}?about={plans.uid(Kind.PROJECT, 0)}", f"{draft}?q={quote('ฝาย')}")
    say = chosen[0].replace("/draft", "/say")
    return [home, "/p", draft, *topics, *chosen, say, f"{home}/{old.partition('/')[0]}/projects"]


def first_view(fetch: Callable[[str], bytes], page: str) -> View:
    """Fetch a page with all that it and its style name; `fetch` answers bytes as they travel."""
    began, size, before_reading, wanted = time.perf_counter(), 0, 0, [page]
    for address in wanted:
        sent = fetch(address)
        size += len(sent)
        if address == page or address.endswith(".css"):
            before_reading += len(sent)
            named = {urljoin(address, one.decode()) for one in _LOADED.findall(gzip.decompress(sent))}
            wanted += sorted(named - {*wanted})
    return View(size, before_reading, time.perf_counter() - began)


def _fetch(port: int, address: str) -> bytes:
    with closing(http.client.HTTPConnection(HOST, port, timeout=60)) as connection:
        connection.request("GET", address, headers={"Accept-Encoding": "gzip"})
        answer = connection.getresponse()
        if answer.status != HTTPStatus.OK:
            raise NotServed(f"Expected the page {address}, but the answer was {answer.status}.")
        return answer.read()
