"""Divides budget lines among activities in proportion to what the activities still need."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from saanphaen.workflows.budget.ledger.matching.suggestions import MatchTarget
from saanphaen.workflows.budget.ledger.models import StatementLine
from saanphaen.workflows.core.money import SATANG_PER_BAHT


def divide_lines(lines: Sequence[StatementLine], targets: Sequence[MatchTarget]) -> dict[int, dict[int, int]]:
    """Return the satang by line id and activity id.

    Every line is divided completely. If all lines are in whole baht, so are the shares.
    """
    unit = 1 if any(line.amount % SATANG_PER_BAHT for line in lines) else SATANG_PER_BAHT
    # Each line is divided by the activities' remaining quotas, so that rounding errors do not accumulate.
    total_satang = sum(abs(line.amount) for line in lines)
    quotas = _apportion(total_satang // unit, _weights(targets, total_satang))
    shares = {}
    for line in lines:
        parts = _apportion(abs(line.amount) // unit, quotas)
        quotas = {activity_id: quota - parts[activity_id] for activity_id, quota in quotas.items()}
        sign = -1 if line.amount < 0 else 1
        shares[line.id] = {activity_id: sign * part * unit for activity_id, part in parts.items()}
    return shares


def _weights(targets: Sequence[MatchTarget], total_satang: int) -> dict[int, int]:
    """Return the uncovered amounts as weights, or else the planned amounts, or else equal weights."""
    uncovered = {target.activity.id: target.open for target in targets}
    if sum(uncovered.values()) >= total_satang:
        return uncovered
    planned = {target.activity.id: target.expected or 0 for target in targets}
    return next((weights for weights in (uncovered, planned) if all(weights.values())), dict.fromkeys(planned, 1))


def _apportion(amount: int, weights: Mapping[int, int]) -> dict[int, int]:
    """Apply the largest remainder method."""
    total = sum(weights.values()) or 1
    parts = {key: amount * weight // total for key, weight in weights.items()}
    by_remainder = sorted(weights, key=lambda key: (-(amount * weights[key] % total), key))
    for key in by_remainder[: amount - sum(parts.values())]:
        parts[key] += 1
    return parts
