"""Acts for two beside repairs: kept as they were sent, until a second person lets them be done, or says why not."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import RowMapping, insert, or_, select, update
from sqlalchemy.orm import Session

from engine import NotAuthorized, UnitOfWork
from workflows.notifications import MessageKind
from workflows.notifications.proposals import approvers, settle_proposal, tell_of_proposal
from workflows.organization.capacities import Directory
from workflows.organization.last_administrator import stands_alone
from workflows.organization.models import Holding, Person
from workflows.organization.roles import ADMIN
from workflows.repairs.models import ActRequest
from workflows.repairs.requests import RequestAnswered, RequestNotFound, RequestState

_A: Final = ActRequest.__table__.c
MOST: Final = 50


@dataclass(frozen=True, slots=True)
class Sent:
    """What somebody has sent to have an act done, so that it can be done later by the very same code."""

    endpoint: str
    arguments: Mapping[str, Any]
    form: Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True)
class ActAsked:
    """An act that somebody has asked for."""

    id: int
    act: str
    says: str  # what is done, a line each
    sent: Sent
    state: RequestState
    asked_by: str
    capacity: str
    asked_at: dt.datetime
    answered_by: str | None
    answered_at: dt.datetime | None
    note: str

    @property
    def is_waiting(self) -> bool:
        """Whether nobody has answered yet."""
        return self.state is RequestState.WAITING

    @property
    def was_alone(self) -> bool:
        """Whether it is done, and no second person has had a part in it."""
        return self.state is RequestState.APPROVED and self.answered_by == self.asked_by


def ask_for_act(uow: UnitOfWork, act: str, says: str, sent: Sent) -> ActAsked:
    """Ask a second person for an act, and tell all who may approve it; the same one is asked for once."""
    written = _written(sent)
    same = (_A.act == act, _A.says == says, _A.sent == written, _A.asked_by == uow.actor.id)
    found = uow.session.connection().execute(select(_A.id).where(*same, _waits())).scalar()
    if found is not None:
        return act_asked(uow.session, found)
    asked = act_asked(uow.session, _insert(uow, act, says, written, RequestState.WAITING))
    _tell(uow, asked, MessageKind.PROPOSAL_WAITS, approvers(uow.session, uow.now) - {uow.actor.id})
    return asked


def note_alone(uow: UnitOfWork, act: str, says: str) -> None:
    """Keep that somebody has done alone what is usually for two."""
    _insert(uow, act, says, _written(Sent("", {}, {})), RequestState.APPROVED)


def approve_act(uow: UnitOfWork, number: int, *, single: bool) -> ActAsked:
    """Say that an act is done now because the actor approves it; it is done in the same transaction.

    Raises:
        RequestNotFound: There is none with this number.
        RequestAnswered: Somebody was faster.
        NotAuthorized: The actor has asked for it, or is no administrator.
    """
    asked = act_asked(uow.session, number)
    if asked.asked_by == uow.actor.id and not (single or stands_alone(uow.session, uow.actor.id, uow.now)):
        raise NotAuthorized(act="approve")
    return _answer(uow, number, RequestState.APPROVED, "")


def close_act(uow: UnitOfWork, number: int, state: RequestState, *, note: str) -> ActAsked:
    """Refuse an act, take it back, or say that it fits no longer.

    Raises:
        RequestNotFound: There is none with this number.
        RequestAnswered: Somebody was faster.
        NotAuthorized: The actor answers and is no administrator, or would take back what another has asked for.
    """
    if state is RequestState.WITHDRAWN and act_asked(uow.session, number).asked_by != uow.actor.id:
        raise NotAuthorized(act="withdraw")
    return _answer(uow, number, state, note)


def act_asked(session: Session, number: int) -> ActAsked:
    """Return an act that was asked for.

    Raises:
        RequestNotFound: There is none with this number.
    """
    row = session.connection().execute(select(ActRequest.__table__).where(_A.id == number)).mappings().first()
    if row is None:
        raise RequestNotFound(request_id=number)
    return _read(row)


def acts_asked(
    session: Session, *, waiting: bool, of: str = "", text: str = "", before: int | None = None, limit: int = MOST
) -> list[ActAsked]:
    """Return acts that were asked for, the newest first.

    Args:
        session: Where.
        waiting: Only those that nobody has answered.
        of: Only those that this person has asked for.
        text: Words that all stand in what is done, or in the name of an administrator who asked or answered.
        before: The number of the last one of the page before.
        limit: How many at most.
    """
    statement = select(ActRequest.__table__).order_by(_A.id.desc()).limit(limit)
    if waiting:
        statement = statement.where(_waits())
    if of:
        statement = statement.where(_A.asked_by == of)
    if before is not None:
        statement = statement.where(_A.id < before)
    for word in text.split():
        named = select(Person.id).join(Holding).where(Holding.position == ADMIN)
        people = named.where(Person.name.icontains(word, autoescape=True))
        by = or_(_A.asked_by.in_(people), _A.answered_by.in_(people))
        statement = statement.where(or_(_A.says.icontains(word, autoescape=True), by))
    return [_read(row) for row in session.connection().execute(statement).mappings()]


def _waits() -> Any:
    return _A.state == str(RequestState.WAITING)


def _insert(uow: UnitOfWork, act: str, says: str, written: str, state: RequestState) -> int:
    done = state is RequestState.APPROVED
    row = {
        "act": act,
        "says": says,
        "sent": written,
        "state": str(state),
        "asked_by": uow.actor.id,
        "capacity": uow.actor.capacity,
        "asked_at": uow.now,
        "answered_by": uow.actor.id if done else None,
        "answered_at": uow.now if done else None,
        "note": "",
    }
    number: int = uow.session.connection().execute(insert(ActRequest).returning(_A.id), row).scalar_one()
    return number


def _answer(uow: UnitOfWork, number: int, state: RequestState, note: str) -> ActAsked:
    """Write the answer to an act that waits: of two who answer at once the second is told."""
    groups = Directory().groups_of(uow.session, uow.actor, uow.now) | uow.actor.groups
    if state is not RequestState.WITHDRAWN and ADMIN not in groups:
        raise NotAuthorized(act="approve")
    values = {"state": str(state), "answered_by": uow.actor.id, "answered_at": uow.now, "note": note}
    changed = uow.session.connection().execute(update(ActRequest).where(_A.id == number, _waits()).values(values))
    asked = act_asked(uow.session, number)
    if not changed.rowcount:
        raise RequestAnswered(request_id=number, state=str(asked.state), by=asked.answered_by)
    settle_proposal(uow.session, approvers(uow.session, uow.now), about=_named(asked), now=uow.now)
    _tell(uow, asked, MessageKind.PROPOSAL_DECIDED, {asked.asked_by} - {uow.actor.id})
    return asked


def _tell(uow: UnitOfWork, asked: ActAsked, kind: MessageKind, people: set[str]) -> None:
    facts = {"act": asked.id, "name": asked.says.partition("\n")[0], "result": str(asked.state), "note": asked.note}
    tell_of_proposal(uow.session, kind, people, facts, about=_named(asked), what=str(asked.state), now=uow.now)


def _named(asked: ActAsked) -> str:
    return f"act:{asked.id}:"


def _written(sent: Sent) -> str:
    return json.dumps([sent.endpoint, sent.arguments, sent.form], ensure_ascii=False, sort_keys=True)


def _read(row: RowMapping) -> ActAsked:
    return ActAsked(**{**row, "state": RequestState(row["state"]), "sent": Sent(*json.loads(row["sent"]))})
