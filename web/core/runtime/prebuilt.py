"""Defines the folder for files that set-up computes once for all processes. See `web.cli.prebuild`.

Git ignores the folder, and running services only read it. Each reader checks that an entry was made from the present
sources, and otherwise does the work itself.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

PREBUILT: Final = Path(__file__).resolve().parents[2] / "prebuilt"


def write_atomically(path: Path, content: bytes, *, mode: int = 0o666) -> None:
    """Write a file so that a process that reads it meanwhile gets either the old content or the new."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f"{path.name}.{os.getpid()}.new")
    temporary.touch(mode)
    temporary.write_bytes(content)
    temporary.replace(path)
