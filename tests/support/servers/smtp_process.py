"""Starts the test SMTP server as a subprocess, and reads the emails that it received."""

from __future__ import annotations

import email
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from email.message import EmailMessage
from email.policy import default
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


@dataclass(frozen=True)
class SmtpProcess:
    """A mail server on loopback."""

    port: int
    folder: Path

    @property
    def url(self) -> str:
        """Its address as a setting."""
        return f"smtp://127.0.0.1:{self.port}"

    def raw(self) -> list[bytes]:
        """Return the received emails as bytes, in order."""
        return [path.read_bytes() for path in sorted(self.folder.glob("*.eml"))]

    def messages(self) -> list[EmailMessage]:
        """Return the received emails, parsed."""
        return [email.message_from_bytes(content, policy=default) for content in self.raw()]

    def empty(self) -> None:
        """Delete the received emails."""
        for path in self.folder.iterdir():
            path.unlink()


@contextmanager
def running_smtp_server(folder: Path, *arguments: str) -> Iterator[SmtpProcess]:
    """Run a mail server; see `smtp_server` for the arguments."""
    folder.mkdir(parents=True, exist_ok=True)
    command = [sys.executable, "-m", "tests.support.servers.smtp_server", str(folder), *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=ROOT) as server:
        assert server.stdout is not None
        try:
            yield SmtpProcess(int(server.stdout.readline()), folder)
        finally:
            server.terminate()
