"""Gives what root brings back to those who work with it."""

from __future__ import annotations

import os
from pathlib import Path


def hand_over(path: Path, *, like: Path) -> None:
    """Let a file belong to whom another one belongs; only root can, and only root needs to."""
    if os.geteuid() == 0:
        owner = like.stat()
        os.chown(path, owner.st_uid, owner.st_gid)
