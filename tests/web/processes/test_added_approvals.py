"""Approvals that exclude people, notify steps, plan totals and added fields in letters, as they run."""

import datetime as dt
import json
import re
from dataclasses import replace
from decimal import Decimal
from types import SimpleNamespace

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, Actor, InboxFilter, NotAuthorized, TaskList, excluded_users
from saanphaen.engine.validation import validate
from saanphaen.web.processes.instances.earlier_answers import _from_first_difference
from saanphaen.web.simulation.demo.english_pages import translate_page
from saanphaen.workflows import install
from saanphaen.workflows.core.typed_values.numbers import BAHT, parse_number
from saanphaen.workflows.deadlines.conversation.commands import withdraw_note
from saanphaen.workflows.deadlines.conversation.queries import asked_of, task_notes
from saanphaen.workflows.deadlines.conversation.time_requests import request_time
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import Ownership, find_recipients
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.notifications.new_tasks.unsignable import find_unsignable_tasks
from saanphaen.workflows.organization.authority import OwnRequest, SecondAnswer
from saanphaen.workflows.organization.custom_cases import NewCase, start_case, withdraw_case
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.directory.vacancies import units_with_too_few_people
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.official_letters.added_fields import format_answer, require_known_added_fields
from saanphaen.workflows.plans.documents.official_letters.printing import build_letter_order, list_plan_letters
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import build_letter, with_added_field
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.process.correction_notes.commands import add_correction
from saanphaen.workflows.plans.process.correction_notes.errors import ApprovalIsOpen
from saanphaen.workflows.plans.process.plan_facts import read_plan_facts
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.rounds import is_outdated_decision
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked

ADMIN = "system_admin@TH"
PLANNER = "province_strategy@TH-52"
HEAD = "province_office_head@TH-52"
GOVERNOR = "governor@TH-52"
OUTCOMES = [{"value": "approve", "label": "เห็นชอบ"}, {"value": "return", "label": "ส่งกลับแก้ไข"}]
COMMENT = {"type": "textarea", "key": "comment", "label": "ข้อสังเกต"}
OUTCOME = {"type": "radio", "key": "outcome", "label": "ผล", "values": OUTCOMES, "saanphaen": {"role": "outcome"}}
DIAGRAM = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:test"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" xmlns:saanphaen="https://saanphaen.org/schema/1.0">
<process id="{key}" isExecutable="true" {owner}><startEvent id="start"/><endEvent id="end"/>
<userTask id="ask" name="เสนอเรื่อง"><extensionElements><zeebe:userTask/><zeebe:formDefinition formId="ask"/>
  <zeebe:assignmentDefinition candidateGroups="{requester}"/></extensionElements></userTask>
<userTask id="review" name="พิจารณา" {not_by}><extensionElements><zeebe:userTask/>
  <zeebe:formDefinition formId="review"/><zeebe:assignmentDefinition candidateGroups="=role"/>
  <zeebe:ioMapping><zeebe:output source="=outcome" target="{answer}"/></zeebe:ioMapping></extensionElements>
  <multiInstanceLoopCharacteristics><extensionElements><zeebe:loopCharacteristics inputCollection='={roles}'
    inputElement="role" outputCollection="answers" outputElement="={answer}"/></extensionElements>
  <completionCondition>={answer} = "return"</completionCondition></multiInstanceLoopCharacteristics></userTask>
<exclusiveGateway id="decided" default="approved"/>
<serviceTask id="tell" name="แจ้งผล"><extensionElements><zeebe:taskDefinition type="saanphaen.notify"/>
  <zeebe:taskHeaders><zeebe:header key="text" value="เบิกจ่ายได้ 100%"/></zeebe:taskHeaders>
  <zeebe:ioMapping><zeebe:input source='=["{requester}"]' target="recipients"/></zeebe:ioMapping>
</extensionElements></serviceTask>
<sequenceFlow id="a" sourceRef="start" targetRef="ask"/><sequenceFlow id="b" sourceRef="ask" targetRef="review"/>
<sequenceFlow id="c" sourceRef="review" targetRef="decided"/><sequenceFlow id="e" sourceRef="tell" targetRef="end"/>
<sequenceFlow id="approved" sourceRef="decided" targetRef="tell"/>
<sequenceFlow id="returned" sourceRef="decided" targetRef="ask">
  <conditionExpression>=list contains(answers, "return")</conditionExpression></sequenceFlow>
</process></definitions>"""


@pytest.fixture(scope="module")
def product(shared_product):
    return shared_product


def files(key, requester, roles, not_by="ask", variable="approval_0a1b2c_answer", *, belongs_to=""):
    attribute = f'saanphaen:notBy="{not_by}"' if not_by else ""
    owner = f'saanphaen:belongsTo="{belongs_to}"' if belongs_to else ""
    diagram = DIAGRAM.format(
        owner=owner, key=key, requester=requester, roles=json.dumps(roles), not_by=attribute, answer=variable
    )
    forms = {"ask": [COMMENT], "review": [OUTCOME, COMMENT]}
    return {f"{key}.bpmn": diagram.encode()} | {
        f"{name}.form": json.dumps({"id": name, "type": "default", "components": fields}).encode()
        for name, fields in forms.items()
    }


def browser(product, position):
    return product.browser(product.holder(position).actor.id, position)


def answer(product, task, outcome="approve", *, confirms=False):
    typed = {"v:outcome": outcome, "v:comment": "ตามเสนอ"}
    person = browser(product, task.candidate_groups[0])
    send = person.confirm if confirms else person.post
    assert send(f"/tasks/{task.id}/complete", typed).status_code == 303
    product.engine.run_due()
    return product.engine.tasks(instance_id=task.instance_id)


def request(product, key, requester, roles, **settings):
    deploy_unchecked(product.engine, files(key, requester, roles, **settings))
    with product.engine.unit_of_work(product.holder(requester).actor) as uow:
        case = start_case(uow, NewCase(key, key, "TH-52"))
    return answer(product, product.engine.tasks(instance_id=case.id)[0])


def messages(product, position, task, kind):
    person = product.holder(position).actor.id
    with product.engine.reading() as read:
        found = list_notifications(read.session, person, limit=100)
    return [item for item in found if (item.kind, item.facts.get("business_key")) == (kind, task.business_key)]


def request_part(product, position, task, name):
    """Return the words of the answers or the trail on a request's page."""
    page = html.fromstring(browser(product, position).get(f"/tasks/{task.id}").text)
    return " ".join(page.xpath(f"string(//*[@data-request-{name}])").split())


def changes_told(product, position, task):
    return [message.facts["how"] for message in messages(product, position, task, MessageKind.TAKEN_BACK)]


def lists_with(product, person, task):
    wanted = InboxFilter(person=person, groups=frozenset(task.candidate_groups), task_id=task.id)
    with product.engine.reading() as read:
        return [name for name in (TaskList.TO_DO, TaskList.WAITING) if read.inbox.count(name, wanted)]


def test_a_role_that_only_the_requester_holds_counts_as_vacant(product):
    (task,) = request(product, "own", HEAD, [HEAD])
    head = product.holder(HEAD).actor
    governor = product.holder(GOVERNOR).actor

    with pytest.raises(OwnRequest):
        product.engine.complete(task.id, {"outcome": "approve"}, head)
    with pytest.raises(NotAuthorized), product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        uow.tasks.assign(task.id, head.id)
    assert lists_with(product, head.id, task) == [TaskList.WAITING]
    assert "ท่านเป็นผู้เสนอเรื่องนี้" in browser(product, HEAD).get(f"/tasks/{task.id}").text
    assert messages(product, ADMIN, task, "nobodys_task")
    assert messages(product, GOVERNOR, replace(task, business_key=None), "nobodys_task")  # He reads no subject.
    with product.engine.reading() as read:
        assert task in find_unsignable_tasks(read)
        positions = CachedPositions(OrganizationPositions(), read.session, read.now)
        reminded = find_recipients(positions, Ownership(None, (), [HEAD], "TH-52", task_id=int(task.id)), ["owner"])
    assert governor.id in {recipient.person for recipient in reminded}


def test_a_migration_releases_the_task_that_the_requester_had_claimed(product):
    (task,) = request(product, "moved", HEAD, [HEAD], not_by="")
    head = product.holder(HEAD).actor
    product.engine.claim(task.id, head)

    for not_by, expected in (("ask", TaskList.WAITING), ("", TaskList.TO_DO)):
        product.engine.deploy(files("moved", HEAD, [HEAD], not_by))
        version = product.engine.task(task.id).version
        product.engine.migrate(product.engine.plan_migration("moved", version, version + 1), task.instance_id)
        assert product.engine.task(task.id).assignee is None
        assert lists_with(product, head.id, task) == [expected]


def test_nobody_answers_twice_in_a_round_and_a_return_starts_a_new_one(product):
    head = product.holder(HEAD).actor
    with product.engine.unit_of_work(SYSTEM) as uow:
        order = {"kind": ActingKind.ON_BEHALF, "number": "1/2569", "dated": uow.now.date(), "start": uow.now}
        issue_acting_order(uow.session, head.id, GOVERNOR, actor=SYSTEM, now=uow.now, **order)
    first, second = request(product, "all", PLANNER, [HEAD, GOVERNOR])
    answer(product, first)

    with pytest.raises(SecondAnswer):
        product.engine.claim(second.id, Actor(head.id))
    assert lists_with(product, head.id, second) == [TaskList.WAITING]
    assert re.search(
        f"เห็นชอบ.*{re.escape(product.holder(HEAD).name)}", request_part(product, GOVERNOR, second, "trail")
    )

    first, second = answer(product, *answer(product, second, "return"))
    assert [TaskList.TO_DO in lists_with(product, head.id, task) for task in (first, second)] == [True, False]
    with_others = browser(product, PLANNER).get("/tasks?tab=waiting").text
    assert [f'/tasks/{task.id}"' in with_others for task in (first, second)] == [True, False]
    assert re.search("เห็นชอบ.*ไม่นับแล้ว.*ส่งกลับแก้ไข", request_part(product, GOVERNOR, second, "trail"))
    answer(product, first)
    assert answer(product, second) == []
    assert "แจ้งผล: เบิกจ่ายได้ 100%" in browser(product, PLANNER).get("/notifications").text
    governor = product.holder(GOVERNOR).actor
    with product.engine.reading() as read:
        assert read.reopenings.refusal(second.id, governor) is None
        assert second.id not in excluded_users(read.session)


def test_notices_open_the_finished_case_and_reopening_withdraws_them(product):
    (task,) = request(product, "told", PLANNER, [HEAD])
    answer(product, task)
    planner = browser(product, PLANNER)
    for kind in (MessageKind.PROCESS_NOTICE, MessageKind.OWN_MATTER):
        (message,) = messages(product, PLANNER, task, kind)
        assert 'data-request-state="finished"' in planner.get(planner.get(f"/notifications/{message.id}").location).text

    assert browser(product, HEAD).post(f"/withdraw/task/{task.id}", {"reason": "บันทึกผิด"}).status_code == 303
    withdrawal, notice = messages(product, PLANNER, task, MessageKind.PROCESS_NOTICE)
    assert (withdrawal.facts["how"], notice.facts["withdrawn"]) == ("reopened", True)


def test_a_request_for_the_work_is_shown_before_and_after_completion(product):
    request(product, "earlier", PLANNER, [GOVERNOR])  # The request must not be the database's first task.
    (task,) = request(product, "asked", PLANNER, [HEAD])
    product.engine.claim(task.id, product.holder(HEAD).actor)
    planner = browser(product, PLANNER)
    planner.post(f"/conversations/{task.id}/return-request", {"text": "ยอดผิด"})

    checking = browser(product, HEAD).post(f"/tasks/{task.id}/complete", {"v:outcome": "approve", "check_answers": "1"})
    assert (checking.status_code, "data-asked-back" in checking.text, "ยอดผิด" in checking.text) == (200, True, True)
    assert (product.holder(PLANNER).name in checking.text, "ตามเสนอ" in checking.text) == (True, True)
    answer(product, task, confirms=True)
    assert changes_told(product, PLANNER, task) == ["not_given_back"]
    assert "data-return-lapsed" in planner.get(f"/conversations/{task.id}").text


def test_the_next_round_shows_what_changed_and_a_refusal_ends_the_case(product):
    diagram = process("refused").start().user_task("ask", groups=PLANNER, form="ask").end().file()
    both = NewStep("พิจารณา", "nesdc", approval=True, other_roles=("central_team",), everyone=True)
    request_files = diagram | {"ask.form": json.dumps({"id": "ask", "components": [COMMENT]}).encode()}
    product.engine.deploy(insert_step(request_files, next(iter(diagram)), both, after="ask").files)
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        case = start_case(uow, NewCase("refused", "refused", "TH-52"))
    first, _second = answer(product, product.engine.tasks(instance_id=case.id)[0])
    (correction,) = answer(product, first, "return", confirms=True)
    browser(product, PLANNER).post(f"/tasks/{correction.id}/complete", {"v:comment": "520,000 บาท"})
    first, second = product.engine.tasks(instance_id=case.id)
    approver = browser(product, first.candidate_groups[0])

    assert "520,000 บาท แก้ไขแล้ว เดิม: ตามเสนอ" in request_part(product, first.candidate_groups[0], first, "answers")
    assert approver.post(f"/tasks/{first.id}/complete", {"v:outcome": "reject"}).status_code == 422
    assert answer(product, first, "reject", confirms=True) == []
    assert product.engine.task(second.id).state == "cancelled"
    assert messages(product, PLANNER, first, MessageKind.OWN_MATTER)[0].facts["result"] == "refused"


def test_a_changed_request_goes_back_by_the_return_path_and_is_approved_again(product):
    first, second = request(product, "changed", PLANNER, [HEAD, GOVERNOR])
    (sent,) = product.engine.tasks(instance_id=first.instance_id, state="completed")
    planner, governor = browser(product, PLANNER), browser(product, GOVERNOR)
    ask_back = f"/corrections/completed_task/{sent.id}"

    def offers():
        page = planner.get(f"/tasks/{sent.id}").text
        return f"/tasks/{sent.id}/withdraw" in page, ask_back in page, "data-add-correction" in page

    assert offers() == (True, False, False)
    answer(product, first)
    assert offers() == (False, True, False)
    with pytest.raises(ApprovalIsOpen), product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        add_correction(uow, "completed_task", sent.id, "ยอดผิด")
    assert planner.post(ask_back, {"correction": "ยอดที่ถูกคือ 520,000"}).status_code == 303
    assert "520,000" in governor.get(f"/tasks/{second.id}").text

    assert "data-return-lapsed" not in governor.post(f"/conversations/{second.id}/return", follow_redirects=True).text

    assert changes_told(product, HEAD, first) == ["returned", "asked_back"]
    assert "ไม่นับ" in browser(product, HEAD).get("/notifications").text
    (again,) = product.engine.tasks(instance_id=first.instance_id)
    assert "ไม่นับแล้ว" in planner.get(f"/tasks/{again.id}?detail=all").text
    assert [task.candidate_groups for task in answer(product, again)] == [(HEAD,), (GOVERNOR,)]


def test_approvers_are_told_of_a_later_correction_and_the_last_can_withdraw(product):
    (task,) = request(product, "corrected", PLANNER, [HEAD])
    (sent,) = product.engine.tasks(instance_id=task.instance_id, state="completed")
    answer(product, task)

    browser(product, PLANNER).post(f"/corrections/completed_task/{sent.id}", {"correction": "ยอดผิด"})

    assert changes_told(product, HEAD, task) == ["corrected"]
    assert browser(product, HEAD).post(f"/withdraw/task/{task.id}", {"reason": "บันทึกผิด"}).status_code == 303


def test_an_approver_is_told_when_a_return_voids_the_agreement_and_when_it_is_withdrawn(product):
    first, second = request(product, "restored", PLANNER, [HEAD, GOVERNOR])
    answer(product, first)
    answer(product, second, "return")

    browser(product, GOVERNOR).post(f"/withdraw/task/{second.id}", {"reason": "บันทึกผิด"})

    assert changes_told(product, HEAD, first) == ["restored", "returned"]


def chain(product, key, *steps):
    """Send a planner's request into steps that follow each other. A step is a role and where it returns, if it can."""
    model = process(key).start().user_task("ask", groups=PLANNER, form="ask").end().file()
    diagram = next(iter(model))
    model |= {"ask.form": json.dumps({"id": "ask", "components": [COMMENT]}).encode()}
    step_ids = ["ask"]
    for role, back in steps:
        return_to = "" if back is None else step_ids[back]
        new = NewStep(role, role, approval=back is not None, return_to=return_to)
        edit = insert_step(model, diagram, new, after=step_ids[-1])
        model = edit.files
        step_ids.append(edit.step)
    product.engine.deploy(model)
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        case = start_case(uow, NewCase(key, key, "TH-52"))
    (sent,) = product.engine.tasks(instance_id=case.id)
    return sent, *answer(product, sent)


def test_a_request_for_the_work_follows_the_case_to_the_next_approver_and_can_be_withdrawn(product):
    sent, first = chain(product, "followed", ("nesdc", 0), ("central_team", 0))
    planner, next_approver = browser(product, PLANNER), browser(product, "central_team@TH")
    planner.post(f"/corrections/completed_task/{sent.id}", {"correction": "ยอดที่ถูกคือ 520,000"})

    (second,) = answer(product, first, confirms=True)

    assert "520,000" in planner.get(f"/tasks/{sent.id}").text
    assert "data-asked-back" in next_approver.get(f"/tasks/{second.id}").text
    assert "data-return-lapsed" not in planner.get(f"/conversations/{first.id}").text
    assert f"/tasks/{first.id}/withdraw" in browser(product, "nesdc@TH").get(f"/tasks/{first.id}").text
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        withdraw_note(uow, task_notes(uow.session, second.id)[0].id, "ยอดเดิมถูกแล้ว")
    assert "data-asked-back" not in next_approver.get(f"/tasks/{second.id}").text
    assert changes_told(product, "nesdc@TH", first) == ["kept"]
    assert "520,000" not in browser(product, "nesdc@TH").get(f"/conversations/{first.id}").text


def test_a_request_for_the_work_outlasts_a_task_between_approvals_and_a_withdrawn_agreement(product):
    sent, first = chain(product, "outlasting", ("nesdc", 0), ("system_admin", None), ("central_team", 0))
    browser(product, PLANNER).post(f"/corrections/completed_task/{sent.id}", {"correction": "ยอดผิด"})
    (between,) = answer(product, first, confirms=True)
    answer(product, between)
    assert browser(product, ADMIN).post(f"/withdraw/task/{between.id}", {"reason": "บันทึกผิด"}).status_code == 303
    assert changes_told(product, PLANNER, first) == []

    (last,) = answer(product, between)

    assert "data-asked-back" in browser(product, "central_team@TH").get(f"/tasks/{last.id}").text
    answer(product, last, confirms=True)
    assert changes_told(product, PLANNER, first) == ["not_given_back"]


def test_an_approver_who_asks_for_their_agreement_back_gets_only_their_own_task(product):
    _sent, first = chain(product, "second-thoughts", ("nesdc", 0), ("central_team", 0))
    (second,) = answer(product, first)
    product.engine.claim(second.id, product.holder("central_team@TH").actor)
    browser(product, "nesdc@TH").post(f"/conversations/{second.id}/return-request", {"text": "ขอดูอีกครั้ง"})

    browser(product, "central_team@TH").post(f"/conversations/{second.id}/return")

    assert [task.id for task in product.engine.tasks(instance_id=first.instance_id)] == [first.id]


def test_a_return_to_a_later_step_leaves_the_request_and_its_agreement_alone(product):
    sent, first = chain(product, "partly", ("nesdc", 0), ("system_admin", None), ("central_team", 2))
    (last,) = answer(product, *answer(product, first))
    planner = browser(product, PLANNER)
    assert "data-add-correction" in planner.get(f"/tasks/{sent.id}").text

    answer(product, *answer(product, last, "return"))
    planner.post(f"/corrections/completed_task/{sent.id}", {"correction": "ยอดผิด"})

    assert changes_told(product, "nesdc@TH", first) == ["corrected"]


def test_an_approver_reads_a_long_request_in_order_and_sees_what_is_missing(product):
    fields = [{"type": "textarea", "key": key, "label": key.upper()} for key in ("why", "amount", "comment")]
    product.engine.deploy(
        files("long", PLANNER, [HEAD]) | {"ask.form": json.dumps({"id": "ask", "components": fields}).encode()}
    )
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        case = start_case(uow, NewCase("long", "long", "TH-52"))
    (sent,) = product.engine.tasks(instance_id=case.id)
    browser(product, PLANNER).post(f"/tasks/{sent.id}/complete", {"v:why": "ก" * 800})
    (task,) = product.engine.tasks(instance_id=case.id)

    assert request_part(product, HEAD, task, "answers") == f"WHY {'ก' * 800} AMOUNT ไม่ระบุ"


def test_a_requester_stays_excluded_when_a_colleague_sends_the_request_again(product):
    (first,) = request(product, "resent", PLANNER, [HEAD], belongs_to="position")
    (sent,) = product.engine.tasks(instance_id=first.instance_id, state="completed")
    colleague_id = product.holder("deputy_governor@TH-52").actor.id
    with product.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, colleague_id, PLANNER, start=uow.now, actor=SYSTEM, now=uow.now)
    colleague = product.browser(colleague_id, PLANNER)
    assert colleague.post(f"/withdraw/task/{sent.id}", {"reason": "บันทึกผิด"}).status_code == 303
    assert colleague.post(f"/tasks/{sent.id}/complete", {"v:comment": "95,000"}).status_code == 303

    with product.engine.reading() as read:
        (task,) = read.tasks.open_in(sent.instance_id, limit=2)
        assert set(excluded_people(read.session, task)) == {sent.completed_by, colleague_id}


def test_a_change_at_the_end_of_a_long_answer_is_shown():
    before, now = _from_first_difference("ก" * 200 + " 250,000", "ก" * 200 + " 520,000")
    assert (before, now) == (f"…{'ก' * 24} 250,000", f"…{'ก' * 24} 520,000")


def test_a_paused_case_offers_no_work_and_says_why(product):
    (task,) = request(product, "paused", PLANNER, [HEAD])
    with product.engine.unit_of_work(SYSTEM) as uow:
        uow.instances.suspend(task.instance_id, reason="รอคำสั่ง")

    page = browser(product, HEAD).get(f"/tasks/{task.id}?detail=all").text

    assert "data-refused" in page
    assert not any(offer in page for offer in ("/claim", "/hand-over", 'value="approve"'))


def test_a_request_for_time_ends_when_a_migration_gives_the_task_to_another_role(product):
    def deploy(role):
        model = process("timed").start().user_task("do", groups=role, form="do", due="working-days:3").end()
        product.engine.deploy({"timed.bpmn": model.xml(), "do.form": b'{"id": "do", "components": []}'})

    def migrate(role):
        deploy(role)
        version = product.engine.task(task.id).version
        product.engine.migrate(product.engine.plan_migration("timed", version, version + 1), task.instance_id)
        with product.engine.reading() as read:
            asked = asked_of(read.session, product.holder(HEAD).actor.id, [HEAD])
            return sum(str(entry.note.task_id) == task.id for entry in asked)

    deploy(PLANNER)
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        (task,) = uow.tasks.open_in(start_case(uow, NewCase("timed", "timed", "TH-52")).id, limit=1)
        request_time(uow, task.id, task.due_at.date() + dt.timedelta(days=7), Cause.OTHER, "รอข้อมูล")

    assert migrate(f"{PLANNER},{GOVERNOR}") == 1
    assert migrate(GOVERNOR) == 0


def test_a_decision_is_outdated_once_the_request_is_sent_again():
    diagram = validate(files("p", PLANNER, [HEAD])).definitions[0].processes[0]
    entries = [
        SimpleNamespace(seq=seq, kind="task_completed", element_id=step, details={"outcome": outcome})
        for seq, (step, outcome) in enumerate(
            [("ask", None), ("review", "approve"), ("review", "return"), ("ask", None)]
        )
    ]

    assert not any(is_outdated_decision(diagram, entry, entries[:3]) for entry in entries[:3])
    assert [is_outdated_decision(diagram, entry, entries) for entry in entries] == [False, True, True, False]


def test_both_deputies_answer_where_their_role_is_listed_twice(product):
    position = "deputy_governor@TH-52"
    deputy = product.holder(position).actor
    colleague = Actor("demo-th52-agency", position)
    with product.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, colleague.id, position, start=uow.now, actor=SYSTEM, now=uow.now)
    first, second = request(product, "deputies", PLANNER, [position, position])
    inboxes = [product.browser(person.id, position).get("/tasks").text for person in (deputy, colleague)]
    offered = {tuple(task.id for task in (first, second) if f'/tasks/{task.id}"' in inbox) for inbox in inboxes}
    assert offered == {(first.id,), (second.id,)}
    for task in (first, second):
        assert f"/tasks/{task.id}/complete" in product.browser(deputy.id, position).get(f"/tasks/{task.id}").text
    product.engine.complete(first.id, {"outcome": "approve"}, deputy)

    with pytest.raises(SecondAnswer):
        product.engine.complete(second.id, {"outcome": "approve"}, deputy)
    assert lists_with(product, colleague.id, second) == [TaskList.TO_DO]
    product.engine.complete(second.id, {"outcome": "approve"}, colleague)
    assert product.engine.instance(second.instance_id).state == "completed"


def test_the_superior_is_reminded_only_of_the_task_that_lacks_a_second_holder(product):
    tasks = request(product, "surplus", PLANNER, [HEAD, HEAD])

    with product.engine.reading() as read:
        positions = CachedPositions(OrganizationPositions(), read.session, read.now)
        ownerships = [Ownership(None, (), [HEAD], "TH-52", task_id=int(task.id)) for task in tasks]
        reminded = [find_recipients(positions, ownership, ["owner"]) for ownership in ownerships]
    assert [{recipient.audience for recipient in people} for people in reminded] == [{"owner"}, {"superior"}]


def test_one_person_may_do_every_task_of_a_loop_that_the_office_drew(product):
    first, second = request(product, "drawn", PLANNER, [HEAD, HEAD], not_by="", variable="answer")
    answer(product, first)

    assert answer(product, second) == []


@pytest.mark.parametrize("roles", [[], ["governr@TH-52"]])
def test_a_faulty_list_of_roles_deploys_but_approves_nothing(product, roles):
    key = f"faulty{len(roles)}"
    request(product, key, PLANNER, roles)

    with product.engine.reading() as read:
        assert [case.state for case in read.instances.find(process_id=key)] == ["active"]


def test_a_withdrawn_approver_is_notified_and_keeps_the_draft(product):
    first, second = request(product, "withdrawn", PLANNER, [HEAD, GOVERNOR])
    governor = browser(product, GOVERNOR)
    governor.post(f"/tasks/{second.id}/draft", {"v:comment": "ร่างความเห็นของผู้ว่า"})
    (correction,) = answer(product, first, "return", confirms=True)

    assert len(messages(product, GOVERNOR, second, "taken_back")) == 1
    assert "ร่างความเห็นของผู้ว่า" in governor.get(f"/tasks/{second.id}").text
    assert f'/tasks/{second.id}"' in governor.get(f"/tasks/{answer(product, correction)[1].id}").text


@pytest.mark.parametrize(
    ("diagram", "expected"),
    [
        (files("p", HEAD, [GOVERNOR, HEAD], not_by=""), {"own_request"}),
        (files("p", HEAD, [GOVERNOR, HEAD]), set()),
        (files("p", HEAD, [GOVERNOR], not_by=""), set()),
        (files("p", HEAD, [HEAD], not_by="askk"), {"not_by_unknown_step"}),
        (process("p").start().service_task("x", "saanphaen.notify").end().file(), {"notice_incomplete"}),
        (process("p").start().service_task("x", "saanphaen.plan_facts").end().file(), {"total_without_plan"}),
    ],
)
def test_findings(diagram, expected):
    found = {problem.rule for problem in validate(diagram, rules=install.rules()).problems}
    assert found & {"own_request", "not_by_unknown_step", "notice_incomplete", "total_without_plan"} == expected


def test_a_letter_prints_an_added_field(product):
    edited = bundle("provincial-plan")
    form = json.loads(edited["plan-work-plan.form"])
    form["components"].append({"type": "number", "key": "ceiling", "label": "วงเงิน"})
    product.engine.deploy(edited | {"plan-work-plan.form": json.dumps(form).encode()})
    plan = f"{product.open_cycle(['TH-52'])}/TH-52"
    product.act(plan, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล", "ceiling": 1500})
    style = DocumentStyle(letters="[หนังสือขอข้อมูล]\nย่อหน้า = ไม่เกิน {ช่อง:วงเงิน} บาท", digits=Digits.THAI)

    assert browser(product, ADMIN).get("/forms").text.count("{ช่อง:") == 1
    with product.engine.reading() as read:
        (letter,) = list_plan_letters(read, get_document(read.session, plan))
        (block,) = build_letter(build_letter_order(read, letter, style=style).facts, style).blocks
        require_known_added_fields(read, style.letters)
        with pytest.raises(NotPrinted) as refused:
            require_known_added_fields(read, "{ช่อง:วงเงน}")
        assert read_plan_facts(SimpleNamespace(session=read.session, variables={"plan_key": plan})) == {
            "plan_total": None
        }
    assert block.text == "ไม่เกิน ๑,๕๐๐ บาท"
    assert refused.value.word == "{ช่อง:วงเงน}"


@pytest.mark.parametrize(
    ("value", "printed"),
    [
        (None, ""),
        (0, "0"),
        (Decimal("1E+3"), "1,000"),
        (False, "ไม่ใช่"),
        (["approve"], "เห็นชอบ"),
        (dt.date(2027, 1, 5), "5 มกราคม 2570"),
    ],
)
def test_answers_in_letters(value, printed):
    assert format_answer(OUTCOME, value, DocumentStyle(digits=Digits.ARABIC)) == printed


def test_the_english_demo_keeps_placeholders_in_thai():
    page = "<span>{สถานที่}</span><p>The closest matches are: {วันประชุม}</p>"
    assert translate_page(page) == page


def test_a_chosen_field_is_printed_once_before_the_closing():
    layout = with_added_field("", LetterKind.DATA_REQUEST, "ช่อง:วงเงิน")

    assert "\nย่อหน้า = วงเงิน: {ช่อง:วงเงิน}\nย่อหน้า = จึงเรียน" in layout
    assert with_added_field(layout, LetterKind.DATA_REQUEST, "ช่อง:วงเงิน") == layout


def test_a_total_can_be_typed_in_english():
    assert {parse_number(text, BAHT) for text in ("100 million", "0.1 billion baht")} == {100_000_000}


def test_one_holder_is_too_few_for_two_answers(product):
    with product.engine.reading() as read:
        assert "TH-52" in units_with_too_few_people(read.session, "province_office_head", 2, read.now)
        assert "TH-52" not in units_with_too_few_people(read.session, "province_office_head", 1, read.now)


def test_an_approver_is_told_that_the_case_was_withdrawn_after_their_work(product):
    first, _second = request(product, "given_up", PLANNER, [HEAD, GOVERNOR])
    answer(product, first)

    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        withdraw_case(uow, first.instance_id, "ไม่เดินทางแล้ว")
    product.engine.run_due()

    assert changes_told(product, HEAD, first) == ["case_withdrawn"]
