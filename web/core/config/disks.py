"""Detects whether a path is on a local disk or on one that is shared with other machines."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Final

MOUNTS: Final = Path("/proc/self/mountinfo")
_NETWORK_FILE_SYSTEMS: Final = re.compile(
    r"nfs\d?|cifs|smb.*|9p|afs|ceph|lustre|gfs2|ocfs2|beegfs|fuse\.(glusterfs|sshfs|ceph.*|s3fs|rclone)"
)
_OCTAL: Final = re.compile(r"\\([0-7]{3})")


def kind_of_disk(path: Path) -> str:
    """Return the type of a path's file system, or an empty string if the mount table is unavailable."""
    try:
        lines = MOUNTS.read_text("utf-8", "surrogateescape").splitlines()
    except OSError:
        return ""
    resolved_path = path.resolve()
    mount_depth = -1
    file_system = ""
    for line in lines:
        # The fifth field is the mount point, with octal escapes. The file system's type follows " - ".
        before, _dash, after = line.partition(" - ")
        mount = Path(_OCTAL.sub(lambda match: chr(int(match[1], 8)), before.split()[4]))
        # A later mount hides earlier ones at the same path.
        if resolved_path.is_relative_to(mount) and len(mount.parts) >= mount_depth:
            mount_depth = len(mount.parts)
            file_system = after.split()[0]
    return file_system


def is_on_shared_disk(path: Path) -> bool:
    """Return whether a path is on a disk that other machines also use."""
    return _NETWORK_FILE_SYSTEMS.fullmatch(kind_of_disk(path)) is not None
