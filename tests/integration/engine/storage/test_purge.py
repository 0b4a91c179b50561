"""A purge deletes whole ended trees with all their rows, and says what it leaves."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import event, inspect
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import (
    InstanceNotFound,
    InvalidArgument,
    MigrationPlan,
    NotAuthorized,
    ProcessEngine,
    ProcessNotFound,
    PurgeRefused,
    PurgeReport,
    TaskState,
    set_excluded_users,
)
from saanphaen.engine.purge import rows, service
from tests.support.engine.bpmn import process
from tests.support.engine.purging import AT_ONCE

DAY = dt.timedelta(days=1)


def refusal(embedded, instance_id):
    with pytest.raises(PurgeRefused) as refused:
        embedded.engine.purge_instance(instance_id)
    assert refused.value.code == "purge_refused"
    return refused.value


@pytest.mark.both_databases
def test_only_old_ended_trees_of_the_process_go(embedded, monkeypatch):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", 2)
    for _ in range(3):
        embedded.ended()
    tree = embedded.start("caller")
    embedded.engine.cancel(tree.id, reason="not needed")
    running = embedded.start("caller")
    embedded.complete("work")  # Its child has ended, but the tree has not.
    embedded.clock.advance(days=2)
    recent = embedded.ended()
    reports = []

    report = embedded.engine.purge(older_than=DAY, process_id="simple", progress=lambda *done: reports.append(done))

    assert (report, reports) == (PurgeReport(deleted=3, trees=3), [(2, 3), (3, 3)])
    assert embedded.engine.purge(older_than=dt.timedelta.max) == PurgeReport()
    assert embedded.engine.purge(older_than=DAY) == PurgeReport(deleted=2, trees=1)
    assert embedded.engine.purge(older_than=DAY) == PurgeReport()
    assert embedded.ids() == [running.id, str(int(running.id) + 1), recent]
    embedded.complete("last")
    audit = embedded.engine.verify_audit()
    assert (audit.verified, audit.instances, audit.removed) == (True, 3, 5)


def test_a_running_or_called_instance_is_refused_until_its_tree_has_ended(embedded):
    root = embedded.start("caller").id
    child = embedded.complete("work").instance_id

    assert refusal(embedded, root).facts["reason"] == "running"
    assert refusal(embedded, child).facts == {"reason": "called", "instance_id": child, "root_id": root}

    embedded.engine.cancel(root, reason="not needed")
    assert embedded.engine.purge_instance(root) == PurgeReport(deleted=2, trees=1)
    with pytest.raises(InstanceNotFound):
        embedded.engine.purge_instance(root)


def test_a_tree_waits_for_a_child_that_ends_after_its_root(embedded, monkeypatch):
    embedded.deploy(
        process("hasty").start().call("call", "simple").end().boundary("call", "late", timer="P1D").end("e")
    )
    root = embedded.start("hasty").id
    with monkeypatch.context() as crash:  # The program stops before the job that cancels the child.
        crash.setattr(embedded.engine, "_run_follow_up_jobs", lambda *_: None)
        with embedded.engine.unit_of_work() as uow:
            uow.jobs.run(uow.jobs.find(instance_id=root)[0].id)
    embedded.clock.advance(days=2)

    assert [(left.instance_id, left.reason) for left in embedded.purge().left] == [(root, "running")]

    embedded.engine.run_due()
    assert embedded.engine.purge(older_than=DAY) == PurgeReport()
    assert embedded.purge().deleted == 2


def test_wrong_arguments_delete_nothing(embedded):
    instance_id = embedded.ended()

    for older_than in (-DAY, 30, None):
        with pytest.raises(InvalidArgument):
            embedded.engine.purge(older_than=older_than)
    for process_id in ("misspelt", "", "\ud800"):
        with pytest.raises(ProcessNotFound):
            embedded.purge(process_id=process_id)
    with pytest.raises(InstanceNotFound):
        embedded.engine.purge_instance(True)

    assert embedded.ids() == [instance_id]


def test_the_policy_is_asked_in_general_and_for_each_tree(embedded):
    class Policy:
        def check(self, _session, act, actor, _at, instance):
            if act == "purge" and (actor.id != "archivist" or (instance and instance.business_key == "on hold")):
                raise NotAuthorized

    held, free = embedded.ended("on hold"), embedded.ended()
    embedded.plug(authority=Policy())

    with pytest.raises(NotAuthorized):
        embedded.purge(actor="clerk")
    with pytest.raises(NotAuthorized):
        embedded.engine.purge_instance(free, actor="clerk")
    report = embedded.purge(actor="archivist")

    assert (report.deleted, [(left.instance_id, left.reason) for left in report.left]) == (
        1,
        [(held, "not_authorized")],
    )


@pytest.mark.both_databases
def test_the_planning_application_refuses_even_through_the_engine_alone(driver):
    driver.deploy(process("simple").start().end())
    instance = driver.start("simple")

    with ProcessEngine.open(driver.url) as engine:
        for purge in (lambda: engine.purge(older_than=AT_ONCE), lambda: engine.purge_instance(instance.id)):
            with pytest.raises(PurgeRefused, match="official records") as refused:
                purge()
            assert refused.value.facts == {"reason": "official_records"}
        with engine.trying() as uow, pytest.raises(DBAPIError, match="outside the planning application"):
            uow.session.connection().exec_driver_sql(
                "INSERT INTO bpm_removal SELECT id, history_count + 1, ended_at, '', '', history_head, history_head,"
                " history_head, false FROM bpm_process_instance"
            )


@pytest.mark.both_databases
def test_every_table_that_refers_to_an_instance_is_cleared(embedded):
    """A new table with a foreign key or an `instance_id` must be added to `OWNED_ROWS`."""
    cleared = {table.name for table in rows.OWNED_ROWS} | {"bpm_process_instance"}
    with embedded.connected() as connection:
        schema = inspect(connection)
        referring = {
            name
            for name in schema.get_table_names()
            if any(key["referred_table"] in cleared for key in schema.get_foreign_keys(name))
            or {"instance_id", "task_id", "job_id", "business_key"} & {c["name"] for c in schema.get_columns(name)}
        }

    assert referring == cleared | {"bpm_removal"}


def run_an_order(embedded, number):
    """Leave rows of every kind: messages, keys, jobs, an incident, a child, a journal and an erasure."""
    engine, key = embedded.engine, f"order-{number}"
    engine.correlate("ordered", key, {"order": key, "name": "Somchai"}, message_id=key, idempotency_key=key)
    engine.correlate("nobody waits", key)
    (job,) = engine.fetch_jobs("charge")
    engine.fail_job(job.id, "declined", retries=0)
    engine.retry_incident(engine.incidents()[0].id)
    engine.finish_job(engine.fetch_jobs("charge")[0].id)
    embedded.complete("work")
    engine.correlate("paid", key)
    task = embedded.task("last")
    with engine.unit_of_work() as uow:
        uow.erasure.erase("Somchai", "[erased]", reason="requested")
        set_excluded_users(uow.session, task.instance_id, [(task, "ann")])
    with engine.unit_of_work() as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id)
    last = embedded.start("simple", business_key=key)
    with engine.unit_of_work() as uow, uow.reopenings.keeping(task_id := uow.tasks.open_in(last.id, limit=1)[0].id):
        uow.tasks.complete(task_id)


def deploy_order(embedded):
    order = process("order").start(message="ordered").service_task("charge", type="charge").call("call", "simple")
    embedded.deploy(order.catch("payment", message="paid", key_="= order").user_task("last", groups="clerks").end())


@pytest.mark.both_databases
def test_under_a_steady_load_only_the_removal_records_grow(embedded, monkeypatch):
    monkeypatch.setattr(rows, "ROWS_PER_STATEMENT", 4)
    monkeypatch.setattr(rows, "SPENT_ROWS_PER_BATCH", 1)
    embedded.configure(element_instances=True, command_memory=DAY)
    deploy_order(embedded)
    embedded.purge()
    empty = embedded.row_counts()

    for number in range(1, 3):
        run_an_order(embedded, number)
        embedded.clock.advance(days=2)
        grown = {name for name, count in embedded.row_counts().items() if count > empty[name]}
        embedded.engine.purge(older_than=DAY)

        assert grown >= {table.name for table in rows.OWNED_ROWS} - {"bpm_subscription", "bpm_migration_item"}
        assert embedded.row_counts() == {**empty, "bpm_removal": 3 * number}
    assert embedded.engine.verify_audit().verified


@pytest.mark.both_databases
def test_a_repeated_command_or_message_does_not_run_again_after_a_purge(embedded):
    embedded.deploy(process("ordered").start(message="ordered").end())

    def send():
        started = embedded.start("item", idempotency_key="form-1")
        return started.id, embedded.engine.correlate("ordered", "7", {"card": "4242"}, message_id="m-1").id

    first = send()
    assert embedded.purge().deleted == 2

    assert (send(), embedded.ids()) == (first, [])
    assert embedded.engine.correlate("ordered", "7", message_id="m-1").state == "delivered"
    with embedded.connected() as connection:
        assert connection.exec_driver_sql("SELECT variables FROM bpm_message").all() == [("{}",)]


@pytest.mark.both_databases
def test_no_id_is_issued_twice(embedded):
    waits = process("waits").start().user_task("work").end()
    embedded.deploy(waits.boundary("work", "a", timer="P1D").end("e1").boundary("work", "b", timer="P2D").end("e2"))
    deploy_order(embedded)
    issued = []

    for number in range(2):
        embedded.engine.cancel(embedded.start("waits").id, reason="not needed")
        run_an_order(embedded, number)
        with embedded.connected() as connection:
            issued += [
                (table, row_id)
                for table in ("process_instance", "task", "job", "incident", "message")
                for (row_id,) in connection.exec_driver_sql(f"SELECT id FROM bpm_{table}")
            ]
        embedded.clock.advance(days=40)
        embedded.purge()

    assert len(issued) == len(set(issued))


def test_a_migration_batch_ends_although_its_instances_were_purged(embedded):
    instance = embedded.start("simple")
    target = embedded.deploy(process("simple").start().user_task("work", name="New").end()).definitions[0]
    with embedded.engine.unit_of_work() as uow:
        batch = uow.migration_batches.begin(MigrationPlan(instance.definition_id, target.id, {"work": "work"}))
    embedded.complete("work")

    assert embedded.purge().deleted == 1
    with embedded.engine.unit_of_work() as uow:
        uow.migration_batches.run_next()
        assert uow.migration_batches.get(batch.id).ended_at is not None


@pytest.mark.parametrize("order", ["created", "due", "ended"])
def test_a_list_of_tasks_continues_after_a_purged_task(embedded, order):
    for _ in range(3):
        embedded.ended()
    first, *others = embedded.engine.tasks(state=TaskState.COMPLETED, order=order)

    embedded.engine.purge_instance(first.instance_id)

    assert (len(others), embedded.engine.tasks(state=TaskState.COMPLETED, order=order, after=first)) == (2, others)


def test_a_subject_stays_while_another_instance_has_its_key(embedded):
    embedded.ended("order-1")
    running = embedded.start("simple", business_key="order-1")

    embedded.purge()
    assert embedded.row_counts()["bpm_subject"] == 1

    embedded.complete("work", instance=running)
    embedded.purge()
    assert embedded.row_counts()["bpm_subject"] == 0


@pytest.mark.both_databases
@pytest.mark.parametrize("referred", ["bpm_process_instance", "bpm_task"])
def test_a_foreign_key_of_the_host_keeps_the_whole_tree_and_is_named(embedded, monkeypatch, referred):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", 2)
    root = embedded.start("fan", {"items": [1, 2, 3]}).id
    embedded.complete("last")
    embedded.sql(
        f"CREATE TABLE shop_order (source BIGINT REFERENCES {referred} DEFERRABLE INITIALLY DEFERRED)",
        f"INSERT INTO shop_order SELECT min(id) FROM {referred}",
    )
    embedded.ended()

    report = embedded.purge()

    assert (report.deleted, report.left_count, report.left[0].reason) == (1, 1, "referenced")
    assert "shop_order.source" in refusal(embedded, root).message
    embedded.sql("DELETE FROM shop_order")
    assert embedded.engine.purge_instance(root).deleted == 4


@pytest.mark.both_databases
def test_a_cascade_works_and_one_that_is_blocked_keeps_only_its_tree(embedded):
    _first, blocked, _last = (embedded.ended() for _ in range(3))
    embedded.sql(
        "CREATE TABLE shop_order (id BIGINT PRIMARY KEY REFERENCES bpm_process_instance (id) ON DELETE CASCADE)",
        "CREATE TABLE invoice (order_id BIGINT REFERENCES shop_order (id))",
        "INSERT INTO shop_order SELECT id FROM bpm_process_instance",
        f"INSERT INTO invoice VALUES ({blocked})",
    )

    report = embedded.purge()

    assert (report.deleted, [(left.instance_id, left.reason) for left in report.left]) == (2, [(blocked, "referenced")])
    assert embedded.ids() == [blocked]


@pytest.mark.both_databases
@pytest.mark.parametrize("referred", ["bpm_message", "bpm_job"])
def test_a_foreign_key_of_the_host_keeps_only_its_own_spent_row(embedded, referred):
    embedded.deploy(process("alerted").start(signal="alarm").end())
    for key in ("first", "second"):
        embedded.engine.correlate("nobody waits", key)
        embedded.engine.broadcast("alarm")
    embedded.sql(
        f"CREATE TABLE webhook (source BIGINT REFERENCES {referred})",
        f"INSERT INTO webhook SELECT min(id) FROM {referred}",
    )
    embedded.clock.advance(days=40)

    assert (embedded.purge().deleted, embedded.row_counts()[referred]) == (2, 1)


@pytest.mark.parametrize("embedded", ["sqlite"], indirect=True)
def test_no_statement_of_a_purge_reads_a_whole_growing_table(embedded, monkeypatch):
    monkeypatch.setattr(service, "INSTANCES_PER_BATCH", 2)
    embedded.start("fan", {"items": [1, 2, 3]}, "order-1")
    embedded.complete("last")
    plans = set()

    def explain(_connection, cursor, statement, parameters, _context, is_many):
        if "bpm_" in statement and not (is_many or "sqlite_master" in statement):
            plans.update(row[3] for row in cursor.connection.execute(f"EXPLAIN QUERY PLAN {statement}", parameters))

    with embedded.engine.reading() as uow:
        database = uow.session.connection().engine
    event.listen(database, "before_cursor_execute", explain)
    assert embedded.purge().deleted == 4

    assert any("ix_bpm_process_instance_ended" in plan for plan in plans)
    assert [plan for plan in plans if plan.startswith("SCAN bpm_") and "definition" not in plan] == []
