"""Lists the commands, with the summaries from their help texts."""

from __future__ import annotations

import click

from saanphaen.web.cli import cli
from saanphaen.web.release.reference.tables import code, table


def markdown() -> str:
    """Return the table of commands."""
    rows = (
        (code(name), command.get_short_help_str(limit=200), ", ".join(map(code, _subcommands(command))))
        for name, command in _subcommands(cli).items()
    )
    return table(("Command", "Purpose", "Subcommands"), rows)


def _subcommands(parent: click.Command) -> dict[str, click.Command]:
    if not isinstance(parent, click.Group):
        return {}
    context = click.Context(parent)
    commands = {name: parent.get_command(context, name) for name in parent.list_commands(context)}
    return {name: command for name, command in commands.items() if command is not None and not command.hidden}
