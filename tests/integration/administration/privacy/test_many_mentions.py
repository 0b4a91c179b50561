"""An anonymisation edits many rows with few statements."""

import pytest
from sqlalchemy import insert, select

from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.positions.appointments import register_person
from tests.support.pages.crawl import sent_statements


@pytest.mark.both_databases
def test_the_mentions_in_one_column_are_replaced_together(driver):
    with driver.engine.unit_of_work() as uow:
        leaver = register_person(uow.session, "นางสมศรี ลาออกแล้ว")
        shared = {"person_id": "reader", "kind": "mention", "created_at": uow.now}
        rows = [shared | {"key": str(n), "facts": f'{{"by": "{leaver.name}", "n": {n}}}'} for n in range(30)]
        uow.session.execute(insert(Notification), rows)

        with sent_statements(driver.engine) as statements:
            reference = anonymise(uow, find_subject(uow.session, leaver.id), reason="คำขอ").reference

        assert sum(statement.startswith("UPDATE note_notification") for statement in statements) == 1
        stored = uow.session.scalars(select(Notification.facts).order_by(Notification.id)).all()
        assert stored == [f'{{"by": "{reference}", "n": {n}}}' for n in range(30)]
