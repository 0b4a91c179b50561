"""Runs the stages of the deadline day on a prepared installation, and checks what they leave in the database."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field

from sqlalchemy import func, select

from saanphaen.engine import ProcessEngine, Task
from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.documents.models import BookPrinting, GeneratedDocument, Printing, PrintState
from saanphaen.workflows.plans.documents.print_orders import SETTLED
from saanphaen.workflows.plans.models import Decision, Document, PlanFile
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState
from tests.scale.cluster import Cluster
from tests.scale.cpu import cpu_seconds_between, cpu_seconds_used
from tests.scale.deadline_day.country import CYCLE, NEXT_CYCLE, Country
from tests.scale.deadline_day.people import People
from tests.scale.deadline_day.watch import Watch
from tests.soak.harness.oracle import examine

_AT_ONCE = 8  # people who send forms at the same time
_READERS = 6
_FORMS_OF_A_PLAN = 4  # two PDFs, a Word file and a workbook
_POLL_SECONDS = 0.25
_SECONDS_FOR_EACH_PLAN = 120  # after this, a stage counts as stuck


@dataclass(frozen=True, slots=True)
class Stage:
    """The figures of one stage, in seconds. `cpu` is the processor time by part of the installation."""

    name: str
    elapsed: float
    cpu: Mapping[str, float]
    slowest_request: float
    page_median: float
    page_p95: float
    longest_plan_lock: float
    longest_process_lock: float
    longest_wait: float


@dataclass(slots=True)
class DayReport:
    """The results of a deadline day. The waiting times are seconds since the first plan was submitted."""

    units: int
    projects: int
    shape: str
    stages: list[Stage] = field(default_factory=list)
    signed_after: list[float] = field(default_factory=list)
    printed_after: float | None = None  # None if the day ended with the last signature
    requests: int = 0
    peak_megabytes: Mapping[str, int] = field(default_factory=dict)
    killed_after_plans: int | None = None
    faults: list[str] = field(default_factory=list)

    @property
    def cpu_for_each_plan(self) -> dict[str, float]:
        """The processor seconds of the whole day by part, including the readers' pages, divided by the plans."""
        parts = [part for part in self.stages[0].cpu if part != "driver"]
        return {part: sum(stage.cpu[part] for stage in self.stages) / self.units for part in parts}


class Day:
    """One deadline day. With `kills_workers`, all workers are killed while they deliver the policy committee's decision."""

    def __init__(
        self,
        country: Country,
        cluster: Cluster,
        engine: ProcessEngine,
        *,
        kills_workers: bool,
        say: Callable[[str], object],
    ) -> None:
        self._country = country
        self._cluster = cluster
        self._engine = engine
        self._kills_workers = kills_workers
        self._say = say
        self._people = People(cluster.port, country.positions)
        self._watch = Watch(country.url, lambda: cluster.parts)
        self._report = DayReport(country.unit_count, country.projects, cluster.shape.words)
        self._today = day_of(engine.clock.now())
        self._meeting = {"meeting_no": "2/2569", "meeting_date": self._today}

    def run(self, *, until_signed: bool = False) -> DayReport:
        """Run all stages or only the first, and return their figures with every fault found."""
        report = self._report
        with ThreadPoolExecutor(_AT_ONCE) as pool:
            self._say("People sign in")
            list(pool.map(self._people.sign_in, self._country.positions))
            self._wait(self._have_workers_started, "the start of the workers")
            with self._watch, self._people.reading(self._country.units, _READERS):
                begun = time.monotonic()
                with self._stage("Units submit and sign"):
                    self._submit_and_sign(pool, begun)
                if not until_signed:
                    self._review(pool)
                    self._end_the_day()
                    report.printed_after = time.monotonic() - begun
        report.requests = sum(map(len, (*self._people.seconds.values(), *self._people.page_seconds.values())))
        report.peak_megabytes = dict(self._watch.peak_megabytes)
        report.faults += [*self._people.faults, *self._cluster.complaints()]
        self._say("The results are checked")
        self._cluster.workers.stop()
        report.faults += examine(self._engine, self._people.completed).faults()
        report.faults += () if until_signed else self._wrong_results()
        return report

    @contextmanager
    def _stage(self, name: str) -> Iterator[None]:
        self._say(name)
        self._people.stage = self._watch.stage = name
        before = cpu_seconds_used(self._cluster.parts)
        begun = time.monotonic()
        yield
        pages = sorted(self._people.page_seconds[name]) or [0.0]
        stage = Stage(
            name=name,
            elapsed=time.monotonic() - begun,
            cpu=cpu_seconds_between(before, cpu_seconds_used(self._cluster.parts)),
            slowest_request=max(self._people.seconds[name], default=0.0),
            page_median=pages[len(pages) // 2],
            page_p95=pages[int(0.95 * len(pages))],
            longest_plan_lock=self._watch.longest[name, "plan"],
            longest_process_lock=self._watch.longest[name, "process"],
            longest_wait=self._watch.longest[name, "waiting"],
        )
        self._report.stages.append(stage)
        self._say(
            f"  {stage.elapsed:.0f} s; locks: plan {stage.longest_plan_lock:.2f}, process {stage.longest_process_lock:.2f}"
        )

    def _submit_and_sign(self, pool: ThreadPoolExecutor, begun: float) -> None:
        """Submit all plans. Each committee and signer then acts as soon as the product lets them."""

        def submit(key: str) -> None:
            self._people.complete(*self._tasks(key, "amend"), {"substance_changed": False})

        def sign(key: str) -> None:
            self._people.complete(*self._tasks(key, "committee_resolution"), self._meeting, "approve")
            self._people.complete(*self._tasks(key, "sign_submission"), {}, "sign")
            self._report.signed_after.append(time.monotonic() - begun)

        submissions = [pool.submit(submit, f"{CYCLE}/{unit}") for unit in self._country.units]
        signings: dict[str, Future[None]] = {}

        def are_all_ready() -> bool:
            for submission in submissions:
                if submission.done():
                    submission.result()
            signings.update({key: pool.submit(sign, key) for key in self._ready_plans() if key not in signings})
            return len(signings) == len(submissions)

        self._wait(are_all_ready, "the summaries of all plans")
        for signing in signings.values():
            signing.result()

    def _review(self, pool: ThreadPoolExecutor) -> None:
        with self._stage("The central team screens"):
            self._wait_for_jobs()
            list(pool.map(lambda task: self._people.complete(task, {}, "approve"), self._tasks(CYCLE, "screen")))
            self._wait_for_jobs()
        with self._stage("The regions decide"):
            agendas = self._tasks(CYCLE, "regional_review")
            list(pool.map(lambda task: self._people.complete(task, self._meeting, decision="agree"), agendas))
            self._wait_for_jobs()
        with self._stage("The policy committee decides"):
            self._people.complete(*self._tasks(CYCLE, "policy_resolution"), self._meeting, decision="agree")
            if self._kills_workers:
                self._kill_workers_during(DecisionBody.POLICY_COMMITTEE)
            self._wait_for_jobs()
        with self._stage("The Cabinet decides"):
            self._people.complete(*self._tasks(CYCLE, "cabinet_resolution"), self._meeting, decision="approve")
            self._wait_for_jobs()
        with self._stage("The decision is announced"):
            letter = {"document_number": "นร 1100/ว 3391", "document_date": self._today}
            self._people.complete(*self._tasks(CYCLE, "circulate"), letter)
            self._wait_for_jobs()

    def _end_the_day(self) -> None:
        with self._stage("The next cycle starts"):
            letter = {"document_number": "นร 1100/ว 2", "document_date": self._today}
            self._people.complete(*self._tasks(NEXT_CYCLE, "circular"), letter)
            self._wait_for_jobs()
        with self._stage("Printing ends"):
            self._wait(self._is_all_printed, "the remaining forms and the signed books")

    def _kill_workers_during(self, body: DecisionBody) -> None:
        first = sum(self._decisions_of(body).values())
        self._wait(lambda: sum(self._decisions_of(body).values()) > first, "the worker's first delivery", pause=0.005)
        self._cluster.kill_workers()
        self._report.killed_after_plans = delivered = sum(self._decisions_of(body).values())
        if delivered == self._country.unit_count:
            self._report.faults.append("The decision was delivered before the workers were killed. Use more units.")

    def _wrong_results(self) -> Iterator[str]:
        keys = [f"{CYCLE}/{unit}" for unit in self._country.units]
        for body in sorted(NATIONAL_BODIES):
            counts = self._decisions_of(body)
            if wrong := [key for key in keys if counts.get(key) != 1]:
                yield f"Expected one decision of {body} on each plan, but not these: {wrong}"
        with self._engine.reading() as read:
            states = dict(read.session.execute(select(Document.plan_key, Document.state)).all())
        if wrong := [
            key for key in keys if states[key] != DocumentState.APPROVED or len(self._tasks(key, "announce")) != 1
        ]:
            yield f"Expected approved plans that wait for their announcement, but not these: {wrong}"
        if wrong := [unit for unit in self._country.units if states[f"{NEXT_CYCLE}/{unit}"] == DocumentState.PLANNED]:
            yield f"Expected the next cycle's plans to have started, but not these: {wrong}"

    def _tasks(self, key: str, step: str) -> list[Task]:
        return self._engine.tasks(business_key=key, element_id=step, limit=500)

    def _decisions_of(self, body: str) -> dict[str, int]:
        query = (
            select(Document.plan_key, func.count()).join(Decision).where(Decision.body == body).group_by(Document.id)
        )
        with self._engine.reading() as read:
            return dict(read.session.execute(query).all())

    def _have_workers_started(self) -> bool:
        with self._engine.reading() as read:
            return read.session.scalar(select(func.count()).select_from(WorkerSign)) == self._cluster.shape.workers

    def _ready_plans(self) -> list[str]:
        query = select(Document.plan_key).join(PlanFile).join(Printing).where(Printing.state.in_(SETTLED))
        with self._engine.reading() as read:
            return list(read.session.scalars(query))

    def _is_all_printed(self) -> bool:
        signed = (BookPrinting.state == PrintState.READY, BookPrinting.signature_id.is_not(None))
        with self._engine.reading() as read:
            books = read.session.scalar(select(func.count()).select_from(BookPrinting).where(*signed))
            forms = read.session.scalar(select(func.count()).select_from(GeneratedDocument))
        return (books, forms) == (self._country.unit_count, _FORMS_OF_A_PLAN * self._country.unit_count)

    def _wait_for_jobs(self) -> None:
        def is_idle() -> bool:
            with self._engine.reading() as read:
                return not read.jobs.count_due()

        self._wait(is_idle, "the workers")

    def _wait(self, is_done: Callable[[], bool], what: str, *, pause: float = _POLL_SECONDS) -> None:
        limit = time.monotonic() + _SECONDS_FOR_EACH_PLAN * self._country.unit_count
        while not is_done():
            assert time.monotonic() < limit, f"Waited too long for {what}."
            time.sleep(pause)
