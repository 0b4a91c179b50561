"""The opinions of a release enter the register as they were, and their rounds end on either diagram."""

from __future__ import annotations

from contextlib import closing

import pytest
from sqlalchemy import select, text

from saanphaen.engine import SYSTEM, open_database
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered
from saanphaen.workflows.participation.opinions.process.closing import open_rounds
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.models import Opinion, OpinionGroup
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from tests.support.participation.answers import answer_all
from tests.upgrades import planning
from tests.upgrades.conftest import Released, early_releases
from tests.upgrades.schema import downgrade_schema, upgrade_schema

RELEASED = "id, consultation_id, sector, speaker, on_what, text, channel, given_at, disposition, reason, answered_at, answered_by"


def stored(url: str) -> list[tuple[object, ...]]:
    database = open_database(url)
    with database.connect() as connection:
        found = [tuple(row) for row in connection.execute(text(f"SELECT {RELEASED} FROM plan_opinion ORDER BY id"))]
    database.dispose()
    return found


@early_releases
def test_opinions_move_over_unchanged_and_a_round_is_migrated_at_its_answers(long_released: Released) -> None:
    url, clock = long_released.load("planning"), ScriptClock(fy2570.script()[planning.HALF].at)
    before = stored(url)
    with closing(open_engine(url, clock=clock, migrate=True)) as engine:
        (amending,) = engine.tasks(element_id="amend_draft")
        engine.complete(amending.id, {"edition": 1}, SYSTEM)
    downgrade_schema(url, long_released.manifest["revision"])  # so that the release has a finished round too
    upgrade_schema(url)
    assert (len(before), stored(url)) == (3, before)

    with closing(open_engine(url, clock=clock, migrate=True)) as engine:
        with engine.reading() as read:
            linked = select(Opinion.consultation_id, Opinion.way, Opinion.edition, OpinionGroup.disposition)
            assert read.session.execute(linked.outerjoin(OpinionGroup).order_by(Opinion.id)).all() == [
                (1, "invited", 1, "accepted"),
                (2, "invited", 1, None),
                (1, "meeting", 1, "accepted"),
            ]
            assert open_rounds(read.session, amending.business_key) == []
            key = round_of(read.session, 2).document.plan_key

        def do(step: str, **said: object) -> str:
            (task,) = engine.tasks(business_key=key, element_id=step)
            return engine.complete(task.id, said, SYSTEM).instance_id

        run = do("hold_meeting", held_on=clock.now().date())
        engine.deploy(bundle("consultation"))
        plan = engine.plan_migration("consultation", 1, 2).edited(approvals={"count_opinions": "skip"})
        assert engine.migrate(plan, run).obstacles == ()
        with pytest.raises(OpinionsUnanswered):
            do("answer")
        answer_all(engine, key, ("noted", "ใช้ข้อมูลปีล่าสุดอยู่แล้ว"))
        do("answer")
        do("publish_answers", outcome="publish")

        assert [one.element_id for one in engine.tasks(business_key=key)] == ["committee_resolution"]
        with engine.reading() as read:
            assert [round_of(read.session, one).consultation.published_at for one in (1, 2)] == [None, clock.now()]
