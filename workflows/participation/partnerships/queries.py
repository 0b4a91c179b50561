"""Reads partnerships for those who may see them, and adds up what partners promised and delivered.

A commitment is one promise. Its `about` is the UID of the project or issue that it supports, its owner is the office
that follows it up, and `kept_on` is the day on which it was fulfilled.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, case, extract, func, select
from sqlalchemy.orm import Session, contains_eager

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH, buddhist_year, to_buddhist_year
from saanphaen.workflows.core.money import format_thai_baht
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.partnerships.errors import PartnershipNotFound
from saanphaen.workflows.participation.partnerships.models import Commitment, Partnership, PartnershipEvent, ProofFile
from saanphaen.workflows.participation.partnerships.states import SIGNED_STATES, State


class CommitmentTotal(NamedTuple):
    """The totals, in satang, of either the cash or the in-kind commitments. The two are never added together."""

    in_kind: bool
    promised: int
    delivered: int
    commitments: int
    fulfilled_count: int


def readable_partnership(session: Session, partnership_id: int, access: PlanningOfficeAccess) -> Partnership:
    """Return a partnership to the unit's staff, those above it, and the offices that own one of its commitments."""
    partnership = session.get(Partnership, partnership_id) if is_valid_id(partnership_id) else None
    if partnership is None or not may_read(partnership, access):
        raise PartnershipNotFound
    return partnership


def may_read(partnership: Partnership, access: PlanningOfficeAccess) -> bool:
    """Return whether a person may open a partnership."""
    return access.may_read(partnership.unit) or any(
        commitment.owner_code in access.offices for commitment in partnership.commitments
    )


def may_deliver(commitment: Commitment, access: PlanningOfficeAccess) -> bool:
    """Return whether a person may record and withdraw a commitment's deliveries."""
    return access.may_write(commitment.partnership.unit) or commitment.owner_code in access.offices


def in_signed_agreement(
    unit: str, about: Collection[str] | None = None, *, public: bool = False
) -> ColumnElement[bool]:
    """Return the condition that a commitment belongs to a signed agreement, and so counts in the totals."""
    condition = (Partnership.unit == unit) & Partnership.state.in_(SIGNED_STATES) & ~Commitment.removed
    if about is not None:
        condition &= Commitment.about.in_(about)
    return condition & Partnership.is_public if public else condition


def in_year(unit: str, fiscal_year: int) -> ColumnElement[bool]:
    """Return the condition that a commitment is due in a fiscal year, or supports one of that year's projects.

    If the project is also in the budget of the year in which the commitment is due, it counts only there.

    Otherwise a commitment can count in several years, so the totals of different years must not be added.
    """
    carry = case((extract("month", Commitment.due_on) >= FIRST_FISCAL_MONTH, 1), else_=0)
    due_year = to_buddhist_year(extract("year", Commitment.due_on) + carry)
    project = (
        select(YearProject.id).join(BudgetYear).where(BudgetYear.unit == unit, YearProject.uid == Commitment.about)
    )
    in_this_year, in_due_year = (
        project.where(BudgetYear.fiscal_year == year).exists() for year in (fiscal_year, due_year)
    )
    return (due_year == fiscal_year) | (in_this_year & ~in_due_year)


def approval_of(session: Session, partnership: Partnership) -> str:
    """Return the number, date and conditions of the resolution that approved a still unsigned agreement."""
    if partnership.state != State.APPROVED:
        return ""
    details = select(PartnershipEvent.detail).filter_by(partnership_id=partnership.id, action=State.APPROVED)
    return session.scalar(details.order_by(PartnershipEvent.id.desc()).limit(1)) or ""


def is_late(today: dt.date) -> ColumnElement[bool]:
    """Return the condition that a commitment is still open after its date."""
    return (Partnership.state == State.ACTIVE) & Commitment.kept_on.is_(None) & (Commitment.due_on < today)


def commitments_query(condition: ColumnElement[bool]) -> Select[Commitment]:
    """Return the query for the commitments that meet a condition, newest first."""
    query = select(Commitment).join(Partnership).options(contains_eager(Commitment.partnership))
    return query.where(condition).order_by(Commitment.id.desc())


def totals_of(session: Session, condition: ColumnElement[bool]) -> list[CommitmentTotal]:
    """Return the totals of the commitments that meet a condition, cash first."""
    sums = func.sum(Commitment.amount), func.sum(Commitment.delivered), func.count(), func.count(Commitment.kept_on)
    query = select(Commitment.in_kind, *sums).join(Partnership).where(condition).group_by(Commitment.in_kind)
    return sorted(CommitmentTotal(row[0], *map(int, row[1:])) for row in session.execute(query))


def late_count(session: Session, unit: str, today: dt.date) -> int:
    """Count a unit's late commitments of all years."""
    return sum(total.commitments for total in totals_of(session, in_signed_agreement(unit) & is_late(today)))


def unused_by_partnerships(session: Session, hashes: frozenset[str]) -> frozenset[str]:
    """Return the file hashes among `hashes` that no agreement or delivery uses as its proof."""
    return hashes.difference(session.scalars(select(ProofFile.sha256).where(ProofFile.sha256.in_(hashes))))


def describe_terms(partnership: Partnership) -> list[str]:
    """Return the terms as Thai lines, for the committee's pack and the history."""
    lines = [partnership.title, partnership.purpose]
    if partnership.ends_on:
        lines.append(f"สิ้นสุด {day_text(partnership.ends_on)}")
    for commitment in partnership.commitments:
        value = (
            f"{'มูลค่าประมาณ' if commitment.in_kind else 'เงิน'} {format_thai_baht(commitment.amount)}"
            if commitment.amount
            else ""
        )
        owner = f"ติดตามโดย{commitment.owner.name_th}" if commitment.owner else ""
        parts = (
            commitment.partner.name_th,
            commitment.description,
            value,
            commitment.about_name,
            f"ภายใน {day_text(commitment.due_on)}",
            owner,
        )
        lines.append(" · ".join(filter(None, parts)))
    return list(filter(None, lines))


def day_text(day: dt.date) -> str:
    """Format a date with the Buddhist year, for a stored Thai text."""
    return f"{day.day}/{day.month}/{buddhist_year(day)}"
