"""A process change needs a second administrator's approval and applies to new plans from its effective date."""

from __future__ import annotations

import datetime as dt

from engine import SYSTEM, Actor
from tests.support.clock import ManualClock
from workflows.install import open_engine
from workflows.organization.positions.appointments import appoint, register_person
from workflows.organization.roles import ADMIN


def test_a_version_that_was_approved_for_a_day_is_in_force_from_that_day_on(sqlite_url: str) -> None:
    clock = ManualClock()
    engine = open_engine(sqlite_url, clock=clock, deploy=True)
    drawing, approving = Actor("drawing", ADMIN), Actor("approving", ADMIN)
    with engine.unit_of_work(SYSTEM) as uow:
        for person in (drawing.id, approving.id):
            register_person(uow.session, person, person_id=person)
            appoint(uow.session, person, ADMIN, start=uow.now, actor=SYSTEM, now=uow.now)
    with engine.unit_of_work(drawing) as uow:
        version = uow.deployments.latest("consultation")
        draft = uow.drafts.begin_from(version.id, title="รับฟังความเห็น")
        changed = uow.drafts.files(draft.id)[version.file].replace(b"working-days:5", b"working-days:7")
        draft = uow.drafts.save(draft.id, {version.file: changed}, revision=draft.revision)
        day = clock.now() + dt.timedelta(days=3)
        draft = uow.proposals.propose(draft.id, revision=draft.revision, note="ขยายเวลา", effective_at=day)
    with engine.unit_of_work(approving) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)

    versions = []
    for _ in range(2):
        with engine.reading() as read:
            versions.append(read.deployments.latest("consultation").version)
        clock.advance(days=3)
        engine.run_due()
    with engine.reading() as read:
        versions.append(read.deployments.latest("consultation").version)
    engine.close()

    assert versions == [1, 2, 2]
