"""Every released database upgrades with its state intact, and its instances finish with the recorded results."""

from __future__ import annotations

import re
from contextlib import closing
from pathlib import Path

import pytest

from saanphaen.engine import DatabaseUnavailable, ProcessEngine, current_revision, head_revision, open_database
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.install import open_engine, rules
from tests.support.files.letters import letters_of_all
from tests.support.speedups.sampling import sample_cases
from tests.upgrades import filling, planning
from tests.upgrades.conftest import (
    BRIEF,
    BRIEF_ON_SQLITE,
    EARLY,
    IN_DEPTH,
    LONG_STORIES,
    ON_POSTGRESQL,
    VERSIONS,
    Released,
    on_both_databases,
    one_database_each,
)
from tests.upgrades.schema import downgrade_schema, upgrade_schema
from tests.upgrades.story import Stage

PLANNING_YEARS = ON_POSTGRESQL + sample_cases(
    (case for case in LONG_STORIES + BRIEF_ON_SQLITE if case not in ON_POSTGRESQL), "planning years", every=3
)


def _revision(url: str) -> str | None:
    database = open_database(url)
    found = current_revision(database)
    database.dispose()
    return found


def _not_found_by_group(stage: Stage) -> list[str]:
    """Return the open tasks that those who may take them would not see."""
    open_ = [task for task in stage.engine.tasks(limit=1_000) if task.candidate_groups and task.assignee is None]
    assert open_
    return [
        f"{task.process_id} {task.element_id}"
        for task in open_
        if task.id
        not in {one.id for one in stage.engine.tasks(candidate_groups=task.candidate_groups[:1], limit=1_000)}
    ]


def _is_refused_until_it_is_upgraded(released: Released, url: str) -> None:
    assert _revision(url) == released.manifest["revision"]

    if released.manifest["revision"] != head_revision():
        with pytest.raises(DatabaseUnavailable) as refused:
            ProcessEngine.open(url)
        assert refused.value.facts["reason"] == "outdated"
        assert _revision(url) == released.manifest["revision"], "a refusal changes nothing"
    ProcessEngine.open(url, migrate=True).close()

    assert _revision(url) == head_revision()


@pytest.mark.both_databases
def test_once_upgraded_every_wait_stands_where_it_stood_and_everything_runs_to_its_end(released: Released) -> None:
    _finish_waits(released)


@on_both_databases(BRIEF)
def test_the_waits_of_a_recent_release_run_to_their_end(released: Released) -> None:
    _finish_waits(released)


def _finish_waits(released: Released) -> None:
    told = released.manifest["waits"]
    url = released.load("waits")
    _is_refused_until_it_is_upgraded(released, url)
    stage, runs = Stage(url, told["moment"]), dict(told["runs"])
    try:
        assert stage.engine.verify_audit().verified
        assert stage.told(runs) == told["stands"]
        assert _not_found_by_group(stage) == []

        for act in told["acts"]:
            stage.perform(act, runs)

        assert stage.told(runs) == told["ends"]
        whole = stage.whole()
        assert whole["runs"] == told["whole"]["runs"]
        assert whole["verified"]
        assert stage.engine.incidents() == []
    finally:
        stage.close()


@pytest.mark.parametrize("long_released", PLANNING_YEARS, indirect=True, ids="-".join)
def test_a_planning_year_goes_on_from_its_middle_to_its_end(long_released: Released) -> None:
    told = long_released.manifest["planning"]
    url = long_released.load("planning")
    planning.upgrade(url)
    assert planning.standing(url) == told["stands"]

    steps = [list(step) for step in told["ends"]["steps"]]
    if long_released.folder.name == "7c84de6d":
        # This release closed NU1's comment period with the minutes. Answering now starts after the advertised day.
        (answering,) = (step for step in steps if step[:3] == ["NU1", "answer", "2025-07-30 16:59:59+00:00"])
        answering[2] = "2025-07-31 16:59:59+00:00"
    assert planning.go_on(url, told["played"]) == {**told["ends"], "steps": steps}
    assert planning.unfounded(url) == []
    with closing(open_engine(url)) as engine:
        assert {"data-request", "invitation", "minutes", "submission", "announcement"} <= letters_of_all(engine).keys()


@pytest.mark.parametrize(
    "long_released",
    [("postgresql", version) for version in VERSIONS if version != "0.1.0"],  # The test above covers the first release.
    indirect=True,
    ids="-".join,
)
def test_an_upgrade_on_postgresql_keeps_the_state_of_a_planning_year(long_released: Released) -> None:
    url = long_released.load("planning")

    planning.upgrade(url)

    assert planning.standing(url) == long_released.manifest["planning"]["stands"]
    assert planning.unfounded(url) == []


@pytest.mark.parametrize(
    "long_released", sample_cases(LONG_STORIES, "downgrades", every=4), indirect=True, ids="-".join
)
def test_a_database_goes_down_to_its_release_and_up_again(long_released: Released) -> None:
    told = long_released.manifest["waits"]
    url = long_released.load("waits")
    upgrade_schema(url)

    downgrade_schema(url, long_released.manifest["revision"])
    assert _revision(url) == long_released.manifest["revision"]
    upgrade_schema(url)

    stage, runs = Stage(url, told["moment"]), dict(told["runs"])
    try:
        assert stage.engine.verify_audit().verified
        for act in told["acts"]:
            stage.perform(act, runs)
        assert stage.told(runs) == told["ends"]
    finally:
        stage.close()


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "long_released",
    # A migration finds rows to convert only in a release that has its tables, so every release runs on one database.
    one_database_each(IN_DEPTH, "filled tables") + BRIEF_ON_SQLITE,
    indirect=True,
    ids="-".join,
)
def test_whatever_people_have_written_survives_the_way_up_and_down(long_released: Released) -> None:
    url = long_released.load("planning")
    # The upgrade brings the worker's next time for each budget year forward, rebuilds the index of projects, and has
    # the generated books checked again.
    derived = {"completion_schedule", "content_project", "paper_public_book"}
    tables = [table for table in filling.fill(url, "old") if table.name not in derived]
    before = filling.rows(url, tables)

    upgrade_schema(url)
    # A downgrade removes forgotten events and invitees' contacts, so one new row of each table is of another kind.
    kept = {("proposal_event", "forgotten_in"): "", ("opinion_contact", "invitee_email"): ""}
    # It also marks an absence or a term with queued tasks as unprocessed, so the new queued task names no old one.
    kept |= {("org_pending_move", column): None for column in ("absence_id", "appointment_id", "order_id")}
    filling.fill(url, "new", _LATER_WORDS | kept)
    downgrade_schema(url, long_released.manifest["revision"])

    after = filling.rows(url, tables)
    given_up = _GIVEN_UP.get(long_released.folder.name, set()) | (_NO_WAY_BACK & before.keys())
    assert {name for name in before if before[name] - after[name]} == given_up
    assert {name for name in before if not after[name] - before[name]} == given_up | (_REPLACED & before.keys())
    written = {word for found in after.values() for row in found for word in re.findall(r"'(\w+)'", row)}
    later = set(
        _LATER_WORDS.values()
    )  # an early release could not read its own tables with these; the others keep them
    assert written & later == (set() if long_released.folder.name in EARLY else later)
    upgrade_schema(url)


@pytest.mark.parametrize("release", VERSIONS, indirect=True)
def test_what_was_deployed_once_can_be_deployed_again(release: Path) -> None:
    engine = ProcessEngine.open("sqlite://")
    folders = sorted((release / "files").iterdir(), key=lambda place: place.name != "called-1")  # whom others call

    for folder in folders:
        if folder.name.rpartition("-")[0] not in PLANNING_CYCLE_PROCESSES:
            assert engine.deploy(folder).definitions
    engine.close()


@pytest.mark.parametrize("release", VERSIONS, indirect=True)
def test_the_product_takes_the_files_of_its_earlier_releases(release: Path) -> None:
    from saanphaen.engine import Ports

    engine = ProcessEngine.open("sqlite://", ports=Ports(rules=rules()))

    folders = {key: folder for key in PLANNING_CYCLE_PROCESSES for folder in (release / "files").glob(f"{key}-*")}
    assert folders.keys() >= _IN_EVERY_RELEASE
    for key, folder in folders.items():
        assert engine.deploy(folder).definitions[0].key == key
    engine.close()


_IN_EVERY_RELEASE = {"consultation", "provincial-plan", "cluster-plan", "national-review", "planning-cycle"}
# What is made anew, and not brought along: sessions, counted sign-ins, and who may take a task that is no longer open.
_GIVEN_UP = {"0.1.0": {"bpm_task_candidate", "web_session", "web_sign_in_failure"}}
# The upgrade keeps these column mappings under a hash of their heading, from which no downgrade can restore it.
_NO_WAY_BACK = {"web_list_column"}
# A downgrade restores the old rows of these tables. Later imports have a format that the release cannot read.
_REPLACED = {"web_content_list", "web_staff_list"}

_LATER_WORDS = {
    ("clock_event", "kind"): "remarked",
    ("note_delivery", "kind"): "invitation",
    ("note_notification", "kind"): "new_task",
    ("org_position", "role"): "district_office",
    ("web_session", "end_reason"): "identity_removed",
}
