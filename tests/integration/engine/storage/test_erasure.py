"""Erasure removes a name from all engine data, changes nothing else, and keeps the audit chains verifiable."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError, IntegrityError

from saanphaen.engine import Actor, InstanceState
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

NAME = 'นายสมชาย "ชาย" ใจดี'
INSTEAD = "[บุคคล 7F3A]"
OFFICER = Actor("p-1", "governor@TH-52")


def talk(driver: Driver, opinions: int = 2) -> str:
    """Run a process in which a name is said; the last task stays open."""
    talk = process("talk").start()
    for number in range(opinions):
        talk = talk.user_task(f"ask{number}")
    driver.deploy(talk.user_task("last").end())
    run = driver.start("talk", {"speaker": NAME, "n": 1})
    for number in range(opinions):
        (task,) = driver.engine.tasks(instance_id=run.id)
        driver.engine.complete(task.id, {"opinion": {"by": NAME, "said": f"{number}: {NAME} เห็นด้วย"}}, OFFICER)
    return run.id


def erase(driver: Driver, reason: str = "คำขอของเจ้าของข้อมูล") -> int:
    with driver.engine.unit_of_work(OFFICER) as uow:
        return uow.erasure.erase(NAME, INSTEAD, reason=reason)


def everything(driver: Driver) -> str:
    """Return all rows of all tables of the engine as text."""
    said = []
    with driver.engine.reading() as read:
        for table in ("bpm_history", "bpm_process_instance", "bpm_state_part", "bpm_job", "bpm_message", "bpm_command"):
            for row in read.session.execute(text(f"SELECT * FROM {table}")):
                said += [
                    bytes(value).decode("utf-8", "replace") if isinstance(value, bytes | memoryview) else str(value)
                    for value in row
                ]
    return "\n".join(said)


@pytest.mark.both_databases
def test_a_name_is_gone_and_the_chains_hold(driver: Driver) -> None:
    run = talk(driver)
    assert "สมชาย" in everything(driver)

    lines = erase(driver)

    assert lines >= 3
    assert "สมชาย" not in everything(driver)
    assert driver.engine.verify_audit().verified
    (last,) = [entry for entry in driver.engine.history(run, limit=100) if entry.kind == "values_erased"]
    assert (last.actor, last.capacity) == ("p-1", "governor@TH-52")
    assert last.details["reason"] == "คำขอของเจ้าของข้อมูล"
    assert len(last.details["lines"]) == lines


@pytest.mark.both_databases
def test_what_was_said_beside_the_name_stays_and_the_run_goes_on(driver: Driver) -> None:
    run = talk(driver)

    erase(driver)
    (task,) = driver.engine.tasks(instance_id=run)
    driver.engine.complete(task.id, {"closing": NAME}, OFFICER)

    with driver.engine.reading() as read:
        instance = read.instances.get(run)
    assert instance.state is InstanceState.COMPLETED
    assert instance.variables["opinion"] == {"by": INSTEAD, "said": f"1: {INSTEAD} เห็นด้วย"}
    assert instance.variables["closing"] == NAME  # said again since
    assert erase(driver) >= 1
    assert "สมชาย" not in everything(driver)
    assert driver.engine.verify_audit().verified


@pytest.mark.both_databases
def test_two_names_in_one_line_may_go_at_different_times(driver: Driver) -> None:
    talk(driver)
    erase(driver)

    with driver.engine.unit_of_work(OFFICER) as uow:
        uow.erasure.erase("เห็นด้วย", "[ตัดออก]", reason="ทดสอบ")

    assert driver.engine.verify_audit().verified


@pytest.mark.both_databases
@pytest.mark.parametrize("column", ["details", "actor", "capacity", "kind", "element_id"])
def test_a_line_that_was_attested_may_not_change_once_more(driver: Driver, column: str) -> None:
    run = talk(driver)
    erase(driver)
    (attests,) = [entry for entry in driver.engine.history(run, limit=100) if entry.kind == "values_erased"]
    seq = min(int(line) for line in attests.details["lines"])

    with driver.engine._database.engine.begin() as connection:
        if connection.dialect.name == "sqlite":
            connection.exec_driver_sql("DROP TRIGGER bpm_history_no_update")
        else:
            connection.exec_driver_sql("ALTER TABLE bpm_history DISABLE TRIGGER ALL")
        connection.execute(
            text(f"UPDATE bpm_history SET {column} = '{{}}' WHERE seq = :seq AND instance_id = :run"),
            {"seq": seq, "run": int(run)},
        )

    (finding,) = driver.engine.verify_audit().findings
    assert (finding.instance_id, finding.seq) == (run, seq)


@pytest.mark.both_databases
def test_the_database_lets_nothing_else_be_changed(driver: Driver) -> None:
    run = talk(driver)
    erase(driver)
    (attests,) = [entry for entry in driver.engine.history(run, limit=100) if entry.kind == "values_erased"]
    erased = int(min(attests.details["lines"], key=int))
    for statement in (
        f"UPDATE bpm_history SET actor = 'eve' WHERE seq = {erased}",
        f"UPDATE bpm_history SET hash = previous.hash FROM bpm_history AS previous WHERE bpm_history.seq = {erased} AND previous.seq = 2",
        f"UPDATE bpm_history SET details = '{{}}' WHERE seq = {attests.seq}",
        "UPDATE bpm_history SET details = '{}' WHERE kind = 'task_created'",
        f"DELETE FROM bpm_history WHERE seq = {erased}",
    ):
        with pytest.raises((IntegrityError, DBAPIError)), driver.engine._database.engine.begin() as connection:
            connection.exec_driver_sql(statement)

    assert driver.engine.verify_audit().verified


def test_a_few_signs_are_too_few_to_take_out(memory_driver: Driver) -> None:
    with memory_driver.engine.unit_of_work(OFFICER) as uow, pytest.raises(ValueError, match="at least 4"):
        uow.erasure.erase("นาย", INSTEAD, reason="")


@pytest.mark.both_databases
def test_where_a_name_stands_is_counted_before(driver: Driver) -> None:
    talk(driver)

    with driver.engine.reading() as read:
        found = {each.table: each.rows for each in read.erasure.find(NAME)}

    assert found["bpm_history"] >= 3
    assert found["bpm_state_part"] >= 1


@pytest.mark.both_databases
@pytest.mark.parametrize("word", ["null", "true", "state", "2570", "date", "user", "review"])
def test_erasure_keeps_structure_and_typed_values(driver: Driver, word: str) -> None:
    driver.deploy(process("talk").start().user_task("review").end())
    kept = {"state": {"state": None}, "agreed": True, "year": 2570, "day": dt.date(2570, 1, 1)}
    instance = driver.start("talk", {**kept, "note": word, "votes": {f"Mr {word}": 1}, "long_state": [word] * 300})

    with driver.engine.unit_of_work(OFFICER) as uow:
        uow.erasure.erase(word, INSTEAD, reason="ทดสอบ")
    (task,) = driver.engine.tasks(instance_id=instance.id)
    driver.engine.complete(task.id, {}, OFFICER)

    with driver.engine.reading() as read:
        variables = read.instances.get(instance.id).variables
    assert variables == {**kept, "note": INSTEAD, "votes": {f"Mr {INSTEAD}": 1}, "long_state": [INSTEAD] * 300}
    assert driver.engine.verify_audit().verified


@pytest.mark.both_databases
@pytest.mark.parametrize("value", ["เห็นชอบ", "เห็นชอบ" * 1000], ids=["small", "large"])
def test_a_full_name_is_erased_even_from_the_name_of_a_variable(driver: Driver, value: str) -> None:
    name = "สมศรี ใจงาม"
    driver.deploy(process("talk").start().user_task("review").end())
    instance = driver.start("talk", {name: value, "state": name})

    with driver.engine.unit_of_work(OFFICER) as uow:
        uow.erasure.erase(name, INSTEAD, reason="ทดสอบ")

    with driver.engine.reading() as read:
        assert read.erasure.find(name) == []
        assert read.instances.get(instance.id).variables == {INSTEAD: value, "state": INSTEAD}


@pytest.mark.both_databases
@pytest.mark.parametrize("length", [1, 5000], ids=["small", "large"])
def test_variables_and_keys_named_after_several_spellings_keep_their_values(driver: Driver, length: int) -> None:
    def variables(names):
        votes = {name: str(number) * length for number, name in enumerate(names)}
        return {**votes, "votes": votes, "tagged": {"$": 0, **votes}, "chair": names[1]}

    spellings = ["นางสมศรี ใจงาม", "สมศรี ใจงาม", "Somsri Jaingam"]
    driver.deploy(process("talk").start().user_task("review").end())
    instance = driver.start("talk", variables(spellings))

    with driver.engine.unit_of_work(OFFICER) as uow:
        for name in spellings:
            uow.erasure.erase(name, INSTEAD, reason="ทดสอบ")

    with driver.engine.reading() as read:
        assert read.instances.get(instance.id).variables == variables([INSTEAD, f"{INSTEAD} (2)", f"{INSTEAD} (3)"])
    assert driver.engine.verify_audit().verified
