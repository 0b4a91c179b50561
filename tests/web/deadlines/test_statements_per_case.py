"""Escalating and migrating many cases cost only a few SQL statements for each."""

import datetime as dt
from contextlib import contextmanager, nullcontext
from types import SimpleNamespace

import pytest
from sqlalchemy import event, update

from saanphaen.engine import MigrationState, TimeChoice
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import ADMIN
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.processes.private_requests import prepare_office, request_files
from tests.support.processes.request_runs import complete, start

CASES = 20
PER_ROUND = 120  # The statements with which a worker finds out what is due.


@pytest.fixture
def waiting(product):
    """Requests that wait for the head of the office."""
    prepare_office(product)
    for number in range(CASES):
        complete(product, start(product, "leave", f"Leave {number}"), "ask")
    return product


@contextmanager
def statements_of(engine):
    statements = []

    def note(_connection, _cursor, statement, *_rest):
        statements.append(statement)

    event.listen(engine._database.engine, "before_cursor_execute", note)
    try:
        yield statements
    finally:
        event.remove(engine._database.engine, "before_cursor_execute", note)


def test_a_late_case_and_its_three_emails(waiting):
    sent = []
    mail = SimpleNamespace(
        longest=dt.timedelta(hours=1), open=lambda: nullcontext(lambda email, _addresses: sent.append(email))
    )
    courier = Courier(waiting.engine, {Channel.EMAIL: mail}, lambda: waiting.app)
    with waiting.engine.unit_of_work() as uow:
        uow.session.execute(update(Person).values(email=Person.id + "@example.go.th"))

    for _ in range(40):  # The due date passes within five days, whatever the weekday is.
        waiting.clock.advance(hours=3)
        with statements_of(waiting.engine) as statements:
            waiting.engine.run_due()
            courier.deliver(Channel.EMAIL)
        if any(email.parcel.messages[0].kind is MessageKind.OVERDUE for email in sent):
            break

    kinds = [email.parcel.messages[0].kind for email in sent]
    assert (kinds.count(MessageKind.OVERDUE), kinds.count(MessageKind.OVERDUE_BELOW)) == (CASES, 2 * CASES)
    assert len(statements) <= PER_ROUND + 45 * CASES


def test_a_migrated_case(waiting):
    deploy_unchecked(waiting.engine, request_files("leave", returns_to="correct"))
    with waiting.engine.unit_of_work(waiting.holder(ADMIN).actor) as uow:
        batch = uow.migration_batches.begin(uow.migrations.between("leave", 1, 2))

    with statements_of(waiting.engine) as statements:
        waiting.engine.run_due()

    with waiting.engine.reading() as read:
        assert read.migration_batches.count(batch.id) == {MigrationState.MOVED: CASES}
    assert len(statements) <= PER_ROUND + 24 * CASES


def test_a_recounted_deadline_is_read_and_written_once_when_its_case_is_migrated(waiting):
    files = {name: file.replace(b"working-days:1", b"working-days:3") for name, file in request_files("leave").items()}
    deploy_unchecked(waiting.engine, files)
    with waiting.engine.unit_of_work(waiting.holder(ADMIN).actor) as uow:
        uow.migration_batches.begin(uow.migrations.between("leave", 1, 2).edited(times={"decide": TimeChoice.REBASE}))

    with statements_of(waiting.engine) as statements:
        waiting.engine.run_due()

    assert sum(statement.startswith("UPDATE clock_clock SET element_id") for statement in statements) == CASES
    assert sum(statement.startswith("UPDATE clock_clock") for statement in statements) < 2 * CASES
    assert len(statements) <= PER_ROUND + 32 * CASES
