"""Validation, migration and the “Stuck” page report a missing variable, and a repair supplies it."""

from __future__ import annotations

import json
import re
from decimal import Decimal
from typing import Any

import pytest
from lxml import html

from saanphaen.engine.validation import validate
from saanphaen.web.core.display.instance_labels import table_fault_of
from saanphaen.web.core.task_forms import TaskForm, parse_form
from saanphaen.web.processes.text.expressions.result_roles import assignee_for_role
from saanphaen.workflows import install
from saanphaen.workflows.organization.custom_cases import NewCase, offices_for, start_case
from saanphaen.workflows.processes.tasks.drafts import save_draft
from tests.support.engine.bpmn import Builder, process
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.migration_pages import confirmation
from tests.support.processes.repairs import WHY, hidden_preview_fields, preview_and_repair, require_two_person_approval
from tests.support.processes.statutory_step import SECOND
from tests.support.processes.unassigned import as_earlier_releases
from tests.support.product import Product, disable_two_person_rule
from tests.support.web import Browser

ADMIN, OFFICE = "system_admin@TH", "หน่วยงานเจ้าของเรื่อง"
DAYS = {"type": "number", "key": "days", "label": "จำนวนวันเดินทาง"}
TABLE = b"""<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="ds" name="d" namespace="d">
<decision id="long" name="long"><decisionTable id="t" hitPolicy="FIRST">
<input id="i"><inputExpression id="ie" typeRef="number"><text>days</text></inputExpression></input><output id="o" name="o"/>
<rule id="r"><inputEntry id="a"><text>&gt; 5</text></inputEntry><outputEntry id="b"><text>true</text></outputEntry></rule>
</decisionTable></decision></definitions>"""


def _forms(field: dict[str, Any] = DAYS) -> dict[str, bytes]:
    asked = {"ask": [field], "plain": []}
    return {f"{name}.form": json.dumps({"id": name, "components": some}).encode() for name, some in asked.items()}


def _asking(key: str) -> Builder:
    return (
        process(key).start().user_task("ask", name="ยื่นคำขอ", groups=assignee_for_role("province_strategy"), form="ask")
    )


def _forking(condition: str) -> dict[str, bytes]:
    built = _asking("fork").exclusive("long").flow_if(condition).end("yes")
    return built.at("long").otherwise().end("no").file()


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


@pytest.fixture(scope="module")
def admin(product: Product) -> Browser:
    return product.browser(product.holder(ADMIN).actor.id, ADMIN)


def _start(product: Product, key: str) -> str:
    with product.engine.unit_of_work() as uow:
        return start_case(uow, NewCase(key, "ไปราชการ", "TH-52")).id


@pytest.mark.parametrize("for_two", [False, True])
def test_a_task_without_an_office_is_foreseen_told_and_fixed(
    product: Product, admin: Browser, *, for_two: bool
) -> None:
    engine, key = product.engine, f"travel{for_two:d}"
    engine.deploy(_asking(key).end().file() | _forms())
    run = _start(product, key)
    paying = _asking(key).user_task("pay", name=f"ตรวจงบ {key}", groups=assignee_for_role("agency"), form="plain")
    engine.deploy(paying.end().file() | _forms())
    with engine.reading() as read:
        old, new = read.instances.get(run).definition_id, read.deployments.latest(key).id
        office = (offices_for(read.session, read.deployments.process(new), [ADMIN], "TH-52") or [])[0].code

    (lacks,) = re.findall("data-lacks.*", admin.get(f"/processes/{old}/migrate").text)
    assert f"“ตรวจงบ {key}” ต้องใช้ข้อมูล “{OFFICE}”" in lacks
    admin.post(f"/processes/{old}/migrate", {"run": run, "reason": WHY})
    engine.run_due()
    with as_earlier_releases():
        engine.complete(engine.tasks(instance_id=run)[0].id, {})
    engine.run_due()

    stuck, remedy = admin.get("/operations").text, f"/processes/instances/{run}/repair?value=starting_office"
    assert "ไม่มีสิ่งใดติดขัด" not in stuck
    assert remedy in stuck
    assert f"“ตรวจงบ {key}” ไม่ถึงผู้ใด" in admin.get("/notifications").text
    assert f'value="{office}"' in admin.get(remedy).text

    with engine.unit_of_work() as uow:
        disable_two_person_rule(uow)
    if for_two:
        require_two_person_approval(admin, "set_variables")
    office_: Any = product
    done = preview_and_repair(
        admin, office_, run, "set", entry="starting_office", **{"v:new%3Astarting_office": office}
    )
    if for_two:
        second = product.browser(SECOND, ADMIN)
        waiting = second.get("/approvals").text
        assert (f'href="{done.location}"' in waiting, "ไม่มีคำขอที่รออนุมัติ" in waiting) == (True, False)
        second.post(f"{done.location}/approved", hidden_preview_fields(second.get(done.location).text))

    assert [task.candidate_groups for task in engine.tasks(instance_id=run)] == [(f"agency@{office}",)]
    assert remedy not in admin.get("/operations").text


@pytest.mark.parametrize(
    ("condition", "field", "found"),
    [
        ("= days > 5", DAYS, True),
        ('= days > 5 and unit = "TH-52"', DAYS, True),
        ("= days > 5", DAYS | {"validate": {"required": True}}, False),
        ("= days != null and days > 5", DAYS, False),
        ('= days = "many"', DAYS | {"type": "textfield"}, False),
        ('= contains(days, "many")', DAYS | {"type": "textfield"}, True),
        ("", DAYS, True),
    ],
)
def test_a_compared_answer_that_may_be_blank_is_found(condition: str, field: dict[str, Any], *, found: bool) -> None:
    deciding = _asking("fork").decide("long", "long", result="r").end().file() | {"long.dmn": TABLE}
    problems = validate(
        (_forking(condition) if condition else deciding) | _forms(field), rules=install.rules()
    ).problems

    told = [(one.element_id, one.facts["name"], one.facts["other"]) for one in problems if "blank" in one.rule]
    assert told == [("ask", DAYS["label"], "long")] * found


def test_the_incident_of_a_blank_names_its_question(product: Product, admin: Browser) -> None:
    product.engine.deploy(_forking("= days > 5") | _forms())
    product.engine.complete(product.engine.tasks(instance_id=_start(product, "fork"))[0].id, {"days": None})

    assert "ข้อมูลที่เว้นว่างไว้: “จำนวนวันเดินทาง (ยื่นคำขอ)”" in admin.get("/operations").text


def test_a_table_with_more_results_than_its_step_takes_is_at_fault(product: Product) -> None:
    rule = TABLE[TABLE.index(b"<rule") : TABLE.index(b"</decisionTable>")]
    table = TABLE.replace(rule, rule + rule.replace(b'id="', b'id="second_')).replace(b"FIRST", b"COLLECT")
    diagram = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="d"
    xmlns:c="http://camunda.org/schema/1.0/bpmn"><process id="single" isExecutable="true"><startEvent id="s"/>
    <businessRuleTask id="b" c:decisionRef="long" c:resultVariable="r" c:mapDecisionResult="singleEntry"/>
    <sequenceFlow id="f" sourceRef="s" targetRef="b"/><sequenceFlow id="g" sourceRef="b" targetRef="e"/>
    <endEvent id="e"/></process></definitions>"""
    with product.engine.unit_of_work() as uow:
        uow.deployments.deploy_approved({"single.bpmn": diagram, "long.dmn": table})

    run = product.engine.start("single", {"days": 9})

    (incident,) = product.engine.incidents(instance_id=run.id)
    assert table_fault_of(incident) == "The table gives more results than its step can use."


@pytest.mark.parametrize("name", ["dayz", "trip.dayz"])
def test_the_incident_of_a_misspelt_name_leads_to_a_corrected_diagram(product: Product, admin: Browser, name) -> None:
    engine, key = product.engine, f"misspelt{len(name)}"

    def deploy(read_name: str) -> int:
        asking = process(key).start()
        asking.user_task("ask", groups=assignee_for_role("province_strategy"), form="ask", outputs=outputs)
        fork = asking.exclusive("long").flow_if(f"= {read_name} > 5").end("yes").at("long").otherwise().end("no")
        return engine.deploy(fork.file() | _forms()).definitions[0].id

    outputs = {"trip": "={days: days}"}
    faulty, case = deploy(name), _start(product, key)
    engine.complete(engine.tasks(instance_id=case)[0].id, {"days": 7})
    (incident,) = (incident for incident in engine.incidents() if incident.instance_id == case)
    pages = ("/operations", f"/operations/{incident.id}")

    for address in pages:
        page = admin.get(address)
        assert f"“{name}” แต่ไม่มีขั้นตอนใดในรุ่นนี้กำหนดค่าให้" in page.text
        assert f"“{name}” โปรดกรอกข้อมูล" not in page.text
        editor = OpenForm(admin, page, "definition").send().location
        with engine.reading() as read:
            assert read.drafts.get(int(re.search(r"/drafts/(\d+)", editor)[1])).base_id == faulty
    deploy("trip.days")

    links = f"//a[contains(@href, '/{faulty}/migrate')]/@href"
    (link,), (same_link,) = (html.fromstring(admin.get(address).text).xpath(links) for address in pages)
    assert link == same_link
    admin.post(f"/processes/{faulty}/migrate", confirmation(admin.get(link).text))
    engine.run_due()
    assert engine.instance(case).state == "completed"


@pytest.mark.parametrize(("typed", "days"), [("๗ วัน", Decimal(7)), ("7 เดือน", None), ("7วัน3", None)])
def test_a_number_may_have_the_unit_that_its_label_says(product: Product, typed: str, days: Decimal | None) -> None:
    form = TaskForm(parse_form(_forms()["ask.form"]), evaluate=product.engine.evaluate, today=product.day())

    bound = form.submit({}, {"v:days": [typed]})

    assert (bound.values.get("days"), bool(bound.errors)) == (days, days is None)


def test_a_migration_leaves_no_open_task_to_nobody(product: Product, admin: Browser) -> None:
    def deploy(role: str) -> int:
        built = (
            process("moved").start().user_task("sign", name="ลงนามคำสั่ง", groups=assignee_for_role(role), form="plain")
        )
        product.engine.deploy(built.end().file() | _forms())
        with product.engine.reading() as read:
            return read.deployments.latest("moved").id

    old, run = deploy("governor"), _start(product, "moved")
    product.engine.run_due()
    deploy("agency")

    admin.post(f"/processes/{old}/migrate", {"run": run, "reason": WHY})
    product.engine.run_due()

    (task,) = product.engine.tasks(instance_id=run)
    assert (task.definition_id, task.candidate_groups) == (old, ("governor@TH-52",))


def test_a_missing_office_creates_an_incident_whose_page_offers_the_offices(product: Product, admin: Browser) -> None:
    built = (
        process("officeless").start().user_task("pay", name="ตรวจงบ", groups=assignee_for_role("agency"), form="plain")
    )
    product.engine.deploy(built.end().file() | _forms())
    run = product.engine.start("officeless", {"unit": "TH-52"}).id

    (incident,) = (one for one in product.engine.incidents() if one.instance_id == run)
    (address,) = set(re.findall(rf'href="(/operations[^"]*/{incident.id})"', admin.get("/operations").text))
    assert 'value="TH-52-AGRI"' in admin.get(address).text

    product.engine.set_variables(run, {"starting_office": "TH-52-AGRI"})
    assert [task.candidate_groups for task in product.engine.tasks(instance_id=run)] == [("agency@TH-52-AGRI",)]


@pytest.mark.parametrize(("field", "version"), [("title", 1), ("days", 2)])
def test_a_case_that_leaves_a_form_after_the_preview_is_migrated_only_with_the_needed_value(
    product: Product, admin: Browser, field: str, version: int
) -> None:
    engine, key = product.engine, f"late-{field}"

    def checked() -> Builder:
        return _asking(key).user_task("check", groups=assignee_for_role("province_strategy"), form="plain")

    engine.deploy(checked().end("no").file() | _forms(DAYS | {"key": field}))
    run = _start(product, key)
    forked = checked().exclusive("long").flow_if("= days > 5").end("yes").at("long").otherwise().end("no")
    engine.deploy(forked.file() | _forms())
    address = f"/processes/{engine.instance(run).definition_id}/migrate"
    fields = confirmation(admin.get(address).text)

    engine.complete(engine.tasks(instance_id=run)[0].id, {field: 3})
    result = admin.post(address, fields).location
    engine.run_due()

    assert engine.instance(run).version == version
    assert ("ผ่านขั้นตอน “ยื่นคำขอ” ไปแล้ว" in admin.get(result).text) == (version == 1)


def test_the_incident_of_a_failed_calculation_names_its_question(product: Product, admin: Browser) -> None:
    product.engine.deploy(_forking("= if 10 / days > 5 then true else false") | _forms())
    product.engine.complete(product.engine.tasks(instance_id=_start(product, "fork"))[0].id, {"days": 0})

    assert "ข้อมูลที่ใช้คำนวณไม่ได้: “จำนวนวันเดินทาง (ยื่นคำขอ)” โปรดแก้ไข" in admin.get("/operations").text


@pytest.mark.parametrize("answers", [{"days": None}, {}])
def test_a_blank_or_hidden_answer_fails_a_test_for_equality(product: Product, answers: dict[str, None]) -> None:
    product.engine.deploy(_forking("= days = 5") | _forms())
    case = _start(product, "fork")

    product.engine.complete(product.engine.tasks(instance_id=case)[0].id, answers)

    assert product.engine.instance(case).state == "completed"


def _table(kind_cell: str) -> bytes:
    kind = '<input id="k"><inputExpression id="ke"><text>kind</text></inputExpression></input><output'
    cell = f'<inputEntry id="c"><text>{kind_cell}</text></inputEntry><outputEntry'
    return TABLE.replace(b"<output ", f"{kind} ".encode()).replace(b"<outputEntry", cell.encode())


@pytest.mark.parametrize(
    ("number", "cell", "condition", "is_needed"),
    [
        (1, "-", "true", False),
        (2, 'not("a")', "true", False),
        (3, "&gt; 3", "true", True),
        (4, "-", 'kind = "a"', False),
        (5, "-", "kind > 3", True),
    ],
)
def test_the_preview_objects_only_to_an_empty_answer_on_which_a_step_would_fail(
    product: Product, admin: Browser, number: int, cell: str, condition: str, *, is_needed: bool
) -> None:
    engine, key = product.engine, f"needs{number}"
    fields = [DAYS, {"type": "number" if is_needed else "textfield", "key": "kind", "label": "ประเภท"}]
    forms = _forms() | {"ask.form": json.dumps({"id": "ask", "components": fields}).encode()}

    def checked() -> Builder:
        return _asking(key).user_task("check", groups=assignee_for_role("province_strategy"), form="plain")

    engine.deploy(checked().end("no").file() | forms)
    run = _start(product, key)
    engine.complete(engine.tasks(instance_id=run)[0].id, {"days": 9, "kind": None})
    deciding = checked().decide("rule", key, result="long").exclusive("x").flow_if(f"= long and {condition}")
    table = _table(cell).replace(b'id="long"', f'id="{key}"'.encode())
    engine.deploy(deciding.end("yes").at("x").otherwise().end("no").file() | forms | {"long.dmn": table})
    address = f"/processes/{engine.instance(run).definition_id}/migrate"

    page = admin.get(address).text

    assert ("data-lacks" in page, "run" not in confirmation(page)) == (is_needed, is_needed)
    admin.post(address, confirmation(page) | {"run": run})
    engine.run_due()
    engine.complete(engine.tasks(instance_id=run)[0].id, {})
    assert bool(engine.incidents(instance_id=run)) == is_needed


def test_an_own_field_named_kind_has_only_its_own_options(product: Product, admin: Browser) -> None:
    kind = {"type": "select", "key": "kind", "label": "ประเภท", "values": [{"value": "car", "label": "รถยนต์"}]}
    product.engine.deploy(_asking("kinds").end().file() | _forms(kind))

    page = html.fromstring(admin.get(f"/processes/instances/{_start(product, 'kinds')}/repair?value=kind").text)

    assert page.xpath("//select[@name='v:new%3Akind']/option[@value!='']/@value") == ["car"]


@pytest.mark.parametrize(
    ("new_key", "is_typed", "is_named"), [("days", True, False), ("nights", False, False), ("nights", True, True)]
)
def test_the_preview_names_the_typed_answers_that_will_go(
    product: Product, admin: Browser, new_key: str, *, is_typed: bool, is_named: bool
) -> None:
    engine, key = product.engine, f"typed-{new_key}{is_typed:d}"
    engine.deploy(_asking(key).end().file() | _forms())
    (task,) = engine.tasks(instance_id=_start(product, key))
    with engine.unit_of_work() as uow:
        person = product.holder("province_strategy@TH-52").actor.id
        save_draft(uow.session, task.id, {"v:days": ["73519" if is_typed else ""]}, person_id=person, now=uow.now)
    engine.deploy(_asking(key).end().file() | _forms(DAYS | {"key": new_key, "label": "จำนวนคืน"}))

    page = admin.get(f"/processes/{task.definition_id}/migrate").text

    named = ["“จำนวนวันเดินทาง”" in line.text_content() for line in html.fromstring(page).xpath("//*[@data-loses]")]
    assert (named, "73519" in page) == ([True] * is_named, False)
