"""Fixtures that run the CLI on an empty database, or on one seeded with the country's units."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from saanphaen.workflows.install import open_engine
from tests.support.command import Command


@pytest.fixture
def command(sqlite_url: str, tmp_path: Path) -> Command:
    return Command(sqlite_url, tmp_path)


@pytest.fixture
def prepared(command: Command) -> Command:
    """The same on a database that knows the country."""
    open_engine(command.url).close()
    return command


@pytest.fixture(autouse=True)
def no_settings_of_this_machine(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.startswith("SAANPHAEN_")] + ["DATABASE_URL"]:
        monkeypatch.delenv(name, raising=False)
