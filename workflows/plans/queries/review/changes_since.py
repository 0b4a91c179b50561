"""What has happened to a plan since bodies have looked at it: files of the plan as a whole, and the unit's answers."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from workflows.organization.bodies import Outcome
from workflows.plans.editions.files import Upload, upload_of
from workflows.plans.models import Decision, PlanFile, Sending
from workflows.plans.queries.registers import DecisionView


@dataclass(frozen=True, slots=True)
class LaterFile:
    """A file of the plan as a whole that some bodies had not before them; `seen` is the one in whose place it is."""

    role: str
    new: Upload
    bodies: tuple[str, ...]
    seen: Upload | None


@dataclass(frozen=True, slots=True)
class Answer:
    """What the unit wrote when it sent an edition on; the first after a return names that."""

    edition: int
    text: str
    to: DecisionView | None
    at: dt.datetime


def later_files(
    kept: Sequence[PlanFile], standing: Sequence[DecisionView], versions: Sequence[Decision], reader: str
) -> tuple[LaterFile, ...]:
    """Return the files that count now and came after the last decision of a body, however it was corrected since.

    The body that reads is not told again of a file with which it has decided already.
    """
    by_id, decided = {file.id: file for file in kept}, {row.id: row for row in versions}
    superseded = {file.supersedes for file in kept}
    looked = {one.body: _taken_at(decided[one.id], decided) for one in standing if _has_looked(one)}
    found: list[LaterFile] = []
    for file in kept:
        if file.id in superseded:
            continue
        bodies: dict[Upload | None, list[str]] = defaultdict(list)
        for body, at in looked.items():
            seen: PlanFile | None = file
            while seen is not None and seen.uploaded_at > at:
                seen = by_id.get(seen.supersedes or 0)
            if seen is None or seen.sha256 != file.sha256:
                bodies[upload_of(seen) if seen is not None else None].append(body)
        if reader in looked and not any(reader in who for who in bodies.values()):
            continue
        found += [LaterFile(file.role, upload_of(file), tuple(who), old) for old, who in bodies.items()]
    return tuple(found)


def answers_since(
    sendings: Sequence[Sending], standing: Sequence[DecisionView], edition: int, body: str
) -> tuple[Answer, ...]:
    """Return what was written with an edition, and with every other since this body has last decided."""
    own = next((one for one in reversed(standing) if one.body == body and _has_looked(one)), None)
    returns = {one.id: one for one in standing}
    told = {(one.edition, one.comment) for one in standing}  # as a signer's words
    found = []
    for one in sendings:
        is_new = own is not None and (one.at > own.at or (one.answers or 0) >= own.id)
        if (is_new or one.edition_number == edition) and (one.edition_number, one.reason) not in told:
            told.add((one.edition_number, one.reason))
            found.append(Answer(one.edition_number, one.reason, returns.pop(one.answers or 0, None), one.at))
    return tuple(found)


def _has_looked(decision: DecisionView) -> bool:
    return decision.edition is not None and decision.outcome != Outcome.SKIPPED


def _taken_at(decision: Decision, versions: dict[int, Decision]) -> dt.datetime:
    while decision.corrects is not None and decision.corrects in versions:
        decision = versions[decision.corrects]
    return decision.at
