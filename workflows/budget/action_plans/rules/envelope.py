"""The range within which a unit's total request should lie.

A decision table states the range as percentages of the envelope, which is the budget that the unit can expect. A total
outside the range only causes a warning.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from fractions import Fraction

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.rules.versions import tables_version
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable, load_decision_table


@dataclass(frozen=True, slots=True)
class EnvelopeRange:
    """The smallest and largest total, in satang."""

    minimum: int
    maximum: int


def envelope_range(
    session: Session, document: Document, envelope_satang: int | None, edition: int | None = None
) -> EnvelopeRange | None:
    """Return the range for an envelope, or None if the envelope is unknown or the table fails."""
    return range_from_table(
        load_decision_table(session, "saanphaen-envelope", tables_version(session, document, edition)),
        document.level,
        envelope_satang,
    )


def range_from_table(rules: CompiledDecisionTable, level: str, envelope_satang: int | None) -> EnvelopeRange | None:
    """Return the range that one version of the table gives."""
    if envelope_satang is None or not (rows := rules.rows({"level": str(level), "amount": envelope_satang})):
        return None
    minimum, maximum = (Fraction(rows[0][name]) / 100 * envelope_satang for name in ("least_percent", "most_percent"))
    return EnvelopeRange(math.ceil(minimum), math.floor(maximum))
