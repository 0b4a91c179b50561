"""The pages and workers that run on this machine, and whether they have the settings that count by now.

Each keeps a file in the data folder, locked while it lives, with a mark of its settings that nobody can read back.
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

from web.core.config.settings import Settings

_FOLDER: Final = "running"
_HELD: Final[list[IO[str]]] = []  # a lock ends with its file


@dataclass(frozen=True, slots=True)
class Running:
    """One of them."""

    process: int
    is_current: bool  # has the settings that it was compared with


def note_running(settings: Settings) -> None:
    """Let this process be found until it ends; where there is no data folder to write to, it is not."""
    folder = settings.data_dir / _FOLDER
    with suppress(OSError):
        folder.mkdir(mode=0o700, exist_ok=True)
        for path in folder.glob("[!.]*"):
            if _ended(path):
                path.unlink()
        path = folder / f"{_machine()}-{os.getpid()}"
        file = path.with_name(f".{path.name}").open("w", encoding="utf-8")
        _HELD.append(file)
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        file.write(_mark(settings))
        file.flush()
        Path(file.name).rename(path)


def forget_running() -> None:
    """Let this process be found no longer."""
    while _HELD:
        _HELD.pop().close()


def running(settings: Settings) -> Iterator[Running]:
    """Yield what runs here, compared with these settings."""
    for path in sorted((settings.data_dir / _FOLDER).glob(f"{_machine()}-*")):
        with suppress(OSError):
            if not _ended(path):
                yield Running(int(path.name.rpartition("-")[2]), path.read_text("utf-8") == _mark(settings))


def _ended(path: Path) -> bool:
    with path.open(encoding="utf-8") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True


def _machine() -> str:
    return platform.node().replace("/", "")


def _mark(settings: Settings) -> str:
    values = dataclasses.asdict(settings)
    del values["settings"]  # by which way they came changes nothing
    told = json.dumps(values, default=_plain, sort_keys=True)
    return hmac.new(settings.secret_key.encode() or b"none", told.encode(), hashlib.sha256).hexdigest()


def _plain(value: Any) -> object:
    """Return what JSON has no form for; sets have an order of their own in each process."""
    return sorted(map(str, value)) if isinstance(value, frozenset) else str(value)
