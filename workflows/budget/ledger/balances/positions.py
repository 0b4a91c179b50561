"""The amounts of an activity, a project and a year."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from operator import attrgetter
from typing import Any, Final

from saanphaen.workflows.budget.ledger.balances.lapses import YearEndDecision
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending, Disagreement, in_order
from saanphaen.workflows.budget.ledger.contracts.values import YearContracts
from saanphaen.workflows.budget.ledger.contracts.whole_project import ProjectSpending
from saanphaen.workflows.budget.ledger.lines import Allotment, AllotmentChange, AssignedLine
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Movement
from saanphaen.workflows.budget.ledger.reconciliation import (
    SheetVersion,
    SpendingFigure,
    SpendingSheet,
    UnattributedSpending,
    imported_histories,
    replay_sheets,
    sheet_figures,
)


@dataclass(slots=True)
class BudgetPosition:
    """The financial position of an activity, a project or a year, in satang. None means unknown."""

    requested: int | None = None
    supported: int | None = None  # The amount that national screening supports (rating Y1).
    standby: int | None = None  # The amount that national screening has put in reserve (rating Y2).
    bill: int | None = None
    act: int | None = None
    allotted: int | None = None
    budget: int | None = None
    # Under contract and not yet paid.
    committed: int | None = None
    paid: int | None = None
    # Held for a project change that awaits approval.
    reserved: int = 0
    # Carried over for payment after the year ends.
    carried: int = 0
    # Expired without being paid.
    lapsed: int = 0
    returned: int = 0  # The sum of the next two amounts.
    recorded_return: int = 0
    recalled: int = 0  # Recalled by an allotment letter, and not allotted again.
    moved_away: int = 0  # Moved to other activities by a letter, which no project change has followed yet.
    moved_in: int = 0  # Allotted beyond the budget, which no project change has raised yet.
    released: int = 0  # Released as leftover money, and no longer part of the activity's budget.
    lapsed_contract: int = 0  # the part of `lapsed` that was committed
    stated_committed: int | None = None  # unlike `committed`, this includes what has lapsed
    unreported: int = 0  # The outstanding budget that no spending statement or report covers.
    unknown_contracts: int = 0  # the unpaid budget whose only source is a sheet without commitments
    overspent: int = 0  # The payments that exceed the budget.
    shortfall: int = 0  # The commitments that the budget does not cover.
    paid_from_lapse: int = 0  # The payments that an outdated year end also counts as lapsed.
    unmatched: int = 0  # The spending whose budget is not known, because lines are unassigned.
    disputes: int = 0  # The number of activities whose figures disagree.
    # Only for an activity that its project's row covers: what is used or has lapsed without naming an activity.
    undivided: int = 0
    own_undivided: int = 0  # The used part of that money for which the other activities have no budget left.

    @property
    def used(self) -> int:
        """The money that is known to be paid or committed."""
        return (self.paid or 0) + (self.committed or 0)

    @property
    def unpaid(self) -> int:
        """The budget that is neither paid nor reserved for a pending change."""
        return max(0, (self.budget or 0) - max(0, self.paid or 0) - self.reserved)

    @property
    def excess(self) -> int:
        """The payments and commitments that have no budget."""
        return self.overspent + self.shortfall + self.paid_from_lapse + self.unmatched

    @property
    def outstanding(self) -> int:
        """The budget that is not known to be paid, returned or lapsed."""
        return (self.budget or 0) - (self.paid or 0) - self.returned - self.lapsed

    @property
    def still_carried(self) -> int:
        """The carried money that is neither paid, returned nor lapsed."""
        return max(0, min(self.carried, self.outstanding))

    @property
    def uncommitted(self) -> int | None:
        """The outstanding budget that has spending data and no known commitment."""
        if self.budget is None or self.paid is None:
            return None
        return self.outstanding - (self.committed or 0) - self.unreported + self.excess

    @property
    def available(self) -> int | None:
        """The budget less everything that is known to be reserved, committed, paid, lapsed or returned.

        All the undivided money of an activity's project may turn out to be the activity's own.
        """
        taken = self.reserved + self.lapsed + self.returned + self.used + self.undivided
        return None if self.budget is None else self.budget - taken


_GET_AMOUNTS: Final = attrgetter(*(amount_field.name for amount_field in fields(BudgetPosition)))


@dataclass(slots=True)
class WholeProject:
    """The activities of a project for which a sheet has one row. They are one line in totals and at the year end."""

    project_id: int
    activity_ids: Sequence[int]  # Sorted.
    statement_ids: Mapping[dt.date, int]  # The source of each of the row's figures, by its day.
    spending: ProjectSpending
    money: BudgetPosition
    as_of: dt.date  # The date of the oldest figure that counts.
    disagreement: Disagreement | None  # That of the row. The activities have their own.
    has_ended: bool = False  # Every funded activity has a newer total, so their sum counts.
    undivided: int = 0  # The paid and committed money that no activity's own figure explains.
    undivided_paid: int = 0  # The same for the payments alone.

    @property
    def key(self) -> int:
        """The id of the first activity, which stands for all of them wherever money is listed by activity."""
        return self.activity_ids[0]

    @property
    def decision_key(self) -> int:
        """The key in a year-end decision, where it must differ from those of the activities."""
        return -self.project_id


@dataclass(slots=True)
class YearPosition:
    """A year's money. For each ledger amount, `spending_positions`, `pool` and `unassigned` add up to `total`."""

    statements: dict[str, LedgerStatement]  # The current statement of each kind.
    lines: dict[str, Sequence[AssignedLine]]  # The lines that count, by kind.
    sheets: list[SpendingSheet] = field(default_factory=list)  # The spending statements in force, oldest first.
    replaced_sheets: list[SpendingSheet] = field(default_factory=list)  # Those replaced after 30 September.
    activities: dict[int, BudgetPosition] = field(default_factory=dict)
    whole_projects: dict[int, WholeProject] = field(default_factory=dict)  # By the id of each covered activity.
    projects: dict[int, BudgetPosition] = field(default_factory=dict)
    pool: BudgetPosition = field(default_factory=BudgetPosition)  # money that activities have given up
    unassigned: BudgetPosition = field(default_factory=BudgetPosition)  # The parts of lines that no activity has.
    total: BudgetPosition = field(default_factory=BudgetPosition)
    dates: dict[str, dt.date] = field(default_factory=dict)  # The date of each amount, by its field name.
    spending_days: list[dt.date] = field(default_factory=list)  # Sorted. Partial sheets cause several dates.
    # The statement on which the current budget is based.
    basis: LedgerStatement | None = None
    # By activity id, the reserved or moved money that the budget does not cover. Commands refuse to cause this.
    shortfalls: dict[int | None, int] = field(default_factory=dict)
    # The shortfalls of the statements that could not serve as the basis, by kind.
    skipped: dict[str, dict[int | None, int]] = field(default_factory=dict)
    leftover: int = 0  # the part of the pool that was released and is still free
    extended_until: dt.date | None = None  # the last day of an extended carry-over
    last_day: dt.date = dt.date.min  # 30 September
    year_end: YearEndDecision | None = None  # None also if an earlier version stored the year end as amounts.
    project_activities: dict[int, list[int]] = field(default_factory=dict)  # activity ids by project id
    activity_projects: dict[int, int] = field(default_factory=dict)  # project ids by activity id
    activity_names: dict[int, str] = field(default_factory=dict)
    reported: dict[int, list[SpendingFigure]] = field(default_factory=dict)  # by activity id, oldest first
    imported: Mapping[int, SpendingFigure] = field(default_factory=dict)  # from the spending lines that count
    figures: dict[int, SpendingFigure] = field(default_factory=dict)  # The figure that counts, by activity id.
    spending: dict[int, ActivitySpending] = field(default_factory=dict)  # What `spending_of` has returned so far.
    _sheet_versions: Sequence[SheetVersion] | None = None
    _sheet_histories: Mapping[int, Mapping[dt.date, SpendingFigure]] | None = None
    # The spending of each imported line that `figures` does not explain.
    unattributed: Sequence[UnattributedSpending] = ()
    has_reports: bool = False  # Whether any report has stated amounts, even if they are withdrawn.
    has_contracts: bool = False
    contracts: YearContracts = field(default_factory=YearContracts)
    allotments: list[Allotment] = field(default_factory=list)  # The letters and files that count, in their order.
    unexplained_falls: list[AllotmentChange] = field(default_factory=list)  # The falls in files that lack a letter.
    undivided_recalls: list[AssignedLine] = field(default_factory=list)  # Those not yet assigned to activities.
    transfers: list[Movement] = field(default_factory=list)
    disagreements: dict[int, Disagreement] = field(default_factory=dict)
    # The activities whose figures of 30 September disagree, although the year end has no decision about them.
    undecided: set[int] = field(default_factory=set)

    @property
    def disputed_projects(self) -> set[int]:
        """The ids of the projects whose figures disagree."""
        return {project_id for project_id, money in self.projects.items() if money.disputes}

    @property
    def spending_positions(self) -> Mapping[int, BudgetPosition]:
        """The positions of the activities by id, with one for all those that a project's row covers."""
        return self.spending_positions_of(self.activities) if self.whole_projects else self.activities

    def spending_positions_of(self, activity_ids: Iterable[int]) -> dict[int, BudgetPosition]:
        """Return the entries of `spending_positions` that contain some activities."""
        positions = {}
        for key in activity_ids:
            whole = self.whole_projects.get(key)
            positions[whole.key if whole else key] = whole.money if whole else self.activities[key]
        return positions

    def spending_position(self, activity_id: int) -> BudgetPosition:
        """Return the position that holds an activity's carry-over and lapses."""
        whole = self.whole_projects.get(activity_id)
        return whole.money if whole else self.activities[activity_id]

    def settled_with(self, activity_id: int) -> Sequence[int]:
        """Return the ids of the activities that share an activity's `spending_position`, including its own."""
        whole = self.whole_projects.get(activity_id)
        return whole.activity_ids if whole else [activity_id]

    def whole_project(self, project_id: int) -> WholeProject | None:
        """Return the activities that a project's row covers, if it has one."""
        return next(filter(None, map(self.whole_projects.get, self.project_activities.get(project_id, ()))), None)

    @property
    def outside_activities(self) -> BudgetPosition:
        """The pool plus the unassigned money, which are settled together at the year end."""
        return sum_positions((self.pool, self.unassigned))

    @property
    def balanced(self) -> bool:
        """Whether budget = paid + returned + lapsed, for every activity and for the money outside activities."""
        parts = (*self.spending_positions.values(), self.outside_activities)
        return self.basis is not None and not any(position.outstanding for position in parts)

    @property
    def settled(self) -> bool:
        """Whether the year end is recorded, or there is nothing to record."""
        return self.has_year_end or self.balanced

    @property
    def has_year_end(self) -> bool:
        """Whether the year end is recorded, as a decision or as amounts."""
        return bool(self.year_end or self.total.carried or self.total.lapsed)

    def is_after_carry_over(self, day: dt.date) -> bool:
        """Return whether the year end is recorded, and a day is after the last one for paying carried money."""
        return self.has_year_end and day > self.carry_until

    @property
    def carry_until(self) -> dt.date:
        """The last day on which carried money can be paid."""
        return self.extended_until or dt.date(self.last_day.year + 1, 3, 31)

    @property
    def year_end_positions(self) -> dict[int | None, BudgetPosition]:
        """The `spending_positions`, followed by the money outside activities under None."""
        return dict((*sorted(self.spending_positions.items()), (None, self.outside_activities)))

    @property
    def outdated_lapses(self) -> int:
        """The number of lapses that an earlier version stored as amounts, and that later figures contradict."""
        if self.year_end or not self.total.lapsed:
            return 0
        return sum(
            not 0 <= money.outstanding <= money.carried + money.reserved
            or min(money.lapsed, (money.stated_committed or 0) - money.still_carried) > money.lapsed_contract
            for money in self.year_end_positions.values()
            if money.lapsed
        )

    @property
    def counted_statements(self) -> dict[int, LedgerStatement]:
        """The statements that have a line that counts, by id. A letter counts even if a later file includes it."""
        ids = {assigned.line.statement_id for lines in self.lines.values() for assigned in lines}
        statements = (*self.statements.values(), *(sheet.statement for sheet in self.sheets))
        allotments = {item.id: item for item, _lines in self.allotments if item.is_letter or item.id in ids}
        return {statement.id: statement for statement in statements if statement.id in ids} | allotments

    @property
    def shared_recalls(self) -> tuple[int, set[int]]:
        """The recalled money that no planner has divided yet, and the ids of the activities that share its lines."""
        recalls = [recall for recall in self.undivided_recalls if recall.previous]
        return -sum(recall.remainder for recall in recalls), {key for recall in recalls for key in recall.previous}

    def may_be_recalled(self, activity_id: int | None) -> bool:
        """Return whether an allotment has fallen that may prove to be the money of an activity, or of the pool."""
        if activity_id is None:
            return bool(self.unexplained_falls)
        has_fallen = any(fall.activity_id == activity_id for fall in self.unexplained_falls)
        return has_fallen or any(activity_id in recall.previous for recall in self.undivided_recalls)

    def activity_dates(self) -> dict[int, dt.date]:
        """Return the date of each activity's oldest spending figure. Later sheets may omit an activity."""
        return {key: day for key in self.activities if (day := self._spending_day(key))}

    def spending_date(self, activity_ids: Collection[int]) -> dt.date | None:
        """Return the date of some activities' oldest spending figure."""
        return min(filter(None, map(self._spending_day, activity_ids)), default=None)

    def _spending_day(self, activity_id: int) -> dt.date | None:
        if whole := self.whole_projects.get(activity_id):
            return whole.as_of
        return self.figures[activity_id].as_of if activity_id in self.figures else None

    @property
    def has_several_sheets(self) -> bool:
        """Whether the spending lines have a history."""
        return len(self.replaced_sheets) + len(self.sheets) > 1

    @property
    def sheet_versions(self) -> Sequence[SheetVersion]:
        """The lines that counted after each sheet, oldest first. The sheets are replayed once, and only if needed."""
        if self._sheet_versions is None:
            replaced = (SheetVersion(statement.as_of, statement, lines) for statement, lines in self.replaced_sheets)
            self._sheet_versions = [*replaced, *replay_sheets(self.sheets)]
        return self._sheet_versions

    def sheet_history(self, activity_id: int) -> Mapping[dt.date, SpendingFigure]:
        """Return an activity's figures from sheets by day."""
        if self._sheet_histories is None:
            self._sheet_histories = imported_histories(self.sheet_versions)
        return self._sheet_histories.get(activity_id, {})

    def spending_of(self, activity_id: int) -> ActivitySpending:
        """Return the dated facts from which an activity's figure follows."""
        if activity_id not in self.spending:
            history = self.sheet_history(activity_id) if self.has_several_sheets else {}
            sheets = sheet_figures(history, self.imported.get(activity_id))
            self.spending[activity_id] = ActivitySpending(
                in_order(sheets, self.reported.get(activity_id, ())),
                self.contracts.shares_of([activity_id]),
                self.contracts.shares_of(self.project_activities[self.activity_projects[activity_id]]),
            )
        return self.spending[activity_id]

    def has_office_figures(self, activity_id: int) -> bool:
        """Return whether an activity has a report with money or a recorded contract."""
        return activity_id in self.reported or bool(self.contracts.shares_of([activity_id]))

    def activity_or_pool(self, activity_id: int | None) -> BudgetPosition:
        """Return the position of an activity, or of the pool for None."""
        return self.pool if activity_id is None else self.activities[activity_id]


def sum_positions(positions: Iterable[BudgetPosition]) -> BudgetPosition:
    """Add up positions. A sum is unknown only if all its parts are."""
    rows = list(map(_GET_AMOUNTS, positions))
    if len(rows) == 1:
        return BudgetPosition(*rows[0])
    sums: list[Any] = [
        None if column.count(None) == len(column) else sum(filter(None, column)) for column in zip(*rows, strict=True)
    ]
    return BudgetPosition(*sums)


def add_amount(position: BudgetPosition, name: str, amount: int | None) -> None:
    """Add an amount to a field of a position, unless the amount is unknown."""
    if amount is not None:
        setattr(position, name, (getattr(position, name) or 0) + amount)
