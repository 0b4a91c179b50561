"""Serves the baseline Flask application with the product's web server.

Run it as `python -m tests.benchmarks.baselines.server`.
"""

from __future__ import annotations

import socket
from contextlib import nullcontext

import click

from saanphaen.web.cli.serve.processes import run_processes
from tests.benchmarks.baselines.flask_app import create_app


@click.command()
@click.option("--database", required=True)
@click.option("--workers", type=int, required=True)
@click.option("--threads", type=int, required=True)
@click.option("--socket", "inherited_socket_fd", type=int, required=True)
def main(*, database: str, workers: int, threads: int, inherited_socket_fd: int) -> None:
    """Serve until a signal."""
    listener = socket.socket(fileno=inherited_socket_fd)
    run_processes(lambda: nullcontext(create_app(database)), listener, database, workers=workers, threads=threads)


if __name__ == "__main__":
    main()
