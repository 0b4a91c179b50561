"""`saanphaen validate`: report the problems that would prevent a deployment, as far as they need no database.

The engine calls its validation the "gate". A bundle is a set of diagrams, forms and decisions deployed together.
"""

from __future__ import annotations

import stat
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import IntEnum
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click

from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, GateResult, Limits, Problem

_STANDARD_INPUT: Final = "-"
_JSON_FIELDS: Final = ("file", "element_id", "line", "severity", "rule", "clause", "message", "remedy", "facts")
_NO_PROCESS_RULE: Final = "no_process_file"


class ValidationExitStatus(IntEnum):
    """The result of validating a file. The value is the command's exit status."""

    DEPLOYABLE = 0
    REFUSED = 1
    UNREADABLE = 2


@dataclass(slots=True)
class _InputFiles:
    """The contents of the input files by name, and a problem for each file that cannot be opened."""

    contents: dict[str, bytes] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)


def _list_rules(ctx: click.Context, _option: click.Parameter, is_requested: bool) -> None:  # noqa: FBT001
    if not is_requested:
        return
    from saanphaen.engine import GATE_RULES

    for rule in GATE_RULES.values():
        clause = f" (BPMN {rule.clause})" if rule.clause else ""
        warning_note = f", but warning {rule.only_warns}" if rule.only_warns else ""
        print_line(f"{rule.code}: {rule.severity.value}{warning_note}{clause}: {rule.message} · {rule.remedy}")
    ctx.exit()


@click.command("validate", short_help="Check diagrams without deploying them.")
@click.argument("files", nargs=-1, required=True)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@click.option(
    "--together", is_flag=True, help="Check FILES as one bundle, as `deploy` does. Ids must be unique across the files."
)
@click.option(
    "--product", is_flag=True, help="Treat violations of the application's rules as errors, as `deploy` does."
)
@click.option(
    "--rules",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_list_rules,
    help="List the engine's validation rules.",
)
@click.pass_context
def command(ctx: click.Context, *, files: tuple[str, ...], as_json: bool, together: bool, product: bool) -> None:
    """Check BPMN diagrams, forms and DMN decisions. Use `-` to read standard input.

    Each file is checked separately, together with the processes, forms and decisions in FILES that it refers to. The
    application has rules about roles, forms and handlers in addition to the engine's rules; these produce only warnings
    unless you pass --product. Nothing is stored, and no database is needed. `deploy` also searches for paths that get
    stuck, and compares each process with the version in force.

    Each problem is printed on one line as `file:element: rule: what is wrong · remedy`. Warnings have `warning:` before
    the rule. The exit status is 0 if all files can be deployed (even with warnings), 1 if a file has errors, and 2 if a
    file is not readable BPMN XML.
    """
    from saanphaen.engine import Limits, Severity
    from saanphaen.web.cli.processes.validation_problems import write_problems
    from saanphaen.workflows.processes.deploy_rules.validation import NOT_APPROVED

    limits = Limits(max_problems=1_000_000)
    inputs = _read_inputs(dict.fromkeys(files), limits.max_bytes)
    result = _run_engine_rules(inputs.contents, limits, together=together)
    application_problems = list(_run_application_rules(result.definitions, inputs.contents))
    if not product:
        application_problems = [replace(problem, severity=Severity.WARNING) for problem in application_problems]
    file_order = {name: index for index, name in enumerate(files)}
    repeated = {problem.summary for problem in application_problems}
    engine_problems = [problem for problem in result.problems if inputs.contents and problem.summary not in repeated]
    problems = [*inputs.problems, *engine_problems, *application_problems]
    if product:
        problems = [
            replace(problem, severity=Severity.ERROR) if problem.rule in NOT_APPROVED else problem
            for problem in problems
        ]
    problems.sort(key=lambda problem: file_order.get(problem.file, -1))
    verdicts = {name: _verdict(name, result, problems, inputs) for name in dict.fromkeys(files)}
    worst = max(*verdicts.values(), _verdict_of_the_bundle(problems))
    if as_json:
        print_as_json(_as_json(verdicts, worst, problems))
    else:
        write_problems(problems)
    ctx.exit(int(worst))


def _read_inputs(names: Iterable[str], max_bytes: int) -> _InputFiles:
    """Read each file up to just past the size limit. An unreadable file becomes a problem instead of an exception."""
    inputs = _InputFiles()
    for name in names:
        try:
            inputs.contents[name] = _read_limited(name, max_bytes + 1)
        except (OSError, ValueError) as error:
            inputs.problems.append(_cannot_be_opened(name, error))
    return inputs


def _read_limited(name: str, max_bytes: int) -> bytes:
    if name == _STANDARD_INPUT:
        return sys.stdin.buffer.read(max_bytes)
    path = Path(name)
    mode = path.stat().st_mode
    if stat.S_ISDIR(mode):
        raise IsADirectoryError("it is a folder")
    if not stat.S_ISREG(mode):
        raise OSError("it is a device or pipe, not a file")
    with path.open("rb") as file:
        return file.read(max_bytes)


def _cannot_be_opened(name: str, error: OSError | ValueError) -> Problem:
    from saanphaen.engine import GATE_RULES

    reason = getattr(error, "strerror", None) or str(error)
    return GATE_RULES["file_missing"].problem(file=name, reason=reason)


def _run_engine_rules(contents: Mapping[str, bytes], limits: Limits, *, together: bool) -> GateResult:
    from saanphaen.engine import GateResult, validate, validate_each

    results = {} if together else validate_each(contents, limits=limits)
    if not any(result.definitions or result.unreadable or result.decisions.files for result in results.values()):
        return validate(contents, limits=limits)  # also reports when there is nothing to deploy
    return GateResult(
        definitions=tuple(definitions for result in results.values() for definitions in result.definitions),
        problems=tuple(problem for result in results.values() for problem in result.problems),
        not_bpmn=frozenset(name for result in results.values() for name in result.not_bpmn),
    )


def _run_application_rules(definitions: Sequence[Definitions], contents: Mapping[str, bytes]) -> Iterator[Problem]:
    """Apply the application's rules.

    The application's decision tables are recognised by file name, and are checked even without their process.
    """
    from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS, contracts_of
    from saanphaen.workflows.processes.deploy_rules.declarations import declared_rules
    from saanphaen.workflows.processes.deploy_rules.table_contracts import contract_problems

    keys = {f"{key}.dmn": key for key in CONTRACTS}
    paths = {Path(path).name: path for path in contents if Path(path).name in keys}
    resources = {**contents, **{name: contents[path] for name, path in paths.items()}}
    rules = declared_rules()
    problems = [problem for file in definitions for rule in rules for problem in rule(file, resources)]
    checked = contracts_of(*(process.id for file in definitions for process in file.processes))
    for name in paths:
        if keys[name] not in checked:
            problems += contract_problems(keys[name], resources[name])
    return (replace(problem, file=paths.get(problem.file, problem.file)) for problem in problems)


def _verdict(name: str, result: GateResult, problems: Iterable[Problem], inputs: _InputFiles) -> ValidationExitStatus:
    if name not in inputs.contents or name in result.not_bpmn:
        return ValidationExitStatus.UNREADABLE
    return (
        ValidationExitStatus.REFUSED
        if any(_is_error(problem) and problem.file == name for problem in problems)
        else ValidationExitStatus.DEPLOYABLE
    )


def _verdict_of_the_bundle(problems: Iterable[Problem]) -> ValidationExitStatus:
    if any(problem.rule == _NO_PROCESS_RULE for problem in problems):
        return ValidationExitStatus.UNREADABLE
    return ValidationExitStatus.REFUSED if any(map(_is_error, problems)) else ValidationExitStatus.DEPLOYABLE


def _is_error(problem: Problem) -> bool:
    return problem.severity == "error"


def _as_json(
    verdicts: Mapping[str, ValidationExitStatus], worst: ValidationExitStatus, problems: Sequence[Problem]
) -> dict[str, Any]:
    return {
        "status": worst.name.lower(),
        "files": [{"file": name, "status": verdict.name.lower()} for name, verdict in verdicts.items()],
        "problems": [
            {"element": fields["element_id"], **{key: fields[key] for key in _JSON_FIELDS}}
            for fields in map(asdict, problems)
        ],
    }
