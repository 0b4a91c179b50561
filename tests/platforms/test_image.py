"""The image runs the demo, and the command of each service in compose.yaml, without root.

Buildah has no networks, named volumes or health checks. So each command runs with folders as its volumes and with the
services' names pointing at this machine, and Debian's PostgreSQL 17 stands in for the database's image.
"""

import json
import re
import shutil
import socket
import time
from contextlib import ExitStack
from http import HTTPStatus

import pytest
import yaml

from tests.platforms.containers import BASE, CERTIFICATES
from tests.soak.harness.browser import Browser
from tests.soak.harness.site import free_port, wait_for
from tests.support.environment.repository import ROOT

pytestmark = pytest.mark.timeout(3600)
IMAGE = "localhost/saanphaen"
USER = 10001
SERVICES = yaml.safe_load((ROOT / "compose.yaml").read_text("utf-8"))["services"]


@pytest.fixture(scope="module")
def image(containers):
    """The image's configuration."""
    options = ["--pull-never", "--build-arg", f"BASE={BASE}", "--secret", f"id=certificates,src={CERTIFICATES}"]
    containers.buildah("build", *options, "--tag", IMAGE, ROOT)
    return json.loads(containers.buildah("inspect", "--type", "image", IMAGE))["OCIv1"]["config"]


def new_container(containers):
    """Create a container without the image's own volume, which buildah would sometimes mount instead of ours."""
    name = containers.create(IMAGE)
    containers.buildah("config", "--volume", "/var/lib/saanphaen-", name)
    return name


def volume(containers, name):
    folder = containers.folder / f"volume-{name}"
    folder.mkdir(exist_ok=True)
    shutil.chown(folder, USER, USER)
    return folder


def test_the_default_is_a_shared_demo_that_keeps_its_data_in_one_volume(containers, image):
    port = free_port()
    (mount,) = image["Volumes"]
    data = volume(containers, "demo")
    options = ["--volume", f"{data}:{mount}", "--env", f"SAANPHAEN_PORT={port}"]

    with containers.running(new_container(containers), image["Entrypoint"] + image["Cmd"], *options) as log:
        wait_for(lambda: re.search("Everybody who has the link|Error", log.read_text()), "the demo")
        link = re.search(r"is ready: http://127.0.0.1:\d+(\S+)", log.read_text())
        assert link, log.read_text()
        browser = Browser(port, "", keep_alive=False)
        assert browser.get("/sign-in").status == HTTPStatus.FORBIDDEN
        assert browser.get(link[1]).location == "/"
        assert "/demo/switch" in browser.get("/sign-in").text

    assert "Loading demo data" not in log.read_text(), "the image has a snapshot"
    assert (data / "data" / "demo.db").stat().st_uid == USER


class Compose:
    """Runs the commands of compose.yaml. The web server and the database get free ports instead of their own."""

    def __init__(self, containers, image):
        self.containers = containers
        self.port = free_port()
        self.database_port = free_port()
        self._entrypoint = image["Entrypoint"]

    def run(self, service, *arguments):
        return self.containers.run(
            new_container(self.containers), self._command(service, arguments), *self.options(service)
        )

    def shell(self, service, script):
        copy = f"--volume={volume(self.containers, 'copy')}:/copy"
        return self.containers.run(new_container(self.containers), ["sh", "-c", script], *self.options(service), copy)

    def up(self, service):
        return self.containers.running(
            new_container(self.containers), self._command(service, ()), *self.options(service)
        )

    def is_healthy(self, service):
        kind, *words = self._local(SERVICES[service]["healthcheck"]["test"])
        try:
            command = words if kind == "CMD" else ["sh", "-c", *words]
            self.containers.run(new_container(self.containers), command, *self.options(service))
        except AssertionError:
            time.sleep(2)
            return False
        return True

    def _command(self, service, arguments):
        definition = SERVICES[service]
        return self._local(
            [*definition.get("entrypoint", self._entrypoint), *(arguments or definition.get("command", ()))]
        )

    def _local(self, words):
        places = {
            "$$": "$",
            "@database/": f"@127.0.0.1:{self.database_port}/",
            "//web:": "//127.0.0.1:",
            ":8000/": f":{self.port}/",
        }
        for name, place in places.items():
            words = [word.replace(name, place) for word in words]
        return words

    def options(self, service):
        definition = SERVICES[service]
        mounts = (mount.split(":", 1) for mount in definition["volumes"])
        environment = {**definition.get("environment", {}), "SAANPHAEN_PORT": self.port}
        return [
            *(f"--volume={volume(self.containers, name)}:{place}" for name, place in mounts),
            *(f"--env={name}={value}" for name, value in environment.items()),
        ]


def running_database(compose):
    """Run PostgreSQL with the user, the password file and the locale that compose.yaml gives the database's image."""
    containers = compose.containers
    definition = SERVICES["database"]
    given = definition["environment"]
    version = definition["image"].partition(":")[2]
    server = containers.create(BASE)
    containers.run(
        server, ["sh", "-c", f"apt-get update && apt-get install --yes --no-install-recommends postgresql-{version}"]
    )
    script = f"""PATH=/usr/lib/postgresql/{version}/bin:$PATH
        initdb -D /var/lib/postgresql/data -U {given["POSTGRES_USER"]} --pwfile {given["POSTGRES_PASSWORD_FILE"]} --auth-host scram-sha-256 \\
            {given["POSTGRES_INITDB_ARGS"]} &&
        echo 'CREATE DATABASE {given["POSTGRES_USER"]}' | postgres --single -D /var/lib/postgresql/data postgres &&
        exec postgres -D /var/lib/postgresql/data -k /var/lib/postgresql -p {compose.database_port}"""
    password = f"--volume={volume(containers, 'password')}:/run/saanphaen:ro"
    return containers.running(server, ["sh", "-c", script], "--user", "postgres", password)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_the_services_make_a_healthy_installation_that_can_be_upgraded_and_restored(containers, image):
    compose = Compose(containers, image)
    compose.run("password")
    password = (volume(containers, "password") / "password").read_text()
    compose.run("password")
    assert (volume(containers, "password") / "password").read_text() == password

    with ExitStack() as stack:
        stack.enter_context(running_database(compose))
        wait_for(lambda: listens(compose.database_port), "the database")
        created = compose.run("init", "--yes", "--admin-name", "นายสมมติ ใจดี", "--admin-email", "somchai@example.go.th")
        with ExitStack() as services:
            assert not compose.is_healthy("backups")
            for service in ("web", "worker", "backups"):
                log = services.enter_context(compose.up(service))
                wait_for(lambda service=service: compose.is_healthy(service), f"{service}, which logs to {log}", 120)
            link = re.search(r"http://[^/]+(/\S+)$", created)[1]
            assert Browser(compose.port, "", keep_alive=False).get(link).status < HTTPStatus.BAD_REQUEST
            report = compose.shell("web", "saanphaen doctor; echo status $?")
            assert report.endswith("status 3"), "a new installation has warnings, but no problems"
            assert set(re.findall(r"^! (\w+)", report, re.MULTILINE)) <= {"calendar", "backups", "site_url"}, report
        for step in (("db", "upgrade"), ("audit", "verify"), ("deploy",)):
            compose.run("web", *step)

    folders = "var/lib/saanphaen run/saanphaen var/backups/saanphaen"
    compose.shell("web", f"tar --create -C / --exclude=var/lib/saanphaen/data/files {folders} >/copy/all.tar")
    for name in ("data", "backups", "password"):
        shutil.rmtree(volume(containers, name))
    compose.shell("password", "tar --extract -C / </copy/all.tar")
    compose.run("password")
    with running_database(compose):
        wait_for(lambda: listens(compose.database_port), "the new database")
        (backup,) = volume(containers, "backups").glob("*.backup")
        compose.run("web", "restore", f"/var/backups/saanphaen/{backup.name}")
        compose.run("web", "audit", "verify")
        assert "somchai" in compose.run("web", "users", "list")

    assert {path.stat().st_uid for path in volume(containers, "data").rglob("*")} == {USER}
