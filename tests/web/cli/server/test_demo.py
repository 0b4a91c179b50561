"""`saanphaen demo` as a subprocess: installation, loading data, serving, start-up errors and shutdown."""

from __future__ import annotations

import http.client
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.web.administration.backups.data_folder import DEMO_IDENTITY, DataFolder, identity_at
from saanphaen.web.cli.demo import _ensure_demo_data
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import without_installation
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.simulation.demo.marker import DemoRefused
from tests.support.command import Command
from tests.support.engine.bpmn import process
from tests.support.engine.host_program import run_host
from tests.support.environment.distributions import contents, contents_of_sdist, install, sdist, wheel_of_a_git_url
from tests.support.speedups.sampling import IN_FULL
from tests.upgrades.promises import PROMISES

# The first one waits for a build and an installation, on a machine that is busy.
pytestmark = [pytest.mark.timeout(900), pytest.mark.usefixtures("warm_starts")]
TIMEOUT = 120.0
OURS = (sys.executable, "-m", "saanphaen.web.cli")
REPLAYED = {"SAANPHAEN_SITE_URL": "http://localhost:8000"}  # the snapshot's documents name another site
# As on the days when that year has not ended; tests/acceptance/simulation/test_demo.py loads it too.
WITHOUT_LAST_YEAR = """
import datetime as dt, types
from saanphaen.web.cli import main
from saanphaen.workflows.simulation.demo import build as demo
demo.last_year = lambda: [types.SimpleNamespace(at=dt.datetime(9000, 1, 1, tzinfo=dt.UTC))]
main()
"""


class Demo:
    """A running demo with what it has written."""

    def __init__(self, folder: Path, *arguments: str, program: Sequence[str | Path], **environment: str) -> None:
        clean = without_installation(os.environ)
        self.log = folder / "demo.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [*program, "demo", "--port", "0", *arguments],
                env={**clean, "SAANPHAEN_DATA_DIR": str(folder), "PYTHONUNBUFFERED": "1", **environment},
                cwd=folder,
                stdout=log,
                stderr=subprocess.STDOUT,
            )

    @property
    def output(self) -> str:
        return self.log.read_text("utf-8")

    def port(self) -> int:
        """Wait until it says that it is ready."""
        deadline, seen = time.monotonic() + TIMEOUT, set()
        while time.monotonic() < deadline:
            if (lines := set(self.output.splitlines())) != seen:  # it reports progress
                deadline, seen = time.monotonic() + TIMEOUT, lines
            found = re.search(r"ready: http://127\.0\.0\.1:(\d+)", self.output)
            if found:
                return int(found[1])
            assert self.process.poll() is None, self.output
            time.sleep(0.05)
        raise AssertionError(self.output)

    def ends(self) -> int:
        """Wait for its end and return its status."""
        return self.process.wait(TIMEOUT)


@contextmanager
def running(folder: Path, *arguments: str, program: Sequence[str | Path] = OURS, **environment: str) -> Iterator[Demo]:
    demo = Demo(folder, *arguments, program=program, **environment)
    try:
        yield demo
    finally:
        if demo.process.poll() is None:
            demo.process.terminate()
            demo.process.wait(TIMEOUT)


def sign_in_page(port: int) -> str:
    asking = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    asking.request("GET", "/sign-in")
    answer = asking.getresponse()
    text = answer.read().decode("utf-8")
    asking.close()
    assert answer.status == 200
    return text


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def wait_for(happens: Callable[[], bool], within: float = TIMEOUT) -> None:
    deadline = time.monotonic() + within
    while not happens():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def workers(folder: Path) -> int:
    """Count the workers that have told of themselves."""
    engine = open_engine(f"sqlite:///{folder / 'demo.db'}")
    with engine.reading() as read:
        count: int = read.session.connection().exec_driver_sql("SELECT count(*) FROM web_worker").scalar_one()
    engine.close()
    return count


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What pip makes of a git URL."""
    return wheel_of_a_git_url(tmp_path_factory.mktemp("packed"))


@pytest.fixture(scope="module")
def installed(wheel: Path) -> Path:
    """The command as people have it who know no checkout: in an environment of its own."""
    return install(wheel, wheel.parent / "environment")


@pytest.fixture(scope="module")
def filled(installed: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of a demo that was started once, as it was installed; before that, a start was interrupted."""
    folder = tmp_path_factory.mktemp("demo")
    with running(folder, **REPLAYED) as interrupted:
        wait_for((folder / "demo.db.loading").exists)
        interrupted.process.kill()
        interrupted.ends()
    assert not (folder / "demo.db").exists()

    old_clock = folder / "demo-state" / "clock-offset"  # left by an earlier demo database
    old_clock.parent.mkdir()
    old_clock.write_text("86400")
    program = [installed] if IN_FULL else [installed.with_name("python"), "-c", WITHOUT_LAST_YEAR]
    with running(folder, program=program) as demo:
        port = demo.port()
        assert re.findall(r"Loading demo data: (\d+) %", demo.output) == [str(n) for n in range(0, 101, 10)]
        assert not old_clock.exists()
        page = sign_in_page(port)
        assert "ดูการแจ้งเมื่องานเกินกำหนด" in page
        assert "ผู้ว่าราชการจังหวัดลำปาง" in page
        assert "สำนักงานจังหวัด" in page
        wait_for(lambda: workers(folder) == 1)
        for asked in (signal.SIGINT, signal.SIGTERM):  # one that it did not heed would end it with another status
            demo.process.send_signal(asked)
        started = time.monotonic()
        assert demo.ends() == 0
    assert time.monotonic() - started < 30
    assert is_free(port)
    assert sorted(path.name for path in folder.glob("demo.db*")) == ["demo.db"]
    assert workers(folder) == 0  # it has said good-bye
    with closing(open_engine(f"sqlite:///{folder / 'demo.db'}")) as engine, engine.reading() as read:
        assert set(read.session.scalars(select(Printing.state))) == {"ready"}
    return folder


@pytest.fixture
def folder(filled: Path, tmp_path: Path) -> Path:
    shutil.copytree(filled, tmp_path / "demo")
    return tmp_path / "demo"


def test_a_git_url_and_an_sdist_bring_front_end_and_thai(wheel: Path, tmp_path: Path) -> None:
    """What is tried with the one holds for the other: an sdist has all that is installed, so that nobody needs Node."""
    installed, packed = contents(wheel), contents_of_sdist(sdist(tmp_path))

    assert {name.partition("/")[0] for name in installed} == {"saanphaen"}
    installed = {name.removeprefix("saanphaen/"): checksum for name, checksum in installed.items()}
    installed = {name if "/" in name else f"engine/top-level/{name}": checksum for name, checksum in installed.items()}
    assert installed.items() <= packed.items()
    assert {"engine/top-level/py.typed", "migrations/env.py"} <= installed.keys()
    assert "web/static/dist/.sources" in packed  # by which the build knows that it is done
    assert "web/static/dist/manifest.json" in installed
    assert "web/templates/api/reference.html" in installed
    assert "web/translations/th/LC_MESSAGES/messages.mo" in installed
    assert not [name for name in packed if "node_modules" in name]


def test_a_host_with_the_same_module_names_embeds_the_wheel(installed: Path, tmp_path: Path) -> None:
    run_host(installed.with_name("python"), tmp_path, "before")


TYPED_HOST = """\
from saanphaen import BpmnError, Job, ProcessEngine, Worker, events
from engine import OWN
with ProcessEngine.open() as opened, opened.unit_of_work() as uow:
    reveal_type(opened.start("p").id)
    reveal_type(uow.jobs.get(OWN).retries)
    reveal_type(BpmnError("a").code)
    opened.start(OWN)
@Worker(opened).job("a")
def work(job: Job) -> dict[str, int]:
    return {"id": job.id}
"""


def test_a_type_checker_sees_the_wheels_engine_and_the_hosts_module(installed: Path, tmp_path: Path) -> None:
    (tmp_path / "engine.py").write_text("OWN = 1")
    (tmp_path / "host.py").write_text(TYPED_HOST)
    (tmp_path / "mypy.ini").write_text("[mypy]\nstrict = True\n[mypy-sqlalchemy.*,alembic.*]\nfollow_imports = skip")
    mypy = [sys.executable, "-m", "mypy", "--python-executable", installed.with_name("python"), "host.py"]

    output = subprocess.run(mypy, cwd=tmp_path, capture_output=True, text=True, check=False).stdout

    assert re.findall(r'Revealed type is "(?:builtins\.)?(.+)"', output) == ["str", "int", "str"], output
    assert re.findall(r"(\d+): error: .*\[(.+)\]", output) == [("7", "arg-type")], output


def test_the_documented_imports_work_from_the_wheel(installed: Path, tmp_path: Path) -> None:
    names = json.loads(PROMISES.read_text("utf-8"))["imports"]
    program = "import pkgutil, sys; [pkgutil.resolve_name(name) for name in sys.argv[1:]]"

    assert "saanphaen.workflows.install.open_engine" in names
    subprocess.run([installed.with_name("python"), "-I", "-c", program, *names], cwd=tmp_path, check=True)


def test_an_installed_product_begins_an_installation(installed: Path, tmp_path: Path) -> None:
    said = subprocess.run(
        [installed, "--settings", tmp_path / "environment", "init", "--yes", "--admin-name", "นายสมมติ ใจดี"],
        env=without_installation(os.environ),
        cwd=tmp_path,
        check=True,
        capture_output=True,
        text=True,
    ).stdout

    assert re.search(r"/begin#\S+", said)
    assert (tmp_path / "data" / "saanphaen.db").is_file()


def test_a_restart_loads_nothing_keeps_what_was_changed_and_its_parts_end_even_when_it_is_killed(folder: Path) -> None:
    url = f"sqlite:///{folder / 'demo.db'}"
    engine = open_engine(url)
    with engine.reading() as read:
        shipped = read.deployments.latest("cluster-plan")
        files = read.deployments.files(shipped.id)
    changed = files["cluster-plan.bpmn"].replace('name="ยกร่างแผน"'.encode(), 'name="ยกร่างแผนฉบับแรก"'.encode())
    assert changed != files["cluster-plan.bpmn"]
    engine.deploy(files | {"cluster-plan.bpmn": changed})
    engine.close()
    written = (folder / "demo.db").stat().st_size

    with running(folder) as demo:
        port = demo.port()
        assert (folder / "demo.db").stat().st_size == written  # what a worker writes stands in the log beside it
        demo.process.kill()
        demo.ends()
        wait_for(lambda: is_free(port), within=30)

    engine = open_engine(url)
    with engine.reading() as read:
        assert read.deployments.latest("cluster-plan").version == shipped.version + 1
    engine.close()


def test_a_database_that_it_did_not_make_is_refused_untouched(sqlite_url: str, tmp_path: Path) -> None:
    engine = open_engine(sqlite_url)
    engine.deploy(process("real").start().script("do", "= 1", "x").end().file())
    engine.start("real")
    engine.close()

    with running(tmp_path, SAANPHAEN_DATABASE_URL=sqlite_url) as demo:
        assert demo.ends() == 1

    assert "the demo made" in demo.output
    assert "Traceback" not in demo.output
    engine = open_engine(sqlite_url)
    assert len(engine.instances()) == 1
    engine.close()


@pytest.mark.parametrize("fresh", [False, True])
def test_an_older_database_that_it_did_not_make_is_not_upgraded(sqlite_url: str, tmp_path: Path, fresh: bool) -> None:
    command = Command(sqlite_url, tmp_path)
    assert command("db", "downgrade", "20270104_0900", "--yes").exit_code == 0

    with pytest.raises(DemoRefused):
        _ensure_demo_data(Settings(database_url=sqlite_url, data_dir=tmp_path, demo=True), fresh=fresh)

    assert "database 20270104_0900" in command("db", "current").stdout


def test_it_keeps_the_identity_that_the_data_folder_records(sqlite_url: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("saanphaen.workflows.simulation.demo.build.load", lambda *_arguments, **_options: True)
    for sample in ("sample_import", "sample_proposal", "sample_requests"):
        monkeypatch.setattr(f"saanphaen.web.simulation.demo.{sample}.add_{sample}", lambda _engine: None)
    assert Command(sqlite_url, tmp_path)("db", "upgrade").exit_code == 0
    recorded = DataFolder(tmp_path).owner()
    assert recorded not in {"", DEMO_IDENTITY}

    monkeypatch.setattr(
        "saanphaen.web.cli.demo._restore", lambda _settings, new, **_options: shutil.copy(os.devnull, new)
    )

    for url in (sqlite_url, f"sqlite:///{tmp_path}/demo.db"):  # the folder's own database, and a new one
        _ensure_demo_data(Settings(database_url=url, data_dir=tmp_path, demo=True), fresh=False)

    assert (DataFolder(tmp_path).owner(), identity_at(sqlite_url).id) == (recorded, recorded)


def test_fresh_throws_away_only_what_the_demo_made(folder: Path, sqlite_url: str, tmp_path: Path) -> None:
    open_engine(sqlite_url).close()

    with running(tmp_path, "--fresh", SAANPHAEN_DATABASE_URL=sqlite_url) as refused:
        assert refused.ends() == 1
    assert Path(sqlite_url.removeprefix("sqlite:///")).exists()

    with running(folder, "--fresh", **REPLAYED) as demo:
        wait_for((folder / "demo.db.loading").exists)
        assert not (folder / "demo.db").exists()
        demo.process.kill()


def test_a_port_that_is_taken_is_said_before_anything_is_loaded(tmp_path: Path) -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        with running(tmp_path, "--port", str(taken.getsockname()[1])) as demo:
            assert demo.ends() == 1

    assert "to be free" in demo.output
    assert not list(tmp_path.glob("*.db*"))
