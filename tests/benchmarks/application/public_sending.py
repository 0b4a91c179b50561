"""Measures the submission of public opinions under steady traffic and under a flood of spam.

The benchmark starts its own server. It creates form tokens with that server's key and a proof of work that takes one
attempt. The server validates them as usual, and the senders do not compete with it for CPU time.

`public/send` submits 50 opinions per second for ten minutes, and `public/send/lost` counts those that were not stored.
`public/hostile` sends 10,000 spam posts from one network, and counts admitted spam and blocked genuine opinions.
"""

from __future__ import annotations

import html
import json
import random
import re
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Final

from altcha import Challenge, solve_challenge
from sqlalchemy import ColumnElement, func, select

from saanphaen.web.public.form_tokens import TicketIssuer
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.participation.opinions.intake.receipts import find_opinion
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Opinion
from saanphaen.workflows.plans.states import OpinionState
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import SECRET, Browser, NotServed, serve_product
from tests.benchmarks.timing import percentile
from tests.benchmarks.workloads import content_plans, installation
from tests.benchmarks.workloads.country_people import PASSWORD

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_POSTS_PER_SECOND: Final = 50
_TASKS: Final = 30
_FLOOD_TIMEOUT: Final = 600  # seconds
_OPINION_TEXT: Final = "ตำบลของเราปลูกข้าวโพดเยอะ แต่จุดรับซื้ออยู่ไกล ค่ารถไม่คุ้ม ขอจุดรับซื้อที่หมู่"
_SPAM: Final = "โปรโมชันพิเศษ"
_TICKET: Final = re.compile(r'data-challenge="([^"]+)".*?name="form_token" value="([^"]+)"', re.DOTALL)


@dataclass(frozen=True, slots=True)
class Site:
    """A server on the loopback interface, with the URL of the opinion form of its only consultation round."""

    engine: ProcessEngine
    port: int
    page: str

    def solved_hidden_fields(self, count: int) -> list[dict[str, str]]:
        """Return the hidden fields of `count` forms, each with its proof of work solved."""
        with self.engine.reading() as read:
            tickets = TicketIssuer(SECRET, read.session.scalars(select(Consultation.id)).one())
            now = read.now
        return [_solve_hidden_fields(*tickets.new(now, is_open=True, tries=range(1))) for _form in range(count)]

    def send(self, fields: Mapping[str, str], headers: Mapping[str, str]) -> str:
        """Submit a form on a new connection. Return the receipt code, or an empty string if there is none."""
        with closing(Browser(self.port, headers=headers)) as browser:
            return browser.post(self.page, fields).location.rpartition("/")[2]

    def read(self, url: str) -> str:
        """Return a page."""
        with closing(Browser(self.port)) as browser:
            return _fetch_page(browser, url)

    def count(self, *conditions: ColumnElement[bool]) -> int:
        """Count opinions in the database."""
        with self.engine.reading() as read:
            return read.session.scalars(select(func.count(Opinion.id)).where(*conditions)).one()


def measure_sending(run: BenchmarkRun, engine: ProcessEngine, url: str, page: str) -> Iterator[Measurement]:
    """Measure steady traffic and then a flood, both against two web processes."""
    with serve_product(url, processes=2, proxies=1) as server:
        site = Site(engine, server.port, page)
        yield from measure_steady_traffic(run, site, seconds=run.full_or_quick(600, 6))
        yield from measure_flood(run, site, posts=run.full_or_quick(10_000, 400))


def measure_steady_traffic(run: BenchmarkRun, site: Site, *, seconds: int) -> Iterator[Measurement]:
    """Send opinions at a fixed rate, and time each from the moment at which it was due.

    An official loads the inbox before, during and after the traffic.
    """
    forms = [
        {**ticket, "text": f"{_OPINION_TEXT} {index}"}
        for index, ticket in enumerate(site.solved_hidden_fields(_POSTS_PER_SECOND * (seconds + 1)))
    ]

    def send(index: int, due: float) -> tuple[str, float]:
        time.sleep(max(0, due - time.perf_counter()))
        code = site.send(forms[index], {"X-Forwarded-For": f"2001:db8:{index:x}::1"})
        return code, 1000 * (time.perf_counter() - due)

    def send_all(sender_index: int, began: float) -> list[tuple[str, float]]:
        """Send one form each second as one sender. The first second's forms were used for the warm-up."""
        return [
            send(index, began + index / _POSTS_PER_SECOND - 1)
            for index in range(sender_index + _POSTS_PER_SECOND, len(forms), _POSTS_PER_SECOND)
        ]

    with closing(_sign_in_planner(site)) as official, ThreadPoolExecutor(_POSTS_PER_SECOND) as people:
        warming = list(people.map(send, range(_POSTS_PER_SECOND), [0] * _POSTS_PER_SECOND))
        idle_inbox_ms = _time_inbox(official, min(30, seconds / 2))
        sending = people.map(send_all, range(_POSTS_PER_SECOND), [time.perf_counter()] * _POSTS_PER_SECOND)
        busy_inbox_ms = _time_inbox(official, seconds)
        sent = [result for sender_results in sending for result in sender_results]
        idle_inbox_ms += _time_inbox(official, min(30, seconds / 2))
    with site.engine.reading() as read:
        stored_texts = {
            opinion.text for code, _ms in (*warming, *sent) if (opinion := find_opinion(read.session, code))
        }
    yield run.row("public/send", percentile([ms for _code, ms in sent], 0.95))
    yield run.row("public/send/lost", len({form["text"] for form in forms} - stored_texts), unit="opinions")
    yield run.row("public/send/inbox", percentile(busy_inbox_ms, 0.95), percentile(idle_inbox_ms, 0.95))


def measure_flood(run: BenchmarkRun, site: Site, *, posts: int) -> Iterator[Measurement]:
    """Post spam, with a few genuine opinions in between, and count the posts that are handled wrongly.

    The spam has four equal parts: no form token, no proof of work, a reused proof and a new proof.
    """
    solved = site.solved_hidden_fields(posts // 4)
    until = time.monotonic() + _FLOOD_TIMEOUT
    forms = [form for ticket in solved for form in ({}, {"form_token": ticket["form_token"]}, solved[0], ticket)]

    def post(index: int) -> str:
        if time.monotonic() > until:
            raise NotServed(f"Expected {posts} answers within {_FLOOD_TIMEOUT} s, but there were {index}.")
        return site.send({**forms[index], "text": f"{_SPAM} {index}"}, {"User-Agent": "script"})

    genuine_texts = []
    with ThreadPoolExecutor(4) as scripts:
        for index, _code in enumerate(scripts.map(post, range(len(forms))), 1):
            if index % len(solved) == 0:
                genuine_texts.append(f"ขอไฟส่องทางหน้าวัด {index} ดวง")
                site.send(
                    {**solve_page_challenge(site.read(site.page)), "text": genuine_texts[-1]},
                    {"User-Agent": "telephone"},
                )
    spam = Opinion.text.startswith(_SPAM)
    public_list = site.read(f"{site.page.partition('/say')[0]}/opinions")
    counts = {
        "": site.count(spam, IS_ADMITTED),
        "/public": site.count(spam, Opinion.public_text.is_not(None)) + public_list.count(_SPAM),
        "/not-held": len(forms) - site.count(spam, Opinion.state == OpinionState.HELD),
        "/real-kept-out": len(genuine_texts) - site.count(Opinion.text.in_(genuine_texts), IS_ADMITTED),
    }
    yield from (run.row(f"public/hostile{name}", count, unit="opinions") for name, count in counts.items())


def solve_page_challenge(page: str) -> dict[str, str]:
    """Solve a page's full proof of work as a browser would, and return the form's hidden fields."""
    ((challenge, token),) = _TICKET.findall(page)
    return _solve_hidden_fields(token, json.loads(html.unescape(challenge)))


def _solve_hidden_fields(token: str, challenge: dict[str, Any]) -> dict[str, str]:
    solution = solve_challenge(Challenge.from_dict(challenge))
    assert solution is not None
    return {"form_token": token, "work_token": solution.derived_key}


def _sign_in_planner(site: Site) -> Browser:
    """Sign in a planner who has tasks."""
    offices = installation.offices(content_plans.UNIT)
    site.engine.deploy([installation.DIAGRAMS / "bench-approval.bpmn", installation.DIAGRAMS / installation.FORM])
    for _task in range(_TASKS):
        site.engine.start("bench-approval", variables=offices)
    with site.engine.reading() as read:
        login = read.session.scalars(
            select(PositionAppointment.person_id).filter_by(position=offices["planners"]).limit(1)
        ).one()
    browser = Browser(site.port)
    browser.sign_in(login, PASSWORD)
    return browser


def _time_inbox(official: Browser, seconds: float) -> list[float]:
    """Load the inbox repeatedly and return each time in ms. Random pauses keep it out of step with the senders."""
    rng = random.Random(2571)
    times: list[float] = []
    until = time.perf_counter() + seconds
    while (began := time.perf_counter()) < until:
        _fetch_page(official, "/tasks")
        times.append(1000 * (time.perf_counter() - began))
        time.sleep(rng.uniform(0.02, 0.08))
    return times


def _fetch_page(browser: Browser, url: str) -> str:
    response = browser.get(url)
    if response.status != HTTPStatus.OK:
        raise NotServed(f"Expected the page {url}, but the answer was {response.status}.")
    return response.text
