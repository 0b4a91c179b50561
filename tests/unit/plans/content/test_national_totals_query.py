"""SQLite finds an amount's copies by their key, even before it has statistics."""

import sqlite3
from contextlib import closing

from sqlalchemy import select
from sqlalchemy.dialects import sqlite
from sqlalchemy.schema import CreateIndex, CreateTable

from saanphaen.workflows.plans.content.models import Offer, SealedAmount, SealedPick
from saanphaen.workflows.plans.content.projects.national_totals import omission_of_amount


def sql(statement):
    return str(statement.compile(dialect=sqlite.dialect(), compile_kwargs={"literal_binds": True}))


def test_each_search_for_copies_uses_their_index():
    query = sql(select(SealedAmount.uid, omission_of_amount(["cluster"])))
    with closing(sqlite3.connect(":memory:")) as database:
        for table in (model.__table__ for model in (Offer, SealedAmount, SealedPick)):
            for statement in (CreateTable(table, include_foreign_key_constraints=()), *map(CreateIndex, table.indexes)):
                database.execute(sql(statement))
        steps = [step for *_ids, step in database.execute(f"EXPLAIN QUERY PLAN {query}")]

    searches = query.count("copied_key = content_amount.") + query.count("copied_key IN")
    assert sum("ix_content_amount_copies" in step for step in steps) == searches > 0
