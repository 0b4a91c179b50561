"""`saanphaen start`: start a case, which is an instance of a process that is not about a plan."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from web.cli.output import print_line
from web.cli.processes.feel_values import read_variables

if TYPE_CHECKING:
    from engine import UnitOfWork
    from workflows.organization.custom_cases import NewCase


@click.command("start", short_help="Start a case of a custom process.")
@click.argument("process")
@click.option("--subject", required=True, help="The title of the case, shown on all its tasks.")
@click.option("--unit", default="TH", help="The province, cluster or region whose staff get the tasks, such as TH-52.")
@click.option("--office", default="", help="The code of the responsible office, if the roles in the process need one.")
@click.option(
    "--variables",
    metavar="FILE.json",
    callback=read_variables,
    help="A file with the variables as a JSON object, or `-` for standard input.",
)
@click.option(
    "--once", metavar="KEY", help="An idempotency key. Repeating the command with the same key starts no second case."
)
def command(*, process: str, subject: str, unit: str, office: str, variables: dict[str, Any], once: str | None) -> None:
    """Start the newest version of the process with the id PROCESS, and print the status of the new case."""
    from web.cli.context import open_installation
    from workflows.organization.custom_cases import MAX_SUBJECT_LENGTH, NewCase, start_case

    if not 0 < len(subject.strip()) <= MAX_SUBJECT_LENGTH:
        raise click.BadParameter(
            f"Expected 1 to {MAX_SUBJECT_LENGTH} characters, but got {len(subject.strip())}.", param_hint="--subject"
        )
    case = NewCase(process, subject, unit, office)
    with open_installation() as engine:
        with engine.unit_of_work() as uow:
            _validate_case(uow, case)
            instance = start_case(uow, case, idempotency_key=once, values=variables)
        instance = engine.instance(instance.id)
        print_line(f"run {instance.id} of {instance.process_id} version {instance.version}: {instance.state}")
        for incident in engine.incidents(instance_id=instance.id):
            print_line(f"stuck at {incident.element_id}: {incident.message}")


def _validate_case(uow: UnitOfWork, case: NewCase) -> None:
    """Reject a process, unit or office that the web interface would not offer to an administrator."""
    from workflows.organization.assignees import UNIT_VARIABLE, unit_kinds_of
    from workflows.organization.custom_cases import areas_for, offices_for
    from workflows.organization.roles import ADMIN

    process = uow.deployments.process(uow.deployments.latest(case.process_id).id)
    areas = areas_for(process, [ADMIN])
    if not areas:
        raise click.ClickException(
            f"Expected a process that people start, but {process.id} begins by an event, or works on plans."
        )
    if case.unit not in areas:
        kind = unit_kinds_of(process)[UNIT_VARIABLE]
        raise click.BadParameter(
            f"Expected a {kind} such as {areas[0]}, but got {case.unit!r}: the roles of {process.id} are at a {kind}."
            if kind
            else f"Expected no unit, but got {case.unit!r}: no role of {process.id} is at the unit of its instance. "
            "Leave --unit out.",
            param_hint="--unit",
        )
    offices = offices_for(uow.session, process, [ADMIN], case.unit)
    if offices is None and case.office:
        raise click.BadParameter(f"Expected none, but got {case.office!r}: no role asks for it.", param_hint="--office")
    if offices is not None and case.office not in {office.code for office in offices}:
        available = (
            ", ".join(f"{office.code} ({office.name_th})" for office in offices)
            or "its offices, of which there are none yet"
        )
        raise click.BadParameter(f"Expected one of {available}, but got {case.office!r}.", param_hint="--office")
