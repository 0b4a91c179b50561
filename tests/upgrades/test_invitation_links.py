"""Invitations from before personal links get a link, but no email."""

import datetime as dt

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from saanphaen.engine import downgrade, open_database, upgrade
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.participation.invitations.links import find_link, link_code
from saanphaen.workflows.participation.invitations.models import PersonalLink
from tests.upgrades.filling import fill


@pytest.mark.both_databases
def test_each_existing_invitation_gets_its_own_link(database_url, request):
    database = open_database(database_url)
    request.addfinalizer(database.dispose)
    upgrade(database, engine_only=False)
    downgrade(database, "20261231_1010")
    fill(database_url, "old")  # The second invitation dates from 25 December, and its meeting has no date.
    with database.begin() as connection:
        connection.execute(
            text("UPDATE plan_consultation SET meeting_date = '2027-02-01' WHERE meeting_date IS NOT NULL")
        )

    upgrade(database, engine_only=False)

    with Session(database) as session:
        rows = session.execute(text("SELECT * FROM invitation_participation ORDER BY invitation_id")).all()
        assert [(one.invitation_id, one.reply, one.presence) for one in rows] == [(1, None, None), (2, None, None)]
        links = [session.get(PersonalLink, one.link_id) for one in rows]
        assert [one.expires_at for one in links] == [
            dt.datetime(2027, *day, tzinfo=BANGKOK) for day in ((2, 16), (1, 9))
        ]
        assert links[0].salt != links[1].salt
        assert [find_link(session, link_code(one, "key"), "key", purpose="consultation") for one in links] == links
        assert session.scalar(text("SELECT count(*) FROM invitation_contact")) == 0
