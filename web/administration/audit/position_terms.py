"""What the auditor's page and the export both say of a term: its capacity, and whose command has written it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM
from web.organization.accounts.models import AccountAct
from workflows.organization.models import ActingOrder, Correction, Holding
from workflows.organization.positions.term_history import TermChange, operators_at


def capacity_of(term: Holding | ActingOrder) -> str:
    """Return a term as the history names it."""
    return f"{term.position}#{term.id}" if isinstance(term, ActingOrder) else term.position


def causes_of(session: Session, changes: Iterable[TermChange]) -> dict[int | None, Holding]:
    """Return by their numbers the holdings that some changes only follow."""
    numbers = {one.cause for one in changes} - {None}
    return {one.id: one for one in session.scalars(select(Holding).where(Holding.id.in_(numbers)))} if numbers else {}


def operators_of(session: Session, rows: Iterable[Holding | ActingOrder | Correction]) -> dict[dt.datetime, str]:
    """Return by their moments who ran the commands that have written some rows: with an account, or from a list."""
    return operators_then(session, {one.recorded_at for one in rows if one.recorded_by == SYSTEM.id})


def operators_then(session: Session, moments: Collection[dt.datetime]) -> dict[dt.datetime, str]:
    """Return the same for some moments at which the system has written."""
    if not moments:
        return {}
    acts = select(AccountAct.at, AccountAct.operator).where(AccountAct.at.in_(moments), AccountAct.operator != "")
    return {one.at: one.operator for one in session.execute(acts.distinct())} | operators_at(session, moments)
