"""The edition that lies before a committee when an installation is upgraded is sealed like one that is sent today."""

from __future__ import annotations

import pytest

from tests.support.clock import ManualClock
from tests.upgrades.conftest import Released
from workflows.install import open_engine
from workflows.plans import commands
from workflows.plans.documents import files_of, get_document, get_edition
from workflows.plans.errors import EditionFrozen
from workflows.plans.sent_unsealed import seal_what_was_sent
from workflows.plans.states import EditionState

LAMPHUN = "FY2570-REV/TH-51"


def test_no_file_is_exchanged_under_a_committee_that_had_the_plan_before_the_upgrade(long_released: Released) -> None:
    clock = ManualClock("2025-07-21T03:00:00+00:00")
    engine = open_engine(long_released.load("planning"), clock=clock, migrate=True)
    try:
        assert [task.element_id for task in engine.tasks(business_key=LAMPHUN)] == ["committee_resolution"]
        with engine.reading() as read:
            edition = get_edition(read.session, get_document(read.session, LAMPHUN), 1)
            book, sealed = files_of(read.session, edition)[0].id, edition.hash
            assert (edition.state, edition.sealed_at) == (EditionState.SUBMITTED, clock.now())

        with pytest.raises(EditionFrozen), engine.unit_of_work() as uow:
            commands.detach_file(uow, book)
        with engine.unit_of_work() as uow:
            commands.give_way(uow, LAMPHUN, book)
            plan = get_document(uow.session, LAMPHUN)
            first, second = (get_edition(uow.session, plan, number) for number in (1, 2))
            assert (first.hash, second.state) == (sealed, EditionState.DRAFT)

        seal_what_was_sent(engine)  # the next start
        with engine.reading() as read:
            assert get_edition(read.session, get_document(read.session, LAMPHUN), 2).state == EditionState.DRAFT
    finally:
        engine.close()
