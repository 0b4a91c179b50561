"""Carries over what was decided about people's accounts and positions after a backup.

A database that is older than the backup must not bring an old password back. It therefore decides nothing about a
person whose account was changed or used later in the backup than in that database.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from typing import Final, TypeAlias

from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.administration.privacy.person import ERASED_ID
from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.administration.restores.decisions import Decisions, Row, moment, read_activity, row_values
from saanphaen.web.administration.restores.report import Carried
from saanphaen.web.organization.accounts.models import Account, Identity
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.organization.positions.endings import repeat_end

REASON: Final = "ดำเนินการซ้ำหลังกู้คืนข้อมูลสำรอง"  # "Repeated after a backup was restored"
_Term: TypeAlias = PositionAppointment | ActingOrder | Absence
_TERM_MODELS: Final[tuple[type[_Term], ...]] = (PositionAppointment, ActingOrder, Absence)
_NEVER: Final = dt.datetime.min.replace(tzinfo=dt.UTC)


def latest_activity(decisions: Decisions) -> dt.datetime | None:
    """Return the time up to which a database knows about accounts."""
    moments = map(moment, (*decisions.last_acts.values(), *decisions.last_visits.values()))
    return max(filter(None, (*moments, decisions.decided_until())), default=None)


def people_ahead(uow: UnitOfWork, later: Decisions, *, keep_sessions: dt.timedelta) -> set[str]:
    """Return the people about whose account the restored database knows more than the other one."""
    last_acts, last_visits = read_activity(uow.session.connection())
    erased = {person["id"] for person in later.rows("org_person") if ERASED_ID.fullmatch(person["name"])}
    carried_until = later.decided_until()

    def is_unknown(person: str, at: str, *, since: dt.datetime = _NEVER) -> bool:
        known = (moment(later.last_acts.get(person)), moment(later.last_visits.get(person)), carried_until, since)
        return dt.datetime.fromisoformat(at) > max(filter(None, known))

    purged_until = uow.now - keep_sessions  # The other database may have deleted older sessions.
    changed = {person for person, at in last_acts.items() if is_unknown(person, at)}
    visited = {person for person, at in last_visits.items() if is_unknown(person, at, since=purged_until)}
    return (changed | visited) - erased


def carry_accounts(uow: UnitOfWork, later: Decisions, *, skipped: Collection[str]) -> Counter[Carried]:
    """Close accounts, and take over their passwords, second factors and removed work accounts."""
    session = uow.session
    carried: Counter[Carried] = Counter()
    restored = {account.person_id: account for account in session.scalars(select(Account))}
    accounts = {}  # by their ID in the other database
    for row in later.rows("web_account"):
        account = restored.get(row["person_id"])
        if account is None or account.person_id in skipped:
            continue
        accounts[row["id"]] = account
        if row["disabled_at"] and account.disabled_at is None:
            account.disabled_at = moment(row["disabled_at"])
            carried[Carried.ACCOUNTS] += 1
        carried[Carried.PASSWORDS] += account.password_hash != row["password_hash"]
        account.password_hash = row["password_hash"]
        account.must_choose = row.get("must_choose", account.must_choose)
        account.address_mark = row.get("address_mark", account.address_mark)
    session.flush()
    changed = _mirror(session, later, "web_second_factor", accounts, compared=("enabled_at",))
    changed |= _mirror(session, later, "web_recovery_code", accounts, compared=("code_hash", "used_at"))
    carried[Carried.SECOND_FACTORS] += len(changed)
    carried[Carried.IDENTITIES] += _unlink_identities(session, later, accounts)
    return carried


def carry_staff(uow: UnitOfWork, later: Decisions, *, skipped: Collection[str]) -> Counter[Carried]:
    """Record departures and ended terms again, and take over the addresses to which password links are sent."""
    carried: Counter[Carried] = Counter()
    people = {person.id: person for person in uow.session.scalars(select(Person)) if person.id not in skipped}
    for row in later.rows("org_person"):
        if (person := people.get(row["id"])) is None:
            continue
        if left_at := _earlier_end(row["left_at"], person.left_at):
            person.left_at = left_at
            carried[Carried.DEPARTURES] += 1
        if person.email != row["email"] and not ERASED_ID.fullmatch(row["name"]):
            apply_corrections(uow.session, person, {"email": row["email"]}, reason=REASON, actor=SYSTEM, now=uow.now)
            person.email_supplied_by = row.get("email_supplied_by", person.email_supplied_by)
            carried[Carried.EMAIL_ADDRESSES] += 1
    for model in _TERM_MODELS:
        restored: Iterable[_Term] = uow.session.scalars(select(model))
        terms = {(term.id, term.person_id, term.recorded_at): term for term in restored}
        for row in later.rows(model.__tablename__):
            term = terms.get((row["id"], row["person_id"], dt.datetime.fromisoformat(row["recorded_at"])))
            if term and term.person_id in people and (end := _earlier_end(row["valid_to"], term.valid_to)):
                repeat_end(term, end, row.get("end_reason") or REASON, now=uow.now)
                carried[Carried.TERMS] += 1
    uow.session.flush()
    return carried


def _earlier_end(later_end: str | None, restored_end: dt.datetime | None) -> dt.datetime | None:
    """Return the other database's end if it comes first."""
    end = moment(later_end)
    return end if end is not None and (restored_end is None or end < restored_end) else None


def _mirror(
    session: Session, later: Decisions, name: str, accounts: dict[int, Account], *, compared: tuple[str, ...]
) -> set[int]:
    """Give accounts the other database's rows of a table. Return the IDs of those whose `compared` columns change."""
    if name not in later.tables:
        return set()
    sql_table = table(name)
    wanted: dict[int, list[Row]] = {account.id: [] for account in accounts.values()}
    for row in later.rows(name):
        if account := accounts.get(row["account_id"]):
            wanted[account.id].append(row_values(name, row) | {"account_id": account.id})
    present = defaultdict(set)
    for account_id, *values in session.execute(select(sql_table.c.account_id, *sql_table.c[compared])):
        present[account_id].add(tuple(values))
    changed = set()
    for account_id, rows in wanted.items():
        if present[account_id] != {tuple(row[column] for column in compared) for row in rows}:
            changed.add(account_id)
        if present[account_id]:
            session.execute(delete(sql_table).where(sql_table.c.account_id == account_id))
        if rows:
            session.execute(insert(sql_table), rows)
    return changed


def _unlink_identities(session: Session, later: Decisions, accounts: dict[int, Account]) -> int:
    if "web_identity" not in later.tables:
        return 0
    linked = {
        (accounts[row["account_id"]].id, row["issuer"], moment(row["linked_at"]))
        for row in later.rows("web_identity")
        if row["account_id"] in accounts
    }
    known = {account.id for account in accounts.values()}
    unlinked = [
        identity
        for identity in session.scalars(select(Identity))
        if identity.account_id in known and (identity.account_id, identity.issuer, identity.linked_at) not in linked
    ]
    for identity in unlinked:
        session.delete(identity)
    return len(unlinked)
