"""The schedules of small diagrams, compared with trial runs."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.core.calendar import DueDates
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.analytics import refresh
from saanphaen.workflows.deadlines.impact.impact import draft_impact
from saanphaen.workflows.deadlines.impact.results import DurationSource, NoScheduleReason
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.script import Script
from tests.integration.deadlines.impact.support import impact_of, new_draft, noon, play
from tests.support.engine.bpmn import bundle, process

START = dt.date(2026, 4, 3)  # a Friday, shortly before several holidays


def days(count):
    return {"due": f"working-days:{count}", "groups": "nesdc@TH"}


def begun(key="own"):
    return process(key).start().user_task("first", **days(3))


def with_subprocess():
    outer = begun()
    inner = outer.inner().start("in").parallel("split").user_task("a", **days(4)).end("stop", terminate="yes")
    inner.at("split").user_task("b", **days(9)).end("out")
    return outer.sub("part", inner).user_task("last", **days(1)).end()


DIAGRAMS = {
    "periods": begun()
    .user_task("a", due="calendar-days:4")
    .user_task("b", due="months:1")
    .user_task("c", due="P5D")
    .user_task("undated")
    .user_task("d", **days(1))
    .end(),
    "fixed dates": begun().user_task("a", due="2026-05-12").user_task("past", due="2026-04-20").end(),
    "expressions": begun()
    .script("set", "=4", "n")
    .user_task("a", due='="working-days:" + string(n)')
    .user_task("b", due="=add working days(today(), 6, unit)")
    .user_task("c", due="cycle:draft")
    .end(),
    "days off": begun()
    .user_task("a", due="2026-04-18")
    .user_task("b", due="cycle:draft:working-days:-2")
    .user_task("c", due="P2W")
    .user_task("d", due="P4D")
    .user_task("past", due="2026-04-20")
    .end(),
    "parallel": begun()
    .parallel("split")
    .user_task("a", **days(2))
    .parallel("join")
    .user_task("last", **days(1))
    .end()
    .at("split")
    .user_task("b", **days(7))
    .to("join"),
    "return by default": begun()
    .user_task("check", **days(2))
    .exclusive("ok")
    .flow_if('=outcome = "approve"')
    .end()
    .at("ok")
    .otherwise()
    .user_task("fix", **days(30))
    .to("check"),
    "rejection": begun()
    .exclusive("ok")
    .otherwise()
    .user_task("a", **days(2))
    .end()
    .at("ok")
    .flow_if('=outcome = "reject"')
    .user_task("tell", **days(30))
    .end("stop", terminate="yes"),
    "known choice": begun()
    .exclusive("where")
    .flow_if('=unit = "TH"')
    .user_task("a", **days(2))
    .end()
    .at("where")
    .otherwise()
    .user_task("b", **days(30))
    .to("end"),
    "timers": begun()
    .catch("wait", timer="P10D")
    .user_task("a", **days(2))
    .catch("until", date='=today() + duration("P15D")')
    .user_task("b", **days(1))
    .end(),
    "timeout": begun()
    .user_task("a", **days(60))
    .user_task("last", **days(2))
    .end()
    .boundary("a", "enough", timer="P12D")
    .to("last"),
    "reply or timeout": begun()
    .event_gateway("wait")
    .catch("reply", message="reply", key_="=unit")
    .user_task("last", **days(2))
    .end()
    .at("wait")
    .catch("enough", timer="P12D")
    .to("last"),
    "sequential": begun().user_task("a", **days(2), each="=[1, 2, 3]", item="one", sequential="true").end(),
    "link": begun().throw("go", link="on").catch("come", link="on").user_task("a", **days(2)).end(),
    "terminated subprocess": with_subprocess(),
    "call": begun().call("ask", "child").user_task("last", **days(2)).end(),
}


@pytest.fixture
def engine(memory_driver):
    memory_driver.clock.set(noon(START))
    memory_driver.deploy(process("child").start().user_task("inside", **days(5)).end())
    return memory_driver.engine


def lengths(impact):
    return {one.process_id: one.comparisons[0].after.days for one in impact.processes}


@pytest.mark.parametrize("name", DIAGRAMS)
def test_every_date_equals_that_of_a_test_run(engine, name):
    draft = new_draft(engine, DIAGRAMS[name].file())
    script = Script(begins=noon(START), variables={"unit": "TH"})
    with engine.reading() as read, play_script(environment_for_draft(read, draft), script, seconds=200) as test_run:
        (comparison,) = draft_impact(read, draft).processes[0].comparisons
        tasks = [
            one
            for one in comparison.after.steps
            if one.source is not DurationSource.TIMER and one.element_id != "reply"
        ]

        assert sorted((one.element_id, one.start, one.due, one.end) for one in tasks) == play(test_run)
        assert (comparison.before, noon(comparison.after.end)) == (None, test_run.now)


def test_the_slowest_branch_of_an_open_choice_is_the_critical_path(engine):
    drawn = begun().exclusive("size").otherwise().user_task("quick", **days(1)).end(terminate="yes")
    drawn.at("size").flow_if("=budget > 100").user_task("slow", **days(20), each="=[1, 2]", item="one").end("other")

    after = impact_of(engine, drawn.file()).processes[0].comparisons[0].after

    assert (after.days, [one.element_id for one in after.path.steps]) == (23, ["first", "slow"])
    assert len(after.path.flows) == 4


def test_a_draft_changes_its_callers(engine):
    engine.deploy(DIAGRAMS["call"].file())
    longer = process("child").start().user_task("inside", **days(8)).end()
    assert lengths(impact_of(engine, longer.file())) == {"child": 8, "own": 13}


def test_a_reply_arrives_when_the_other_process_sends_it(engine):
    asking = begun().send("ask", message="question", key_="=unit").receive("wait", message="reply", key_="=unit").end()
    other = asking.pool("other").start("asked", message="question").user_task("write", **days(7))
    other.send("tell", message="reply", key_="=unit").end("told")
    assert lengths(impact_of(engine, bundle(asking, other)))["own"] == 10


@pytest.mark.parametrize("due", ["=typed.date", "=1 +", "soon", "2026-13-45", "=[1]"])
def test_a_due_date_that_cannot_be_evaluated_is_marked(engine, due):
    after = impact_of(engine, begun().user_task("a", due=due).end().file()).processes[0].comparisons[0].after
    assert (after.days, after.steps[-1].source) == (3, DurationSource.UNKNOWN)


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({"own.bpmn": b"<broken"}, NoScheduleReason.NO_PROCESS),
        (begun().file(), NoScheduleReason.BROKEN_PATH),
        (begun().user_task("a").to("first").file(), NoScheduleReason.BROKEN_PATH),
        (begun().call("ask", "missing").end().file(), NoScheduleReason.UNKNOWN_CALL),
        (begun().call("again", "own").end().file(), NoScheduleReason.UNKNOWN_CALL),
        (begun().user_task("a", **days(999_999)).end().file(), NoScheduleReason.TOO_LARGE),
        (begun().user_task("a", due="9999-12-30").user_task("b", **days(9)).end().file(), NoScheduleReason.TOO_LARGE),
    ],
)
def test_a_broken_draft_gets_a_reason(engine, files, reason):
    impact = impact_of(engine, files)
    assert (impact.reason, impact.processes) == (reason, ())


def test_history_replaces_due_dates_except_for_new_and_changed_steps(memory_driver):
    memory_driver.clock.set(noon(dt.date(2026, 3, 2)))
    engine = memory_driver.plug(calendar=DueDates(areas_of)).engine
    engine.deploy(begun().end().file())
    runs = [engine.start("own", {"unit": "TH"}) for _run in range(3)]
    for run, day in zip(runs, (4, 5, 12), strict=True):  # 1, 2 and 7 working days; 3 March is a holiday
        memory_driver.clock.set(noon(dt.date(2026, 3, day)))
        refresh(engine)
        assert len(impact_of(engine, begun().end().file(), Visibility("TH")).processes[0].comparisons) == 1, (
            "too few cases"
        )
        engine.complete(engine.tasks(instance_id=run.id)[0].id, {})
    refresh(engine)

    def totals(drawn, home="TH"):
        found = impact_of(engine, drawn.file(), Visibility(home)).processes[0].comparisons
        return {str(one.basis): (one.before.days, one.after.days) for one in found}

    added = begun().user_task("new", **days(10)).end()
    assert totals(added) == {"due": (3, 13), "median": (2, 12), "p90": (7, 17)}
    assert totals(added, "TH-90") == {"due": (3, 13)}
    assert totals(process("own").start().user_task("first", **days(40)).end())["median"] == (2, 40)
