"""Nightly backups keep the latest good copies regardless of age, and `saanphaen doctor` checks for them."""

from __future__ import annotations

import datetime as dt
import json
import os
import shlex
from pathlib import Path

import pytest

from saanphaen.engine import SigningKey, SystemClock
from saanphaen.web.administration.backups.archive import DUMPS, write_archive
from saanphaen.web.administration.backups.manifest import AuditState, Manifest
from saanphaen.web.administration.backups.nightly_folder import delete_old_backups, last_sound_backup_at, list_backups
from tests.integration.administration.operations.conftest import Installation

# The headers that pg_dump 15 and 18 write for a database on PostgreSQL 15.
HEADER_15 = bytes.fromhex(
    "5047444d50010e0004080101010000000003000000002f000000000900000000030000000000000000007f000000000000000000010000"
    "0061001e00000031352e3138202844656269616e2031352e31382d302b6465623132753129001e00000031352e3138202844656269616e"
    "2031352e31382d302b6465623132753129"
)
HEADER_18 = bytes.fromhex(
    "5047444d50011000040801010003000000002f000000000900000000030000000000000000007f0000000000000000000100000061001e"
    "00000031352e3138202844656269616e2031352e31382d302b6465623132753129000400000031382e36"
)


def place(folder: Path, days_ago: int, *, is_sound: bool = True, dump_header: bytes = b"", name: str = "") -> Path:
    """Put a small backup of a day into the folder. One with a dump's header comes from PostgreSQL 15."""
    source = folder / "dump"
    source.write_bytes(dump_header or b"x")
    path = folder / f"saanphaen-{name}{days_ago:02}.backup"
    made_at = SystemClock().now() - dt.timedelta(days=days_ago)
    with write_archive(path) as writer:
        store = "postgresql" if dump_header else "sqlite"
        member = writer.add(DUMPS[store], source, compress=False, report_progress=lambda _count: None)
        audit = AuditState(chains=0, lines=0, heads="", verified=is_sound)
        writer.close_with(
            Manifest(
                made_at=made_at.isoformat(),
                product="1",
                store=store,
                store_version="15.13" if dump_header else "3",
                revision="r",
                audit=audit,
                counts={},
                members=(member,),
            )
        )
    source.unlink()
    return path


def test_the_last_good_ones_stay_whatever_their_age(tmp_path: Path) -> None:
    days = {day: place(tmp_path, day, is_sound=day not in {1, 2, 400}) for day in (1, 2, 90, 300, 400, 500)}
    (tmp_path / "saanphaen-cut.backup").write_bytes(days[90].read_bytes()[:100])
    (tmp_path / "notes.txt").write_text("theirs")

    assert delete_old_backups(tmp_path, keep=4, just_made=days[1]) == []  # there are three good ones only
    gone = delete_old_backups(tmp_path, keep=2, just_made=days[1])

    assert sorted(gone) == sorted([days[400], days[500]])
    assert [one.path for one in list_backups(tmp_path)] == [days[1], days[2], days[90], days[300]]
    found = last_sound_backup_at(tmp_path)
    assert found is not None
    assert (SystemClock().now() - found).days == 90
    assert last_sound_backup_at(tmp_path / "none") is None
    assert (tmp_path / "notes.txt").exists()


def test_backups_of_a_newer_pg_dump_are_not_good_and_displace_only_each_other(tmp_path: Path) -> None:
    """Their manifests do not name pg_dump's version, like those of release 1.0.0."""
    days = {day: place(tmp_path, day, dump_header=HEADER_15 if day == 4 else HEADER_18) for day in (1, 2, 3, 4)}

    assert delete_old_backups(tmp_path, keep=2, just_made=days[1]) == [days[3]]
    assert delete_old_backups(tmp_path, keep=1, just_made=days[1]) == [days[2]]
    assert [(backup.path, backup.is_sound) for backup in list_backups(tmp_path)] == [(days[1], False), (days[4], True)]


def test_the_backup_just_made_stays_although_a_slow_clock_dates_it_first(tmp_path: Path) -> None:
    days = {day: place(tmp_path, day) for day in (1, 2, 365)}

    assert delete_old_backups(tmp_path, keep=2, just_made=days[365]) == [days[2]]


def test_backups_from_the_future_push_out_no_good_one_even_when_their_date_comes(tmp_path: Path, set_clock) -> None:
    days = {day: place(tmp_path, day) for day in (-4, -3, 0, 1, 2)}

    assert delete_old_backups(tmp_path, keep=3, just_made=days[0]) == []
    set_clock(days=5)
    first = place(tmp_path, 0, name="first")
    assert delete_old_backups(tmp_path, keep=3, just_made=first) == [days[2]]
    set_clock(days=6)
    second, third = place(tmp_path, 1, name="second"), place(tmp_path, 0, name="third")
    delete_old_backups(tmp_path, keep=3, just_made=third)

    assert set(tmp_path.iterdir()) == {first, second, third}


@pytest.mark.parametrize(
    ("days", "status", "words"),
    [
        ([0, 9], "good", ": 2."),
        ([2], "warning", "48 hours old"),
        ([8], "failing", "192 hours old"),
        ([], "failing", "no good"),
        ([-365], "failing", "dated in the future"),
        ([-365, 0], "good", ": 1."),
    ],
)
def test_the_doctor_tells_when_the_last_good_one_is_too_old(
    installation: Installation, tmp_path: Path, days: list[int], status: str, words: str
) -> None:
    folder = tmp_path / "backups"
    folder.mkdir()
    place(folder, 1, is_sound=False).rename(folder / "saanphaen-bad.backup")
    for day in days:
        place(folder, day)
    (folder / "copied-elsewhere").touch()
    installation.environment["SAANPHAEN_BACKUP_DIR"] = str(folder)

    told = {one["check"]: one for one in json.loads(installation("doctor", "--json").stdout)["checks"]}["backups"]

    assert (told["status"], words in told["message"]) == (status, True), told


def test_only_last_nights_good_and_undamaged_backup_is_offered_for_the_off_site_copy(
    installation: Installation, tmp_path: Path
) -> None:
    folder = tmp_path / "backups"
    installation.environment["SAANPHAEN_BACKUP_DIR"] = str(folder)

    def refusal() -> str:
        answer = installation("backup", "--latest")
        assert (answer.exit_code, answer.stdout) == (1, "")
        return answer.stderr

    assert "there is no" in refusal()
    folder.mkdir()
    place(folder, 2)
    place(folder, 0, is_sound=False)
    place(folder, -365)
    assert "a good backup of the last 30 hours" in refusal()

    good = place(folder, 1, dump_header=HEADER_15)
    (folder / "saanphaen-cut.backup").write_bytes(good.read_bytes()[:100])
    assert installation("backup", "--latest").stdout == f"{good}\n"

    good.write_bytes(good.read_bytes().replace(b"PGDMP\x01\x0e\x00\x04", b"PGDMP\x01\x0e\x01\x04"))
    assert "Expected" in refusal()
    assert installation("backup", "--latest", "--files-only").exit_code == 2


def test_the_doctor_warns_of_a_missing_or_stale_off_site_copy(installation: Installation, tmp_path: Path) -> None:
    place(tmp_path, 0)
    installation.environment["SAANPHAEN_BACKUP_DIR"] = str(tmp_path)

    def told() -> tuple[str, str]:
        found = json.loads(installation("doctor", "--json").stdout)["checks"]
        return next((one["status"], one["message"]) for one in found if one["check"] == "backups")

    never = told()
    (tmp_path / "copied-elsewhere").touch()
    lately = told()
    two_days_ago = SystemClock().now().timestamp() - 48 * 3600
    os.utime(tmp_path / "copied-elsewhere", (two_days_ago, two_days_ago))
    long_ago = told()

    assert (never[0], "no off-site copy is recorded" in never[1]) == ("warning", True)
    assert lately[0] == "good"
    assert (long_ago[0], "last copied elsewhere 48 hours ago" in long_ago[1]) == ("warning", True)


@pytest.mark.both_databases
def test_without_a_file_it_goes_into_the_folder(installation: Installation, tmp_path: Path) -> None:
    installation.work(1)
    assert installation("backup").exit_code == 2
    folder = tmp_path / "backups"
    installation.environment |= {"SAANPHAEN_BACKUP_DIR": str(folder), "SAANPHAEN_BACKUPS_KEPT": "1"}
    told = json.loads(installation("doctor", "--json").stdout)["checks"]
    assert [one["status"] for one in told if one["check"] == "backups"] == ["failing"]  # the folder has gone
    assert "there is no" in installation("backup").stderr

    folder.mkdir()
    old = place(folder, 3)
    answer = installation("backup")

    assert answer.exit_code == 0, answer.output
    assert str(old) in answer.stderr
    (made,) = folder.iterdir()
    assert made.name.startswith(f"saanphaen-{SystemClock().now().astimezone():%Y-%m-}")


def test_a_backup_is_tried_out_as_the_document_says(sqlite_url: str, tmp_path: Path) -> None:
    real = Installation(sqlite_url, tmp_path / "data", {"SAANPHAEN_AUDIT_KEY": str(tmp_path / "anchors.pem")})
    SigningKey.create(tmp_path / "anchors.pem")
    real.work(1)
    assert real("audit", "anchor").exit_code == 0
    assert real("backup", str(tmp_path / "last.backup")).exit_code == 0
    page = (Path(__file__).resolve().parents[4] / "docs" / "administration" / "backups.md").read_text("utf-8")
    lines = page.partition("## Test a backup")[2].split("```")[1].splitlines()
    commands = [shlex.split(line)[1:] for line in lines if line.startswith("saanphaen ")]
    (tmp_path / "try").mkdir()
    trial = Installation(f"sqlite:///{tmp_path}/try/saanphaen.db", tmp_path / "try" / "data", real.environment)

    assert [command[0] for command in commands] == ["restore", "db", "audit"]
    for command in commands:
        answer = trial(*(str(tmp_path / "last.backup") if "*" in word else word for word in command))
        assert answer.exit_code == 0, answer.output

    assert trial.rows() == real.rows()
