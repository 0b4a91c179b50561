"""Lists the commands, with their summaries and their whole help texts."""

from __future__ import annotations

from collections.abc import Iterator
from copy import copy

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


def help_texts() -> str:
    """Return a section with the `--help` text of each command."""
    return "\n".join(_help_texts(cli, "saanphaen"))


def _help_texts(command: click.Command, name: str, parent: click.Context | None = None) -> Iterator[str]:
    command = copy(command)
    command.add_help_option = False  # Every command has it.
    context = click.Context(command, parent, name, terminal_width=100, **command.context_settings)
    level = "###" if parent and parent.parent else "##"
    yield f"{level} {context.command_path}\n\n```text\n{command.get_help(context)}\n```\n"
    for child_name, child in _subcommands(command).items():
        yield from _help_texts(child, child_name, context)


def _subcommands(parent: click.Command) -> dict[str, click.Command]:
    if not isinstance(parent, click.Group):
        return {}
    context = click.Context(parent)
    commands = {name: parent.get_command(context, name) for name in parent.list_commands(context)}
    return {name: command for name, command in commands.items() if command is not None and not command.hidden}
