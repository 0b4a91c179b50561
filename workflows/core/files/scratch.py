"""Temporary folders whose content does not outlive a killed process for long.

A process holds a lock on a file in each of its folders, and the system releases that lock however the process ends. A
folder whose lock can be taken is therefore abandoned, whatever its age and however many other processes are running.
"""

from __future__ import annotations

import fcntl
import os
import shutil
import stat
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

_PREFIX: Final = ".saanphaen-scratch-"
_LOCK: Final = "lock"
_CONTENT: Final = "content"


@contextmanager
def scratch_folder(parent: Path | None = None) -> Iterator[Path]:
    """Yield a private, empty folder below `parent` or the system's temporary folder, and remove it afterwards."""
    remove_abandoned_folders(parent)
    folder = Path(tempfile.mkdtemp(prefix=_PREFIX, dir=parent))
    try:
        new_lock = folder / f"{_LOCK}.new"
        with new_lock.open("wb") as lock:
            # The file gets its name only once it is locked, so a folder on a disk without locks never looks abandoned.
            with suppress(OSError):
                fcntl.flock(lock, fcntl.LOCK_EX)
                new_lock.rename(folder / _LOCK)
            (folder / _CONTENT).mkdir()
            yield folder / _CONTENT
    finally:
        _remove(folder)


def remove_abandoned_folders(parent: Path | None = None) -> None:
    """Remove the scratch folders of this system account whose processes have ended."""
    for folder in (parent or Path(tempfile.gettempdir())).glob(f"{_PREFIX}*"):
        with suppress(OSError):  # The folder is in use, or another process is creating or removing it.
            status = folder.lstat()
            if stat.S_ISDIR(status.st_mode) and status.st_uid == os.geteuid():
                with (folder / _LOCK).open("r+b") as lock:
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                _remove(folder)


def _remove(folder: Path) -> None:
    """Remove the lock last, so that another process can finish an interrupted removal."""
    shutil.rmtree(folder / _CONTENT, ignore_errors=True)
    shutil.rmtree(folder, ignore_errors=True)
