"""Every command uses the settings file, names its database and never creates one implicitly."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from saanphaen.engine import SigningKey
from saanphaen.web.cli import cli
from saanphaen.web.core.config.settings_file import SETTINGS_FILE_VARIABLE
from tests.support.command import Command
from tests.support.servers.fake_dns import refusing_port

MAY_MAKE_ONE = {"db upgrade", "demo", "init", "restore"}
NEED_NONE = {
    "audit keygen",
    "decide",
    "feel",
    "layout",
    "privacy inventory",
    "read documents",
    "read holidays",
    "read indicators",
    "read spending",
    "read budget",
    "read progress",
    "read opinions",
    "read projects",
    "read staff",
    "replay",
    "secret",
    "validate",
}
SPEAK_OF_ONE = {
    "accept-loss": ("--reason", "x"),
    "analytics export": ("provincial-plan", "{folder}/log.xes"),
    "analytics steps": ("provincial-plan",),
    "audit anchor": (),
    "audit export": ("{folder}/anchors",),
    "audit verify": (),
    "backup": ("{folder}/a.backup",),
    "calendar add": ("--date", "2026-12-24", "--name", "x", "--note", "x"),
    "calendar announced": ("2026-12-24", "--note", "x"),
    "calendar export": ("{folder}/x.csv", "--year", "2570"),
    "calendar import": ("{folder}/days.csv", "--note", "x"),
    "calendar list": ("--year", "2570"),
    "calendar withdraw": ("1", "--note", "x"),
    "clocks explain": ("--start", "2026-12-24", "--days", "3", "--unit", "working"),
    "plans register": ("--unit", "TH-55", "--period", "2566-2570", "--approved-on", "2022-04-05", "--letter", "x"),
    "revoke-links": ("--yes",),
    "scope": (),
    "content carry-over": ("FY2571-NEW/TH-52",),
    "content diff": ("FY2571-NEW/TH-52@1", "FY2571-NEW/TH-52@2"),
    "content export": ("FY2571-NEW/TH-52", "--format", "json", "{folder}/x.json"),
    "content import": ("{folder}/staff.csv", "--plan", "FY2571-NEW/TH-52"),
    "content reindex": (),
    "content show": ("FY2571-NEW/TH-52",),
    "data export": (),
    "data import": ("{folder}/staff.csv", "--province", "TH-52"),
    "db current": (),
    "db downgrade": ("base", "--yes"),
    "deploy": (),
    "doctor": ("--json",),
    "documents key create": (),
    "documents key import": ("{folder}/staff.csv",),
    "documents key list": (),
    "documents key withdraw": ("x", "--yes"),
    "documents verify": ("{folder}/staff.csv",),
    "imports list": (),
    "imports undo": ("1",),
    "migration preview": ("x", "1", "2"),
    "opinions export": ("--round", "FY2571-NEW/TH-52"),
    "opinions import": ("{folder}/staff.csv", "--round", "FY2571-NEW/TH-52"),
    "opinions rounds": (),
    "people import": ("{folder}/staff.csv", "--province", "TH-52"),
    "privacy anonymise": ("x", "--reason", "x", "--yes"),
    "privacy export": ("x", "--out", "{folder}/x.json"),
    "privacy sweep": (),
    "references import": ("{folder}/tree.json", "--tree", "x", "--title", "x", "--from", "2571", "--source", "x"),
    "references list": (),
    "serve": (),
    "service-accounts add": ("x", "--unit", "TH", "--scopes", "read"),
    "service-accounts list": (),
    "service-accounts revoke": ("x",),
    "signal": ("x",),
    "start": ("x", "--subject", "x"),
    "time check": (),
    "time confirm": ("--today", "2027-01-05"),
    "users add": ("x", "--person", "x"),
    "users clear-waiting": ("x",),
    "users disable": ("x",),
    "users enable": ("x",),
    "users end-sessions": ("x",),
    "users invite": ("--area", "TH", "--links", "text"),
    "users list": (),
    "users make-administrator": ("x",),
    "users reset-totp": ("x",),
    "users send-link": ("x", "--links", "text"),
    "users sessions": ("x",),
    "users set-password": ("x",),
    "users waiting": (),
    "worker": (),
}


def leaves(command: click.Command, *path: str) -> Iterator[str]:
    """Name every command that does something."""
    if not isinstance(command, click.Group):
        yield " ".join(path)
        return
    context = click.Context(command)
    for name in command.list_commands(context):
        found = command.get_command(context, name)
        assert found is not None
        yield from leaves(found, *path, name)


def test_every_command_is_one_that_makes_needs_or_speaks_of_a_database() -> None:
    assert sorted(leaves(cli)) == sorted({*MAY_MAKE_ONE, *NEED_NONE, *SPEAK_OF_ONE})


@pytest.mark.parametrize("size", [None, 0])
@pytest.mark.parametrize("name", SPEAK_OF_ONE)
def test_no_command_makes_a_database_unasked(name: str, size: int | None, tmp_path: Path) -> None:
    place = tmp_path / "place"
    (tmp_path / "days.csv").write_text("2026-12-24,x")
    (tmp_path / "tree.json").write_text('[{"id": "1", "name": "x"}]')
    (tmp_path / "staff.csv").write_text("ชื่อ-สกุล,ตำแหน่ง,หน่วยงาน\nนายสมมติ ใจดี,นักวิเคราะห์,สำนักงานจังหวัดลำปาง\n", "utf-8")
    if size is not None:
        place.mkdir()
        (place / "new.db").write_bytes(b"")
    command = Command(f"sqlite:///{place / 'new.db'}", tmp_path)
    SigningKey.create(tmp_path / "key.pem")
    command.environment |= {
        "SAANPHAEN_SECRET_KEY": "k" * 40,
        "SAANPHAEN_AUDIT_KEY": str(tmp_path / "key.pem"),
    }
    arguments = (part.format(folder=tmp_path) for part in SPEAK_OF_ONE[name])

    with refusing_port() as port:
        command.environment |= {"SAANPHAEN_PORT": str(port), "SAANPHAEN_SITE_URL": f"http://127.0.0.1:{port}"}
        answer = command(*name.split(), *arguments)

    assert answer.exit_code == (0 if name == "clocks explain" else 1), answer.output  # that one has a calendar shipped
    assert answer.exit_code == 0 or str(place / "new.db") in answer.output
    found = {path.name: path.stat().st_size for path in place.glob("*")}
    assert found == ({} if size is None else {"new.db": 0})


def test_the_settings_file_names_the_database_and_results_stay_alone(prepared: Command, tmp_path: Path) -> None:
    file = tmp_path / "ตั้งค่า environment"
    file.write_text(f"# ของจังหวัด\nSAANPHAEN_DATABASE_URL='{prepared.url}'\n", "utf-8")

    def run(*arguments: str, **environment: str):
        return CliRunner(env=environment).invoke(cli, list(arguments))

    by_flag = run("--settings", str(file), "calendar", "list", "--year", "2570", "--json")
    by_variable = run("users", "list", **{SETTINGS_FILE_VARIABLE: str(file)})

    assert (by_flag.exit_code, by_variable.exit_code) == (0, 0)
    assert by_flag.stdout.startswith("[")
    assert f"Database: {prepared.url.removeprefix('sqlite:///')}\n" == by_flag.stderr == by_variable.stderr
    elsewhere = run("--settings", str(file), "users", "list", SAANPHAEN_DATABASE_URL=f"sqlite:///{tmp_path}/x.db")
    assert f"{tmp_path}/x.db holds none" in elsewhere.stderr


def test_a_wrong_setting_is_told_with_its_line(tmp_path: Path) -> None:
    file = tmp_path / "environment"
    file.write_text("SAANPHAEN_HOST=::1\nSAANPHAEN_PORT=many\n")

    answer = CliRunner().invoke(cli, ["--settings", str(file), "users", "list"])

    assert answer.exit_code == 1
    assert f"SAANPHAEN_PORT ({file}, line 2): expected the number of a port" in answer.stderr


def test_the_demo_reads_no_settings_file(tmp_path: Path) -> None:
    (tmp_path / "environment").write_text("broken")

    assert CliRunner().invoke(cli, ["--settings", str(tmp_path / "environment"), "demo"]).exit_code == 2


@pytest.mark.parametrize("environment", [None, {"PATH": os.environ["PATH"]}])
def test_no_test_finds_the_settings_of_this_machine(environment: dict[str, str] | None) -> None:
    script = f"import os; print(repr(os.environ.get({SETTINGS_FILE_VARIABLE!r})))"

    answer = subprocess.run([sys.executable, "-c", script], env=environment, capture_output=True, text=True, check=True)

    assert answer.stdout == "''\n"
