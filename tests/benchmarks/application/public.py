"""Measures the size of a first visit to the public site, and its load time on a slow connection.

The published plan has 1,000 projects.

`public/first-view` is the compressed size of the largest page. `public/first-view/readable` is an estimate: a new
server's response time, plus the HTML and CSS at 1.6 Mbit/s and five round trips of 150 ms.
"""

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

from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Consultation
from tests.benchmarks.application.public_sending import measure_sending
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import HOST, NotServed, serve_product
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.content_office import ContentOffice

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_BYTES_PER_SECOND: Final = 1_600_000 / 8
_ROUND_TRIPS: Final = 5 * 0.15  # seconds for DNS, TCP, TLS, the page and the stylesheet
_RESOURCE_URL: Final = re.compile(rb"""(?:<link [^>]*href=|\bsrc=|<use href=|\burl\()"?([^")#]+)""")


class PageLoad(NamedTuple):
    """The bytes and time needed to load a page with an empty cache.

    `before_reading` counts only the HTML and CSS, because the text is readable before the fonts arrive.
    """

    size: int
    before_reading: int
    seconds: float


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Request each kind of page from a new server, and report the largest and the slowest."""
    with run.database() as url, closing(open_engine(url)) as engine:
        pages = publish_sample_plans(engine, run.full_or_quick(1_000, 30), run.full_or_quick(60, 2))
        with serve_product(url, processes=1) as server:
            fetch = partial(_fetch, server.port)
            first_loads = [first_view(fetch, page) for page in pages]
            second_loads = [first_view(fetch, page) for page in pages]
        sending_rows = list(measure_sending(run, engine, url, next(page for page in pages if "/say" in page)))
    yield run.row("public", 1000 * max(load.seconds for load in second_loads))
    yield run.row("public/first-view", max(load.size for load in first_loads) / 1000, unit="kB")
    slow_connection_seconds = (
        load.seconds + _ROUND_TRIPS + load.before_reading / _BYTES_PER_SECOND for load in first_loads
    )
    yield run.row("public/first-view/readable", 1000 * max(slow_connection_seconds))
    yield from sending_rows


def publish_sample_plans(engine: ProcessEngine, projects: int, chapters: int) -> list[str]:
    """Create an announced plan and a draft in consultation. Return the URL of one page of each kind."""
    office = ContentOffice(engine)
    announced_plan, draft_plan = (office.create_plan(content_plans.objects(projects, chapters)) for _plan in range(2))
    office.announce(announced_plan)
    # Freeze the draft as edition 1, which the consultation publishes.
    office.seal(draft_plan)
    with engine.unit_of_work() as uow:
        closes = uow.now + dt.timedelta(days=15)
        uow.session.add(
            Consultation(
                document_id=get_document(uow.session, draft_plan).id,
                round=1,
                edition_number=1,
                meeting_date=closes.date(),
                place="หอประชุมจังหวัด",
                channel="onsite",
                letter_number="",
                summary="",
                opened_at=uow.now,
                window_opens_at=uow.now,
                window_closes_at=closes,
            )
        )
    home = f"/p/{content_plans.UNIT}"
    draft = f"{home}/{draft_plan.partition('/')[0]}/1/draft"
    topics = (
        f"{draft}?topic={key}"
        for key in (content_plans.uid(Kind.ISSUE, 0), content_plans.uid(Kind.SECTION, 0), "projects")
    )
    filtered_pages = (f"{draft}?about={content_plans.uid(Kind.PROJECT, 0)}", f"{draft}?q={quote('ฝาย')}")
    # The form for submitting an opinion is at `/say`.
    opinion_form = filtered_pages[0].replace("/draft", "/say")
    return [
        home,
        "/p",
        draft,
        *topics,
        *filtered_pages,
        opinion_form,
        f"{home}/{announced_plan.partition('/')[0]}/projects",
    ]


def first_view(fetch: Callable[[str], bytes], page: str) -> PageLoad:
    """Fetch a page and every resource that it or its stylesheets refer to.

    `fetch` must return the response body without decompressing it.
    """
    began = time.perf_counter()
    size = 0
    before_reading = 0
    urls = [page]
    for url in urls:
        body = fetch(url)
        size += len(body)
        if url == page or url.endswith(".css"):
            before_reading += len(body)
            resource_urls = {
                urljoin(url, reference.decode()) for reference in _RESOURCE_URL.findall(gzip.decompress(body))
            }
            urls += sorted(resource_urls - {*urls})
    return PageLoad(size, before_reading, time.perf_counter() - began)


def _fetch(port: int, url: str) -> bytes:
    with closing(http.client.HTTPConnection(HOST, port, timeout=60)) as connection:
        connection.request("GET", url, headers={"Accept-Encoding": "gzip"})
        response = connection.getresponse()
        if response.status != HTTPStatus.OK:
            raise NotServed(f"Expected the page {url}, but the answer was {response.status}.")
        return response.read()
