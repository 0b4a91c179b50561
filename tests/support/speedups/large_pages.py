"""Moves the memory of test workers into huge pages, because small pages are slow in a virtual machine.

This tunes the allocator. It stays only while it saves more than a twentieth of the processor time of a worker that has
collected a whole suite. A run of a few modules has a smaller heap and gains less.
"""

from __future__ import annotations

import ctypes
import sys
import time
from pathlib import Path
from typing import Final

LARGE_PAGES: Final = ":".join(
    f"glibc.malloc.{name}={value}"
    for name, value in {"hugetlb": 1, "top_pad": 2**26, "mmap_threshold": 2**25, "trim_threshold": 2**28}.items()
)
"""Lets the C library keep its memory instead of asking the system for each page anew."""
_COLLAPSE: Final = 25  # MADV_COLLAPSE, since Linux 6.1
_LARGE: Final = 2**21
_AGAIN_AFTER: Final = 10.0  # seconds of the processor; each time costs a hundredth of a second or two


class HugePageCollapser:
    """Moves Python's objects into large pages: it keeps them apart from the C library, and asks for none itself."""

    def __init__(self) -> None:
        self._due = 0.0

    def __call__(self) -> None:
        """Do so now and then; a system that cannot leaves them where they are."""
        if sys.platform != "linux" or time.process_time() < self._due:
            return
        advise = ctypes.CDLL(None).madvise
        for line in Path("/proc/self/maps").read_bytes().splitlines():
            place, rights, _offset, _device, _inode, *name = line.split()
            begin, end = (int(address, 16) for address in place.split(b"-"))
            if rights == b"rw-p" and not name and end - begin >= _LARGE:
                advise(ctypes.c_void_p(begin), ctypes.c_size_t(end - begin), _COLLAPSE)
        self._due = time.process_time() + _AGAIN_AFTER


gather_in_large_pages: Final = HugePageCollapser()
