"""The settings of the step dialog are written as BPMN, read back unchanged, and obeyed by cases."""

import datetime as dt
from collections import Counter
from contextlib import closing, nullcontext
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

from saanphaen.engine import SYSTEM, Actor, DiagramSteps, Ports, ProcessEngine, compile_expression, validate
from saanphaen.workflows import install
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.deadlines.conversation.return_requests import ask_approvers_for_return, give_back
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import position_for_unit
from saanphaen.workflows.plans.process.withdrawing_answers import why_not_withdraw_answer, withdraw_answer
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.added_roles import roles_of
from saanphaen.workflows.processes.optional_variables import optional_variables
from saanphaen.workflows.processes.step_edits import (
    CORRECTION,
    KEEP_DUE,
    TOTAL,
    UNIT,
    Condition,
    NewStep,
    SelectedStep,
    StepEditRefused,
    UnitDue,
    change_step,
    condition_subjects,
    insert_step,
    read_conditions,
    read_step,
    remove_step,
    returns_for_existing_approval,
    returns_for_new_approval,
)
from saanphaen.workflows.processes.step_edits.conditions import write_conditions
from saanphaen.workflows.processes.step_edits.edit import ApproverMayNotRead, ConditionNeverHolds, StepReturnRefused
from saanphaen.workflows.processes.step_edits.reading import objection_flows, return_flow_of
from tests.support.processes.dialog_drafts import ANSWERS, FILE, HOLDS, IN_LAMPANG, ROLES, TRIP, random_draft
from tests.support.speedups.sampling import SEED, rounds

RELEASED_PURCHASE = Path(__file__).parents[2] / "fixtures" / "releases" / "2fb75b350" / "files" / "purchase-1"
BOTH = NewStep("Review", "governor", approval=True, return_to="ask", other_roles=("nesdc",), everyone=True)
ALONE = replace(BOTH, other_roles=(), everyone=False)


@pytest.fixture(scope="module")
def installation():
    """The product's engine, with one person in each role. A person's ID is the role's code."""
    with closing(install.open_engine("sqlite://", deploy=True)) as engine:
        with engine.unit_of_work() as uow:
            for role in ("province_strategy", *ROLES):
                register_person(uow.session, role, person_id=role)
                appoint(uow.session, role, position_for_unit(role, "TH-52"), start=uow.now, actor=SYSTEM, now=uow.now)
        yield engine


@pytest.fixture(scope="module")
def errors(installation):
    def check(files):
        with installation.reading() as read:
            return {problem.rule for problem in read.deployments.check_proposed(files) if problem.severity == "error"}

    return check


class EveryDayCounts:
    def resolve(self, _session, value, *, now, **_context):
        return now + dt.timedelta(days=int(value.partition(":")[2]))


@pytest.fixture
def engine():
    ports = Ports(
        calendar=EveryDayCounts(), handlers={NOTIFY: lambda _job: None}, optional_variables=optional_variables
    )
    with closing(ProcessEngine.open(ports=ports)) as engine:
        yield engine


def play_with_changes_of_mind(random, engine, process_id, steps):
    """Play a case in which people return, refuse, withdraw and ask back.

    Each submitted request is a new revision. An approved case needs every agreement for the last one.
    """

    def actor_of(task):
        return Actor(task.candidate_groups[0].partition("@")[0], task.candidate_groups[0])

    def withdraw(task):
        with engine.unit_of_work(actor_of(task)) as uow:
            if why_not_withdraw_answer(uow, uow.tasks.get(task.id), uow.actor) is None:
                withdraw_answer(uow, task.id, "Why")

    def ask_back(request, approval):
        with engine.unit_of_work(actor_of(request)) as uow:
            notes = {str(note.task_id): note.id for note in ask_approvers_for_return(uow, request.id, "Why")}
        with engine.unit_of_work(actor_of(approval)) as uow:
            give_back(uow, approval.id, notes[approval.id])

    case = engine.start(process_id, {"unit": "TH-52"}, f"{process_id} · Lampang").id
    answers = {}  # by task ID: the task, its outcome and the revision that it saw
    revision = 0
    request = None
    moves = random.choices(("approve", "return", "reject", "withdraw", "ask back"), (8, 2, 0.5, 3, 2), k=12)
    while tasks := engine.tasks(instance_id=case):
        task = random.choice(tasks)
        is_approval = task.element_id in steps and steps[task.element_id].approval
        move = moves.pop() if moves and is_approval else "approve"
        if move == "withdraw":
            withdraw(random.choice([request, *(earlier for earlier, _outcome, _seen in answers.values())]))
        elif move == "ask back":
            if steps[task.element_id].return_to == "ask":  # Other approvals cannot give the request back.
                ask_back(request, task)
        elif task.element_id == "ask":
            revision += 1
            request = engine.complete(task.id, ANSWERS | {"revision": revision}, actor_of(task))
        else:
            outcome = move if is_approval else None
            answers[task.id] = (task, outcome, engine.task(task.id).variables["revision"])
            engine.complete(task.id, {"outcome": outcome, "comment": "Why"}, actor_of(task), outcome=outcome)
            if outcome == "reject":
                assert (engine.tasks(instance_id=case), engine.instance(case).state) == ([], "completed")
                return
        engine.run_due()

    assert engine.instance(case).state == "completed"
    standing = [task for task, *answer in answers.values() if answer == ["approve", revision]]
    standing = [task for task in standing if engine.task(task.id).state == "completed"]
    for key, step in steps.items():
        if step.approval and all(HOLDS[condition] for condition in step.only_if):
            agreed = {actor_of(task).id for task in standing if task.element_id == key}
            assert agreed == set(step.roles if step.everyone else step.roles[:1])


@pytest.mark.parametrize("number", range(rounds(5, 80)))
def test_random_steps_are_accepted_read_back_and_obeyed(installation, errors, engine, number):
    random = Random(f"{SEED} {number}")
    files, steps = random_draft(random, TRIP, FILE, [("after", "ask"), ("before", "end")], list(HOLDS))
    assert errors(files) == set()
    # Each round has a process of its own, so that no draft is checked against another round's version.
    own = {**files, FILE: files[FILE].replace(b'"trip"', f'"trip{number}"'.encode())}
    installation.deploy(own)
    play_with_changes_of_mind(random, installation, f"trip{number}", steps)
    engine.deploy(files)
    case = engine.start("trip", {"unit": "TH-52"}).id
    returns = Counter()
    answered = {}

    while tasks := engine.tasks(instance_id=case):
        (key,) = {task.element_id for task in tasks}
        assert len({tuple(task.candidate_groups) for task in tasks}) == len(tasks)
        task = random.choice(tasks)
        if key in steps:
            due = steps[key].unit_dues[0].due if steps[key].unit_dues else steps[key].due
            assert (str((task.due_at - task.created_at).days) if task.due_at else "") == due.partition(":")[2]
        answers = ANSWERS if key == "ask" else {}
        answered.setdefault(key, set()).update(group.partition("@")[0] for group in task.candidate_groups)
        if key in steps and steps[key].approval:
            is_returned = returns[key] < 2 and random.random() < 0.4
            returns[key] += is_returned
            answers = {"outcome": "return" if is_returned else "approve", "comment": "Why"}
        engine.complete(task.id, answers)
        if answers.get("outcome") == "return":
            del answered[key]
            assert {task.element_id for task in engine.tasks(instance_id=case)} == {steps[key].return_to}

    assert engine.instance(case).state == "completed"
    corrections = {steps[key].return_to for key in +returns}
    for key, step in steps.items():
        applies = not step.notice and all(HOLDS[condition] for condition in step.only_if)
        if applies or key not in corrections:
            assert answered.get(key) == (set(step.roles) if applies else None)


@pytest.mark.parametrize("number", range(rounds(1, 8)))
def test_random_steps_are_accepted_in_a_plan(errors, number):
    places = [("before", "sign_submission"), ("after", "draft"), ("after", "committee_resolution")]
    conditions = [IN_LAMPANG, Condition(TOTAL, ">", ("100000000",))]
    random = Random(f"{SEED} {number}")

    files, _steps = random_draft(random, bundle("provincial-plan"), "provincial-plan.bpmn", places, conditions)

    assert errors(files) == set()


@pytest.mark.parametrize(
    ("process", "step", "side", "offered", "refused"),
    [
        ("provincial-plan", "sign_submission", "before", "draft", "committee_resolution"),
        ("cluster-plan", "amend", "after", "amend", "draft"),
        ("consultation", "publish_answers", "before", "answer", "plan_meeting"),
    ],
)
def test_the_dialog_offers_and_accepts_only_lawful_returns(errors, *, process, step, side, offered, refused):
    file = f"{process}.bpmn"
    files = bundle(process)
    new = NewStep("ตรวจ", "nesdc", approval=True)
    edit = insert_step(files, file, new, **{side: step})
    approval = SelectedStep(edit.files, file, edit.step)
    diagram = DiagramSteps(edit.files[file])
    diagram.redirect([return_flow_of(approval).id], refused)
    drawn = {**edit.files, file: diagram.written()}

    for_new = returns_for_new_approval(SelectedStep(files, file, step), before=side == "before")
    for_existing = returns_for_existing_approval(approval)

    assert errors(edit.files) == set()
    assert errors(drawn) & {"required_step_avoided", "required_step_decided_anew"}
    assert {offered, refused}.intersection(for_new) == {offered, refused}.intersection(for_existing) == {offered}
    with pytest.raises(StepReturnRefused):
        insert_step(files, file, replace(new, return_to=refused), **{side: step})
    with pytest.raises(StepReturnRefused):
        change_step(edit.files, file, edit.step, replace(new, return_to=refused))
    assert returns_for_existing_approval(SelectedStep(drawn, file, edit.step))[0] == refused


def test_an_unlawful_return_is_not_recommended():
    selected = SelectedStep(bundle("provincial-plan"), "provincial-plan.bpmn", "consult")

    assert selected.return_targets(before=True)[0] == "draft"
    assert next(returns_for_new_approval(selected, before=True)) == CORRECTION


@pytest.mark.parametrize("condition", HOLDS)
def test_a_missing_value_meets_a_condition_but_an_empty_box_is_an_answer(condition):
    text = write_conditions([condition] * 2, condition_subjects(SelectedStep(TRIP, FILE, "end")))
    moment = {"now": dt.datetime(2027, 1, 1, tzinfo=dt.UTC), "zone": dt.UTC}

    assert read_conditions(text) == (condition,) * 2
    assert compile_expression(text).evaluate({"unit": "TH-52", **ANSWERS}, **moment) is HOLDS[condition]
    is_always_known = condition.subject in {UNIT, "abroad"}
    without_answers = HOLDS[condition] if is_always_known else condition.subject != "tickets"
    assert compile_expression(text).evaluate({"unit": "TH-52"}, **moment) is without_answers


@pytest.mark.parametrize(
    ("subject", "rows", "is_possible"),
    [
        (UNIT, ["in TH-51", "in TH-52"], False),
        (UNIT, ["in TH-51,TH-52", "not in TH-52"], True),
        ("amount", ["> 100", "<= 100"], False),
        ("amount", ["> 100", "< 100.01"], True),
        ("amount", [">= 5", "<= 5", "not in 5.0"], False),
        ("amount", ["< -1"], False),
        ("leaves", ["> 2027-03-01", "< 2027-03-02"], False),
        ("abroad", ["in true", "in false"], False),
        ("vehicle", ["not in bus,train,air"], False),
        ("สถานที่", ["not in a", "not in b"], True),
        ("tickets", ["in bus", "in air"], True),
    ],
)
def test_conditions_that_can_never_hold_are_refused_at_their_row(subject, rows, is_possible):
    pairs = (row.rsplit(" ", 1) for row in rows)
    new = replace(ALONE, only_if=tuple(Condition(subject, sign, tuple(values.split(","))) for sign, values in pairs))

    with nullcontext() if is_possible else pytest.raises(ConditionNeverHolds) as refused:
        insert_step(TRIP, FILE, new, after="ask")

    assert is_possible or refused.value.facts["row"] == len(rows) - 1


def test_the_check_points_out_the_traps_of_an_older_diagram_and_the_dialog_removes_them():
    def warnings(files):
        return {problem.rule for problem in validate(files, rules=install.rules()).problems}

    older = {file.name: file.read_bytes() for file in RELEASED_PURCHASE.iterdir()}
    (step,) = guards_of(DiagramSteps(older["purchase.bpmn"]).parsed().processes[0])
    settings = replace(read_step(older, "purchase.bpmn", step).step, return_to="request")
    impossible = older["purchase.bpmn"].replace(b"amount != null and", b"amount = 1 and")
    traps = {"answer_may_be_blank", "correction_without_fields"}

    assert warnings(older) >= traps
    assert warnings(change_step(older, "purchase.bpmn", step, settings).files).isdisjoint(traps)
    assert "condition_never_holds" in warnings({**older, "purchase.bpmn": impossible}) - warnings(older)


def test_an_approval_without_an_earlier_task_can_only_agree_or_refuse(errors):
    edit = insert_step(TRIP, FILE, replace(BOTH, return_to=""), before="ask")

    assert errors(edit.files) == set()
    assert list(objection_flows(SelectedStep(edit.files, FILE, edit.step))) == ["reject"]
    assert "everyone" in read_step(edit.files, FILE, edit.step).editable
    assert DiagramSteps(remove_step(edit.files, FILE, edit.step).files[FILE]).parsed().processes[0].elements.keys() == {
        "start",
        "ask",
        "end",
    }


def test_a_partner_approves_only_its_own_work():
    files = bundle("provincial-plan")
    same_people = NewStep("ตรวจ", approval=True)

    assert insert_step(files, "provincial-plan.bpmn", same_people, after="return_data").step
    with pytest.raises(ApproverMayNotRead):
        insert_step(files, "provincial-plan.bpmn", same_people, before="return_data")


@pytest.mark.parametrize(
    ("field", "settings"),
    [
        ("role", {"other_roles": ()}),
        ("role", {"role": ""}),
        ("role", {"other_roles": ("governr",)}),
        ("due", {"due": "cycle:draft"}),
        ("return_to", {"return_to": "end"}),
        ("return_to", {"return_to": CORRECTION}),
        ("unit_dues", {"unit_dues": (UnitDue(("Lampang",), ""),)}),
        ("unit_dues", {"unit_dues": (UnitDue(("TH-52",), ""),) * 2}),
        ("only_if", {"only_if": (Condition(TOTAL, ">", ("1",)),)}),
        ("only_if", {"only_if": (Condition(UNIT, "in", ()),)}),
        ("only_if", {"only_if": (Condition(UNIT, ">", ("TH-52",)),)}),
        ("only_if", {"only_if": (Condition("amount", ">", ("1 or true",)),)}),
        ("only_if", {"only_if": (Condition("leaves", ">", ("2027-02-30",)),)}),
    ],
)
def test_a_bad_setting_is_refused_at_its_field(field, settings):
    edit = insert_step(TRIP, FILE, BOTH, after="ask")

    with pytest.raises(StepEditRefused) as inserted:
        insert_step(TRIP, FILE, replace(BOTH, **settings), after="ask")
    with pytest.raises(StepEditRefused) as changed:
        change_step(edit.files, FILE, edit.step, replace(BOTH, **settings))

    assert inserted.value.facts["field"] == changed.value.facts["field"] == field


@pytest.mark.parametrize(
    ("roles", "groups", "rule"),
    [
        ("[]", "=role", "nobody_may_take_it"),
        ('["governr@" + unit]', "=role", "unknown_role"),
        ('["governor", "governor@" + unit]', "=role", "unknown_role"),
        ('["governor", "governr"]', '=role + "@" + unit', "unknown_role"),
        ('["added_province_0123abcd@" + unit]', "=role", "unknown_role"),
        ('["cluster_head@" + unit]', "=role", "role_not_there"),
    ],
)
def test_a_faulty_list_of_roles_is_refused(errors, roles, groups, rule):
    edit = insert_step(TRIP, FILE, BOTH, after="ask")
    loop = SelectedStep(edit.files, FILE, edit.step).step.multi_instance
    diagram = DiagramSteps(edit.files[FILE])
    diagram.repeat(edit.step, replace(loop, input_collection=replace(loop.input_collection, text=roles)))
    diagram.assign(edit.step, "role", groups)

    files = {**edit.files, FILE: diagram.written()}
    assert errors(files) == {rule}
    assert validate(files, rules=install.rules()).deployable


def test_a_return_by_one_of_all_approvers_needs_its_flow(errors):
    edit = insert_step(TRIP, FILE, BOTH, after="ask")
    selected = SelectedStep(edit.files, FILE, edit.step)
    diagram = DiagramSteps(edit.files[FILE])
    diagram.disconnect(selected.outcome_branching(selected.step).other_flows[0].id)

    assert errors({**edit.files, FILE: diagram.written()}) == {"outcome_without_way"}
    assert roles_of(selected.step) == ["governor", "nesdc"]


def test_a_condition_that_was_edited_in_the_diagram_stays():
    edit = insert_step(TRIP, FILE, replace(BOTH, only_if=(IN_LAMPANG,)), after="ask")
    files = {**edit.files, FILE: edit.files[FILE].replace(b'"TH-52"', b'"TH-52" or abroad')}

    assert "only_if" not in read_step(files, FILE, edit.step).editable
    assert b"or abroad" in change_step(files, FILE, edit.step, replace(ALONE, only_if=(IN_LAMPANG,))).files[FILE]


def test_the_requester_stays_excluded_when_the_request_is_replaced():
    review = insert_step(TRIP, FILE, ALONE, after="ask")
    request = insert_step(review.files, FILE, NewStep("Request"), before="ask")

    steps = {step.id: step for step in DiagramSteps(remove_step(request.files, FILE, "ask").files[FILE]).steps()}

    assert steps[review.step].settings["not_by"] == request.step


def test_a_shipped_step_keeps_its_calculated_due_date_for_other_units(errors):
    files = bundle("provincial-plan")
    file = "provincial-plan.bpmn"
    shipped = read_step(files, file, "correct")
    new = replace(shipped.step, unit_dues=(UnitDue(("TH-52",), "working-days:10"),))

    changed = change_step(files, file, "correct", new).files
    restored = change_step(changed, file, "correct", shipped.step).files

    assert (shipped.step.due, shipped.editable) == (KEEP_DUE, {"name", "role", "due", "if_late"})
    assert (read_step(changed, file, "correct").step, errors(changed)) == (new, set())
    assert DiagramSteps(restored[file]).steps() == DiagramSteps(files[file]).steps()


@pytest.mark.parametrize(("old", "new"), [(ALONE, BOTH), (BOTH, ALONE)])
def test_a_case_keeps_its_version_while_it_waits_at_a_step_whose_loop_changes(engine, old, new):
    edit = insert_step(TRIP, FILE, old, after="ask")
    engine.deploy(edit.files)
    early, waiting = (engine.start("trip", {"unit": "TH-52"}).id for _ in range(2))
    engine.complete(engine.tasks(instance_id=waiting)[0].id, ANSWERS)
    engine.deploy(change_step(edit.files, FILE, edit.step, new).files)
    plan = engine.plan_migration("trip", 1, 2)

    assert [engine.migrate(plan, case).moves for case in (early, waiting)] == [True, False]
    with engine.reading() as read:
        assert read.migrations.successors(plan.source, plan.target) == {}
    engine.complete(engine.tasks(instance_id=early)[0].id, ANSWERS)
    assert len(engine.tasks(instance_id=early)) == len(new.roles)
