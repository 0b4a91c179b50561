"""What a page showed to whoever decides on an edition or sends it on, compared with what stands there on arrival."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Task
from workflows.core.database.read_cache import once_per_reading
from workflows.core.errors import DomainError
from workflows.plans.access.edition_access import read_by
from workflows.plans.editions.lifecycle import files_of, find_document, find_documents, find_edition, hash_of, hold
from workflows.plans.editions.submission_package import kept_with
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.records import EDITIONS, FILES
from workflows.plans.states import EditionState, FileRole

_PARTS: Final = 4
_SHORT: Final = 16  # of the hash of one file: the page of a national meeting carries those of all plans
_MOST_EDITIONS: Final = 200


@dataclass(frozen=True, slots=True)
class Shown:
    """An edition of a plan as somebody saw it; `kept` are the hashes of the files of the plan as a whole."""

    plan_key: str
    edition: int
    hash: str
    kept: tuple[str, ...]
    beside_content: str = field(default="", compare=False)  # the hash of its other files; it only words a refusal


@dataclass(frozen=True, slots=True)
class Difference:
    """What of a plan is no longer as it was shown: another edition, other files in it, or with the plan as a whole."""

    title: str
    was: int | None  # None: the page did not say what it showed
    now: int | None  # None: nothing is to be decided on any more
    since: dt.datetime | None
    files: tuple[str, ...] = ()  # those that stand in the edition
    same_edition: bool = False  # with the same files
    only_content: bool = False  # has changed in it
    added: tuple[tuple[str, dt.datetime], ...] = ()  # to the plan as a whole: name and moment
    removed: int = 0  # from it
    unread: tuple[tuple[str, dt.datetime], ...] = ()  # added, but not for this reader: kind and moment


class ShownChanged(DomainError):
    """Expected the files that the page showed, but others stand there now; look at them and send again.

    The files or drafts changed after the page was opened. Review them and submit again.
    """

    code = "shown_changed"

    def __init__(self, changes: Collection[Difference]) -> None:
        super().__init__(plans=[change.title for change in changes])
        self.changes = tuple(changes)


def shown_by(session: Session, task: Task) -> tuple[Shown, ...]:
    """Return the editions on which an open task decides; none where it belongs to those who write the plan."""
    return _shown(session, *editions_before(session, task).items())


@once_per_reading
def _shown(session: Session, *numbers: tuple[str, int]) -> tuple[Shown, ...]:
    return _as_shown(session, _editions(session, dict(numbers)).items())


def offered_of(session: Session, plan_key: str) -> tuple[Shown, ...]:
    """Return the editions among which those who write a plan choose the one that they send on."""
    document = find_document(session, plan_key)
    newest = EDITIONS.of(session, document.id)[::-1][:_MOST_EDITIONS] if document else ()
    return _as_shown(session, [(plan_key, edition) for edition in newest])


def ensure_shown(
    session: Session, task: Task, seen: Collection[Shown], *, sends: int | None = None, capacity: str | None = None
) -> None:
    """Refuse an act when not what its page showed stands there; until the transaction ends it stays so.

    Args:
        session: The session.
        task: The open task.
        seen: What its page carried.
        sends: The edition that was chosen in its form, where it sends one on.
        capacity: In which the refusal is read: it names no file that is withheld there.

    Raises:
        ShownChanged: Something has changed; it says what, and since when.
    """
    if (changed := changed_since(session, task, seen, sends=sends, capacity=capacity, holds=True)) is not None:
        raise changed


def changed_since(
    session: Session,
    task: Task,
    seen: Collection[Shown],
    *,
    sends: int | None,
    capacity: str | None,
    holds: bool = False,
) -> ShownChanged | None:
    """Return what is no longer as the page of a task showed it; `holds` keeps it so until the transaction ends."""
    named = editions_before(session, task)
    if not named and sends is not None and task.business_key:
        named = {task.business_key: sends}
        seen = [shown for shown in seen if shown.edition == sends]
    editions = _editions(session, named)
    if holds:
        _hold(session, editions.values())
    known = {shown.plan_key: shown for shown in seen}
    standing = {shown.plan_key: shown for shown in _as_shown(session, editions.items())}
    changed = [key for key in {**known, **standing} if known.get(key) != standing.get(key)]
    differences = [_difference(session, key, known.get(key), standing.get(key), capacity) for key in changed]
    return ShownChanged(differences) if differences else None


def write_shown(shown: Collection[Shown]) -> str:
    """Return editions as a page carries them."""
    return " ".join(
        f"{one.plan_key}:{one.edition}:{one.hash}:{','.join(one.kept)}:{one.beside_content}" for one in shown
    )


def read_shown(written: str) -> tuple[Shown, ...]:
    """Return the editions that a page carried; what is none is passed over, and is then missing."""
    parts = (one.split(":") for one in written.split())
    return tuple(
        Shown(part[0], int(part[1]), part[2], tuple(filter(None, part[3].split(","))), *part[_PARTS:])
        for part in parts
        if len(part) in {_PARTS, _PARTS + 1} and part[1].isdecimal() and len(part[1]) < _SHORT
    )


def _editions(session: Session, named: Mapping[str, int]) -> dict[str, Edition]:
    """Return editions by plan, in the order in which they are named."""
    documents = find_documents(session, named)
    editions = EDITIONS.of_each(session, [document.id for document in documents.values()])
    return {
        key: edition
        for key, document in documents.items()
        for edition in editions[document.id]
        if edition.number == named[key]
    }


def _as_shown(session: Session, editions: Collection[tuple[str, Edition]]) -> tuple[Shown, ...]:
    """Return editions of plans with their files as they stand; one question for any number of them."""
    if not editions:
        return ()
    plan_ids = {edition.document_id for _key, edition in editions}
    files: defaultdict[tuple[int, int | None], list[PlanFile]] = defaultdict(list)
    for file in chain.from_iterable(FILES.of_each(session, plan_ids).values()):
        files[file.document_id, file.edition_id].append(file)
    shown = []
    for key, one in editions:
        own = files[one.document_id, one.id]
        others = hash_of([file for file in own if file.role != FileRole.CONTENT])[:_SHORT]
        shown.append(Shown(key, one.number, hash_of(own), _hashes(files[one.document_id, None]), others))
    return tuple(shown)


def _hold(session: Session, editions: Collection[Edition]) -> None:
    """Let uploads and removals wait, in the order in which they lock: the plan, then its draft."""
    plans = select(Document.id).where(Document.id.in_([edition.document_id for edition in editions]))
    session.execute(plans.order_by(Document.id).with_for_update(key_share=True))
    for edition in editions:
        if edition.state == EditionState.DRAFT:
            hold(session, edition)


def _hashes(files: Sequence[PlanFile]) -> tuple[str, ...]:
    return tuple(sorted(map(_short_hash, files)))


def _short_hash(file: PlanFile) -> str:
    return hash_of([file])[:_SHORT]


def _difference(
    session: Session, plan_key: str, was: Shown | None, now: Shown | None, capacity: str | None
) -> Difference:
    document = find_document(session, plan_key)
    edition = find_edition(session, document, now.edition) if document is not None and now is not None else None
    title = document.title if document is not None else plan_key
    if was is None or now is None or document is None or edition is None:
        return Difference(title, was.edition if was else None, now.edition if now else None, since=None)
    same = was.edition == now.edition
    came = [file for file in kept_with(session, document) if _short_hash(file) not in was.kept]
    named = read_by(capacity, document, came)
    return Difference(
        title=title,
        was=was.edition,
        now=now.edition,
        since=edition.changed_at if same else edition.sealed_at or edition.changed_at,
        files=tuple(file.name for file in read_by(capacity, document, files_of(session, edition))),
        same_edition=same and was.hash == now.hash,
        only_content=same and was.hash != now.hash and was.beside_content == now.beside_content,
        added=tuple((file.name, file.uploaded_at) for file in named),
        unread=tuple((file.role, file.uploaded_at) for file in came if file not in named),
        removed=len(set(was.kept) - set(now.kept)),
    )
