"""Whether the substance of a plan has changed, on which the duty to consult hangs: a proposal; a person judges."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy.orm import Session

from engine import fold
from workflows.core.richtext.walk import cell_text
from workflows.organization.bodies import Body as DecidingBody
from workflows.organization.bodies import Outcome
from workflows.plans.content.diff.comparison import Change, years_later
from workflows.plans.content.diff.file_comparison import Compared
from workflows.plans.content.new_plan.copying import moved
from workflows.plans.content.objects.kinds import Body, Indicator, Project, Section
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, YearValue
from workflows.plans.content.storage.sealing import file_of
from workflows.plans.content.storage.working_copy import Act
from workflows.plans.editions.lifecycle import find_edition, get_edition
from workflows.plans.handover.file_copies import edition_in_force
from workflows.plans.models import Document, Edition
from workflows.plans.records import EDITIONS, consultations, standing_decisions
from workflows.plans.states import CONSENTING, EditionState, Subject

MEASURED: Final = frozenset({Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE})
"""What the indicators of the plan itself stand below; others are data, or a project's own."""


@dataclass(frozen=True, slots=True)
class Thresholds:
    """What counts as substance: any change of some kinds of objects, and more than so many per cent."""

    kinds: Collection[str]
    money: int
    projects: int


@dataclass(frozen=True, slots=True)
class Share:
    """How much of what there was has changed, and how many per cent may."""

    changed: int
    of: int
    threshold: int

    @property
    def is_over(self) -> bool:
        """Whether that is substance."""
        return 100 * self.changed > self.threshold * self.of


@dataclass(frozen=True, slots=True)
class Substance:
    """What speaks for a change of substance."""

    changes: Sequence[Change]  # of the kinds that count
    money: Share  # satang that projects have gained, or lost, whichever is more
    projects: Share  # that have come or gone
    gained: int  # satang, of all projects that ask for more or have come
    lost: int

    @property
    def has_changed(self) -> bool:
        """What is proposed."""
        return bool(self.changes) or self.money.is_over or self.projects.is_over


@dataclass(frozen=True, slots=True)
class Baseline:
    """An edition against which a change of substance is judged."""

    edition: Edition
    is_approved: bool = False  # It counts because the unit's committee approved it.


def substance_of(compared: Compared, thresholds: Thresholds) -> Substance:
    """Return what the changes between two contents mean; results, sources, links, blanks and order are no substance."""
    changes = compared.changes
    gained, lost = (sum(max(sign * one.satang, 0) for one in changes) for sign in (1, -1))
    exchanged = [one for one in changes if isinstance(one.item.body, Project) and one.act in {Act.ADDED, Act.REMOVED}]
    return Substance(
        [one for one in changes if one.item.body.kind in thresholds.kinds and _counts(compared, one)],
        Share(max(gained, lost), compared.before, thresholds.money),
        Share(len(exchanged), len(compared.old.every(Project)), thresholds.projects),
        gained,
        lost,
    )


def has_changed_tables(compared: Compared) -> bool:
    """Return whether the text of a table in a chapter differs. No total or threshold counts its amounts."""
    uids = (one.item.uid for one in compared.changes if isinstance(one.item.body, Section))
    return any(_table_rows(compared.old, uid) != _table_rows(compared.new, uid) for uid in uids)


def _table_rows(content: Content, uid: str) -> list[list[str]]:
    body = content.items[uid].body if uid in content.items else None
    tables = [one.table for one in body.blocks if one.table and not one.live] if isinstance(body, Section) else []
    return [[*map(cell_text, row.cells)] for table in tables for row in table.rows]


def consulted_on(session: Session, document: Document) -> list[int]:
    """Return the numbers of the editions on which a meeting was held, round by round."""
    held = (round_ for round_ in consultations(session, document.id) if round_.held_on is not None)
    return [round_.edition_number for round_ in held if round_.edition_number]


def heard_last(session: Session, document: Document, number: int) -> Edition | None:
    """Return the edition against which the substance of another is judged, so that small changes add up.

    That is the one consulted on last, not what was made of it; else the plan in force, else the first that was sent on.
    """
    if heard := consulted_on(session, document):
        return find_edition(session, document, heard[-1])
    if (in_force := edition_in_force(session, document)) is not None and file_of(session, in_force) is not None:
        return in_force
    sent = (edition for edition in EDITIONS.of(session, document.id) if edition.state != EditionState.DRAFT)
    return next((edition for edition in sent if edition.number < number), None)


def approved_by_committee(session: Session, document: Document) -> int | None:
    """Return the number of the edition that the unit's committee approved last."""
    approvals = [
        decision
        for decision in standing_decisions(session, document.id)
        if decision.subject == Subject.PLAN
        and decision.body in (DecidingBody.PROVINCE_COMMITTEE, DecidingBody.CLUSTER_COMMITTEE)
        and decision.outcome in CONSENTING - {Outcome.SKIPPED}
    ]
    last = max(approvals, key=lambda decision: decision.corrects or decision.id, default=None)
    return last.edition_number if last else None


def baselines_of(session: Session, document: Document, edition: Edition) -> list[Baseline]:
    """Return the editions against which a change of substance is judged.

    The committee's edition counts too, unless a later one was consulted on: a draft that undoes what the committee
    approved can be identical to the one that was heard.
    """
    heard, number = heard_last(session, document, edition.number), approved_by_committee(session, document)
    found = [Baseline(heard)] if heard else []
    if number and number != edition.number and number > max(consulted_on(session, document), default=0):
        approved = get_edition(session, document, number)
        if approved is not heard:
            found.append(Baseline(approved, is_approved=True))
    return [one for one in found if one.edition.id != edition.id]


def is_of_the_plan(content: Content, item: Item[Body]) -> bool:
    """Tell an indicator of the plan itself from others; any other object is of the plan."""
    if not isinstance(item.body, Indicator):
        return True
    above = content.above(item)
    return above is not None and above.body.kind in MEASURED


def _counts(compared: Compared, change: Change) -> bool:
    old, new, uid = compared.old, compared.new, change.item.uid
    was, now = (
        one.items[uid].body if uid in one.items and is_of_the_plan(one, one.items[uid]) else None for one in (old, new)
    )
    if was is None or now is None:
        return was is not now
    return _gist(now) not in (_gist(was), _gist(moved(was, years_later(old, new))))


def _gist(body: Body) -> Body:
    if isinstance(body, Indicator):
        aims = tuple(YearValue(year=one.year, target=one.target) for one in body.values if one.target is not None)
        body = replace(body, source="", owner=None, baseline=None, measure=None, values=aims)
    return replace(body, name="".join(fold(body.name).split()), links=(), alignments=(), codes=(), typed=(), answers=())
