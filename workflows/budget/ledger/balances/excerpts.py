"""Loads the money of single projects without the rest of their year.

An excerpt holds a project's own facts, and those of the year that can affect its figures. The usual rule derives the
figures from them. In the few cases that `_needs_whole_year` names, a figure depends on all projects.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from functools import cache
from typing import Any

from sqlalchemy import (
    BindParameter,
    CompoundSelect,
    Executable,
    Row,
    ScalarSelect,
    Select,
    bindparam,
    func,
    select,
    union,
)
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.budget.ledger.balances.budgets import BASIS_KINDS
from saanphaen.workflows.budget.ledger.balances.loading import (
    Excerpt,
    derive_position,
    load_budgets,
    load_year_positions,
)
from saanphaen.workflows.budget.ledger.balances.positions import YearPosition
from saanphaen.workflows.budget.ledger.lines import statements_in_force
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    ContractVersion,
    LedgerStatement,
    Movement,
    ReportedSpending,
    Reservation,
    Share,
    StatementLine,
    YearActivity,
    YearProject,
)
from saanphaen.workflows.budget.ledger.spans import Spans
from saanphaen.workflows.budget.ledger.states import LineMeaning, ProjectState, StatementKind


def load_project_positions(session: Session, project: YearProject, spans: Spans) -> dict[int, YearPosition]:
    """Return positions that are right for one project, by the ids of its linked years. `spans` has its links.

    Of a year as a whole, rely only on the statements, the budget's dates, the year end, the unassigned budget, and
    whether the totals are known. `leftover` and `balanced` hold for a project that can still recover released money.
    """
    linked = spans.linked.get(project.id, ())
    project_ids = {project.id, *(year.id for year in linked)}
    return load_excerpts(session, {project.year_id, *(year.year_id for year in linked)}, project_ids)


def load_excerpts(session: Session, year_ids: Collection[int], project_ids: Collection[int]) -> dict[int, YearPosition]:
    """Return positions that are right for some projects. Their ids must include those of their linked years."""
    statements = statements_in_force(session, year_ids)
    bases = Counter(year_id for year_id, kind in {(row.year_id, row.kind) for row in statements} if kind in BASIS_KINDS)
    # The budget rests on the first statement that covers what all activities have reserved or moved.
    with_several_bases = [year_id for year_id, count in bases.items() if count > 1]
    values: dict[str, object] = {
        "sheets": [row.id for row in statements if row.kind == StatementKind.SPENDING],
        "budgets": [row.id for row in statements if row.kind != StatementKind.SPENDING],
        "with_several_bases": with_several_bases,
        "years": list(year_ids),
        **{f"year_{index}": year_id for index, year_id in enumerate(year_ids)},
    }
    samples = {sample.year_id: sample for sample in session.execute(_samples_query(), values)}
    sample_ids = (key for row in samples.values() for key in (row.reported, row.contracted, row.screened) if key)
    complete_ids = {*project_ids, *sample_ids}
    keys = set(session.scalars(_keys_query(len(year_ids)), values | {"projects": list(complete_ids)}))
    keys.update(sample.key for sample in samples.values() if sample.key)
    positions = load_budgets(session, year_ids, excerpt=Excerpt(statements, complete_ids, keys))
    whole_ids = []
    for year_id, position in positions.items():
        derive_position(position)
        activity_ids = {key for project_id in project_ids for key in position.project_activities.get(project_id, ())}
        is_basis_doubtful = year_id in with_several_bases and position.skipped
        if is_basis_doubtful or _needs_whole_year(position, activity_ids, samples[year_id]):
            whole_ids.append(year_id)
    return positions | load_year_positions(session, whole_ids)


def _needs_whole_year(excerpt: YearPosition, activity_ids: set[int], sample: Row[Any]) -> bool:
    """Return whether the projects that an excerpt omits may change the figures of some activities."""
    positions = excerpt.spending_positions_of(activity_ids)
    # Spending that belongs to no activity is withheld from the lapses of all activities without a figure.
    may_be_withheld = excerpt.year_end and any(
        money.unpaid and (money.paid is None or (money.stated_committed is None and key in excerpt.reported))
        for key, money in positions.items()
    )
    # An undivided recall is withheld from the lapses of the activities that share its line, in their order.
    _recalled, sharing_ids = excerpt.shared_recalls
    shares_recall = excerpt.year_end and not activity_ids.isdisjoint(sharing_ids)
    # Leftover money cannot be changed once all the year's money is spent.
    may_be_used_up = not (excerpt.leftover or excerpt.has_year_end) and any(
        money.released for money in positions.values()
    )
    return bool(
        may_be_withheld
        or shares_recall
        or may_be_used_up
        or _shares_spending(excerpt, activity_ids)
        or not _shows_what_is_known(excerpt, sample)
    )


def _shares_spending(excerpt: YearPosition, activity_ids: set[int]) -> bool:
    """Return whether a spending line of some activities, or a line paired with it, is not wholly theirs."""
    lines = [assigned for sheet in (*excerpt.replaced_sheets, *excerpt.sheets) for assigned in sheet.lines]
    own_keys = {assigned.line.key for assigned in lines if not activity_ids.isdisjoint(assigned.portions)}
    return any(
        assigned.remainder or not assigned.portions or not activity_ids.issuperset(assigned.portions)
        for assigned in lines
        if assigned.line.key in own_keys
    )


def _shows_what_is_known(excerpt: YearPosition, sample: Row[Any]) -> bool:
    """Return whether an excerpt states payments and commitments if its year does. A breakdown depends on that."""
    is_stated = sample.committed is not None, sample.paid is not None
    if all(is_stated):
        return True
    if is_stated != (sample.any_committed, sample.any_paid):
        return False
    has_office_figures = bool(excerpt.reported or excerpt.contracts.by_activity)
    return has_office_figures or not (excerpt.has_contracts or excerpt.has_reports)


@cache
def _samples_query() -> Executable:
    """Select the few records that stand for a year's others, where a rule only asks whether there are any.

    They are a project with a report, one with a contract, the last one screened, and the fullest line of the latest
    sheet, which certainly counts. The result also says whether any spending line states each amount.
    """
    activities = select(YearActivity.project_id).where(YearActivity.year_id == BudgetYear.id)
    reported = select(YearActivity.project_id).join(ReportedSpending).where(ReportedSpending.year_id == BudgetYear.id)
    contracted = select(ContractVersion.project_id).where(ContractVersion.year_id == BudgetYear.id)
    screened = activities.where(YearActivity.screened_on.is_not(None), YearActivity.state != ProjectState.DROPPED)
    lines = select(StatementLine.id).join(LedgerStatement).where(LedgerStatement.year_id == BudgetYear.id)
    lines = lines.where(LedgerStatement.id.in_(bindparam("sheets", expanding=True))).correlate(BudgetYear)
    day = func.coalesce(StatementLine.as_of, LedgerStatement.as_of)
    emptiness = StatementLine.committed.is_(None), StatementLine.paid.is_(None)
    last_line_id = _first(lines.order_by(day.desc(), LedgerStatement.id.desc(), *emptiness))
    line = aliased(StatementLine)
    query = select(
        BudgetYear.id.label("year_id"),
        _first(reported.order_by(ReportedSpending.report_id.desc())).label("reported"),
        _first(contracted.order_by(ContractVersion.id.desc())).label("contracted"),
        _first(screened.order_by(YearActivity.screened_on.desc())).label("screened"),
        lines.where(StatementLine.committed.is_not(None)).exists().label("any_committed"),
        lines.where(StatementLine.paid.is_not(None)).exists().label("any_paid"),
    )
    query = query.add_columns(line.key, line.committed, line.paid)
    query = query.outerjoin_from(BudgetYear, line, line.id == last_line_id)
    return query.where(BudgetYear.id.in_(bindparam("years", expanding=True)))


def _first(query: Select[int]) -> ScalarSelect[int]:
    return query.correlate(BudgetYear).limit(1).scalar_subquery()


@cache
def _keys_query(year_count: int) -> CompoundSelect[str]:
    return union(*(query for index in range(year_count) for query in _keys_of_year(bindparam(f"year_{index}"))))


def _keys_of_year(year_id: BindParameter[int]) -> tuple[Select[str], Select[str]]:
    """Select the keys of the projects' lines, of recalls, and of the budget lines that may be partly unassigned."""
    years_with_givers: BindParameter[list[int]] = bindparam("with_several_bases", expanding=True)
    activity_ids: CompoundSelect[int | None] = union(
        select(YearActivity.id).where(YearActivity.project_id.in_(bindparam("projects", expanding=True))),
        select(Movement.source_id).where(Movement.year_id.in_(years_with_givers)),
        select(Movement.target_id).where(Movement.year_id.in_(years_with_givers)),
        select(Reservation.activity_id).where(Reservation.year_id.in_(years_with_givers)),
    )
    shared_keys = select(StatementLine.key).join(Share).where(Share.year_id == year_id).correlate(None)
    # A line that has always belonged wholly to one activity passes that on to the lines that are paired with it.
    sole_keys = shared_keys.group_by(StatementLine.key).having(
        func.min(Share.activity_id) == func.max(Share.activity_id),
        func.count().filter(Share.activity_id.is_not(None), Share.amount == StatementLine.amount) == func.count(),
    )
    other = aliased(Share)
    last_version = select(func.max(other.version)).where(other.line_id == StatementLine.id).correlate(StatementLine)
    confirmed = select(func.sum(Share.amount)).where(Share.line_id == StatementLine.id).correlate(StatementLine)
    confirmed_amount = confirmed.where(Share.version == last_version.scalar_subquery()).scalar_subquery()
    may_have_remainder = func.coalesce(confirmed_amount != StatementLine.amount, StatementLine.key.not_in(sole_keys))
    budget_keys = select(StatementLine.key).join(LedgerStatement).where(LedgerStatement.year_id == year_id)
    budget_keys = budget_keys.where(LedgerStatement.id.in_(bindparam("budgets", expanding=True)))
    return (
        shared_keys.where(Share.activity_id.in_(activity_ids)),
        budget_keys.where((StatementLine.meaning != LineMeaning.NEW) | may_have_remainder),
    )
