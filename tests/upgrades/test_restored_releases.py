"""A backup of an earlier release restores over that release's database, whose decisions it takes over."""

from __future__ import annotations

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import select, update

from saanphaen.web.administration.backups.data_folder import connect
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.plans.models import Opinion
from tests.integration.administration.operations.conftest import Installation

LEFT = dt.datetime(2020, 1, 1, tzinfo=dt.UTC)


@pytest.mark.parametrize("released", ["sqlite"], indirect=True)
@pytest.mark.parametrize("release", ["0.1.0", "1.1.0"], indirect=True)
def test_departures_and_withdrawals_survive_the_restore_of_an_old_backup(released, release, tmp_path):
    installation = Installation(released.load("planning"), tmp_path / "data")
    installation("backup", str(tmp_path / "old.backup"))  # The fixtures have no uploads, so the status is 1.
    has_withdrawals = release.name != "0.1.0"
    with connect(installation.url) as connection, connection.begin():
        assert connection.execute(update(Person).values(left_at=LEFT)).rowcount
        if has_withdrawals:
            assert connection.execute(update(Opinion).values(state="withdrawn")).rowcount

    for command in (("restore", str(tmp_path / "old.backup"), "--force"), ("db", "upgrade"), ("audit", "verify")):
        result = installation(*command)
        assert result.exit_code == 0, result.output

    with closing(open_engine(installation.url)) as engine, engine.reading() as read:
        assert set(read.session.scalars(select(Person.left_at))) == {LEFT}
        if has_withdrawals:
            assert set(read.session.scalars(select(Opinion.text))) == {""}


@pytest.mark.parametrize("released", ["sqlite"], indirect=True)
@pytest.mark.parametrize("release", ["1.1.0"], indirect=True)
def test_an_old_backup_replaces_a_converted_database_and_is_converted_again(released, tmp_path):
    installation = Installation(released.load("province"), tmp_path / "data")
    installation("backup", str(tmp_path / "old.backup"))
    assert installation("db", "upgrade").exit_code == 0
    with connect(installation.url) as connection, connection.begin():
        assert connection.execute(update(Partnership).values(is_public=False, revision=99)).rowcount

    for command in (("restore", str(tmp_path / "old.backup"), "--force"), ("db", "upgrade"), ("db", "current")):
        result = installation(*command)
        assert result.exit_code == 0, result.output

    with closing(open_engine(installation.url)) as engine, engine.reading() as read:
        assert set(read.session.scalars(select(Partnership.is_public))) == {False}
