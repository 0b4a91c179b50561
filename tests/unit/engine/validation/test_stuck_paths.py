"""Which diagrams certainly get stuck, and which only look as if they did."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process
from tests.support.engine.stuck_paths import NO, YES, alternatives, choice, form, injected, strict_engine, stuck_in
from tests.unit.engine.decisions.models import decision, dmn, table

JOIN, CASE = [("join_never_fires", "join")], [("case_missing", "g")]
AMOUNT = {"type": "number", "key": "n", "validate": {"required": True, "min": 1}}


@pytest.fixture(scope="module")
def engine():
    with strict_engine() as opened:
        yield opened


@pytest.fixture
def found(engine):
    return lambda built, more=(): [(one.rule, one.element_id) for one in stuck_in(engine, built.file() | dict(more))]


def start():
    return process("p").start()


def gateway(built, *conditions):
    built.exclusive("g")
    for number, condition in enumerate(conditions):
        built.at("g").flow_if(condition).end(f"end{number}")
    return built


@pytest.mark.parametrize("split", ["exclusive", "inclusive"])
def test_a_parallel_join_of_alternatives_has_a_path_and_the_matching_remedy(engine, split):
    (problem,) = stuck_in(engine, alternatives(start(), split=split).end().file())

    assert [step.element_id for step in problem.path] == ["start", "ask", "split", "a", "join"]
    assert [answer.label for answer in problem.path[1].answers] == ["Yes"]
    assert problem.facts.get("join", "exclusive") == split
    assert not stuck_in(engine, alternatives(start(), split, split).end().file())


@pytest.mark.parametrize(
    ("fields", "conditions", "expected"),
    [
        ([choice("outcome", "yes", "no", "later")], [YES, NO], CASE),
        ([choice("outcome", "yes", "no")], [YES, NO], []),
        ([choice("outcome", "yes", "no")], [YES], CASE),
        ([choice("outcome", "yes", "no")], ['=starts with(outcome, "y")', '=upper case(outcome) = "NO"'], []),
        ([choice("k", "a", "b", validate={})], ['=k = "a"', '=k = "b"'], CASE),
        ([choice("k", "a", "b", validate={}, readonly=True)], ['=k = "a"', '=k = "b"'], []),
        ([choice("k", "a", "b", validate={}, saanphaen={"shown": True})], ['=k = "a"', '=k = "b"'], []),
        ([{"type": "checkbox", "key": "ok"}], ["=ok"], CASE),
        ([AMOUNT], ["=n > 5", "=n < 5"], CASE),
        ([AMOUNT], ["=n > 5", "=n in [1..5]"], []),
        ([choice("outcome", "yes", "no"), choice("k", "a", conditional={"hide": NO})], [NO, '=k = "a"'], []),
        ([], ['=date > date("2027-01-01")', '=date < date("2027-01-01")'], CASE),
        ([], ["=budget > 5", "=budget < 5"], CASE),
        ([], ['=kind = "a"', '=kind = "b"'], []),
        ([], ["=is_large", "=is_small"], []),
        ([], ["=count(items) > 0", "=items = []"], []),
    ],
)
def test_a_case_needs_a_flow_if_it_is_known_to_occur(found, fields, conditions, expected):
    assert found(gateway(start().user_task("ask", form="f"), *conditions), form("f", *fields)) == expected


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ("=n > 5", "=not(n <= 5)", []),
        ("=n > 5", "=large", []),
        ("=n > 5", "=copy > 5", []),
        ("=n > 5", "=n * 2 > 10", []),
        ('=kind = "a"', '=kind != "b"', []),
        ("=count(items) > 0", "=items != []", []),
        ("=n > 5", "=n >= 5", JOIN),
        ("=n > 5", "=urgent", JOIN),
    ],
)
def test_correlated_conditions_are_taken_together(found, first, second, expected):
    built = start().script("s1", "=n > 5", "large").script("s2", "=n", "copy").parallel("fork")
    for name, condition in (("x", first), ("y", second)):
        built.at("fork").service_task(f"{name}_work", "work").exclusive(name).flow_if(condition).to("join")
        built.at(name).otherwise().end(f"{name}_end")
    assert found(built.apart().parallel("join").end()) == expected


@pytest.mark.parametrize(("event", "expected"), [({"terminate": "yes"}, []), ({}, JOIN)])
def test_a_branch_that_leaves_early_must_terminate_the_others(found, event, expected):
    built = start().parallel("fork").user_task("other", form="plain").parallel("join").end()
    built.at("fork").user_task("ask", form="two").exclusive("g").flow_if(YES).to("join")
    assert found(built.at("g").otherwise().end("rejected", **event)) == expected


@pytest.mark.parametrize(("join", "expected"), [("parallel", JOIN), ("exclusive", [])])
def test_a_way_to_withdraw_does_not_excuse_a_join_of_alternatives(found, join, expected):
    built = start().parallel("fork").user_task("withdraw", form="plain").end("withdrawn", terminate="yes")
    assert found(alternatives(built.at("fork"), join).end(terminate="yes")) == expected


@pytest.mark.parametrize(("join", "expected"), [("parallel", JOIN), ("exclusive", [])])
def test_a_join_of_alternatives_is_found_beyond_the_limit_of_the_search(found, monkeypatch, join, expected):
    monkeypatch.setattr("saanphaen.engine.validation.stuck.search.MAX_MOVES", 1)
    built = start().parallel("fork").task("one").parallel("both").at("fork").task("two").to("both")
    assert found(built.at("both").sub("far", alternatives(built.inner().start("s"), join).end("e")).end()) == expected


def test_a_timeout_leaves_the_outcome_unset(found):
    built = gateway(start().user_task("ask", form="two"), YES, NO)
    assert found(built.boundary("ask", "late", timer="P1D").to("g")) == CASE


@pytest.mark.parametrize(("join", "expected"), [("parallel", JOIN), ("exclusive", [])])
def test_many_states_before_a_join_do_not_hide_it(found, join, expected):
    built = start().parallel("fork")
    for number in range(12):
        built.at("fork").user_task(f"t{number}", form="plain").to("all")
        built.boundary(f"t{number}", f"b{number}", interrupting=False, cycle="R/P1D")
        built.user_task(f"r{number}", form="plain").end(f"e{number}")
    built.apart().parallel("all").user_task("again", form="plain")
    built.boundary("again", "more", interrupting=False, cycle="R/P1D").to("again")
    assert found(alternatives(built.at("again"), join).end()) == expected


@pytest.mark.parametrize(("join", "expected"), [("parallel", JOIN), ("exclusive", [])])
def test_an_endless_reminder_does_not_hide_the_other_branch(found, join, expected):
    built = start().parallel("fork").catch("wait", timer="P1D").user_task("remind", form="plain").to("wait")
    assert found(alternatives(built.at("fork"), join).end(terminate="yes")) == expected


def test_faults_behind_a_condition_that_cannot_be_analysed_are_found(found):
    def unclear():
        return start().exclusive("x").flow_if("=is defined(a)").end("early").at("x").otherwise()

    assert found(alternatives(unclear()).end()) == JOIN
    assert found(gateway(unclear().user_task("ask", form="three"), YES, NO)) == CASE


def test_event_sub_processes_and_error_paths_are_searched(found):
    built = start().user_task("work", form="plain").end()
    handler = alternatives(built.inner().start("alarm", timer="P1D", interrupting=False)).end("handled")
    assert found(built.apart().sub("handler", handler, event=True)) == JOIN

    built = start()
    inner = built.inner().start("s").user_task("ask", form="two").exclusive("x").flow_if(YES).end("ok")
    gateway(built.sub("sub", inner.at("x").otherwise().end("failed", error="E")), YES)
    assert found(built.boundary("sub", "caught", error="E").end()) == []
    assert found(built.at("caught").to("g")) == CASE


@pytest.mark.parametrize(("back_to", "expected"), [("ask", []), ("note", [("cannot_end", "note")])])
def test_a_loop_must_ask_again(found, back_to, expected):
    built = start().user_task("ask", form="two").user_task("note", form="plain").exclusive("g").flow_if(YES).end()
    assert found(built.at("g").flow_if(NO).to(back_to)) == expected


def test_counters_and_handlers_can_end_a_loop(found):
    counting = start().script("zero", "=0", "n").script("work", "=n + 1", "n")
    polling = start().script("zero", "=0", "n").service_task("work", "poll")
    for built in (counting, polling):
        assert found(built.exclusive("g").flow_if("=n < 500").to("work").at("g").flow_if("=n >= 500").end()) == []


def test_every_result_of_a_decision_table_needs_a_flow(found):
    rows = [["< 5", '"low"'], ["[5..9]", '"middle"'], ["-", '"high"']]
    files = {"size.dmn": dmn(decision("size", table(["n"], ["size"], rows, policy="FIRST")))}
    tests = ['=size = "low"', '=size = "high"']

    assert found(gateway(start().decide("d", "_size", "size"), *tests), files) == CASE
    assert found(gateway(start().decide("d", "_size", "size"), *tests, "=n in [5..9]"), files) == []


def test_shipped_diagrams_pass_and_a_join_injected_into_a_plan_does_not(engine):
    for process_id in PLANNING_CYCLE_PROCESSES:
        assert stuck_in(engine, bundle(process_id)) == []
        engine.deploy(bundle(process_id))
    joins = [files for kind, _step, files in injected("cluster-plan") if kind == "join of alternatives"]
    assert [one.element_id for one in stuck_in(engine, joins[-2])] == ["injected"]
