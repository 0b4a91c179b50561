"""`make scale`, second part: measures the deadline day through nginx, two web processes, two workers and PostgreSQL."""

from __future__ import annotations

import json
import logging
import sys
import tempfile
from contextlib import closing
from dataclasses import asdict
from pathlib import Path

import click
from rich.console import Console
from rich.progress import Progress

from saanphaen.workflows.install import open_engine
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.scale import programs
from tests.scale.cluster import ClusterLayout, running_cluster
from tests.scale.deadline_day.country import Country, prepare
from tests.scale.deadline_day.day import Day
from tests.scale.deadline_day.report import print_report

_SERVER = {"shared_buffers": "512MB", "max_wal_size": "4GB"}


@click.command()
@click.option("--units", type=click.IntRange(1, 94), default=94, show_default=True, help="Provinces and clusters.")
@click.option("--projects", type=click.IntRange(1), default=150, show_default=True, help="Projects in each plan.")
@click.option("--workers", type=click.IntRange(1), default=2, show_default=True)
@click.option("--kill-workers", is_flag=True, help="Kill the workers while they deliver a national decision.")
@click.option("--until-signed", is_flag=True, help="Stop after the last signature.")
@click.option("--json", "path", type=click.Path(path_type=Path), help="Also write the figures here.")
def main(*, units: int, projects: int, workers: int, kill_workers: bool, until_signed: bool, path: Path | None) -> None:
    """Measure the country's busiest day on this machine. The status is 1 if a request failed or a result is wrong."""
    logging.basicConfig(level=logging.ERROR)
    binaries = find_binaries()
    if binaries is None or "nginx" in programs.missing():
        raise click.ClickException("Expected nginx and PostgreSQL here, but one of them is missing.")
    console = Console(stderr=True, log_path=False)
    with tempfile.TemporaryDirectory(prefix="saanphaen-day-") as name, throw_away_server(binaries, _SERVER) as admin:
        home = Path(name)
        home.chmod(0o755)
        country = Country(Postgres(admin).create_empty(), home / "data", units, projects)
        with Progress(console=console) as progress:
            writing = progress.add_task("The units write their plans", total=units)
            prepare(country, lambda: progress.advance(writing))
        with (
            closing(open_engine(country.url)) as engine,
            running_cluster(ClusterLayout(2, workers), country.url, home / "site", country.data_dir) as cluster,
        ):
            report = Day(country, cluster, engine, kills_workers=kill_workers, say=console.log).run(
                until_signed=until_signed
            )
    print_report(report, Console(width=None if sys.stdout.isatty() else 160))
    if path is not None:
        path.write_text(json.dumps(asdict(report), indent=1))
    for fault in report.faults[:20]:
        click.echo(f"FAULT {fault}", err=True)
    sys.exit(1 if report.faults else 0)


if __name__ == "__main__":
    main()
