"""Years with many projects, and a count of the work that the database does for them."""

import datetime as dt
import re
from contextlib import contextmanager
from types import SimpleNamespace

from sqlalchemy import event

from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from tests.support.budget.ledger import MILLION, funded_year


def project_name(number):
    return f"ขุดลอกคลองสายที่ {number:03}"


def large_year(office, count, fiscal_year):
    """Open a year whose projects have one million baht each, of which 30% are paid and 20% committed."""
    rows = [
        ProjectRow(
            f"{fiscal_year}-{number}", project_name(number), [ActivityRow(f"a{number}", "", MILLION)], rank=number
        )
        for number in range(1, count + 1)
    ]
    with office.engine.unit_of_work() as uow:
        year = funded_year(uow, office.unit, fiscal_year, rows=rows)
        spent = {"paid": MILLION * 3 // 10, "committed": MILLION // 5}
        lines = [NewLine(uid, MILLION, shares={key: MILLION}, **spent) for uid, key in year.activities.items()]
        record_statement(uow, year.id, NewStatement("spending", dt.date(fiscal_year - 544, 10, 1), lines))
    return year


@contextmanager
def database_work(engine):
    """Count the statements, the rows that SQLite returns, and the reads of statements' lines, and name the tables."""
    work = SimpleNamespace(statements=0, rows=0, line_reads=0, tables=set())

    def count_row(_cursor, row):
        work.rows += 1
        return row

    def count_statement(connection, cursor, statement, *_):
        work.statements += 1
        work.tables.update(re.findall(r"(?:FROM|JOIN) ([a-z_]+)", statement))
        work.line_reads += statement.startswith("SELECT budget_line.id, budget_line.statement_id")
        if connection.dialect.name == "sqlite":
            cursor.row_factory = count_row

    with engine.reading() as read:
        database = read.session.connection().engine
    event.listen(database, "before_cursor_execute", count_statement)
    try:
        yield work
    finally:
        event.remove(database, "before_cursor_execute", count_statement)
