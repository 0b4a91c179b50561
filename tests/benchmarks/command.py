"""The command behind `make bench`, which measures the product against baselines on this machine."""

from __future__ import annotations

import os
import platform
import subprocess
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.exit_process import unwind_when_terminated
from saanphaen.web.cli.output import print_as_json, print_line, print_table, step_progress

if TYPE_CHECKING:
    from tests.benchmarks.rows import Measurement
    from tests.benchmarks.runner import BenchmarkOptions, BenchmarkRunner

_GAUGE_WIDTH: Final = 10
# A target ("bar" in the output) has a required level (`must`) and a desired one (`goal`). `short` meets neither.
_VERDICT_LABELS: Final = {"goal": "✓ goal", "must": "✓ must", "short": "✗ short"}


@click.command("bench")
@click.argument("names", metavar="[NAME]...", nargs=-1)
@click.option("--json", "as_json", is_flag=True, help="Print the results as a JSON list.")
@click.option("--quick", is_flag=True, help="Use small data sets, for example in continuous integration.")
@click.option("--list", "listed", is_flag=True, help="List the available benchmarks.")
@click.option(
    "--store",
    "stores",
    type=click.Choice(["sqlite", "postgresql"]),
    multiple=True,
    help="Use only this kind of database. Default: both.",
)
@click.option(
    "--postgres", metavar="URL", help="The PostgreSQL server for the benchmark databases. Default: a temporary server."
)
@click.option("--profile", is_flag=True, help="Show which functions take the most time. This slows the run down.")
@click.option("--strict", is_flag=True, help="Exit with status 1 if a required target is missed.")
@click.option("--scenarios", is_flag=True, help="Include the benchmarks of whole features.")
@click.pass_context
def command(
    ctx: click.Context,
    *,
    names: tuple[str, ...],
    as_json: bool,
    quick: bool,
    listed: bool,
    stores: tuple[str, ...],
    postgres: str | None,
    profile: bool,
    strict: bool,
    scenarios: bool,
) -> None:
    """Run the named benchmarks, or all of them. docs/development/benchmarks.md explains the output.

    Each benchmark alternates between Saanphaen and a baseline (the `floor` column), which is usually the same work in
    plain SQL. Use their ratio to compare machines. Benchmarks use temporary databases and do not touch the
    installation's data.
    """
    from tests.benchmarks.catalogue import BENCHMARKS, SCENARIOS
    from tests.benchmarks.runner import STORES, BenchmarkOptions
    from tests.benchmarks.served import NotServed
    from tests.benchmarks.stores import NoServer

    with_scenarios = scenarios or not SCENARIOS.keys().isdisjoint(names)
    available = BENCHMARKS | SCENARIOS if with_scenarios else BENCHMARKS
    if listed:
        _print_benchmarks(available, as_json=as_json)
        return
    unknown = [name for name in names if name not in available]
    if unknown:
        raise click.BadParameter(f"{', '.join(unknown)}: expected one of {', '.join(available)}", param_hint="NAME")
    options = BenchmarkOptions(
        names=list(dict.fromkeys(names)) or list(available),
        stores=stores or STORES,
        postgres=postgres,
        quick=quick,
        profile=profile,
    )
    try:
        rows, bench = _measure(options)
    except (NoServer, NotServed, subprocess.CalledProcessError) as error:
        raise click.ClickException(str(error)) from error
    if as_json:
        print_as_json([row.as_json() for row in rows])
    else:
        _print_results(rows, bench, quick=quick)
    for title, text in bench.profiles:
        click.echo(f"--- {title}: functions by their own time\n{text}", err=as_json)
    if strict and any(_verdict(row) == _VERDICT_LABELS["short"] for row in rows):
        ctx.exit(1)


def _measure(options: BenchmarkOptions) -> tuple[list[Measurement], BenchmarkRunner]:
    from tests.benchmarks.runner import BenchmarkRunner

    with unwind_when_terminated(), BenchmarkRunner(options) as bench:
        if not bench.stores:
            raise click.ClickException("Expected PostgreSQL on this machine or by --postgres URL, but there is none.")
        if bench.lacks_postgres:
            click.echo(_NO_POSTGRES, err=True)
        with step_progress(bench.steps) as report_progress:
            return list(bench.rows(report_progress)), bench


_NO_POSTGRES: Final = (
    "*** NO POSTGRESQL on this machine: its rows are left out. Install the server, or name one by --postgres URL. ***"
)


def _print_benchmarks(benchmarks: dict[str, str], *, as_json: bool) -> None:
    if as_json:
        print_as_json([{"name": name, "measures": description} for name, description in benchmarks.items()])
    else:
        print_table("", ("name", "measures"), benchmarks.items())


def _print_results(rows: Sequence[Measurement], bench: BenchmarkRunner, *, quick: bool) -> None:
    headings = ("name", "store", "value", "unit", "floor", "ratio", "of the bar", "must", "goal", "reached")
    table_rows = [
        (
            row.name,
            row.store,
            _format_number(row.value),
            row.unit,
            _format_number(row.floor),
            "" if row.ratio is None else f"{_format_number(row.ratio)}x",
            _draw_gauge(row),
            *_format_targets(row),
            _verdict(row),
        )
        for row in rows
    ]
    print_table("", headings, table_rows, right=("value", "floor", "ratio", "must", "goal"))
    print_line("floor: a minimal baseline, measured in the same run; ratio: value to floor.")
    print_line("of the bar: how much of what must be reached is used up; a full line stands exactly at it.")
    for note in bench.notes:
        print_line(f"note: {note}")
    if quick:
        print_line("QUICK: small sizes; figures of a quick run tell that it works, not how fast it is.")
    cores = os.cpu_count() or 1
    load = os.getloadavg()[0]
    if load > cores + 1:
        print_line(
            f"BUSY: a load of {load:.1f} on {cores} cores; wall clocks measure the neighbours too, rows `/cpu` do not."
        )
    print_line(f"Measured on {cores} cores, load {load:.1f}, Python {platform.python_version()}.")
    for store in bench.stores:
        print_line(f"  {store.durability}")


def _format_targets(row: Measurement) -> tuple[str, str]:
    from tests.benchmarks.rows import find_target

    target = find_target(row)
    if target is None:
        return "", ""
    comparison = "≥" if target.higher_is_better else "≤"
    unit = "x" if target.of_ratio else ""
    return f"{comparison} {_format_number(target.must)}{unit}", f"{comparison} {_format_number(target.goal)}{unit}"


def _draw_gauge(row: Measurement) -> str:
    """Draw a bar that is full when the result is exactly at its required target."""
    from tests.benchmarks.rows import find_target

    target = find_target(row)
    measured = target.measured(row) if target is not None else None
    if target is None or measured is None:
        return ""
    share = target.share(measured)
    if share > 1:
        return "█" * _GAUGE_WIDTH + "▶"
    filled = max(1, round(share * _GAUGE_WIDTH))
    return "█" * filled + "░" * (_GAUGE_WIDTH - filled)


def _verdict(row: Measurement) -> str:
    from tests.benchmarks.rows import find_target

    target = find_target(row)
    measured = target.measured(row) if target is not None else None
    return "" if target is None or measured is None else _VERDICT_LABELS[target.level_reached(measured)]


def _format_number(value: float | None) -> str:
    if value is None:
        return ""
    if value and abs(value) < 1:
        return f"{value:.3f}"
    # at least three significant digits
    return f"{value:,.2f}" if abs(value) < 100 else f"{value:,.0f}"
