"""`saanphaen decide`: evaluate a decision in a DMN file, and show which rules matched."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click

from saanphaen.web.cli.processes.feel_values import (
    print_value,
    read_moment,
    read_variables,
    warn,
    working_day_functions,
)

if TYPE_CHECKING:
    from saanphaen.engine import Outcome, Problem, TableRecord

_EXIT_UNREADABLE: Final = 2
_MAX_FILES: Final = 200


@click.command("decide", short_help="Evaluate a decision in a DMN file.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.argument("decision")
@click.option(
    "--input",
    "inputs",
    callback=read_variables,
    help="A file with the input data as a JSON object, or `-` for standard input.",
)
@click.option(
    "--now", callback=read_moment, help="The value of now(), in ISO 8601 with a UTC offset. Default: the current time."
)
@click.option("--json", "as_json_", is_flag=True, help="Print a JSON object with value, tables, failures and problems.")
@click.pass_context
def command(
    ctx: click.Context, *, file: Path, decision: str, inputs: dict[str, Any], now: dt.datetime, as_json_: bool
) -> None:
    """Evaluate DECISION in the DMN file FILE and print its value as JSON.

    DECISION is the id or name of a decision or decision service. Input strings are converted to dates, times and
    durations where the model declares those types. Imported files must be in the same folder as FILE.

    The exit status is 1 if the model has an error or the evaluation fails; the cause goes to standard error. It is 2 if
    FILE is not a DMN file or does not contain DECISION.
    """
    from saanphaen.engine import UNREADABLE_TEXTS, FeelError, Limits, decide, needed_with, read_decisions
    from saanphaen.workflows.core.calendar import BANGKOK

    limits = Limits()
    folder_files = _read_dmn_folder(file, limits.max_bytes)
    decisions = read_decisions(needed_with(file.name, folder_files, limits), limits)
    errors = [problem for problem in decisions.problems if problem.severity == "error"]
    model = decisions.files.get(file.name)
    if model is None or any(problem.rule not in UNREADABLE_TEXTS for problem in errors):
        _print_outcome(None, decisions.problems, as_json_=as_json_)
        ctx.exit(_EXIT_UNREADABLE if model is None else 1)
    element = model.decidable(decision)
    if element is None:
        available = ", ".join(model.decidable_names()) or "none at all"
        raise click.UsageError(f"Expected a decision or decision service {decision!r}, but {file} has {available}.")
    try:
        with working_day_functions() as functions:
            outcome = decide(element, decisions.files.values(), inputs, now=now, zone=BANGKOK, functions=functions)
    except FeelError as error:
        raise click.ClickException(f"Expected a decision within the limits, but {decision!r}: {error}") from error
    _print_outcome(outcome, decisions.problems, as_json_=as_json_)
    ctx.exit(1 if outcome.failures else 0)


def _read_dmn_folder(file: Path, max_bytes: int) -> dict[str, bytes]:
    """Read `file` and then the other DMN files in its folder.

    An oversized file is read to one byte past the limit, so that validation rejects it.
    """
    paths = [file, *sorted(path for path in file.parent.glob("*.dmn") if path.name != file.name and path.is_file())]
    contents = {}
    for path in paths[:_MAX_FILES]:
        with path.open("rb") as stream:
            contents[path.name] = stream.read(max_bytes + 1)
    return contents


def _print_outcome(outcome: Outcome | None, problems: tuple[Problem, ...], *, as_json_: bool) -> None:
    from saanphaen.engine import as_json
    from saanphaen.web.cli.processes.validation_problems import format_problem

    failures = () if outcome is None else outcome.failures
    if not as_json_:
        for problem in problems:
            warn(format_problem(problem))
        for failure in failures:
            warn(f"{failure.element_id}: {failure.code}: {failure.message}")
        if outcome is not None:
            print_value(as_json(outcome.value))
        return
    print_value(
        {
            "value": None if outcome is None else as_json(outcome.value),
            "tables": [] if outcome is None else [_table_as_json(table) for table in outcome.tables],
            "failures": [
                {"element_id": failure.element_id, "code": failure.code, "message": failure.message}
                for failure in failures
            ],
            "problems": [format_problem(problem) for problem in problems],
        }
    )


def _table_as_json(table: TableRecord) -> Mapping[str, object]:
    from saanphaen.engine import as_json

    return {
        "element_id": table.element_id,
        "name": table.name,
        "hit_policy": str(table.hit_policy),
        "inputs": [{"expression": label, "value": as_json(value)} for label, value in table.inputs],
        "matched": [
            {
                "rule": rule.rule,
                "id": rule.id,
                "outputs": as_json(dict(rule.outputs)),
                "annotations": list(rule.annotations),
            }
            for rule in table.matched
        ],
        "result": as_json(table.result),
    }
