"""`saanphaen init`: set up an installation. Running it again keeps everything that exists."""

from __future__ import annotations

import os
import sys

import click

from saanphaen.web.cli.language import language_option, use_language
from saanphaen.web.cli.output import print_line


@click.command("init", short_help="Set up a new installation.")
@click.option("--data-dir", metavar="DIR", envvar="SAANPHAEN_DATA_DIR", help="The folder for uploaded files.")
@click.option(
    "--database",
    metavar="URL",
    envvar=["SAANPHAEN_DATABASE_URL", "DATABASE_URL"],
    help="sqlite:///FILE or postgresql://user@host/name. The command prompts for the password.",
)
@click.option("--site-url", metavar="URL", envvar="SAANPHAEN_SITE_URL", help="The URL at which users open the site.")
@click.option(
    "--mail-server",
    metavar="URL",
    envvar="SAANPHAEN_SMTP_URL",
    help="The SMTP server, such as smtp+starttls://user@host or smtps://user@host.",
)
@click.option("--mail-from", metavar="ADDRESS", envvar="SAANPHAEN_MAIL_FROM", help="The sender address for email.")
@click.option(
    "--serves",
    metavar="UNIT",
    help="The area to serve: a province (TH-55), a cluster of provinces (NU2) or the nation (TH, the default)."
    " National review needs one shared installation that serves the nation.",
)
@click.option("--admin-name", metavar="NAME", help="The first administrator's full name, including the title.")
@click.option("--admin-email", metavar="ADDRESS", help="The administrator's email address, for password resets.")
@click.option("--admin-login", metavar="LOGIN", help="The administrator's account name.")
@click.option(
    "--account",
    metavar="ACCOUNT",
    help="The system account for the services, created if you are root. Default: saanphaen.",
)
@click.option(
    "--units",
    metavar="DIR",
    help="The folder for systemd units, or '' to write none. Default: the system's unit folder.",
)
@click.option(
    "--print",
    "shown",
    type=click.Choice(["units", "cron", "logrotate", "nginx", "pgbouncer"]),
    help="Print this configuration file for the current settings, and change nothing.",
)
@click.option("--yes", is_flag=True, help="Do not prompt. Use defaults for the options that are not given.")
@language_option
def command(
    *,
    yes: bool,
    language: str | None,
    account: str | None,
    units: str | None,
    shown: str | None,
    **flag_values: str | None,
) -> None:
    """Set up an installation: create the settings, keys, database and first administrator.

    The command prompts for what it needs. Its last line is a one-time link with which the administrator sets a
    password. Settings are written to /etc/saanphaen/environment; use `saanphaen --settings FILE init` for another file.

    Existing settings and data are kept, so it is safe to run the command again. Enter database and SMTP passwords at
    the prompt, or pass them in SAANPHAEN_DATABASE_URL and SAANPHAEN_SMTP_URL.
    """
    from saanphaen.web.cli.context import named_file, read_settings
    from saanphaen.web.cli.init.folders import default_account
    from saanphaen.web.cli.init.interview import Interview
    from saanphaen.web.cli.init.services import CONFIG_FILE_GENERATORS
    from saanphaen.web.cli.init.steps import set_up_installation
    from saanphaen.web.core.config.settings_file import new_settings_path
    from saanphaen.web.core.config.system_user import owner_of_first

    path = new_settings_path(os.environ, named_file())
    if shown is not None:
        settings = read_settings()
        owner = owner_of_first([settings.data_dir, path])
        if not account:
            account = default_account(path) if owner is None else owner.pw_name
        print_line(CONFIG_FILE_GENERATORS[shown](path, settings, account).rstrip())
        return
    with use_language(language):
        try:
            set_up_installation(path, Interview(flag_values, may_prompt=not yes), account=account, units=units)
        except click.Abort as abort:
            if sys.stdin.isatty():
                raise
            raise click.ClickException("Expected answers, but there is no input: add --yes and options.") from abort
