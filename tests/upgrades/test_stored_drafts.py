"""The drafts of every release come through the upgrade. No fixture has one, so the test adds them in the old form."""

import json
from contextlib import closing

import pytest
from sqlalchemy import text

from saanphaen.engine import ProcessEngine, open_database
from saanphaen.workflows.processes.tasks.draft_sharing import drafts_for, save_answers
from saanphaen.workflows.processes.tasks.drafts import find_draft
from tests.upgrades.conftest import ON_POSTGRESQL, VERSIONS

BEGUN = {"v:note": ['ร่าง "unsent": ["1"]']}
INSERT = text("INSERT INTO web_task_draft VALUES (:task, 'ann', 4, :typed, '2026-12-01 03:00:00.000000', NULL)")


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "long_released", [("sqlite", version) for version in VERSIONS] + ON_POSTGRESQL, indirect=True, ids="-".join
)
def test_a_draft_stays_with_its_author_and_passes_to_a_successor(long_released):
    url = long_released.load("waits")
    database = open_database(url)
    with database.begin() as connection:
        tasks = connection.scalars(text("SELECT id FROM bpm_task WHERE ended_at IS NULL LIMIT 2"))
        begun_id, late_id = map(str, tasks)
        connection.execute(INSERT, {"task": begun_id, "typed": json.dumps(BEGUN, ensure_ascii=False)})
        connection.execute(INSERT, {"task": late_id, "typed": json.dumps({"unsent": ["1"], "v:note": ["Late"]})})
    database.dispose()

    with closing(ProcessEngine.open(url, migrate=True)) as engine, engine.unit_of_work() as uow:
        task = uow.tasks.get(begun_id)
        inherited = drafts_for(uow, task, uow.actor.id)
        assert inherited.in_form.typed == BEGUN
        assert save_answers(uow, task, inherited, {"v:note": ["Successor"]}, 4).version == 5
        assert find_draft(uow.session, begun_id, "ann").typed == BEGUN
        (late,) = drafts_for(uow, uow.tasks.get(late_id), "ann").aside
        assert late.typed["v:note"] == ["Late"]
