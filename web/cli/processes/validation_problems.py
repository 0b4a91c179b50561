"""Prints the problems that deployment validation found, one per line."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from saanphaen.web.cli.output import print_line

if TYPE_CHECKING:
    from saanphaen.engine import Problem

_NOWHERE: Final = "-"


def write_problems(problems: Iterable[Problem]) -> None:
    """Print each problem as `file:element: rule: message · remedy`. Warnings have `warning:` before the rule."""
    for problem in problems:
        print_line(format_problem(problem))


def format_problem(problem: Problem) -> str:
    """Format a problem as one line, even if names or IDs contain line breaks."""
    kind = "" if problem.severity == "error" else f"{problem.severity}: "
    place = f"{problem.file or _NOWHERE}:{problem.element_id or _line(problem)}"
    return " ".join(f"{place}: {kind}{problem.rule}: {problem.message} · {problem.remedy}".split())


def _line(problem: Problem) -> str:
    return _NOWHERE if problem.line is None else f"line-{problem.line}"
