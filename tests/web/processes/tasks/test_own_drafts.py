"""A draft belongs to one person and one task, and nobody else's action replaces its text."""

import io
import json
import re
from contextlib import closing
from dataclasses import replace
from uuid import uuid4

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, RepairAct, RepairPlan, RepairStep
from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.web.organization.accounts import service
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment, register_person
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.process.completion import Submission, complete_task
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
        assert self.browser.post(f"/withdraw/task/{task.id}", {"reason": reason}).status_code == 303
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

    assert ben.types(task, late, comment="By Ben").status_code == 409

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
@pytest.mark.parametrize("change", [{"readonly": True}, {"saanphaen": {"shown": True}}], ids=["readonly", "shown"])
def test_the_answer_to_a_field_that_becomes_read_only_stays_readable(product, ann, change, ending):
    trip = TripRequest(product, SUPPLIER)
    task = trip.task
    ann.types(task, supplier="Acme")
    migrate(trip, SUPPLIER | change | {"defaultValue": "State store"})

    ann.types(task, comment="Later")

    assert ann.kept(task) == ["Acme"]
    if ending == "withdrawn":
        window = ann.form(task)
        product.engine.undo_migration(trip.id)
        ann.types(task, window, comment="Still later")
        assert (answers(ann.form(task)), ann.kept(task)) == (("Still later", "Acme"), [])
    else:
        assert ann.form(task).send().status_code == 303
        assert (ann.kept(task), trip.variables.get("supplier")) == (["Acme"], None)


@pytest.mark.parametrize("ending", ["withdrawn", "completed"])
def test_the_answer_to_a_removed_field_stays_readable(product, ann, ending):
    trip = TripRequest(product, SUPPLIER)
    task, engine = trip.task, product.engine
    ann.types(task, supplier="Acme")
    migrate(trip)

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
    task = trip.task
    window = ann.form(task)
    migrate(trip, SUPPLIER | {"key": "seller", "saanphaen": {"identity": "supplier"}})

    ann.browser.post(f"/tasks/{task.id}/{route}", window.filled({"v:supplier": "Acme", "v:place": "Ngao"}))

    assert ann.kept(task) == ["Ngao"]
    assert (ann.form(task)["v:seller"] if route == "draft" else trip.variables["seller"]) == "Acme"


def choice(kind, *values):
    options = [{"value": value.lower(), "label": value} for value in values]
    return {"type": kind, "key": "vehicle", "label": "Vehicle", "values": options}


def migrate(trip, *fields, files=None):
    engine = trip.product.engine
    engine.deploy(files or trip_files(trip.key, fields))
    plan = engine.plan_migration(trip.key, 1, 2)
    assert engine.migrate(replace(plan, elements={**plan.elements, "ask": "apply"}) if files else plan, trip.id).moves


@pytest.mark.parametrize("kind", ["radio", "checklist"])
@pytest.mark.parametrize("ending", ["withdrawn", "chosen again", "completed"])
def test_the_choice_of_a_removed_option_stays_readable(product, ann, kind, ending):
    trip = TripRequest(product, choice(kind, "Bus", "Van", "Car"))
    task = trip.task
    ann.types(task, vehicle="van")
    migrate(trip, choice(kind, "Bus", "Car"))

    ann.types(task, comment="Later")

    assert ann.kept(task) == ["Van"]
    if ending == "withdrawn":
        product.engine.undo_migration(trip.id)
        assert (ann.form(task)["v:vehicle"], ann.kept(task)) == ("van", [])
        return
    if ending == "chosen again":
        ann.types(task, vehicle="bus")
        assert (ann.form(task)["v:vehicle"], ann.kept(task)) == ("bus", ["Van"])
    assert ann.form(task).send({"v:vehicle": "bus"}).status_code == 303
    assert ann.kept(task) == ["Van"]


@pytest.mark.parametrize("left", [[], [SUPPLIER | {"readonly": True}]], ids=["removed", "read-only"])
def test_the_answers_of_a_removed_column_outlast_the_completion(product, ann, left):
    def offers(*columns):
        return {"type": "dynamiclist", "key": "offers", "path": "offers", "label": "Offers", "components": columns}

    place = {"type": "textfield", "key": "place", "label": "Place"}
    trip = TripRequest(product, offers(place, SUPPLIER))
    task = trip.task
    cells = {"v:offers:n0:place": "Ngao", "v:offers:n1:place": "Thoen", "v:offers:n1:supplier": "Acme"}
    ann.browser.post(f"/tasks/{task.id}/draft", {"v:offers:row": ["n0", "n1"], **cells})
    migrate(trip, offers(place, *left))

    assert ann.form(task).send().status_code == 303

    assert ann.kept(task) == ["Acme"]


@pytest.mark.parametrize("route", ["draft", "complete"])
def test_the_answer_in_a_row_that_a_list_loses_stays_readable(product, ann, route):
    name = {"type": "textfield", "key": "name", "label": "Place", "saanphaen": {"shown": True}}
    stops = {"type": "dynamiclist", "key": "stops", "path": "stops", "label": "Stops", "components": [name, SUPPLIER]}
    trip = TripRequest(product, stops | {"saanphaen": {"source": "=places", "fixedRows": True}})
    task = trip.task

    def set_places(*names):
        step = RepairStep(RepairAct.SET, variables={"places": [{"name": name} for name in names]})
        with product.engine.unit_of_work(SYSTEM) as uow:
            uow.repairs.carry_out(RepairPlan(trip.id, (step,)), reason="The route has changed")

    set_places("Ngao", "Thoen")
    ann.types(task, **{"stops:s0:supplier": "Acme", "stops:s1:supplier": "Bolt"})
    set_places("Ngao")
    assert ann.kept(task) == ["Bolt"]

    ann.browser.post(f"/tasks/{task.id}/{route}", ann.form(task).filled({"v:comment": "Later"}))

    assert (product.engine.task(task.id).ended_at is None, ann.kept(task)) == (route == "draft", ["Bolt"])
    assert "Thoen" in html.fromstring(ann.page(task)).xpath("string(//*[@data-kept]//dt)")


def test_an_answer_stays_readable_if_a_migration_moves_the_task_to_another_step(product, ann):
    trip = TripRequest(product, SUPPLIER)
    task = trip.task
    ann.types(task, supplier="Acme")
    files = trip_files(trip.key, ())

    migrate(
        trip, files={name.replace("ask", "apply"): text.replace(b'"ask"', b'"apply"') for name, text in files.items()}
    )

    assert ann.kept(task) == ["Acme"]


@pytest.mark.parametrize("route", ["draft", "complete"])
@pytest.mark.parametrize("obstacle", ["claimed", "completed", "invalid"])
def test_a_refused_page_from_before_a_migration_loses_no_answer(product, ann, ben, route, obstacle):
    fare = {"type": "number", "key": "fare", "label": "Fare"}
    trip = TripRequest(product, SUPPLIER, fare)
    task = trip.task
    window = ann.form(task)
    migrate(trip, fare)
    if obstacle == "claimed":
        ben.types(task, comment="By Ben")
    elif obstacle == "completed":
        ben.form(task).send({"v:comment": "By Ben"})

    typed = {"v:supplier": "Acme", "v:fare": "dear" if obstacle == "invalid" else ""}
    ann.browser.post(f"/tasks/{task.id}/{route}", window.filled(typed))

    assert ann.kept(task) == ["Acme"]


def test_each_page_keeps_its_own_late_text(product, ann, ben):
    task = TripRequest(product).task
    first, second = ben.form(task), ben.form(task)
    ann.types(task, comment="By Ann")

    ben.types(task, first, comment="Mistyped")
    ben.types(task, first, comment="First")
    ben.types(task, second, comment="Second")

    assert sorted(ben.kept(task)) == ["First", "Second"]


def test_late_text_beyond_the_limit_is_refused_and_replaces_nothing(product, ann, ben, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.processes.tasks.drafts.MAX_INPUTS_SET_ASIDE", 1)
    task = TripRequest(product).task
    first, second = ben.form(task), ben.form(task)
    ann.types(task, comment="By Ann")
    ben.types(task, first, comment="Mistyped")

    refused = second.send({"v:comment": "Second"})
    ben.types(task, first, comment="First")

    assert (refused.status_code, "Second" in refused.text) == (409, True)
    assert ben.kept(task) == ["First"]


@pytest.mark.parametrize("route", ["draft", "complete"])
def test_text_that_conflicts_with_a_colleagues_is_kept_before_the_choice(product, ann, ben, route):
    task = TripRequest(product).task
    window = ben.form(task)
    ann.hands_back(task, comment="By Ann")

    asked = ben.browser.post(f"/tasks/{task.id}/{route}", window.filled({"v:comment": "By Ben"}))

    assert "data-draft-choice" in asked.text
    assert (ben.form(task)["v:comment"], ben.kept(task)) == ("By Ann", ["By Ben"])
    window.send({"v:comment": "By Ben", "draft_keep": "mine"})
    ben.types(task, comment="By Ben, in full")
    assert ben.kept(task) == []


def test_every_author_of_a_draft_hears_of_a_completion_without_the_page(product, ann, ben):
    task = TripRequest(product).task
    ann.hands_back(task, comment="By Ann")
    ben.hands_back(task, comment="By Ben")

    with product.engine.unit_of_work(Colleague(product).actor) as uow:
        complete_task(uow, task, Submission())
        told = uow.session.scalars(select(Notification.person_id).filter_by(kind=MessageKind.TAKEN_BACK)).all()

    assert sorted(told) == sorted([ann.id, ben.id])
    assert (ann.kept(task), ben.kept(task)) == (["By Ann"], ["By Ben"])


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
