"""The rule by which a form that arrives twice counts once, shown on a form that starts a case."""

import io
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from flask import abort, flash, redirect, render_template_string, request
from sqlalchemy import select

from saanphaen.engine import InstanceState
from saanphaen.web.core.composition import transact
from saanphaen.web.core.http.models import ReceivedForm
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.repeated_forms import hooks
from saanphaen.web.core.repeated_forms.records import mark_as_withdrawal
from tests.support.pages.edit_forms import OpenForm
from tests.support.web import PLANNERS, Browser

PAGE = '{% from "macros/form.html" import record_form with context %}{{ record_form(form) }}'
ALREADY_RECEIVED = "ระบบได้รับแบบฟอร์มนี้ไว้แล้ว"
ROAD = {"subject": "ซ่อมถนน"}


class CaseForm(Form):
    subject = Text("Subject", limit=100)


@pytest.fixture
def meeting():
    """A list that a test can give a barrier, at which requests wait between their check and their transaction."""
    return []


@pytest.fixture
def planner(office, meeting):
    @office.app.route("/case", methods=["GET", "POST"])
    @signed_in
    @takes_files
    def case():
        form = CaseForm()
        if request.form.get("subject", "").startswith(("ล่าช้า", "Overdue")):
            flash("Too late", "due")
            return redirect("/tasks", 303)
        for barrier in meeting:
            barrier.wait(timeout=30)
        if saved := form.submit(lambda uow: uow.instances.start("plan", {"who": PLANNERS, "due": None}, form.subject)):
            if "fails" in request.headers:
                abort(503)
            flash("Started", "done")
            return redirect(f"/tasks?case={saved.result.id}", 303)
        return render_template_string(PAGE, form=form), form.status

    @office.app.post("/case/<case_id>/<act>")
    @signed_in
    def change(case_id, act):
        if act == "cancel":
            mark_as_withdrawal()
        reason = {} if act == "resume" else {"reason": request.path}
        transact(lambda uow: getattr(uow.instances, act)(case_id, **reason))
        return redirect(request.args.get("next", "/tasks"), 303)

    return office.browser("somchai")


def new_form(browser):
    return OpenForm(browser, "/case", "subject")


def cases(office):
    return sorted(case.business_key for case in office.engine.instances(state=InstanceState.ACTIVE))


def press(browser, case_id, act, leads_to="/tasks"):
    response = browser.post(f"/case/{case_id}/{act}?next={leads_to}", {"form_token": "of the case's page"})
    assert response.status_code == 303


def id_of(response):
    return response.location.partition("=")[2]


def test_a_repeat_leads_to_the_same_place_and_says_so(office, planner):
    form = new_form(planner)

    first, second = form.send(ROAD), form.send(ROAD)

    assert (second.status_code, second.location, cases(office)) == (303, first.location, ["ซ่อมถนน"])
    page = planner.get(second.location).text
    assert (ALREADY_RECEIVED in page, page.count("Started")) == (True, 1)
    with office.engine.reading() as read:
        assert not {"somchai", "ซ่อมถนน", first.location} & set(
            read.session.execute(select(ReceivedForm.__table__)).one()
        )


@pytest.mark.both_databases
def test_two_simultaneous_requests_count_once(office, planner, meeting):
    form = new_form(planner)
    twin = Browser(office.app.test_client())
    twin.client.set_cookie("saanphaen", planner.client.get_cookie("saanphaen").value)
    meeting.append(threading.Barrier(2))

    with ThreadPoolExecutor() as pool:
        first, second = pool.map(lambda browser: browser.post("/case", form.filled(ROAD)), [planner, twin])

    assert (second.status_code, second.location, cases(office)) == (303, first.location, ["ซ่อมถนน"])


def test_another_answer_file_form_or_person_is_never_a_repeat(office, planner):
    form = new_form(planner)

    form.send(ROAD)
    form.send({"subject": "ขุดคลอง"})
    for content in (b"first", b"second", b"second"):
        form.send(ROAD | {"scan": (io.BytesIO(content), "scan.pdf")})
    new_form(planner).send(ROAD)
    office.browser("pim").post("/case", form.filled(ROAD))

    assert cases(office) == ["ขุดคลอง", *["ซ่อมถนน"] * 5]


def test_a_form_that_was_refused_can_be_sent_again(planner):
    form = new_form(planner)

    assert [form.send().status_code for _attempt in range(2)] == [422, 422]


@pytest.mark.parametrize("subject", ["ล่าช้า แต่สำคัญ", "Overdue"])
def test_other_entries_that_only_get_a_warning_are_returned_with_it(office, planner, subject):
    form = new_form(planner)
    form.send(ROAD)

    refused = form.send({"subject": subject})

    assert (refused.status_code, cases(office)) == (409, ["ซ่อมถนน"])
    assert "Too late" in refused.text
    assert subject in refused.text


def test_a_button_works_again_after_its_opposite(office, planner):
    case_id = id_of(new_form(planner).send(ROAD))

    for act in ("suspend", "resume", "suspend"):
        press(planner, case_id, act)

    assert office.engine.instance(case_id).state is InstanceState.SUSPENDED


def test_a_withdrawn_entry_is_entered_again_from_the_same_form(office, planner):
    form = new_form(planner)
    press(planner, id_of(form.send(ROAD)), "cancel")

    form.send(ROAD)

    assert cases(office) == ["ซ่อมถนน"]


def test_withdrawing_another_entry_does_not_let_a_form_count_twice(office, planner):
    other_case = id_of(new_form(planner).send({"subject": "ขุดคลอง"}))
    form = new_form(planner)
    form.send(ROAD)
    press(planner, other_case, "cancel")

    assert (form.send(ROAD).status_code, cases(office)) == (409, ["ซ่อมถนน"])


def test_a_double_tap_is_not_questioned_because_of_a_colleagues_work_elsewhere(office, planner):
    other_case = id_of(new_form(planner).send({"subject": "ขุดคลอง"}))
    form = new_form(planner)
    first = form.send(ROAD)
    press(office.browser("pim"), other_case, "suspend", leads_to="/plans")

    assert form.send(ROAD).location == first.location
    office.clock.advance(minutes=1)
    assert (form.send(ROAD).status_code, cases(office)) == (409, ["ซ่อมถนน"])


def test_a_repeat_is_not_confirmed_if_the_first_request_failed_halfway(office, planner, monkeypatch):
    monkeypatch.setattr(hooks, "_MAX_POLLS", 1)
    form = new_form(planner)
    planner.post("/case", form.filled(ROAD), headers={"fails": "after its first transaction"})

    asked = form.send(ROAD)

    assert (asked.status_code, 'name="send_again"' in asked.text, cases(office)) == (409, True, ["ซ่อมถนน"])


@pytest.mark.parametrize(("person", "act"), [("pim", "cancel"), ("somchai", "suspend")])
def test_after_other_work_the_user_decides_whether_a_repeat_is_recorded(office, planner, person, act):
    form = new_form(planner)
    first = form.send(ROAD)
    press(office.browser(person), id_of(first), act)

    asked = form.send(ROAD)

    assert (asked.status_code, cases(office)) == (409, [])
    assert f'href="{first.location}"' in asked.text
    typed = asked.text.partition("สิ่งที่ท่านพิมพ์ไว้</h2>")[2].partition("</ul>")[0]
    assert "ซ่อมถนน" in typed
    assert 'class="btn btn-quiet" name="send_again"' in asked.text
    again = OpenForm(planner, asked, "send_again")
    button = {"send_again": asked.text.partition('name="send_again" value="')[2].partition('"')[0]}
    assert again.send(button).location == again.send(button).location
    assert cases(office) == ["ซ่อมถนน"]
