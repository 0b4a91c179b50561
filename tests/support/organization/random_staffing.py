"""Random appointments, transfers, absences and approvals, checked against books that share no rule with the product.

The books know who typed each address and who took part in each step. After a step, they read from the register who
could use which position on each coming day, and whose account is open then.
"""

import datetime as dt
from collections import Counter
from contextlib import suppress

from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.web.organization.accounts.commands import ConfirmAddress
from saanphaen.web.organization.staffing.absence_command import RecordAbsence
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.staffing import appointments, people, term_commands
from tests.support.random_actions import draw_actions

PLANNERS, SECRETARY, DEPUTY = "province_strategy@TH-52", "province_committee@TH-52", "deputy_governor@TH-52"
HEAD, GOVERNOR = "province_office_head@TH-52", "governor@TH-52"
PROTECTED = {SECRETARY, DEPUTY, HEAD, GOVERNOR}
ADMINISTRATORS = {"admin", "second"}
HISTORY_LENGTH = 60

_BY = ("head", "head", "governor", "governor", "admin", "far-head", "new0")
_WHO = ("new0", "new0", "new1", "new2", "planner", "secretary", "far", "auditor")
_POSITION = (PLANNERS, PLANNERS, SECRETARY, DEPUTY, "agency", "province_strategy@TH-55")
_DAYS = (0, 0, 1, 3)
_NTH = (0, 0, 1, 2)
ACTIONS = [
    ("add", 3, _BY, _POSITION),
    ("appoint", 5, _BY, _WHO, _POSITION, _DAYS),
    ("transfer", 2, _BY, _WHO, _NTH, _POSITION, _DAYS),
    ("succeed", 3, _BY, _WHO, _NTH, (*_WHO, "", ""), _DAYS),
    ("order", 2, _BY, _WHO, (HEAD, SECRETARY, GOVERNOR)),
    ("go_away", 4, ("secretary", "head", "governor"), ("new0", "new1", "planner", "planner"), _DAYS),
    ("end", 1, _BY, _WHO, _NTH),
    ("undo_end", 2, _BY, _WHO, _NTH),
    ("undo_appointment", 1, _BY, _WHO, _NTH),
    ("set_last_day", 2, _BY, _WHO, _NTH, (1, 9, None)),
    ("postpone", 1, _BY, _WHO, _NTH),
    ("leave", 3, _BY, _WHO, (-1, 0, 2)),
    ("leave_at_once", 1, _BY, _WHO),
    ("undo_departure", 2, _BY, _WHO),
    ("readdress", 1, _BY, _WHO),
    ("check_address", 1, ("admin", "governor"), _WHO),
    ("approve", 9, ("second", "second", "governor", "planner", "new0", "head"), _NTH),
    ("wait", 2, (1, 2)),
]


def history(seed):
    return draw_actions(ACTIONS, seed, HISTORY_LENGTH)


class RandomStaffing:
    """Plays actions in a `Province`. `done` counts those that took effect."""

    def __init__(self, province):
        self.province = province
        self.ids = {}
        for person, position in {
            "second": "system_admin@TH",
            "secretary": SECRETARY,
            "far-head": "province_office_head@TH-55",
            "far": "province_strategy@TH-55",
            "auditor": "auditor@TH",
        }.items():
            province.user(person, position)
        province.clock.advance(days=3)
        self.unchecked = set()
        self.dismissed = set()  # the departures in which an administrator took part
        self.requests = {}  # the requester and the kind of each waiting request
        self.done = Counter()
        self.addresses = 0

    def play(self, actions):
        self.add("head", PLANNERS)
        for action in actions:
            self.province.clock.advance(minutes=1)
            with suppress(NotAuthorized, DomainError, _Impossible):
                getattr(self, action.name)(*action.arguments)

    def add(self, by, position):
        position = self._position(position)
        waits = self._submit(by, appointments.AddMember(position, self._candidate(""), self._day(0)))
        is_ordinary = by in {"head", "governor"} and position == PLANNERS
        assert not (waits and is_ordinary), "An ordinary appointment waits"

    def appoint(self, by, who, position, days):
        self._submit(by, appointments.AppointPerson(self._position(position), self._id(who), self._day(days)))

    def transfer(self, by, who, nth, position, days):
        term = self._term(who, nth).id
        self._submit(by, term_commands.TransferPerson(term, self._position(position), self._day(days), "x"))

    def succeed(self, by, who, nth, successor, days):
        term = self._term(who, nth)
        candidate = self._candidate(successor)
        self._submit(by, appointments.NameSuccessor(term.position, candidate, self._day(days), "x", after=term.id))

    def order(self, by, who, position):
        days = self._day(0), self._day(0), self._day(4)
        self._submit(by, appointments.IssueActingOrder(position, self._id(who), ActingKind.ON_BEHALF, "1", *days))

    def go_away(self, who, substitute, days):
        self._submit(who, RecordAbsence(who, self._id(substitute), self._day(days), self._day(days + 5), "x", "1"))

    def end(self, by, who, nth):
        self._submit(by, term_commands.EndTerm(self._term(who, nth).id, "x"))

    def undo_end(self, by, who, nth):
        self._submit(by, term_commands.UndoEnd(self._term(who, nth).id))

    def undo_appointment(self, by, who, nth):
        self._submit(by, term_commands.UndoAppointment(self._term(who, nth).id, "x"))

    def set_last_day(self, by, who, nth, days):
        term = self._term(who, nth)
        end = None if days is None else self._day(days)
        self._submit(by, term_commands.CorrectTerm(term.id, day_of(term.valid_from), end, "", "x"))

    def postpone(self, by, who, nth):
        self._submit(by, term_commands.CorrectTerm(self._term(who, nth).id, self._day(5), None, "", "x"))

    def leave(self, by, who, days):
        self._submit(by, people.RecordDeparture(self._id(who), self._day(days), "x"))

    def leave_at_once(self, by, who):
        self._submit(by, people.EndLastDay(self._id(who)))

    def undo_departure(self, by, who):
        self._submit(by, people.UndoDeparture(self._id(who)))

    def readdress(self, by, who):
        ((name,),) = self.province.rows(select(Person.name).filter_by(id=self._id(who)))
        self._submit(by, people.CorrectPerson(self._id(who), name, self._address()))

    def check_address(self, by, who):
        self._submit(by, ConfirmAddress(self._id(who), _Register(self).emails[self._id(who)]))

    def approve(self, by, nth):
        waiting = [number for number in self.province.waiting() if number in self.requests]
        if not waiting:
            raise _Impossible
        number = waiting[nth % len(waiting)]
        requester, command = self.requests[number]
        before = _Register(self)
        try:
            with self.province.engine.unit_of_work(self._actor(by)) as uow:
                changes.approve(uow, number)
        except DomainError:
            with self.province.engine.unit_of_work() as uow:
                changes.expire(uow.session, get_change(uow.session, number), uow.now)
            raise
        self.done["approved"] += 1
        self._check(before, command, requester, self._id(by))

    def wait(self, days):
        self.province.clock.advance(days=days)
        before = _Register(self)
        self.province.engine.run_due()
        self._check(before, None, "")
        notices = self.province.rows(select(Notification.person_id, Notification.key))
        for number in self.province.waiting()[:3]:
            for person in self.province.approvers(number) & ADMINISTRATORS:
                assert (person, f"act:{number}:waiting") in notices, f"An administrator was not notified: {number}"

    def _submit(self, by, command):
        """Submit a command, check its effect, and return whether it waits."""
        before = _Register(self)
        with self.province.engine.unit_of_work(self._actor(by)) as uow:
            outcome = changes.submit(uow, command)
            number = outcome.request.id if outcome.waits else None
        if number is None:
            self._check(before, command, self._id(by))
        else:
            self.requests[number] = self._id(by), command
            assert _Register(self).state == before.state, "A waiting request changed the register"
        return number is not None

    def _check(self, before, command, requester, approver=""):
        after = _Register(self)
        self.done[type(command).__name__] += 1
        had_powers = {power for power in before.powers if power[0] in self.unchecked}
        for person, address in after.emails.items():
            if person not in before.emails:
                self.ids[f"new{len(self.ids)}"] = self.province.sign_up(person)
            if address != before.emails.get(person) and person != requester:
                (self.unchecked.discard if requester in ADMINISTRATORS else self.unchecked.add)(person)
        if isinstance(command, ConfirmAddress):
            assert requester in ADMINISTRATORS, "Somebody other than an administrator checked an address"
            self.unchecked.discard(command.person)
        lifted = {
            person for person in before.departures if after.departures.get(person, _NEVER) > before.departures[person]
        }
        if ADMINISTRATORS.isdisjoint({requester, approver}):
            signers = {power[:2] for power in after.powers - had_powers if power[0] in self.unchecked}
            assert not signers, f"An unchecked address gained a protected position: {signers}"
            shut = {person for person in lifted if before.departures[person] <= before.now or person in self.dismissed}
            assert not shut, f"A shut account opened: {shut}"
            outsiders = {
                person
                for person, position, _moment in after.held ^ before.held
                if any(other == person and _unit(held) != _unit(position) for other, held, _day in before.held)
            }
            assert not outsiders - {requester}, f"The positions of somebody from another unit changed: {outsiders}"
        elif isinstance(command, people.RecordDeparture):
            self.dismissed.add(command.person)
        self.dismissed -= lifted
        stranded = {
            person for person, _position, moment in after.held if after.departures.get(person, _NEVER) <= moment
        }
        assert not stranded, f"Somebody holds a position after their account is shut: {stranded}"

    def _id(self, who):
        if who.startswith("new") and who not in self.ids:
            raise _Impossible
        return self.ids.get(who, who)

    def _actor(self, who):
        """Return somebody in the capacity of a head if they have one."""
        with self.province.engine.reading() as read:
            capacities = capacities_of(read.session, self._id(who), read.now)
        if not capacities:
            raise _Impossible
        return max(capacities, key=lambda capacity: capacity.position in {HEAD, GOVERNOR}).actor

    def _term(self, who, nth):
        with self.province.engine.reading() as read:
            columns = PositionAppointment.id, PositionAppointment.position, PositionAppointment.valid_from
            query = select(*columns).filter_by(person_id=self._id(who)).order_by(PositionAppointment.id.desc())
            terms = read.session.execute(query).all()
        return terms[nth % len(terms)]

    def _candidate(self, who):
        if who:
            return appointments.AppointmentCandidate(self._id(who))
        address = self._address()
        return appointments.AppointmentCandidate(name=f"นายใหม่ สมมติ{self.addresses}", email=address)

    def _address(self):
        self.addresses += 1
        return f"mailbox{self.addresses}@example.go.th"

    def _position(self, position):
        return self.province.agency if position == "agency" else position

    def _day(self, days):
        return day_of(self.province.clock.now()) + dt.timedelta(days=days)


_NEVER = dt.datetime.max.replace(tzinfo=dt.UTC)


class _Impossible(Exception):
    """The action names somebody or something that does not exist."""


class _Register:
    """Who has which position now and on each of the next days, and when each account is shut."""

    def __init__(self, simulation):
        rows = simulation.province.rows
        self.now = simulation.province.clock.now()
        moments = [self.now + dt.timedelta(days=days) for days in range(12)]
        self.held, acting = (
            {
                (person, position, moment)
                for person, position, start, end in rows(
                    select(table.person_id, table.position, table.valid_from, table.valid_to)
                )
                for moment in moments
                if start <= moment < (end or _NEVER)
            }
            for table in (PositionAppointment, ActingOrder)
        )
        self.powers = {power for power in self.held | acting if power[1] in PROTECTED}
        self.emails = dict(rows(select(Person.id, Person.email)))
        self.departures = dict(rows(select(Person.id, Person.left_at).where(Person.left_at.is_not(None))))
        self.state = self.held, acting, self.emails, self.departures


def _unit(position):
    """Return "TH-52" for "agency@TH-52-A1", and "TH" for "auditor@TH"."""
    return position.partition("@")[2][:5]
