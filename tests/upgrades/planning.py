"""A planning year of the product, stopped half-way for a release and played to its end by a later version."""

from __future__ import annotations

import datetime as dt
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

from sqlalchemy import select

from saanphaen.engine import HistoryFilter
from saanphaen.web.administration.audit.report_comparison import unfounded_decisions, unsigned_letters
from saanphaen.web.core.composition import file_store
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows import install
from saanphaen.workflows.organization.models import Position
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries import plan_page
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.people import NU1, PROVINCES, office_holder, seed_invented_people
from saanphaen.workflows.simulation.replay.player import Player

HALF: Final = 56  # scenes: consultations are under way, the cluster drafts, dates were not re-issued yet


def begin(url: str) -> None:
    """Play the first half of the year on an empty database."""
    engine = install.open_engine(url, clock=ScriptClock(fy2570.CYCLE_OPENED_AT))
    install.deploy_definitions(engine)
    with engine.unit_of_work() as uow:
        seed_invented_people(uow.session, uow.now)
        units = install.units_for_cycle(uow.session, [*PROVINCES, NU1], uow.now)
    fy2570.open_cycle(engine, units)
    engine.close()
    _play(url, fy2570.script()[:HALF], since=fy2570.CYCLE_OPENED_AT)


def go_on(url: str, played: int, until: int | None = None) -> dict[str, Any]:
    """Play the rest (or up to a scene); tell each step with its dates and delays, and how every run ended."""
    scenes = scenes_of(url, fy2570.script())
    return _play(url, scenes[played:until], since=scenes[played - 1].at)


def upgrade(url: str) -> None:
    """Upgrade the database at the moment at which the release left it."""
    install.open_engine(url, clock=ScriptClock(fy2570.script()[HALF - 1].at), migrate=True).close()


def standing(url: str) -> dict[str, Any]:
    """Tell what is open now."""
    last = scenes_of(url, fy2570.script()[:HALF])[-1]
    engine = install.open_engine(url, clock=ScriptClock(last.at))
    tasks = engine.tasks(limit=1_000)
    runs = engine.instances(limit=1_000)
    engine.close()
    return {
        "tasks": sorted([str(task.business_key), task.element_id, str(task.due_at)] for task in tasks),
        "runs": sorted([str(run.business_key), run.process_id, str(run.state)] for run in runs),
    }


def unfounded(url: str) -> list[object]:
    """Tell the decisions and letters of all plans that the auditor's report would point out."""
    engine, found, decided = install.open_engine(url), list[object](), 0
    with engine.reading() as read:
        for plan in read.session.scalars(select(Document)).all():
            page = plan_page(read.session, plan.plan_key, now=read.now, working_days=lambda *_all: 0)
            keys = dict.fromkeys((plan.plan_key, page.summary.cycle), "")
            done = read.history.search(HistoryFilter(kinds=("task_completed",), business_keys=keys), limit=500)[::-1]
            found += [*unfounded_decisions(read.session, plan, page, done, ()), *unsigned_letters(plan, page, done)]
            decided += len(page.decisions)
    engine.close()
    assert decided
    return found


def scenes_of(url: str, scenes: Sequence[Any]) -> list[Any]:
    """Leave out the scenes of offices that a release did not have yet: nobody asks them anything there."""
    engine = install.open_engine(url)
    with engine.reading() as read:
        known = set(read.session.scalars(select(Position.code)))
    engine.close()
    return [scene for scene in scenes if (office := getattr(scene, "office", None)) is None or office in known]


def _play(url: str, scenes: Sequence[Any], *, since: dt.datetime) -> dict[str, Any]:
    clock = ScriptClock(since)
    engine = install.open_engine(url, clock=clock)
    try:
        with tempfile.TemporaryDirectory(prefix="saanphaen-upgrade-") as folder:
            player = Player(
                engine,
                clock=clock,
                find_performer=lambda office, when: office_holder(engine, office, when),
                store=file_store(Settings(data_dir=Path(folder))),
            )
            lines = [line for found in player.play(scenes) for line in found]
        runs = engine.instances(limit=1_000)
        return {
            "steps": [
                [line.unit, line.step, str(line.due), str(line.done), line.working_days_late, line.outcome]
                for line in lines
            ],
            "runs": sorted([str(run.business_key), run.process_id, str(run.state)] for run in runs),
            "verified": engine.verify_audit().verified,
        }
    finally:
        engine.close()
