"""Simulates a partnership, in which outside organisations promise money or help for a project.

Each step is a separate function, so that a replay can let time pass in between. Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from saanphaen.engine import SYSTEM, Actor, Task, UnitOfWork
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.participation.partnerships import commands, deliveries
from saanphaen.workflows.participation.partnerships.choices import commitment_targets
from saanphaen.workflows.participation.partnerships.command_support import Proof
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.participation.partnerships.process import AGREEMENT
from saanphaen.workflows.participation.partnerships.states import AgreementKind
from saanphaen.workflows.participation.partnerships.terms import AgreementTerms, Pledge

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

# "Invented data"
_SOURCE: Final = "ข้อมูลสมมติ"


def add_partnership(engine: ProcessEngine, unit: str, planner: Actor = SYSTEM, about: str = "") -> int:
    """Record a signed agreement whose cash is partly paid and whose help in kind has arrived. Return its id."""
    with engine.unit_of_work(planner) as uow:
        proof = Proof(day_of(uow.now), _SOURCE)
        partnership = commands.create(uow, unit, _terms(uow, unit, about), proof)
        for commitment, amount in zip(partnership.commitments, (200_000_00, None), strict=True):
            deliveries.deliver(uow, partnership.id, commitment.id, proof, amount)
        return partnership.id


def propose(engine: ProcessEngine, unit: str, planner: Actor, about: str = "") -> tuple[int, Task]:
    """Propose an agreement for the project with the uid `about`. Return its id and the committee's task."""
    with engine.unit_of_work(planner) as uow:
        partnership = commands.create(uow, unit, _terms(uow, unit, about))
        return partnership.id, AGREEMENT.open_tasks(uow, partnership)[0]


def sign(engine: ProcessEngine, partnership_id: int, planner: Actor) -> None:
    """Record today's signature of an approved agreement."""
    with engine.unit_of_work(planner) as uow:
        commands.sign(uow, partnership_id, Proof(day_of(uow.now), _SOURCE))


def deliver_and_close(engine: ProcessEngine, partnership_id: int, planner: Actor) -> None:
    """Record today's delivery of all that remains, and close the agreement."""
    with engine.unit_of_work(planner) as uow:
        for commitment in uow.session.get_one(Partnership, partnership_id).commitments:
            if commitment.is_open:
                deliveries.deliver(uow, partnership_id, commitment.id, Proof(day_of(uow.now), _SOURCE))
    with engine.unit_of_work(planner) as uow:
        commands.close(uow, partnership_id, f"ภาคีส่งมอบครบตามข้อตกลง ({_SOURCE})")


def _terms(uow: UnitOfWork, unit: str, about: str) -> AgreementTerms:
    """Return invented terms for the project with the uid `about`, by default the unit's first project."""
    about = about or next(
        (uid for uid, target in commitment_targets(uow.session, unit).items() if not target.is_issue), ""
    )
    due = read_calendar(uow.session, areas_or_nation(unit)).non_working_days.next_working(
        day_of(uow.now) + dt.timedelta(60)
    )
    pledges = [
        Pledge("บริษัท ร่วมพัฒนาสมมติ จำกัด", "สมทบค่าวัสดุและอุปกรณ์", 500_000_00, due, about=about, sector="business"),
        Pledge("มูลนิธิชุมชนสมมติ", "อาสาสมัคร 40 คน", 80_000_00, due, in_kind=True, about=about, sector="civil"),
    ]
    return AgreementTerms(
        f"ความร่วมมือกับภาคเอกชนและชุมชน ({_SOURCE})", AgreementKind.CO_INVESTMENT, pledges, is_public=True
    )
