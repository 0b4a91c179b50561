"""Detection of file systems that are unsafe for SQLite, and of SQLite versions with a write-ahead log bug."""

from __future__ import annotations

import platform
from pathlib import Path

import pytest

from saanphaen.web.cli.doctor import sqlite
from saanphaen.web.core.config import disks
from saanphaen.web.core.config.settings import Settings

MOUNTED = r"""22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 22 0:40 / /srv/a\040b rw,relatime shared:9 - nfs4 10.0.0.5:/plans rw,vers=4.2
31 30 8:2 / /srv/a\040b/disk rw,relatime - xfs /dev/sdb1 rw
"""


@pytest.mark.parametrize(
    ("file", "has_fault", "told"),
    [
        ("/srv/x.db", False, ("ext4", "good")),
        ("/srv/x.db", True, ("ext4", "warning")),
        ("/srv/a b/x.db", False, ("nfs4", "failing")),
        ("/srv/a b/disk/x.db", False, ("xfs", "good")),
    ],
)
def test_a_shared_disk_is_none_for_sqlite_and_a_version_with_the_fault_is_warned_of(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, file: str, has_fault: bool, told: tuple[str, str]
) -> None:
    (tmp_path / "mountinfo").write_text(MOUNTED)
    monkeypatch.setattr(disks, "MOUNTS", tmp_path / "mountinfo")
    monkeypatch.setattr(sqlite, "has_wal_reset_fault", lambda: has_fault)

    found = sqlite.file_of_sqlite(Settings(database_url=f"sqlite:///{file}"))

    assert (found.facts["disk"], str(found.status)) == told


@pytest.mark.parametrize(
    ("version", "has_it"),
    [
        ((3, 40, 1), True),
        ((3, 44, 5), True),
        ((3, 44, 6), False),
        ((3, 50, 7), False),
        ((3, 51, 2), True),
        ((3, 53, 0), False),
    ],
)
def test_versions_with_the_fault_are_known(version: tuple[int, ...], has_it: bool) -> None:
    assert sqlite.has_wal_reset_fault(version) is has_it


def test_the_product_brings_a_fixed_sqlite() -> None:
    assert platform.machine() != "x86_64" or not sqlite.has_wal_reset_fault()  # no wheel for other machines
