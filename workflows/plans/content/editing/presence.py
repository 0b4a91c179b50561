"""Who is writing where in a working copy, and which comments are open: what each of its pages asks, at once."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Text, bindparam, func, literal_column, select, union_all, update
from sqlalchemy.orm import Session, aliased

from engine import Prepared
from workflows.organization.models import Person
from workflows.plans.content.editing.comments import IS_OPEN
from workflows.plans.content.models import ContentChange, ContentComment, ContentPresence
from workflows.plans.content.storage.working_copy import Act

if TYPE_CHECKING:
    from engine import UnitOfWork

STAYS: Final = dt.timedelta(seconds=60)
"""How long somebody is there after their page has told so last; it does every 20 seconds."""
LATELY: Final = dt.timedelta(minutes=5)
"""How long after a save somebody is taken to be there whose page has no script to tell."""
_LAST_LINES, _SHOWN, _LONGEST_SPOT = 30, 160, 120


@dataclass(frozen=True, slots=True)
class Writer:
    """Somebody at an object."""

    name: str
    uid: str
    spot: str  # a field of its form, `blocks:ID` for a paragraph; empty where that is not known


@dataclass(frozen=True, slots=True)
class Waiting:
    """An open comment, cut short."""

    id: int
    uid: str
    text: str
    quote: str
    by: str  # names
    owner: str
    is_yours: bool
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class Together:
    """The others in a working copy."""

    writers: Sequence[Writer]
    comments: Sequence[Waiting]

    @property
    def stamp(self) -> str:
        """What tells a page that it shows another state; a move to the next field is none."""
        said = sorted((one.name, one.uid) for one in self.writers), [one.id for one in self.comments]
        return hashlib.sha256(ascii(said).encode()).hexdigest()[:16]


def _question() -> Prepared:
    plan, since = (
        bindparam("plan", type_=ContentChange.document_id.type),
        bindparam("since", type_=ContentChange.at.type),
    )
    none = literal_column("''", Text())
    one, here, owner = ContentComment, ContentPresence, aliased(Person)
    comments = select(
        literal_column("'comment'").label("sort"), one.id, one.uid, one.owner.label("person"), Person.name,
        one.asked_at.label("at"), one.quote.label("spot"), func.substr(one.text, 1, _SHOWN).label("text"),
        owner.name.label("owner"), one.owner_position, one.asked_as,
    ).join_from(one, Person, Person.id == one.asked_by).join(owner, owner.id == one.owner)  # fmt: skip
    present = select(
        literal_column("'present'", Text()), here.id, here.uid, here.person_id, Person.name, here.seen_at, here.spot,
        *(none.label(f"none{at}") for at in range(4)),
    ).join_from(here, Person, Person.id == here.person_id)  # fmt: skip
    log = select(ContentChange.id, ContentChange.uid, ContentChange.actor, ContentChange.at, ContentChange.act)
    last = log.where(ContentChange.document_id == plan).order_by(ContentChange.id.desc()).limit(_LAST_LINES).subquery()
    saved = select(
        literal_column("'saved'", Text()), last.c.id, last.c.uid, last.c.actor, Person.name, last.c.at,
        *(none.label(f"none{at}") for at in range(5)),
    ).join_from(last, Person, Person.id == last.c.actor)  # fmt: skip
    return Prepared(
        union_all(
            comments.where(one.document_id == plan, IS_OPEN),
            present.where(here.document_id == plan, here.seen_at >= since),
            saved.where(last.c.at >= since, last.c.act == str(Act.CHANGED)),
        )
    )


_TOGETHER: Final = _question()


def together(
    session: Session, document_id: int, person: str, now: dt.datetime, *, office: Collection[str] | None
) -> Together:
    """Return who beside somebody writes, and the open comments; to an `office`, those of its positions."""
    rows = _TOGETHER.rows(session.connection(), {"plan": document_id, "since": now - LATELY})
    sorts: dict[str, list[dict[str, Any]]] = {"comment": [], "present": [], "saved": []}
    for row in sorted(rows, key=lambda row: row["id"]):
        sorts[row["sort"]].append(row)
    telling = {row["person"] for row in sorts["present"]}
    there = {(row["person"], row["uid"]): row for row in sorts["present"] if row["at"] > now - STAYS}
    saved = {row["person"]: row for row in sorts["saved"] if row["person"] not in telling}
    return Together(
        [Writer(r["name"], r["uid"], r["spot"]) for r in (*there.values(), *saved.values()) if r["person"] != person],
        [
            Waiting(r["id"], r["uid"], r["text"], r["spot"], r["name"], r["owner"], r["person"] == person, r["at"])
            for r in sorts["comment"]
            if office is None or r["owner_position"] in office or r["asked_as"] in office
        ],
    )


def note_presence(uow: UnitOfWork, document_id: int, uid: str, spot: str | None) -> None:
    """Note where the actor writes in an object; without a spot, that they have left it. The caller asks the policy."""
    own = {"document_id": document_id, "person_id": uow.actor.id, "uid": uid}
    said = {"spot": (spot or "")[:_LONGEST_SPOT], "seen_at": uow.now - STAYS if spot is None else uow.now}
    if uow.session.scalar(update(ContentPresence).filter_by(**own).values(said).returning(ContentPresence.id)) is None:
        uow.session.add(ContentPresence(**own, **said))
