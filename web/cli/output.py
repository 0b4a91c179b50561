"""Output helpers for commands. Results go to standard output, and progress goes to standard error."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

import click

if TYPE_CHECKING:
    from decimal import Decimal

    from rich.console import Console

_PIPED_WIDTH: Final = 240  # so that tables are not wrapped when another program reads them

ProgressCallback = Callable[[int, int], None]
"""Receives the amount of work that is done and the total amount."""


def print_line(text: str = "") -> None:
    """Print a line to standard output."""
    click.echo(text)


def print_as_json(content: Mapping[str, object] | Sequence[object]) -> None:
    """Print a result as indented JSON."""
    click.echo(json.dumps(content, ensure_ascii=False, indent=2))


def to_json_number(value: Decimal) -> int | float:
    """Convert a value to a JSON number, which preserves 15 significant digits."""
    return int(value) if value == int(value) else float(value)


def print_table(
    title: str, headings: Sequence[str], rows: Iterable[Sequence[object]], *, right: Sequence[str] = ()
) -> None:
    """Print a table. The columns named in `right` are right-aligned, for numbers."""
    from rich import box
    from rich.table import Table
    from rich.text import Text

    from saanphaen.workflows.core.numbers import without_exponent

    rich_table = Table(title=title or None, title_justify="left", box=box.SIMPLE_HEAD, pad_edge=False)
    for heading in headings:
        rich_table.add_column(heading, justify="right" if heading in right else "left", overflow="fold")
    for row in rows:
        rich_table.add_row(*(Text(str(without_exponent(cell))) for cell in row))
    _console(sys.stdout).print(rich_table)


@contextmanager
def progress(description: str, *, in_pipe: bool = False) -> Iterator[ProgressCallback]:
    """Show a progress bar on standard error.

    Without a terminal, nothing is shown unless `in_pipe` is set, which prints a line for every 10%.
    """
    if in_pipe and not sys.stderr.isatty():
        tenths: set[int] = set()

        def report(done: int, total: int) -> None:
            if (tenth := 10 * done // total) not in tenths:
                tenths.add(tenth)
                click.echo(f"{description}: {10 * tenth} %", err=True)

        yield report
        return
    from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeElapsedColumn

    columns = (TextColumn("{task.description}"), BarColumn(), MofNCompleteColumn(), TimeElapsedColumn())
    with Progress(*columns, console=_console(sys.stderr), disable=not sys.stderr.isatty()) as display:
        task = display.add_task(description, total=None)
        yield lambda done, total: display.update(task, completed=done, total=total)


@contextmanager
def step_progress(total: int) -> Iterator[Callable[[str], None]]:
    """Show progress through `total` steps on standard error. Call the yielded function as each step begins."""
    from rich.progress import BarColumn, MofNCompleteColumn, Progress, SpinnerColumn, TextColumn, TimeElapsedColumn

    columns = (
        SpinnerColumn(),
        BarColumn(),
        MofNCompleteColumn(),
        TimeElapsedColumn(),
        TextColumn("{task.description}"),
    )
    with Progress(*columns, console=_console(sys.stderr), disable=not sys.stderr.isatty()) as display:
        task = display.add_task("", total=total, completed=-1)

        def begin(description: str) -> None:
            display.update(task, advance=1, description=description)

        yield begin
        display.update(task, completed=total)


@contextmanager
def stage_progress() -> Iterator[Callable[[str, int, int], None]]:
    """Show one progress bar for each stage of a job on standard error.

    The yielded function takes the stage's description, the amount done and the total, which is 0 if unknown.
    """
    from rich.progress import BarColumn, Progress, TaskID, TaskProgressColumn, TextColumn, TimeElapsedColumn

    columns = (TextColumn("{task.description}"), BarColumn(), TaskProgressColumn(), TimeElapsedColumn())
    with Progress(*columns, console=_console(sys.stderr), disable=not sys.stderr.isatty()) as display:
        task_ids: dict[str, TaskID] = {}

        def report_stage(words: str, done: int, total: int) -> None:
            if words not in task_ids:
                task_ids[words] = display.add_task(words, total=None)
            display.update(task_ids[words], completed=done, total=total or None)

        yield report_stage


def _console(stream: object) -> Console:
    from rich.console import Console

    is_terminal = bool(getattr(stream, "isatty", bool)())
    return Console(
        file=stream,  # type: ignore[arg-type]  # the streams of sys
        width=None if is_terminal else _PIPED_WIDTH,
        highlight=False,
        soft_wrap=False,
        legacy_windows=False,
    )
