"""`saanphaen replay`: simulate planning work on a real calendar, through the same services as the web pages."""

from __future__ import annotations

import datetime as dt
from collections.abc import Generator
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.output import ProgressCallback, print_as_json, print_line, print_table, progress
from saanphaen.workflows.core.files.layout import uploads_root

if TYPE_CHECKING:
    from saanphaen.workflows.simulation.replay import ReplayResult, StepLine


@click.command("replay", short_help="Simulate a past planning cycle, or a plan's whole life.")
@click.argument("year", type=click.Choice(["fy2570", "lifecycle"]))
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@click.option(
    "--database-url",
    default="sqlite://",
    help="An empty database in which to store the result. Default: run in memory.",
)
@click.pass_context
def command(ctx: click.Context, *, year: str, as_json: bool, database_url: str) -> None:
    """Simulate planning work with invented people.

    `fy2570` plays that year's plan revision for four northern provinces and their cluster. `lifecycle` takes one
    province through plan, action plan, budget, four quarters, a change and evaluation to the start of its next plan.

    For each step, the command prints the actor, the planned and actual dates, and the delay in working days. Dates
    without a documented source are marked `assumed`. It then verifies the audit log, and exits with status 1 if that
    fails. With --database-url, uploads are stored in the folder named by the environment variable SAANPHAEN_DATA_DIR.
    """
    from saanphaen.web.cli.context import read_environment
    from saanphaen.web.core.config.databases import create_sqlite_folder, is_persistent
    from saanphaen.workflows.simulation import lifecycle
    from saanphaen.workflows.simulation.replay import fy2570

    replay = lifecycle.replay if year == "lifecycle" else fy2570.replay
    create_sqlite_folder(database_url)
    files = uploads_root(read_environment().data_dir) if is_persistent(database_url) else None
    with progress(year.upper()) as report_progress:
        result = _run_with_progress(replay(database_url, files=files), report_progress)
    if as_json:
        print_as_json(result.as_json())
    else:
        _print_result(result)
    ctx.exit(0 if result.verified else 1)


def _run_with_progress(
    replay_steps: Generator[tuple[int, int, StepLine], None, ReplayResult], report_progress: ProgressCallback
) -> ReplayResult:
    while True:
        try:
            done, total, _line = next(replay_steps)
        except StopIteration as end:
            result: ReplayResult = end.value
            return result
        report_progress(done, total)


def _print_result(result: ReplayResult) -> None:
    headings = ("unit", "process", "step", "actor", "planned", "actual", "days late", "outcome", "assumed")
    rows = [
        (
            step.unit,
            step.process,
            step.name,
            step.actor,
            _format_due_date(step),
            _day(step.done),
            step.working_days_late or "",
            step.outcome or "",
            "assumed" if step.assumed else "",
        )
        for step in result.steps
    ]
    print_table("", headings, rows, right=("days late",))
    print_line("Runs: " + ", ".join(f"{unit} {state}" for unit, state in sorted(result.instances.items())))
    verdict = (
        "verified, every chain holds" if result.verified else "NOT VERIFIED: `saanphaen audit verify` names the line"
    )
    print_line(f"Audit: {result.entries} entries, {verdict}.")


def _format_due_date(step: StepLine) -> str:
    if step.due is None:
        return ""
    if step.due_original is None or step.due_original == step.due:
        return _day(step.due)
    return f"{_day(step.due)} (first {_day(step.due_original)})"


def _day(moment: dt.datetime) -> str:
    from saanphaen.web.core.text.formatting import bangkok_date

    return bangkok_date(moment).isoformat()
