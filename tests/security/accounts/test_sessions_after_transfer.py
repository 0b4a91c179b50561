"""A session survives a transfer, but neither a later change of positions nor a new need for a second factor."""

from contextlib import closing

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.successions import transfer_person
from tests.support.organization.staffed_installation import PLANNERS, StaffedInstallation
from tests.support.web import PASSWORD


@pytest.mark.parametrize("later_change", ["second position", "transfer that needs a second factor"])
def test_a_transfer_does_not_excuse_a_later_change(sqlite_url, tmp_path, later_change):
    site = StaffedInstallation(sqlite_url, tmp_path, second_factor_roles=frozenset({"governor"}))

    def add(position):
        with site.engine.unit_of_work(SYSTEM) as uow:
            return appoint(uow.session, "planner", position, start=uow.now, actor=SYSTEM, now=uow.now).id

    def transfer(held, position):
        site.clock.advance(seconds=5)
        with site.engine.unit_of_work(SYSTEM) as uow:
            return transfer_person(uow.session, held, position, at=uow.now, reason="ย้าย", actor=SYSTEM, now=uow.now).id

    with closing(site.engine):
        with site.engine.unit_of_work(SYSTEM) as uow:
            register_person(uow.session, "นางสาวมาลี ดอกไม้", person_id="planner")
            hashed = hash_password(PASSWORD)
            create_account(uow.session, person_id="planner", login="planner", password_hash=hashed, now=uow.now)
        held = add(PLANNERS)
        browser = site.visitor()
        browser.sign_in("planner")
        held = transfer(held, "province_strategy@TH-51")
        assert browser.get("/tasks").status_code == 200

        if later_change == "second position":
            add("nesdc@TH")
        else:
            transfer(held, "governor@TH-51")

        assert browser.get("/tasks").location.startswith("/sign-in")
