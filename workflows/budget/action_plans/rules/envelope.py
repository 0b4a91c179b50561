"""The range within which a unit's total request should lie. A total outside it only causes a warning."""

from __future__ import annotations

import math
from dataclasses import dataclass
from fractions import Fraction

from sqlalchemy.orm import Session

from workflows.budget.action_plans.rules.versions import version_of
from workflows.plans.models import Document
from workflows.processes.decision_tables.evaluation import Table, table


@dataclass(frozen=True, slots=True)
class Envelope:
    """The smallest and largest total, in satang."""

    least: int
    most: int


def envelope_of(
    session: Session, document: Document, envelope_satang: int | None, edition: int | None = None
) -> Envelope | None:
    """Return the range for an envelope, or None if the envelope is unknown or the table fails."""
    return range_by(
        table(session, "saanphaen-envelope", version_of(session, document, edition)), document.level, envelope_satang
    )


def range_by(rules: Table, level: str, envelope_satang: int | None) -> Envelope | None:
    """Return the range that one version of the table gives."""
    if envelope_satang is None or not (rows := rules.rows({"level": str(level), "amount": envelope_satang})):
        return None
    minimum, maximum = (Fraction(rows[0][name]) * envelope_satang / 100 for name in ("least_percent", "most_percent"))
    return Envelope(math.ceil(minimum), math.floor(maximum))
