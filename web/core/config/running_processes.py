"""Tracks the web and worker processes on this machine, and whether they use the current settings.

Each process locks a file in the data folder while it runs. The file holds a keyed hash of its settings.
"""

from __future__ import annotations

import dataclasses
import fcntl
import hashlib
import hmac
import json
import os
import platform
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, Final

from saanphaen.web.core.config.settings import Settings

_FOLDER: Final = "running"
_LOCKED_FILES: Final[list[IO[str]]] = []  # closing a file would release its lock


@dataclass(frozen=True, slots=True)
class RunningProcess:
    """A running web or worker process. `process` is its process ID."""

    process: int
    is_current: bool  # whether it uses the settings that it was compared with


def register_running_process(settings: Settings) -> None:
    """Register this process until it ends. Do nothing if the data folder cannot be written to."""
    folder = settings.data_dir / _FOLDER
    with suppress(OSError):
        folder.mkdir(mode=0o700, exist_ok=True)
        for path in folder.glob("[!.]*"):
            if _has_ended(path):
                path.unlink()
        path = folder / f"{_machine()}-{os.getpid()}"
        # The file stays hidden until it is locked and written, so that no other process takes it for an ended one.
        file = path.with_name(f".{path.name}").open("w", encoding="utf-8")
        _LOCKED_FILES.append(file)
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        file.write(_settings_fingerprint(settings))
        file.flush()
        Path(file.name).rename(path)


def unregister_running_process() -> None:
    """Unregister this process."""
    while _LOCKED_FILES:
        _LOCKED_FILES.pop().close()


def find_running_processes(settings: Settings) -> Iterator[RunningProcess]:
    """Yield the registered processes on this machine, each compared with the given settings."""
    for path in sorted((settings.data_dir / _FOLDER).glob(f"{_machine()}-*")):
        with suppress(OSError):
            if not _has_ended(path):
                yield RunningProcess(
                    int(path.name.rpartition("-")[2]), path.read_text("utf-8") == _settings_fingerprint(settings)
                )


def _has_ended(path: Path) -> bool:
    with path.open(encoding="utf-8") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True


def _machine() -> str:
    return platform.node().replace("/", "")


def _settings_fingerprint(settings: Settings) -> str:
    values = dataclasses.asdict(settings)
    del values["settings"]  # the file that the settings came from is irrelevant
    serialised = json.dumps(values, default=_json_fallback, sort_keys=True)
    return hmac.new(settings.secret_key.encode() or b"none", serialised.encode(), hashlib.sha256).hexdigest()


def _json_fallback(value: Any) -> object:
    """Convert a value that JSON does not support. Sets are sorted, as their order varies by process."""
    return sorted(map(str, value)) if isinstance(value, frozenset) else str(value)
