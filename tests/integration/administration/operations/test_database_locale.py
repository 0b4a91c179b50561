"""`init` and `doctor` notice a PostgreSQL database that cannot store or index Thai, and any date style works."""

import datetime as dt

import pytest
from sqlalchemy import make_url

from saanphaen.engine import open_database
from saanphaen.web.cli.doctor.database import _check_search_index, check_database
from saanphaen.web.cli.init.database import check_database_usable
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.core.config.settings import Settings


@pytest.fixture
def create_database(postgres):
    name = f"{postgres._prefix}_locale"

    def create(encoding, locale="C"):
        postgres._execute_statement(
            f"CREATE DATABASE {name} TEMPLATE template0 ENCODING '{encoding}' LOCALE '{locale}'"
        )
        return postgres.url(name)

    yield create
    postgres._execute_statement(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)")


@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1", "WIN874"])
def test_init_refuses_another_encoding(create_database, encoding):
    with pytest.raises(InstallationRefused, match=f"uses {encoding}.*--encoding=UTF8"):
        check_database_usable(create_database(encoding))


def test_the_doctor_names_an_encoding_that_the_driver_cannot_decode(create_database):
    """Psycopg's manual, "Strings adaptation": with SQL_ASCII, text is returned as bytes."""
    (finding,) = check_database(Settings(database_url=create_database("SQL_ASCII")))

    assert (finding.status, finding.facts["cause"]) == ("failing", "encoding")


@pytest.mark.parametrize(("locale", "status"), [("C", "warning"), ("C.UTF-8", "good")])
def test_the_doctor_checks_that_thai_is_indexed(create_database, locale, status):
    """PostgreSQL's manual: pg_trgm ignores all but letters and digits, and LC_CTYPE decides what a letter is."""
    url = create_database("UTF8", locale)
    check_database_usable(url)
    database = open_database(url)
    with database.begin() as connection:
        connection.exec_driver_sql("CREATE EXTENSION pg_trgm")
        connection.exec_driver_sql("CREATE TABLE bpm_subject (words text)")
        connection.exec_driver_sql("CREATE INDEX ix_bpm_subject_words ON bpm_subject USING gin (words gin_trgm_ops)")

    finding = _check_search_index(database)
    database.dispose()

    assert finding.status == status


@pytest.mark.parametrize("style", ["SQL, DMY", "German", "Postgres, MDY"])
def test_times_are_read_whatever_the_servers_date_style(postgres, create_database, style):
    url = create_database("UTF8")
    postgres._execute_statement(f"ALTER DATABASE {make_url(url).database} SET DateStyle = '{style}'")
    database = open_database(url)
    with database.connect() as connection:
        connection.rollback()  # The setting must outlast a transaction.
        moment = connection.exec_driver_sql("SELECT timestamptz '2027-01-05 09:30+07'").scalar()
    database.dispose()

    assert moment == dt.datetime(2027, 1, 5, 2, 30, tzinfo=dt.UTC)
