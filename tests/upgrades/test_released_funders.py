"""Sealed editions of earlier releases keep their bytes and their funders, and only drafts get the new rule."""

import sqlite3
from contextlib import closing

import pytest
from sqlalchemy import make_url

from saanphaen.engine import DatabaseUnavailable
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.rows import file_of_items, read_file
from saanphaen.workflows.plans.content.projects.project_index import index_rows
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.funder_answers import unconfirmed_sources
from tests.upgrades.funding import PLAN
from tests.upgrades.office import Office
from tests.upgrades.schema import downgrade_schema, upgrade_database

FILES = "SELECT sha256, body FROM content_file ORDER BY 1"
EDITIONS = "SELECT id, hash FROM plan_edition WHERE state != 'draft' ORDER BY 1"
AMOUNTS = "SELECT sha256, uid, position, funder, satang FROM content_amount ORDER BY 1, 2, 3"


def run(url, *statements):
    with closing(sqlite3.connect(make_url(url).database)) as connection, connection:
        return [connection.execute(statement).fetchall() for statement in statements]


@pytest.mark.parametrize("long_released", [("sqlite", "1.0.0"), ("sqlite", "1.1.0")], indirect=True, ids="-".join)
def test_sealed_content_keeps_its_bytes_hashes_and_funders(long_released):
    url = long_released.load("province")
    files, editions = run(url, FILES, EDITIONS)
    is_indexed = long_released.folder.name == "1.1.0"
    (amounts,) = run(url, AMOUNTS) if is_indexed else [None]

    upgrade_database(url)

    assert files
    assert run(url, FILES, EDITIONS) == [files, editions]
    for _sha256, body in files:
        content = read_file(body.encode())
        assert file_of_items(content.frame, content.items.values()).decode().partition('"objects"')[2] in body
    if is_indexed:
        rows = [row for sha256, body in files for row in index_rows(sha256, body.encode())[1]]
        read_today = {(row["sha256"], row["uid"], row["position"], row["funder"], row["satang"]) for row in rows}
        assert amounts
        assert set(amounts) <= read_today


@pytest.mark.parametrize("long_released", [("sqlite", "1.1.0")], indirect=True, ids="-".join)
def test_the_upgrade_takes_an_unknown_source_out_of_a_drafts_own_budget(long_released, tmp_path):
    url = long_released.load("funding")
    run(url, """UPDATE content_object SET body = replace(body, '"source":"งบจังหวัด"', '"source":"JICA"')""")

    with (
        Office.opened(url, tmp_path, long_released.manifest["funding"]["moment"]) as office,
        office.engine.reading() as read,
    ):
        draft = working_copy(read, PLAN)
        sums = {source.text: source.satang for source in unconfirmed_sources(read.session, draft)}
    assert totals_by_funder(draft).by_funder["other"] == sums["JICA"] > 0
    with pytest.raises(DatabaseUnavailable, match=PLAN):  # The release could not open that draft.
        downgrade_schema(url, long_released.manifest["revision"])
