"""Prints the figures of a deadline day."""

from __future__ import annotations

import statistics

from rich.console import Console
from rich.table import Table

from tests.scale.deadline_day.day import DayReport

_HEADINGS = (
    "elapsed",
    "CPU",
    "slowest request",
    "page median",
    "page p95",
    "plan lock",
    "process lock",
    "wait for a lock",
)


def print_report(report: DayReport, console: Console) -> None:
    """Print the stages as a table, and the figures of the whole day below it."""
    table = Table(title=f"Deadline day: {report.units} units with {report.projects} projects; {report.shape}; seconds")
    table.add_column("stage")
    for heading in _HEADINGS:
        table.add_column(heading, justify="right")
    for stage in report.stages:
        cpu = sum(seconds for part, seconds in stage.cpu.items() if part != "driver")
        times = (stage.slowest_request, stage.page_median, stage.page_p95)
        times += (stage.longest_plan_lock, stage.longest_process_lock, stage.longest_wait)
        table.add_row(stage.name, f"{stage.elapsed:.0f}", f"{cpu:.0f}", *(f"{seconds:.2f}" for seconds in times))
    console.print(table)
    parts = report.cpu_for_each_plan
    by_part = ", ".join(f"{part} {seconds:.1f}" for part, seconds in parts.items())
    console.print(f"CPU seconds for each plan: {sum(parts.values()):.1f} ({by_part})")
    printed = "" if report.printed_after is None else f", all printed {report.printed_after:.0f}"
    console.print(
        f"Seconds after the first submission: half signed {statistics.median(report.signed_after):.1f}, "
        f"all signed {max(report.signed_after):.1f}{printed}"
    )
    console.print("Peak memory in MB: " + ", ".join(f"{part} {size}" for part, size in report.peak_megabytes.items()))
    if report.killed_after_plans is not None:
        console.print(
            f"The workers were killed when {report.killed_after_plans} plans had the policy committee's decision."
        )
    console.print(f"{report.requests} requests, {len(report.faults)} faults")
