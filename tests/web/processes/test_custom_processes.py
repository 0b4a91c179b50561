"""Custom processes are validated and started by users, and each step shows the earlier results."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from saanphaen.engine import NotAuthorized, Task
from saanphaen.engine.validation import validate
from saanphaen.web.processes.text.expressions.diagram_values import read_assignee
from saanphaen.web.processes.text.expressions.result_roles import assignee_for_role, read_by_result
from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES
from saanphaen.workflows.organization.custom_cases import NewCase, offices_for, start_case
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.tracking.waiting_for import PendingStep, WaitKind
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.validation import NOT_APPROVED
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.unchecked import deploy_unchecked, start_unchecked
from tests.support.processes.repairs import WHY, preview_and_repair, repair_form
from tests.support.product import Product
from tests.support.web import Browser

ADMIN, STRATEGY, SUBJECT = "system_admin@TH", "province_strategy@TH-52", "ขอเปลี่ยนพื้นที่โครงการฝาย"
GOVERNOR = "governor@TH-52"
BY_ANSWER = '=if large = true then "governor@" + unit else "deputy_governor@" + unit'
WORDS = {"approve": "เห็นชอบ", "return": "ส่งกลับแก้ไข", "reject": "ไม่เห็นชอบ"}


def _form(name: str, *fields: dict[str, Any]) -> dict[str, bytes]:
    return {f"{name}.form": json.dumps({"id": name, "type": "default", "components": fields}).encode()}


def _outcome(*codes: str) -> dict[str, Any]:
    values = [{"value": code, "label": WORDS[code]} for code in codes]
    return {"type": "radio", "key": "outcome", "label": "ผล", "values": values, "saanphaen": {"role": "outcome"}}


FORMS = {
    **_form("ask", {"type": "textarea", "key": "what", "label": "สิ่งที่ขอเปลี่ยน"}),
    **_form("check", {"type": "checkbox", "key": "large", "label": "เกินวงเงิน"}),
    **_form("two", _outcome("approve", "return")),
    **_form("three", _outcome(*WORDS)),
}


def _found(built: Builder, rule: str) -> list[tuple[str | None, str]]:
    problems = validate(built.file() | FORMS, rules=install.rules()).problems
    return [(one.element_id, next(iter(one.facts.values()))) for one in problems if one.rule == rule]


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    product = shared_product
    own = process("change", "ขอเปลี่ยนแปลงโครงการ").start()
    own.user_task("ask", name="ยื่นคำขอ", groups=assignee_for_role("agency"), form="ask")
    own.user_task("check", name="ตรวจคำขอ", groups=assignee_for_role("province_strategy"), form="check")
    own.user_task("decide", name="พิจารณาคำขอ", groups=BY_ANSWER, form="two").end()
    with product.engine.unit_of_work() as uow:
        add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th="แขวงทางหลวงลำปางที่ 2")
    deploy_unchecked(product.engine, own.file() | FORMS)
    return product


def _as(product: Product, position: str) -> Browser:
    return product.browser(product.holder(position).actor.id, position)


def _agencies(product: Product) -> list[tuple[str, str]]:
    with product.engine.reading() as read:
        found = read.deployments.process(read.deployments.latest("change").id)
        return [(one.code, one.name_th) for one in offices_for(read.session, found, [ADMIN], "TH-52") or ()]


def _do(product: Product, run: str, **answers: object) -> Task:
    (task,) = product.engine.tasks(instance_id=run)
    product.engine.complete(task.id, answers, actor=product.holder(task.candidate_groups[0]).actor)
    return product.engine.tasks(instance_id=run)[0]


def test_an_agency_starts_its_own_matter_once_and_no_other(product: Product) -> None:
    (other, other_name), (office, name) = _agencies(product)
    agency = _as(product, f"agency@{office}")
    sent = {"process": "change", "unit": "TH-52", "form_token": "1", "v:subject": SUBJECT, "v:office": office}

    assert 'href="/start"' in agency.get("/", follow_redirects=True).text
    assert re.findall(r'name="process" value="([^"]*)"', agency.get("/start").text) == ["change"]
    assert other_name not in agency.get("/start?process=change").text
    refused = agency.post("/start", sent | {"v:office": other})
    assert (refused.status_code, SUBJECT in refused.text) == (422, True)
    assert agency.post("/start", sent | {"unit": "TH-50"}).status_code == 422
    assert _as(product, STRATEGY).get("/start?process=change").status_code == 404
    actor = product.holder(f"agency@{office}").actor
    for matter in (NewCase("change", "x", "TH-52", other), NewCase("provincial-plan", "x", "TH-52")):
        with pytest.raises(NotAuthorized), product.engine.unit_of_work(actor) as uow:
            start_case(uow, matter)

    first, again = agency.post("/start", sent), agency.post("/start", sent)

    (task,) = product.engine.tasks(business_key=f"{SUBJECT} · {name}")
    assert task.candidate_groups == (f"agency@{office}",)
    assert first.location == again.location == f"/tasks/{task.id}"
    assert re.search(f"{SUBJECT}</h1>.*{name}", agency.get(first.location).text, re.DOTALL)


def test_later_steps_read_the_answers_and_a_correction_tells_who_keeps_the_task(product: Product) -> None:
    admin, (office, name) = _as(product, ADMIN), _agencies(product)[-1]
    with product.engine.reading() as read:
        own, plan = (read.deployments.latest(key).id for key in ("change", "provincial-plan"))
    assert "/start?process=change" in admin.get(f"/processes/{own}").text
    assert "/start?" not in admin.get(f"/processes/{plan}").text
    admin.post("/start", {"process": "change", "unit": "TH-52", "v:subject": "ถนน", "v:office": office})
    run = product.engine.tasks(business_key=f"ถนน · {name}")[0].instance_id

    check = _do(product, run, what="ย้ายไปตำบลบ้านแลง")
    assert re.search(r"สิ่งที่ขอเปลี่ยน.*ย้ายไปตำบลบ้านแลง", _as(product, STRATEGY).get(f"/tasks/{check.id}").text, re.DOTALL)
    assert _do(product, run, large=False).candidate_groups == ("deputy_governor@TH-52",)

    office_: Any = product
    address, large = f"/processes/instances/{run}/repair", {"entry": "large", "v:new%3Alarge": "true"}
    harmless = admin.post(address, repair_form(office_, run, "set", entry="what", **{"v:new%3Awhat": "x"}))
    seen = admin.post(address, repair_form(office_, run, "set", **large))
    assert (harmless.status_code, "data-stays" in harmless.text) == (200, False)
    assert re.search("data-stays.*ยังอยู่กับรองผู้ว่าราชการจังหวัดลำปาง.*ส่งให้ผู้ว่าราชการจังหวัดลำปาง", seen.text)
    preview_and_repair(admin, office_, run, "set", **large)
    preview_and_repair(admin, office_, run, "repeat", to="decide", times="keep")

    (task,) = product.engine.tasks(instance_id=run)
    assert task.candidate_groups == ("governor@TH-52",)
    page = _as(product, "governor@TH-52").get(f"/tasks/{task.id}").text
    answers, _heading, trail = page.partition("data-request-answers")[2].partition("data-request-trail")
    assert re.search("บ้านแลง.*เกินวงเงิน.*>ใช่<.*ผู้ดูแลระบบแก้ไข.*ไม่ใช่", answers, re.DOTALL)
    assert re.search(rf"เกินวงเงิน \(ตรวจคำขอ\) = ใช่.*{WHY}", trail, re.DOTALL)


@pytest.mark.parametrize(
    ("key", "roles", "wrong"),
    [
        ("own", ['="agency@" + unit', assignee_for_role("governor")], [("t0", "agency")]),
        ("own", [assignee_for_role("agency"), assignee_for_role("governor"), assignee_for_role("nesdc")], []),
        ("own", [assignee_for_role("cluster_head"), assignee_for_role("cluster_office")], []),
        ("own", [assignee_for_role("cluster_head"), assignee_for_role("governor")], [("t0", "cluster_head")]),
        ("own", [assignee_for_role("agency"), assignee_for_role("business")], [("t1", "business")]),
        ("own", ['=if a = true then "nesdc@" + unit else "governor@" + unit'], [("t0", "nesdc")]),
        ("provincial-plan", [assignee_for_role("agency"), assignee_for_role("governor")], [("t0", "agency")]),
        ("cluster-plan", [assignee_for_role("governor")], [("t0", "governor")]),
    ],
)
def test_a_role_that_its_unit_cannot_have_is_found(key: str, roles: list[str], wrong: list[object]) -> None:
    built = process(key).start()
    for number, who in enumerate(roles):
        built.user_task(f"t{number}", groups=who, form="ask")

    assert _found(built.end(), "role_not_there") == wrong


@pytest.mark.parametrize(
    ("key", "roles", "fixed"),
    [
        ("provincial-plan", ["governor@TH-52", "nesdc@TH"], ["t0"]),
        ("consultation", ["=convener", '="governor@TH-52"'], ["t1"]),
        ("own", [assignee_for_role("agency"), "governor@TH-52"], ["t1"]),
        ("own", [STRATEGY, "governor@TH-52"], []),
    ],
)
def test_a_step_that_one_unit_would_do_for_all_is_found(key: str, roles: list[str], fixed: list[str]) -> None:
    built = process(key).start()
    for number, who in enumerate(roles):
        built.user_task(f"t{number}", groups=who, form="ask")

    problems = validate(built.end().file() | FORMS, rules=install.rules()).problems

    assert [one.element_id for one in problems if one.rule == "unit_fixed"] == fixed


def test_a_draft_of_the_plan_says_beforehand_what_the_law_asks_and_that_it_holds_for_all(product: Product) -> None:
    with product.engine.unit_of_work() as uow:
        drafts = [
            uow.drafts.begin_from(uow.deployments.latest(key).id, title=key) for key in ("provincial-plan", "change")
        ]
    admin, (plan, own) = _as(product, ADMIN), (f"/processes/drafts/{one.id}" for one in drafts)
    listed, step = admin.get(f"{plan}/steps").text, admin.get(f"{plan}/step?step=committee_resolution").text

    assert {"survey", "committee_resolution", "draft"} & {*re.findall(r'data-required="(\w+)"', listed)} == {
        "committee_resolution",
        "draft",
    }
    assert 'data-required="committee_resolution"' in step
    assert all("ทุกจังหวัด" in page for page in (listed, step, admin.get(plan).text))
    assert "data-for-all" not in admin.get(own).text


def test_the_editor_reads_the_office_of_a_matter_back() -> None:
    by_answer = read_by_result(f"=if a = true then {assignee_for_role('agency')[1:]} else null")

    assert read_assignee(assignee_for_role("agency")) == ("agency", "starting_office")
    assert by_answer is not None
    assert by_answer.cases == {"true": '="agency@" + starting_office'}


def test_outcomes_that_no_way_tells_apart_are_found() -> None:
    def tasks(*forms: str, **more: Any) -> Builder:
        built = process("own").start()
        for number, form in enumerate(forms):
            built.user_task(f"t{number}", groups="governor@TH-52", form=form, **more)
        return built

    def parted(built: Builder, name: str = "outcome") -> list[tuple[str | None, str]]:
        built.exclusive("x").flow_if(f'={name} = "approve"').end("yes").at("x").otherwise().end("no")
        return _found(built, "outcome_without_way")

    both = [("t0", "ส่งกลับแก้ไข")]
    assert _found(tasks("two").end(), "outcome_without_way") == both
    assert parted(tasks("two")) == parted(tasks("two", "ask")) == []
    assert [len(_found(built.end(), "outcome_without_way")) for built in (tasks("three"), tasks("three", "ask"))] == [
        1,
        2,
    ]
    assert parted(tasks("two", "two")) == both  # the way asks for the second one's
    assert parted(tasks("three")) == [("t0", "ส่งกลับแก้ไข")]
    assert parted(tasks("two", outputs={"said.word": "=outcome"}), "said.word") == []
    assert parted(tasks("two", outputs={"said.word": "=outcome"})) == both


def test_the_shipped_processes_have_neither_finding() -> None:
    problems = [
        one for key in PLANNING_CYCLE_PROCESSES for one in validate(bundle(key), rules=install.rules()).problems
    ]

    assert set(PLANNING_CYCLE_PROCESSES) == PLANNING_PROCESSES
    assert [
        (one.element_id, one.facts)
        for one in problems
        if one.rule in {"outcomes_alike", "role_not_there", "unit_fixed", *NOT_APPROVED}
    ] == []


def test_a_plan_whose_position_does_not_exist_leads_to_its_repair(product: Product, monkeypatch) -> None:
    run = start_unchecked(product.engine, "change", {"unit": "TH-52", "starting_office": "TH-52"})
    (task,) = product.engine.tasks(instance_id=run.id)
    stuck = PendingStep("FY/TH-52", "แผน", "TH-52", "FY", WaitKind.VACANT, task.name, task.id, task.candidate_groups)
    monkeypatch.setattr(
        "saanphaen.web.administration.operations.stranded_plans.find_pending_steps", lambda *_given: [stuck]
    )

    assert f'href="/processes/instances/{run.id}/repair"' in _as(product, ADMIN).get("/operations").text


def test_a_decider_reads_the_request_and_is_given_nobody_elses_reason(product: Product) -> None:
    own = process("money", "ขอเงิน").start()
    own.user_task("ask", name="ขอ", groups=STRATEGY, form="sum").user_task("see", name="ดู", groups=STRATEGY, form="why")
    forms = _form("sum", {"type": "textfield", "key": "ชื่อโครงการ", "label": "ชื่อโครงการ"})
    forms |= _form("why", _outcome("approve"), {"type": "textarea", "key": "comment", "label": "เหตุผล"})
    product.engine.deploy(own.end().file() | forms)
    task = _do(product, product.engine.start("money", {"comment": "ลดวงเงิน"}).id, ชื่อโครงการ="ซ่อมฝาย")
    decider = _as(product, STRATEGY)
    decider.post(f"/tasks/{task.id}/claim")

    page = decider.get(f"/tasks/{task.id}").text

    assert re.search(r"data-earlier.*ชื่อโครงการ.*ซ่อมฝาย", page, re.DOTALL)
    assert re.findall(r'<textarea[^>]*name="v:comment"[^>]*>\s*(.*?)</textarea>', page, re.DOTALL) == [""]


def test_a_matter_that_goes_round_twice_has_one_number_and_shows_what_holds_now(product: Product) -> None:
    own = process("twice", "ขอเปลี่ยนงบ").start().user_task("ask", name="ขอ", groups=STRATEGY, form="amount")
    own.user_task("see", name="พิจารณา", groups=GOVERNOR, form="why").exclusive("x")
    own.flow_if('=outcome = "return"').to("ask").at("x").otherwise().end()
    why = _form("why", _outcome("approve", "return"), {"type": "textarea", "key": "comment", "label": "เหตุผล"})
    product.engine.deploy(own.file() | why | _form("amount", {"type": "number", "key": "sum", "label": "วงเงิน"}))
    author, governor = _as(product, STRATEGY), _as(product, GOVERNOR)
    first = author.post("/start", {"process": "twice", "unit": "TH", "v:subject": "ฝายแม่ตุ๋ย"}).location
    run = product.engine.instances(process_id="twice")[0].id

    def finish(who: Browser, **typed: str) -> str:
        (task,) = product.engine.tasks(instance_id=run)
        if who is governor:
            who.post(f"/tasks/{task.id}/claim")
        page = who.get(f"/tasks/{task.id}").text
        sent = {f"v:{name}": value for name, value in typed.items()}
        assert who.post(f"/tasks/{task.id}/complete", sent).status_code == 303  # the author has never taken it
        product.engine.run_due()
        return page

    pages = [
        finish(author, sum="900000"),
        finish(governor, outcome="return", comment="ลดวงเงิน"),
        finish(author, sum="750000"),
    ]
    pages.append(finish(governor, outcome="approve"))

    assert all(f"เรื่องที่ {run}<" in page for page in pages)
    assert re.search("data-changed.*750,000.*เดิม.*900,000.*data-past.*900,000.*ส่งกลับแก้ไข", pages[-1], re.DOTALL)
    assert re.search(
        'data-request-state="finished".*750,000.*data-past open.*900,000', author.get(first).text, re.DOTALL
    )
    assert author.get(f"/tasks?q=เรื่องที่ {run}").text.count(f"· เรื่องที่ {run}<") == 2
    assert author.get(f"/tasks?q=case {run}").text.count(f"· เรื่องที่ {run}<") == 2


def test_only_the_starter_withdraws_a_case_and_only_while_it_runs(product: Product) -> None:
    office, _name = _agencies(product)[1]
    starter = product.holder(f"agency@{office}")
    with product.engine.unit_of_work(starter.actor) as uow:
        case = start_case(uow, NewCase("change", "เรื่องซ้ำ", "TH-52", office))
    (request,) = product.engine.tasks(instance_id=case.id)
    check = _do(product, case.id, what="ย้ายฝาย")
    agency = _as(product, f"agency@{office}")
    url = f"/withdraw/case/{case.id}"

    assert all(url in agency.get(page).text for page in ("/start", f"/tasks/{request.id}"))
    assert check.name in agency.get(url).text
    for position in (STRATEGY, ADMIN):
        assert _as(product, position).post(url, {"reason": "ยื่นซ้ำ"}).status_code == 404
    assert agency.post(url, {"reason": "ยื่นซ้ำ"}).status_code == 303

    assert not product.engine.tasks(instance_id=case.id)
    explanation = _as(product, STRATEGY).get(f"/tasks/{check.id}").text
    assert "ยื่นซ้ำ" in explanation
    assert starter.name in explanation
    product.engine.run_due()
    assert "ยื่นซ้ำ" in _as(product, STRATEGY).get("/notifications").text
    reopen = f"/tasks/{request.id}/withdraw"
    assert reopen not in agency.get(f"/tasks/{request.id}").text
    assert "/corrections/" in agency.get(reopen).text
    own_cases = agency.get("/start").text
    assert re.search("เรื่องซ้ำ.*ยื่นซ้ำ", own_cases, re.DOTALL)
    assert url not in own_cases
    assert "data-refusal" in agency.get(url).text
