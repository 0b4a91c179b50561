"""Drives a small office through its pages, for `random_office.py`. It judges nothing.

The governor's deputy is also a planner, so she shares tasks with both other people. A case has a report for the
planners and then a decision for the governor. The second version of its process drops the field `note`.
"""

import datetime as dt
import json
from contextlib import contextmanager

from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.notifications.delivery.transports import Refused
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.organization.models import ActingOrder, Person, covers
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order, withdraw_order
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.positions.capacities import capacities_of
from tests.support.engine.bpmn import process
from tests.support.organization.demo_people import ADMIN, DEPUTY, GOVERNOR, PLANNER

PEOPLE = {"governor": GOVERNOR, "deputy": DEPUTY, "planner": PLANNER}
PLANNERS, GOVERNORS = "province_strategy@TH-52", "governor@TH-52"
_OUTCOME = {"type": "radio", "key": "outcome", "label": "ผล", "values": [{"label": "เห็นชอบ", "value": "approve"}]}


def prepare_office(product):
    """Deploy both versions of the process, make the deputy a planner, and give the three people email addresses."""
    diagram = (
        process("office", "รายงาน")
        .start()
        .user_task("report", name="เขียนรายงาน", groups=PLANNERS, form="report", due='="working-days:2"')
        .user_task("decide", name="พิจารณารายงาน", groups=GOVERNORS, form="decide", due='="working-days:2"')
        .end()
    )
    for keys in (("comment", "note"), ("comment",)):
        fields = [{"type": "textarea", "key": key, "label": key} for key in keys]
        forms = {"report": fields, "decide": [*fields, _OUTCOME]}
        files = {f"{key}.form": json.dumps({"id": key, "components": forms[key]}).encode() for key in forms}
        product.engine.deploy({"office.bpmn": diagram.xml(), **files})
    with product.engine.unit_of_work() as uow:
        appoint(uow.session, DEPUTY, PLANNERS, start=uow.now, actor=SYSTEM, now=uow.now)
        for person in uow.session.scalars(select(Person)):
            person.email = f"{person.id}@example.go.th" if person.id in PEOPLE.values() else None
    product.engine.run_due()


class MailServer:
    """A transport that shows each email to `on_sent`, or refuses it for the time being."""

    longest = dt.timedelta(seconds=1)

    def __init__(self, on_sent):
        self.on_sent = on_sent
        self.is_down = False

    @contextmanager
    def open(self):
        yield self._send

    def _send(self, rendered, _targets):
        if self.is_down:
            raise Refused("receiver_refused", answer="451 4.3.0")
        self.on_sent(rendered.parcel)
        return ()


def form_in(response, name):
    """Return the URL and the values of the form that has an enabled input whose name ends with `name`, or None."""
    for form in html.fromstring(response.text or "<p/>").xpath("//main//form"):
        names = form.xpath(".//*[not(self::button or ancestor::fieldset[@disabled])]/@name")
        if any(input_name.endswith(name) for input_name in names):
            return form.get("action") or response.request.path, dict.fromkeys(names) | dict(form.form_values())
    return None


class OfficePages:
    """What the three people, an administrator and the worker can do."""

    def __init__(self, product, mail_server):
        self.product = product
        self.engine = product.engine
        self._browsers = {}
        self._courier = Courier(product.engine, {Channel.EMAIL: mail_server}, lambda: product.app)

    def day(self, later=0):
        return day_of(self.product.clock.now()) + dt.timedelta(days=later)

    def capacities(self, person):
        with self.engine.reading() as read:
            return capacities_of(read.session, person, read.now)

    def has_position_for(self, person, task):
        return any(held.position in task.candidate_groups for held in self.capacities(person))

    def browser(self, person, task=None):
        """Return a browser in the position that fits a task. A new day or new positions need a new sign-in."""
        capacities = self.capacities(person)
        fitting = (held for held in capacities if task and held.position in task.candidate_groups)
        capacity = next(fitting, capacities[0]).capacity
        key = person, capacity, self.day(), *(held.capacity for held in capacities)
        if key not in self._browsers:
            self._browsers[key] = self.product.browser(person, capacity)
        return self._browsers[key]

    def task_page(self, person, task):
        return self.browser(person, task).client.get(f"/tasks/{task.id}")

    def post(self, person, task, path, values=None):
        sent = {name: value for name, value in (values or {}).items() if value is not None}
        response = self.browser(person, task).post(path, sent)
        assert response.status_code < 500, f"A page fails: {path} answers {response.status_code}"
        return response

    def send(self, person, task, page, answers):
        """Fill in the form of a page, and confirm it if it asks. Return whether it was accepted."""
        form = form_in(self.browser(person, task).client.get(page), next(iter(answers)))
        if form is None:
            return False
        action, values = form
        for key, answer in answers.items():
            values |= {name: answer for name in values if f":{name}".endswith(f":{key}")}
        response = self.post(person, task, action, values)
        if question := form_in(response, "sure"):
            response = self.post(person, task, *question)
        return response.status_code == 303

    def date_answers(self, key, later):
        day = self.day(later)
        return {f"{key}:day": day.day, f"{key}:month": day.month, f"{key}:year": day.year + 543}

    def come_back(self, person):
        page = html.fromstring(self.browser(person).get("/away").text)
        (action,) = page.xpath("//form/@action[starts-with(., '/away/')]")
        assert self.post(person, None, action).status_code == 303

    def incidents(self):
        return self.browser(ADMIN).get("/operations").text

    def toggle_standing_order(self):
        with self.engine.unit_of_work() as uow:
            standing = select(ActingOrder.id).filter_by(person_id=DEPUTY, kind=ActingKind.ON_BEHALF)
            if order := uow.session.scalar(standing.where(covers(ActingOrder, uow.now))):
                withdraw_order(uow.session, order, end=uow.now, reason="ยกเลิก", actor=SYSTEM)
            else:
                order = {"kind": ActingKind.ON_BEHALF, "number": "1/2569", "dated": None, "start": uow.now}
                issue_acting_order(uow.session, DEPUTY, GOVERNORS, actor=SYSTEM, now=uow.now, **order)

    def migrate(self, task):
        self.engine.migrate(self.engine.plan_migration("office", task.version, 3 - task.version), task.instance_id)

    def run_worker(self):
        self.engine.run_due()
        self._courier.deliver(Channel.EMAIL)
