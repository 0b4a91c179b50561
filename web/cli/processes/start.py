"""`saanphaen start`: start a case, which is an instance of a process that is not about a plan."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from saanphaen.web.cli.output import print_line
from saanphaen.web.cli.processes.feel_values import read_variables

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.organization.custom_cases import NewCase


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
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.organization.custom_cases import NewCase, start_case
    from saanphaen.workflows.organization.errors import SubjectRefused, UnitNotSuitable

    case = NewCase(process, subject, unit, office)
    with open_installation() as engine:
        try:
            with engine.unit_of_work() as uow:
                _check_options(uow, case)
                instance = start_case(uow, case, idempotency_key=once, values=variables)
        except (SubjectRefused, UnitNotSuitable) as error:
            raise click.BadParameter(error.message, param_hint=f"--{error.facts['field']}") from error
        instance = engine.instance(instance.id)
        print_line(f"run {instance.id} of {instance.process_id} version {instance.version}: {instance.state}")
        for incident in engine.incidents(instance_id=instance.id):
            print_line(f"stuck at {incident.element_id}: {incident.message}")


def _check_options(uow: UnitOfWork, case: NewCase) -> None:
    """Refuse a process that people do not start, an option that it does not use, and a missing office."""
    from saanphaen.workflows.core.places.geography import NATION
    from saanphaen.workflows.organization.assignees import UNIT_VARIABLE, is_standalone, unit_kinds_of
    from saanphaen.workflows.organization.custom_cases import offices_for
    from saanphaen.workflows.organization.roles import ADMIN

    process = uow.deployments.process(uow.deployments.latest(case.process_id).id)
    if not is_standalone(process):
        raise click.ClickException(
            f"Expected a process that people start, but {process.id} begins by an event, or works on plans."
        )
    if unit_kinds_of(process)[UNIT_VARIABLE] is None and case.unit != NATION:
        raise click.BadParameter(
            f"Expected no unit, but got {case.unit!r}: no role of {process.id} is at the unit of its instance. "
            "Leave --unit out.",
            param_hint="--unit",
        )
    offices = offices_for(uow.session, process, [ADMIN], case.unit)
    if offices is None and case.office:
        raise click.BadParameter(f"Expected none, but got {case.office!r}: no role asks for it.", param_hint="--office")
    if offices is not None and not case.office:
        available = ", ".join(f"{office.code} ({office.name_th})" for office in offices)
        raise click.BadParameter(
            f"Expected one of {available or 'its offices, of which there are none yet'}, but got none.",
            param_hint="--office",
        )
