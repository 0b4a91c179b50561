"""`saanphaen signal`: broadcast a BPMN signal."""

from __future__ import annotations

from typing import Any

import click

from saanphaen.web.cli.output import print_line
from saanphaen.web.cli.processes.feel_values import read_variables


@click.command("signal", short_help="Broadcast a BPMN signal.")
@click.argument("name")
@click.option(
    "--variables",
    metavar="FILE.json",
    callback=read_variables,
    help="A file with the variables as a JSON object, or `-` for standard input.",
)
def command(*, name: str, variables: dict[str, Any]) -> None:
    """Broadcast the BPMN signal NAME.

    Every process instance that waits for the signal receives it, and every process with a matching start event starts.
    Signals are not queued: if nothing receives the signal, the exit status is 1.
    """
    from saanphaen.web.cli.context import open_installation

    with open_installation() as engine:
        receivers = engine.broadcast(name, variables)
    if not receivers:
        raise click.ClickException(
            f"Expected somebody who waits for the signal {name!r}, but nobody does; write its name as the diagram does."
        )
    print_line(f"signal {name}: received {receivers} times" if receivers > 1 else f"signal {name}: received once")
