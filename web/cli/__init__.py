"""The `saanphaen` command. Each subcommand's module is imported on demand, so that `--help` is fast."""

from __future__ import annotations

import atexit
import gc
import importlib
import logging
import sys
from io import TextIOWrapper
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import click

if not TYPE_CHECKING:  # importing `typing_extensions` would take a tenth of the time of `--help`

    def override(method: Any) -> Any:
        """Return the method unchanged. Only the type checker uses this decorator."""
        return method
else:
    from typing_extensions import override

COMMAND_MODULES: Final = {
    "accept-loss": "saanphaen.web.cli.administration.accept_loss",
    "analytics": "saanphaen.web.cli.processes.analytics",
    "audit": "saanphaen.web.cli.administration.audit",
    "backup": "saanphaen.web.cli.administration.backup",
    "calendar": "saanphaen.web.cli.importing.calendar",
    "clocks": "saanphaen.web.cli.processes.clocks",
    "content": "saanphaen.web.cli.importing.content",
    "data": "saanphaen.web.cli.importing.data",
    "db": "saanphaen.web.cli.administration.db",
    "decide": "saanphaen.web.cli.processes.decide",
    "demo": "saanphaen.web.cli.demo",
    "deploy": "saanphaen.web.cli.processes.deploy",
    "doctor": "saanphaen.web.cli.doctor.command",
    "documents": "saanphaen.web.cli.administration.documents",
    "feel": "saanphaen.web.cli.processes.feel",
    "imports": "saanphaen.web.cli.importing.import_history",
    "init": "saanphaen.web.cli.init.command",
    "layout": "saanphaen.web.cli.processes.layout",
    "migration": "saanphaen.web.cli.processes.migration",
    "opinions": "saanphaen.web.cli.importing.opinions",
    "people": "saanphaen.web.cli.importing.people",
    "plans": "saanphaen.web.cli.importing.plans",
    "privacy": "saanphaen.web.cli.administration.privacy",
    "read": "saanphaen.web.cli.importing.read",
    "references": "saanphaen.web.cli.importing.references",
    "replay": "saanphaen.web.cli.replay",
    "restore": "saanphaen.web.cli.administration.restore",
    "revoke-links": "saanphaen.web.cli.administration.revoke_links",
    "scope": "saanphaen.web.cli.administration.scope",
    "secret": "saanphaen.web.cli.administration.secret",
    "serve": "saanphaen.web.cli.serve",
    "service-accounts": "saanphaen.web.cli.administration.service_accounts",
    "signal": "saanphaen.web.cli.processes.signal",
    "start": "saanphaen.web.cli.processes.start",
    "time": "saanphaen.web.cli.administration.system_time",
    "users": "saanphaen.web.cli.administration.users",
    "validate": "saanphaen.web.cli.processes.validate",
    "worker": "saanphaen.web.cli.worker",
}
"""The module of each command.

The areas do not declare their commands, because reading a declaration imports Flask and all pages of its area.
"""
HELP_GROUPS: Final = {
    "Try, install and look after Saanphaen": ("demo", "init", "doctor", "backup", "restore"),
    "Run an installation": ("serve", "worker", "db", "scope", "secret", "revoke-links", "time", "accept-loss"),
    "Accounts, audit and personal data": ("users", "service-accounts", "audit", "documents", "privacy"),
    "Import data": (
        "read",
        "people",
        "calendar",
        "references",
        "plans",
        "content",
        "data",
        "opinions",
        "imports",
    ),
    "Design and run processes": ("validate", "layout", "deploy", "migration", "start", "signal", "decide", "feel"),
    "Calculate and measure": ("clocks", "analytics", "replay"),
}
"""The headings of `--help` and their commands, in the order shown."""
INTERRUPTED: Final = 130
GC_THRESHOLD: Final = 10_000
"""Allocations between garbage collections. Imports leave little garbage, so this saves a tenth of start-up time."""


class Commands(click.Group):
    """Loads subcommands by name, and reports expected errors as one line instead of a traceback."""

    @override
    def list_commands(self, ctx: click.Context) -> list[str]:
        return sorted(COMMAND_MODULES)

    @override
    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMAND_MODULES:
            return None
        subcommand: click.Command = importlib.import_module(COMMAND_MODULES[cmd_name]).command
        return subcommand

    @override
    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        width = max(map(len, COMMAND_MODULES))
        limit = formatter.width - width - 4  # the indent and the gap between the columns
        for heading, names in HELP_GROUPS.items():
            commands = {name: command for name in names if (command := self.get_command(ctx, name))}
            with formatter.section(heading):
                formatter.write_dl(
                    [(name.ljust(width), command.get_short_help_str(limit)) for name, command in commands.items()]
                )

    @override
    def invoke(self, ctx: click.Context) -> Any:
        # Commands print their own messages. Long-running commands configure their own logging.
        logging.basicConfig(level=logging.ERROR, format="%(levelname)s %(name)s: %(message)s")
        try:
            return super().invoke(ctx)
        except (click.ClickException, click.exceptions.Exit, click.Abort, BrokenPipeError):
            raise  # click handles these, and says nothing about a closed pipe (`| head`)
        except KeyboardInterrupt:
            ctx.exit(INTERRUPTED)
        except Exception as error:
            from saanphaen.web.cli.errors import describe_error

            message = describe_error(error)
            if message is None:
                raise
            raise click.ClickException(message) from error


def _print_version(ctx: click.Context, _option: click.Parameter, is_requested: object) -> None:
    """Print the version and the database revision that it needs. This reads no settings and opens no database."""
    if not is_requested or ctx.resilient_parsing:
        return
    from importlib.metadata import version

    from saanphaen.engine import head_revision

    click.echo(f"{ctx.info_name}, version {version('saanphaen')}")
    click.echo(f"database revision {head_revision()}")
    ctx.exit()


@click.command(cls=Commands, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 110})
@click.option(
    "--version",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_print_version,
    help="Show the version and the database revision that it needs, and exit.",
)
@click.option(
    "--settings",
    type=click.Path(dir_okay=False, readable=False, path_type=Path),  # the loader reports read errors
    metavar="FILE",
    help="Read the settings from FILE. Default: SAANPHAEN_SETTINGS, or /etc/saanphaen/environment.",
)
def cli(settings: Path | None) -> None:
    """Saanphaen (สานแผน) runs the statutory planning process of Thailand's provinces.

    Run `saanphaen demo` to try it, or `saanphaen init` to set up an installation. Environment variables override the
    settings file (see docs/configuration.md).

    Exit status: 0 on success, 1 if the request was refused or a problem was found, 2 for a usage error, 130 if
    interrupted.
    """
    del settings  # commands load the file through `web.cli.context`


def main() -> None:
    """Run the command line, with UTF-8 output regardless of the terminal's locale."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    gc.set_threshold(GC_THRESHOLD, 10, 10)
    atexit.register(gc.freeze)  # Python's last collections would otherwise scan and free the whole program.
    cli.main(prog_name="saanphaen")
