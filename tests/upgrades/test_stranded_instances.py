"""The upgrade reopens the incidents that an earlier release let somebody close while their instance stayed stopped."""

from __future__ import annotations

from contextlib import closing

import pytest
from sqlalchemy import text

from saanphaen.engine import ProcessEngine, open_database
from saanphaen.engine.store import schema
from tests.support.engine.bpmn import process
from tests.support.engine.soundness import check_invariants

BEFORE_THE_RULE = "20270105_1300"


@pytest.mark.both_databases
def test_only_the_last_incident_of_a_stranded_instance_is_reopened(database_url):
    gated = process("p").start().exclusive("x").flow_if("= amount > 5").user_task("a").end()
    with closing(ProcessEngine.open(database_url)) as engine:
        engine.deploy(gated.at("x").otherwise().end("small").file())
        stranded, repaired, listed = (engine.start("p").id for _ in range(3))
        for instance_id in (stranded, listed):
            engine.retry_incident(engine.incidents(instance_id=instance_id)[0].id)
        engine.set_variables(repaired, {"amount": 9})
        stopped = engine.incidents()
        assert {incident.instance_id for incident in stopped} == {stranded, listed}

    database = open_database(database_url)
    schema.downgrade(database, BEFORE_THE_RULE)
    with database.begin() as connection:
        connection.execute(text(f"UPDATE bpm_incident SET state = 'resolved' WHERE instance_id = {stranded}"))
        connection.execute(text(f"UPDATE bpm_process_instance SET incidents = 0 WHERE id = {stranded}"))
    database.dispose()

    with closing(ProcessEngine.open(database_url, migrate=True)) as engine:
        assert engine.incidents() == stopped
        check_invariants(engine)
        engine.set_variables(stranded, {"amount": 9})
        assert [task.element_id for task in engine.tasks(instance_id=stranded)] == ["a"]
