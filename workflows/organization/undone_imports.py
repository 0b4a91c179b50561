"""Recognises the rows that an undone import leaves in the register, so that later imports can ignore them."""

from __future__ import annotations

from sqlalchemy import ColumnElement, select

from workflows.imports.undo import UNDO_REASON
from workflows.organization.models import Correction, Holding, Unit


def is_undone_term() -> ColumnElement[bool]:
    """Return the condition that an undo has cancelled a term."""
    return (Holding.end_reason == UNDO_REASON) & Holding.valid_to.is_not_distinct_from(Holding.valid_from)


def is_undone_office() -> ColumnElement[bool]:
    """Return the condition that an undo has closed an office."""
    closing = select(Correction.id).filter_by(what="closed_at", reason=UNDO_REASON, by_list=True)
    return closing.where(Correction.unit == Unit.code, Correction.recorded_at == Unit.closed_at).exists()
