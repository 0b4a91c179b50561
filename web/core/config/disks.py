"""Detects whether a path is on a local disk or on one that is shared with other machines."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Final

MOUNTS: Final = Path("/proc/self/mountinfo")
_SHARED: Final = re.compile(
    r"nfs\d?|cifs|smb.*|9p|afs|ceph|lustre|gfs2|ocfs2|beegfs|fuse\.(glusterfs|sshfs|ceph.*|s3fs|rclone)"
)
_OCTAL: Final = re.compile(r"\\([0-7]{3})")


def kind_of_disk(path: Path) -> str:
    """Return the type of a path's file system, or an empty string if the mount table is unavailable."""
    try:
        lines = MOUNTS.read_text("utf-8", "surrogateescape").splitlines()
    except OSError:
        return ""
    place = path.resolve()
    found = (-1, "")
    for line in lines:
        before, _dash, after = line.partition(" - ")
        mount = Path(_OCTAL.sub(lambda sign: chr(int(sign[1], 8)), before.split()[4]))
        if place.is_relative_to(mount) and len(mount.parts) >= found[0]:  # a later one lies over those before
            found = (len(mount.parts), after.split()[0])
    return found[1]


def is_shared(path: Path) -> bool:
    """Return whether a path is on a disk that other machines also use."""
    return _SHARED.fullmatch(kind_of_disk(path)) is not None
