"""Whose turn it is to write to a SQLite file: who waits is let in as soon as it is free.

SQLite lets one write at a time, and the others look again after 1, 2, 5 … 100 ms, while the file may be free: with four
people at work half of the time nobody wrote. Here the threads of a process stand in a queue, and processes look again
after a fraction of a millisecond. It is a courtesy only: SQLite's own lock decides, and who has waited long, or cannot
wait here, goes and asks for that.
"""

from __future__ import annotations

import fcntl
import os
import threading
import time
import weakref
from contextlib import suppress
from pathlib import Path
from typing import Final

from typing_extensions import override

from engine.store.forks import MindsForks, follow_forks

_LOOKS_AGAIN: Final = 0.0002  # seconds, at first
_GROWS: Final = 1.2
_AT_MOST: Final = 0.002


class WriteQueue(MindsForks):
    """The turns of this process, and of all others that write to a file of the same folder."""

    def __init__(self, path: str, *, patience: float) -> None:
        self._patience: Final = patience  # seconds
        self._queue: Final = threading.Lock()
        # Not the file itself: SQLite would lose its own locks on it as soon as this one was closed.
        self._folder: Final = os.open(Path(path).resolve().parent, os.O_RDONLY)
        weakref.finalize(self, os.close, self._folder)
        follow_forks(self)

    @override
    def after_fork(self, *, in_child: bool) -> None:
        if in_child:  # with the folder as its parent has opened it, it would have the turn whenever that has
            with suppress(OSError):
                own = os.open(".", os.O_RDONLY, dir_fd=self._folder)
                os.dup2(own, self._folder, inheritable=False)
                os.close(own)

    def take(self) -> bool:
        """Wait for the turn; False when it does not come in time, or this file system knows none."""
        until = time.monotonic() + self._patience
        if not self._queue.acquire(timeout=self._patience):
            return False
        came = False
        try:
            came = self._wait_for_others(until)
        finally:
            if not came:
                self._queue.release()
        return came

    def give(self) -> None:
        """End the turn."""
        fcntl.flock(self._folder, fcntl.LOCK_UN)
        self._queue.release()

    def _wait_for_others(self, until: float) -> bool:
        pause = _LOOKS_AGAIN
        while True:
            try:
                fcntl.flock(self._folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                if time.monotonic() > until:
                    return False
            except OSError:
                return False
            else:
                return True
            time.sleep(pause)
            pause = min(pause * _GROWS, _AT_MOST)
