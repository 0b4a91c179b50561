"""Suggests whether a plan has changed in substance, which requires consultation. A person decides."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.core.richtext.walk import cell_text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.content.diff.comparison import ObjectChange, period_shift_years
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison
from saanphaen.workflows.plans.content.new_plan.copying import shift_years
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, YearValue
from saanphaen.workflows.plans.content.storage.sealing import find_content_file
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction
from saanphaen.workflows.plans.editions.lifecycle import find_edition, get_edition
from saanphaen.workflows.plans.handover.file_copies import edition_in_force
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.records import EDITIONS, consultations, standing_decisions
from saanphaen.workflows.plans.states import CONSENTING_OUTCOMES, DecisionSubject, EditionState

PLAN_INDICATOR_PARENTS: Final = frozenset({Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE})
"""The parents of plan-level indicators. Other indicators are background data or belong to a project."""


@dataclass(frozen=True, slots=True)
class Thresholds:
    """The limits above which a change is substantive.

    Any change to an object of one of the `kinds` counts. `money` and `projects` are percentages.
    """

    kinds: Collection[str]
    money: int
    projects: int


@dataclass(frozen=True, slots=True)
class ChangedShare:
    """The changed part of an earlier total, with the threshold in per cent."""

    changed: int
    total: int
    threshold: int

    @property
    def is_over(self) -> bool:
        """Whether the change exceeds the threshold."""
        return 100 * self.changed > self.threshold * self.total


@dataclass(frozen=True, slots=True)
class Substance:
    """The evidence for a substantive change."""

    changes: Sequence[ObjectChange]  # of the kinds that count
    money: ChangedShare  # the larger of the satang gained and lost by projects
    projects: ChangedShare  # projects that were added or removed
    gained: int  # satang added by new projects and by budget increases
    # satang removed with projects and by budget cuts
    lost: int

    @property
    def has_changed(self) -> bool:
        """Whether the evidence suggests a substantive change."""
        return bool(self.changes) or self.money.is_over or self.projects.is_over


@dataclass(frozen=True, slots=True)
class BaselineEdition:
    """An edition against which a change of substance is judged."""

    edition: Edition
    is_approved: bool = False  # It counts because the unit's committee approved it.


def assess_against_thresholds(compared: ContentComparison, thresholds: Thresholds) -> Substance:
    """Assess changes against the thresholds, ignoring results, sources, links, spacing and order.

    The money that has moved is the sum of all increases or of all decreases, whichever is larger.
    """
    changes = compared.changes
    gained = sum(max(change.satang, 0) for change in changes)
    lost = sum(max(-change.satang, 0) for change in changes)
    added_or_removed = [
        change
        for change in changes
        if isinstance(change.item.body, Project) and change.act in {ChangeAction.ADDED, ChangeAction.REMOVED}
    ]
    return Substance(
        changes=[
            change
            for change in changes
            if change.item.body.kind in thresholds.kinds and _is_substantive(compared, change)
        ],
        money=ChangedShare(max(gained, lost), compared.old_total, thresholds.money),
        projects=ChangedShare(len(added_or_removed), len(compared.old.every(Project)), thresholds.projects),
        gained=gained,
        lost=lost,
    )


def has_changed_tables(compared: ContentComparison) -> bool:
    """Return whether the text of a table in a chapter differs. No total or threshold counts its amounts."""
    uids = (change.item.uid for change in compared.changes if isinstance(change.item.body, Section))
    return any(_table_rows(compared.old, uid) != _table_rows(compared.new, uid) for uid in uids)


def _table_rows(content: Content, uid: str) -> list[list[str]]:
    body = content.items[uid].body if uid in content.items else None
    tables = (
        [block.table for block in body.blocks if block.table and not block.live] if isinstance(body, Section) else []
    )
    return [[*map(cell_text, row.cells)] for table in tables for row in table.rows]


def consulted_edition_numbers(session: Session, document: Document) -> list[int]:
    """Return the numbers of the editions on which a meeting was held, round by round."""
    held_rounds = (round_ for round_ in consultations(session, document.id) if round_.held_on is not None)
    return [round_.edition_number for round_ in held_rounds if round_.edition_number]


def find_reference_edition(session: Session, document: Document, number: int) -> Edition | None:
    """Return the edition against which the substance of another is judged, so that small changes add up.

    This is the last edition that was consulted on, without later amendments. Failing that, it is the plan in force, or
    else the first edition that was submitted.
    """
    if consulted_numbers := consulted_edition_numbers(session, document):
        return find_edition(session, document, consulted_numbers[-1])
    if (in_force := edition_in_force(session, document)) is not None and find_content_file(
        session, in_force
    ) is not None:
        return in_force
    sent = (edition for edition in EDITIONS.of(session, document.id) if edition.state != EditionState.DRAFT)
    return next((edition for edition in sent if edition.number < number), None)


def approved_by_committee(session: Session, document: Document) -> int | None:
    """Return the number of the edition that the unit's committee approved last."""
    approvals = [
        decision
        for decision in standing_decisions(session, document.id)
        if decision.subject == DecisionSubject.PLAN
        and decision.body in (DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE)
        and decision.outcome in CONSENTING_OUTCOMES - {DecisionOutcome.SKIPPED}
    ]
    # A correction takes the position of the decision that it corrects.
    last = max(approvals, key=lambda decision: decision.corrects or decision.id, default=None)
    return last.edition_number if last else None


def find_baseline_editions(session: Session, document: Document, edition: Edition) -> list[BaselineEdition]:
    """Return the editions against which a change of substance is judged.

    The committee's edition counts too, unless a later one was consulted on. A draft that undoes what the committee
    approved can be identical to the consulted edition.
    """
    reference = find_reference_edition(session, document, edition.number)
    number = approved_by_committee(session, document)
    baselines = [BaselineEdition(reference)] if reference else []
    if number and number != edition.number and number > max(consulted_edition_numbers(session, document), default=0):
        approved = get_edition(session, document, number)
        if approved is not reference:
            baselines.append(BaselineEdition(approved, is_approved=True))
    return [baseline for baseline in baselines if baseline.edition.id != edition.id]


def is_plan_level(content: Content, item: Item[Body]) -> bool:
    """Return whether an object is a plan-level indicator, or is not an indicator at all."""
    if not isinstance(item.body, Indicator):
        return True
    parent = content.parent_of(item)
    return parent is not None and parent.body.kind in PLAN_INDICATOR_PARENTS


def _is_substantive(compared: ContentComparison, change: ObjectChange) -> bool:
    old = compared.old
    new = compared.new
    uid = change.item.uid
    before, after = (
        content.items[uid].body if uid in content.items and is_plan_level(content, content.items[uid]) else None
        for content in (old, new)
    )
    if before is None or after is None:
        return before is not after
    return _substantive_fields(after) not in (
        _substantive_fields(before),
        _substantive_fields(shift_years(before, period_shift_years(old, new))),
    )


def _substantive_fields(body: Body) -> Body:
    """Return an object's fields without those whose change is never substantive."""
    if isinstance(body, Indicator):
        targets = tuple(
            YearValue(year=yearly.year, target=yearly.target) for yearly in body.values if yearly.target is not None
        )
        body = replace(body, source="", owner=None, baseline=None, measure=None, values=targets)
    return replace(body, name="".join(fold(body.name).split()), links=(), alignments=(), codes=(), typed=(), answers=())
