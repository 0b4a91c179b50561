"""`saanphaen serve`: run the web application with waitress in several processes.

These modules subclass waitress's classes. Check an upgrade of waitress with tests/web/cli/server/test_slow_clients.py
and tests/unit/core/test_request_scheduling.py.
"""

from __future__ import annotations

import gc
import threading

import click


@click.command("serve", short_help="Run the web server.")
@click.option("--workers", type=click.IntRange(1, 64), help="The number of web processes. Default: SAANPHAEN_WORKERS.")
@click.option(
    "--threads",
    type=click.IntRange(1, 64),
    help="The maximum number of threads per process. Default: SAANPHAEN_THREADS.",
)
@click.option("--with-parent", is_flag=True, hidden=True)  # ends with the process that started it
@click.option("--socket", type=int, hidden=True)  # a listening socket inherited from the parent process
def command(*, workers: int | None, threads: int | None, with_parent: bool, socket: int | None) -> None:
    """Run the web server on SAANPHAEN_HOST and SAANPHAEN_PORT.

    Run `saanphaen worker` as well, or timers and reminders will not fire. On SIGTERM, the server finishes the requests
    in progress and stops. When root starts it, it runs as the service account.
    """
    gc.set_threshold(1_000_000)  # starting leaves almost no garbage; each web process then sets its own threshold
    from saanphaen.web.cli.context import prepare_service, read_settings
    from saanphaen.web.cli.serve.application import serve
    from saanphaen.web.cli.worker import end_with_parent

    settings = read_settings(needs_secret_key=True)
    prepare_service(settings)
    if with_parent:
        threading.Thread(target=end_with_parent, daemon=True).start()
    serve(settings, workers=workers or settings.workers, threads=threads or settings.threads, socket_fd=socket)
