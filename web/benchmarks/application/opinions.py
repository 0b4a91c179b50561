"""A round of 5,000 opinions: its pages, one answer to 500, the state of its run, the gate; and a day with 300.

Pages are asked over HTTP, of one process as `saanphaen serve` runs it; `opinions` is the slowest of them (p95).
"""

from __future__ import annotations

import threading
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial
from typing import Final

from engine import SystemClock
from web.benchmarks.application.inbox import signed_in
from web.benchmarks.application.opinions_day import CAMPAIGNS, Drafter, made_up
from web.benchmarks.application.opinions_sorting import copies_and_topics, flood, with_campaigns
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Act, Times
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.bulk import settle
from web.benchmarks.workloads.opinions_round import Hearings
from web.participation.opinions.report_files import forms_of
from workflows.core.calendar import day_of
from workflows.core.spreadsheets import Sheet, as_workbook
from workflows.participation.opinions.answers.report import index_of
from workflows.participation.opinions.errors import OpinionsUnanswered, RoundNotOpen
from workflows.participation.opinions.intake.importing import Fate, lines_of, take
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.participation.opinions.register import NewOpinion, enter
from workflows.participation.readers.opinions import read_opinions
from workflows.plans.content.objects.values import Kind
from workflows.plans.documents.rendering.pdf import as_pdf
from workflows.plans.documents.rendering.style import Style
from workflows.plans.states import Way

_FILTERS: Final = (
    {"way": "paper"},
    {"sector": "civil", "disposition": "-"},
    {"about": plans.uid(Kind.PROJECT, 0)},
    {"group": "-"},
    {"state": "held"},
)


def measure(run: Run) -> Iterator[Row]:
    """Hear three plans, and work in their registers."""
    many, few, projects, at_once = run.size((5_000, 300, 150, 50), (90, 30, 2, 4))
    now = SystemClock().now()
    with run.database() as url, closing(Hearings(url, now, projects)) as hearings:
        day, large = hearings.hear(made_up(few, min(projects, 25), now)), hearings.hear(made_up(many, projects, now))
        sizes = [(hearings.state_size(large), hearings.state_size(day))]
        campaigns = hearings.hear(with_campaigns(many, now))
        settle(url)
        yield from copies_and_topics(run, hearings, campaigns)
        flood(hearings, campaigns, 2 * many)
        settle(url)
        with signed_in(run, url, {"planner": hearings.drafter.id}) as (browsers, _clock):
            yield from _pages(run, Drafter(browsers["planner"], large), large, hearings.task(large, "answer").id)
            yield from _reading(run, Drafter(browsers["planner"], campaigns))
            (drafter := Drafter(browsers["planner"], day)).settle()
        hearings.do(day, "answer")  # refused, had the day left one out
        yield run.row("opinions/day", drafter.acts, unit="acts")
        yield run.row("opinions/day/answers", drafter.answers, unit="answers")
        yield from _import(run, hearings, large, made_up(run.size(2_000, 20), projects, now))
        past, miscounted = _crowd_the_gate(hearings, large, made_up(at_once, projects, now))
        yield run.row("opinions/gate", past, unit="opinions")
        yield run.row("opinions/gate/miscounted", miscounted, unit="opinions")
        sizes.append((hearings.state_size(large), hearings.state_size(day)))
        yield from _report(run, hearings, url, large)
    yield run.row("opinions/state", *max(sizes, key=lambda pair: pair[0] / pair[1]), unit="bytes")


def _pages(run: Run, drafter: Drafter, plan: str, task: str) -> Iterator[Row]:
    drafter.sort_in_bulk()
    campaign, register = drafter.found("//*[@data-opinion]//@href")[0], f"{drafter.desk}/register"
    pages: dict[str, list[Act]] = {
        "desk": [partial(drafter.open, drafter.desk)],
        "register": [partial(drafter.open, register, page=page) for page in ("1", "100")],
        "filters": [partial(drafter.open, register, **one) for one in _FILTERS],
        "words": [partial(drafter.open, register, q=one) for one in (CAMPAIGNS[0], "น้ำ 12", "PM2.5")],
        "topic": [partial(drafter.open, campaign)],
        "plan": [partial(drafter.open, f"/plans/{plan}", tab="consultations"), partial(drafter.open, f"/plans/{plan}")],
        "task": [partial(drafter.open, f"/tasks/{task}")],
    }
    slowest = {name: _p95(run, acts) for name, acts in pages.items()}
    yield from (run.row(name, max(slowest.values())) for name in ("opinions", "opinions/list"))
    yield from (run.row(f"opinions/list/{name}", value) for name, value in slowest.items())
    drafter.open(campaign)
    yield run.row("opinions/answer", _p95(run, [partial(drafter.answer, stay="1")]))


def _reading(run: Run, drafter: Drafter) -> Iterator[Row]:
    """Open the pages with proposals and marks, and withhold a flood."""
    for page in ("sort", "copies", "release", "held"):
        yield run.row(f"opinions/page/{page}", _p95(run, [partial(drafter.open, f"{drafter.desk}/{page}")]))
    (line,) = drafter.found("//*[@name='line']/@value")
    said = {"line": line, "act": "withhold", "ground": "spam", "reason": "โฆษณา"}
    (times := Times()).take(partial(drafter.send, ".//*[@id='judge']", (), **said))
    drafter.open(f"{drafter.desk}/held")
    assert not drafter.found("//@data-opinion")
    yield run.row("opinions/withhold", times.p95)


def _import(run: Run, hearings: Hearings, key: str, opinions: Sequence[NewOpinion]) -> Iterator[Row]:
    """Take a workbook of 2,000 rows with a column of names, from its bytes to the commit; then the same again."""
    rows = [(day_of(one.given_at), "นายสมมติ นามสมมติ", one.sector, one.on_what, one.text) for one in opinions]
    file = as_workbook([Sheet("ความเห็น", ("วันที่", "ชื่อ - สกุล", "ภาคส่วน", "เรื่อง", "ความคิดเห็น"), rows)])

    def bring(fate: Fate) -> None:
        lines = lines_of(read_opinions(file), Way.PAPER)
        with hearings.at_work(key) as (uow, round_):
            fates = [one.fate for one in take(uow, round_, lines)]
        assert fates == [fate] * len(rows)

    for name, fate in (("opinions/import", Fate.NEW), ("opinions/import/again", Fate.KNOWN)):
        (times := Times()).take(partial(bring, fate))
        yield run.row(name, times.p95)


def _report(run: Run, hearings: Hearings, url: str, key: str) -> Iterator[Row]:
    """Publish a round; read its report's first and last page and an answer, and set its PDF."""
    hearings.do(key, "publish_answers", "publish")
    cycle, unit = key.split("/")
    with hearings.at_work(key) as (uow, round_):
        forms, first = forms_of(uow, round_), index_of(uow.session, round_)[0][0]
    with signed_in(run, url, {"planner": hearings.drafter.id}) as (browsers, _clock):
        read, report = Drafter(browsers["planner"], key).open, f"/p/{unit}/{cycle}/1/report"
        acts: list[Act] = [partial(read, report), partial(read, report, page="999"), partial(read, f"{report}/{first}")]
        yield run.row("opinions/report", _p95(run, acts))
    (times := Times()).take(partial(as_pdf, forms, Style(), b"{}"))
    yield run.row("opinions/report/pdf", times.p95)


def _p95(run: Run, acts: Sequence[Act]) -> float:
    for act in () if run.quick else acts:  # the first time, templates are made
        act()
    times = Times()
    with run.profiled():
        for turn in range(run.size(40, 1)):
            times.take(acts[turn % len(acts)])
    return times.p95


def _crowd_the_gate(hearings: Hearings, key: str, crowd: Sequence[NewOpinion]) -> tuple[int, int]:
    """Let a crowd enter while the step is finished, half as many each time until it is.

    Returns how many got past without an answer, and by how many the register differs from what senders were told.
    """

    def send(start: threading.Barrier, one: NewOpinion) -> int:
        start.wait()
        with suppress(RoundNotOpen), hearings.at_work(key) as (uow, round_):
            return len(enter(uow.session, round_, [one]))
        return 0

    with hearings.at_work(key) as (uow, round_):
        told = tally(uow.session, round_).admitted
    task = hearings.task(key, "answer").id
    while True:
        hearings.answer_rest(key)
        start = threading.Barrier(len(crowd) + 1)
        with ThreadPoolExecutor(start.parties) as senders:
            taken = senders.map(partial(send, start), crowd)
            start.wait()
            with suppress(OpinionsUnanswered):
                hearings.engine.complete(task, {}, hearings.drafter)
            told += sum(taken)
        with hearings.at_work(key) as (uow, round_):
            if not (round_.takes_opinions and crowd):
                found = tally(uow.session, round_)
                return found.unanswered, abs(found.admitted - told)
        crowd = crowd[: len(crowd) // 2]
