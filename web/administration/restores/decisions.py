"""Reads what a database has decided about access and erasure. It may be at any schema revision."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

import orjson
from sqlalchemy import ColumnElement, Connection, Select, func, inspect, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import UtcDateTime
from saanphaen.web.administration.privacy.inventory import PERSONAL
from saanphaen.web.administration.privacy.person_rows import FREE_TEXT_KINDS, contains_text
from saanphaen.web.administration.privacy.table_descriptions import Treatment
from saanphaen.web.administration.privacy.tables import table
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX

Row: TypeAlias = dict[str, Any]
"""A row as JSON, so moments are texts. It lacks the columns that are newer than its database."""

_TERM: Final = "id person_id recorded_at valid_to end_reason"
_COLUMNS: Final = {
    "web_installation": "id decided_until restores",
    "service_account": "name created_at revoked_at revoked_by suspended_at",
    "web_account": "id person_id created_at password_hash must_choose address_mark disabled_at",
    "web_second_factor": "account_id sealed last_step enabled_at",
    "web_recovery_code": "account_id handle code_hash used_at",
    "web_identity": "account_id issuer linked_at",
    "web_one_time_link": "token_hash used_at replaced_at suspended_at",
    "note_address": "channel lookup",
    "org_person": "id name email email_supplied_by left_at",
    "org_holding": _TERM,
    "org_acting_order": _TERM,
    "org_absence": _TERM,
    "org_second_person_rule": "id acts",
    "invitation_link": "id purpose salt revoked_at code_offset earlier_key",
    "invitation_link_key": "fingerprint",
    "seal_certificate": "fingerprint unit pem subject valid_from valid_until registered_at replaced_at withdrawn_at",
    "site_photo": "sha256 approved_at",
    "opinion_contact": "opinion_id",
    "plan_opinion": "id given_at state ground ground_note public_text",
    "plan_opinion_group": "id consultation_id confirmed_phones",
    "opinion_act": "consultation_id group_id text",
    "plan_publication_decision": "id at withdrawn_at",
    "plan_withholding": "id document_id sha256 name withholds reason actor capacity at",
    "data_release": "id measure_id withdrawn reason recorded_at",
    "delivery_release": "id year_id recorded_at ended_at",
    "partnership": "id unit state is_public revision",
    "web_privacy_act": "at kind person_id actor capacity reason counts passages",
    "content_change": "at old new",
}
_ONLY_WHERE: Final = {
    "opinion_act": ("act", "struck"),
    "web_privacy_act": ("kind", "anonymise"),
    "content_change": ("act", "erased"),
}


@dataclass(frozen=True, slots=True)
class Decisions:
    """The rows of one database that record who has access, and what was erased or taken off the public site."""

    tables: dict[str, list[Row]]  # A table that the database does not have yet is left out.
    anonymised_rows: dict[str, list[Row]]  # whole rows in which a reference has replaced a name
    last_acts: dict[str, str]  # by person: when somebody last changed their account
    last_visits: dict[str, str]  # by person: when they last used a session

    def rows(self, name: str) -> list[Row]:
        """Return the rows of a table."""
        return self.tables.get(name, [])

    def decided_until(self) -> dt.datetime | None:
        """Return up to when the database holds the decisions that an earlier restore carried over."""
        return next((moment(row["decided_until"]) for row in self.rows("web_installation")), None)

    def restores(self) -> dict[str, str]:
        """Return the database's `Installation.restores`."""
        return next((row["restores"] for row in self.rows("web_installation")), {})


def read_decisions(connection: Connection) -> Decisions:
    """Read the decisions of a database."""
    reader = TableReader(connection)
    tables = {}
    for name, columns in _COLUMNS.items():
        if not reader.has(name):
            continue
        conditions = []
        if name in _ONLY_WHERE:
            column, value = _ONLY_WHERE[name]
            if not reader.has(name, column):
                continue
            conditions.append(table(name).c[column] == value)
        tables[name] = reader.rows(name, columns.split(), *conditions)
    anonymised_rows = _anonymised_rows(reader) if tables.get("web_privacy_act") else {}
    return Decisions(tables, anonymised_rows, *read_activity(connection))


def read_activity(connection: Connection) -> tuple[dict[str, str], dict[str, str]]:
    """Return, by person, when somebody last changed their account, and when they last used a session."""
    reader = TableReader(connection)
    acts, sessions, accounts = (table(name).c for name in ("web_account_act", "web_session", "web_account"))
    last_acts = select(acts.person_id, func.max(acts.at).label("at")).group_by(acts.person_id)
    last_visits = (
        select(accounts.person_id, func.max(sessions.last_seen_at).label("at"))
        .where(sessions.account_id == accounts.id)
        .group_by(accounts.person_id)
    )

    def by_person(query: Select[Any, Any], *, exists: bool) -> dict[str, str]:
        return {person: at.isoformat() for person, at in connection.execute(query)} if exists else {}

    return (
        by_person(last_acts, exists=reader.has("web_account_act")),
        by_person(last_visits, exists=reader.has("web_session", "last_seen_at")),
    )


def read_fingerprints(connection: Connection) -> list[str]:
    """Return values that no other installation has. They identify a database that is older than identities."""
    reader = TableReader(connection)
    accounts = reader.rows("web_account", ["person_id", "created_at"]) if reader.has("web_account") else []
    history = table("bpm_history").c
    first_entry = connection.scalar(select(history.hash).order_by(history.instance_id, history.seq).limit(1))
    entries = [] if first_entry is None else [bytes(first_entry).hex()]
    return [*entries, *(f"{account['person_id']} {account['created_at']}" for account in accounts)]


def moment(text: str | None) -> dt.datetime | None:
    """Return the moment in a row."""
    return None if text is None else dt.datetime.fromisoformat(text)


def row_values(name: str, row: Row) -> Row:
    """Return a row of a table with its moments as SQLAlchemy needs them."""
    columns = table(name).c
    return {key: moment(value) if isinstance(columns[key].type, UtcDateTime) else value for key, value in row.items()}


class TableReader:
    """Reads those tables and columns of today's schema that a database has."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self._inspector = inspect(connection)

    def has(self, name: str, column: str | None = None) -> bool:
        """Return whether the database has a table, or a column of it."""
        return self._inspector.has_table(name) and (column is None or column in self.columns(name))

    def columns(self, name: str) -> list[str]:
        """Return the names of a table's columns."""
        return [column["name"] for column in self._inspector.get_columns(name) if column["name"] in table(name).c]

    def rows(self, name: str, columns: list[str], *conditions: ColumnElement[bool]) -> list[Row]:
        """Return the rows that meet the conditions."""
        present = [table(name).c[column] for column in self.columns(name) if column in columns]
        result = self.connection.execute(select(*present).where(*conditions)).mappings()
        return [
            orjson.loads(orjson.dumps(dict(row), default=_as_text, option=orjson.OPT_NON_STR_KEYS)) for row in result
        ]


def _as_text(value: object) -> str:
    return bytes(value).decode("utf-8", "replace") if isinstance(value, bytes | memoryview) else str(value)


def _anonymised_rows(reader: TableReader) -> dict[str, list[Row]]:
    found = {}
    with Session(reader.connection) as session:
        for description in PERSONAL:
            name = description.table
            texts = [column for column in description.columns_of_kind(*FREE_TEXT_KINDS) if reader.has(name, column)]
            if description.treatment is Treatment.BY_LAW or not texts:
                continue
            first, *others = (contains_text(session, table(name).c[text], ANONYMISED_NAME_PREFIX) for text in texts)
            found[name] = reader.rows(name, reader.columns(name), or_(first, *others))
    return found
