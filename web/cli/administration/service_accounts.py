"""`saanphaen service-accounts`: the accounts with which other systems use the HTTP API."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Any

import click

from saanphaen.web.cli.output import print_as_json, print_line, print_table

if TYPE_CHECKING:
    from saanphaen.workflows.administration.service_accounts.models import ServiceAccount

_json_option = click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")


@click.group("service-accounts")
def command() -> None:
    """Manage the accounts of the HTTP API.

    These commands need no second person. The audit pages name the system account that ran them.
    """


@command.command()
@click.argument("name")
@click.option("--unit", required=True, help="The unit that the account sees, with those below it: TH, TH-52, ...")
@click.option(
    "--scopes",
    required=True,
    help="Comma-separated: read, start, jobs, messages, tasks, operate, deploy, plans, submit.",
)
@click.option("--responsible", default="", help="The person to contact. The default is your system account.")
@click.option("--days", type=click.IntRange(1, 730), default=365, show_default=True, help="Days until it expires.")
@click.option("--processes", default="", help="Allow only these process IDs (comma-separated).")
@click.option("--job-types", default="", help="Allow only these job types (comma-separated).")
@click.option("--messages", default="", help="Allow only these messages and signals (comma-separated).")
@_json_option
def add(*, name: str, unit: str, responsible: str, days: int, as_json: bool, **lists: str) -> None:
    """Create an account and print its token once."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.workflows.administration.service_accounts.commands import (
        AddServiceAccount,
        add_as_operator,
        split_names,
    )
    from saanphaen.workflows.core.calendar import day_of
    from saanphaen.workflows.core.places.geography import NATION

    with open_installation() as engine, engine.unit_of_work() as uow:
        new_account = AddServiceAccount(
            name=name.strip(),
            unit=unit.strip(),
            responsible=responsible.strip() or operator_name(),
            last_day=day_of(uow.now) + dt.timedelta(days=days),
            **{field: split_names(names) for field, names in lists.items()},
        )
        account, token = add_as_operator(uow, new_account, operator=operator_name())
        description = _describe_account(account, uow.now)
    if as_json:
        print_as_json({"token": token, **description})
    else:
        print_line(
            f"Created {new_account.name}, valid through {new_account.last_day}."
            " Store its token now; it is not shown again."
        )
        print_line(token)
    if "deploy" in new_account.scopes and new_account.unit != NATION:
        click.echo("This account cannot deploy: all units share the processes, so that needs --unit TH.", err=True)
    settings = read_settings()
    if not (settings.api or settings.demo):
        click.echo("The server answers API requests only if it runs with SAANPHAEN_API=1.", err=True)


@command.command("list")
@_json_option
def list_all(*, as_json: bool) -> None:
    """List all accounts, newest first."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.workflows.administration.service_accounts.queries import list_accounts

    accounts: list[dict[str, Any]] = []
    with open_installation() as engine, engine.reading() as read:
        while page := list_accounts(read.session, limit=500, before=accounts[-1]["id"] if accounts else None):
            accounts += (_describe_account(account, read.now) for account in page)
    if as_json:
        print_as_json(accounts)
    else:
        rows = [(row["name"], row["unit"], ", ".join(row["scopes"]), row["last_day"], row["state"]) for row in accounts]
        print_table("", ("name", "unit", "scopes", "last day", "state"), rows)


@command.command()
@click.argument("name")
@_json_option
def revoke(*, name: str, as_json: bool) -> None:
    """Revoke the account NAME at once."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.account_log import operator_name
    from saanphaen.workflows.administration.service_accounts import commands, queries

    with open_installation() as engine, engine.unit_of_work() as uow:
        account = queries.find_active_account(uow.session, name.strip(), uow.now)
        if account is None:
            raise click.ClickException(f"No active account is named {name!r}. See `saanphaen service-accounts list`.")
        commands.revoke(uow, account.id, operator=operator_name())
        description = _describe_account(account, uow.now)
    if as_json:
        print_as_json(description)
    else:
        print_line(f"Revoked {name}. Its token no longer works.")


def _describe_account(account: ServiceAccount, now: dt.datetime) -> dict[str, Any]:
    from saanphaen.workflows.administration.service_accounts.commands import LIST_FIELDS
    from saanphaen.workflows.administration.service_accounts.queries import last_valid_day, service_account_state

    return {
        **{name: getattr(account, name) for name in ("id", "name", "unit", "responsible", "created_by", "revoked_by")},
        **{name: getattr(account, name).splitlines() for name in ("scopes", *LIST_FIELDS)},
        "last_day": last_valid_day(account).isoformat(),
        "state": service_account_state(account, now),
    }
