"""What the page of a decision showed: editions with their hashes, compared with what stands there when it arrives."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Task
from workflows.errors import DomainError
from workflows.plans.documents import drafters_of, files_of, find_document, find_edition, hash_of, hold
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.states import EditionState
from workflows.plans.values import mapping, number, rows, text

_PARTS: Final = 3


@dataclass(frozen=True, slots=True)
class Shown:
    """An edition of a plan as somebody saw it."""

    plan_key: str
    edition: int
    hash: str


@dataclass(frozen=True, slots=True)
class Difference:
    """What of a plan is no longer as it was shown: another edition, or other files in the same."""

    title: str
    was: int | None  # None: the page did not say what it showed
    now: int | None  # None: nothing is to be decided on any more
    since: dt.datetime | None
    files: tuple[str, ...] = ()  # those that stand there


class ShownChanged(DomainError):
    """Expected the editions that the page showed, but others stand there now; look at them and decide again."""

    code = "shown_changed"

    def __init__(self, changes: Collection[Difference]) -> None:
        super().__init__(plans=[change.title for change in changes])
        self.changes = tuple(changes)


def shown_by(session: Session, task: Task) -> tuple[Shown, ...]:
    """Return the editions on which a task decides; none where it belongs to those who write the plan."""
    editions = _editions(session, task)
    files: dict[int | None, list[PlanFile]] = {edition.id: [] for edition in editions.values()}
    for file in session.scalars(select(PlanFile).where(PlanFile.edition_id.in_(files))) if files else ():
        files[file.edition_id].append(file)
    return tuple(Shown(key, edition.number, hash_of(files[edition.id])) for key, edition in editions.items())


def ensure_shown(session: Session, task: Task, seen: Collection[Shown]) -> None:
    """Refuse a decision when not what its page showed stands there; until the transaction ends it stays so.

    Raises:
        ShownChanged: Something has changed; it says what, and since when.
    """
    known = {shown.plan_key: shown for shown in seen}
    for edition in _editions(session, task).values():
        if edition.state == EditionState.DRAFT:  # sent on before editions were sealed
            hold(session, edition)
    standing = {shown.plan_key: shown for shown in shown_by(session, task)}
    changed = [key for key in {**known, **standing} if known.get(key) != standing.get(key)]
    if changed:
        raise ShownChanged([_difference(session, key, known.get(key), standing.get(key)) for key in changed])


def write_shown(shown: Collection[Shown]) -> str:
    """Return editions as a page carries them."""
    return " ".join(f"{one.plan_key}:{one.edition}:{one.hash}" for one in shown)


def read_shown(written: str) -> tuple[Shown, ...]:
    """Return the editions that a page carried; what is none is passed over, and is then missing."""
    parts = (one.split(":") for one in written.split())
    return tuple(Shown(part[0], int(part[1]), part[2]) for part in parts if len(part) == _PARTS and part[1].isdecimal())


def _editions(session: Session, task: Task) -> dict[str, Edition]:
    """Return the editions that a task names, by plan and in its order; one question for any number of them."""
    named = _named(session, task)
    if not named:
        return {}
    wanted = select(Document.plan_key, Edition).join(Edition, Edition.document_id == Document.id)
    found = session.execute(wanted.where(Document.plan_key.in_(named)))
    editions = {key: edition for key, edition in found if edition.number == named[key]}
    return {key: editions[key] for key in named if key in editions}


def _named(session: Session, task: Task) -> dict[str, int]:
    """Return which edition of which plan a task is about: its own, that which came in, or all of a national item."""
    own = find_document(session, task.business_key) if task.business_key else None
    known = task.variables
    listed: Mapping[str, int | None]
    if own is not None:
        listed = {} if drafters_of(own) in task.candidate_groups else {own.plan_key: number(known, "edition")}
    elif arrival := mapping(known.get("arrival")):
        listed = {text(mapping(known.get("plan")), "plan_key"): number(arrival, "edition")}
    else:
        listed = {text(row, "plan_key"): number(row, "edition") for row in rows(known.get("plans"))}
    return {key: edition for key, edition in listed.items() if key and edition is not None}


def _difference(session: Session, plan_key: str, was: Shown | None, now: Shown | None) -> Difference:
    document = find_document(session, plan_key)
    edition = find_edition(session, document, now.edition) if document is not None and now is not None else None
    same = was is not None and now is not None and was.edition == now.edition
    since, files = None, []
    if edition is not None:
        since = edition.changed_at if same else edition.sealed_at or edition.changed_at
        files = [file.name for file in files_of(session, edition)]
    return Difference(
        title=document.title if document is not None else plan_key,
        was=was.edition if was is not None else None,
        now=now.edition if now is not None else None,
        since=since,
        files=tuple(files),
    )
