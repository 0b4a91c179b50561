"""`saanphaen init` sets up an installation, prints the first administrator's link, and is idempotent."""

from __future__ import annotations

import errno
import os
import re
import shutil
import socket
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from saanphaen.engine import SystemClock, open_database
from saanphaen.web.cli import cli
from saanphaen.web.cli.init import folders as places
from saanphaen.web.cli.init import questions, steps
from saanphaen.web.cli.init.systemd import Service, write_units
from saanphaen.web.core.config.settings_file import read_file
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus, find_link, use_link
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.workflows.install import open_engine
from tests.benchmarks.throwaway_postgres import Postgres
from tests.soak.harness.site import free_port
from tests.support.administration.installation import Machine
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked


@pytest.fixture(params=["sqlite", "postgresql"])
def machine(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Machine]:
    if request.param == "sqlite":
        yield Machine(tmp_path, f"sqlite:///{tmp_path / 'ข้อมูล แผน' / 'saanphaen.db'}")
        return
    postgres: Postgres = request.getfixturevalue("postgres")
    url = postgres.create_empty()
    yield Machine(tmp_path, url)
    postgres.drop(url)


@pytest.fixture
def alone(tmp_path: Path) -> Machine:
    """The same for what does not ask the database."""
    return Machine(tmp_path, f"sqlite:///{tmp_path / 'saanphaen.db'}")


def link_of(answer: Result) -> str:
    assert answer.exit_code == 0, answer.output
    address, _, token = answer.stdout.splitlines()[-1].partition("/begin#")
    assert address.startswith("http://127.0.0.1:")
    assert f"Colleagues cannot open {address}" in answer.stdout
    return token


@pytest.mark.both_databases
def test_it_ends_with_a_link_and_run_again_changes_nothing(machine: Machine) -> None:
    begun = machine.begin()
    first = link_of(begun)
    assert "who signs in as somchai@example.go.th or somchai\n" in begun.stdout
    assert f"SAANPHAEN_HELP_CONTACT in {machine.settings}" in begun.stdout
    until = re.search(r"until \d+ \w+ (\d{4}), and replaces", begun.stdout)
    assert until is not None
    assert int(until[1]) - SystemClock().now().year in {0, 1}  # English counts years of the common era
    written, rows = machine.settings.read_bytes(), machine.count()
    second = link_of(machine.begin("--admin-login", "other"))

    assert (machine.settings.read_bytes(), machine.count()) == (written, rows)
    engine = open_engine(machine.url)
    with engine.unit_of_work() as uow:
        assert find_link(uow.session, first, now=uow.now)[1] is LinkStatus.REPLACED
        link, standing = find_link(uow.session, second, now=uow.now)
        assert link is not None
        account = service.any_account(uow.session, login="somchai")
        assert account is not None
        assert (standing, account.id) == (LinkStatus.OPEN, link.account_id)
        assert use_link(uow.session, link.id, now=uow.now)
        service.change_password(uow.session, account, hash_password("ดอกฝ้าย ลำปาง 2569"), now=uow.now)
    engine.close()
    listed = machine("users", "list").stdout
    assert "นายสมชาย ใจดี (สมมติ)" in listed
    assert "nothing left to do" in machine.begin().stdout.splitlines()[-1]


def test_a_mistyped_database_in_the_environment_is_not_taken_for_an_option(alone: Machine, monkeypatch) -> None:
    alone.begin()
    monkeypatch.setenv("SAANPHAEN_DATABASE_URL", f"{alone.url}x")

    refused = alone("init", "--yes", "--language", "en")

    assert ("Correct SAANPHAEN_DATABASE_URL" in refused.stderr, "has no effect" in refused.output) == (True, False)


def test_settings_and_keys_are_for_the_service_alone(alone: Machine) -> None:
    made = alone.begin(
        "--site-url",
        "https://plans.example.go.th",
        "--mail-server",
        "smtp://mail.example.go.th",
        "--admin-login",
        "๑๒ก",
    )

    assert "12ก" in alone("users", "list").stdout, made.output  # however digits are typed at the door
    settings = {name: one.value for name, one in read_file(alone.settings).settings.items()}
    assert settings["SAANPHAEN_MAIL_FROM"] == "saanphaen@plans.example.go.th"
    assert (settings["SAANPHAEN_COOKIE_SECURE"], settings["SAANPHAEN_TRUSTED_PROXIES"]) == ("1", "1")
    assert settings["SAANPHAEN_UNITS_MANAGE_STAFF"] == "1"
    key = Path(settings["SAANPHAEN_AUDIT_KEY"])
    for path in (alone.settings, key, alone.data / "office-key.pem", Path(alone.url.removeprefix("sqlite:///"))):
        assert path.stat().st_mode & 0o777 == 0o600
    assert alone.data.stat().st_mode & 0o777 == 0o700
    assert [path.name for path in alone.settings.parent.iterdir() if path.name.startswith(".")] == []


@pytest.mark.parametrize(
    "step", ["write_settings", "make_audit_key", "deploy_missing", "make_administrator", "invite_administrator"]
)
def test_whatever_interrupted_it_it_is_run_again(alone: Machine, monkeypatch: pytest.MonkeyPatch, step: str) -> None:
    room = places if hasattr(places, step) else steps
    act: Callable[..., object] = getattr(room, step)

    def act_and_fail(*given: object, **named: object) -> None:
        if step != "write_settings":
            act(*given, **named)
        raise OSError(errno.ENOSPC, "No space left on device", str(alone.data))

    with monkeypatch.context() as patch:
        patch.setattr(room, step, act_and_fail)
        refused = alone.begin()
    assert refused.exit_code == 1
    assert refused.stderr.splitlines()[-1] == f"Error: {alone.data}: No space left on device"

    assert link_of(alone.begin())
    assert alone.count()["org_person"] == alone.count()["web_account"] == 1


def test_what_the_environment_says_wins_over_what_is_usual(alone: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    """Behind a proxy above all: the address of the site does not tell where the pages listen."""
    monkeypatch.chdir(alone.settings.parents[1])
    monkeypatch.setenv("SAANPHAEN_PORT", "many")
    refused = alone.begin("--site-url", "https://plans.example.go.th:8162")
    assert "SAANPHAEN_PORT: expected the number of a port" in refused.output
    assert not alone.settings.exists()

    port = str(free_port())
    said = {
        "PORT": port,
        "HOST": "127.0.0.2",
        "TRUSTED_PROXIES": "2",
        "SECRET_KEY": "k" * 40,
        "WORKERS": "3",
        "BACKUP_DIR": "nights",
        "SITE_URL": "https://other.example.go.th",
    }
    for name, value in said.items():
        monkeypatch.setenv(f"SAANPHAEN_{name}", value)
    assert alone.begin("--site-url", "https://plans.example.go.th:8162").exit_code == 0

    written = {name.removeprefix("SAANPHAEN_"): one.value for name, one in read_file(alone.settings).settings.items()}
    wanted = said | {"BACKUP_DIR": str(Path.cwd() / "nights"), "SITE_URL": "https://plans.example.go.th:8162"}
    assert {name: written[name] for name in said} == wanted
    assert (written["COOKIE_SECURE"], Path("nights").is_dir()) == ("1", True)


def test_what_root_brought_back_is_given_to_the_service(monkeypatch: pytest.MonkeyPatch) -> None:
    if os.geteuid() != 0:
        pytest.skip("only root can change the owner of a file")
    monkeypatch.setattr(steps, "unreadable_program", lambda: None)  # the tests' own may stand in root's home
    with tempfile.TemporaryDirectory() as name:  # pytest's own folders are for one account alone
        Path(name).chmod(0o755)
        _give_back(Path(name))


def _give_back(folder: Path) -> None:
    alone = Machine(folder, f"sqlite:///{folder / 'ข้อมูล แผน' / 'saanphaen.db'}")
    assert alone.begin().exit_code == 0
    places_of_it = [alone.settings, alone.settings.with_name("anchors.pem"), alone.data, alone.data / "saanphaen.db"]
    (alone.data / "files").mkdir()
    for name in ("file-store", "address-log"):
        (alone.data / name).mkdir()
    assert {path.owner() for path in places_of_it} == {"root"}  # as after a copy

    answer = alone.begin("--account", "nobody")

    assert answer.exit_code == 0, answer.output
    assert {path.owner() for path in [*places_of_it, alone.data / "files"]} == {"nobody"}
    assert f"Owner changed to nobody: {alone.data}" in answer.stdout

    shutil.chown(alone.data, "root")
    (alone.data / "payroll").write_text("theirs")
    assert f"chown nobody: {alone.data}" in alone.begin("--account", "nobody").stderr
    assert (alone.data / "payroll").owner() == "root"


def test_a_backup_comes_back_only_where_there_is_a_place(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "x.backup").write_text("")

    answer = CliRunner(env={"SAANPHAEN_DATABASE_URL": None, "DATABASE_URL": None}).invoke(cli, ["restore", "x.backup"])

    assert (answer.exit_code, "`saanphaen init`" in answer.stderr) == (1, True)
    assert [path.name for path in tmp_path.iterdir()] == ["x.backup"]


def test_a_process_that_was_changed_stays_as_it_is(alone: Machine) -> None:
    alone.begin()
    engine = open_engine(alone.url)
    deploy_unchecked(engine, process("consultation").start().script("do", "= 1", "x").end().file())
    before = alone.count()["bpm_process_definition"]
    engine.close()

    assert alone.begin().exit_code == 0
    assert alone.count()["bpm_process_definition"] == before


def test_it_asks_for_what_no_option_says_and_asks_again(alone: Machine) -> None:
    answers = f"mysql://x/y\n{alone.url}\n\n\n\nsomchai\n\n\n"

    answer = alone("init", "--language", "th", "--data-dir", str(alone.data), answers=answers)

    assert answer.exit_code == 0, answer.output
    assert "Error: โปรดระบุในรูปแบบ sqlite:///FILE" in answer.stderr
    assert "Error: โปรดระบุอีเมล" in answer.stderr
    assert "โฟลเดอร์เก็บข้อมูล" not in answer.stderr  # an option has said it
    assert "ใช้ชื่อ admin เข้าสู่ระบบ" in answer.stdout


def test_without_answers_nothing_is_written(alone: Machine) -> None:
    answer = alone("init", answers="")

    assert (answer.exit_code, "--yes" in answer.stderr) == (1, True)
    assert not alone.settings.parent.exists()


def test_what_is_in_the_way_is_told_before_anything_is_written(alone: Machine, tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        assert f"listens on {port}" in alone.begin("--site-url", f"http://127.0.0.1:{port}").stderr
    assert "http:// before it" in alone.begin("--site-url", "127.0.0.1:8303").stderr
    database = open_database(alone.url)
    with database.begin() as connection:
        connection.exec_driver_sql("CREATE TABLE payroll (name TEXT)")
    database.dispose()
    assert "holds other tables" in alone.begin().stderr
    assert not alone.settings.parent.exists()

    (tmp_path / "etc").write_text("a file, no folder")
    assert "may not write to" in alone.begin().stderr


def test_units_name_the_program_the_settings_and_where_it_writes(tmp_path: Path) -> None:
    about = Service(account="plans", settings=tmp_path / "100 %", folders=[Path("/srv/แผน 1"), Path("/srv/b")])

    first = dict(write_units(tmp_path, about))
    text = (tmp_path / "saanphaen-web.service").read_text("utf-8")

    assert {*first.values()} == {True}
    assert {path.name for path in first} >= {
        "saanphaen-web.service",
        "saanphaen-worker@.service",
        "saanphaen-doctor.timer",
    }
    assert {*dict(write_units(tmp_path, about)).values()} == {False}
    assert "User=plans\n" in text
    assert f"EnvironmentFile={tmp_path}/100 %%\n" in text
    assert f'--settings "{tmp_path}/100 %%" serve\n' in text
    assert 'ReadWritePaths="/srv/แผน 1" /srv/b\n' in text


@pytest.mark.parametrize("way", ["option", "answer"])
def test_an_address_for_this_machine_alone_is_told_and_how_it_is_corrected(
    alone: Machine, monkeypatch: pytest.MonkeyPatch, way: str
) -> None:
    monkeypatch.setattr(questions, "is_free", lambda _host, _port: True)  # whoever has that port just now
    address = "http://127.0.0.1:8104"
    if way == "option":
        begun = alone.begin("--site-url", address)
    else:
        answers = f"{address}\n\nสมมติ\n\n\n"
        begun = alone(
            "init", "--language", "en", "--data-dir", str(alone.data), "--database", alone.url, answers=answers
        )
    assert f"Colleagues cannot open {address} because" in begun.stdout, begun.output
    assert f"Nobody else can open {address}" in alone("users", "invite", "--area", "TH", "--links", "csv").stderr
    assert "has no effect" not in alone.begin("--site-url", address).stdout
    before = alone.settings.read_bytes()

    again = alone.begin("--site-url", "https://plans.example.go.th")

    line = read_file(alone.settings).settings["SAANPHAEN_SITE_URL"].line
    assert f"--site-url has no effect because the settings already exist. Add this to {alone.settings}" in again.stdout
    assert f"  SAANPHAEN_SITE_URL=https://plans.example.go.th  (line {line})\n" in again.stdout
    assert "  SAANPHAEN_COOKIE_SECURE=1  (a new line)\n" in again.stdout
    assert alone.settings.read_bytes() == before
    secret = alone.begin("--mail-server", "smtp://u:hidden@mail.example.go.th").stdout
    assert ("SAANPHAEN_SMTP_URL=…  (a new line)" in secret, "hidden" in secret) == (True, False)


def test_an_installation_that_has_lost_its_administrator_gets_a_new_one(alone: Machine) -> None:
    alone.begin()
    database = open_database(alone.url)
    with database.begin() as connection:  # as no command or page does it
        connection.exec_driver_sql("UPDATE org_holding SET valid_to = valid_from")
    database.dispose()

    again = alone.begin("--admin-login", "second")

    assert again.exit_code == 0, again.output
    assert "Administrator: นายสมชาย ใจดี (สมมติ)" in again.output
    assert again.output.splitlines()[-1].startswith("http"), "the link for the password"


@pytest.mark.both_databases
def test_the_scope_changes_only_when_the_operator_names_one(machine: Machine) -> None:
    assert machine.begin("--serves", "NORTH").exit_code == 2
    assert not machine.settings.exists()
    national = machine.begin().stdout
    assert ("PostgreSQL is recommended" in national) == machine.url.startswith("sqlite")
    provincial = machine.begin("--serves", "TH-55").stdout
    assert ("Nan (TH-55)" in provincial, "PostgreSQL is recommended" in provincial) == (True, False)
    assert ["National review needs one shared" in output for output in (national, provincial)] == [False, True]
    assert "Nan (TH-55)" in machine.begin().stdout
    assert "(NU2)" in machine.begin("--serves", "nu2").stdout
    assert machine("scope", "--serves", "TH-99").exit_code == 2
    assert '"serves": "NU2"' in machine("scope", "--json").stdout
    assert "(TH)" in machine("scope", "--serves", "TH").stdout


def test_the_interview_asks_whom_it_serves(alone: Machine) -> None:
    answer = alone("init", "--data-dir", str(alone.data), "--database", alone.url, answers="\n" * 5 + "ไม่มี\nน่าน\n")
    assert "(TH-55)" in answer.stdout
