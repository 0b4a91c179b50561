"""A downgrade changes nothing if the earlier version would disclose or misread what is stored."""

import pytest

from saanphaen.engine import DatabaseUnavailable, current_revision, open_database
from tests.upgrades import filling
from tests.upgrades.schema import downgrade_schema, upgrade_schema

RELEASE_1_1_0 = "20270104_0900"
UNSAFE = {
    "personal requests": {("org_request", "is_personal"): True},
    "withdrawn agenda items": {("committee_item", "is_withdrawn"): True},
    "both figures": {("budget_reported_spending", "withdrawn_amount"): "paid"},
    "other funders": {("content_funder_answer", "funder"): "other"},
    "kept private": {
        ("plan_publication_decision", "ruling"): "replace",
        ("plan_publication_decision", "withdrawn_at"): None,
    },
}


@pytest.mark.both_databases
@pytest.mark.parametrize("problem", UNSAFE)
def test_a_refused_downgrade_names_the_problem_and_the_remedy(database_url, problem):
    upgrade_schema(database_url)
    tables = filling.fill(database_url, "new", UNSAFE[problem])
    before = filling.rows(database_url, tables)

    with pytest.raises(DatabaseUnavailable, match=f"{problem}.*: new-0.*restore the backup"):
        downgrade_schema(database_url, RELEASE_1_1_0)

    assert filling.rows(database_url, tables) == before


def test_all_tables_can_be_removed_nevertheless(sqlite_url):
    upgrade_schema(sqlite_url)
    filling.fill(sqlite_url, "new", {key: value for said in UNSAFE.values() for key, value in said.items()})

    downgrade_schema(sqlite_url, "base")

    database = open_database(sqlite_url)
    assert current_revision(database) is None
    database.dispose()
