"""`saanphaen analytics`: the time that each step of a process takes, and event logs for process-mining tools."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from saanphaen.web.cli.output import print_as_json, print_line, print_table

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.deadlines.analytics import Selection, Spread, StepStats


@click.group("analytics")
def command() -> None:
    """Measure where time goes in a process."""


def _filter_options(function: Callable[..., None]) -> Callable[..., None]:
    for option in (
        click.option("--unit", default="", metavar="CODE", help="Use only this province or cluster, such as TH-52."),
        click.option("--region", default="", metavar="CODE", help="Use only this region, such as NORTH."),
        click.option("--cycle", default="", metavar="CODE", help="Use only this planning cycle, such as FY2571-NEW."),
        click.option("--version", type=int, help="Use only this version of the process."),
    ):
        function = option(function)
    return function


@command.command()
@click.argument("process")
@_filter_options
@click.option("--json", "as_json", is_flag=True, help="Print the rows as a JSON list.")
def steps(*, process: str, as_json: bool, **filters: Any) -> None:
    """Show how long each step of PROCESS takes, slowest task first.

    PROCESS is a process ID, such as provincial-plan. Times are in working days, and the steps of called processes are
    included. Open and timed-out steps count as unfinished. Cancelled steps and paper steps are counted separately.
    """
    from saanphaen.workflows.deadlines.analytics import step_report
    from saanphaen.workflows.organization.translations.custom import current_catalogue

    with _open_history(process, **filters) as (read, selection):
        report = step_report(read, selection)
        names = current_catalogue(read.session)
    if as_json:
        print_as_json([_json_row(step) for step in report.steps])
    elif not report.steps:
        print_line(
            f"No steps of {process} have run" + (" that match these filters." if any(filters.values()) else " yet.")
        )
    else:
        numeric_columns = ("Count", "Median", "P90", "Waiting", "Working")
        rows = (_table_row(step, names.find(step.name) or step.name, process) for step in report.steps)
        print_table(
            f"{process}, in working days", ("Step", "Kind", *numeric_columns, "Notes"), rows, right=numeric_columns
        )
        print_line("Waiting and working times are medians. ≥ marks a lower bound, because steps are unfinished.")


@command.command()
@click.argument("process")
@click.argument("file", type=click.Path(dir_okay=False, allow_dash=True, path_type=Path))
@click.option(
    "--format",
    "file_format",
    type=click.Choice(["xes", "csv"], case_sensitive=False),
    help="The format of the log. Default: the extension of FILE.",
)
@_filter_options
def export(*, process: str, file: Path, file_format: str | None, **filters: Any) -> None:
    """Write the event log of PROCESS to FILE.

    The log is for process-mining tools and names no person. Use - as FILE to write to standard output.
    """
    from saanphaen.workflows.deadlines.analytics import event_log

    file_format = file_format or file.suffix.lower().removeprefix(".")
    if file_format not in ("xes", "csv"):
        raise click.UsageError("Give --format xes or --format csv, or a FILE that ends in .xes or .csv.")
    with _open_history(process, **filters) as (read, selection):
        chunks = event_log(read, selection, file_format)
        with click.open_file(file, "wb") as output:
            output.writelines(chunk.encode() for chunk in chunks)
    if str(file) != "-":
        print_line(f"Wrote the event log of {process} to {file}.")


@contextmanager
def _open_history(
    process: str, *, version: int | None, cycle: str, region: str, unit: str
) -> Iterator[tuple[UnitOfWork, Selection]]:
    """Update the analytics, then yield a read transaction and a selection that may see all plans."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.deadlines.analytics import Selection, refresh
    from saanphaen.workflows.plans.access.visibility import NATION, Visibility

    with open_installation() as engine:
        refresh(engine)
        with engine.reading() as read:
            yield read, Selection(process, Visibility(NATION), version, cycle, region.upper(), unit.upper())


def _json_row(step: StepStats) -> dict[str, object]:
    counts = ("completed", "open", "timed_out", "cancelled", "paper", "returns", "rework", "rework_days")
    return {
        **{name: getattr(step, name) for name in ("process_id", "element_id", "name", "kind")},
        **_json_spread(step.total),
        **{name: getattr(step, name) for name in counts},
        "waiting": _json_spread(step.waiting),
        "working": _json_spread(step.working),
    }


def _json_spread(spread: Spread) -> dict[str, object]:
    return {
        "count": spread.count,
        "median_days": spread.median,
        "p90_days": spread.p90,
        "median_at_least": spread.median_at_least,
        "p90_at_least": spread.p90_at_least,
    }


def _table_row(step: StepStats, title: str, process: str) -> tuple[object, ...]:
    notes = ("open", "timed_out", "cancelled", "paper", "returns", "rework")
    key = step.element_id if step.process_id == process else f"{step.process_id}: {step.element_id}"
    return (
        key if title == step.element_id else f"{title} ({key})",
        step.kind,
        step.total.count,
        _format_days(step.total.median, at_least=step.total.median_at_least),
        _format_days(step.total.p90, at_least=step.total.p90_at_least),
        *(_format_days(spread.median, at_least=spread.median_at_least) for spread in (step.waiting, step.working)),
        ", ".join(f"{name.replace('_', ' ')}: {getattr(step, name)}" for name in notes if getattr(step, name)),
    )


def _format_days(days: float | None, *, at_least: bool) -> str:
    if days is None:
        return "-"
    return f"≥{days}" if at_least else str(days)
