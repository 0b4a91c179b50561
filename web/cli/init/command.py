"""`saanphaen init`: from an empty machine to a running installation; run again it changes nothing that is there."""

from __future__ import annotations

import os
import sys

import click

from web.cli.language import language_option, speaking
from web.cli.output import say


@click.command("init", short_help="Begin an installation: settings, keys, database, first administrator.")
@click.option("--data-dir", metavar="DIR", envvar="SAANPHAEN_DATA_DIR", help="Where uploaded files are kept.")
@click.option(
    "--database",
    metavar="URL",
    envvar=["SAANPHAEN_DATABASE_URL", "DATABASE_URL"],
    help="sqlite:///FILE or postgresql://user@host/name; its password is asked for.",
)
@click.option("--site-url", metavar="URL", envvar="SAANPHAEN_SITE_URL", help="The address that people type.")
@click.option("--mail-server", metavar="URL", envvar="SAANPHAEN_SMTP_URL", help="smtp+starttls://user@host, smtps://…")
@click.option("--mail-from", metavar="ADDRESS", envvar="SAANPHAEN_MAIL_FROM", help="The sender of its messages.")
@click.option("--serves", metavar="UNIT", help="A province (TH-55), a cluster (NU2) or the nation (TH, the default).")
@click.option("--admin-name", metavar="NAME", help="The first administrator, with title.")
@click.option("--admin-email", metavar="ADDRESS", help="Where a forgotten password is sent to.")
@click.option("--admin-login", metavar="LOGIN", help="By which the administrator signs in.")
@click.option("--account", metavar="ACCOUNT", help="Of the services; root makes it. [default: saanphaen]")
@click.option("--units", metavar="DIR", help="Where the units of systemd go; '' for none. [default: where they belong]")
@click.option(
    "--print",
    "shown",
    type=click.Choice(["units", "cron", "logrotate", "nginx", "pgbouncer"]),
    help="Only write this file for the present settings to standard output.",
)
@click.option("--yes", is_flag=True, help="Ask nothing: what no option says is as usual.")
@language_option
def command(
    *,
    yes: bool,
    language: str | None,
    account: str | None,
    units: str | None,
    shown: str | None,
    **given: str | None,
) -> None:
    """Begin an installation: ask for what it needs, write settings and keys, bring the database up.

    It ends with a one-time link by which the first administrator sets a password. The settings go into
    /etc/saanphaen/environment, or `saanphaen --settings FILE init`. What is there already stays as it is; whatever
    interrupted it, run it again. Passwords are asked for, or stand in SAANPHAEN_DATABASE_URL and SAANPHAEN_SMTP_URL.
    """
    from web.cli.context import named_file, read_settings
    from web.cli.init.folders import usual_account
    from web.cli.init.interview import Interview
    from web.cli.init.services import FILES
    from web.cli.init.steps import begin
    from web.core.config.file import place_for_new
    from web.core.config.service_account import owner_of_first

    path = place_for_new(os.environ, named_file())
    if shown is not None:
        settings = read_settings()
        owner = owner_of_first([settings.data_dir, path])
        say(FILES[shown](path, settings, account or (usual_account(path) if owner is None else owner.pw_name)).rstrip())
        return
    with speaking(language):
        try:
            begin(path, Interview(given, asks=not yes), account=account, units=units)
        except click.Abort as stopped:
            if sys.stdin.isatty():
                raise
            raise click.ClickException("Expected answers, but nobody gives any: add --yes and options.") from stopped
