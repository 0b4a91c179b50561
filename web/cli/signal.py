"""`saanphaen signal`: a signal to all who wait for it."""

from __future__ import annotations

from typing import Any

import click

from web.cli.feel_values import read_variables
from web.cli.output import say


@click.command("signal", short_help="Send a signal to all who wait for it.")
@click.argument("name")
@click.option("--variables", metavar="FILE.json", callback=read_variables, help="A JSON object; `-` is standard input.")
def command(*, name: str, variables: dict[str, Any]) -> None:
    """Send the signal NAME to every run that waits for it, and start every process that begins with it.

    A signal is not kept for later: where nobody waits, the exit status is 1.
    """
    from web.cli.context import opened

    with opened() as engine:
        receivers = engine.broadcast(name, variables)
    if not receivers:
        raise click.ClickException(
            f"Expected somebody who waits for the signal {name!r}, but nobody does; write its name as the diagram does."
        )
    say(f"signal {name}: received {receivers} times" if receivers > 1 else f"signal {name}: received once")
