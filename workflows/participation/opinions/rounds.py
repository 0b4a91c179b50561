"""A round of consultation with its plan: how it is named, locked, and who works in it."""

from __future__ import annotations

import re
from dataclasses import KW_ONLY, dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from engine import Task
from workflows.core.database.read_cache import is_reading
from workflows.core.personal_data.masking import STAFF, Profile
from workflows.participation.opinions.errors import AnswersFinal
from workflows.participation.opinions.models import OpinionAct
from workflows.plans.content.storage.working_copy import POLICY
from workflows.plans.editions.lifecycle import drafters_of, find_document
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Consultation, Document
from workflows.plans.records import consultations

if TYPE_CHECKING:
    from engine import UnitOfWork

_ROUNDS: Final = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
_OF_PLAN: Final = _ROUNDS.where(Document.plan_key == bindparam("plan"))
_NEWEST: Final = _OF_PLAN.order_by(Consultation.round.desc()).limit(1)
_BY_NUMBER: Final = _OF_PLAN.where(Consultation.round == bindparam("number"))
_NUMBERED: Final = re.compile(r"(.+)/(\d{1,6})")


@dataclass(frozen=True, slots=True)
class Round:
    """The rows of a round and of its plan, in one session."""

    consultation: Consultation
    document: Document
    _: KW_ONLY
    profile: Profile | None = STAFF  # what its lists mask; `masked_reading.read_as` sets it for a reader

    def mask(self, text: str) -> str:
        """Return a text as the round's reader may see it."""
        return self.profile.mask(text) if self.profile else text

    @property
    def id(self) -> int:
        """That of its consultation."""
        return self.consultation.id

    @property
    def key(self) -> str:
        """What commands call it: FY2571-NEW/TH-50/1."""
        return f"{self.document.plan_key}/{self.consultation.round}"

    @property
    def is_final(self) -> bool:
        """Whether its answers stay as they are."""
        return bool(self.consultation.published_at or self.consultation.closed_at)

    @property
    def takes_opinions(self) -> bool:
        """Whether anything may still enter it; the public has its window besides."""
        return self.consultation.answered_at is None and not self.is_final


def get_round(session: Session, key: str) -> Round:
    """Return a round by its key; by that of a plan, its newest.

    Raises:
        PlanNotFound: There is none.
    """
    numbered = _NUMBERED.fullmatch(key)
    asked = {"plan": numbered[1], "number": int(numbered[2])} if numbered else {"plan": key}
    found = session.execute(_BY_NUMBER if numbered else _NEWEST, asked).first()
    if found is None:
        raise PlanNotFound(f"Expected a round of consultation {key!r}, but there is none.", plan=key)
    return Round(*found)


def all_rounds(session: Session) -> list[Round]:
    """Return the rounds of all plans, about a hundred a year; the newest first."""
    return [Round(*found) for found in session.execute(_ROUNDS.order_by(Consultation.id.desc()))]


def round_of(session: Session, consultation_id: int) -> Round:
    """Return the round that a row refers to."""
    if is_reading(session):  # The page has usually read the round and its plan already.
        consultation = session.get_one(Consultation, consultation_id)
        return Round(consultation, session.get_one(Document, consultation.document_id))
    return Round(*session.execute(_ROUNDS.where(Consultation.id == consultation_id)).one())


def find_round_of_run(session: Session, instance_id: str) -> Round | None:
    """Return the round that a run of the consultation has opened last."""
    wanted = _ROUNDS.where(Consultation.process_instance_id == int(instance_id))
    found = session.execute(wanted.order_by(Consultation.id.desc()).limit(1)).first()
    return Round(*found) if found else None


def find_round_of_task(session: Session, task: Task) -> Round | None:
    """Return `find_round_of_run` for a task's instance, from the records that its page shares."""
    plan = find_document(session, task.business_key or "")
    rounds = reversed(consultations(session, plan.id)) if plan else ()
    found = next((round_ for round_ in rounds if round_.process_instance_id == int(task.instance_id)), None)
    return Round(found, plan) if plan and found else None


def lock(session: Session, round_: Round, *, shared: bool = False) -> None:
    """Read a round anew and hold it until the commit: who only adds opinions shares it, all others have it alone."""
    session.flush()
    session.refresh(round_.consultation, with_for_update={"read": shared})


def check_drafter(uow: UnitOfWork, round_: Round) -> None:
    """Ask the policy whether the actor keeps this register.

    Raises:
        NotAuthorized: They are none of the plan's drafters.
    """
    POLICY.check_position(uow.session, "settle_opinions", uow.actor, uow.now, position=drafters_of(round_.document))


def begin_work(uow: UnitOfWork, round_: Round) -> None:
    """Lock a round for an act of its drafters on groups and answers.

    Raises:
        NotAuthorized: The actor is none of them.
        AnswersFinal: The round has ended.
    """
    check_drafter(uow, round_)
    lock(uow.session, round_)
    if round_.is_final:
        raise AnswersFinal


def note(
    uow: UnitOfWork, round_: Round, act: str, *, count: int, text: str = "", group_id: int | None = None
) -> OpinionAct:
    """Write an act into the history of a register; `text` is the actor's, never a sender's."""
    by = {"actor": uow.actor.id, "capacity": uow.actor.capacity, "at": uow.now}
    done = OpinionAct(consultation_id=round_.id, group_id=group_id, act=act, count=count, text=text, **by)
    uow.session.add(done)
    return done
