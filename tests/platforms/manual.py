"""Runs the commands of the manual's pages in a root shell, on a PostgreSQL cluster and folders of the test's own."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.benchmarks.throwaway_postgres import find_binaries
from tests.support.environment.repository import ROOT
from tests.support.servers.fake_dns import refusing_port

_MACHINE_PATHS = re.compile(r"/(?:var/backups|var/lib/postgresql|mnt/anchors|usr/local/bin|etc/saanphaen)\b")


def blocks(page, heading, language="console"):
    """Return the code blocks between a heading of an administration page and the next heading."""
    text = (ROOT / "docs" / "administration" / page).read_text("utf-8")
    section = re.split(r"^##+ ", text.split(f"# {heading}\n")[1], flags=re.MULTILINE)[0]
    found = re.findall(rf"^```{language}\n(.*?)^```", section, re.MULTILINE | re.DOTALL)
    assert found, f"no {language} block under {heading}"
    return found


class Server:
    """A machine's folders below `root`, and its own cluster, which Debian's tools manage."""

    def __init__(self, root, version, port):
        self.root = root
        self.cluster = f"{version}/drill{os.getpid()}"
        self.port = port
        self.settings = root / "etc/saanphaen/environment"
        self.data_dir = root / "data"
        self.environment = {
            "PATH": f"{root}/usr/local/bin:{os.environ['PATH']}",
            "LANG": "C.UTF-8",
            "PG_CLUSTER_CONF_ROOT": str(root / "etc/postgresql"),
            "PGCLUSTER": self.cluster,
            "PGPORT": str(port),
        }
        for folder in ("usr/local/bin", "var/backups", "etc/postgresql", "etc/saanphaen", "mnt/anchors"):
            (root / folder).mkdir(parents=True)
        self._add_program("systemctl", "true")
        self._add_program("saanphaen", f'exec {sys.executable} -m saanphaen.web.cli --settings {self.settings} "$@"')

    def _add_program(self, name, command):
        path = self.root / "usr/local/bin" / name
        path.write_text(f"#!/bin/sh\n{command}\n")
        path.chmod(0o755)

    def localise(self, text):
        text = _MACHINE_PATHS.sub(lambda path: f"{self.root}{path[0]}", text)
        return text.replace("15/main", self.cluster).replace("@localhost/", f"@localhost:{self.port}/")

    def run(self, *scripts):
        """Run scripts in one shell, which stops at the first failure, and return their output."""
        command = ["bash", "-ec", self.localise("\n".join(scripts))]
        result = subprocess.run(
            command, env=self.environment, cwd=self.root, capture_output=True, text=True, check=False, timeout=300
        )
        log = self.root / "postgresql.log"
        assert result.returncode == 0, result.stdout + result.stderr + (log.read_text()[-3000:] if log.exists() else "")
        return result.stdout


@contextmanager
def debian_server():
    binaries = find_binaries()
    if os.geteuid() != 0 or binaries is None or not shutil.which("pg_createcluster"):
        pytest.skip("The manual's commands need root and Debian's PostgreSQL: apt-get install postgresql")
    with refusing_port() as port:
        pass
    with tempfile.TemporaryDirectory(prefix="saanphaen-drill-") as name:
        root = Path(name)
        root.chmod(0o755)
        server = Server(root, binaries.parent.name, port)
        version, cluster = server.cluster.split("/")
        server.run(
            f"pg_createcluster {version} {cluster} --port {port} --datadir /var/lib/postgresql/15/main"
            f" --logfile {root}/postgresql.log --start"
        )
        try:
            yield server
        finally:
            server.run("pg_ctlcluster 15/main stop --mode immediate || true")
