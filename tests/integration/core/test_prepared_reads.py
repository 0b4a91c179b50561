"""`UnitOfWork.prepare_reads` changes how PostgreSQL runs a query, but never its result."""

import datetime as dt
from contextlib import closing
from decimal import Decimal
from http import HTTPStatus

import pytest
from sqlalchemy import (
    Column,
    Date,
    Integer,
    MetaData,
    Numeric,
    Table,
    Text,
    cast,
    column,
    func,
    insert,
    literal,
    literal_column,
    select,
    table,
    text,
)
from sqlalchemy.exc import DataError, NotSupportedError, ProgrammingError

from saanphaen.workflows.install import open_engine

NUMBERS = func.generate_series(1, 5).column_valued("number")
HALF = NUMBERS // 2
MOMENT = dt.datetime(2027, 1, 4, 1, 30, 0, 250, tzinfo=dt.timezone(dt.timedelta(hours=7)))
AWKWARD_TEXT = "ลำปาง 100% '$1' %(param_1)s::VARCHAR \\"


@pytest.fixture
def engine(postgres_url):
    with closing(open_engine(postgres_url)) as opened:
        yield opened


def prepared_runs(uow):
    return uow.session.scalar(text("SELECT coalesce(sum(generic_plans + custom_plans), 0) FROM pg_prepared_statements"))


def run(engine, query, *, prepare=True):
    """Return the rows of a query, and how many prepared statements ran for it."""
    with engine.reading() as read:
        if prepare:
            read.prepare_reads()
        before = prepared_runs(read)
        return read.session.execute(query).all(), prepared_runs(read) - before


def test_prepared_queries_return_what_the_driver_returns(engine):
    queries = [
        *(select(literal(value)) for value in (AWKWARD_TEXT, "", -7, 2**40, True, MOMENT, MOMENT.date())),
        select(cast(literal("12.50"), Numeric), func.convert_to("ก", "UTF8"), func.nullif(1, 1), literal(1) == 1),
        select(func.sum(NUMBERS), func.array_agg(NUMBERS), func.json_agg(NUMBERS)),
        select(HALF, func.count()).group_by(HALF).order_by(HALF),
        select(NUMBERS).where(NUMBERS > 9),
    ]
    for query in queries:
        assert run(engine, query) == (run(engine, query, prepare=False)[0], 1), str(query)


def test_other_queries_are_left_to_the_driver(engine):
    cases = [
        *((select(literal(value)), value) for value in (1.5, Decimal("0.1"), b"\0")),
        *((select(literal(value, Integer)), value) for value in (None, True, HTTPStatus.OK)),
        (select(literal(MOMENT, Date)), dt.date(2027, 1, 3)),
        (select(func.concat(literal_column("'5%'"), "x")), "5%x"),
        (select(literal(3).in_(range(40))), True),
        (select(literal(3)).execution_options(yield_per=2), 3),
    ]
    for query, expected in cases:
        assert run(engine, query) == ([(expected,)], 0), str(query)


def test_a_statement_outlives_its_transaction_but_the_request_to_prepare_does_not(engine):
    for number in range(3):
        assert run(engine, select(literal(number).label("kept"))) == ([(number,)], 1)

    assert run(engine, select(literal(3).label("kept")), prepare=False) == ([(3,)], 0)
    runs = text("SELECT generic_plans + custom_plans FROM pg_prepared_statements WHERE statement LIKE '% AS kept'")
    assert run(engine, runs)[0] == [(3,)]


def test_more_queries_than_a_connection_keeps_still_work(engine):
    with engine.reading() as read:
        read.prepare_reads()
        numbers = [*range(450), 0]
        assert [read.session.scalar(select(literal(one).label(f"c{one}"))) for one in numbers] == numbers
        assert read.session.scalar(text("SELECT count(*) FROM pg_prepared_statements")) == 400


def test_rows_can_be_read_in_parts_and_by_name(engine):
    with engine.reading() as read:
        read.prepare_reads()
        rows = read.session.execute(select(NUMBERS.label("ลำดับ")))
        assert rows.fetchone()._asdict() == {"ลำดับ": 1}
        assert [rows.fetchmany(2), rows.fetchall(), rows.fetchone()] == [[(2,), (3,)], [(4,), (5,)], None]


def test_queries_see_writes_and_survive_errors_in_a_savepoint(engine):
    shares = table("shares", column("parts", Integer))
    query = select(literal(12) // shares.c.parts)
    with engine.trying() as uow:
        uow.prepare_reads()
        session = uow.session
        with pytest.raises(ProgrammingError, match="does not exist"), session.begin_nested():
            session.execute(query)
        session.execute(text("CREATE TABLE shares (parts integer)"))
        session.execute(insert(shares).values(parts=4))
        savepoint = session.begin_nested()
        session.execute(insert(shares).values(parts=0))
        with pytest.raises(DataError, match="division by zero"):
            session.execute(query)
        savepoint.rollback()

        assert session.scalars(query).all() == [3]


def test_an_insert_can_query_its_default(engine):
    key = Column("code", Text, primary_key=True, default=func.lower("A"))
    codes = Table("codes", MetaData(), key, implicit_returning=False)
    with engine.trying() as uow:
        uow.prepare_reads()
        codes.create(uow.session.connection())
        assert uow.session.execute(insert(codes)).inserted_primary_key == ("a",)


def test_a_query_is_prepared_again_after_its_column_changed_type(engine):
    shares = table("shares", column("parts", Integer))
    query = select(shares).where(shares.c.parts > 0)
    with engine.trying() as uow:
        uow.prepare_reads()
        session = uow.session
        session.execute(text("CREATE TABLE shares AS SELECT 4 AS parts"))
        session.execute(query)
        session.execute(text("ALTER TABLE shares ALTER parts TYPE bigint"))
        with pytest.raises(NotSupportedError), session.begin_nested():
            session.execute(query)

        assert session.scalar(query) == 4


def test_nothing_is_prepared_behind_a_transaction_pooler(postgres_url):
    with closing(open_engine(f"{postgres_url}?pooler=transaction")) as engine:
        assert run(engine, select(literal(3))) == ([(3,)], 0)
