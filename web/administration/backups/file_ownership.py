"""Fixes the ownership of files that root restores, so that the application's user can use them."""

from __future__ import annotations

import os
from pathlib import Path


def copy_ownership(path: Path, *, like: Path) -> None:
    """Give `path` the owner and group of `like`. This is possible and needed only when running as root."""
    if os.geteuid() == 0:
        owner = like.stat()
        os.chown(path, owner.st_uid, owner.st_gid)
