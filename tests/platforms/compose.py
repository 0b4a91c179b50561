"""Stands in for `docker compose`, so that the manual's commands run as they are printed, without a container engine.

Debian 13's real Compose reads the files, and buildah runs each service's command. Volumes are folders, the services
share this machine's network on free ports, and Debian's PostgreSQL 17 is set up as the database's image would do it.
Nothing here restarts a service, rotates a log or pulls an image.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from tests.platforms.containers import BASE, CERTIFICATES, Containers, stop_command

TOOLS = "localhost/postgresql-and-compose"
USER = 10001
HOSTS = ["--add-host=database:127.0.0.1", "--add-host=web:127.0.0.1"]
START_DATABASE = """PATH=/usr/lib/postgresql/17/bin:$PATH
    export PGDATA=/var/lib/postgresql/data
    if [ ! -e $PGDATA/PG_VERSION ]; then
        initdb -U $POSTGRES_USER --pwfile $POSTGRES_PASSWORD_FILE --auth-host scram-sha-256 $POSTGRES_INITDB_ARGS
        echo "CREATE DATABASE $POSTGRES_USER" | postgres --single postgres
    fi
    exec postgres -k /tmp"""


def make_tools_image(containers):
    container = containers.create(BASE)
    install = "apt-get update && apt-get install --yes --no-install-recommends postgresql-17 docker-compose"
    containers.run(container, ["sh", "-c", f"{install} && usermod --uid 999 postgres"])
    containers.buildah("commit", "--quiet", "--rm", container, TOOLS)


def build_image(containers, source):
    """Build the image of a checkout's commit unless it exists, and return its name."""
    commit = subprocess.run(["git", "rev-parse", "HEAD"], cwd=source, check=True, capture_output=True, text=True)
    name = f"localhost/saanphaen:{commit.stdout.strip()}"
    if name not in containers.buildah("images", "--format", "{{.Name}}:{{.Tag}}").split():
        options = ["--pull-never", "--build-arg", f"BASE={BASE}", "--secret", f"id=certificates,src={CERTIFICATES}"]
        containers.buildah("build", *options, "--tag", name, source)
    return name


def new_container(containers, image, *options):
    """Create a container without the image's own volume, which buildah would sometimes mount instead of ours."""
    name = containers.create(image, *options)
    containers.buildah("config", "--volume", "/var/lib/saanphaen-", name)
    return name


class Compose:
    """The project of one machine. Its state is in `folder`, because each command is a process of its own."""

    def __init__(self, folder, file=None):
        self.folder = folder
        self.checkout = folder / "saanphaen"
        self._file = file
        self.containers = Containers(folder.parent)
        self.port, self.database_port = json.loads((folder / "ports.json").read_text())

    @property
    def services(self):
        """The services as Compose resolves them. The result is kept until one of its files changes."""
        names = [self._file] if self._file else ["compose.yaml", "compose.override.yaml"]
        paths = [path for name in (*names, ".env") if (path := self.checkout / name).exists()]
        kept = self.folder / f"{hashlib.sha256(b''.join(map(Path.read_bytes, paths))).hexdigest()}.json"
        if not kept.exists():
            files = [f"--file={self._file}"] if self._file else []
            command = ["docker-compose", *files, "--profile=init", "config", "--format=json"]
            options = [f"--volume={self.checkout}:/project", "--workingdir=/project"]
            kept.write_text(self.containers.run(self.containers.create(TOOLS), command, *options))
        return json.loads(kept.read_text().replace("$$", "$"))["services"]

    def volume(self, name):
        folder = self.folder / "volumes" / name
        if not folder.exists():
            folder.mkdir(0o700 if name == "database" else 0o755, parents=True)
            shutil.chown(folder, *[999 if name == "database" else USER] * 2)
        return folder

    def build(self):
        (self.folder / "image").write_text(build_image(self.containers, self.checkout))

    def run(self, service, arguments=(), *, entrypoint=None, options=()):
        """Run a command with this process's input and output, and return its exit status."""
        return self.containers.start(*self._invocation(service, arguments, entrypoint), *options).wait()

    def start(self, service):
        """Start a service in the background unless it runs, without those that it depends on."""
        if not self._pid_file(service).exists():
            with (self.folder / f"{service}.log").open("ab") as log:
                streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
                # The first shell exits at once, so that the service outlives this process and its group.
                command = self.containers.command(*self._invocation(service))
                script = f'setsid "$@" & echo $! >{self._pid_file(service)}'
                environment = self.containers.environment
                subprocess.run(["sh", "-c", script, "sh", *command], env=environment, check=True, **streams)

    def start_dependencies(self, service):
        for name, dependency in self.services[service].get("depends_on", {}).items():
            self.start_dependencies(name)
            if dependency["condition"] == "service_healthy":
                self.start(name)
                self.wait_until_healthy(name)
            elif self.run(name) != 0:
                sys.exit(f"The service {name} did not complete successfully.")

    def up(self, services):
        for service in services or ("web", "worker", "backups"):
            self.start_dependencies(service)
            self.start(service)

    def stop(self, services):
        for service in services or ("backups", "worker", "web", "database"):
            if self._pid_file(service).exists():
                stop_command(int(self._pid_file(service).read_text()))
                self._pid_file(service).unlink()

    def is_healthy(self, service, *options):
        kind, *words = self.services[service]["healthcheck"]["test"]
        program, *arguments = words if kind == "CMD" else ["sh", "-c", *words]
        command = self._invocation(service, arguments, program)
        quiet = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        return self.containers.start(*command, *options, **quiet).wait() == 0

    def wait_until_healthy(self, service):
        for _ in range(60):
            if self.is_healthy(service):
                return
            time.sleep(2)
        raise AssertionError(f"{service} is not healthy:\n{(self.folder / f'{service}.log').read_text()[-3000:]}")

    def _pid_file(self, service):
        return self.folder / f"{service}.pid"

    def _invocation(self, service, arguments=(), entrypoint=None):
        """Return a new container, its command and buildah's options."""
        definition = self.services[service]
        environment = {**definition.get("environment", {}), "SAANPHAEN_PORT": self.port, "PGPORT": self.database_port}
        options = [f"--env={name}={value}" for name, value in environment.items()]
        for mount in definition["volumes"]:
            mode = "ro" if mount.get("read_only") else "rw"
            options.append(f"--volume={self.volume(mount['source'])}:{mount['target']}:{mode}")
        if service == "database":
            container, default = self.containers.create(TOOLS), ["sh", "-ec", START_DATABASE]
            options.append("--user=postgres")
        else:
            container = new_container(self.containers, (self.folder / "image").read_text(), *HOSTS)
            default = definition.get("entrypoint") or ["saanphaen"]
        words = [entrypoint, *arguments] if entrypoint else [*default, *(arguments or definition.get("command") or ())]
        words = [word.replace(":8000/", f":{self.port}/").replace("sleep 300", "sleep 3") for word in words]
        return container, words, *options


def main(words):
    """Run the part of Compose's command line that the manual uses."""
    parser = argparse.ArgumentParser(prog="docker compose")
    parser.add_argument("--file")
    commands = parser.add_subparsers(dest="command", required=True)
    for name, flags in {
        "build": ["--pull", "--no-cache"],
        "pull": [],
        "up": ["--detach", "--wait"],
        "stop": [],
        "restart": [],
        "run": ["--rm", "-T", "--no-deps"],
        "exec": ["-T"],
    }.items():
        command = commands.add_parser(name)
        for flag in flags:
            command.add_argument(flag, action="store_true")
        if name == "run":
            command.add_argument("--entrypoint")
            command.add_argument("--volume", action="append", default=[])
        command.add_argument("words", nargs=argparse.REMAINDER)
    given = parser.parse_args(words)
    compose = Compose(Path(os.environ["TEST_MACHINE"]), given.file)
    if given.command == "build":
        compose.build()
    if given.command in {"stop", "restart"}:
        compose.stop(given.words)
    if given.command in {"up", "restart"}:
        compose.up(given.words)
    if given.command == "exec":
        service, program, *arguments = given.words
        return compose.run(service, arguments, entrypoint=program)
    if given.command == "run":
        service, *arguments = given.words
        if not given.no_deps:
            compose.start_dependencies(service)
        mounts = [f"--volume={volume.removesuffix(':z')}" for volume in given.volume]
        return compose.run(service, arguments, entrypoint=given.entrypoint, options=mounts)
    return 0


if __name__ == "__main__":
    assert sys.argv[1] == "compose"
    sys.exit(main(sys.argv[2:]))
