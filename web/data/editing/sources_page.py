"""Prepares the periods for which sources disagree, and reads the owner's choices."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from flask import request
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.core.composition import Reading, directory
from web.core.pagination import offset_page
from workflows.data.decisions import Choice, choices_for_source, disagreements
from workflows.data.models import Batch, Measure, Series

PAGE_SIZE: Final = 50
_FIELD: Final = re.compile(r"choice:(\d{1,18}):([\dQ-]{4,10})", re.ASCII)
_VALUE: Final = re.compile(r"(\d{1,9}):(\d{1,9})", re.ASCII)


def sources_page(read: Reading, measure: Measure) -> dict[str, object]:
    """Return one page of disagreements, the open ones first, with their series and sources."""
    found = sorted(disagreements(read.session, measure.id), key=lambda one: not one.is_open)
    pagination = offset_page("page", len(found), size=PAGE_SIZE)
    shown = pagination.slice(found)
    versions = [version for one in shown for version in one.candidates]
    batch_ids = {one.batch_id for one in versions} | {one.decision_id for one in versions if one.decision_id}
    batches = {one.id: one for one in read.session.scalars(select(Batch).where(Batch.id.in_(batch_ids)))}
    series = read.session.scalars(select(Series).where(Series.id.in_({one.series_id for one in shown})))
    return {
        "disagreements": shown,
        "series": {one.id: one for one in series},
        "batches": batches,
        "numbers": {one: None if one.number is None else Decimal(one.number) for one in versions},
        "names": directory().names_of(read.session, {one.recorded_by for one in batches.values()}),
        "open_count": sum(one.is_open for one in found),
        "sources": sorted({one.source for one in batches.values() if one.source}),
        "last_batch_id": max((version.batch_id for one in found for version in one.candidates), default=0),
        "pagination": pagination,
    }


def submitted_choices(session: Session, measure_id: int) -> list[Choice]:
    """Return the choices in the submitted form. One for a single period overrides the source for all."""
    source, seen = request.form.get("source"), request.form.get("last_batch", 0, type=int)
    choices = choices_for_source(session, measure_id, source, seen) if source else []
    choices += [
        Choice(int(cell[1]), cell[2], int(versions[1]), int(versions[2]))
        for name, value in request.form.items()
        if (cell := _FIELD.fullmatch(name)) and (versions := _VALUE.fullmatch(value))
    ]
    return list({(one.series_id, one.period): one for one in choices}.values())
