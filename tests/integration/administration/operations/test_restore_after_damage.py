"""Backup and restore when the database is damaged, its file is missing or the disk is full."""

from __future__ import annotations

import os
import subprocess
import sys
import zipfile
import zlib
from collections.abc import Callable
from pathlib import Path

import pytest

from saanphaen.engine import sqlite3
from saanphaen.web.administration.backups.archive import open_archive
from saanphaen.web.administration.backups.disk_space import refuse_if_disk_full
from saanphaen.web.administration.backups.errors import DiskFull, NoBackup
from tests.integration.administration.operations.conftest import Installation

HOLDS = """
import sqlite3, sys
connection = sqlite3.connect(sys.argv[1])
connection.execute("SELECT count(*) FROM sqlite_master").fetchone()
print("open", flush=True)
sys.stdin.read()
"""


@pytest.fixture
def path(tmp_path: Path, sqlite_url: str) -> Path:
    """The file of a database with three runs, of which there is a backup `all.backup`."""
    installation = Installation(sqlite_url, tmp_path / "data")
    installation.work()
    assert installation("backup", str(tmp_path / "all.backup")).exit_code == 0
    return Path(sqlite_url.removeprefix("sqlite:///"))


def first_page(content: bytes) -> bytes:
    return b"\x07" * 4096 + content[4096:]


def tables(content: bytes) -> bytes:
    return content[:100] + b"\x07" * 60_000 + content[60_100:]


@pytest.mark.parametrize(
    "damage", [first_page, tables, lambda content: content[:50_000]], ids=["first page", "tables", "cut off"]
)
def test_a_damaged_database_is_replaced_where_it_is_meant(path: Path, damage: Callable[[bytes], bytes]) -> None:
    installation = Installation(f"sqlite:///{path}", path.parent / "data")
    broken = damage(path.read_bytes())
    path.write_bytes(broken)

    careful = installation("restore", str(path.parent / "all.backup"))
    meant = installation("restore", str(path.parent / "all.backup"), "--force")

    assert (careful.exit_code, "--force" in careful.stderr) == (1, True)
    assert meant.exit_code == 0, meant.stderr
    assert installation("audit", "verify").exit_code == 0
    assert [kept.read_bytes() for kept in path.parent.glob("*.before-restore-*")] == [broken]


def test_a_damaged_database_in_use_is_refused(path: Path) -> None:
    with subprocess.Popen(
        [sys.executable, "-c", HOLDS, str(path)], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as other:
        assert other.stdout is not None
        other.stdout.readline()
        with path.open("r+b") as file:
            file.write(b"\x07" * 4096)
        refused = Installation(f"sqlite:///{path}", path.parent)("restore", str(path.parent / "all.backup"), "--force")
        other.communicate()

    assert (refused.exit_code, "stop `saanphaen serve`" in refused.stderr) == (1, True)


def test_what_a_database_left_beside_itself_is_not_played_into_the_backup(path: Path) -> None:
    """After a crash the last changes stand in the log beside the file; somebody moves the file alone away."""
    installation = Installation(f"sqlite:///{path}", path.parent / "data")
    before = installation.rows()
    log = path.with_name(f"{path.name}-wal")
    crashed = sqlite3.connect(path)
    crashed.execute("PRAGMA journal_mode = WAL")
    crashed.execute("CREATE TABLE junk AS SELECT * FROM bpm_history")
    crashed.commit()
    content = log.read_bytes()
    crashed.close()
    path.unlink()
    log.write_bytes(content)

    restored = installation("restore", str(path.parent / "all.backup"))

    assert restored.exit_code == 0, restored.stderr
    assert installation.rows() == before
    assert [kept.read_bytes() for kept in path.parent.glob("*.before-restore-*-wal")] == [content]


def test_what_root_brings_back_belongs_to_those_who_work_with_it(path: Path, tmp_path: Path) -> None:
    """An administrator restores as root; the service, which has another account, could not open its database."""
    installation = Installation(f"sqlite:///{path}", tmp_path / "data")
    installation.upload(b"%PDF-1.7 one")
    assert installation("backup", str(tmp_path / "with-file.backup")).exit_code == 0
    place = tmp_path / "service"
    (place / "data").mkdir(parents=True)
    if os.geteuid() == 0:
        for folder in (place, place / "data"):
            os.chown(folder, 65534, 65534)

    restored = Installation(f"sqlite:///{place / 'work.db'}", place / "data")
    assert restored("restore", str(tmp_path / "with-file.backup")).exit_code == 0

    found = list(place.rglob("*"))
    assert len(found) == 7  # database, data, identity, files, two folders, one file
    assert {each.stat().st_uid for each in found} == {place.stat().st_uid}


def test_a_packed_dump_whose_bytes_make_no_sense_is_refused(path: Path) -> None:
    """Some damage is found by the unpacking itself, before any hash is compared."""
    backup = path.parent / "all.backup"
    with zipfile.ZipFile(backup) as file:
        begins = file.getinfo("database.sqlite").header_offset + 30 + len("database.sqlite") + 20
    content = bytearray(backup.read_bytes())
    content[begins : begins + 8] = b"\xff" * 8  # no block of this kind
    backup.write_bytes(content)
    with pytest.raises(zlib.error), zipfile.ZipFile(backup) as file:
        file.read("database.sqlite")

    with pytest.raises(NoBackup), open_archive(backup) as damaged:
        damaged.check(lambda *_: None)


def test_a_full_disk_is_told_as_one_whoever_comes_upon_it() -> None:
    with pytest.raises(DiskFull, match="no room here"), refuse_if_disk_full("no room here"):
        Path("/dev/full").write_bytes(b"x")
    small = sqlite3.connect(":memory:")
    small.execute("PRAGMA max_page_count = 2")
    with pytest.raises(DiskFull), refuse_if_disk_full("no room here"):
        small.execute("CREATE TABLE large AS SELECT zeroblob(100000)")
    small.close()
