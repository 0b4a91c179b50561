"""The demo as `saanphaen serve` runs it, started on a Saturday night."""

from __future__ import annotations

import datetime as dt
import os
import re
import subprocess
import sys
import tempfile
from contextlib import closing, contextmanager
from unittest.mock import patch

from saanphaen.web.cli.serve.application import make_application
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.demo_clock import DemoClock
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.web.simulation.demo.sample_import import add_sample_import
from saanphaen.web.simulation.demo.sample_proposal import add_sample_proposal
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.install import open_engine, search_indexer
from saanphaen.workflows.plans.documents import print_data
from saanphaen.workflows.simulation.demo import build
from saanphaen.workflows.simulation.demo.english import translate_text
from tests.support.speedups.database_cache import copy_cached_folder, folder_of_run

START = dt.datetime.fromisoformat("2026-10-03T22:00+07:00")  # last year's cycle has not ended, so it is not loaded


def _settings(folder):
    url = f"sqlite:///{folder / 'demo.db'}"
    return Settings(database_url=url, data_dir=folder, secret_key="k" * 40, demo=True).with_demo_mailbox()


def _load(folder):
    settings = _settings(folder)
    clock = DemoClock(settings.demo_dir)
    clock.advance(START - clock.now())
    with patch.object(print_data, "render_forms", return_value=b"paper"):
        build.load(settings.database_url, now=START, store=DirectoryStore(folder / "files"))
    with closing(open_engine(settings.database_url, clock=clock)) as engine:
        create_demo_accounts(engine)
        add_sample_import(engine)
        add_sample_proposal(engine)
        search_indexer(engine, translate_text).run_due()


@contextmanager
def demo_app(tmp_path_factory):
    """Yield the application on its own copy of the demo data."""
    folder = tmp_path_factory.mktemp("demo")
    copy_cached_folder(folder_of_run(tmp_path_factory) / "loaded-demo", _load, to=folder)
    app = make_application(_settings(folder))
    with closing(app.extensions["saanphaen"].engine):
        yield app


@contextmanager
def running_demo():
    """Run the real `saanphaen demo` command in an empty folder, and yield its URL once it is ready."""
    environment = {
        name: value for name, value in os.environ.items() if not name.startswith(("SAANPHAEN_", "DATABASE_URL"))
    }
    command = [sys.executable, "-m", "saanphaen.web.cli", "demo", "--port", "0"]
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen(
            command, env=environment | {"SAANPHAEN_DATA_DIR": folder}, stdout=subprocess.PIPE, text=True
        ) as process,
    ):
        try:
            ready = next((line for line in process.stdout if "is ready" in line), None)
            assert ready, "The demo ended before it was ready."
            yield re.search(r"http://\S+", ready)[0]
        finally:
            process.terminate()
