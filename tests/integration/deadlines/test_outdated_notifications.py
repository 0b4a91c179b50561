"""A notification that waited through an outage is checked against the task when it is sent."""

import datetime as dt
from contextlib import closing, contextmanager

import pytest
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.web.core.text.notifications import describe_delivery_failure
from saanphaen.web.notifications.delivery.transports import Refused
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.time_requests import extend_by_order, grant_time, request_time
from saanphaen.workflows.deadlines.due_dates import notifications
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, list_notifications, notify
from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.notifications.preference_commands import add_address, save_preferences
from saanphaen.workflows.notifications.preferences import NotificationPreferences
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from tests.support.deadlines.conversation import AGENCY, GOVERNOR, HEAD, NESDC, act, give_task, migrate_to
from tests.support.product import Product

LATE = "2026-03-11T08:30:00+07:00"  # The task is due on Tuesday 10 March.
LATER = dt.date(2026, 3, 20)
ORDER = Order(number="1/2569", dated=dt.date(2026, 3, 2), authority="NESDC", reason="Flood")


class Outbox:
    """An agency's task, and a channel that refuses messages for the time being until `recover` is called."""

    longest = dt.timedelta(seconds=1)

    def __init__(self, product, channel):
        self.product = product
        self.channel = channel
        self.is_down = True
        self.on_connect = lambda: None
        self.sent = []
        self.officer, self.governor = (product.holder(position).actor.id for position in (AGENCY, GOVERNOR))
        with product.engine.unit_of_work() as uow:
            uow.session.execute(update(Person).values(email=None))
            uow.session.add(Person(id="colleague", name="Colleague"))
            uow.session.flush()
            uow.session.add(PositionAppointment(**self._appointment(uow)))
            for person in (self.officer, self.governor):
                uow.session.get_one(Person, person).email = f"{person}@example.go.th"
                preferences = NotificationPreferences(language="en", choices={"*": (channel,)})
                save_preferences(uow.session, person, preferences, now=uow.now)
                if channel is not Channel.EMAIL:
                    add_address(uow.session, person, channel, lookup=person, address=person, secret="", now=uow.now)
        self.task = give_task(product)
        self._courier = Courier(product.engine, {channel: self}, lambda: product.app)

    def _appointment(self, uow):
        held = uow.session.execute(select(PositionAppointment.__table__).filter_by(position=AGENCY)).first()._asdict()
        return {**held, "id": None, "person_id": "colleague"}

    @contextmanager
    def open(self):
        self.on_connect()
        yield self._send

    def _send(self, rendered, _targets):
        if self.is_down:
            raise Refused("receiver_refused", answer="451 4.3.0")
        if rendered.parcel.messages[0].kind != "acted_for":  # The governor's deputy has a standing order.
            self.sent.append(rendered)
        return ()

    def run(self, moment):
        self.product.clock.set(moment)
        for _attempt in range(2):
            self.product.engine.run_due()
            self._courier.deliver(self.channel)
            self.product.clock.advance(minutes=6)

    def recover(self, moment="2026-03-11T14:00:00+07:00"):
        """Send what is left, and return the kinds of message for the officer and for the governor."""
        self.is_down = False
        self.run(moment)
        return [
            sorted(
                message.kind for sent in self.sent if sent.parcel.person == person for message in sent.parcel.messages
            )
            for person in (self.officer, self.governor)
        ]

    def unread(self, *kinds):
        with self.product.engine.reading() as read:
            unread = select(Notification.person_id).filter_by(read_at=None).where(Notification.kind.in_(kinds))
            return set(read.session.scalars(unread)) & {self.officer, self.governor}

    def troubles(self, kind):
        with self.product.engine.reading() as read:
            return set(read.session.scalars(select(Delivery.trouble).filter_by(kind=kind)))


@pytest.fixture
def outbox(request, database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        yield Outbox(product, getattr(request, "param", Channel.EMAIL))


def move(outbox):
    with outbox.product.engine.unit_of_work() as uow:
        uow.tasks.set_due(outbox.task.id, end_of(LATER))


def pause(outbox):
    act(outbox.product, NESDC, Orders(areas_of).pause, outbox.task.id, ORDER)


def cancel(outbox):
    outbox.product.engine.cancel(outbox.task.instance_id, reason="Not needed")


@pytest.mark.both_databases
@pytest.mark.parametrize(("change", "reason"), [(move, "date_moved"), (pause, "date_moved"), (cancel, "over")])
def test_late_notices_and_the_request_are_settled_at_once_and_never_sent(outbox, change, reason):
    outbox.run(LATE)
    act(outbox.product, AGENCY, request_time, outbox.task.id, LATER, Cause.DISASTER)
    outbox.run("2026-03-11T09:00:00+07:00")
    assert outbox.unread("overdue", "overdue_below") == {outbox.officer, outbox.governor}

    change(outbox)

    assert outbox.unread("overdue", "overdue_below", "task_note") == set()
    assert {kind for kinds in outbox.recover() for kind in kinds} <= {"taken_back"}
    assert outbox.troubles("overdue_below") == {reason}


@pytest.mark.parametrize("outbox", EXTERNAL_CHANNELS, indirect=True)
def test_notices_that_an_earlier_release_left_in_the_queue_are_checked_on_every_channel(outbox, monkeypatch):
    outbox.run(LATE)
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(notifications, "before_commit", lambda *_: None)
        act(outbox.product, GOVERNOR, grant_time, outbox.task.id, dt.date(2026, 3, 16))
    assert outbox.unread("overdue") == {outbox.officer}

    assert outbox.recover() == [["task_note"], []]
    assert outbox.unread("overdue", "overdue_below") == set()


def test_a_notice_is_checked_again_after_the_wait_for_the_server(outbox):
    outbox.run(LATE)
    outbox.on_connect = lambda: move(outbox)

    assert outbox.recover() == [[], []]


def move_and_move_back(outbox):
    move(outbox)
    with outbox.product.engine.unit_of_work() as uow:
        uow.tasks.set_due(outbox.task.id, outbox.task.due_at)


def complete_and_withdraw(outbox):
    officer = outbox.product.holder(AGENCY).actor
    with outbox.product.engine.unit_of_work(officer) as uow, uow.reopenings.keeping(outbox.task.id):
        uow.tasks.complete(outbox.task.id, {})
    assert outbox.troubles("overdue_below") == {"over"}
    with outbox.product.engine.unit_of_work(officer) as uow:
        uow.reopenings.reopen(outbox.task.id, reason="Wrong figure")


def complete_and_repeat_by_repair(outbox):
    engine, task = outbox.product.engine, outbox.task
    engine.complete(task.id, {}, outbox.product.holder(AGENCY).actor)
    step = RepairStep(RepairAct.REPEAT, tuple(token.id for token in engine.tokens(task.instance_id)), task.element_id)
    engine.repair(RepairPlan(task.instance_id, (step,), {task.element_id: TimeChoice("keep")}), reason="Wrong figure")


@pytest.mark.both_databases
@pytest.mark.parametrize("change_and_undo", [move_and_move_back, complete_and_withdraw, complete_and_repeat_by_repair])
def test_a_dropped_escalation_is_sent_once_if_it_holds_again(outbox, change_and_undo):
    outbox.run(LATE)

    change_and_undo(outbox)

    assert outbox.unread("overdue", "overdue_below") == {outbox.officer, outbox.governor}
    to_officer, to_governor = outbox.recover()
    assert (to_officer.count("overdue"), to_governor) == (1, ["overdue_below"])


def test_a_date_that_comes_back_tells_the_governor_nothing_new(outbox):
    outbox.recover(LATE)
    outbox.product.clock.set("2026-03-12T09:00:00+07:00")
    move(outbox)
    outbox.product.clock.set("2026-03-13T09:00:00+07:00")
    with outbox.product.engine.unit_of_work() as uow:
        uow.tasks.set_due(outbox.task.id, outbox.task.due_at)

    assert outbox.recover("2026-03-13T10:00:00+07:00")[1] == ["overdue_below"]


def test_a_migration_to_another_position_settles_the_former_owners_bell(outbox):
    outbox.run(LATE)

    migrate_to(outbox.product, outbox.task, HEAD)

    assert outbox.unread("overdue") == set()


def vacate(outbox):
    """End the appointments of the agency's officers, of which their governor is told."""
    with outbox.product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(select(PositionAppointment).filter_by(position=AGENCY)).all():
            end_appointment(uow.session, held.id, end=uow.now, reason="Moved", actor=SYSTEM)
    outbox.run("2026-03-02T11:00:00+07:00")
    assert outbox.unread("nobodys_task") == {outbox.governor}


@pytest.mark.both_databases
def test_a_vacancy_is_reported_only_while_a_task_waits(outbox):
    outbox.run("2026-03-02T10:00:00+07:00")
    vacate(outbox)

    cancel(outbox)
    assert outbox.recover("2026-03-02T13:00:00+07:00")[1] == []
    assert (outbox.troubles("nobodys_task"), outbox.unread("nobodys_task")) == ({"unblocked"}, set())

    give_task(outbox.product)
    assert outbox.recover("2026-03-02T14:00:00+07:00")[1] == ["nobodys_task"]


def test_a_vacancy_names_a_task_that_still_waits(outbox):
    tasks = [outbox.task, give_task(outbox.product)]
    outbox.run("2026-03-02T10:00:00+07:00")
    vacate(outbox)
    with outbox.product.engine.reading() as read:
        named_id = list_notifications(read.session, outbox.governor)[0].facts["waiting_task_id"]
    named, other = sorted(tasks, key=lambda task: task.id != named_id)

    outbox.product.engine.cancel(named.instance_id, reason="Not needed")

    assert outbox.recover("2026-03-02T13:00:00+07:00")[1] == ["nobodys_task"]
    assert outbox.sent[-1].parcel.messages[0].facts["waiting_task_id"] == other.id


@pytest.mark.parametrize("reason", ["unsignable", "shut_out"])
def test_a_notice_that_nobody_can_do_a_task_is_dropped_once_somebody_can(outbox, reason):
    facts = {reason: True, "waiting_task_id": outbox.task.id, "position": AGENCY, "name": "Check", "group": GOVERNOR}
    notice = Notice(person_id=outbox.governor, kind=MessageKind.NOBODYS_TASK, key="blocked", facts=facts, urgent=True)
    with outbox.product.engine.unit_of_work() as uow:
        notify(uow.session, [notice], now=uow.now)

    assert outbox.recover("2026-03-02T13:00:00+07:00")[1] == []
    assert outbox.troubles("nobodys_task") == {"unblocked"}


def test_the_author_of_a_draft_is_not_told_that_an_open_task_has_ended(outbox):
    facts = {"task_id": outbox.task.id, "name": outbox.task.name, "group": AGENCY, "how": "withdrawn"}
    notice = Notice(person_id=outbox.officer, kind=MessageKind.TAKEN_BACK, key="unsent", facts=facts, urgent=True)
    with outbox.product.engine.unit_of_work() as uow:
        notify(uow.session, [notice], now=uow.now)

    assert "taken_back" not in outbox.recover("2026-03-02T13:00:00+07:00")[0]
    assert outbox.troubles("taken_back") == {"changed_hands"}


def test_a_colleagues_claim_ends_the_reminder_but_not_the_escalation(outbox):
    outbox.run(LATE)

    outbox.product.engine.claim(outbox.task.id, "colleague")

    assert outbox.unread("overdue", "overdue_below") == {outbox.governor}
    assert outbox.recover() == [[], ["overdue_below"]]


def test_delayed_notices_state_the_present_delay_once(outbox):
    outbox.run("2026-03-10T10:00:00+07:00")
    outbox.run(LATE)

    assert outbox.recover("2026-03-13T10:00:00+07:00") == [["overdue"], ["overdue_below"]]
    assert all("3 working days late" in sent.subject for sent in outbox.sent)
    assert outbox.troubles("due_today") == {"date_passed"}


def test_a_delayed_new_task_has_its_present_due_date(outbox):
    outbox.run("2026-03-02T09:00:00+07:00")
    assert outbox.troubles("new_task") == {"receiver_refused 451 4.3.0"}
    move(outbox)

    assert outbox.recover("2026-03-02T14:00:00+07:00") == [["new_task"], []]
    assert "20 March" in outbox.sent[0].text


def test_a_grant_that_a_later_one_has_replaced_is_not_sent(outbox):
    act(outbox.product, GOVERNOR, grant_time, outbox.task.id, LATER)
    act(outbox.product, GOVERNOR, grant_time, outbox.task.id, dt.date(2026, 3, 27))

    outbox.recover("2026-03-02T09:00:00+07:00")

    (grant,) = (sent for sent in outbox.sent if "has given time" in sent.text)
    assert "27 March" in grant.text


def test_time_until_a_day_off_ends_on_the_next_working_day_by_every_route(outbox):
    product, task = outbox.product, outbox.task
    with product.engine.unit_of_work(product.holder(AGENCY).actor) as uow:
        asked = request_time(uow, task.id, dt.date(2026, 3, 14), Cause.DISASTER).until
    act(product, GOVERNOR, grant_time, task.id, dt.date(2026, 3, 22))
    granted = day_of(product.engine.task(task.id).due_at)
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        ordered = extend_by_order(uow, task.id, ORDER, dt.date(2026, 4, 13))  # Songkran

    assert (asked, granted, ordered) == (dt.date(2026, 3, 16), dt.date(2026, 3, 23), dt.date(2026, 4, 16))
    assert day_of(product.engine.task(task.id).due_at) == ordered


def test_the_log_does_not_blame_the_address_for_a_temporary_refusal():
    assert describe_delivery_failure("receiver_refused 451 4.3.0").endswith("temporary. (451 4.3.0)")
    assert "this address" in describe_delivery_failure("receiver_refused 550 5.1.1")
