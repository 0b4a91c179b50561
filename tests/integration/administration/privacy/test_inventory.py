"""The personal data inventory classifies every text column, and its printed table is complete."""

from __future__ import annotations

import datetime as dt
import json
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import pytest
from sqlalchemy import JSON, Column, LargeBinary, MetaData, String, Table, true
from sqlalchemy.orm import Session

from saanphaen.engine import open_database
from saanphaen.engine.services.erasure import _JSON_COLUMNS, _TEXT_COLUMNS
from saanphaen.migrations.models import metadata_of_all_rooms
from saanphaen.web.administration.privacy import person_rows
from saanphaen.web.administration.privacy.inventory import BY_TABLE, INVENTORY
from saanphaen.web.administration.privacy.inventory_page import as_markdown
from saanphaen.web.administration.privacy.labels import RETENTION_LABELS, TABLE_LABELS
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, Treatment

ROOT = Path(__file__).resolve().parents[4]


def texts() -> dict[str, set[str]]:
    """Return every column of every table in which a text could stand."""
    return {
        name: {column.name for column in table.columns if isinstance(column.type, String | LargeBinary | JSON)}
        for name, table in metadata_of_all_rooms().tables.items()
    }


def test_every_column_that_may_hold_something_about_persons_is_classified() -> None:
    classified = {kept.table: set(kept.columns) for kept in INVENTORY}

    missing = {
        table: sorted(columns - classified.get(table, set()))
        for table, columns in texts().items()
        if columns - classified.get(table, set())
    }

    assert not missing, "say in web/administration/privacy/inventory/ what these columns hold, why and how long"


def test_the_inventory_names_nothing_that_is_not_there() -> None:
    found = texts()

    assert len(BY_TABLE) == len(INVENTORY)
    assert not {
        kept.table: set(kept.columns) - found.get(kept.table, set())
        for kept in INVENTORY
        if set(kept.columns) - found.get(kept.table, set())
    }


def test_every_table_with_personal_data_is_at_hand_where_it_is_needed() -> None:
    """A room of its own whose tables web/administration/privacy/tables.py does not know would fail only when somebody asks."""
    script = "from saanphaen.web.administration.privacy.tables import table; from saanphaen.web.administration.privacy.inventory import INVENTORY; [table(k.table) for k in INVENTORY]"

    subprocess.run([sys.executable, "-c", script], check=True, cwd=ROOT)


EXPORTED_VALUES = {
    "Text": ("ลำปาง", "ลำปาง"),
    "String": ("ลำปาง", "ลำปาง"),
    "Integer": (7, 7),
    "BigInteger": (2**40, 2**40),
    "Float": (1.5, 1.5),
    "ExactDecimal": (Decimal("0.000000123456789012345678901"), "0.000000123456789012345678901"),
    "Boolean": (True, True),
    "Date": (dt.date(2026, 11, 25), "2026-11-25"),
    "Time": (dt.time(16, 30), "16:30:00"),
    "UtcDateTime": (dt.datetime(2026, 11, 25, 2, 30, tzinfo=dt.UTC), "2026-11-25T02:30:00+00:00"),
    "LargeBinary": ("ลำปาง".encode(), "ลำปาง"),
    "JSON": ({"ปี": [2570, None]}, {"ปี": [2570, None]}),
}
"""For each type of column, a stored value and its form in an export."""


@pytest.mark.both_databases
def test_every_type_of_column_in_the_inventory_is_exported_as_json(database_url, monkeypatch) -> None:
    tables = metadata_of_all_rooms().tables
    types = {type(column.type).__name__: column.type for kept in INVENTORY for column in tables[kept.table].c}
    sample = Table("sample", MetaData(), *(Column(name, kind) for name, kind in types.items()), prefixes=["TEMPORARY"])
    monkeypatch.setattr(person_rows, "table_of", lambda _description: sample)
    database = open_database(database_url)
    with Session(database) as session:
        sample.create(session.connection())
        session.execute(sample.insert(), [{name: EXPORTED_VALUES[name][0] for name in types}, dict.fromkeys(types)])
        rows = list(person_rows.iter_rows(session, INVENTORY[0], true()))
    database.dispose()

    assert json.loads(json.dumps(rows)) == [{name: EXPORTED_VALUES[name][1] for name in types}, dict.fromkeys(types)]


def test_the_printed_table_names_every_table_once() -> None:
    shown = as_markdown()

    assert [kept.table for kept in INVENTORY if shown.count(f"`{kept.table}`") != 1] == []
    assert (
        "| `org_person` | person: `id`; name: `name`; contact: `email`; secret: `name_order` | who may act |" in shown
    )


def test_what_holds_personal_data_has_a_reason_and_an_end() -> None:
    for kept in INVENTORY:
        personal = [name for name, sort in kept.columns.items() if sort is not ColumnKind.PLAIN]
        if kept.treatment is Treatment.NONE:
            assert not personal, kept.table
        else:
            assert personal, kept.table
            assert "–" not in (kept.purpose, kept.basis, kept.seen_by, kept.retention), kept.table
            assert kept.table in TABLE_LABELS, kept.table
            assert kept.table in RETENTION_LABELS, kept.table


def test_the_engine_takes_names_out_of_just_what_the_inventory_calls_replaced() -> None:
    done = {
        table: {*_JSON_COLUMNS.get(table, ()), *_TEXT_COLUMNS.get(table, ())}
        for table in {*_JSON_COLUMNS, *_TEXT_COLUMNS}
    }
    wanted = {
        kept.table: set(kept.columns_of_kind(ColumnKind.NAME, ColumnKind.TEXT, ColumnKind.DATA))
        for kept in INVENTORY
        if kept.table.startswith("bpm_")
        and kept.treatment is Treatment.REPLACED
        and kept.columns_of_kind(ColumnKind.NAME, ColumnKind.TEXT, ColumnKind.DATA)
    }

    assert done == wanted
    assert BY_TABLE["bpm_history"].treatment is Treatment.ATTESTED
