"""The result of a request comes from the ends that it reached."""

import datetime as dt
import json

import pytest
from sqlalchemy import select

from saanphaen.engine import DiagramSteps, RepairAct, RepairPlan, RepairStep
from saanphaen.engine.validation import validate
from saanphaen.workflows import install
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.custom_cases import withdraw_case
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.processes.requests.marks import RESULT_SETTING
from saanphaen.workflows.processes.tasks.timeouts import find_timeouts
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.processes.request_runs import (
    FORMS,
    GOVERNOR,
    HEAD,
    PLANNER,
    complete,
    deploy,
    ending_of,
    let_an_hour_pass,
    open_task,
    start,
    withdraw,
)

REFUSES = '=outcome = "reject"'


@pytest.fixture(scope="module")
def product(shared_product):
    return shared_product


def asking(key):
    return process(key).start().user_task("ask", groups=PLANNER, form="ask")


def decision(builder, step, position=HEAD, condition=REFUSES, **refusal):
    """Add an approval whose refusal leads to the end `STEP_no`. The caller goes on from its agreement."""
    builder.user_task(step, name=step, groups=position, form="decide").exclusive(f"{step}_decided")
    return builder.flow_if(condition).end(f"{step}_no", **refusal).at(f"{step}_decided").otherwise()


def sent(product, key):
    request_id = start(product, key)
    complete(product, request_id, "ask")
    return request_id


def result(product, request_id):
    ending = ending_of(product.engine, request_id)
    return ending and (ending.result, ending.step, ending.word)


@pytest.mark.both_databases
def test_each_mark_gives_its_result_with_its_cause(product):
    builder = decision(asking("marked"), "head").end().boundary("head", "timer", timer="PT1H").end("late")
    deploy(product, builder, end="approved", head_no="refused", late="lapsed")
    approved, refused, cancelled, lapsed = (sent(product, "marked") for _request in range(4))
    task = open_task(product, lapsed, "head")
    with product.engine.reading() as read:
        timeout = find_timeouts(read, [task])[task.id]
    assert (timeout.result, (timeout.at - task.created_at).seconds) == ("lapsed", 3600)
    assert result(product, approved) is None

    complete(product, approved, "head", "approve")
    complete(product, refused, "head", "reject", "ไม่มีงบ")
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        withdraw_case(uow, cancelled, "ยืมได้")
    let_an_hour_pass(product)

    assert result(product, approved) == ("approved", "head", "เห็นชอบ")
    assert result(product, refused) == ("refused", "head", "ไม่เห็นชอบ")
    assert result(product, lapsed) == ("lapsed", "head", "")
    assert ending_of(product.engine, refused).reason == "ไม่มีงบ"
    ending = ending_of(product.engine, cancelled)
    assert (ending.result, ending.person_id, ending.reason) == ("cancelled", product.holder(PLANNER).actor.id, "ยืมได้")


def test_an_unmarked_end_cites_no_agreement_and_an_old_refusal_is_recognised(product):
    old = decision(asking("old"), "head", condition='={outcome: outcome}.outcome = "reject"', terminate="yes")
    deploy(product, old.end(), {"end": "จบ"})
    agreed, refused = sent(product, "old"), sent(product, "old")

    complete(product, agreed, "head", "approve")
    complete(product, refused, "head", "reject")

    assert (result(product, agreed), ending_of(product.engine, agreed).end_name) == (("finished", "", ""), "จบ")
    assert result(product, refused)[0] == "refused"


@pytest.mark.parametrize(
    ("marks", "head", "expected"),
    [
        ({"head_no": "refused"}, "reject", "refused"),
        ({"head_no": "refused"}, "approve", "approved"),
        ({}, "reject", "finished"),
        ({"late": "lapsed"}, None, "lapsed"),
        ({}, None, "finished"),
    ],
)
def test_a_later_approval_on_a_parallel_path_hides_no_objection_or_expiry(product, marks, head, expected):
    builder = decision(asking("both").parallel("fork"), "head").end("head_done")
    builder.boundary("head", "timer", timer="PT1H").end("late")
    builder.at("fork").user_task("governor", groups=GOVERNOR, form="decide").end()
    deploy(product, builder, end="approved", **marks)
    request_id = sent(product, "both")

    complete(product, request_id, "head", head) if head else let_an_hour_pass(product)
    complete(product, request_id, "governor", "approve")

    assert result(product, request_id)[0] == expected


def test_the_end_of_a_reminder_does_not_count(product):
    builder = decision(asking("reminded"), "head").end()
    builder.boundary("head", "timer", interrupting=False, timer="PT1H").end("reminder")
    deploy(product, builder, end="approved")
    request_id = sent(product, "reminded")
    with product.engine.reading() as read:
        assert find_timeouts(read, [open_task(product, request_id, "head")]) == {}

    let_an_hour_pass(product)
    complete(product, request_id, "head", "approve")

    assert result(product, request_id) == ("approved", "head", "เห็นชอบ")


@pytest.mark.parametrize("is_called", [False, True])
@pytest.mark.parametrize(
    ("head", "appeal", "outer", "expected"),
    [
        ("reject", False, "approved", "refused"),
        ("reject", True, "approved", "approved"),
        ("approve", False, "finished", "finished"),
        ("approve", False, "approved", "approved"),
    ],
)
def test_an_inner_end_refuses_unless_somebody_agrees_later_and_never_approves(
    product, *, is_called, head, appeal, outer, expected
):
    builder = asking("outer")
    inner_marks = {"inner_end": "approved", "head_no": "refused"}
    if is_called:
        deploy(product, decision(process("inner").start(), "head").end("inner_end"), **inner_marks)
        builder.call("part", "inner")
    else:
        builder.sub("part", decision(builder.inner().start("inner_start"), "head").end("inner_end"))
    if appeal:
        builder.user_task("appeal", groups=GOVERNOR, form="decide")
    deploy(product, builder.end(), end=outer, **({} if is_called else inner_marks))
    request_id = sent(product, "outer")

    complete(product, request_id, "head", head)
    if appeal:
        complete(product, request_id, "appeal", "approve")

    assert result(product, request_id)[0] == expected


def refusing_part(product, builder, *, is_called, refusal=None, **loop):
    """Add a sub-process or call with the approval `head`, and return the marks that the outer diagram needs."""
    if is_called:
        called = decision(process("inner").start(), "head", **refusal or {}).end("inner_end")
        deploy(product, called, head_no="refused")
        builder.call("part", "inner", **loop)
        return {}
    builder.sub(
        "part", decision(builder.inner().start("inner_start"), "head", **refusal or {}).end("inner_end"), **loop
    )
    return {"head_no": "refused"}


@pytest.mark.parametrize("is_called", [False, True])
def test_an_agreement_on_a_parallel_path_overcomes_no_inner_refusal(product, is_called):
    builder = asking("beside").parallel("fork")
    marks = refusing_part(product, builder, is_called=is_called)
    builder.parallel("join").end().at("fork").user_task("governor", groups=GOVERNOR, form="decide").to("join")
    deploy(product, builder, end="approved", **marks)
    request_id = sent(product, "beside")

    complete(product, request_id, "head", "reject")
    complete(product, request_id, "governor", "approve")

    assert result(product, request_id) == ("refused", "head", "ไม่เห็นชอบ")


@pytest.mark.parametrize("is_called", [False, True])
def test_an_agreement_for_another_item_overcomes_no_refusal(product, is_called):
    builder = asking("items")
    marks = refusing_part(product, builder, is_called=is_called, each="=[1, 2]", sequential="true")
    deploy(product, builder.end(), end="approved", **marks)
    request_id = sent(product, "items")

    complete(product, request_id, "head", "reject")
    complete(product, request_id, "head", "approve")

    assert result(product, request_id) == ("refused", "head", "ไม่เห็นชอบ")


@pytest.mark.parametrize("is_called", [False, True])
def test_an_inner_refusal_no_longer_counts_once_its_part_has_run_again(product, is_called):
    builder = asking("twice")
    marks = refusing_part(product, builder, is_called=is_called)
    builder.user_task("read", groups=PLANNER, form="ask").exclusive("again")
    deploy(product, builder.flow_if("=urgent = true").to("part").at("again").otherwise().end(), end="approved", **marks)
    request_id = sent(product, "twice")

    for outcome in ("reject", "approve"):
        complete(product, request_id, "head", outcome)
        complete(product, request_id, "read", urgent=outcome == "reject")

    assert result(product, request_id) == ("approved", "head", "เห็นชอบ")


@pytest.mark.parametrize("is_called", [False, True])
def test_an_inner_error_end_refuses_although_the_error_is_caught(product, is_called):
    builder = asking("caught")
    marks = refusing_part(product, builder, is_called=is_called, refusal={"error": "NO"})
    deploy(product, builder.end().boundary("part", "failed", error="NO").to("end"), end="approved", **marks)
    request_id = sent(product, "caught")

    complete(product, request_id, "head", "reject")

    assert result(product, request_id) == ("refused", "head", "ไม่เห็นชอบ")


def test_a_withdrawn_appeal_overcomes_no_refusal(product):
    builder = asking("appealed")
    marks = refusing_part(product, builder, is_called=False)
    deploy(product, builder.user_task("appeal", groups=GOVERNOR, form="decide").end(), end="approved", **marks)
    request_id = sent(product, "appealed")
    complete(product, request_id, "head", "reject")

    withdraw(product, complete(product, request_id, "appeal", "approve"))
    complete(product, request_id, "appeal", "reject")

    assert result(product, request_id)[0] == "refused"


def test_an_event_that_interrupts_the_process_leaves_no_approval_of_one_path(product):
    builder = asking("cut").parallel("fork").user_task("head", groups=HEAD, form="decide").end()
    builder.at("fork").user_task("governor", groups=GOVERNOR, form="decide").end("governor_done")
    builder.sub("limit", builder.inner().start("timer", timer="PT1H").end("late"), event=True)
    deploy(product, builder, end="approved", governor_done="approved")
    request_id = sent(product, "cut")
    complete(product, request_id, "head", "approve")

    let_an_hour_pass(product)

    assert result(product, request_id) == ("finished", "", "")


def test_a_timer_that_terminates_without_interrupting_is_the_cause_of_a_lapse(product):
    builder = decision(asking("ended"), "head").end()
    builder.boundary("head", "timer", interrupting=False, timer="PT1H").end("late", terminate="yes")
    deploy(product, builder, end="approved", late="lapsed")
    request_id = sent(product, "ended")

    let_an_hour_pass(product)

    assert result(product, request_id) == ("lapsed", "head", "")


def test_an_announced_timeout_follows_the_due_date_of_its_own_step(product):
    builder = asking("due").parallel("fork").user_task("head", groups=HEAD, form="decide").end()
    builder.at("fork").user_task("governor", groups=GOVERNOR, form="decide").end("governor_done")
    builder.boundary("governor", "timer", timer="P7D").end("late", terminate="yes")
    deploy(product, builder, due_timer="timer", late="lapsed")
    request_id = sent(product, "due")
    head, governor = (open_task(product, request_id, step).id for step in ("head", "governor"))

    def announced_after_moving(task_id, days):
        with product.engine.unit_of_work() as uow:
            uow.tasks.set_due(task_id, days and uow.now + dt.timedelta(days=days), reason="คำสั่ง")
        with product.engine.reading() as read:
            timeouts = find_timeouts(read, [read.tasks.get(head), read.tasks.get(governor)])
            return {task: (timeout.at - read.now).days for task, timeout in timeouts.items()}

    assert announced_after_moving(governor, 3) == {head: 3, governor: 3}
    assert announced_after_moving(head, 1) == {head: 3, governor: 3}
    assert announced_after_moving(governor, 9) == {head: 9, governor: 9}
    assert announced_after_moving(governor, None) == {}


def test_a_withdrawn_refusal_leaves_no_trace_in_the_result(product):
    deploy(product, decision(asking("again"), "head", terminate="yes").end(), end="approved", head_no="refused")
    request_id = sent(product, "again")

    withdraw(product, complete(product, request_id, "head", "reject"))
    assert result(product, request_id) is None
    complete(product, request_id, "head", "approve")

    assert result(product, request_id) == ("approved", "head", "เห็นชอบ")


def test_a_refusal_still_counts_after_a_migration_has_removed_its_end(product):
    def version(*, with_head):
        builder = asking("moved").parallel("fork").user_task("governor", groups=GOVERNOR, form="decide").end()
        return decision(builder.at("fork"), "head").end("head_done") if with_head else builder

    deploy(product, version(with_head=True), end="approved", head_no="refused")
    request_id = sent(product, "moved")
    complete(product, request_id, "head", "reject")
    deploy(product, version(with_head=False), end="approved")

    assert product.engine.migrate(product.engine.plan_migration("moved", 1, 2), request_id).moves
    complete(product, request_id, "governor", "approve")

    assert result(product, request_id)[0] == "refused"


def repair(product, instance_id, act, step=None, **more):
    tokens = tuple(token.id for token in product.engine.tokens(instance_id) if token.element_id == step)
    times = dict.fromkeys(("ask", "head", "governor"), "restart")
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        plan = RepairPlan(instance_id, (RepairStep(RepairAct(act), tokens, **more),), times)
        uow.repairs.approve(plan, reason="absent", asked_by="another")
    product.engine.run_due()


def skips(product, request_id):
    ending = ending_of(product.engine, request_id)
    return ending.result, ending.step, ending.skipped_steps


def test_a_skipped_approval_is_named_and_only_a_later_agreement_approves(product):
    builder = decision(decision(asking("skips"), "head"), "governor", GOVERNOR)
    builder.user_task("file", groups=PLANNER, form="ask").end()
    deploy(product, builder, end="approved", head_no="refused", governor_no="refused")
    first, last, both, refused, repeated, clerical = (sent(product, "skips") for _request in range(6))
    for request_id in (last, refused, clerical):
        complete(product, request_id, "head", "approve")

    repair(product, first, "move", "head", to="governor")
    repair(product, last, "skip", "governor", variables={"outcome": "approve"})
    repair(product, both, "move", "head", to="file")
    repair(product, refused, "skip", "governor", variables={"outcome": "reject"})
    repair(product, repeated, "move", "head", to="governor")
    repair(product, repeated, "repeat", "governor", to="head")
    complete(product, repeated, "head", "approve")
    for request_id in (first, repeated, clerical):
        complete(product, request_id, "governor", "approve")
    repair(product, clerical, "skip", "file")
    for request_id in (first, last, both, repeated):
        complete(product, request_id, "file")

    assert skips(product, first) == ("approved", "governor", ("head",))
    assert skips(product, last) == ("finished", "", ("governor",))
    assert skips(product, both) == ("finished", "", ("head", "governor"))
    assert skips(product, refused) == ("refused", "", ("governor",))
    assert skips(product, repeated) == ("approved", "governor", ())
    assert skips(product, clerical) == ("approved", "", ())


@pytest.mark.parametrize("repaired", ["task", "call", "called task", "objection"])
def test_an_agreement_on_a_parallel_path_makes_up_for_no_skipped_approval(product, repaired):
    key = f"beside-{repaired.replace(' ', '-')}"
    deploy(product, process(f"{key}-part").start().user_task("head", groups=HEAD, form="decide").end())
    builder = asking(key).parallel("fork").user_task("governor", groups=GOVERNOR, form="decide").parallel("join").end()
    if "call" in repaired:
        builder.at("fork").call("head", f"{key}-part").to("join")
    else:
        builder.at("fork").user_task("head", groups=HEAD, form="decide").to("join")
    deploy(product, builder, end="approved")
    request_id = sent(product, key)

    if repaired == "objection":
        complete(product, request_id, "head", "reject")
        repair(product, request_id, "set", variables={"outcome": "approve"})
    else:
        instance_id = request_id if repaired == "call" else open_task(product, request_id, "head").instance_id
        repair(product, instance_id, "skip", "head")
    complete(product, request_id, "governor", "approve")

    assert skips(product, request_id) == ("finished", "", ("head",))


@pytest.mark.parametrize(
    ("is_repeated", "expected"), [(False, ("finished", "", ("all",))), (True, ("approved", "all", ()))]
)
def test_one_of_several_approvers_makes_up_for_no_skipped_colleague(product, is_repeated, expected):
    key = f"several-{is_repeated}"
    roles = f'=["{HEAD}", "{GOVERNOR}"]'
    deploy(
        product,
        asking(key).user_task("all", name="all", groups="=role", form="decide", each=roles, item="role").end(),
        end="approved",
    )
    request_id = sent(product, key)
    first = next(token for token in product.engine.tokens(request_id) if token.task)
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        step = RepairStep(RepairAct.SKIP, (first.id,))
        uow.repairs.approve(RepairPlan(request_id, (step,)), reason="absent", asked_by="another")
    if is_repeated:
        (whole,) = (token for token in product.engine.tokens(request_id) if token.whole)
        with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
            plan = RepairPlan(request_id, (RepairStep(RepairAct.REPEAT, (whole.id,), to="all"),), {"all": "restart"})
            uow.repairs.approve(plan, reason="back", asked_by="another")

    for task in product.engine.tasks(instance_id=request_id):
        actor = product.holder(task.candidate_groups[0]).actor
        product.engine.complete(task.id, {"outcome": "approve"}, actor, outcome="approve")

    assert skips(product, request_id) == expected


def test_a_migration_that_removes_the_awaited_approval_approves_nothing(product):
    deploy(product, asking("shortened").user_task("head", groups=HEAD, form="decide").end(), end="approved")
    request_id = sent(product, "shortened")
    deploy(product, asking("shortened").end(), end="approved")
    plan = product.engine.plan_migration("shortened", 1, 2).edited({"head": "end"}, approvals={"head": "skip"})

    assert product.engine.migrate(plan, request_id, reason="shorter", actor=product.holder(ADMIN).actor).moves
    product.engine.run_due()

    assert skips(product, request_id) == ("finished", "", ("head",))


def test_a_stored_notice_of_a_lapse_no_longer_cites_the_last_agreement(product):
    builder = decision(decision(asking("stored"), "head"), "governor", GOVERNOR).end()
    deploy(product, builder.boundary("governor", "timer", timer="PT1H").end("late"))
    request_id = sent(product, "stored")
    complete(product, request_id, "head", "approve")
    let_an_hour_pass(product)
    notice = select(Notification).where(Notification.key.startswith(f"matter:{request_id}:completed"))
    with product.engine.unit_of_work() as uow:
        stored = uow.session.scalars(notice).one()
        written = json.loads(stored.facts)
        old = {name: value for name, value in written.items() if name not in {"result", "end_name", "expired"}}
        stored.facts = json.dumps(old | {"name": "head", "word": "เห็นชอบ"})

    run_conversion(product.engine, "request_results")

    with product.engine.reading() as read:
        assert json.loads(read.session.scalars(notice).one().facts) == written
    assert [written[name] for name in ("result", "name", "expired", "word")] == ["finished", "governor", True, ""]


@pytest.mark.parametrize(("mark", "findings"), [("approve", [("end", "approve")]), ("approved", []), ("", [])])
def test_a_mark_that_is_no_result_is_found(mark, findings):
    ((file, content),) = asking("bad").end().file().items()
    diagram = DiagramSteps(content, file)
    diagram.assign("end", RESULT_SETTING, mark)

    problems = validate({file: diagram.written()} | FORMS, rules=install.rules()).problems

    assert [
        (found.element_id, found.facts["value"]) for found in problems if found.rule == "result_unknown"
    ] == findings
