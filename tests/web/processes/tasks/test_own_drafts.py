"""A draft belongs to one person and one task, and nobody else's action replaces its text."""

import io
import json
import re
from contextlib import closing
from uuid import uuid4

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.organization.accounts import service
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment, register_person
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.processes.tasks.draft_sharing import drafts_for
from saanphaen.workflows.processes.tasks.drafts import task_drafts
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.trip_requests import PLANNER, QUOTATION, TripRequest, trip_files
from tests.support.product import Product
from tests.support.security.permissions import PDF

SECRETARY = "province_committee@TH-52"
SUPPLIER = {"type": "textfield", "key": "supplier", "label": "Supplier"}


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path / "files")) as product:
        yield product


class Colleague:
    """A newly appointed person at their browser."""

    def __init__(self, product, position=PLANNER):
        self.product = product
        self.name = f"Person {uuid4().hex[:6]}"
        with product.engine.unit_of_work(SYSTEM) as uow:
            self.id = register_person(uow.session, self.name).id
            self.term = appoint(uow.session, self.id, position, start=uow.now, actor=SYSTEM, now=uow.now).id
            service.create_account(uow.session, person_id=self.id, login=self.id, password_hash=None, now=uow.now)
        self.actor = Actor(self.id, capacity=position, groups=frozenset({position}))
        self.browser = product.browser(self.id, position)

    def form(self, task):
        return OpenForm(self.browser, f"/tasks/{task.id}", "v:comment")

    def types(self, task, form=None, **answers):
        changes = {f"v:{key}": text for key, text in answers.items()}
        return self.browser.post(f"/tasks/{task.id}/draft", (form or self.form(task)).filled(changes))

    def hands_back(self, task, **answers):
        self.types(task, **answers)
        assert self.browser.post(f"/tasks/{task.id}/release").status_code == 303

    def page(self, task):
        return self.browser.get(f"/tasks/{task.id}").text

    def kept(self, task):
        return html.fromstring(self.page(task)).xpath("//*[@data-kept]//dd/text()")

    def takes_back(self, task, reason="Wrong year"):
        assert self.browser.post(f"/take-back/task/{task.id}", {"reason": reason}).status_code == 303
        self.product.engine.run_due()

    def leaves(self, *, for_position=None):
        self.product.clock.advance(minutes=1)
        with self.product.engine.unit_of_work(SYSTEM) as uow:
            end_appointment(uow.session, self.term, end=uow.now, reason="Moved", actor=SYSTEM, now=uow.now)
            if for_position:
                appoint(uow.session, self.id, for_position, start=uow.now, actor=SYSTEM, now=uow.now)
        self.product.clock.advance(minutes=1)
        self.product.engine.run_due()
        if for_position:
            self.browser = self.product.browser(self.id, for_position)


@pytest.fixture
def ann(product):
    return Colleague(product)


@pytest.fixture
def ben(product):
    return Colleague(product)


def answers(form):
    return form["v:comment"], form["v:supplier"]


def test_colleagues_fill_in_one_form_and_each_keeps_what_they_wrote(product, ann, ben):
    task = TripRequest(product, SUPPLIER).task
    ann.hands_back(task, comment="First")
    ben.hands_back(task, supplier="Acme")
    assert answers(ann.form(task)) == ("First", "Acme")
    assert "data-others-draft" not in ann.page(task)

    ann.hands_back(task, comment="Second")
    assert answers(ben.form(task)) == ("Second", "Acme")

    ben.types(task, comment="By Ben")
    assert ann.kept(task) == ["Second", "Acme"]
    ben.hands_back(task)
    assert answers(ann.form(task)) == ("Second", "Acme")
    assert "By Ben" in ann.page(task)

    ann.form(task).send({"draft_keep": "take"})
    assert ann.form(task)["v:comment"] == "By Ben"
    assert ann.kept(task) == ["Second"]


def test_a_window_that_merges_a_colleagues_correction_keeps_the_earlier_text(product, ann, ben):
    task = TripRequest(product, SUPPLIER).task
    ann.hands_back(task, comment="By Ann")
    window = ann.form(task)
    ben.hands_back(task, comment="By Ben")

    assert "data-draft-joined" in ann.types(task, window, supplier="Acme").text

    assert answers(ann.form(task)) == ("By Ben", "Acme")
    assert ann.kept(task) == ["By Ann"]


def test_a_colleagues_decision_is_only_offered(product, ann, ben):
    task = TripRequest(product, {"type": "radio", "key": "outcome", "label": "Result", "values": ["approve"]}).task
    ann.hands_back(task, comment="Ask first")
    assert ben.form(task)["v:comment"] == ""
    assert "Ask first" in ben.page(task)

    ben.hands_back(task, comment="Too dear")

    assert ann.form(task)["v:comment"] == "Ask first"
    assert "Too dear" in ann.page(task)


@pytest.mark.both_databases
@pytest.mark.parametrize("by_author", [True, False])
def test_late_text_outlasts_a_take_back_and_the_next_completion(product, ann, ben, by_author):
    task = TripRequest(product).task
    late = ben.form(task)
    ann.form(task).send({"v:comment": "By Ann"})
    assert late.send({"v:comment": "By Ben"}).status_code == 409
    holder = ann if by_author else ben

    holder.takes_back(task)

    assert holder.form(task)["v:comment"] == "By Ann"
    assert ben.kept(task) == ["By Ben"]
    assert holder.form(task).send({"v:comment": "Final"}).status_code == 303
    assert (ann.kept(task), ben.kept(task)) == ([] if by_author else ["By Ann"], ["By Ben"])


def test_what_is_typed_while_a_colleague_holds_the_task_is_kept_out_of_their_form(product, ann, ben):
    task = TripRequest(product).task
    late = ben.form(task)
    assert "holder-changed" in json.loads(ann.types(task, comment="By Ann").headers["HX-Trigger"])

    assert ben.types(task, late, comment="By Ben").status_code == 403

    assert ben.kept(task) == ["By Ben"]
    assert "By Ben" not in ann.page(task)


def test_somebody_who_has_moved_reads_only_their_own_text(product, ann, ben):
    task = TripRequest(product, SUPPLIER).task
    ann.hands_back(task, comment="By Ann")
    ben.types(task, supplier="Acme")

    ann.leaves(for_position="province_strategy@TH-50")

    assert ann.kept(task) == ["By Ann"]
    assert "Acme" not in ann.page(task)
    assert Colleague(product, "province_strategy@TH-50").browser.get(f"/tasks/{task.id}").status_code == 404


@pytest.mark.parametrize("ending", ["withdrawn", "completed"])
def test_the_answer_to_a_removed_field_stays_readable(product, ann, ending):
    trip = TripRequest(product, SUPPLIER)
    task, engine = trip.task, product.engine
    ann.types(task, supplier="Acme")
    engine.deploy(trip_files(trip.key, ()))
    assert engine.migrate(engine.plan_migration(trip.key, 1, 2), trip.id).moves

    ann.types(task, comment="Later")

    assert ann.kept(task) == ["Acme"]
    if ending == "withdrawn":
        engine.undo_migration(trip.id)
        assert (answers(ann.form(task)), ann.kept(task)) == (("Later", "Acme"), [])
    else:
        assert ann.form(task).send().status_code == 303
        assert ann.kept(task) == ["Acme"]


@pytest.mark.parametrize("route", ["draft", "complete"])
def test_a_page_from_before_a_migration_loses_no_answer(product, ann, route):
    trip = TripRequest(product, SUPPLIER, {"type": "textfield", "key": "place", "label": "Place"})
    task, engine = trip.task, product.engine
    window = ann.form(task)
    engine.deploy(trip_files(trip.key, [SUPPLIER | {"key": "seller", "saanphaen": {"identity": "supplier"}}]))
    assert engine.migrate(engine.plan_migration(trip.key, 1, 2), trip.id).moves

    ann.browser.post(f"/tasks/{task.id}/{route}", window.filled({"v:supplier": "Acme", "v:place": "Ngao"}))

    assert ann.kept(task) == ["Ngao"]
    assert (ann.form(task)["v:seller"] if route == "draft" else trip.variables["seller"]) == "Acme"


def erase(product, person):
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        return anonymise(uow, find_subject(uow.session, person.id), reason="Asked for").reference


@pytest.mark.both_databases
def test_anonymising_a_predecessor_keeps_only_the_draft_that_is_handed_over(product, ann, ben):
    handed, ended = TripRequest(product, QUOTATION), TripRequest(product)
    task, ended_task = handed.task, ended.task
    upload = {"v:quotation:file": (io.BytesIO(PDF), "offer.pdf"), "attach_file": "1"}
    ann.form(task).send(upload | {"v:comment": f"Ask {ann.name}"})
    ann.hands_back(task)
    ann.hands_back(ended_task, comment="Never sent")
    product.engine.cancel(ended.id, reason="Not needed")
    ann.leaves()

    reference = erase(product, ann)

    assert ben.form(task)["v:comment"] == f"Ask {reference}"
    (link,) = re.findall(r'href="(/task-files/[^"]+)"', ben.page(task))
    with ben.browser.get(link) as download:
        assert download.data == PDF
    with product.engine.reading() as read:
        assert task_drafts(read.session, ended_task.id) == ()


def test_no_successor_inherits_a_draft_of_a_personal_request(product, ann, ben):
    diagram = process(f"leave_{uuid4().hex[:8]}").start().user_task("ask", groups=PLANNER, form="ask")
    files = diagram.user_task("check", groups=SECRETARY, form="ask").end().file()
    product.engine.deploy(files | {"ask.form": trip_files("unused", ())["ask.form"]})
    with product.engine.unit_of_work(ann.actor) as uow:
        case = uow.instances.start(next(iter(files)).removesuffix(".bpmn"), {"unit": "TH-52"}, "Leave · Lampang")
    (asking,) = product.engine.tasks(instance_id=case.id)
    ann.types(asking, comment="Influenza")
    with product.engine.reading() as read:
        assert drafts_for(read, asking, ben.id).in_form is None
    ann.form(asking).send()
    (checking,) = product.engine.tasks(instance_id=case.id)
    clerk, colleague = Colleague(product, SECRETARY), Colleague(product, SECRETARY)
    clerk.hands_back(checking, comment="No certificate")
    assert colleague.form(checking)["v:comment"] == "No certificate"

    clerk.leaves()

    assert "No certificate" not in colleague.page(checking)
