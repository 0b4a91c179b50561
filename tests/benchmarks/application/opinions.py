"""Measures how fast planners can handle the public's comments (opinions) on a draft plan.

One consultation round has 5,000 opinions, and another has the 300 of a planner's day. A campaign is a set of nearly
identical opinions, and a held opinion awaits moderation.

The large round covers the pages, one answer to 500 opinions, the size of the instance's state, and the check for
unanswered opinions. Pages are requested over HTTP from one web process, as `saanphaen serve` runs it. `opinions` is the
p95 of the slowest page.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial
from typing import Final

from saanphaen.engine import SystemClock
from saanphaen.web.participation.opinions.report_files import load_report_content
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.spreadsheets import ExportSheet, as_workbook
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.participation.opinions.answers.report import answer_row_index
from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered, RoundNotOpen
from saanphaen.workflows.participation.opinions.intake.importing import RowOutcome, import_opinions, import_rows_of
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.states import OpinionChannel
from tests.benchmarks.application.inbox import signed_in
from tests.benchmarks.application.opinions_day import CAMPAIGNS, SimulatedPlanner, generate_opinions
from tests.benchmarks.application.opinions_sorting import (
    add_held_spam,
    generate_campaign_opinions,
    measure_classification,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import TimedAction, Timings
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.opinions_round import ConsultationSimulator

# Query strings for the register: by submission method, unanswered, by project, without a topic, and held.
_FILTERS: Final = (
    {"way": "paper"},
    {"sector": "civil", "disposition": "-"},
    {"about": content_plans.uid(Kind.PROJECT, 0)},
    {"group": "-"},
    {"state": "held"},
)


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Open consultations on three plans, and measure the work in their opinion registers."""
    large_count, day_count, projects, concurrent_count = run.full_or_quick((5_000, 300, 150, 50), (90, 30, 2, 4))
    now = SystemClock().now()
    with run.database() as url, closing(ConsultationSimulator(url, now, projects)) as hearings:
        day_plan = hearings.hold_consultation(generate_opinions(day_count, min(projects, 25), now))
        large_plan = hearings.hold_consultation(generate_opinions(large_count, projects, now))
        sizes = [(hearings.state_size(large_plan), hearings.state_size(day_plan))]
        campaign_plan = hearings.hold_consultation(generate_campaign_opinions(large_count, now))
        run_maintenance(url)
        yield from measure_classification(run, hearings, campaign_plan)
        add_held_spam(hearings, campaign_plan, 2 * large_count)
        run_maintenance(url)
        with signed_in(run, url, {"planner": hearings.drafter.id}) as (browsers, _clock):
            yield from _measure_pages(
                run,
                SimulatedPlanner(browsers["planner"], large_plan),
                large_plan,
                hearings.task(large_plan, "answer").id,
            )
            yield from _measure_moderation(run, SimulatedPlanner(browsers["planner"], campaign_plan))
            drafter = SimulatedPlanner(browsers["planner"], day_plan)
            drafter.answer_all()
        hearings.do(day_plan, "answer")  # fails if the planner left an opinion unanswered
        yield run.row("opinions/day", drafter.action_count, unit="acts")
        yield run.row("opinions/day/answers", drafter.answers, unit="answers")
        yield from _measure_import(
            run, hearings, large_plan, generate_opinions(run.full_or_quick(2_000, 20), projects, now)
        )
        unanswered, miscounted = _race_with_completion(
            hearings, large_plan, generate_opinions(concurrent_count, projects, now)
        )
        yield run.row("opinions/gate", unanswered, unit="opinions")
        yield run.row("opinions/gate/miscounted", miscounted, unit="opinions")
        sizes.append((hearings.state_size(large_plan), hearings.state_size(day_plan)))
        yield from _measure_report(run, hearings, url, large_plan)
    yield run.row("opinions/state", *max(sizes, key=lambda pair: pair[0] / pair[1]), unit="bytes")


def _measure_pages(run: BenchmarkRun, drafter: SimulatedPlanner, plan: str, task: str) -> Iterator[Measurement]:
    drafter.sort_in_bulk()
    campaign = drafter.find_all("//*[@data-opinion]//@href")[0]
    register = f"{drafter.round_url}/register"
    pages: dict[str, list[TimedAction]] = {
        "desk": [partial(drafter.open, drafter.round_url)],
        "register": [partial(drafter.open, register, page=page) for page in ("1", "100")],
        "filters": [partial(drafter.open, register, **criteria) for criteria in _FILTERS],
        "words": [partial(drafter.open, register, q=query) for query in (CAMPAIGNS[0], "น้ำ 12", "PM2.5")],
        "topic": [partial(drafter.open, campaign)],
        "plan": [partial(drafter.open, f"/plans/{plan}", tab="consultations"), partial(drafter.open, f"/plans/{plan}")],
        "task": [partial(drafter.open, f"/tasks/{task}")],
    }
    slowest = {name: _measure_p95(run, actions) for name, actions in pages.items()}
    yield from (run.row(name, max(slowest.values())) for name in ("opinions", "opinions/list"))
    yield from (run.row(f"opinions/list/{name}", value) for name, value in slowest.items())
    drafter.open(campaign)
    yield run.row("opinions/answer", _measure_p95(run, [partial(drafter.answer, stay="1")]))


def _measure_moderation(run: BenchmarkRun, drafter: SimulatedPlanner) -> Iterator[Measurement]:
    """Measure the sorting and moderation pages, and then the withholding of a flood of spam."""
    for page in ("sort", "copies", "release", "held"):
        yield run.row(
            f"opinions/page/{page}", _measure_p95(run, [partial(drafter.open, f"{drafter.round_url}/{page}")])
        )
    # The moderation page shows all posts of one script as a single row, whose key selects them all.
    (burst_key,) = drafter.find_all("//*[@name='line']/@value")
    fields = {"line": burst_key, "act": "withhold", "ground": "spam", "reason": "โฆษณา"}
    times = Timings()
    times.time_call(partial(drafter.send, ".//*[@id='judge']", (), **fields))
    drafter.open(f"{drafter.round_url}/held")
    assert not drafter.find_all("//@data-opinion")
    yield run.row("opinions/withhold", times.p95)


def _measure_import(
    run: BenchmarkRun, hearings: ConsultationSimulator, key: str, opinions: Sequence[NewOpinion]
) -> Iterator[Measurement]:
    """Import a workbook of opinions with a column of names twice, timing it from the bytes to the commit."""
    rows = [
        (day_of(opinion.given_at), "นายสมมติ นามสมมติ", opinion.sector, opinion.on_what, opinion.text)
        for opinion in opinions
    ]
    file = as_workbook([ExportSheet("ความเห็น", ("วันที่", "ชื่อ - สกุล", "ภาคส่วน", "เรื่อง", "ความคิดเห็น"), rows)])

    def import_workbook(expected_outcome: RowOutcome) -> None:
        import_rows = import_rows_of(read_opinions(file), OpinionChannel.PAPER)
        with hearings.round_transaction(key) as (uow, round_):
            outcomes = [result.import_outcome for result in import_opinions(uow, round_, import_rows)]
        assert outcomes == [expected_outcome] * len(rows)

    for name, expected_outcome in (("opinions/import", RowOutcome.NEW), ("opinions/import/again", RowOutcome.KNOWN)):
        times = Timings()
        times.time_call(partial(import_workbook, expected_outcome))
        yield run.row(name, times.p95)


def _measure_report(run: BenchmarkRun, hearings: ConsultationSimulator, url: str, key: str) -> Iterator[Measurement]:
    """Publish a round, then measure the first and last page of its report, one answer, and the PDF."""
    hearings.do(key, "publish_answers", "publish")
    cycle, unit = key.split("/")
    with hearings.round_transaction(key) as (uow, round_):
        report_content = load_report_content(uow, round_)
        first_answer = answer_row_index(uow.session, round_)[0][0]
    with signed_in(run, url, {"planner": hearings.drafter.id}) as (browsers, _clock):
        open_page = SimulatedPlanner(browsers["planner"], key).open
        report_url = f"/p/{unit}/{cycle}/1/report"
        actions: list[TimedAction] = [
            partial(open_page, report_url),
            partial(open_page, report_url, page="999"),
            partial(open_page, f"{report_url}/{first_answer}"),
        ]
        yield run.row("opinions/report", _measure_p95(run, actions))
    times = Timings()
    times.time_call(partial(as_pdf, report_content, DocumentStyle(), b"{}"))
    yield run.row("opinions/report/pdf", times.p95)


def _measure_p95(run: BenchmarkRun, actions: Sequence[TimedAction]) -> float:
    if not run.quick:
        for action in actions:  # the first request compiles the templates
            action()
    times = Timings()
    with run.profiled():
        for turn in range(run.full_or_quick(40, 1)):
            times.time_call(actions[turn % len(actions)])
    return times.p95


def _race_with_completion(hearings: ConsultationSimulator, key: str, opinions: Sequence[NewOpinion]) -> tuple[int, int]:
    """Send opinions while the answering task is being completed, halving their number until it completes.

    Returns the number of opinions left unanswered, and the difference between the number in the register and the number
    confirmed to senders.
    """

    def send(start: threading.Barrier, opinion: NewOpinion) -> int:
        start.wait()
        with suppress(RoundNotOpen), hearings.round_transaction(key) as (uow, round_):
            return len(add_opinions(uow.session, round_, [opinion]))
        return 0

    with hearings.round_transaction(key) as (uow, round_):
        confirmed_count = tally_opinions(uow.session, round_).admitted
    task = hearings.task(key, "answer").id
    while True:
        hearings.answer_rest(key)
        start = threading.Barrier(len(opinions) + 1)
        with ThreadPoolExecutor(start.parties) as senders:
            accepted_counts = senders.map(partial(send, start), opinions)
            start.wait()
            with suppress(OpinionsUnanswered):
                hearings.engine.complete(task, {}, hearings.drafter)
            confirmed_count += sum(accepted_counts)
        with hearings.round_transaction(key) as (uow, round_):
            if not (round_.takes_opinions and opinions):
                totals = tally_opinions(uow.session, round_)
                return totals.unanswered, abs(totals.admitted - confirmed_count)
        opinions = opinions[: len(opinions) // 2]
