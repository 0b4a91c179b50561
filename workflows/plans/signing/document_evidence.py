"""What the audit trail says of the papers that were sent on or decided on: enough to prove them (docs/audit.md)."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.bodies import Outcome
from workflows.plans.editions.files import Upload, with_successors
from workflows.plans.editions.lifecycle import files_of, hash_of
from workflows.plans.editions.printed_documents import printed_from
from workflows.plans.editions.submission_package import kept_with
from workflows.plans.models import Decision, Document, Edition, PaperRecord, PlanFile
from workflows.plans.rules.paper_source import audited
from workflows.plans.signing.authority_evidence import warrant_of

if TYPE_CHECKING:
    from engine import UnitOfWork

SENT: Final = "edition_sent"
DECIDED: Final = "edition_decided"
KEPT_CHANGED: Final = "kept_files_changed"
LETTER_KEPT: Final = "letter_kept"
AUTHORITY: Final = "authority"
PRINTED: Final = "printed"
SUPERSEDED_BY: Final = "superseded_by"


def papers_of(session: Session, document: Document, edition: Edition) -> dict[str, object]:
    """Return an edition with its hash, files and printed papers, and what is with the plan as a whole just now."""
    files = files_of(session, edition)
    printed = printed_from(session, files)
    return {
        "plan": document.plan_key,
        "edition": edition.number,
        "hash": hash_of(files),
        "files": [_listed(file) for file in files],
        "kept": [_listed(file, others) for file, others in with_successors(kept_with(session, document))],
        **({PRINTED: printed} if printed else {}),
    }


def decided_on(session: Session, document: Document, edition: Edition, decision: Decision) -> dict[str, object]:
    """Return who has decided what, and on which papers."""
    said: dict[str, object] = {"body": str(decision.body), "outcome": str(decision.outcome), "decision": decision.id}
    said["word"] = decision.word
    if decision.corrects is not None:
        said["corrects"] = decision.corrects
    if decision.paper_id is not None:
        said["paper"] = audited(session, session.get_one(PaperRecord, decision.paper_id))
    if decision.outcome != Outcome.SKIPPED:
        said |= by_what_right(session, Actor(decision.actor, decision.capacity), decision.at)
    return papers_of(session, document, edition) | said


def by_what_right(session: Session, actor: Actor, now: dt.datetime) -> dict[str, object]:
    """Return what the register, which no hash covers, says just now of whoever decides."""
    return {AUTHORITY: warrant_of(session, actor, now).written()}


@contextmanager
def attesting_kept(uow: UnitOfWork, document: Document) -> Iterator[None]:
    """Write a line where the files of the plan as a whole change in here, after an edition was decided on."""
    session = uow.session
    if document.process_instance_id is not None:
        uow.instances.hold(str(document.process_instance_id))
    session.refresh(document, with_for_update=True)
    before = [_listed(file) for file in kept_with(session, document)]
    yield
    decided = select(Decision).where(Decision.document_id == document.id, Decision.edition_number.is_not(None))
    last = session.scalar(decided.order_by(Decision.id.desc()).limit(1))
    kept = kept_with(session, document)
    after = [_listed(file) for file in kept]
    if last is None or document.process_instance_id is None or before == after:
        return
    said = {
        "plan": document.plan_key,
        "after": {
            "decision": last.id,
            "body": str(last.body),
            "outcome": str(last.outcome),
            "edition": last.edition_number,
        },
        "added": [one for one in after if after.count(one) > before.count(one)],
        "removed": [one for one in before if before.count(one) > after.count(one)],
        "kept": [_listed(file, others) for file, others in with_successors(kept)],
    }
    uow.history.attest(str(document.process_instance_id), KEPT_CHANGED, said, element_id=None)


def _listed(file: PlanFile, successors: tuple[Upload, ...] = ()) -> dict[str, object]:
    said: dict[str, object] = {"role": str(file.role), "name": file.name, "sha256": file.sha256}
    if successors:
        said[SUPERSEDED_BY] = [one.sha256 for one in successors]
    return said
