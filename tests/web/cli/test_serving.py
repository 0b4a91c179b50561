"""`saanphaen serve` and `demo`: what they refuse to serve."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.command import Command
from web.core.config.running_processes import running
from web.core.config.settings import Settings


def test_serving_needs_a_secret_key(command: Command) -> None:
    answer = command("serve")

    assert answer.exit_code == 1
    assert "SAANPHAEN_SECRET_KEY" in answer.stderr


def test_demo_mode_is_refused_on_a_database_that_the_demo_did_not_make(prepared: Command, tmp_path: Path) -> None:
    prepared.environment |= {"SAANPHAEN_DEMO": "1"}

    answer = prepared("serve")

    assert answer.exit_code == 1
    assert "the demo made" in answer.stderr
    assert not list(running(Settings(data_dir=tmp_path)))  # what has ended holds its file no longer


@pytest.mark.parametrize("host", ["0.0.0.0", "192.168.1.5"])
def test_demo_mode_binds_to_this_machine_only(prepared: Command, host: str) -> None:
    prepared.environment |= {"SAANPHAEN_HOST": host}

    answer = prepared("demo", "--port", "0")

    assert answer.exit_code == 1
    assert "loopback" in answer.stderr
