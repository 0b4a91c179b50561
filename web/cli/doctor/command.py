"""`saanphaen doctor`: report an installation's problems and how to fix them."""

from __future__ import annotations

import os
from pwd import struct_passwd
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_as_json, print_line

if TYPE_CHECKING:
    from collections.abc import Sequence

    from saanphaen.web.cli.doctor.findings import DoctorFinding
    from saanphaen.web.core.config.settings import Settings

_STATUS_SYMBOLS: Final = {"good": "✓", "warning": "!", "failing": "✗"}
_EXIT_CODES: Final = {"good": 0, "failing": 1, "warning": 3}


@click.command("doctor", short_help="Check the installation for problems.")
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
@click.option("--quiet", is_flag=True, help="Print only warnings and failures.")
@click.option("--mail", "by_mail", is_flag=True, help="Also email any problems to the administrators.")
@click.option(
    "--letter", "always", is_flag=True, help="Email the administrators even if there are no problems, to test delivery."
)
@language_option
@click.option(
    "--as", "account", help="Check with the permissions of this system account. Default for root: the service account."
)
@click.pass_context
def command(
    ctx: click.Context,
    *,
    as_json: bool,
    quiet: bool,
    by_mail: bool,
    always: bool,
    language: str | None,
    account: str | None,
) -> None:
    """Check the database, workers, job queue, clock, disk, backups, email and keys. Nothing is changed.

    When root runs the command, it checks with the permissions of the service account. That is the owner of the data
    folder or, failing that, of the settings file.

    Exit status: 0 if all checks pass, 3 if there are only warnings, 1 if a check fails.
    """
    from saanphaen.web.cli.context import read_settings, report_database, settings_file
    from saanphaen.web.cli.doctor.checks import check_installation
    from saanphaen.web.cli.doctor.findings import worst_status
    from saanphaen.web.core.config.system_user import acting_as, effective_user_name, owner_of_first

    settings = read_settings()
    file = settings_file()
    service = owner_of_first([settings.data_dir, None if file is None else file.path])
    if not quiet:
        report_database(settings.database_url)
    with acting_as(_resolve_account(account) if account else service):
        if not quiet:
            click.echo(f"Account: {effective_user_name()}", err=True)
        findings = list(check_installation(settings, file))
        if by_mail or always:
            with use_language(language):
                _email_findings(settings, findings, always=always)
    status = worst_status(findings)
    with use_language(language):
        results = [
            {
                "check": finding.check,
                "status": str(finding.status),
                "message": str(finding.message),
                "facts": dict(finding.facts),
            }
            for finding in findings
            if not quiet or finding.status != "good"
        ]
    if as_json:
        print_as_json({"status": str(status), "checks": results})
    else:
        for result in results:
            print_line(f"{_STATUS_SYMBOLS[str(result['status'])]} {result['check']}: {result['message']}")
    ctx.exit(_EXIT_CODES[str(status)])


def _email_findings(settings: Settings, findings: Sequence[DoctorFinding], *, always: bool) -> None:
    """Email the administrators if there are problems or `always` is set. If that fails, print the reason."""
    from sqlalchemy.exc import SQLAlchemyError

    from saanphaen.engine import DatabaseUnavailable, InvalidArgument
    from saanphaen.web.administration.operations.restart_advice import NO_ADMINISTRATOR_EMAIL
    from saanphaen.web.cli.doctor.report_email import read_receivers, send_findings
    from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED
    from saanphaen.web.core.outbound.smtp import MailUnavailable
    from saanphaen.web.core.text.certificates import describe_certificate_problem
    from saanphaen.web.core.text.notifications import DELIVERY_TROUBLES

    problems = [
        f"{_STATUS_SYMBOLS[str(finding.status)]} {finding.message}" for finding in findings if finding.status != "good"
    ]
    if not settings.smtp_url:
        if always:
            click.echo("No email was sent: no mail server is set, see SAANPHAEN_SMTP_URL.", err=True)
        return
    if not problems and not always:
        return
    try:
        receivers = read_receivers(settings)
        if not receivers:
            click.echo(f"No email was sent. {NO_ADMINISTRATOR_EMAIL}", err=True)
            return
        refused = send_findings(settings, receivers, problems)
        for receiver, refusal in refused.items():
            why = f"the mail server says {refusal.answer}" if refusal.answer else "the address is not valid"
            click.echo(f"No email was sent to {receiver}: {why}.", err=True)
        if always:
            accepted = [address for address in receivers if address not in refused]
            click.echo(f"An email was sent to {', '.join(accepted)}.", err=True)
    except (DatabaseUnavailable, InvalidArgument, SQLAlchemyError):
        click.echo("No email was sent: only the database knows the administrators.", err=True)
    except MailUnavailable as error:
        explanation = DELIVERY_TROUBLES.get(error.reason, "") if error.answer else ""
        if error.reason == CERTIFICATE_REJECTED:
            explanation = describe_certificate_problem(error.answer)
        click.echo(f"No email was sent: {error} {explanation}".rstrip(), err=True)


def _resolve_account(name: str) -> struct_passwd:
    """Return the system account named by `--as`. Only root may choose another account than its own."""
    from saanphaen.web.core.config.system_user import account_named, effective_user_name

    account = account_named(name)
    if account is None:
        raise click.BadParameter(f"Expected an account of this machine, but {name!r} was not found.", param_hint="--as")
    if os.geteuid() != 0 and name != effective_user_name():
        raise click.BadParameter(
            "Expected root: only root may check with another account's permissions.", param_hint="--as"
        )
    return account
