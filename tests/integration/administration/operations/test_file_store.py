"""The file store copies each upload once, and drops it only when nothing needs it."""

from __future__ import annotations

import datetime as dt
import errno
import fcntl
import hashlib
import os
import shutil
import zipfile

import pytest

from saanphaen.web.administration.backups import file_store
from saanphaen.web.administration.backups.errors import DiskFull
from saanphaen.web.administration.backups.file_store import CHECK_CYCLE_DAYS, FileStore
from saanphaen.web.administration.backups.nightly_folder import delete_abandoned_work
from saanphaen.web.administration.backups.upload_folder import UploadFolder
from tests.integration.administration.operations.conftest import Installation

START = dt.datetime(2027, 1, 1, tzinfo=dt.UTC)
WINDOW = dt.timedelta(days=14)


def no_progress(*_report):
    pass


class Folders:
    """A data folder with the files `kept` and `erased`, and a store that has both."""

    def __init__(self, root):
        self.source = UploadFolder.of_installation(root / "data")
        self.store = FileStore(root)
        self.kept = self.add(b"kept")
        self.erased = self.add(b"erased")
        self.update()

    def add(self, content):
        name = hashlib.sha256(content).hexdigest()
        assert self.source.write(name, (chunk for chunk in [content]))
        return name

    def update(self, **options):
        return self.store.update(self.source, no_progress, **options)

    def prune(self, day, *, referenced=(), listed=()):
        now = START + dt.timedelta(days=day)
        return self.store.prune(self.source, referenced=frozenset(referenced), kept=listed, now=now, window=WINDOW)

    def held(self):
        return set(self.store.files.hashes())


@pytest.fixture
def folders(tmp_path):
    return Folders(tmp_path)


def test_a_file_is_dropped_only_after_the_window_and_the_last_backup_that_lists_it(folders):
    assert folders.prune(-100) == 0
    folders.source.remove(folders.erased)

    assert [folders.prune(0), folders.prune(14), folders.prune(15, listed=[folders.erased])] == [0, 0, 0]
    assert folders.prune(15) == 1
    assert folders.held() == {folders.kept}
    assert folders.erased not in (folders.store.files.root / "unused.json").read_text()


def test_a_file_that_returns_between_two_nights_gets_a_new_window(folders):
    folders.source.remove(folders.erased)
    folders.prune(0)
    folders.add(b"erased")
    assert folders.update().copied == 0
    folders.source.remove(folders.erased)

    assert [folders.prune(15), folders.prune(29), folders.prune(30)] == [0, 0, 1]


def test_a_damaged_list_of_unused_files_starts_the_window_again(folders):
    folders.source.remove(folders.erased)
    folders.prune(0)
    (folders.store.files.root / "unused.json").write_text('{"')

    assert [folders.prune(15), folders.prune(30)] == [0, 1]


@pytest.mark.parametrize("source", ["missing", "empty", "incomplete"])
def test_a_source_that_may_have_failed_deletes_nothing(folders, source):
    folders.source.remove(folders.erased)
    folders.prune(0)
    shutil.rmtree(folders.source.root)
    if source == "empty":
        folders.source.root.mkdir()
    if source == "incomplete":
        folders.add(b"uploaded to the mount point")
    referenced = [folders.kept] if source == "incomplete" else []

    assert folders.update().lacks_source == (source != "incomplete")
    assert [folders.prune(day, referenced=referenced) for day in (100, 200)] == [0, 0]
    assert folders.held() >= {folders.kept, folders.erased}


def test_the_nightly_checks_repair_the_store_and_never_copy_an_altered_upload(folders):
    new = folders.add(b"new")
    for path in (folders.store.files.path_of(folders.kept), *map(folders.source.path_of, (folders.erased, new))):
        path.write_bytes(b"damaged")

    updates = [folders.update(check_day=START.date() + dt.timedelta(days=day)) for day in range(CHECK_CYCLE_DAYS)]

    assert sum(update.copied for update in updates) == 1
    assert {name for update in updates for name in update.altered} == {folders.erased, new}
    assert folders.held() == {folders.kept, folders.erased}
    assert all(map(folders.store.files.is_intact, folders.held()))


def test_a_full_disk_leaves_no_partial_file_and_the_next_update_goes_on(folders, monkeypatch):
    def fail(_descriptor):
        raise OSError(errno.ENOSPC, "No space left on device")

    folders.add(b"new")
    before = sorted(folders.store.files.root.rglob("*"))
    with monkeypatch.context() as patch:
        patch.setattr(os, "fsync", fail)
        with pytest.raises(DiskFull, match="Free some space"):
            folders.update()

    assert sorted(folders.store.files.root.rglob("*")) == before
    assert folders.update().copied == 1


@pytest.fixture
def site(sqlite_url, tmp_path):
    """An installation with a file store and two uploads."""
    (tmp_path / "backups").mkdir()
    settings = {"SAANPHAEN_BACKUP_DIR": str(tmp_path / "backups"), "SAANPHAEN_BACKUP_FILE_STORE": "1"}
    site = Installation(sqlite_url, tmp_path / "data", settings)
    site.work(1)
    site.upload(b"one")
    site.upload(b"two")
    return site


def nightly(site, name, *, status=0):
    """Make a nightly backup and rename it, because the next one may come in the same second."""
    folder = site.data_dir.with_name("backups")
    before = set(folder.glob("*.backup"))
    result = site("backup")
    assert result.exit_code == status, result.output
    (path,) = set(folder.glob("*.backup")) - before
    return path.rename(folder / f"{name}.backup"), result.output


def uploads(site):
    folder = UploadFolder.of_installation(site.data_dir)
    return sorted(folder.path_of(name).read_bytes() for name in folder.hashes())


def test_a_second_backup_copies_no_unchanged_file_and_each_backup_restores_its_own(site, tmp_path):
    store = FileStore(tmp_path / "backups").files
    first, output = nightly(site, "first")
    assert "2 files copied" in output
    stamps = {name: store.path_of(name).stat().st_ctime_ns for name in store.hashes()}
    site.upload(b"three")
    assert "1 files copied, 3 in all" in site("backup", "--files-only").stdout

    second, output = nightly(site, "second")

    assert "0 files copied, 3 in all" in output
    assert stamps == {name: store.path_of(name).stat().st_ctime_ns for name in stamps}
    with zipfile.ZipFile(second) as archive:
        assert archive.namelist() == ["database.sqlite", "files.txt", "manifest.json"]
    other = Installation(f"sqlite:///{tmp_path / 'other.db'}", tmp_path / "other")
    assert other("restore", str(first)).exit_code == 0
    assert uploads(other) == [b"one", b"two"]
    assert site("backup", str(tmp_path / "whole.backup")).exit_code == 0
    shutil.rmtree(store.root)
    assert other("restore", str(tmp_path / "whole.backup"), "--force").exit_code == 0
    assert uploads(other) == uploads(site)


def test_a_backup_is_refused_without_its_files_unless_that_is_meant(site, tmp_path):
    backup, _ = nightly(site, "first")
    store = FileStore(tmp_path / "backups").files
    damaged = site.upload(b"one").name
    store.path_of(damaged).write_bytes(b"eno")
    other = Installation(f"sqlite:///{tmp_path / 'other.db'}", tmp_path / "other")

    refused = other("restore", str(backup))
    assert (refused.exit_code, f"1 of them are missing or damaged, such as {damaged}" in refused.stderr) == (1, True)
    assert not other.data_dir.exists()
    assert not (tmp_path / "other.db").exists()

    backup = backup.rename(tmp_path / "elsewhere.backup")
    restored = other("restore", str(backup), "--file-store", str(store.root), "--despite-missing-files")
    assert (restored.exit_code, damaged in restored.stderr, uploads(other)) == (0, True, [b"two"])


def test_a_backup_whose_store_has_lost_a_file_is_not_offered_for_the_off_site_copy(site, tmp_path):
    backup, _ = nightly(site, "saanphaen-first")
    assert site("backup", "--latest").stdout == f"{backup}\n"

    FileStore(tmp_path / "backups").files.remove(site.upload(b"one").name)

    refused = site("backup", "--latest")
    assert (refused.exit_code, "but some are missing" in refused.stderr) == (1, True)


def test_nightly_backups_protect_their_files_even_if_they_are_renamed_or_unreadable(site, tmp_path):
    store = FileStore(tmp_path / "backups").files
    first, _ = nightly(site, "first")
    erased = site.upload(b"one")
    erased.unlink()
    (store.root / "unused.json").write_text(f'{{"{erased.name}": "2001-01-01T00:00:00+00:00"}}')

    nightly(site, "second")
    first.write_bytes(first.read_bytes()[:-100])
    assert f"which files {first} needs" in nightly(site, "third", status=1)[1]
    assert store.is_intact(erased.name)

    first.unlink()
    assert "nothing needs them: 1 files" in nightly(site, "fourth")[1]
    assert not store.path_of(erased.name).exists()


def test_lost_uploads_are_reported_and_come_back_from_the_store(site, tmp_path, monkeypatch):
    named = frozenset({site.upload(b"one").name})
    for module in ("sqlite", "restore_files"):
        monkeypatch.setattr(
            f"saanphaen.web.administration.backups.{module}.referenced_upload_hashes", lambda _connection: named
        )
    assert site("backup", "--files-only").exit_code == 0
    shutil.rmtree(site.data_dir / "files")

    update = site("backup", "--files-only")
    assert (update.exit_code, "missing or empty" in update.stderr) == (1, True)
    assert "has lost 1 uploaded files" in nightly(site, "first", status=1)[1]
    (tmp_path / "empty").mkdir()
    incomplete = site("restore", "--files-only", "--file-store", str(tmp_path / "empty"))
    assert (incomplete.exit_code, "0 added, 1 missing" in incomplete.stdout) == (1, True)

    assert site("restore", "--files-only").exit_code == 0
    assert uploads(site) == [b"one"]


def test_frequent_updates_do_not_queue_behind_a_long_one(site, tmp_path):
    root = tmp_path / "backups" / file_store.FOLDER_NAME
    root.mkdir()
    with (root / "lock").open("ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        result = site("backup", "--files-only")

    assert (result.exit_code, "Another backup" in result.stdout) == (0, True)


def test_the_leftovers_of_a_killed_backup_are_deleted_but_not_those_of_a_running_one(tmp_path):
    running, killed = tmp_path / ".saanphaen-backup-new", tmp_path / ".saanphaen-backup-old"
    partial, finished = tmp_path / ".saanphaen-1.backup.partial", tmp_path / "saanphaen-2.backup"
    for folder in (running, killed):
        folder.mkdir()
        (folder / "database.dump").touch()
    for path in (partial, finished):
        path.touch()
    for path in (running, killed, partial, finished):
        os.utime(path, (0, START.timestamp() if path == running else 0))

    delete_abandoned_work(tmp_path, START)

    assert sorted(tmp_path.iterdir()) == [running, finished]


def test_a_file_that_is_damaged_in_both_places_is_reported_every_night_from_then_on(folders):
    for place in (folders.store.files, folders.source):
        place.path_of(folders.kept).write_bytes(b"damaged")

    updates = [folders.update(check_day=START.date() + dt.timedelta(days=day)) for day in range(CHECK_CYCLE_DAYS + 1)]

    assert [(update.altered, folders.kept in update.held) for update in updates[-2:]] == [((folders.kept,), False)] * 2
