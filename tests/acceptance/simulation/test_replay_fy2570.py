"""The replay of the FY2570 revision on its real calendar, with one late province and one approval with remarks."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from saanphaen.web.cli.replay import _run_with_progress
from saanphaen.workflows.simulation.replay import ReplayResult
from tests.benchmarks.throwaway_postgres import Postgres
from tests.support.command import Command
from tests.support.speedups.sampling import IN_FULL

pytestmark = pytest.mark.usefixtures("blank_papers")
BANGKOK = dt.timezone(dt.timedelta(hours=7))
UNITS = {"NU1", "TH-50", "TH-51", "TH-52", "TH-58"}
Told = dict[str, Any]


@dataclass
class Year:
    """The year as it was played once by the command, into a database of its own."""

    url: str
    folder: Path
    json: Told = field(default_factory=dict)
    results: list[ReplayResult] = field(default_factory=list)
    progress: list[tuple[int, int]] = field(default_factory=list)

    def play(self) -> None:
        def watch(playing: Any, _tell: object) -> ReplayResult:
            self.results.append(_run_with_progress(playing, lambda done, total: self.progress.append((done, total))))
            return self.results[0]

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr("saanphaen.web.cli.replay._run_with_progress", watch)
            answer = Command("sqlite://", self.folder)("replay", "fy2570", "--json", "--database-url", self.url)
        assert answer.exit_code == 0
        self.json = json.loads(answer.stdout)


@pytest.fixture(scope="module")
def year(postgres: Postgres, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Year]:
    """On PostgreSQL: the demo plays the same year on SQLite."""
    played = Year(postgres.create(), tmp_path_factory.mktemp("replay"))
    played.play()
    yield played
    postgres.drop(played.url)


@pytest.fixture
def result(year: Year) -> Told:
    """What the command writes, which is JSON and nothing else."""
    return year.json


def of(result: Told, **wanted: object) -> list[dict[str, object]]:
    return [row for row in result["steps"] if all(row[name] == value for name, value in wanted.items())]


def test_all_runs_end_and_the_audit_trail_holds(result: Told) -> None:
    assert result["instances"] == dict.fromkeys([*UNITS, "TH"], "completed")
    assert result["audit"]["verified"] is True
    assert result["audit"]["entries"] > len(result["steps"])


def test_the_submission_was_extended_after_it_had_passed(result: Told) -> None:
    (reissue,) = of(result, step="reissue_submission")

    assert reissue["due_original"] == "2025-07-31T23:59:59+07:00"
    assert reissue["due"] == "2025-09-30T23:59:59+07:00"
    assert str(reissue["done"]).startswith("2025-08-19")
    assert reissue["assumed"] is False


def test_exactly_one_province_is_late_with_its_submission(result: Told) -> None:
    late = {row["unit"]: row["working_days_late"] for row in of(result, step="sign_submission")}

    assert late == {"TH-50": 0, "TH-51": 0, "TH-52": 0, "NU1": 0, "TH-58": 3}
    assert {row["unit"] for row in of(result) if row["working_days_late"]} == {"TH-58"}


def test_exactly_one_plan_is_approved_with_observations(result: Told) -> None:
    (row,) = of(result, outcome="approve_with_observations")

    assert (row["unit"], row["process"], row["step"]) == ("TH-52", "national-review", "cabinet_resolution")


def test_real_dates_are_not_called_assumed_and_assumed_ones_are(result: Told) -> None:
    (criteria,) = of(result, step="criteria_resolution")

    assert str(criteria["done"]).startswith("2025-05-22")
    assert criteria["assumed"] is False
    assert {row["step"] for row in of(result, assumed=False)} == {"criteria_resolution", "reissue_submission"}


def test_every_step_names_the_person_and_the_capacity(result: Told) -> None:
    assert all(row["actor"] and row["capacity"] for row in of(result))


def test_moments_carry_the_offset_of_thailand_and_the_whole_is_json(result: Told) -> None:
    assert set(result) == {"steps", "instances", "audit"}
    for row in result["steps"]:
        assert set(row) == {
            "unit",
            "process",
            "step",
            "actor",
            "capacity",
            "due_original",
            "due",
            "done",
            "working_days_late",
            "outcome",
            "assumed",
        }
        assert row["done"].endswith("+07:00")
        for name in ("due_original", "due", "done"):
            if row[name] is not None:
                assert dt.datetime.fromisoformat(row[name]).utcoffset() == dt.timedelta(hours=7)


def _objects(command: Command, unit: str, *edition: str) -> dict[str, Any]:
    shown = command("content", "show", f"FY2570-REV/{unit}", *edition, "--json")
    said = json.loads(shown.stdout)
    assert said["sealed"] is True
    return {one["uid"]: one for one in said["content"]["objects"]}


def test_the_same_year_is_told_as_a_table_and_by_itself_played_in_memory(
    year: Year, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    played: list[ReplayResult] = []

    def watch(playing: Any, tell: Any) -> ReplayResult:
        """In short only its first step is played."""
        if not IN_FULL:
            assert next(playing)[2].as_json() == year.json["steps"][0]
            playing.close()
        played.append(_run_with_progress(playing, tell) if IN_FULL else year.results[0])
        return played[0]

    monkeypatch.setattr("saanphaen.web.cli.replay._run_with_progress", watch)

    answer = Command("sqlite://", tmp_path)("replay", "fy2570")

    assert answer.exit_code == 0
    assert played[0].as_json()["steps"] == year.json["steps"]
    assert "ลงนามส่งแผน" in answer.stdout
    assert "2025-09-30 (first 2025-07-31)" in answer.stdout
    assert re.search(r"^Audit: \d+ entries, verified, every chain holds\.$", answer.stdout, re.MULTILINE)


@pytest.mark.parametrize("kind", ["postgresql", "sqlite"] if IN_FULL else ["postgresql"])
def test_the_year_is_kept_in_a_database_of_its_own(year: Year, result: Told, kind: str, tmp_path: Path) -> None:
    if kind == "sqlite":
        year = Year(f"sqlite:///{tmp_path / 'year' / 'replay.db'}", tmp_path)
        year.play()
        assert year.json["steps"] == result["steps"]
    command, kept, url = Command("sqlite://", year.folder), Command(year.url, year.folder), year.url

    assert len(year.progress) == len(result["steps"])
    assert all(0 < done <= total for done, total in year.progress)
    again = command("replay", "fy2570", "--database-url", url)
    assert again.exit_code == 1
    assert "Expected a fresh database" in again.stderr
    assert kept("audit", "verify").exit_code == 0
    first, amended = (_objects(kept, "TH-52", "--edition", number) for number in "12")
    assert sorted(amended[uid]["kind"] for uid in amended.keys() - first.keys()) == ["activity", "project"]
    assert [one["kind"] for uid, one in first.items() if one["body"] != amended[uid]["body"]] == ["indicator"]
    origins = {one["derived_from"]["plan"] for one in _objects(kept, "NU1").values() if one.get("derived_from")}
    assert origins == {"FY2570-REV/TH-50"}
    assert all(_objects(kept, unit) for unit in ("TH-50", "TH-51", "TH-58"))
    backup = kept("backup", str(tmp_path / "year.backup"))
    assert backup.exit_code == 0, backup.stderr  # with all files that people uploaded in that year
