"""A queue for the writers of an SQLite file, which admits the next writer as soon as the file is free.

SQLite allows one writer at a time. The others retry after 1, 2, 5 … 100 ms, even if the file is free sooner, so with
four concurrent users the file is idle half of the time. With this queue, the threads of a process wait on a lock, and
processes poll after a fraction of a millisecond.

The queue is only advisory. SQLite's own lock protects the file, and a writer that times out or cannot use the queue
falls back to that lock.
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

from saanphaen.engine.store.forks import ForkListener, register_fork_listener

_INITIAL_POLL_SECONDS: Final = 0.0002
_BACKOFF_FACTOR: Final = 1.2
_MAX_POLL_SECONDS: Final = 0.002


class WriteQueue(ForkListener):
    """A write lock shared by this process's threads and all processes that write to a file in the same folder."""

    def __init__(self, path: str, *, timeout: float) -> None:
        self._timeout: Final = timeout  # seconds
        self._queue: Final = threading.Lock()
        # Lock the folder, because closing a descriptor of the file itself would release SQLite's locks.
        self._folder: Final = os.open(Path(path).resolve().parent, os.O_RDONLY)
        weakref.finalize(self, os.close, self._folder)
        register_fork_listener(self)

    @override
    def after_fork(self, *, in_child: bool) -> None:
        if in_child:  # Reopen the folder, because an inherited descriptor shares the parent's lock.
            with suppress(OSError):
                descriptor = os.open(".", os.O_RDONLY, dir_fd=self._folder)
                os.dup2(descriptor, self._folder, inheritable=False)
                os.close(descriptor)

    def acquire(self) -> bool:
        """Wait for the lock. Return False on a timeout, or if the file system does not support locking."""
        deadline = time.monotonic() + self._timeout
        if not self._queue.acquire(timeout=self._timeout):
            return False
        acquired = False
        try:
            acquired = self._lock_folder(deadline)
        finally:
            if not acquired:
                self._queue.release()
        return acquired

    def release(self) -> None:
        """Release the lock."""
        fcntl.flock(self._folder, fcntl.LOCK_UN)
        self._queue.release()

    def _lock_folder(self, deadline: float) -> bool:
        pause = _INITIAL_POLL_SECONDS
        while True:
            try:
                fcntl.flock(self._folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                if time.monotonic() > deadline:
                    return False
            except OSError:
                return False
            else:
                return True
            time.sleep(pause)
            pause = min(pause * _BACKOFF_FACTOR, _MAX_POLL_SECONDS)
