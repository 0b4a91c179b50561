"""Starts the HTTP receiver of the tests and reads what it was sent."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]


@dataclass(frozen=True)
class Received:
    """One request."""

    path: str
    headers: Mapping[str, str]
    body: bytes

    @property
    def json(self) -> Any:
        """The body as data."""
        return json.loads(self.body)


@dataclass(frozen=True)
class Receiver:
    """A receiver on loopback."""

    url: str
    folder: Path

    def requests(self) -> list[Received]:
        """Return the received requests in order."""
        records = [json.loads(path.read_text("utf-8")) for path in sorted(self.folder.glob("*.json"))]
        return [Received(record["path"], record["headers"], bytes.fromhex(record["body"])) for record in records]

    def empty(self) -> None:
        """Delete the received requests."""
        for path in self.folder.iterdir():
            path.unlink()


@contextmanager
def receiver(folder: Path) -> Iterator[Receiver]:
    """Run a receiver."""
    command = [sys.executable, "-m", "tests.support.servers.http_receiver", str(folder)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=ROOT) as server:
        assert server.stdout is not None
        yield Receiver(f"http://127.0.0.1:{int(server.stdout.readline())}", folder)
        server.terminate()
