"""A migration neither passes an approval nor ends an instance without a choice, and can be undone after either."""

from types import SimpleNamespace

import pytest

from saanphaen.engine import BatchedMigrations, MigrationState
from tests.integration.engine.migrating import codes, plan
from tests.support.engine.bpmn import process
from tests.support.engine.soundness import check_invariants


def line(*steps):
    builder = process("p").start()
    for step in steps:
        builder.user_task(step)
    return builder.end()


def with_threshold(limit):
    builder = process("p").start().user_task("draft").exclusive("size")
    builder.flow_if(f"= amount > {limit}").user_task("review").exclusive("merge").user_task("sign").end()
    return builder.at("size").otherwise().to("merge")


def branches(*left):
    builder = process("p").start().parallel("split")
    for step in left:
        builder.user_task(step)
    builder.parallel("join").user_task("sign").end()
    return builder.at("split").user_task("right").to("join")


def nested(*steps, **repetition):
    builder = process("p").start()
    inside = builder.inner().start("begin")
    for step in steps:
        inside.user_task(step)
    return builder.sub("part", inside.end("done"), **repetition).user_task("sign").end()


def loop(*steps):
    builder = process("p").start()
    for step in steps:
        builder.user_task(step)
    builder.exclusive("signed").otherwise().end()
    return builder.at("signed").flow_if("= again").to("draft")


def start(driver, *done, **variables):
    run = driver.start("p", variables, version=1).id
    for step in done:
        driver.complete(step, instance=run)
    return run


SHAPES = {
    "a new step": (line("draft", "sign"), line("draft", "review", "sign"), ["draft"]),
    "a moved step": (line("sign", "review"), line("review", "sign"), []),
    "a lower threshold": (with_threshold(1000), with_threshold(100), ["draft"]),
    "a new gateway": (line("draft", "sign"), with_threshold(100), ["draft"]),
    "behind a join": (branches("left"), branches("left", "review"), ["left", "right"]),
    "a finished sub-process": (nested("draft"), nested("review", "draft"), ["draft"]),
    "a loop": (loop("draft", "sign"), loop("draft", "review", "sign"), ["draft"]),
}


@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize(("choice", "step"), [("go_back", "review"), ("skip", "sign")])
def test_a_passed_approval_needs_a_choice_that_can_be_undone(memory_driver, shape, choice, step):
    driver, (old, new, done) = memory_driver, SHAPES[shape]
    undecided = plan(driver, old, new)
    run = start(driver, *done, amount=500, again=False)
    signature = driver.task("sign")
    assert driver.engine.migrate(undecided, run).undecided_approvals == ("review",)
    assert driver.engine.instance(run).version == 1

    chosen = undecided.edited(approvals={"review": choice})
    assert driver.engine.migrate(chosen, run).obstacles == ()
    driver.engine.run_due()
    assert driver.open() == [step]

    driver.engine.undo_migration(run)
    assert driver.engine.tasks() == [signature]

    assert driver.engine.migrate(chosen, run).moves
    completed = []
    while steps := driver.open():
        completed.append(driver.complete(steps[0]).element_id)
    assert (completed[0], completed[-1], driver.state(run)) == (step, "sign", "completed")
    assert "right" not in completed
    check_invariants(driver.engine)


@pytest.mark.parametrize(
    ("old", "new", "done"),
    [
        (line("draft", "sign"), line("draft", "review", "sign"), []),
        (with_threshold(1000), with_threshold(800), ["draft"]),
        (branches("left"), branches("left", "review"), ["right"]),
    ],
)
def test_an_approval_that_is_ahead_or_off_the_way_needs_no_choice(memory_driver, old, new, done):
    moving = plan(memory_driver, old, new)

    assert codes(memory_driver, moving, start(memory_driver, *done, amount=500)) == []


def test_the_path_that_the_instance_took_counts_although_its_variables_have_changed(memory_driver):
    new = process("p").start().user_task("draft").exclusive("size").flow_if("= amount > 100").user_task("review")
    new.user_task("audit").exclusive("merge").user_task("sign").end().at("size").otherwise().to("merge")
    moving = plan(memory_driver, with_threshold(100), new)
    large, small = start(memory_driver, "draft", "review", amount=500), start(memory_driver, "draft", amount=5)
    memory_driver.engine.set_variables(large, {"amount": 5})
    memory_driver.engine.set_variables(small, {"amount": 500})

    assert [codes(memory_driver, moving, run) for run in (large, small)] == [["approval_undecided"], []]


def test_a_branch_goes_back_from_its_join_while_the_other_keeps_its_task(memory_driver):
    moving = plan(memory_driver, branches("left"), branches("left", "review"))
    run = start(memory_driver, "left")
    right = memory_driver.task("right")

    assert memory_driver.engine.migrate(moving.edited(approvals={"review": "go_back"}), run).moves

    assert memory_driver.complete("right").id == right.id
    assert memory_driver.open() == ["review"]
    memory_driver.complete("review")
    assert memory_driver.open() == ["sign"]


@pytest.mark.parametrize(
    ("repetition", "done", "asked", "waiting"),
    [
        ({}, [], (), ["draft", "draft"]),
        ({}, ["draft"], ("review",), ["draft", "review"]),
        ({}, ["draft", "check"], ("review",), ["draft", "draft"]),
        ({"sequential": "true"}, ["draft", "check"], ("review",), ["draft"]),
    ],
)
def test_each_item_of_a_repeated_sub_process_gets_a_new_approval(memory_driver, repetition, done, asked, waiting):
    engine = memory_driver.engine
    old = nested("draft", "check", each="= [1, 2]", **repetition)
    moving = plan(memory_driver, old, nested("draft", "review", "check", each="= [1, 2]", **repetition))
    run = start(memory_driver)
    for step in done:
        engine.complete(engine.tasks(element_id=step)[0].id)
    before = engine.tasks()
    chosen = moving.edited(approvals={"review": "go_back"})

    assert engine.try_migration(moving, run).undecided_approvals == asked
    assert engine.migrate(chosen, run).obstacles == ()
    assert sorted(memory_driver.open()) == waiting
    engine.undo_migration(run)
    assert engine.tasks() == before

    engine.migrate(chosen, run)
    completed = []
    while tasks := engine.tasks():
        completed.append(engine.complete(tasks[0].id).element_id)
    assert (completed.count("review"), memory_driver.state(run)) == (2, "completed")
    check_invariants(engine)


def test_the_steps_after_a_rejection_by_the_new_approval_need_no_choice(memory_driver):
    new = process("p").start().user_task("draft").user_task("review").exclusive("result").flow_if("= approved")
    new.user_task("sign").end().at("result").otherwise().user_task("explain").end("rejected")
    moving = plan(memory_driver, line("draft", "sign"), new)

    assert memory_driver.engine.try_migration(moving, start(memory_driver, "draft")).undecided_approvals == ("review",)


def test_a_skip_is_on_record_and_is_not_asked_again(memory_driver):
    engine = memory_driver.engine
    moving = plan(memory_driver, line("draft", "sign"), line("draft", "review", "sign"))
    run = start(memory_driver, "draft")

    engine.migrate(moving.edited(approvals={"review": "skip"}), run, actor="admin")

    (entry,) = (entry for entry in engine.history(run) if entry.kind == "instance_migrated")
    assert (entry.actor, entry.details["skipped"]) == ("admin", [["review", "review"]])
    memory_driver.deploy(line("draft", "review", "audit", "sign"))
    assert engine.try_migration(engine.plan_migration("p", 2, 3), run).undecided_approvals == ("audit",)


def protect_review(driver, recorded_by=()):
    reserved = SimpleNamespace(
        messages=(),
        steps=lambda version: {"review": ()} if "review" in version.elements else {},
        required=lambda _version: (),
        records=lambda _version: dict.fromkeys(recorded_by, ("review",)),
        subjects=lambda _version: (),
        awaits_word=lambda *_arguments: "",
    )
    driver.plug(reserved=reserved, duties=[BatchedMigrations()])


def test_a_protected_approval_is_skipped_only_with_a_legal_basis(memory_driver):
    protect_review(memory_driver)
    engine = memory_driver.engine
    moving = plan(memory_driver, line("draft", "sign"), line("draft", "review", "sign"))
    skipping = moving.edited(approvals={"review": "skip"})
    run = start(memory_driver, "draft")
    assert codes(memory_driver, skipping, run) == ["no_basis"]
    assert codes(memory_driver, skipping.edited(legal_bases={"review": " - "}), run) == ["no_basis"]

    with engine.unit_of_work() as uow:
        uow.migration_batches.begin(skipping.edited(legal_bases={"review": "Section 12"}))
    engine.run_due()

    (entry,) = (entry for entry in engine.history(run) if entry.kind == "instance_migrated")
    assert entry.details["legal_bases"] == {"review": "Section 12"}


@pytest.mark.parametrize(
    ("old", "recorded_by"), [(line("draft", "sign", "review"), []), (line("draft", "sign"), ["end"])]
)
def test_a_protected_approval_that_was_ahead_or_will_be_recorded_cannot_be_skipped(memory_driver, old, recorded_by):
    protect_review(memory_driver, recorded_by)
    moving = plan(memory_driver, old, line("draft", "review", "sign")).edited(legal_bases={"review": "Section 12"})
    run = start(memory_driver, "draft")

    assert codes(memory_driver, moving.edited(approvals={"review": "skip"}), run) == ["must_decide"]
    assert codes(memory_driver, moving.edited(approvals={"review": "go_back"}), run) == []


def test_a_new_call_is_an_approval_and_a_running_call_cannot_be_left(memory_driver):
    memory_driver.deploy(process("called").start().user_task("check").end())
    old = process("p").start().call("sign", "called").end()
    moving = plan(memory_driver, old, process("p").start().call("review", "called").call("sign", "called").end())
    run = start(memory_driver)

    assert codes(memory_driver, moving, run) == ["approval_undecided"]
    assert codes(memory_driver, moving.edited(approvals={"review": "go_back"}), run) == ["cannot_go_back"]
    assert codes(memory_driver, moving.edited(approvals={"review": "skip"}), run) == []


def test_removing_the_last_step_ends_the_instance_only_on_record(memory_driver):
    moving = plan(memory_driver, line("draft", "sign"), line("draft")).edited({"sign": "end"})
    run = start(memory_driver, "draft")
    assert codes(memory_driver, moving, run) == ["would_end"]

    assert memory_driver.engine.migrate(moving.edited(approvals={"sign": "skip"}), run).final_steps == ("sign",)

    memory_driver.engine.run_due()
    assert memory_driver.state(run) == "completed"


@pytest.mark.both_databases
def test_a_batch_applies_the_choices_and_leaves_an_instance_that_needs_another(driver):
    driver.plug(duties=[BatchedMigrations()])
    moving = plan(driver, line("draft", "check", "sign"), line("draft", "review", "check", "audit", "sign"))
    early, late = start(driver, "draft"), start(driver, "draft", "check")
    with driver.engine.unit_of_work() as uow:
        batch = uow.migration_batches.begin(moving.edited(approvals={"review": "skip"}))

    driver.engine.run_due()

    with driver.engine.reading() as read:
        items = {item.instance_id: item for item in read.migration_batches.items(batch.id)}
    assert (items[early].state, items[late].state) == (MigrationState.MOVED, MigrationState.STAYS)
    assert [(obstacle.code, obstacle.to) for obstacle in items[late].obstacles] == [("approval_undecided", "audit")]


@pytest.mark.parametrize(("choice", "jobs"), [("go_back", ["reserve"]), ("skip", [])])
def test_passed_automatic_work_needs_a_choice_too(memory_driver, choice, jobs):
    driver = memory_driver
    new = process("p").start().user_task("draft").service_task("reserve", "reserve").user_task("sign").end()
    undecided = plan(driver, line("draft", "sign"), new)
    run = start(driver, "draft")
    assert driver.engine.migrate(undecided, run).undecided_approvals == ("reserve",)

    assert driver.engine.migrate(undecided.edited(approvals={"reserve": choice}), run).moves
    driver.engine.run_due()

    assert [token.element_id for token in driver.engine.tokens(run)] == (jobs or ["sign"])


@pytest.mark.parametrize(("choice", "amount"), [("go_back", 107), ("skip", 100)])
def test_a_passed_calculation_needs_a_choice_though_its_variable_has_a_value(memory_driver, choice, amount):
    driver = memory_driver
    taxed = process("p").start().user_task("draft").script("tax", "=amount * 1.07", "amount").exclusive("g")
    new = taxed.flow_if("=amount > 500").end("refused").at("g").otherwise().user_task("sign").end()
    undecided = plan(driver, line("draft", "sign"), new)
    run = start(driver, "draft")
    driver.engine.set_variables(run, {"amount": 100})
    assert driver.engine.migrate(undecided, run).undecided_approvals == ("tax",)

    assert driver.engine.migrate(undecided.edited(approvals={"tax": choice}), run).moves
    driver.engine.run_due()

    assert driver.engine.variables(run)["amount"] == amount


@pytest.mark.parametrize(("variables", "asked"), [({"other": 1}, ()), ({"flag": "set"}, ("clear",))])
def test_a_passed_script_with_a_fixed_value_needs_a_choice_only_if_it_would_replace_one(
    memory_driver, variables, asked
):
    new = process("p").start().user_task("draft").script("clear", '="none"', "flag").user_task("sign").end()
    undecided = plan(memory_driver, line("draft", "sign"), new)
    run = start(memory_driver, "draft")
    memory_driver.engine.set_variables(run, variables)

    assert memory_driver.engine.migrate(undecided, run).undecided_approvals == asked
