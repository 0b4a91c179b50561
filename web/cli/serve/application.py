"""The application as it is served: it is built once, and each forked process opens its own database connections."""

from __future__ import annotations

import gc
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

from flask import Flask

from web import create_app
from web.cli.context import clock_of
from web.cli.serve.processes import listening, run_processes
from web.core.config.databases import shown
from web.core.config.settings import Settings
from web.core.display.people_directory import OrganizationDirectory
from web.core.http.assets import manifest
from web.core.runtime.logs import log
from workflows.install import open_engine


def make_application(settings: Settings) -> Flask:
    """Open the engine of the installation and make the application on it.

    Raises:
        DatabaseUnavailable: The database does not answer, or is of another revision.
        DemoRefused: Demo mode on a database that the demo did not make.
        AssetsMissing: The front end has not been built.
    """
    manifest()
    engine = open_engine(settings.database_url, clock=clock_of(settings), patience=settings.database_patience)
    return create_app(settings, engine=engine, people=OrganizationDirectory())


def serve(settings: Settings, *, workers: int, threads: int, door: int | None = None) -> None:
    """Serve until a signal ends it; what would stop every process is told before the first one starts.

    A socket that listens already is used as the `door`, by its number.
    """
    app = make_application(settings)
    gc.freeze()  # scanning the application would only copy its memory pages into each process
    advice = "Stop what uses it, or set SAANPHAEN_PORT."
    listener = listening(settings.host, settings.port, advice) if door is None else socket.socket(fileno=door)
    log.info("serving", database=shown(settings.database_url), host=settings.host, port=settings.port)
    opened = partial(_opened, app)
    run_processes(opened, listener, settings.database_url, workers=workers, threads=threads, owns_door=door is None)


@contextmanager
def _opened(app: Flask) -> Iterator[Flask]:
    yield app
    app.extensions["saanphaen"].engine.close()  # SQLite's journal is written back by who goes last
