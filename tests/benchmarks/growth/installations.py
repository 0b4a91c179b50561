"""Gives each trial a copy of the demo, on SQLite or PostgreSQL."""

import gc
import os
import shutil
import subprocess
import sys
import tempfile
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from unittest.mock import patch

from flask import Flask
from jinja2 import FileSystemBytecodeCache

from saanphaen.web.cli import demo
from saanphaen.web.cli.context import read_environment
from saanphaen.web.cli.serve.application import make_application
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import without_installation
from saanphaen.web.core.runtime.logs import configure_logging
from tests.benchmarks.served import SECRET
from tests.benchmarks.stores import NoServer
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server


@dataclass
class Installation:
    """The application on one copy, with the environment variables that point a command to it."""

    app: Flask
    settings: Settings
    environment: dict[str, str]


class _QueriesOfAnyEngine(dict):
    """SQLAlchemy's cache of compiled queries, without the first part of each key, which is the engine's dialect."""

    def get(self, key):
        return super().get(key[1:])

    def __setitem__(self, key, query):
        super().__setitem__(key[1:], query)


class Demos:
    """Makes copies of one demo. It loads the demo itself unless it gets the data folder of a stopped one."""

    def __init__(self, stack: ExitStack, stopped_demo=None):
        self._stack = stack
        self._folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="saanphaen-growth-")))
        self._original = self._folder / "original"
        self._server = self._template = None
        self._templates = FileSystemBytecodeCache(tempfile.mkdtemp(dir=self._folder))
        self._compiled_queries = {}
        if stopped_demo:
            shutil.copytree(stopped_demo, self._original)
        self._original.mkdir(exist_ok=True)
        settings = _settings(_environment(self._original))
        configure_logging(settings)
        demo._ensure_demo_data(settings, fresh=False)
        demo._ensure_office_key(settings)
        demo._merge_journal(settings)

    @contextmanager
    def copy(self, store):
        """Yield an installation, and remove it afterwards."""
        with ExitStack() as stack:
            folder = shutil.copytree(self._original, self._folder / "copy")
            stack.callback(shutil.rmtree, folder)
            environment = _environment(folder)
            if store == "postgresql":
                environment["SAANPHAEN_DATABASE_URL"] = url = self._copy_to_postgresql()
                stack.callback(self._server.drop, url)
            settings = _settings(environment)
            app = make_application(settings)
            stack.enter_context(closing(app.extensions["saanphaen"].engine))
            self._share_compiled_code(app, store)
            gc.collect()
            gc.freeze()  # A web process does the same.
            stack.callback(gc.unfreeze)
            yield Installation(app, settings, environment)

    def _share_compiled_code(self, app, store):
        """Give a new application the templates and queries that a running server would have compiled.

        Compiling them again would add the same time to every size, and so hide growth.
        """
        app.jinja_env.bytecode_cache = self._templates
        with app.extensions["saanphaen"].engine.reading() as read:
            database = read.session.connection().engine
        database._compiled_cache = self._compiled_queries.setdefault(store, _QueriesOfAnyEngine())

    def _copy_to_postgresql(self):
        if self._server is None:
            binaries = find_binaries()
            if binaries is None:
                raise NoServer("Expected PostgreSQL on this machine. Install it, or add --store sqlite.")
            self._server = Postgres(self._stack.enter_context(throw_away_server(binaries)), prefix="growth")
            self._template = self._server.create_empty()
            backup = self._folder / "demo.backup"
            _run(_environment(self._original), "backup", backup)
            _run(_environment(self._folder / "moved", self._template), "restore", backup, "--planned-move")
        return self._server.copy(self._template)


def _environment(folder, url=None):
    return {
        "SAANPHAEN_SETTINGS": "",
        "SAANPHAEN_DEMO": "1",
        "SAANPHAEN_UNITS_MANAGE_STAFF": "1",
        "SAANPHAEN_LOG_LEVEL": "ERROR",
        "SAANPHAEN_SECRET_KEY": SECRET,
        "SAANPHAEN_DATA_DIR": str(folder),
        "SAANPHAEN_DATABASE_URL": url or f"sqlite:///{folder / 'demo.db'}",
    }


def _settings(environment):
    with patch.dict(os.environ, without_installation(os.environ) | environment, clear=True):
        return read_environment()


def _run(environment, *arguments):
    command = [sys.executable, "-m", "saanphaen.web.cli", *arguments]
    result = subprocess.run(
        command, env=without_installation(os.environ) | environment, capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stderr
