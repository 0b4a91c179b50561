"""Builds the application once and serves it from forked processes, each with its own database connections."""

from __future__ import annotations

import gc
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

from flask import Flask

from saanphaen.engine import DatabaseUnavailable, head_revision
from saanphaen.web import create_app
from saanphaen.web.cli.context import clock_of
from saanphaen.web.cli.serve.processes import open_listener, run_processes
from saanphaen.web.cli.serve.warm_up import warm_up
from saanphaen.web.conversions.pending import require_converted
from saanphaen.web.core.config.databases import describe_database, read_schema_revision
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.core.http.assets import manifest
from saanphaen.web.core.runtime.logs import log
from saanphaen.workflows.install import open_engine


def make_application(settings: Settings) -> Flask:
    """Open the installation's engine and create the Flask application.

    Raises:
        DatabaseUnavailable: The database does not respond or has another schema revision.
        DemoRefused: Demo mode is set, but the demo did not create the database.
        AssetsMissing: The front end has not been built.
    """
    manifest()
    engine = open_engine(settings.database_url, clock=clock_of(settings), patience=settings.database_patience)
    return create_app(settings, engine=engine, people=OrganizationDirectory())


def serve(settings: Settings, *, workers: int, threads: int, socket_fd: int | None = None) -> None:
    """Serve until a signal arrives. Errors that would stop every process are raised before the first one starts.

    If `socket_fd` is given, it is the file descriptor of a socket that is already listening.
    """
    app = make_application(settings)
    warm_up(app)
    gc.freeze()  # scanning the application would only copy its memory pages into each process
    advice = "Stop what uses it, or set SAANPHAEN_PORT."
    listener = (
        open_listener(settings.host, settings.port, advice) if socket_fd is None else socket.socket(fileno=socket_fd)
    )
    log.info("serving", database=describe_database(settings.database_url), host=settings.host, port=settings.port)
    open_app = partial(_open_in_process, app, settings)
    run_processes(
        open_app, listener, settings.database_url, workers=workers, threads=threads, owns_listener=socket_fd is None
    )


@contextmanager
def _open_in_process(app: Flask, settings: Settings) -> Iterator[Flask]:
    _ensure_same_schema(settings)
    require_converted(app.extensions["saanphaen"].engine)
    yield app
    app.extensions["saanphaen"].engine.close()  # the last process to close merges SQLite's journal


def _ensure_same_schema(settings: Settings) -> None:
    """Refuse a database that was upgraded or restored since the server started, as a new server would.

    A process that replaces another one inherits the application, and so has not opened the engine itself.

    Raises:
        DatabaseUnavailable: The database does not respond or has another schema revision.
    """
    timeout = settings.database_patience
    revision = read_schema_revision(settings.database_url, timeout=timeout.total_seconds() if timeout else None)
    if revision != head_revision():
        log.error("schema_changed", found=revision, expected=head_revision())
        raise DatabaseUnavailable(
            f"Expected the database at revision {head_revision()}, but it is at {revision}.",
            reason="outdated",
            revision=revision,
        )
