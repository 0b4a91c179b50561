"""A province that looks after its own staff."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.organization.accounts.commands import ResetSecondFactor
from saanphaen.web.organization.accounts.credentials.password_hashing import Hasher
from saanphaen.web.organization.accounts.models import Account, SecondFactor
from saanphaen.web.organization.accounts.service import any_account, create_account
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.change_queries import find_changes, get_change
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.roles import UnitKind, group
from saanphaen.workflows.organization.staffing.appointments import (
    AddMember,
    AppointmentCandidate,
)
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.organization.staffed_installation import PLANNERS, StaffedInstallation
from tests.support.web import PASSWORD, Browser

TODAY = dt.date(2026, 11, 24)
HEAD, GOVERNOR, SECRETARY = "province_office_head@TH-52", "governor@TH-52", "province_committee@TH-52"
HASH = Hasher(passes=1, kibibytes=8).hash(PASSWORD)


class Province(StaffedInstallation):
    """Lampang with its governor, the head of its office, a planner and an agency."""

    def __init__(self, *arguments, **settings) -> None:
        super().__init__(*arguments, **{"units_manage_staff": True, **settings})
        self.agency = group("agency", self.office(UnitKind.AGENCY))
        for person, position in {"governor": GOVERNOR, "head": HEAD, "planner": PLANNERS}.items():
            self.user(person, position)

    def office(self, kind: UnitKind) -> str:
        with self.engine.unit_of_work(SYSTEM) as uow:
            return add_office(uow.session, "TH-52", kind=kind, name_th=f"สำนักงานสมมติ {kind}").code

    def user(self, person: str, position: str) -> str:
        self.employ(person, f"นางสมมติ {person}", position, email=f"{person}@example.go.th")
        return self.sign_up(person)

    def sign_up(self, person: str) -> str:
        """Give somebody a password, as using their invitation does."""
        with self.engine.unit_of_work(SYSTEM) as uow:
            account = any_account(uow.session, person_id=person) or create_account(
                uow.session, person_id=person, login=person, password_hash=None, now=uow.now
            )
            account.password_hash = HASH
        return person

    def lost_phone(self, person: str) -> ResetSecondFactor:
        number = self.account(person).id
        with self.engine.unit_of_work(SYSTEM) as uow:
            uow.session.add(SecondFactor(account_id=number, sealed="x", last_step=0, enabled_at=uow.now))
        return ResetSecondFactor(number)

    def give(self, person: str, position: str, *, by: Actor = SYSTEM, in_days: int = 0) -> int:
        with self.engine.unit_of_work(SYSTEM) as uow:
            start = uow.now + dt.timedelta(days=in_days)
            term = appoint(uow.session, person, position, start=start, actor=SYSTEM, now=uow.now)
            term.recorded_by = by.id
            return term.id

    def end(self, person: str, position: str) -> None:
        self.clock.advance(minutes=1)
        with self.engine.unit_of_work(SYSTEM) as uow:
            term = uow.session.scalar(select(PositionAppointment.id).filter_by(person_id=person, position=position))
            end_appointment(uow.session, term, end=uow.now, reason="ย้าย", actor=SYSTEM, now=uow.now)

    def let_act(self, person: str, position: str) -> None:
        with self.engine.unit_of_work(SYSTEM) as uow:
            order = {"kind": ActingKind.ON_BEHALF, "number": "1/2569", "dated": TODAY, "start": uow.now}
            issue_acting_order(uow.session, person, position, **order, actor=SYSTEM, now=uow.now)

    def actor(self, person: str) -> Actor:
        """Return a person in their newest capacity."""
        with self.engine.reading() as read:
            return capacities_of(read.session, person, read.now)[-1].actor

    def ask(self, person: str, command) -> int | None:
        """Submit a command, and return the number of its request if it waits."""
        with self.engine.unit_of_work(self.actor(person)) as uow:
            outcome = changes.submit(uow, command)
            return outcome.request.id if outcome.waits else None

    def add(self, by: str, position: str = PLANNERS, email: str = "new@example.go.th") -> str:
        """Let a head add a person without approval, and return the new id."""
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return changes.submit(uow, newcomer(position, email)).result.person

    def approve(self, person: str, number: int):
        with self.engine.unit_of_work(self.actor(person)) as uow:
            return changes.approve(uow, number).result

    def approvers(self, number: int | None) -> set[str]:
        """Return who has a request as a task."""
        assert number is not None
        with self.engine.reading() as read:
            request = get_change(read.session, number)
            return {
                person
                for person in read.session.scalars(select(Account.person_id)).all()
                for positions in [{capacity.position for capacity in capacities_of(read.session, person, read.now)}]
                if request in changes.requests_to_answer(read.session, person, positions, read.now)
            }

    def waiting(self) -> list[int]:
        with self.engine.reading() as read:
            return [request.id for request in find_changes(read.session, waiting=True)]

    def rows(self, query) -> list:
        with self.engine.reading() as read:
            return [tuple(row) for row in read.session.execute(query)]

    def browser(self, login: str) -> Browser:
        browser = self.visitor()
        browser.sign_in(login)
        return browser


def newcomer(position: str, email: str = "new@example.go.th") -> AddMember:
    return AddMember(position, AppointmentCandidate(name=f"นายใหม่ {email[:3]}", email=email), TODAY)
