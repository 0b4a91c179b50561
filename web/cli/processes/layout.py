"""`saanphaen layout`: add an automatic layout to a BPMN file that has none."""

from __future__ import annotations

import sys
from pathlib import Path

import click


@click.command("layout", short_help="Add a diagram layout to a BPMN file.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
def command(*, file: Path) -> None:
    """Print the BPMN file FILE with an automatic diagram layout.

    The layout is appended and nothing else changes. A file that already has a layout is printed unchanged. The exit
    status is 1 if FILE is not readable BPMN XML.
    """
    from saanphaen.engine import with_layout

    sys.stdout.buffer.write(with_layout(file.read_bytes(), file.name))
