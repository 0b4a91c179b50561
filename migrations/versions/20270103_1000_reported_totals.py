"""Give each report a total that includes its contracts, and store the disagreements that a year end has decided.

Version 1.0.0 stored what an office typed beside its recorded contracts. Each report notes the contracts that its
amount left out, so that its total follows when one of them is corrected or withdrawn. The worker then compares each
affected year's old and new amounts.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20270103_1000"
down_revision = "20270102_1110"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_TABLE = "budget_reported_spending"
_REPORTS = sa.table(
    _TABLE,
    *(sa.column(name, BIG) for name in ("report_id", "activity_id", "contracted", "paid", "total")),
    sa.column("is_withdrawal", sa.Boolean()),
    sa.column("as_of", sa.Date()),
    sa.column("uncovered_shares", sa.JSON()),
    sa.column("omitted_contracts", sa.JSON()),
)
_VERSIONS = sa.text(
    "SELECT id, project_id, first_id, withdraws_id, number, contractor, value, signed_on, changed_on, is_cancelled,"
    " included_on, last_report FROM budget_contract ORDER BY id"
).columns(signed_on=sa.Date(), changed_on=sa.Date(), included_on=sa.Date())
_SHARES = sa.text(
    "SELECT version_id, fiscal_year, activity_uid, amount, moved_on FROM budget_contract_share ORDER BY id"
).columns(moved_on=sa.Date())
_ACTIVITIES = sa.text(
    "SELECT a.id, a.uid, a.project_id, p.uid AS project_uid, p.continues_id, y.unit, y.fiscal_year,"
    " a.id IN (SELECT activity_id FROM budget_share WHERE amount > 0 AND activity_id IS NOT NULL"
    " UNION SELECT target_id FROM budget_movement WHERE target_id IS NOT NULL) AS is_funded"
    " FROM budget_activity a JOIN budget_project p ON p.id = a.project_id JOIN budget_year y ON y.id = a.year_id"
    " WHERE y.unit IN (SELECT unit FROM budget_year WHERE id IN (SELECT year_id FROM budget_contract))"
    " ORDER BY y.fiscal_year, a.id"
)
# The amounts can change only in a year that has several figures or allotments, or whose unit has a contract.
_AFFECTED_YEARS = (
    "SELECT id FROM budget_year WHERE id IN (SELECT year_id FROM budget_reported_spending)"
    " OR unit IN (SELECT y.unit FROM budget_year y JOIN budget_contract c ON c.year_id = y.id)"
    " OR id IN (SELECT year_id FROM budget_statement WHERE kind IN ('allotment', 'spending')"
    " GROUP BY year_id, kind HAVING count(*) > 1)"
)

Row = sa.Row[Any]
ShareKey = tuple[int, str]


class _Contract:
    def __init__(self, first: Row) -> None:
        self.first = first
        self.versions: dict[int, Row] = {}
        self.shares: dict[int, dict[ShareKey, int]] = {}  # by version id
        self.compensations: list[Row] = []
        self.last_report_at_withdrawal: int | None = None  # Set if the whole contract is withdrawn.

    @property
    def in_force(self) -> list[Row]:
        """The signed terms and their changes by date, each as last corrected."""
        by_day = {version.changed_on or dt.date.min: version for version in self.versions.values()}
        return [by_day[day] for day in sorted(by_day)]

    @property
    def signed_on(self) -> dt.date:
        signed_on: dt.date = self.in_force[-1].signed_on
        return signed_on

    @property
    def keys(self) -> set[ShareKey]:
        compensated = {(share.fiscal_year, share.activity_uid) for share in self.compensations}
        return compensated.union(*(self.shares.get(version.id, {}) for version in self.in_force))

    def amount(self, key: ShareKey, day: dt.date) -> int:
        past = [version for version in self.in_force if (version.changed_on or self.signed_on) <= day]
        moved = [share for share in self.compensations if share.moved_on <= day]
        compensated: int = sum(share.amount for share in moved if (share.fiscal_year, share.activity_uid) == key)
        return compensated + (self.shares.get(past[-1].id, {}).get(key, 0) if past else 0)

    def identity(self, day: dt.date) -> object:
        """Return what two live entries of one contract have in common."""
        from saanphaen.workflows.core.letter_numbers import letter_number_key

        last = self.in_force[-1]
        if last.is_cancelled and (last.changed_on or self.signed_on) <= day:
            return self.first.id
        return letter_number_key(last.number) or (last.value, last.signed_on, last.contractor.strip())

    def is_left_out_of(self, report: Row) -> bool:
        """Return whether an office typed its amount without this contract."""
        included_on = self.first.included_on
        is_included = included_on is not None and report.as_of >= min(included_on, self.signed_on)
        was_entered_later = report.report_id <= self.first.last_report
        if self.last_report_at_withdrawal is None:
            return not (is_included and was_entered_later)
        # The contract only itemised an earlier total, so its amount stays in the reports that were sent meanwhile.
        return is_included and not was_entered_later and report.report_id <= self.last_report_at_withdrawal


def upgrade() -> None:
    op.add_column(_TABLE, sa.Column("total", sa.BigInteger()))
    op.add_column(_TABLE, sa.Column("omitted_contracts", sa.JSON()))
    op.add_column("budget_year_end", sa.Column("disputes", sa.JSON()))
    op.add_column("completion_schedule", sa.Column("upgraded_after_report", BIG))
    connection = op.get_bind()
    shares = _shares_by_activity(connection)
    with _reports_unlocked(connection):
        op.execute(_REPORTS.update().values(total=_REPORTS.c.contracted))
        for report in connection.execute(sa.select(_REPORTS)).all() if shares else ():
            if groups := _left_out(report, shares.get(report.activity_id, ())):
                live = [{key: group[key] for key in group if key.last_report_at_withdrawal is None} for group in groups]
                total = report.contracted + _sum_once(groups) - _sum_once(live)
                contract_ids = [contract.first.id for group in live for contract in group]
                _update(connection, report, total=total, omitted_contracts=contract_ids)
    op.execute(
        f"INSERT INTO completion_schedule (year_id) SELECT id FROM ({_AFFECTED_YEARS}) affected"  # noqa: S608
        " WHERE id NOT IN (SELECT year_id FROM completion_schedule)"
    )
    op.execute(
        "UPDATE completion_schedule SET check_at = (SELECT opened_at FROM budget_year WHERE id = year_id),"  # noqa: S608
        " upgraded_after_report = (SELECT coalesce(max(id), 0) FROM progress_report)"
        f" WHERE year_id IN ({_AFFECTED_YEARS})"
    )
    # The worker checks all proposals again, ends the obsolete tasks, and tells clusters what they can now pick.
    op.execute("UPDATE proposal_task SET plan_state = 'upgraded' WHERE kind = 'disagreement'")


def downgrade() -> None:
    """Store each newer report's total without its contracts. A report that states none repeats the one before it."""
    connection = op.get_bind()
    shares = _shares_by_activity(connection)
    others: dict[int, int] = {}
    query = sa.select(_REPORTS).where(~_REPORTS.c.is_withdrawal).order_by(_REPORTS.c.as_of, _REPORTS.c.report_id)
    with _reports_unlocked(connection):
        for report in connection.execute(query).all():
            if report.total is not None:
                left_out = _sum_once(_left_out(report, shares.get(report.activity_id, ())))
                others[report.activity_id] = report.contracted or max(0, report.total - left_out)
            if others.get(report.activity_id, 0) != report.contracted:
                _update(connection, report, contracted=others.get(report.activity_id, 0))
    op.drop_column("completion_schedule", "upgraded_after_report")
    op.drop_column("budget_year_end", "disputes")
    op.drop_column(_TABLE, "omitted_contracts")
    op.drop_column(_TABLE, "total")


def _left_out(report: Row, shares: Sequence[tuple[_Contract, ShareKey]]) -> list[Mapping[_Contract, int]]:
    """Return the shares that a typed amount does not contain, grouped by contract number.

    The form did not list the shares that no activity covered then, so the amount contains each one that it can hold.
    """
    contained_ids = set()
    rest = report.contracted
    placed_ids = {contract.first.id for contract, _key in shares}
    for contract_id, amount in (entry for entry in report.uncovered_shares or () if entry[0] in placed_ids):
        if amount <= rest:
            contained_ids.add(contract_id)
            rest -= amount
    amounts: defaultdict[object, defaultdict[_Contract, int]] = defaultdict(lambda: defaultdict(int))
    contained = set()
    for contract, key in shares:
        identity = contract.identity(report.as_of)
        if contract.first.id not in contained_ids and contract.is_left_out_of(report):
            amounts[identity][contract] += contract.amount(key, report.as_of)
        elif contract.last_report_at_withdrawal is None:
            contained.add(identity)
    return [group for identity, group in amounts.items() if identity not in contained]


def _sum_once(groups: Sequence[Mapping[_Contract, int]]) -> int:
    return sum(max(group.values(), default=0) for group in groups)


def _shares_by_activity(connection: sa.Connection) -> dict[int, list[tuple[_Contract, ShareKey]]]:
    """Place each share on the activity with its uid, or else on the only funded one of the continuing project."""
    activities = connection.execute(_ACTIVITIES).all()
    first_projects = _first_projects(activities)
    units = {activity.project_id: activity.unit for activity in activities}
    by_uid = {(activity.unit, activity.fiscal_year, activity.uid): activity for activity in activities}
    funded = defaultdict(list)
    for activity in activities:
        if activity.is_funded:
            funded[first_projects[activity.project_id], activity.fiscal_year].append(activity)
    shares = defaultdict(list)
    for contract in _contracts(connection):
        project_id = contract.first.project_id
        for year, uid in contract.keys if project_id in units else ():
            named = by_uid.get((units[project_id], year, uid))
            payers = [named] if named and named.is_funded else funded[first_projects[project_id], year]
            if len(payers) == 1:
                shares[payers[0].id].append((contract, (year, uid)))
    return shares


def _first_projects(activities: Sequence[Row]) -> Mapping[int, int]:
    """Return the id of each project's earliest linked year. A confirmed link takes precedence over an equal uid."""
    by_id: dict[int, int] = {}
    by_uid: dict[tuple[str, str], int] = {}
    for activity in activities:
        key = activity.unit, activity.project_uid
        by_id[activity.project_id] = by_uid[key] = by_id.get(activity.continues_id) or by_uid.get(
            key, activity.project_id
        )
    return by_id


def _contracts(connection: sa.Connection) -> list[_Contract]:
    contracts: dict[int, _Contract] = {}
    by_version = {}
    for row in connection.execute(_VERSIONS):
        contract = by_version[row.id] = contracts.setdefault(row.first_id or row.id, _Contract(row))
        if row.withdraws_id == contract.first.id:
            contract.last_report_at_withdrawal = row.last_report
        elif row.withdraws_id:
            contract.versions.pop(row.withdraws_id, None)
        else:
            contract.versions[row.id] = row
    for share in connection.execute(_SHARES):
        contract = by_version[share.version_id]
        if share.moved_on:
            contract.compensations.append(share)
        else:
            contract.shares.setdefault(share.version_id, {})[share.fiscal_year, share.activity_uid] = share.amount
    return [contract for contract in contracts.values() if contract.versions]


def _update(connection: sa.Connection, report: Row, **values: object) -> None:
    row = (_REPORTS.c.report_id == report.report_id) & (_REPORTS.c.activity_id == report.activity_id)
    connection.execute(_REPORTS.update().where(row).values(**values))


@contextmanager
def _reports_unlocked(connection: sa.Connection) -> Iterator[None]:
    """Suspend the trigger that makes the reported amounts append-only."""
    if connection.dialect.name == "sqlite":
        op.execute(f"DROP TRIGGER {_TABLE}_no_update")
        yield
        refusal = f"BEGIN SELECT RAISE(ABORT, '{_TABLE} is append-only'); END"
        op.execute(f"CREATE TRIGGER {_TABLE}_no_update BEFORE UPDATE ON {_TABLE} {refusal}")
    else:
        op.execute(f"ALTER TABLE {_TABLE} DISABLE TRIGGER {_TABLE}_guard")
        yield
        op.execute(f"ALTER TABLE {_TABLE} ENABLE TRIGGER {_TABLE}_guard")
