"""`saanphaen scope`: show or change the area that the installation serves."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


@click.command("scope", short_help="Show or change the area the installation serves.")
@click.option(
    "--serves",
    metavar="UNIT",
    help="The new area: a province (TH-55), a cluster of provinces (NU2) or the nation (TH).",
)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@language_option
def command(*, serves: str | None, as_json: bool, language: str | None) -> None:
    """Show the area that the installation serves, or change it with --serves.

    A change does not affect open tasks. Auditors can see each change and the name of the operator who made it.
    """
    from saanphaen.web.cli.context import open_installation

    with use_language(language):
        try:
            new_scope = None if serves is None else read_scope(serves)
        except ValueError as error:
            raise click.BadParameter(str(error), param_hint="--serves") from error
        with open_installation() as engine:
            unit = apply_scope(engine, new_scope)
        if as_json:
            print_as_json({"serves": unit})
        else:
            print_line(describe_scope(unit))


def read_scope(text: str) -> str:
    """Return the code of the unit with this code or name. Raises `ValueError` if no installation can serve it."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.areas import find_area
    from saanphaen.workflows.core.places.geography import regions

    unit = find_area(text)
    if unit is None or unit in regions():
        raise ValueError(_("Expected the code or name of a province (TH-55), a cluster (NU2) or the nation (TH)."))
    return unit


def apply_scope(engine: ProcessEngine, unit: str | None) -> str:
    """Change the scope as the operator if a unit is given, and return the unit that is now served."""
    from saanphaen.engine import SYSTEM, Actor
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.workflows.organization.structure.installation_scope import served_unit_code, set_served_unit

    with engine.unit_of_work() as uow:
        if unit is not None:
            set_served_unit(uow.session, unit, actor=Actor(SYSTEM.id, operator_name()), now=uow.now)
        return served_unit_code(uow.session)


def describe_scope(unit: str) -> str:
    """Return a line of text that names the unit that the installation serves."""
    from flask_babel import gettext as _

    from saanphaen.web.core.text.areas import area_name

    return f"{_('Unit that this installation serves')}: {area_name(unit)} ({unit})"


def describe_separate_server() -> str:
    """Return what a province or cluster gives up if it has an installation of its own."""
    from flask_babel import gettext as _

    return str(
        _(
            "National review needs one shared installation. A national server cannot receive plans from the separate "
            "server of a province or cluster, so they are missing from its review, board and totals. Staff record the "
            "national decisions from paper, and a province and its cluster exchange sealed files by email."
        )
    )
