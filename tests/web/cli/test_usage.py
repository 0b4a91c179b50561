"""General CLI behaviour: help, usage errors, error reporting and output."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

import pytest
from click.testing import CliRunner

from saanphaen.engine import head_revision
from saanphaen.web.cli import COMMAND_MODULES, cli
from saanphaen.web.core.config.settings import Settings
from tests.support.command import Command


def test_help_names_every_command_and_every_command_has_its_own(command: Command) -> None:
    listed = command("--help")

    assert listed.exit_code == 0
    nouns = re.findall(r"^  ([a-z][a-z-]*)  +\S", listed.output, re.MULTILINE)
    assert nouns[:5] == ["demo", "init", "doctor", "backup", "restore"]
    assert sorted(nouns) == sorted(COMMAND_MODULES)
    for noun in nouns:
        assert command(noun, "--help").exit_code == 0


def test_help_answers_without_the_engine() -> None:
    script = (
        "import sys; from click.testing import CliRunner; from saanphaen.web.cli import cli;"
        "assert CliRunner().invoke(cli, ['--help']).exit_code == 0;"
        "print([name for name in ('sqlalchemy', 'SpiffWorkflow', 'flask', 'rich', 'waitress') if name in sys.modules])"
    )

    answer = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)

    assert answer.stdout.strip() == "[]"


def test_version_prints_the_database_revision_without_reading_settings(tmp_path: Path) -> None:
    result = CliRunner().invoke(cli, ["--settings", str(tmp_path / "missing"), "--version"], prog_name="saanphaen")

    assert result.exit_code == 0
    assert result.output.splitlines() == [
        f"saanphaen, version {version('saanphaen')}",
        f"database revision {head_revision()}",
    ]


@pytest.mark.parametrize(
    "arguments", [("dance",), ("db",), ("clocks", "explain"), ("replay", "fy1900"), ("deploy", "/no/such/file.bpmn")]
)
def test_wrong_usage_is_status_2(command: Command, arguments: tuple[str, ...]) -> None:
    assert command(*arguments).exit_code == 2


@pytest.mark.parametrize(
    ("variable", "value", "told"),
    [
        ("SAANPHAEN_COLOUR", "red", "SAANPHAEN_COLOUR: expected one of"),
        ("SAANPHAEN_DATABASE_URL", "mysql://x/y", "SQLite or PostgreSQL"),
        ("SAANPHAEN_DATABASE_URL", "nonsense", "url of a database"),
        ("SAANPHAEN_DATABASE_URL", "postgresql://127.0.0.1:1/x", "the database to answer"),
        ("SAANPHAEN_DATABASE_URL", "sqlite:////proc/nothing/x.db", "/proc/nothing"),
    ],
)
def test_what_cannot_be_used_is_one_line_and_status_1(command: Command, variable: str, value: str, told: str) -> None:
    command.environment[variable] = value

    answer = command("audit", "verify")

    assert answer.exit_code == 1
    assert told in answer.stderr
    assert len(answer.stderr.strip().splitlines()) == 1
    assert answer.stdout == ""


def test_thai_is_written_in_utf8_whatever_the_locale_says(tmp_path: Path) -> None:
    environment = {
        "PATH": os.environ["PATH"],
        "LC_ALL": "C",
        "PYTHONUTF8": "0",
        "PYTHONCOERCECLOCALE": "0",
        "PYTHONIOENCODING": "ascii",
        "SAANPHAEN_DATABASE_URL": f"sqlite:///{tmp_path / 'none.db'}",
    }
    arguments = ["clocks", "explain", "--start", "2026-04-08", "--days", "3", "--unit", "working", "--area", "TH-52"]

    answer = subprocess.run(
        [sys.executable, "-m", "saanphaen.web.cli", *arguments], env=environment, capture_output=True, check=True
    )

    assert "วันสงกรานต์" in answer.stdout.decode("utf-8")
    assert not (tmp_path / "none.db").exists()


def test_a_reader_that_has_seen_enough_is_no_error() -> None:
    reading, writing = os.pipe()
    os.close(reading)

    answer = subprocess.run(
        [sys.executable, "-m", "saanphaen.web.cli", "feel", "1"], stdout=writing, stderr=subprocess.PIPE, check=False
    )
    os.close(writing)

    assert answer.stderr == b""


def test_a_new_secret_is_good_enough_and_never_the_same(command: Command) -> None:
    first, second = command("secret").stdout.strip(), command("secret").stdout.strip()

    assert first != second
    assert Settings.from_env({"SAANPHAEN_SECRET_KEY": first}).secret_key == first
