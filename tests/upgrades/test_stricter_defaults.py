"""An upgrade applies the stricter two-person approval defaults, but keeps explicit settings."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import insert

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows.organization.models import Person, TwoPersonRuleRow
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.two_person_rule import actions_needing_approval
from tests.upgrades.conftest import Released

FORMER = {"repair", "set_variables", "cancel"}
STRICTER = {"appoint", "dismiss", "account_access", "acting_order", "reminders", "days_off", "texts"}


def test_an_upgrade_brings_the_stricter_defaults_but_keeps_what_was_set(released: Released) -> None:
    engine = ProcessEngine.open(released.load("planning"), migrate=True)
    try:
        with engine.unit_of_work() as uow:
            uow.session.add(Person(id="admin", name="ผู้ดูแลระบบ"))
            uow.session.flush()
            appoint(uow.session, "admin", ADMIN, start=uow.now - dt.timedelta(days=1), actor=SYSTEM, now=uow.now)
            create_account(uow.session, person_id="admin", login="admin", password_hash="a hash", now=uow.now)
        with engine.unit_of_work() as uow:
            assert actions_needing_approval(uow.session) >= FORMER | STRICTER
            # A rule as it was saved before the later acts were known.
            former = {"acts": "cancel", "saved_at": uow.now, "saved_by": SYSTEM.id, "capacity": "", "reason": ""}
            uow.session.execute(insert(TwoPersonRuleRow).values(**former, known=" ".join(FORMER)))
            assert actions_needing_approval(uow.session) & (FORMER | STRICTER) == {"cancel", *STRICTER}
    finally:
        engine.close()
