"""Turns the reviewed rows into ledger lines."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from itertools import accumulate, pairwise

from workflows.budget.ledger.lines import AssignedLine, Portion
from workflows.budget.ledger.statements import NewLine
from workflows.budget.ledger.states import Expense, StatementKind
from workflows.budget.monitoring.progress_sheet.matching import Target, Targets
from workflows.budget.monitoring.progress_sheet.preview import Review, budget_of
from workflows.budget.readers.progress.records import ProgressLine, added
from workflows.plans.content.objects.name_matching import key_of


def budget_lines(review: Review, targets: Targets, matched: Mapping[str, Target]) -> list[NewLine]:
    """Return the registered budget with the sheet's additions and accepted corrections, or nothing without any."""
    updated = review.other_budgets if review.answers.updates_budget and review.may_update_budget else {}
    lines = [
        _line(key, line, Portion(amount), matched[key], targets)
        for key, line in review.lines.items()
        if (amount := budget_of(line)) is not None and (key in review.new or matched.get(key) in updated)
    ]
    replaced, basis = {one for line in lines for one in line.shares or ()}, targets.position.basis
    earlier = targets.position.lines[basis.kind] if basis and lines and not review.registers else ()
    return [*(rest for one in earlier if (rest := _without(one, replaced))), *lines]


def spending_lines(review: Review, targets: Targets, matched: Mapping[str, Target]) -> list[NewLine]:
    """Return the sheet's spending, and the earlier lines that it does not replace, each with its own date."""
    position = targets.position
    earlier = {one.line.key: one for one in position.lines.get(StatementKind.SPENDING, ())}
    lines = []
    for key, row in review.lines.items():
        if row.has_spending and key not in review.outdated:
            line = replace(row, paid=earlier[key].line.paid) if row.paid is None and key in earlier else row
            target = matched.get(key)
            amount = line.allotted or (line.paid or 0) + (line.unpaid or 0)
            new = _line(key, line, Portion(amount, line.unpaid, line.paid), target, targets)
            lines.append(replace(new, as_of=review.day(key)))
    keys = {one.key for one in lines}
    fresh = [one for one in lines if one.key not in earlier]  # Such a row may be an earlier one under another name.
    replaced = {one for line in fresh for one in line.shares or ()}
    names = {name for one in fresh for name in (one.code, key_of(one.text)) if name}
    assigned = {key for one in earlier.values() for key in one.portions}
    is_complete = bool(assigned) and assigned <= {one for line in lines for one in line.shares or ()}
    for key, one in earlier.items() if lines else ():
        is_renamed = not names.isdisjoint((one.line.code, key_of(one.line.text)))
        is_gone = not one.portions and key not in review.lines and (is_complete or is_renamed)
        if key not in keys and not is_gone and (rest := _without(one, replaced)):
            lines.append(replace(rest, as_of=one.line.as_of or position.statements[StatementKind.SPENDING].as_of))
    return lines


def _line(key: str, line: ProgressLine, money: Portion, target: Target | None, targets: Targets) -> NewLine:
    weights = targets.budget(target) if target else {}
    parts = [_divided(one, list(weights.values())) for one in money]
    shares = {one: Portion(amount or 0, held, paid) for one, amount, held, paid in zip(weights, *parts, strict=True)}
    is_current = any(word in line.category for word in ("ประจำ", "ดำเนินงาน"))
    expense = Expense.CAPITAL if "ลงทุน" in line.category else Expense.CURRENT if is_current else None
    return NewLine(
        line.title, money.amount, umbrella=target.name[:2000] if target and target.name != line.title else "",
        category=line.category, code=line.code, expense=expense, committed=money.committed, paid=money.paid, key=key,
        shares=shares if target else None,
    )  # fmt: skip


def _divided(amount: int | None, weights: list[int]) -> list[int | None]:
    """Divide an amount in proportion, exactly to the satang."""
    if amount is None or not weights:
        return [None] * len(weights)
    edges = [0, *accumulate(weights if any(weights) else [1] * len(weights))]
    return [amount * end // edges[-1] - amount * start // edges[-1] for start, end in pairwise(edges)]


def _without(one: AssignedLine, activities: Collection[int]) -> NewLine | None:
    """Return an earlier line without the shares of some activities, unless nothing remains."""
    line, kept = one.line, {key: part for key, part in one.portions.items() if key not in activities}
    gone = [part for key, part in one.portions.items() if key in activities]
    if gone and not kept and not one.remainder:
        return None
    return NewLine(
        line.text, line.amount - sum(part.amount for part in gone), umbrella=line.umbrella, category=line.category,
        code=line.code, expense=Expense(line.expense) if line.expense else None, key=line.key, shares=kept or None,
        committed=added(*(part.committed for part in kept.values())) if gone else line.committed,
        paid=added(*(part.paid for part in kept.values())) if gone else line.paid,
    )  # fmt: skip
