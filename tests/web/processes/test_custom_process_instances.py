"""Instances of custom processes: ad-hoc work, parallel steps, automated steps and who started them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from saanphaen.engine import NotAuthorized, ProcessEngine
from saanphaen.engine.validation import validate
from saanphaen.web.cli import cli
from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.product import Product
from tests.support.web import Browser

ADMIN, STRATEGY, GOVERNOR = "system_admin@TH", "province_strategy@TH-52", "governor@TH-52"
PLANS, RULES = '="province_strategy@" + unit', '="governor@" + unit'
OUTCOMES = [
    {"value": "approve", "label": "เห็นชอบ"},
    {"value": "return", "label": "ส่งกลับ"},
    {"value": "x", "label": "ทบทวน"},
]
FIELDS = {
    "say": [{"type": "textfield", "key": "opinion", "label": "ความเห็น"}],
    "rule": [{"type": "radio", "key": "outcome", "label": "ผล", "values": OUTCOMES, "saanphaen": {"role": "outcome"}}],
    "none": [],
}
FORMS = {
    f"{name}.form": json.dumps({"id": name, "type": "default", "components": fields}).encode()
    for name, fields in FIELDS.items()
}


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


def _as(product: Product, position: str) -> Browser:
    return product.browser(product.holder(position).actor.id, position)


def _start(product: Product, built: Builder, key: str, subject: str, unit: str = "TH-52") -> str:
    deploy_unchecked(product.engine, built.file() | FORMS)
    assert _as(product, ADMIN).post("/start", {"process": key, "unit": unit, "v:subject": subject}).status_code == 303
    return product.engine.instances(process_id=key)[0].id


def _do(product: Product, run: str, step: str, **answers: str) -> None:
    (task,) = (one for one in product.engine.tasks(instance_id=run) if one.element_id == step)
    words = {one["value"]: one["label"] for one in OUTCOMES}
    with product.engine.unit_of_work(product.holder(task.candidate_groups[0]).actor) as uow:
        uow.tasks.complete(task.id, answers, outcome=answers.get("outcome"), comment=answers.get("why"), words=words)


def _open(product: Product, run: str) -> list[str]:
    return sorted(one.element_id for one in product.engine.tasks(instance_id=run))


def _hidden(text: str) -> dict[str, str]:
    return dict(re.findall(r'name="(ad_hoc|seen|inbox|effects)" value="([^"]*)"', text))


def test_optional_work_is_with_those_who_do_it_and_ending_it_asks_first(product: Product) -> None:
    built = process("survey").start()
    inside = built.inner().user_task("visit", name="ลงพื้นที่", groups=PLANS, form="none")
    run = _start(
        product, built.ad_hoc("field", inside).user_task("after", groups=RULES, form="none").end(), "survey", "ฝายแม่วัง"
    )
    planner, address = _as(product, STRATEGY), f"/processes/instances/{run}/choose"

    inbox = planner.get("/tasks").text
    assert re.search("data-optional.*ฝายแม่วัง.*เริ่ม “ลงพื้นที่”", inbox, re.DOTALL)
    for other in (GOVERNOR, "province_strategy@TH-50", ADMIN):
        assert "data-optional" not in _as(product, other).get("/tasks").text
    assert _as(product, GOVERNOR).post(address, _hidden(inbox) | {"element": "visit"}).status_code == 403
    with pytest.raises(NotAuthorized):
        product.engine.conclude(run, "field", actor=product.holder("province_strategy@TH-50").actor)
    assert "data-optional" not in planner.get(f"/tasks?runs_after={run}").text
    assert planner.post(address, _hidden(inbox) | {"element": "visit"}).location.startswith("/tasks")

    done = _hidden(planner.get("/tasks").text) | {"element": ""}
    asked = planner.post(address, done)
    assert (asked.status_code, "ลงพื้นที่" in asked.text, _open(product, run)) == (200, True, ["visit"])
    for _sent in range(2):
        assert planner.post(address, done | _hidden(asked.text)).status_code == 303
    assert _open(product, run) == ["after"]
    assert planner.post(address, _hidden(inbox) | {"element": "visit"}).status_code == 303
    assert "data-optional" not in planner.get("/tasks").text


def _side_by_side(
    first: str = "say", second: str = "say", gateway: str = "parallel", **more: dict[str, str]
) -> Builder:
    built = getattr(process("both").start(), gateway)("fork").user_task("a", name="ก", groups=PLANS, form=first)
    getattr(built, gateway)("join").user_task("last", groups=RULES, form="say").end()
    built.at("fork").user_task("wait", groups=PLANS, form="none")
    result: Builder = built.user_task("b", name="ข", groups=RULES, form=second, **more).to("join")
    return result


def test_steps_side_by_side_that_give_the_same_result_are_found() -> None:
    def found(files: dict[str, bytes]) -> list[tuple[str | None, ...]]:
        problems = validate(files, rules=install.rules()).problems
        return [
            (one.element_id, one.facts["other"], one.facts["value"]) for one in problems if one.rule == "result_shared"
        ]

    beside = process("p").start().user_task("a", groups=PLANS, form="say").end()
    beside.boundary("a", "late", interrupting=False, signal="s").user_task("b", groups=RULES, form="say").end("e")
    within = process("p").start().parallel("fork").user_task("a", groups=PLANS, form="say").end().at("fork")
    within.sub("part", within.inner().start("s").user_task("b", groups=RULES, form="say").end("e")).end("z")

    for built in (_side_by_side(), _side_by_side(gateway="inclusive"), beside, within):
        assert found(built.file() | FORMS) == [("b", "a", "opinion")]
    for built in (_side_by_side("rule"), _side_by_side(gateway="exclusive"), _side_by_side(outputs={"b": "=opinion"})):
        assert found(built.file() | FORMS) == []
    assert [one for key in PLANNING_CYCLE_PROCESSES for one in found(bundle(key))] == []


def test_answers_of_several_that_nothing_collects_are_found() -> None:
    def found(files: dict[str, bytes]) -> list[str]:
        problems = validate(files, rules=install.rules()).problems
        return [one.facts["value"] for one in problems if one.rule == "answers_not_collected"]

    def asked(**more: str) -> dict[str, bytes]:
        return process("p").start().user_task("a", groups=PLANS, form="say", each="=xs", **more).end().file() | FORMS

    assert (found(asked()), found(asked(collect="all", result="=opinion"))) == (["opinion"], [])
    assert [one for key in PLANNING_CYCLE_PROCESSES for one in found(bundle(key))] == []


def test_each_of_two_reviewers_gives_their_own_answer_and_both_are_read(product: Product) -> None:
    run = _start(product, _side_by_side(), "both", "ถนน")
    _do(product, run, "wait")
    _do(product, run, "a", opinion="งบสูงเกินไป")
    governor, (second,) = _as(product, GOVERNOR), product.engine.tasks(instance_id=run)
    governor.post(f"/tasks/{second.id}/claim")
    form = governor.get(f"/tasks/{second.id}").text
    (field,) = re.findall(r'<input[^>]*name="v:opinion"[^>]*>', form)
    assert "งบสูงเกินไป" not in field

    _do(product, run, "b", opinion="ควรทำทันที")

    last = governor.get(f"/tasks/{product.engine.tasks(instance_id=run)[0].id}").text
    answers = last.partition("data-request-answers")[2].partition("</section>")[0]
    assert re.search("งบสูงเกินไป.*ควรทำทันที", answers, re.DOTALL)


def test_work_that_nobody_takes_stays_stuck_after_a_retry_and_is_named(product: Product) -> None:
    run = _start(
        product,
        process("mail", "ส่งหนังสือ").start().service_task("send", "external.mail").end(),
        "mail",
        "เชิญประชุม",
        "TH",
    )
    others = [product.engine.start("mail", business_key=key).id for key in ("ลป 0017/9", None)]
    product.clock.advance(minutes=1)
    product.engine.run_due()
    admin, (case,) = _as(product, ADMIN), product.engine.incidents(instance_id=run)

    assert admin.post(f"/operations/{case.id}/retry").location == f"/operations/{case.id}"

    titles = re.findall(r'href="/operations/\d+" data-row-link>([^<]*)', admin.get("/operations").text)
    assert sorted(titles) == ["ส่งหนังสือ · ลป 0017/9", f"ส่งหนังสือ · เรื่องเลขที่ {others[1]}", "เชิญประชุม"]


@pytest.mark.parametrize("back", ["return", "x"])
def test_who_has_started_a_matter_hears_that_it_is_back_and_that_it_is_over(product: Product, back: str) -> None:
    built = process("ask").start().user_task("write", groups=PLANS, form="none")
    built.user_task("rule", name="พิจารณา", groups=RULES, form="rule").exclusive("how").flow_if(
        '=outcome = "approve"'
    ).end()
    run = _start(product, built.at("how").otherwise().to("write"), "ask", f"ขอเงิน {back}")
    for answers in ({"outcome": back, "why": "ขาดแผนที่"}, {"outcome": "approve"}):
        _do(product, run, "write")
        product.engine.run_due()
        _do(product, run, "rule", **answers)
        product.engine.run_due()

    with product.engine.reading() as read:
        told = [
            one.facts
            for one in list_notifications(read.session, product.holder(ADMIN).actor.id)
            if one.kind is MessageKind.OWN_MATTER
        ]
    assert [
        (one["how"], one["word"], one["reason"]) for one in told if f"ขอเงิน {back}" in str(one["business_key"])
    ] == [
        ("completed", "", ""),  # An unmarked end must not suggest approval.
        ("returned", "ส่งกลับ" if back == "return" else "ทบทวน", "ขาดแผนที่"),
    ]
    assert re.search("คำขอสิ้นสุดแล้ว.*ขาดแผนที่", _as(product, ADMIN).get("/notifications").text, re.DOTALL)


def test_the_starter_is_told_when_the_end_of_a_case_is_taken_back(product: Product) -> None:
    built = process("permit").start().user_task("rule", groups=RULES, form="none").end()
    (task,) = product.engine.tasks(instance_id=_start(product, built, "permit", "ขอใช้ห้อง"))
    governor = product.holder(GOVERNOR).actor
    with product.engine.unit_of_work(governor) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, {})
    product.engine.run_due()

    with product.engine.unit_of_work(governor) as uow:
        uow.reopenings.reopen(task.id, reason="ผิดเรื่อง")
    product.engine.run_due()

    with product.engine.reading() as read:
        notices = list_notifications(read.session, product.holder(ADMIN).actor.id)
    facts = {
        notice.facts["how"]: notice.facts for notice in notices if notice.facts.get("business_key") == task.business_key
    }
    assert facts["reopened"]["reason"] == "ผิดเรื่อง"
    assert facts["completed"]["withdrawn"]


@pytest.fixture
def engine(tmp_path: Path) -> Iterator[ProcessEngine]:
    """An installation on the clock of the machine, as commands have it."""
    with closing(install.open_engine(f"sqlite:///{tmp_path}/test.db", deploy=True)) as opened:
        yield opened


def test_commands_start_a_process_and_send_a_signal(engine: ProcessEngine, tmp_path: Path) -> None:
    def run(*words: str, given: str = "") -> Result:
        settings = {
            "SAANPHAEN_DATABASE_URL": f"sqlite:///{tmp_path}/test.db",
            "SAANPHAEN_DATA_DIR": str(tmp_path / "data"),
        }
        return CliRunner(env=settings).invoke(cli, words, input=given)

    built = process("flood").start().catch("wait", signal="น้ำท่วม").user_task("go", groups=PLANS, form="none").end()
    engine.deploy(built.file() | FORMS)
    start = ("start", "flood", "--subject", "เฝ้าระวัง", "--once", "1", "--variables", "-")

    assert run(*start, given="{}").exit_code == 2  # its roles are at a province
    assert run("start", "provincial-plan", "--subject", "x").exit_code == run("signal", "น้ำท่วม").exit_code == 1
    assert [run(*start, "--unit", "TH-52", given='{"depth": 2}').exit_code for _ in range(2)] == [0, 0]
    assert run("signal", "น้ำท่วม", "--variables", "-", given='{"river": "วัง"}').exit_code == 0

    (found,) = engine.instances(process_id="flood")
    known = engine.variables(found.id)
    assert (known["depth"], known["river"], known["matter"]) == (2, "วัง", "เฝ้าระวัง")
    assert engine.tasks(instance_id=found.id)[0].candidate_groups == (STRATEGY,)
