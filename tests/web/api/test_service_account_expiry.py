"""Administrators are warned once, 30 days before a service account expires."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.notifications.models import Notification
from tests.support.organization.staffed_installation import StaffedInstallation


@pytest.mark.both_databases
def test_administrators_are_warned_once_about_an_account_that_is_still_in_force(database_url, tmp_path):
    site = StaffedInstallation(database_url, tmp_path)
    with closing(site.engine):
        with site.engine.unit_of_work(SYSTEM) as uow:
            same = dict.fromkeys(("responsible", "processes", "job_types", "messages", "created_by"), "")
            same |= {"unit": "TH", "scopes": "read", "created_at": uow.now}
            end = uow.now + dt.timedelta(days=40)
            uow.session.add(ServiceAccount(name="records", expires_at=end, **same))
            uow.session.add(ServiceAccount(name="revoked", expires_at=end, revoked_at=uow.now, **same))
            uow.session.add(ServiceAccount(name="expired", expires_at=uow.now, **same))

        def warned_after(days):
            site.clock.advance(days=days)
            site.engine.run_due()
            with site.engine.reading() as read:
                return list(read.session.scalars(select(Notification.person_id).filter_by(kind="stuck")))

        assert [warned_after(days) for days in (9, 1, 1)] == [[], ["admin"], ["admin"]]
        admin = site.admin()
        assert "“records” จะใช้งานไม่ได้หลัง" in admin.get("/notifications").text
        page = html.fromstring(admin.get("/service-accounts").text)
        assert [name.split()[0] for name in page.xpath("//section[contains(., 'จะใช้งานไม่ได้หลัง')]/h2/text()[1]")] == [
            "records"
        ]
