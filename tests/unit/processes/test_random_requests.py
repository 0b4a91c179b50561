"""Every valid draft of the step dialog runs without an incident, and does what the dialog said about it."""

import datetime as dt
import json
from collections import Counter
from contextlib import closing
from dataclasses import replace
from random import Random

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, DiagramSteps, EngineError, EventKind
from saanphaen.workflows import install
from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY, LAPSE, LateAction, LateChoice
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.deadlines.conversation.return_requests import (
    ask_approvers_for_return,
    give_back,
    is_asked_back,
)
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import position_for_unit
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from saanphaen.workflows.processes.requests.marks import RequestResult, read_mark
from saanphaen.workflows.processes.step_edits import (
    Condition,
    NewStep,
    SelectedStep,
    StepEditRefused,
    change_step,
    follow_field_changes,
    insert_step,
    read_step,
    remove_step,
)
from tests.support.clock import ManualClock
from tests.support.processes.dialog_drafts import (
    ANSWERS,
    FILE,
    HOLDS,
    OPTIONS,
    ROLES,
    SHAPES,
    TRIP,
    random_draft,
    tasks_of,
    with_field,
    with_parallel_steps,
)
from tests.support.speedups.sampling import SEED, rounds

PARALLEL = with_parallel_steps(TRIP)
PLACES = [("after", "ask"), ("before", "end")]
TO_DEPUTY = LateChoice(LateAction.PASS, "deputy_governor")
LATE_CHOICES = [
    FOLLOW_POLICY,
    LAPSE,
    *(
        LateChoice(action, role)
        for action in (LateAction.TELL, LateAction.PASS)
        for role in ("deputy_governor", "nesdc")
    ),
]
REVIEW = NewStep("Review", "governor", approval=True, return_to="ask")
# Each edit has its field, the new settings and the answer that it then gets.
FIELD_EDITS = [
    ("vehicle", {"type": "checklist"}, ["bus"]),
    ("vehicle", {"type": "textfield"}, "bus"),
    ("vehicle", {"values": OPTIONS[:2]}, "bus"),
    ("tickets", {"type": "radio"}, "air"),
    ("amount", {"type": "textfield", "validate": {}}, "500"),
    ("abroad", {"type": "number"}, 1),
    ("leaves", {}, None),
    ("tickets", {}, None),
]
GATEWAY = b"""targetRef="choice"/><exclusiveGateway id="choice" default="no"/><endEvent id="other_end"/>
<sequenceFlow id="yes" sourceRef="choice" targetRef="other_end"/><sequenceFlow id="no" sourceRef="choice" targetRef="end"/>"""
MISFITS = {"condition_misfits_field", "condition_without_field"}


@pytest.fixture(scope="module")
def clock():
    return ManualClock(dt.datetime(2027, 1, 11, 3, tzinfo=dt.UTC))


@pytest.fixture(scope="module")
def engine(clock):
    """The product's engine, with one person in each role. A person's ID is the role's code."""
    with closing(install.open_engine("sqlite://", clock=clock, deploy=True)) as engine:
        with engine.unit_of_work() as uow:
            for role in ("province_strategy", *ROLES):
                register_person(uow.session, role, person_id=role)
                appoint(uow.session, role, position_for_unit(role, "TH-52"), start=uow.now, actor=SYSTEM, now=uow.now)
        yield engine


def errors(engine, files):
    with engine.reading() as read:
        return [problem for problem in read.deployments.check_proposed(files) if problem.severity == "error"]


def start(engine, files, process_id):
    engine.deploy({**files, FILE: files[FILE].replace(b'"trip"', f'"{process_id}"'.encode())})
    return engine.start(process_id, {"unit": "TH-52"}, f"{process_id} · Lampang").id


def actor_of(task):
    return Actor(task.candidate_groups[0].partition("@")[0], task.candidate_groups[0])


def answer(engine, task, outcome=None, values=None):
    engine.complete(task.id, values or {"outcome": outcome, "comment": "Why"}, actor_of(task), outcome=outcome)
    engine.run_due()


def open_steps(engine, case):
    return {task.element_id for task in engine.tasks(instance_id=case)}


def told_when_late(engine, task):
    """Return who was told after a task's due date, besides those who have it."""
    with engine.reading() as read:
        levels = select(DeadlineEvent.told).join(TaskDeadline, TaskDeadline.id == DeadlineEvent.clock_id)
        told = read.session.scalars(levels.where(TaskDeadline.task_id == int(task.id), DeadlineEvent.rung > 0))
        return {person for people in filter(None, told) for person in json.loads(people)}


def structure(files):
    steps = DiagramSteps(files[FILE]).steps()
    return {step.id: (step.settings, sorted(flow.target for flow in step.ways)) for step in steps}, set(files)


def with_edited_field(random, engine, files, steps):
    """Edit a field as the form editor does. Return the files and answers, which stay the same if the draft is refused."""
    key, changes, value = random.choice(FIELD_EDITS)
    edited = with_field(files, key, **changes)
    edited |= follow_field_changes(files, edited)
    if not (refusals := errors(engine, edited)):
        return edited, ANSWERS | {key: value}
    assert {(problem.rule in MISFITS, problem.facts["value"]) for problem in refusals} == {(True, key)}
    assert all(key in {condition.subject for condition in steps[problem.element_id].only_if} for problem in refusals)
    return files, ANSWERS


def wait_until_late(engine, clock, case, steps):
    """Let the open tasks become overdue, and check what happens to each. Return whether the request has lapsed."""
    tasks = engine.tasks(instance_id=case)
    late = {task.id: steps[task.element_id].if_late for task in tasks if task.due_at}
    lapses = [task.due_at for task in tasks if late.get(task.id) == LAPSE]
    if lapses:
        clock.set(max(clock.now(), min(lapses) - dt.timedelta(minutes=1)))
        engine.run_due()
        assert {task.id for task in engine.tasks(instance_id=case)} == {task.id for task in tasks}
    later = max([clock.now(), *(task.due_at for task in tasks if task.due_at)]) + dt.timedelta(days=10)
    for day in range(8):  # One of these days is a working day.
        clock.set(later.replace(hour=3) + dt.timedelta(days=day))
        engine.run_due()
    if lapses:
        assert (engine.tasks(instance_id=case), engine.instance(case).state) == ([], "completed")
        return True
    assert {task.id for task in engine.tasks(instance_id=case)} == {task.id for task in tasks}
    for task in (task for task in tasks if task.id in late):
        choice, holders = late[task.id], {group.partition("@")[0] for group in task.candidate_groups}
        offered = {group.partition("@")[0] for group in engine.task(task.id).candidate_groups}
        assert offered == holders | ({choice.role} if choice.action is LateAction.PASS else set())
        if choice.role:
            assert told_when_late(engine, task) | holders == holders | {choice.role}
    return False


@pytest.mark.parametrize("number", range(rounds(6, 150)))
def test_a_random_request_does_what_its_settings_say(engine, clock, number):
    random = Random(f"{SEED} {number}")
    shape = ("", *SHAPES)[number % (len(SHAPES) + 1)]
    base, branch_steps = (with_parallel_steps(TRIP, shape), tasks_of(shape)) if shape else (TRIP, [])
    places = [*PLACES, *((side, key) for key in branch_steps for side in ("before", "after"))]
    places += [("after", "join")] if shape else []
    files, steps = random_draft(random, base, FILE, places, list(HOLDS), late_choices=LATE_CHOICES)
    assert errors(engine, files) == []
    files, answers = with_edited_field(random, engine, files, steps)
    case = start(engine, files, f"trip{number}")
    returns, waits = 2, 3
    done = Counter()  # The answers since the request was last sent.

    while tasks := engine.tasks(instance_id=case):
        assert len({(task.element_id, task.candidate_groups[0]) for task in tasks}) == len(tasks)
        if waits and random.random() < 0.3:
            waits -= 1
            if wait_until_late(engine, clock, case, steps):
                return
        task = random.choice(tasks)
        step = steps.get(task.element_id)
        if task.element_id == "ask":
            assert len(tasks) == 1
            done.clear()
            answer(engine, task, values=answers)
        elif step and step.return_to and returns and random.random() < 0.4:
            returns -= 1
            done[step.return_to] = 0
            done["ask"] -= step.return_to == "ask"
            answer(engine, task, "return")
            assert step.return_to in open_steps(engine, case) or shape
        else:
            done[task.element_id] += 1
            answer(engine, task, "approve" if step and step.approval else None)

    assert (engine.instance(case).state, engine.incidents(), done["ask"]) == ("completed", [], 0)
    assert all(done[key] for key in branch_steps)
    targets = {step.return_to for step in steps.values()}
    for key, step in steps.items():
        applies = not step.notice and all(HOLDS[condition] for condition in step.only_if)
        assert bool(done[key]) == applies or (key in targets and not applies)


@pytest.mark.parametrize(
    ("shape", "place"),
    [
        *((shape, "join") for shape in SHAPES),
        *((shape, "hotel") for shape in ("plain", "nested", "two joins", "two splits")),
        ("nested", "inner_join"),
        ("two joins", "inner_join"),
    ],
)
def test_a_return_repeats_all_parallel_steps_and_its_removal_leaves_nothing(engine, shape, place):
    files = with_parallel_steps(TRIP, shape)
    edit = insert_step(files, FILE, replace(REVIEW, if_late=LAPSE), after=place)
    case = start(engine, edit.files, f"return-{shape.replace(' ', '-')}-{place}")
    order = []

    while tasks := engine.tasks(instance_id=case):
        task = min(tasks, key=lambda task: task.element_id in {"car", "meal"})
        outcome = None if task.element_id != edit.step else "approve" if edit.step in order else "return"
        answer(engine, task, outcome)
        order.append(task.element_id)

    assert Counter(order) == dict.fromkeys(("ask", *tasks_of(shape), edit.step), 2)
    assert (engine.instance(case).state, errors(engine, edit.files)) == ("completed", [])
    assert structure(remove_step(edit.files, FILE, edit.step).files) == structure(files)


def test_a_branch_cannot_return_work_past_a_gateway_that_also_joins():
    with pytest.raises(StepEditRefused):
        insert_step(with_parallel_steps(TRIP, "shared gateway"), FILE, REVIEW, after="hotel")


def test_work_that_two_branches_return_goes_back_furthest(engine):
    quote = insert_step(PARALLEL, FILE, NewStep("Quote", "province_office_head"), after="ask")
    files = insert_step(quote.files, FILE, REVIEW, after="hotel").files
    files = insert_step(files, FILE, replace(REVIEW, return_to=quote.step), after="car").files
    case = start(engine, files, "returned-twice")

    for outcome in (None, None, None, "return"):
        for task in engine.tasks(instance_id=case):
            answer(engine, task, outcome)

    assert open_steps(engine, case) == {"ask"}


def test_a_requester_gets_the_request_back_from_parallel_approvals(engine):
    files = insert_step(PARALLEL, FILE, REVIEW, after="hotel").files
    files = insert_step(files, FILE, replace(REVIEW, role="deputy_governor"), after="car").files
    case = start(engine, files, "asked-back")
    (request,) = engine.tasks(instance_id=case)
    answer(engine, request, values=ANSWERS)
    for task in engine.tasks(instance_id=case):
        answer(engine, task)

    with engine.unit_of_work(actor_of(request)) as uow:
        notes = {str(note.task_id): note.id for note in ask_approvers_for_return(uow, request.id, "Why")}
    for approval in engine.tasks(instance_id=case):
        with engine.unit_of_work(actor_of(approval)) as uow:
            assert is_asked_back(uow, approval)
            give_back(uow, approval.id, notes[approval.id])

    assert (len(notes), open_steps(engine, case)) == (2, {"ask"})


def test_a_late_task_that_somebody_holds_is_passed_on_but_not_to_its_requester(engine, clock):
    to_planners = LateChoice(LateAction.PASS, "province_strategy")
    files = insert_step(TRIP, FILE, replace(REVIEW, if_late=to_planners), after="ask").files
    second = insert_step(files, FILE, replace(REVIEW, if_late=TO_DEPUTY), before="end")
    case = start(engine, second.files, "passed-on")
    (request,) = engine.tasks(instance_id=case)
    answer(engine, request, values=ANSWERS)

    def late_task():
        (task,) = engine.tasks(instance_id=case)
        with engine.unit_of_work(actor_of(task)) as uow:
            uow.tasks.claim(task.id)
        for day in range(1, 9):
            clock.set(task.due_at.replace(hour=3) + dt.timedelta(days=day))
            engine.run_due()
        return task

    first = late_task()
    with pytest.raises((EngineError, DomainError)):
        engine.complete(first.id, {"outcome": "approve"}, actor_of(request), outcome="approve")
    answer(engine, first, "approve")
    deputy = Actor("deputy_governor", "deputy_governor@TH-52")
    engine.complete(late_task().id, {"outcome": "approve"}, deputy, outcome="approve")

    assert engine.instance(case).state == "completed"


@pytest.mark.parametrize("choice", [LAPSE, TO_DEPUTY])
@pytest.mark.parametrize("change", [{"due": ""}, {"if_late": FOLLOW_POLICY}])
def test_a_choice_for_a_late_step_leaves_nothing_behind(choice, change):
    edit = insert_step(TRIP, FILE, REVIEW, after="ask")
    late = change_step(edit.files, FILE, edit.step, replace(REVIEW, if_late=choice)).files

    changed = change_step(late, FILE, edit.step, replace(REVIEW, **{"if_late": choice, **change})).files

    assert structure(changed) == structure(change_step(edit.files, FILE, edit.step, replace(REVIEW, **change)).files)


@pytest.mark.parametrize(
    ("step", "choice", "field", "rule"),
    [
        ("sign_submission", TO_DEPUTY, "if_late", "reserved_step_passed_on"),
        ("committee_resolution", TO_DEPUTY, "if_late", "reserved_step_passed_on"),
        ("analysis", LateChoice(LateAction.TELL, "agency"), "late_role", "late_role_out_of_reach"),
        ("analysis", LAPSE, "if_late", ""),
    ],
)
def test_an_impossible_choice_is_refused_at_its_field_and_in_an_uploaded_diagram(engine, step, choice, field, rule):
    files, file = bundle("provincial-plan"), "provincial-plan.bpmn"
    diagram = DiagramSteps(files[file])
    diagram.assign(step, "if_late", str(choice))

    with pytest.raises(StepEditRefused) as refused:
        change_step(files, file, step, replace(read_step(files, file, step).step, if_late=choice))

    assert refused.value.facts["field"] == field
    assert not rule or [problem.rule for problem in errors(engine, {**files, file: diagram.written()})] == [rule]


@pytest.mark.parametrize(
    ("written", "changes"),
    [
        (None, {"type": "checklist"}),
        (None, {"values": OPTIONS[:2]}),
        (None, {}),
        ('=amount > 5 or vehicle = "air"', {"type": "number"}),
    ],
)
def test_a_condition_that_an_uploaded_form_breaks_is_refused_until_it_is_fixed(engine, written, changes):
    edit = insert_step(TRIP, FILE, replace(REVIEW, only_if=(Condition("vehicle", "in", ("air",)),)), after="ask")
    diagram = DiagramSteps(edit.files[FILE])
    if written:
        diagram.decide(SelectedStep(edit.files, FILE, edit.step).guard.applying_flow.id, written)
    files = with_field({**edit.files, FILE: diagram.written()}, "vehicle", **changes)

    (problem,) = errors(engine, files)

    assert (problem.rule in MISFITS, problem.facts.get("key")) == (True, "vehicle" if changes else None)
    assert written or errors(engine, change_step(files, FILE, edit.step, REVIEW).files) == []


@pytest.mark.parametrize(
    ("written", "key", "changes"),
    [
        ("5000 < amount", "amount", {"type": "textfield", "validate": {}}),
        ("amount * 1.07 > 5000", "amount", {"type": "textfield", "validate": {}}),
        ("amount between 1 and 5", "amount", {"type": "checkbox", "validate": {}}),
        ("get or else(amount, 0) in [1..5]", "amount", {"type": "textfield", "validate": {}}),
        ("leaves < today()", "leaves", {"type": "textfield"}),
        ('starts with(vehicle, "a")', "vehicle", {"type": "checklist"}),
        ('"air" in tickets', "tickets", {"values": OPTIONS[:2]}),
        ('every ticket in tickets satisfies ticket != "air"', "tickets", {"type": "radio"}),
        ("(abroad)", "abroad", {"type": "textfield"}),
    ],
)
def test_a_gateway_drawn_by_hand_is_refused_when_its_field_changes(engine, written, key, changes):
    diagram = DiagramSteps(TRIP[FILE].replace(b'targetRef="end"/>', GATEWAY))
    diagram.decide("yes", f"={written}")
    files = {**TRIP, FILE: diagram.written()}

    assert errors(engine, files) == []
    assert [problem.rule in MISFITS for problem in errors(engine, with_field(files, key, **changes))] == [True]


def test_a_field_that_a_drawn_gateway_reads_cannot_be_removed(engine):
    diagram = DiagramSteps(TRIP[FILE].replace(b'targetRef="end"/>', GATEWAY).replace(b'"trip"', b'"counted"'))
    diagram.decide("yes", "=count(tickets) > 1")
    files = {**TRIP, FILE: diagram.written()}
    engine.deploy(files)

    assert [problem.facts["value"] for problem in errors(engine, with_field(files, "tickets"))] == ["tickets"]


@pytest.mark.parametrize("interrupts", [True, False])
def test_a_due_date_stays_while_a_drawn_timer_waits_for_it(interrupts):
    edit = insert_step(TRIP, FILE, REVIEW, after="ask")
    diagram = DiagramSteps(edit.files[FILE])
    timer = diagram.attach(edit.step, EventKind.TIMER, interrupts=interrupts)
    diagram.assign(timer, "at", "due")
    files = {**edit.files, FILE: diagram.written()}

    with pytest.raises(StepEditRefused) as refused:
        change_step(files, FILE, edit.step, replace(REVIEW, due=""))

    assert refused.value.facts["field"] == "due_kind"
    changed = change_step(remove_step(files, FILE, timer).files, FILE, edit.step, replace(REVIEW, due="")).files
    assert not read_step(changed, FILE, edit.step).step.due


def test_the_end_of_a_new_process_approves_only_while_an_approval_leads_to_it():
    def marks(files):
        (process,) = DiagramSteps(files[FILE]).parsed().processes
        return {read_mark(step) for step in process.elements.values() if step.kind == "endEvent"}

    (blank,) = new_diagram("Leave").values()
    request = insert_step({FILE: blank}, FILE, NewStep("Ask", "province_strategy"), after="start")
    review = insert_step(request.files, FILE, replace(REVIEW, return_to="", if_late=LAPSE), after=request.step)

    assert marks(review.files) == {RequestResult.APPROVED, RequestResult.REFUSED, RequestResult.LAPSED}
    assert marks(request.files) == marks(remove_step(review.files, FILE, review.step).files) == {None}
