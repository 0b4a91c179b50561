"""The image runs the demo, and the manual's commands install, upgrade, copy and recover containers, without root in them.

`compose.py` says what stands in for Docker. Each machine is a clone of the last commit, and the upgrade needs the history.
"""

import datetime as dt
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack, closing, contextmanager
from http import HTTPStatus
from pathlib import Path

import psycopg
import pyotp
import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at
from saanphaen.web.core.config.settings_file import read_file
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import FileRole
from tests.platforms.compose import USER, Compose, build_image, make_tools_image, new_container
from tests.platforms.manual import blocks
from tests.soak.harness.browser import Browser
from tests.soak.harness.site import free_port, wait_for
from tests.support.budget.action_plans import ActionOffice
from tests.support.environment.repository import ROOT
from tests.support.organization.enrolment import SET_UP, enrolment_form
from tests.support.plans.paper_records import PASSWORD
from tests.upgrades.office import Office

pytestmark = pytest.mark.timeout(3600)
PAGE = "deployment.md"
RELEASE_1_1_0 = "f5c4f6a1e"
INIT = "docker compose run --rm init --yes --admin-name Somchai --admin-login admin"
AWKWARD_TEXT = """Pa$sword1 ${HOME} #2 "it's" \\ `id`"""
SERVICES = ("web", "worker", "backups")
OWNERS = """SELECT pg_get_userbyid(relowner) FROM pg_class WHERE relnamespace = 'public'::regnamespace
    UNION SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = 'saanphaen'
    UNION SELECT pg_get_userbyid(proowner) FROM pg_proc JOIN pg_trigger ON tgfoid = pg_proc.oid AND NOT tgisinternal"""


class Machine:
    """A server with a clone of the repository, and a shell in which `docker` is the stand-in."""

    def __init__(self, folder, commit):
        self.folder = folder
        (folder / "ports.json").write_text(json.dumps([free_port(), free_port()]))
        self.compose = Compose(folder)
        self.checkout = self.compose.checkout
        docker = folder / "docker"
        docker.write_text(f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -Pm tests.platforms.compose "$@"\n')
        docker.chmod(0o755)
        self.environment = {name: value for name, value in os.environ.items() if "SAANPHAEN" not in name}
        self.environment |= {"PATH": f"{folder}:{os.environ['PATH']}", "TEST_MACHINE": str(folder)}
        self.environment["RESTIC_CACHE_DIR"] = str(folder / "cache")
        subprocess.run(["git", "clone", "--quiet", "--shared", ROOT, self.checkout], check=True)
        self.run(f"git branch newest && git checkout -qb installed {commit} && git branch --set-upstream-to newest")

    def start(self, script):
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen(
            ["bash", "-ec", script], cwd=self.checkout, env=self.environment, text=True, process_group=0, **streams
        )

    def run(self, script, *, fails=False):
        with self.start(script) as process:
            output = process.communicate()[0]
        assert bool(process.returncode) == fails, f"{script}\n{output}"
        return output

    def saanphaen(self, command):
        return self.run(f"docker compose run --rm --no-deps web {command}")

    def doctor(self):
        self.compose.wait_until_healthy("worker")
        return self.run("docker compose exec -T web saanphaen doctor || test $? = 3")

    @property
    def settings(self):
        return {name: line.value for name, line in read_file(self.volume / "environment").settings.items()}

    @property
    def volume(self):
        return self.compose.volume("data")

    @property
    def url(self):
        password = (self.compose.volume("password") / "password").read_text().strip()
        return f"postgresql://saanphaen:{password}@127.0.0.1:{self.compose.database_port}/saanphaen"

    def query(self, statement):
        with psycopg.connect(self.url) as connection:
            return [row[0] for row in connection.execute(statement)]

    def enrol_administrator(self, output_of_init=None):
        """Set the administrator's password with the link that `init` printed, and return their new authenticator."""
        self.compose.wait_until_healthy("web")
        browser = Browser(self.compose.port, "admin", keep_alive=False)
        if output_of_init:
            code = re.search(r"([\w-]+)$", output_of_init)[1]
            browser.get("/begin")
            browser.post("/begin", {"code": code, "new_password": PASSWORD, "again": PASSWORD})
        browser.get("/sign-in")
        browser.post("/sign-in", {"login": "admin", "password": PASSWORD})
        page = browser.get(SET_UP).text
        assert browser.post(SET_UP, enrolment_form(page)).status == HTTPStatus.OK
        return pyotp.TOTP(re.search(r"[?&;]secret=(\w+)", page)[1])

    def assert_serves(self, authenticator):
        """Check the services, the administrator's sign-in, and that an ordinary role owns everything."""
        for service in SERVICES:
            self.compose.wait_until_healthy(service)
        browser = Browser(self.compose.port, "admin", keep_alive=False)
        browser.get("/sign-in")
        assert "/sign-in/code" in browser.post("/sign-in", {"login": "admin", "password": PASSWORD}).location
        browser.get("/sign-in/code")
        browser.post("/sign-in/code", {"code": authenticator.at(SystemClock().now() + dt.timedelta(seconds=30))})
        assert browser.get("/tasks").status == HTTPStatus.OK
        assert self.query("SELECT rolname FROM pg_roles WHERE rolsuper") == ["postgres"]
        assert self.query(OWNERS) == ["saanphaen"]
        assert "pg_trgm" in self.query("SELECT extname FROM pg_extension")
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            psycopg.connect(self.url, user="postgres")
        assert {path.stat().st_uid for path in self.volume.rglob("*")} == {USER}


@pytest.fixture(scope="module")
def tools(containers):
    make_tools_image(containers)


@pytest.fixture
def new_machine(containers, tools):
    with ExitStack() as stack:

        def create(commit="HEAD"):
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=containers.folder)))
            folder.chmod(0o755)
            machine = Machine(folder, commit)
            stack.callback(machine.compose.stop, ())
            return machine

        yield create


def test_the_default_is_a_shared_demo_that_keeps_its_data_in_one_volume(containers, new_machine):
    machine = new_machine()
    name = build_image(containers, machine.checkout)
    image = json.loads(containers.buildah("inspect", "--type", "image", name))["OCIv1"]["config"]
    port = machine.compose.port
    (mount,) = image["Volumes"]
    options = ["--volume", f"{machine.volume}:{mount}", "--env", f"SAANPHAEN_PORT={port}"]

    with containers.running(new_container(containers, name), image["Entrypoint"] + image["Cmd"], *options) as log:
        wait_for(lambda: re.search("Everybody who has the link|Error", log.read_text()), "the demo")
        link = re.search(r"is ready: http://127.0.0.1:\d+(\S+)", log.read_text())
        assert link, log.read_text()
        browser = Browser(port, "", keep_alive=False)
        assert browser.get("/sign-in").status == HTTPStatus.FORBIDDEN
        assert browser.get(link[1]).location == "/"
        assert "/demo/switch" in browser.get("/sign-in").text

    assert "Loading demo data" not in log.read_text(), "the image has a snapshot"
    assert (machine.volume / "data" / "demo.db").stat().st_uid == USER


def test_a_new_installation_is_healthy_and_backs_up_when_its_database_is_late(new_machine):
    machine = new_machine()
    compose = machine.compose
    build, init, up = blocks(PAGE, "Containers")[1].splitlines()
    assert INIT.startswith(init)
    machine.run(build)
    created = machine.run(INIT)

    compose.stop(["database"])
    compose.start("backups")
    wait_for(lambda: "database" in (machine.folder / "backups.log").read_text(), "a failed backup")
    assert not compose.is_healthy("backups")
    machine.run(up)
    authenticator = machine.enrol_administrator(created)
    compose.wait_until_healthy("backups")

    assert set(re.findall(r"^! (\w+)", machine.doctor(), re.MULTILINE)) <= {"calendar", "backups", "site_url"}
    dead_proxy = f"--env=http_proxy=http://127.0.0.1:{free_port()}"
    assert compose.is_healthy("web", dead_proxy)
    assert compose.is_healthy("worker", dead_proxy)
    assert all(service["logging"]["options"]["max-size"] for service in compose.services.values())
    edit, restart = blocks(PAGE, "Change a container's settings")[0].splitlines()
    assert "GNU nano" in machine.run(f"{edit} --version")
    machine.run(restart)
    machine.assert_serves(authenticator)
    assert len(list(compose.volume("backups").glob("*.backup"))) == 1


def test_an_installation_of_1_1_0_keeps_its_data_and_its_edited_settings(new_machine):
    machine = new_machine(RELEASE_1_1_0)
    machine.run("docker compose build")
    created = machine.run(INIT)
    in_yaml = json.dumps(AWKWARD_TEXT.replace("$", "$$"))
    edits = f"    SAANPHAEN_HELP_CONTACT: {in_yaml}\n    SAANPHAEN_BACKUPS_KEPT: 30\n    NO_PROXY: .example.go.th\n"
    file = machine.checkout / "compose.yaml"
    file.write_text(file.read_text().replace("    SAANPHAEN_HOST:", f"{edits}    SAANPHAEN_HOST:"))
    machine.run("docker compose up --detach")
    authenticator = machine.enrol_administrator(created)
    assert "would be overwritten" in machine.run("git pull", fails=True)
    before = machine.settings

    (prepare,) = blocks(PAGE, "Upgrade containers from 1.1.0")
    machine.run(prepare.partition(" && git pull")[0])  # It is interrupted after the edits have left compose.yaml.
    machine.run(prepare)
    assert "environment: nothing." in machine.run(prepare)
    added = {"SAANPHAEN_HELP_CONTACT": AWKWARD_TEXT, "SAANPHAEN_BACKUPS_KEPT": "30", "NO_PROXY": ".example.go.th"}
    assert machine.settings == before | added | {"PGPORT": str(machine.compose.database_port)}
    assert machine.run("git status --porcelain") == ""

    machine.compose.stop(SERVICES)
    with psycopg.connect(machine.url) as holder:
        holder.execute("LOCK TABLE plan_setting")
        with machine.start("docker compose run --rm owner") as handing_over:
            interrupt = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
            wait_for(lambda: machine.query(interrupt), "the change of owner", 120)
            assert "terminating connection" in handing_over.communicate()[0]
    assert machine.query("SELECT rolname FROM pg_roles WHERE rolsuper") == ["saanphaen"]

    fetch, switch = blocks(PAGE, "Upgrade the containers")
    for commands in (switch, fetch, switch):
        machine.run(commands)
    machine.compose.stop(SERVICES)
    machine.saanphaen("backup /var/backups/saanphaen/upgraded.backup")
    machine.saanphaen("restore --force /var/backups/saanphaen/upgraded.backup")
    machine.run("docker compose up --detach")
    machine.assert_serves(authenticator)


def sign_a_plan(machine):
    """Fill the empty database with a signed plan that has an attachment, and return the plan's key and the file's hash."""
    machine.run("docker compose run --rm owner")
    with closing(ActionOffice(machine.url, machine.volume / "data", opened=False)) as office:
        DataFolder(machine.volume / "data").adopt(identity_at(machine.url))
        office.open_action_plan()
        office.add_project()
        office.upload("evidence.pdf", FileRole.ATTACHMENT, to_edition=False)
        office.play_to("record_letter")
        (file,) = office.rows(PlanFile, PlanFile.name == "evidence.pdf")
    machine.run(f"chown -R {USER}:{USER} {machine.volume}")
    return office.key, file.sha256


@contextmanager
def moved_away(path):
    path.rename(path.with_suffix(".away"))
    yield
    shutil.rmtree(path, ignore_errors=True)
    path.with_suffix(".away").rename(path)


@pytest.fixture
def destination():
    """A small disk of its own for restic's repository, and the password that the office keeps in its safe."""
    with tempfile.TemporaryDirectory() as name:
        disk, password = Path(name, "disk"), Path(name, "offsite.key")
        password.write_text("the sheet in the safe")
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk], check=True)
        yield {"RESTIC_REPOSITORY": str(disk / "saanphaen"), "RESTIC_PASSWORD_FILE": str(password)}
        subprocess.run(["umount", "--lazy", disk], check=True)


def test_failed_runs_spare_the_off_site_copies_and_a_new_machine_is_recovered_from_them(new_machine, destination):
    machine = new_machine()
    machine.environment |= destination
    machine.run("docker compose build && restic init")
    plan, upload = sign_a_plan(machine)
    machine.run(f"{INIT} && docker compose up --detach")
    authenticator = machine.enrol_administrator()
    machine.run(f"echo \"SAANPHAEN_HELP_CONTACT='Pa\\$sword1 #2'\" >>{machine.volume}/environment")
    machine.run("echo SAANPHAEN_PUBLISH=127.0.0.1:8001 >.env")
    machine.run("docker compose exec web sh -c 'mkdir -p data/address-log && touch data/address-log/today.log'")
    machine.saanphaen("audit anchor")
    machine.compose.wait_until_healthy("backups")
    machine.compose.stop(SERVICES)  # The copy needs neither the web server nor the nightly backups.
    copy = blocks(PAGE, "Off-site copies of containers", "text")[0].split()[-1].replace("/srv/saanphaen", ".")
    marker = machine.compose.volume("backups") / "copied-elsewhere"

    def snapshots():
        return [snapshot["id"] for snapshot in json.loads(machine.run("restic snapshots --no-lock --json"))]

    # Any pruning would now delete some of these 16 days.
    identity = (machine.volume / "data/installation-id").read_text().strip()
    machine.run(f'for day in $(seq 10 25); do restic backup --tag {identity} --time "2026-01-$day 04:30:00" .env; done')
    earlier = snapshots()

    def assert_fails_harmlessly(reason):
        assert reason in machine.run(copy, fails=True)
        assert (snapshots(), marker.exists(), (machine.checkout / "var/offsite").exists()) == (earlier, False, False)

    with moved_away(machine.volume):
        assert_fails_harmlessly("Expected the settings file")
    with moved_away(machine.volume / "data/files"):
        assert_fails_harmlessly("does not count as good")
    machine.compose.stop(["database"])
    with moved_away(machine.compose.volume("database")):
        assert_fails_harmlessly("database")
        machine.compose.stop(["database"])
    filler = Path(destination["RESTIC_REPOSITORY"]).with_name("filler")
    machine.run(f"cat /dev/zero >{filler} || truncate --size=-64K {filler}")
    assert_fails_harmlessly("no space left on device")
    filler.unlink()
    with machine.start(copy) as killed:
        wait_for(lambda: any(filler.with_name("saanphaen").glob("locks/" + "?" * 64)), "restic's lock", 120)
        os.killpg(killed.pid, signal.SIGKILL)
    assert set(earlier) <= set(snapshots())

    machine.run(copy)
    assert snapshots()[:-1] == earlier[-13:]
    listing = machine.run("restic ls latest")
    assert "address-log" not in listing
    assert "office-key.pem" in listing
    machine.run("docker compose up --detach")
    assert "! backups" not in machine.doctor()
    machine.run(f"touch --date '2 days ago' {marker}")
    assert "48 hours ago" in machine.doctor()
    machine.compose.stop(())

    recovered = new_machine()
    recovered.environment |= destination
    recovered.run(*blocks(PAGE, "Recover containers on a new machine"))
    assert (recovered.checkout / ".env").read_text() == (machine.checkout / ".env").read_text()
    assert recovered.settings == machine.settings
    assert recovered.settings["SAANPHAEN_HELP_CONTACT"] == "Pa$sword1 #2"
    with Office.opened(recovered.url, recovered.volume / "data", SystemClock().now()) as office:
        history = [
            entry for case in office.engine.instances(business_key=plan) for entry in office.engine.history(case.id)
        ]
        (signed,) = (
            entry.details for entry in history if entry.kind == "edition_decided" and entry.details["outcome"] == "sign"
        )
        assert upload in {file["sha256"] for file in (*signed["files"], *signed["kept"])}
        assert is_intact(office.store, upload)
    recovered.run("docker compose up --detach")
    recovered.assert_serves(authenticator)
    recovered.doctor()
    recovered.compose.stop(())

    kept = snapshots()
    newcomer = new_machine()
    newcomer.environment |= destination
    newcomer.run(f"docker compose build && {INIT} && {copy}")
    assert snapshots()[:-1] == kept
