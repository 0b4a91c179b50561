"""On what kind of disk a path lies: one of this machine, or one that others use, too."""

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
    """Name the kind of file system on which a path lies; empty where the machine does not tell."""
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
    """Tell whether a path lies on a disk that other machines use, too."""
    return _SHARED.fullmatch(kind_of_disk(path)) is not None
