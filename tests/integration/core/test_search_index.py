"""The search index follows its records on both databases, with and without a trigram index."""

import runpy
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import delete, select, text, update

from saanphaen.workflows import install
from saanphaen.workflows.core.search.indexing import Indexer, queue_record
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import NEAR_SCOPES, ReadableEntries, find_entries, similar_texts
from saanphaen.workflows.core.search.terms import SearchTerms
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.participation.search.records import AGREEMENTS

NEAR = ["TH-52"]
DISTANT = [*range(NEAR_SCOPES), "TH-52"]


@pytest.fixture
def engine(database_url):
    with closing(install.open_engine(database_url)) as opened:
        with opened.unit_of_work() as uow:
            for unit in ("TH-52", "TH-50"):
                title = 'น้ำที่ดื่มได้ ๒๕๖๙ Wa"ter 5%0'
                uow.session.add(
                    Partnership(unit=unit, kind="mou", title=title, purpose="", state="active", is_public=False)
                )
        yield opened


def count(engine, query, scopes=DISTANT):
    with engine.reading() as read:
        return len(find_entries(read.session, SearchTerms.parse(query), "agreement", scopes, limit=5))


def execute(engine, statement):
    with engine.unit_of_work() as uow:
        uow.session.execute(statement)


@pytest.mark.both_databases
@pytest.mark.parametrize(("has_index", "max_rare"), [(True, 500), (True, -1), (False, 500)])
def test_the_scan_and_the_index_find_the_same(engine, database_url, has_index, max_rare, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.search.queries._MAX_RARE", max_rare)
    install.search_indexer(engine).run_due()
    if not has_index:
        is_sqlite = database_url.startswith("sqlite")
        execute(engine, text("DROP TABLE search_words" if is_sqlite else "DROP EXTENSION pg_trgm CASCADE"))
    found = [
        "น้ำ",
        "นำ\u0e49",
        "ท\u0e48\u0e35ดื่ม",
        "ได้\u0e49",
        "2569",
        '"๒๕๖๙"',
        'WA"TER',
        "5%0",
        "MOU",
        "lamp",
        "25\x0069",
        "lampang wa",
    ]
    missing = [
        "2%9",
        "2_69",
        "2*9",
        "2?69",
        "2[5]69",
        "2569 OR x",
        "2569 zz",
        "NEAR(a",
        "a\\b",
        "chiang",
        "pang",
        "lam256",
    ]

    for scopes in (NEAR, DISTANT):
        counts = {query: count(engine, query, scopes) for query in found + missing}
        assert counts == dict.fromkeys(found, 1) | dict.fromkeys(missing, 0)


@pytest.mark.both_databases
def test_old_text_leaves_in_the_transaction_that_changes_or_deletes_it(engine):
    indexer = install.search_indexer(engine)
    indexer.run_due()
    execute(engine, update(Partnership).values(title="coffee"))
    assert count(engine, "2569") == 0

    indexer.run_due()
    assert count(engine, "coffee") == 1

    execute(engine, delete(Partnership))
    with engine.reading() as read:
        assert read.session.scalars(select(SearchEntry)).all() == []


@pytest.mark.both_databases
def test_a_record_that_is_queued_again_is_written_only_if_its_entries_differ(engine):
    indexer = install.search_indexer(engine)
    indexer.run_due()
    execute(engine, update(SearchEntry).filter_by(scope="TH-50").values(title="outdated"))
    with engine.unit_of_work() as uow:
        before = uow.session.scalar(select(SearchEntry.id).filter_by(scope="TH-52"))
        for record in uow.session.scalars(select(Partnership.id)).all():
            queue_record(uow.session, "agreement", record)

    indexer.run_due()

    with engine.reading() as read:
        entries = read.session.scalars(select(SearchEntry).order_by(SearchEntry.id)).all()
        assert [(entry.scope, entry.id == before) for entry in entries] == [("TH-52", True), ("TH-50", False)]
        assert entries[0].title == entries[1].title


@pytest.mark.both_databases
def test_a_damaged_record_does_not_block_the_others(engine):
    def entries(read, changes):
        for entry in AGREEMENTS.entries(read, changes):
            if entry.scope == "TH-50":
                raise ValueError("damaged")
            yield entry

    Indexer(engine, [replace(AGREEMENTS, entries=entries)]).run_due()

    assert count(engine, "2569", ["TH-50", "TH-52"]) == 1


@pytest.mark.both_databases
def test_the_migration_queues_existing_records_and_no_later_one_drops_a_trigger(engine, database_url):
    (path,) = (Path(install.__file__).parents[1] / "migrations/versions").glob("*_search_index.py")
    migration = runpy.run_path(str(path))
    is_sqlite = database_url.startswith("sqlite")
    triggers = text("SELECT name FROM sqlite_master" if is_sqlite else "SELECT tgname FROM pg_trigger")
    with engine.unit_of_work() as uow, Operations.context(MigrationContext.configure(uow.session.connection())):
        before = set(uow.session.scalars(triggers))
        migration["downgrade"]()
        migration["upgrade"]()
        assert set(uow.session.scalars(triggers)) == before

    assert count(engine, "2569") == 0
    install.search_indexer(engine).run_due()
    assert count(engine, "2569") == 1


@pytest.mark.both_databases
def test_similar_texts_come_only_from_readable_scopes(engine):
    install.search_indexer(engine).run_due()
    expected = {"lampnag": 1, "ที่ดืมได้": 1, "chiangmia": 0, 'ab(c["d\\e': 0}

    with engine.reading() as read:
        for scopes in (NEAR, DISTANT):
            readable = [ReadableEntries("agreement", scopes)]
            for word, number in expected.items():
                texts = similar_texts(read.session, TypedWord(word), readable, distant=scopes is DISTANT)
                assert len(list(texts)) == number, word
