"""`make scale`: measures completed tasks per second and processor time for several cluster layouts."""

from __future__ import annotations

import json
import logging
import ssl
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path

import click
from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, SpinnerColumn, TextColumn, TimeElapsedColumn
from rich.table import Table

from saanphaen.engine import ProcessEngine, SystemClock
from saanphaen.workflows.install import open_engine
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.scale import planning, programs
from tests.scale.cluster import Cluster, ClusterLayout, running_cluster
from tests.scale.cpu import cpu_seconds_between, cpu_seconds_used
from tests.scale.planner_load import PlannerLoad
from tests.soak.harness.site import wait_for

Check = Callable[[Cluster, ProcessEngine, list[str]], str]
SHAPES = [
    ClusterLayout(1, proxied=False),
    ClusterLayout(1),
    ClusterLayout(2),
    ClusterLayout(4),
    ClusterLayout(1, pooled=True),
    ClusterLayout(2, pooled=True),
    ClusterLayout(4, pooled=True),
    ClusterLayout(2, workers=4, pooled=True),
]
WARMING = 6  # provinces whose tasks are done before the measurement
MAX_TASKS = (len(planning.PLANNERS) - WARMING) * len(planning.STEPS)


@dataclass(frozen=True, slots=True)
class Load:
    """The logins of the planners who work before and during the measurement, and how many work at once."""

    warming: list[str]
    measured: list[str]
    people: int


@dataclass(frozen=True, slots=True)
class ClusterMeasurement:
    """The results of one cluster layout. `cpu_ms` is the processor time per completed task."""

    shape: str
    completions: int
    per_second: float
    median_ms: float
    p95_ms: float
    page_median_ms: float
    page_p95_ms: float
    cpu_ms: dict[str, float]
    busy_cores: float


@click.command()
@click.option("--tasks", type=click.IntRange(3, MAX_TASKS), default=MAX_TASKS, help="Completions for each shape.")
@click.option("--web", type=click.Choice([1, 2, 4]), help="Measure only the shapes with so many web machines.")
@click.option("--people", default=8, show_default=True, help="Who work at once.")
@click.option("--timers", default=300, show_default=True, help="Due timers for the workers.")
@click.option("--no-checks", is_flag=True, help="Skip the checks of timers, TLS and a restart under load.")
@click.option("--json", "path", type=click.Path(path_type=Path), help="Also write the figures here.")
def main(*, tasks: int, web: int | None, people: int, timers: int, no_checks: bool, path: Path | None) -> None:
    """Measure on this machine what more processes bring; status 1 when any request failed or a job ran twice."""
    logging.basicConfig(level=logging.ERROR)
    lacking = programs.missing() + ([] if find_binaries() else ["postgresql"])
    if lacking:
        raise click.ClickException(f"Expected nginx, pgbouncer and PostgreSQL here, but these are missing: {lacking}.")
    logins = list(planning.PLANNERS)
    load = Load(logins[:WARMING], logins[WARMING : WARMING + tasks // len(planning.STEPS)], people)
    console = Console(stderr=True)
    columns = (
        SpinnerColumn(),
        TextColumn("{task.description}"),
        BarColumn(),
        MofNCompleteColumn(),
        TimeElapsedColumn(),
    )
    binaries = find_binaries()
    assert binaries is not None
    with tempfile.TemporaryDirectory(prefix="saanphaen-scale-") as name, throw_away_server(binaries) as admin:
        home = Path(name)
        home.chmod(0o755)
        postgres = Postgres(admin)
        prepared = postgres.create_empty()
        planning.prepare(prepared, len(load.warming) + len(load.measured))
        measurements: list[ClusterMeasurement] = []
        check_reports: list[str] = []
        faults: list[str] = []

        @contextmanager
        def installation(shape: ClusterLayout) -> Iterator[tuple[Cluster, ProcessEngine]]:
            """Run a shape on its own copy of the database, so that all shapes do the same work."""
            url = postgres.copy(prepared)
            with closing(open_engine(url)) as engine:
                with running_cluster(shape, url, home / "site") as cluster:
                    yield cluster, engine
                    faults.extend(cluster.complaints())
                faults.extend(finding.reason for finding in engine.verify_audit().findings)
            postgres.drop(url)

        shapes = [shape for shape in SHAPES if web in {None, shape.web}]
        checks = (
            (ClusterLayout(2, workers=1, pooled=True), "timers", _timers(timers)),
            (ClusterLayout(2, workers=4, pooled=True), "timers", _timers(timers)),
            (ClusterLayout(2, workers=2, pooled=True), "TLS", _over_tls),
            (ClusterLayout(2, workers=2, pooled=True), "a machine restarts", _one_machine_restarts(load)),
        )
        checks = () if no_checks else checks
        with Progress(*columns, console=console) as progress:
            task = progress.add_task("", total=len(shapes) + len(checks))
            for shape in shapes:
                progress.update(task, description=shape.words)
                with installation(shape) as (cluster, _engine):
                    measurements.append(_measure(cluster, load, faults))
                progress.advance(task)
            for shape, check_name, check in checks:
                progress.update(task, description=f"{shape.words}: {check_name}")
                with installation(shape) as (cluster, engine):
                    check_reports.append(f"{shape.words}: {check(cluster, engine, faults)}")
                progress.advance(task)
        postgres.close()
    _print(measurements, check_reports)
    if path is not None:
        path.write_text(
            json.dumps(
                {"lines": [asdict(line) for line in measurements], "checks": check_reports, "faults": faults}, indent=1
            )
        )
    for fault in faults[:20]:
        click.echo(f"FAULT {fault}", err=True)
    sys.exit(1 if faults else 0)


def _measure(cluster: Cluster, load: Load, faults: list[str]) -> ClusterMeasurement:
    faults += PlannerLoad(cluster.browsers(load.warming), load.people).wait().faults
    browsers = cluster.browsers(load.measured)
    before = cpu_seconds_used(cluster.parts)
    begun = time.perf_counter()
    tally = PlannerLoad(browsers, load.people).wait()
    spent = cpu_seconds_between(before, cpu_seconds_used(cluster.parts))
    took = time.perf_counter() - begun
    faults += tally.faults
    if cluster.shape.proxied and len(tally.machines) < cluster.shape.web:
        faults.append(f"{cluster.shape.words}: only {len(tally.machines)} machines were asked")
    return ClusterMeasurement(
        shape=cluster.shape.words,
        completions=tally.completions,
        per_second=round(tally.rate, 1),
        median_ms=round(tally.quantile(0.5), 1),
        p95_ms=round(tally.quantile(0.95), 1),
        page_median_ms=round(tally.quantile(0.5, of_pages=True), 1),
        page_p95_ms=round(tally.quantile(0.95, of_pages=True), 1),
        cpu_ms={name: round(1000 * seconds / max(1, tally.completions), 2) for name, seconds in spent.items()},
        busy_cores=round(sum(spent.values()) / took, 2),
    )


def _timers(count: int) -> Check:
    """Every timer fires once, however many workers there are."""

    def check(cluster: Cluster, engine: ProcessEngine, faults: list[str]) -> str:
        for worker in cluster.workers.workers:
            worker.terminate()
            worker.wait()
        names = len(cluster.workers.workers)
        cluster.workers.workers.clear()
        due = SystemClock().now()
        runs = [engine.start("soak_alarm", {"at": due}).id for _ in range(count)]
        cluster.workers.environment["SAANPHAEN_LOG_LEVEL"] = "INFO"
        begun = time.perf_counter()
        cluster.workers.work(names)
        wait_for(
            lambda: all(engine.tasks(instance_id=run) for run in runs[-3:] + runs[:3]) and not _count_due_jobs(engine),
            "timers",
        )
        took = time.perf_counter() - begun
        awake = [len(engine.tasks(instance_id=run)) for run in runs]
        if awake != [1] * count:
            faults.append(f"of {count} timers {awake.count(1)} fired once")
        return f"{count} due timers fired once each, {took:.1f} s with the start of the workers"

    return check


def _count_due_jobs(engine: ProcessEngine) -> int:
    with engine.reading() as read:
        return read.jobs.count_due()


def _over_tls(cluster: Cluster, _engine: ProcessEngine, faults: list[str]) -> str:
    """Check that cookies are secure and that HSTS is sent over TLS."""
    trusting = ssl._create_unverified_context()
    with urllib.request.urlopen(f"https://127.0.0.1:{cluster.tls_port}/sign-in", context=trusting) as answer:
        cookies = answer.headers.get_all("Set-Cookie", [])
        strict = answer.headers.get("Strict-Transport-Security")
    proper = bool(cookies) and all(
        cookie.startswith("__Host-") and "Secure" in cookie and "HttpOnly" in cookie for cookie in cookies
    )
    if not (proper and strict):
        faults.append(f"over TLS: {cookies} {strict}")
    return "behind TLS the cookie is __Host-, Secure and HttpOnly, and HSTS is sent"


def _one_machine_restarts(load: Load) -> Check:
    """A machine that is stopped and started under load fails no request."""

    def check(cluster: Cluster, _engine: ProcessEngine, faults: list[str]) -> str:
        drive = PlannerLoad(cluster.browsers([*load.warming, *load.measured]), load.people)
        time.sleep(1.0)
        took = cluster.machines[0].terminate()
        cluster.machines[0].serve()
        cluster.machines[0].wait_until_it_answers()
        tally = drive.wait()
        faults += tally.faults
        return f"a machine stopped ({took:.1f} s) and started under load: {len(tally.faults)} of {tally.completions} failed"

    return check


def _print(lines: list[ClusterMeasurement], check_reports: list[str]) -> None:
    parts = ("web", "postgresql", "pgbouncer", "nginx", "workers", "driver")
    table = Table(title="Completions (inbox, open, claim, open, complete) over HTTP; CPU milliseconds for each")
    for head in ("shape", "per s", "median ms", "p95 ms", "page median", "page p95", *parts, "cores busy"):
        table.add_column(head, justify="left" if head == "shape" else "right")
    for line in lines:
        spent = [f"{line.cpu_ms[name]:.1f}" if name in line.cpu_ms else "" for name in parts]
        times = [f"{ms:.0f}" for ms in (line.median_ms, line.p95_ms, line.page_median_ms, line.page_p95_ms)]
        row = (line.shape, f"{line.per_second:.1f}", *times, *spent)
        table.add_row(*row, f"{line.busy_cores:.2f}")
    console = Console(width=None if sys.stdout.isatty() else 190)
    console.print(table)
    for report in check_reports:
        console.print(report)


if __name__ == "__main__":
    main()
