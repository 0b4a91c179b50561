"""Builds and runs containers with buildah, which needs root but no daemon. They share this machine's network."""

from __future__ import annotations

import os
import signal
import ssl
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import psutil

from tests.support.environment.programs import program

BASE = "localhost/minimal-debian"
CERTIFICATES = os.environ.get("SSL_CERT_FILE") or ssl.get_default_verify_paths().cafile
"""This machine's trusted authorities, which the containers need behind a proxy that inspects TLS."""


class Containers:
    """A private store of images and containers in one folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._command = [program("buildah"), "--root", str(folder / "storage"), "--runroot", str(folder / "run")]
        self._command += ["--storage-driver", os.environ.get("STORAGE_DRIVER", "overlay")]
        self.environment = {"PATH": os.environ["PATH"], "BUILDAH_ISOLATION": "chroot", "TMPDIR": str(folder)}

    def buildah(self, *arguments: str | Path) -> str:
        """Run buildah, and return its output."""
        done = subprocess.run(
            [*self._command, *arguments], env=self.environment, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, f"{done.stdout[-6000:]}\n{done.stderr[-6000:]}"
        return done.stdout.strip()

    def make_base(self) -> None:
        """Make the smallest Debian 13 from its packages, or from the folder `TEST_DEBIAN_ROOT` if that holds one."""
        root = Path(os.environ.get("TEST_DEBIAN_ROOT") or self.folder / "debian")
        if not root.exists():
            subprocess.run(
                [program("debootstrap"), "--variant=minbase", "trixie", root], check=True, capture_output=True
            )
        container = self.buildah("from", "scratch")
        self.buildah("copy", "--quiet", container, root, "/")
        self.buildah("commit", "--quiet", "--rm", container, BASE)

    def create(self, image: str, *options: str) -> str:
        """Create a container, and return its name."""
        return self.buildah("from", "--pull-never", *options, image)

    def run(self, container: str, command: Sequence[str], *options: str) -> str:
        """Run a command in a container, and return its output."""
        return self.buildah("run", *options, container, "--", *command)

    def command(self, container: str, command: Sequence[str], *options: str) -> list[str]:
        """Return the command line that runs a command in a container. It needs `environment`."""
        return [*self._command, "run", *options, container, "--", *command]

    def start(self, container: str, command: Sequence[str], *options: str, **streams) -> subprocess.Popen:
        """Start a command in a container."""
        return subprocess.Popen(self.command(container, command, *options), env=self.environment, **streams)

    @contextmanager
    def running(self, container: str, command: Sequence[str], *options: str) -> Iterator[Path]:
        """Run a command in the background until the block ends, and yield the file with its output."""
        log = self.folder / f"{len(list(self.folder.glob('*.log')))}.log"
        with log.open("wb") as output:
            process = self.start(container, command, *options, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            yield log
        finally:
            stop_command(process.pid)
            process.wait()


def stop_command(pid: int) -> None:
    """Stop the programs that a `buildah run` started, unless they have ended."""
    try:
        started = psutil.Process(pid).children(recursive=True)
    except psutil.NoSuchProcess:
        return
    for child in started:
        with suppress(psutil.NoSuchProcess):
            if "buildah" not in child.name() and child.name() != "exe":
                child.send_signal(signal.SIGTERM)
    for child in psutil.wait_procs(started, timeout=30)[1]:
        child.kill()
