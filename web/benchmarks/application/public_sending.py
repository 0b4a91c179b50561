"""Opinions sent to a server of the bench's own: a steady crowd beside an official's inbox, and a flood by scripts.

Tickets are made here with the server's key and work of one try. The server checks them like any other, and the
senders' arithmetic does not take its cores.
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

from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.served import SECRET, Browser, NotServed, product
from web.benchmarks.timing import percentile
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads import installation
from web.benchmarks.workloads.country_people import PASSWORD
from web.public.form_tokens import Tickets
from workflows.organization.models import Holding
from workflows.participation.opinions.intake.receipts import find_opinion
from workflows.plans.models import IS_IN, Consultation, Opinion
from workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from engine import ProcessEngine

_A_SECOND: Final = 50
_TASKS: Final = 30
_LONGEST_FLOOD: Final = 600  # seconds
_WISH: Final = "ตำบลของเราปลูกข้าวโพดเยอะ แต่จุดรับซื้ออยู่ไกล ค่ารถไม่คุ้ม ขอจุดรับซื้อที่หมู่"
_SPAM: Final = "โปรโมชันพิเศษ"
_TICKET: Final = re.compile(r'data-challenge="([^"]+)".*?name="form_token" value="([^"]+)"', re.DOTALL)


@dataclass(frozen=True, slots=True)
class Site:
    """A server on loopback, and the page for opinions of the one round in its database."""

    engine: ProcessEngine
    port: int
    page: str

    def tickets(self, count: int) -> list[dict[str, str]]:
        """Return the hidden fields of so many forms whose work is done."""
        with self.engine.reading() as read:
            tickets, now = Tickets(SECRET, read.session.scalars(select(Consultation.id)).one()), read.now
        return [_solved(*tickets.new(now, is_open=True, tries=range(1))) for _form in range(count)]

    def send(self, fields: Mapping[str, str], headers: Mapping[str, str]) -> str:
        """Send a form on a line of its own; returns the code of its receipt, empty where there is none."""
        with closing(Browser(self.port, headers=headers)) as browser:
            return browser.post(self.page, fields).location.rpartition("/")[2]

    def read(self, address: str) -> str:
        """Return a page."""
        with closing(Browser(self.port)) as browser:
            return _page(browser, address)

    def count(self, *which: ColumnElement[bool]) -> int:
        """Count opinions in the database."""
        with self.engine.reading() as read:
            return read.session.scalars(select(func.count(Opinion.id)).where(*which)).one()


def measure_sending(run: Run, engine: ProcessEngine, url: str, page: str) -> Iterator[Row]:
    """Play the crowd and then the flood against two web processes."""
    with product(url, processes=2, proxies=1) as server:
        site = Site(engine, server.port, page)
        yield from crowd(run, site, seconds=run.size(600, 6))
        yield from flood(run, site, posts=run.size(10_000, 400))


def crowd(run: Run, site: Site, *, seconds: int) -> Iterator[Row]:
    """Send on the beat, whether or not earlier ones are answered; the inbox is read before, meanwhile and after."""
    forms = [{**one, "text": f"{_WISH} {at}"} for at, one in enumerate(site.tickets(_A_SECOND * (seconds + 1)))]

    def send(at: int, due: float) -> tuple[str, float]:
        time.sleep(max(0, due - time.perf_counter()))
        code = site.send(forms[at], {"X-Forwarded-For": f"2001:db8:{at:x}::1"})
        return code, 1000 * (time.perf_counter() - due)

    def send_all(first: int, began: float) -> list[tuple[str, float]]:
        return [send(at, began + at / _A_SECOND - 1) for at in range(first + _A_SECOND, len(forms), _A_SECOND)]

    with closing(_official(site)) as official, ThreadPoolExecutor(_A_SECOND) as people:
        warming = list(people.map(send, range(_A_SECOND), [0] * _A_SECOND))
        alone = _inbox(official, min(30, seconds / 2))
        sending = people.map(send_all, range(_A_SECOND), [time.perf_counter()] * _A_SECOND)
        beside = _inbox(official, seconds)
        sent = [one for some in sending for one in some]
        alone += _inbox(official, min(30, seconds / 2))
    with site.engine.reading() as read:
        kept = {one.text for code, _ms in (*warming, *sent) if (one := find_opinion(read.session, code))}
    yield run.row("public/send", percentile([ms for _code, ms in sent], 0.95))
    yield run.row("public/send/lost", len({one["text"] for one in forms} - kept), unit="opinions")
    yield run.row("public/send/inbox", percentile(beside, 0.95), percentile(alone, 0.95))


def flood(run: Run, site: Site, *, posts: int) -> Iterator[Row]:
    """Post a quarter each without form, without work, with used work and with new; a person sends among them."""
    solved, until = site.tickets(posts // 4), time.monotonic() + _LONGEST_FLOOD
    forms = [form for one in solved for form in ({}, {"form_token": one["form_token"]}, solved[0], one)]

    def post(at: int) -> str:
        if time.monotonic() > until:
            raise NotServed(f"Expected {posts} answers within {_LONGEST_FLOOD} s, but there were {at}.")
        return site.send({**forms[at], "text": f"{_SPAM} {at}"}, {"User-Agent": "script"})

    real = []
    with ThreadPoolExecutor(4) as scripts:
        for at, _code in enumerate(scripts.map(post, range(len(forms))), 1):
            if at % len(solved) == 0:
                real.append(f"ขอไฟส่องทางหน้าวัด {at} ดวง")
                site.send({**as_a_browser(site.read(site.page)), "text": real[-1]}, {"User-Agent": "telephone"})
    spam, listed = Opinion.text.startswith(_SPAM), site.read(f"{site.page.partition('/say')[0]}/opinions")
    counts = {
        "": site.count(spam, IS_IN),
        "/public": site.count(spam, Opinion.public_text.is_not(None)) + listed.count(_SPAM),
        "/not-held": len(forms) - site.count(spam, Opinion.state == OpinionState.HELD),
        "/real-kept-out": len(real) - site.count(Opinion.text.in_(real), IS_IN),
    }
    yield from (run.row(f"public/hostile{name}", count, unit="opinions") for name, count in counts.items())


def as_a_browser(page: str) -> dict[str, str]:
    """Do the whole work that a page asks for; returns its hidden fields."""
    ((challenge, token),) = _TICKET.findall(page)
    return _solved(token, json.loads(html.unescape(challenge)))


def _solved(token: str, challenge: dict[str, Any]) -> dict[str, str]:
    solution = solve_challenge(Challenge.from_dict(challenge))
    assert solution is not None
    return {"form_token": token, "work_token": solution.derived_key}


def _official(site: Site) -> Browser:
    """Sign in a planner who has tasks."""
    offices = installation.offices(plans.UNIT)
    site.engine.deploy([installation.DIAGRAMS / "bench-approval.bpmn", installation.DIAGRAMS / installation.FORM])
    for _task in range(_TASKS):
        site.engine.start("bench-approval", variables=offices)
    with site.engine.reading() as read:
        login = read.session.scalars(select(Holding.person_id).filter_by(position=offices["planners"]).limit(1)).one()
    browser = Browser(site.port)
    browser.sign_in(login, PASSWORD)
    return browser


def _inbox(official: Browser, seconds: float) -> list[float]:
    """Read the inbox for a while, out of step with the senders; returns the ms of each time."""
    dice, times, until = random.Random(2571), [], time.perf_counter() + seconds  # noqa: S311 - no secret
    while (began := time.perf_counter()) < until:
        _page(official, "/tasks")
        times.append(1000 * (time.perf_counter() - began))
        time.sleep(dice.uniform(0.02, 0.08))
    return times


def _page(browser: Browser, address: str) -> str:
    answer = browser.get(address)
    if answer.status != HTTPStatus.OK:
        raise NotServed(f"Expected the page {address}, but the answer was {answer.status}.")
    return answer.text
