"""Erased texts leave the files of the search indexes.

sqlite.org/pragma.html warns under `secure_delete` that FTS5 keeps traces in its shadow tables. PostgreSQL's
src/backend/access/gin/README says that a vacuum never deletes keys from the entry tree.
"""

from importlib import import_module
from pathlib import Path

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import make_url, text

from saanphaen.web.administration.privacy import index_cleanup
from saanphaen.web.administration.privacy.anonymisation import anonymise, record_privacy_action
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.organization.models import Person

pytestmark = pytest.mark.both_databases
# FTS5 omits the prefix that a trigram shares with the previous one, so the name has letters that no other text has.
NAME = "zqx 𐐨𐑉𐐩"


@pytest.fixture
def engine(driver):
    with driver.engine.unit_of_work() as uow:
        uow.session.add(Person(id="left", name=NAME))
        for words in (NAME, "reservoir"):
            texts = dict.fromkeys(("part", "scope", "kind", "audience", "title", "title_words", "facts", "text"), "")
            uow.session.add(SearchEntry(source="opinion", category="opinion", record=1, words=words, **texts))
            uow.session.execute(
                text("INSERT INTO bpm_subject (key, words) VALUES (:key, :words)"), {"key": words[0], "words": words}
            )
    assert len(indexes_with_name(driver.engine)) == 3
    return driver.engine


def indexes_with_name(engine):
    with engine.unit_of_work() as uow:
        run = uow.session.connection().exec_driver_sql
        if uow.session.connection().dialect.name == "sqlite":
            assert run("SELECT count(*) FROM search_words('reservoir')").scalar() == 1
            names = ("org_words_index", "bpm_subject_words", "search_words")
            query, trace = "SELECT block FROM {}_data", "𐑉𐐩".encode()
        else:
            run("CHECKPOINT")
            names = ("ix_org_words_words", "ix_bpm_subject_words", "ix_search_words_opinion")
            query, trace = "SELECT pg_read_binary_file(pg_relation_filepath('{}'))", b"xqz\0"  # a little-endian key
        return [name for name in names if trace in b"".join(run(query.format(name)).scalars())]


def delete_without_cleanup(engine):
    with engine.unit_of_work() as uow:
        for table in ("org_words", "bpm_subject", "search_entry"):
            uow.session.execute(text(f"DELETE FROM {table} WHERE words LIKE '%zqx%'"))
        record_privacy_action(uow, "anonymise", find_subject(uow.session, "left"), reason="คำขอ", counts={})
    assert len(indexes_with_name(engine)) == 3


@pytest.mark.parametrize("pages", [500, 1], ids=["small index", "large index"])
def test_anonymisation_clears_every_index(engine, database_url, monkeypatch, pages):
    monkeypatch.setattr(index_cleanup, "_PAGES_PER_STEP", pages)

    with engine.unit_of_work() as uow:
        anonymise(uow, find_subject(uow.session, "left"), reason="คำขอ")
    index_cleanup.clean_after_erasure(engine)

    assert indexes_with_name(engine) == []
    if database_url.startswith("sqlite"):
        for suffix in ("", "-wal"):
            assert Path(make_url(database_url).database + suffix).read_bytes().count("𐑉𐐩".encode()) == 0


@pytest.mark.parametrize("pages", [500, 1], ids=["small index", "large index"])
def test_the_purge_removes_deleted_rows_from_every_index(engine, database_url, tmp_path, monkeypatch, pages):
    monkeypatch.setattr(index_cleanup, "_PAGES_PER_STEP", pages)
    delete_without_cleanup(engine)

    purge_expired(engine, Settings(), DirectoryStore(tmp_path / "files"))

    if database_url.startswith("sqlite"):
        assert indexes_with_name(engine) == []
    else:
        with engine.reading() as read:
            assert read.session.scalar(text("SELECT count(*) FROM pg_stat_user_tables WHERE vacuum_count > 0")) == 3


def test_the_upgrade_clears_names_that_were_erased_earlier(engine):
    delete_without_cleanup(engine)

    with engine.unit_of_work() as uow, Operations.context(MigrationContext.configure(uow.session.connection())):
        import_module("saanphaen.migrations.versions.20270102_1110_erased_names_and_awaited_eids").upgrade()

    assert indexes_with_name(engine) == []
