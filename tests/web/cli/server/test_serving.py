"""`saanphaen serve` and `demo`: where they start, and what they refuse to serve."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
from pathlib import Path
from urllib.request import urlopen

import pytest

from saanphaen.web.core.config.running_processes import find_running_processes
from saanphaen.web.core.config.settings import Settings
from tests.support.command import Command


def test_the_server_answers_without_linux_system_calls(prepared: Command) -> None:
    program = (
        "import os, resource, select\n"
        "for module, name in (os, 'sched_getaffinity'), (resource, 'RLIMIT_AS'), (select, 'epoll'):\n"
        "    vars(module).pop(name, None)\n"
        "from saanphaen.web.cli import main; main()"
    )
    settings = {"SAANPHAEN_SETTINGS": "", "SAANPHAEN_SECRET_KEY": "k" * 40, "SAANPHAEN_WORKERS": "1"}
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        server = subprocess.Popen(
            [sys.executable, "-c", program, "serve", "--socket", str(listener.fileno())],
            env=os.environ | prepared.environment | settings,
            pass_fds=[listener.fileno()],
        )
    try:
        with urlopen(f"http://127.0.0.1:{port}/sign-in", timeout=120) as answer:
            assert b'type="password"' in answer.read()
    finally:
        server.terminate()
        server.wait(60)


def test_serving_needs_a_secret_key(command: Command) -> None:
    answer = command("serve")

    assert answer.exit_code == 1
    assert "SAANPHAEN_SECRET_KEY" in answer.stderr


def test_demo_mode_is_refused_on_a_database_that_the_demo_did_not_make(prepared: Command, tmp_path: Path) -> None:
    prepared.environment |= {"SAANPHAEN_DEMO": "1"}

    answer = prepared("serve")

    assert answer.exit_code == 1
    assert "the demo made" in answer.stderr
    assert not list(find_running_processes(Settings(data_dir=tmp_path)))  # what has ended holds its file no longer


@pytest.mark.parametrize("host", ["0.0.0.0", "192.168.1.5"])
def test_demo_mode_binds_to_this_machine_only(prepared: Command, host: str) -> None:
    prepared.environment |= {"SAANPHAEN_HOST": host}

    answer = prepared("demo", "--port", "0")

    assert answer.exit_code == 1
    assert "loopback" in answer.stderr
