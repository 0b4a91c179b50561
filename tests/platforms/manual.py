"""Runs the commands of the manual's pages as root, on throwaway machines that share a backup server.

A machine is a folder with its own /etc, /var, accounts, processes and network, in Linux namespaces. It can only read the
host's /usr and the checkout. The commands therefore run as they are printed, with these exceptions: the backup server
is a local folder, `apt-get` only creates PostgreSQL's cluster, and `systemctl` and SSH's tools do nothing.
"""

from __future__ import annotations

import compileall
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.benchmarks.throwaway_postgres import find_binaries
from tests.support.environment.repository import ROOT

_PROGRAMS = ("pg_createcluster", "restic", "pgbackrest", "ip")
_NAMESPACES = ("--mount", "--net", "--pid", "--ipc")
_ENVIRONMENT = ("PATH=/usr/local/bin:/usr/sbin:/usr/bin", "LANG=C.UTF-8", "HOME=/root")
_FOLDERS = [
    "dev",
    "etc/cron.d",
    "media",
    "mnt",
    "proc",
    "root",
    "run/postgresql",
    "srv",
    "tmp",
    "usr",
    "bin.local",
    "var/backups",
    "var/lib/postgresql",
    "var/log/postgresql",
    "var/log/pgbackrest",
    "var/spool/pgbackrest",
    "nas",
]
_HOST_CONFIGURATION = [
    "alternatives",
    "fonts",
    "group",
    "hosts",
    "ld.so.cache",
    "login.defs",
    "nsswitch.conf",
    "pam.d",
    "passwd",
    "postgresql-common",
    "security",
]
_BOOT = """
    ip link set lo up
    for folder in "$@"; do mkdir -p ".$folder"; mount --bind -o ro "$folder" ".$folder"; done
    mount --bind bin.local usr/local/bin
    mount --bind ../nas nas
    mount --rbind /dev dev
    mount -t tmpfs tmpfs dev/shm
    mount -t proc proc proc
    echo started
    trap exit TERM
    while true; do sleep 3600 & wait; done
"""


def blocks(page, heading, language="console"):
    """Return the code blocks between a heading of an administration page and the next heading."""
    text = (ROOT / "docs" / "administration" / page).read_text("utf-8")
    section = re.split(r"^##+ ", text.split(f"# {heading}\n")[1], flags=re.MULTILINE)[0]
    found = re.findall(rf"^```{language}\n(.*?)^```", section, re.MULTILINE | re.DOTALL)
    assert found, f"no {language} block under {heading}"
    return found


class Machine:
    """A Debian on which only the program is installed. Its files are below `root`, and /nas is the backup server."""

    def __init__(self, root, process_id):
        self.root = root
        self._process_id = process_id

    def attempt(self, *scripts, typed_password=""):
        """Run scripts in one shell, which stops at the first failure. Restic reads `typed_password` if it asks for one."""
        script = "\n".join(scripts)
        script = script.replace("sftp:backup@nas.example.go.th:", "/nas/").replace("nas.example.go.th:", "--bind /nas")
        script = script.replace("15/main", f"{_postgresql_version()}/main")
        environment = [*_ENVIRONMENT, f"RESTIC_PASSWORD={typed_password}"]
        enter = ["nsenter", f"--target={self._process_id}", *_NAMESPACES, "chroot", self.root]
        return subprocess.run(
            [*enter, "env", "-i", *environment, "bash", "-ec", script],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            timeout=300,
        )

    def run(self, *scripts, typed_password=""):
        """Run scripts that must succeed, and return their output."""
        result = self.attempt(*scripts, typed_password=typed_password)
        logs = (log.read_text()[-2000:] for log in self.root.glob("var/log/postgresql/*.log"))
        assert result.returncode == 0, result.stdout + "".join(logs)
        return result.stdout

    def cron_job(self, table, containing=""):
        """Return the script that cron would run for a line of a file in /etc/cron.d."""
        text = (self.root / "etc/cron.d" / table).read_text()
        variables = re.findall(r"^\w+=.*", text, re.MULTILINE)
        (job,) = (job for job in re.findall(r"^(?:\S+ ){5}root (.*)", text, re.MULTILINE) if containing in job)
        return shlex.join(["env", "-i", "HOME=/root", "PATH=/usr/bin:/bin", *variables, "sh", "-c", job])


def _postgresql_version():
    return find_binaries().parent.name


def _install_debian(root):
    for folder in _FOLDERS:
        (root / folder).mkdir(parents=True)
    for folder in ("bin", "lib", "lib64", "sbin"):
        (root / folder).symlink_to(f"usr/{folder}")
    (root / "var/run").symlink_to("/run")
    (root / "tmp").chmod(0o1777)
    for folder in (root / "run/postgresql", *root.glob("var/*/postgresql"), *root.glob("var/*/pgbackrest")):
        shutil.chown(folder, "postgres", "postgres")
    subprocess.run(["cp", "-a", *_HOST_CONFIGURATION, root / "etc"], cwd="/etc", check=True)
    programs = dict.fromkeys(("systemctl", "ssh-keygen", "ssh-copy-id"), "true") | {
        "saanphaen": f'exec {sys.executable} -m saanphaen.web.cli "$@"',
        "apt-get": f"""
            case "$*" in *postgresql*) pg_createcluster {_postgresql_version()} main --start -- --no-sync; esac
            case "$*" in *pgbackrest*) install -o postgres -g postgres -m 640 /dev/null /etc/pgbackrest.conf; esac
        """,
    }
    for name, script in programs.items():
        (root / "bin.local" / name).write_text(f"#!/bin/sh -e\n{script}\n")
        (root / "bin.local" / name).chmod(0o755)


@contextmanager
def new_machine(nas):
    """Start a machine beside the backup server. Leaving the context kills its processes and deletes its files."""
    with tempfile.TemporaryDirectory(prefix="machine-", dir=nas.parent) as name:
        root = Path(name)
        root.chmod(0o755)
        _install_debian(root)
        shared = sorted({"/usr", str(ROOT), sys.prefix, sys.base_prefix})
        command = ["unshare", *_NAMESPACES, "--kill-child", "bash", "-ec", _BOOT, "-", *shared]
        with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE, text=True) as boot:
            assert boot.stdout.readline() == "started\n"
            process_id = int(Path(f"/proc/{boot.pid}/task/{boot.pid}/children").read_text())
            try:
                yield Machine(root, process_id)
            finally:
                os.kill(process_id, signal.SIGTERM)


@contextmanager
def backup_server():
    """Yield the folder that machines see as /nas. It is a small disk, which a test can fill."""
    if os.geteuid() != 0 or find_binaries() is None or not all(map(shutil.which, _PROGRAMS)):
        pytest.skip("The manual's commands need root, and: apt-get install postgresql restic pgbackrest iproute2")
    for package in ("engine", "workflows", "web"):  # Machines cannot store bytecode, so each command would compile it.
        compileall.compile_dir(ROOT / package, quiet=1, rx=re.compile("node_modules"))
    with tempfile.TemporaryDirectory(prefix="saanphaen-drill-") as name:
        nas = Path(name) / "nas"
        nas.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200m,mode=755", "tmpfs", nas], check=True)
        try:
            yield nas
        finally:
            subprocess.run(["umount", nas], check=True)
