"""Finds and locks consultation rounds, checks who may edit them, and records their history."""

from __future__ import annotations

import re
from dataclasses import KW_ONLY, dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.database.read_cache import is_reading
from saanphaen.workflows.core.personal_data.masking import STAFF, Profile
from saanphaen.workflows.participation.opinions.errors import AnswersFinal
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.editions.lifecycle import find_document, planner_group_of
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Consultation, Document
from saanphaen.workflows.plans.records import consultations

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_ROUNDS: Final = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
_ROUNDS_OF_PLAN: Final = _ROUNDS.where(Document.plan_key == bindparam("plan"))
_NEWEST: Final = _ROUNDS_OF_PLAN.order_by(Consultation.round.desc()).limit(1)
_BY_NUMBER: Final = _ROUNDS_OF_PLAN.where(Consultation.round == bindparam("number"))
_NUMBERED_KEY: Final = re.compile(r"(.+)/(\d{1,6})")


@dataclass(frozen=True, slots=True)
class Round:
    """A consultation round and its plan, loaded in the same session."""

    consultation: Consultation
    document: Document
    _: KW_ONLY
    profile: Profile | None = STAFF  # the masking for the round's lists, which `round_for_reader` sets
    is_read_by_partner: bool = False

    def mask(self, text: str) -> str:
        """Return a text as the round's reader may see it."""
        return self.profile.mask(text) if self.profile else text

    @property
    def id(self) -> int:
        """The ID of the consultation."""
        return self.consultation.id

    @property
    def key(self) -> str:
        """The key that identifies the round in commands, such as FY2571-NEW/TH-50/1."""
        return f"{self.document.plan_key}/{self.consultation.round}"

    @property
    def is_final(self) -> bool:
        """Whether the round is published or closed, so that only a correction can change an answer."""
        return bool(self.consultation.published_at or self.consultation.closed_at)

    @property
    def takes_opinions(self) -> bool:
        """Whether opinions can still be added. Public opinions also need an open comment period."""
        return self.consultation.answered_at is None and not self.is_final


def get_round(session: Session, key: str) -> Round:
    """Return a round by its key. Given a plan's key, return that plan's newest round.

    Raises:
        PlanNotFound: There is no such round.
    """
    numbered = _NUMBERED_KEY.fullmatch(key)
    parameters = {"plan": numbered[1], "number": int(numbered[2])} if numbered else {"plan": key}
    row = session.execute(_BY_NUMBER if numbered else _NEWEST, parameters).first()
    if row is None:
        raise PlanNotFound(f"Expected a round of consultation {key!r}, but there is none.", plan=key)
    return Round(*row)


def all_rounds(session: Session) -> list[Round]:
    """Return the rounds of all plans, newest first. There are about a hundred a year."""
    return [Round(*row) for row in session.execute(_ROUNDS.order_by(Consultation.id.desc()))]


def round_of(session: Session, consultation_id: int) -> Round:
    """Return the round with this consultation ID."""
    if is_reading(session):  # The page has usually read the round and its plan already.
        consultation = session.get_one(Consultation, consultation_id)
        return Round(consultation, session.get_one(Document, consultation.document_id))
    return Round(*session.execute(_ROUNDS.where(Consultation.id == consultation_id)).one())


def find_round_of_instance(session: Session, instance_id: str) -> Round | None:
    """Return the latest round that a consultation's process instance has opened."""
    query = _ROUNDS.where(Consultation.process_instance_id == int(instance_id))
    row = session.execute(query.order_by(Consultation.id.desc()).limit(1)).first()
    return Round(*row) if row else None


def find_round_of_task(session: Session, task: Task) -> Round | None:
    """Return the latest round of a task's instance, using the records that are cached for the page."""
    plan = find_document(session, task.business_key or "")
    rounds = reversed(consultations(session, plan.id)) if plan else ()
    consultation = next((round_ for round_ in rounds if round_.process_instance_id == int(task.instance_id)), None)
    return Round(consultation, plan) if plan and consultation else None


def lock_round(session: Session, round_: Round, *, shared: bool = False) -> None:
    """Reload a round and lock it until the commit.

    Callers that only add opinions take a `shared` lock. All others take an exclusive lock.
    """
    session.flush()
    session.refresh(round_.consultation, with_for_update={"read": shared})


def check_drafter(uow: UnitOfWork, round_: Round) -> None:
    """Check that the actor may edit this round's register.

    Raises:
        NotAuthorized: The actor is not one of the plan's drafters.
    """
    POLICY.check_position(
        uow.session, "settle_opinions", uow.actor, uow.now, position=planner_group_of(round_.document)
    )


def lock_round_for_editing(uow: UnitOfWork, round_: Round) -> None:
    """Lock a round so that a drafter can change its groups and answers.

    Raises:
        NotAuthorized: The actor is not a drafter.
        AnswersFinal: The round has ended.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    if round_.is_final:
        raise AnswersFinal


def record_action(
    uow: UnitOfWork, round_: Round, action: str, *, count: int, text: str = "", group_id: int | None = None
) -> OpinionHistoryEntry:
    """Add an action to the register's history. `text` must come from the actor, never from a sender."""
    # `capacity` is the position in which the actor works.
    author = {"actor": uow.actor.id, "capacity": uow.actor.capacity, "at": uow.now}
    entry = OpinionHistoryEntry(
        consultation_id=round_.id, group_id=group_id, act=action, count=count, text=text, **author
    )
    uow.session.add(entry)
    return entry
