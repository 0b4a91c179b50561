"""A database with only the engine's tables is created, upgraded and extended to a full one."""

import pytest
from sqlalchemy import inspect, text

from saanphaen.engine import DatabaseUnavailable, ProcessEngine, current_revision, downgrade, open_database, upgrade
from tests.support.engine.bpmn import process
from tests.support.engine.bpmn_xml import bpmn_file

SCHEMA = {
    "sqlite": "SELECT tbl_name, name, sql FROM sqlite_master",
    "postgresql": """
        SELECT table_name::text, column_name::text, concat(data_type, is_nullable, column_default)
        FROM information_schema.columns WHERE table_schema = 'public'
        UNION SELECT tablename, indexname, indexdef FROM pg_indexes WHERE schemaname = 'public'
        UNION SELECT tgrelid::regclass::text, tgname, pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal""",
}


def schema(database):
    """Read tables, indexes and triggers. The order of a rebuilt table's constraints varies, so lines are compared."""
    with database.connect() as connection:
        rows = connection.execute(text(SCHEMA[database.dialect.name])).all()
    skipped = ("sqlite_sequence", "sqlite_stat1", "bpm_engine_version")
    return {
        (table, name, line.strip(", \t"))
        for table, name, sql in rows
        if table not in skipped
        for line in (sql or "").split("\n")
    }


@pytest.fixture
def database(database_url):
    opened = open_database(database_url)
    yield opened
    opened.dispose()


@pytest.mark.both_databases
def test_an_older_engine_only_database_is_upgraded_and_then_extended(database, database_url):
    full = schema(database)
    downgrade(database, "base")
    with database.begin() as connection:
        connection.execute(text("DROP TABLE alembic_version"))
    upgrade(database, "20261219_1800")
    upgrade(database, "20261231_1015")
    with pytest.raises(DatabaseUnavailable, match="20261231_1015"):
        ProcessEngine.open(database_url)

    with ProcessEngine.open(database_url, migrate=True) as engine:
        engine.deploy({"p.bpmn": bpmn_file('<bpmn:userTask id="t"/>')})
        run = engine.start("p", business_key="order-1")
    upgrade(database)

    assert schema(database) == {row for row in full if row[0].startswith("bpm_")}, 'Is `tables = "engine"` missing?'

    with pytest.raises(DatabaseUnavailable, match="only the engine's"):
        ProcessEngine.open(database_url, engine_only=False)
    with ProcessEngine.open(database_url, engine_only=False, migrate=True) as engine:
        engine.complete(engine.tasks()[0].id)
        assert engine.instance(run.id).state == "completed"
    assert schema(database) == full


def test_a_full_database_stays_full_when_a_host_upgrades_it(database, database_url):
    full = schema(database)
    downgrade(database, "20261231_1015")

    ProcessEngine.open(database_url, migrate=True).close()

    assert schema(database) == full


def test_a_downgrade_leaves_the_hosts_revision_alone(tmp_path):
    url = f"sqlite:///{tmp_path / 'host.db'}"
    ProcessEngine.open(url).close()
    database = open_database(url)
    assert {name[:4] for name in inspect(database).get_table_names()} == {"bpm_"}
    with database.begin() as connection:
        connection.execute(text("CREATE TABLE alembic_version AS SELECT 'ae1027a6acf' AS version_num"))

    downgrade(database, "20261231_1015")

    assert current_revision(database) == "20261231_1015"
    with database.connect() as connection:
        assert connection.scalar(text("SELECT * FROM alembic_version")) == "ae1027a6acf"
    database.dispose()


def test_a_version_from_before_the_upgrade_still_gives_its_jobs_only_their_inputs(database, database_url):
    def deploy_and_start(engine, end):
        engine.deploy(process("p").start().service_task("pay", "pay", inputs={"price": "=total"}).end(end).file())
        engine.start("p", {"total": 5})

    with ProcessEngine.open(database_url) as engine:
        deploy_and_start(engine, "old")
    downgrade(database, "20261231_1037")

    with ProcessEngine.open(database_url, migrate=True) as engine:
        deploy_and_start(engine, "old")
        deploy_and_start(engine, "new")
        jobs = engine.fetch_jobs("pay", limit=3)

    assert [job.variables for job in jobs] == [{"price": 5}, {"price": 5}, {"price": 5, "total": 5}]
