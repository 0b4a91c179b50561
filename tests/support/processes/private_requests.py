"""A planner's request, which the head of the office decides and an agency then countersigns in a called process."""

import io
import json

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, TaskFilter
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.security.permissions import PDF

PLANNERS = "province_strategy@TH-52"
COLLEAGUE = "colleague"
AGENCY = "demo-th52-agency"
_COMMENT = {"type": "textarea", "key": "comment", "label": "Remarks"}
_OUTCOMES = [{"value": "approve", "label": "Approve"}, {"value": "return", "label": "Return"}]
_FORMS = {
    "ask": [_COMMENT, {"type": "filepicker", "key": "proof", "label": "Proof"}],
    "decide": [_COMMENT, {"type": "radio", "key": "outcome", "label": "Result", "values": _OUTCOMES}],
}
FORM_FILES = {
    f"{form}.form": json.dumps({"id": form, "components": fields}).encode() for form, fields in _FORMS.items()
}


def request_files(key, *, of_position=False, returns_to="ask"):
    """Return the process. With `returns_to="correct"`, a returned request is corrected in a step of its own."""
    planners = '="province_strategy@" + unit'
    diagram = process(key).start().user_task("ask", groups=planners, form="ask", due='="working-days:1"')
    diagram.user_task("decide", groups='="province_office_head@" + unit', form="decide", due='="working-days:1"')
    diagram.exclusive("result").flow_if('=outcome = "return"')
    if returns_to == "correct":
        diagram.user_task("correct", groups=planners, form="ask").to("decide")
    else:
        diagram.to("ask")
    diagram.at("result").otherwise().call("countersign", "countersign")
    diagram.service_task("tell", NOTIFY, headers={"text": "Done"}, inputs={"recipients": planners}).end()
    ((name, xml),) = diagram.file().items()
    if of_position:
        declaration = b' xmlns:own="https://saanphaen.org/schema/1.0" own:belongsTo="position" isExecutable='
        xml = xml.replace(b" isExecutable=", declaration)
    return {name: xml, **FORM_FILES}


def prepare_office(product):
    """Deploy the personal process "leave" and the position's process "purchase", and give the planner a colleague."""
    called = process("countersign").start()
    called.user_task("sign", groups="agency@TH-52-AGRI", form="decide", due='="working-days:1"').end()
    for files in (called.file() | FORM_FILES, request_files("leave"), request_files("purchase", of_position=True)):
        deploy_unchecked(product.engine, files)
    employ(product, COLLEAGUE, PLANNERS)


def employ(product, person, position):
    with product.engine.unit_of_work() as uow:
        register_person(uow.session, f"Officer {person}", person_id=person)
        appoint(uow.session, person, position, start=uow.now, actor=SYSTEM, now=uow.now)
        create_account(uow.session, person_id=person, login=person, password_hash=None, now=uow.now)


def notified_facts(product, person):
    """Return the facts of all of a person's notifications as one text. Every channel words its message from them."""
    product.engine.work()
    with product.engine.reading() as read:
        return " ".join(read.session.scalars(select(Notification.facts).filter_by(person_id=person)))


class PlannersRequest:
    """A request that holds a word in its subject, answers and file. Its first task is unclaimed."""

    def __init__(self, product, word, key="leave", requester=PLANNER):
        self.product = product
        self.word = word
        self.requester = requester
        with product.engine.unit_of_work(Actor(requester, PLANNERS)) as uow:
            self.id = start_case(uow, NewCase(key, f"Request {word}", "TH-52")).id
        self.first_task = self.task

    @property
    def task(self):
        with self.product.engine.reading() as read:
            (task,) = read.tasks.find(TaskFilter(root_id=self.id))
        return task

    def send(self):
        """Fill in and send the requester's task on its page."""
        form = OpenForm(self.product.browser(self.requester), f"/tasks/{self.task.id}", "v:comment")
        file = (io.BytesIO(PDF + self.word.encode()), f"{self.word}.pdf")
        assert form.send({"v:comment": f"Because of {self.word}", "v:proof:file": file}).status_code == 303
        return self

    def complete(self, outcome="approve"):
        """Complete the open task as the holder of its position."""
        task = self.task
        actor = self.product.holder(task.candidate_groups[0]).actor
        remark = f"About {self.word}"
        self.product.engine.complete(
            task.id, {"outcome": outcome, "comment": remark}, actor, outcome=outcome, comment=remark
        )
        self.product.engine.work()
        return self
