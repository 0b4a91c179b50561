"""The `saanphaen bench` command, which measures the product against baselines on this machine."""

from __future__ import annotations

import os
import platform
import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from types import FrameType
from typing import TYPE_CHECKING, Final

import click

from web.cli.output import say, say_json, steps, table

if TYPE_CHECKING:
    from web.benchmarks.rows import Row
    from web.benchmarks.runner import Bench, Wish

_CELLS: Final = 10
_WORDS: Final = {"goal": "✓ goal", "must": "✓ must", "short": "✗ short"}


@click.command("bench", short_help="Run benchmarks of speed, storage and memory.")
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
@click.option("--scenarios", is_flag=True, help="Include the benchmarks of whole features, in a source checkout.")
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
    """Run the named benchmarks, or all of them. docs/reference/performance.md explains the results.

    Each benchmark alternates between Saanphaen and a baseline (the `floor` column), which is usually the same work in
    plain SQL. Use their ratio to compare machines. Benchmarks use temporary databases and do not touch the
    installation's data.
    """
    from web.benchmarks.catalogue import MEASURES, SCENARIOS, has_scenarios
    from web.benchmarks.runner import STORES, Wish
    from web.benchmarks.served import NotServed
    from web.benchmarks.stores import NoServer

    needs_checkout = scenarios or not SCENARIOS.keys().isdisjoint(names)
    if needs_checkout and not has_scenarios():
        raise click.ClickException(_NO_SCENARIOS)
    available = MEASURES | SCENARIOS if needs_checkout else MEASURES
    if listed:
        _list(available, as_json=as_json)
        return
    unknown = [name for name in names if name not in available]
    if unknown:
        raise click.BadParameter(f"{', '.join(unknown)}: expected one of {', '.join(available)}", param_hint="NAME")
    options = Wish(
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
        say_json([row.as_json() for row in rows])
    else:
        _write(rows, bench, quick=quick)
    for title, text in bench.profiles:
        click.echo(f"--- {title}: functions by their own time\n{text}", err=as_json)
    if strict and any(_verdict(row) == _WORDS["short"] for row in rows):
        ctx.exit(1)


def _measure(options: Wish) -> tuple[list[Row], Bench]:
    from web.benchmarks.runner import Bench

    with _tidy_when_ended(), Bench(options) as bench:
        if not bench.stores:
            raise click.ClickException("Expected PostgreSQL on this machine or by --postgres URL, but there is none.")
        if bench.lacks_postgres:
            click.echo(_NO_POSTGRES, err=True)
        with steps(bench.steps) as report_progress:
            return list(bench.rows(report_progress)), bench


@contextmanager
def _tidy_when_ended() -> Iterator[None]:
    """Turn SIGTERM into `SystemExit`, so that temporary servers and databases are removed."""

    def exit_on_signal(number: int, _frame: FrameType | None) -> None:
        raise SystemExit(128 + number)

    previous_handler = signal.signal(signal.SIGTERM, exit_on_signal)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, previous_handler)


_NO_SCENARIOS: Final = "An installed package has no scenarios. Run `make bench` in a checkout of the source."
_NO_POSTGRES: Final = (
    "*** NO POSTGRESQL on this machine: its rows are left out. Install the server, or name one by --postgres URL. ***"
)


def _list(benchmarks: dict[str, str], *, as_json: bool) -> None:
    if as_json:
        say_json([{"name": name, "measures": description} for name, description in benchmarks.items()])
    else:
        table("", ("name", "measures"), benchmarks.items())


def _write(rows: Sequence[Row], bench: Bench, *, quick: bool) -> None:
    headings = ("name", "store", "value", "unit", "floor", "ratio", "of the bar", "must", "goal", "reached")
    table_rows = [
        (
            row.name,
            row.store,
            _number(row.value),
            row.unit,
            _number(row.floor),
            "" if row.ratio is None else f"{_number(row.ratio)}x",
            _drawing(row),
            *_bars(row),
            _verdict(row),
        )
        for row in rows
    ]
    table("", headings, table_rows, right=("value", "floor", "ratio", "must", "goal"))
    say("floor: the same rows by bare SQL, equally durable, in the same run; ratio: value to floor.")
    say("of the bar: how much of what must be reached is used up; a full line stands exactly at it.")
    for note in bench.notes:
        say(f"note: {note}")
    if quick:
        say("QUICK: small sizes; figures of a quick run tell that it works, not how fast it is.")
    cores = os.cpu_count() or 1
    load = os.getloadavg()[0]
    if load > cores + 1:
        say(f"BUSY: a load of {load:.1f} on {cores} cores; wall clocks measure the neighbours too, rows `/cpu` do not.")
    say(f"Measured on {cores} cores, load {load:.1f}, Python {platform.python_version()}.")
    for store in bench.stores:
        say(f"  {store.durability}")


def _bars(row: Row) -> tuple[str, str]:
    from web.benchmarks.rows import bar_of

    target = bar_of(row)
    if target is None:
        return "", ""
    comparison = "≥" if target.higher_is_better else "≤"
    unit = "x" if target.of_ratio else ""
    return f"{comparison} {_number(target.must)}{unit}", f"{comparison} {_number(target.goal)}{unit}"


def _drawing(row: Row) -> str:
    """Draw a bar that is full when the result is exactly at its required target."""
    from web.benchmarks.rows import bar_of

    target = bar_of(row)
    measured = target.measured(row) if target is not None else None
    if target is None or measured is None:
        return ""
    share = target.share(measured)
    if share > 1:
        return "█" * _CELLS + "▶"
    filled = max(1, round(share * _CELLS))
    return "█" * filled + "░" * (_CELLS - filled)


def _verdict(row: Row) -> str:
    from web.benchmarks.rows import bar_of

    target = bar_of(row)
    measured = target.measured(row) if target is not None else None
    return "" if target is None or measured is None else _WORDS[target.reached(measured)]


def _number(value: float | None) -> str:
    if value is None:
        return ""
    if value and abs(value) < 1:
        return f"{value:.3f}"
    # at least three significant digits
    return f"{value:,.2f}" if abs(value) < 100 else f"{value:,.0f}"  # noqa: PLR2004
