"""Times, returns, rework and paths of plain BPMN processes."""

import datetime as dt
import math
import random
import statistics
from collections import Counter, defaultdict

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar.commands import add_holidays, withdraw_holiday
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.core.calendar.shipped_holidays import HolidayKind, SeedHoliday, shipped_holidays
from saanphaen.workflows.deadlines import analytics
from saanphaen.workflows.deadlines.analytics import (
    Spread,
    Subset,
    common_paths,
    path_cases,
    refresh,
    refreshing,
    step_cases,
)
from saanphaen.workflows.plans.access.visibility import Visibility
from tests.integration.deadlines.analytics.conftest import NATIONAL, ask, complete, review, steps
from tests.support.engine.bpmn import process


@pytest.mark.both_databases
def test_a_planted_bottleneck_is_found_with_the_planted_figures(engine):
    holidays = {one.date for one in shipped_holidays() if one.area == "TH"}
    chance, planted = random.Random(44), defaultdict(list)

    def spend(days):
        while days:
            day = engine.clock.advance(days=1).date()
            days -= day.weekday() < 5 and day not in holidays

    def expected(values):
        ranked = sorted(values)
        return Spread(len(ranked), statistics.median(ranked), ranked[math.ceil(len(ranked) * 9 / 10) - 1])

    engine.deploy(review("inner"))
    engine.deploy(process("p").start().call("check", "inner").end().file())
    for number in range(12):
        engine.clock.set("2026-04-01T09:00:00+07:00")  # shortly before Songkran
        engine.start("p")
        path = ["write", "review"] * (2 if number < 3 else 1) + ["file"]
        for place, step in enumerate(path):
            waiting, working = chance.randint(*((8, 20) if step == "review" else (0, 3))), chance.randint(0, 4)
            spend(waiting)
            engine.claim(engine.tasks()[0].id, "somchai")
            spend(working)
            complete(engine, step, again=place < len(path) - 2)
            planted[step].append((waiting + working, waiting, working))
    engine.start("inner")  # not called by p

    found = steps(engine)

    assert ask(engine, analytics.step_report).bottleneck == found["review"]
    assert list(found)[::3] == ["review", "check"]
    for step, times in planted.items():
        columns = [expected(column) for column in zip(*times, strict=True)]
        assert [found[step].total, found[step].waiting, found[step].working] == columns
        cases = ask(engine, step_cases, "inner", step).rows
        assert sorted((row.total_days, row.waiting_days, row.working_days) for row in cases) == sorted(times)
    assert [(found[step].returns, found[step].rework) for step in planted] == [(0, 3), (3, 3), (0, 0)]
    assert found["review"].rework_days == sum(times[0] for times in planted["review"][1:6:2])
    assert [ask(engine, step_cases, "inner", "review", one).total for one in (Subset.RETURNS, Subset.REWORK)] == [3, 3]
    page = ask(engine, step_cases, "inner", "review", options={"offset": 2, "limit": 4})
    assert [row.total_days for row in page.rows] == [times[0] for times in sorted(planted["review"])[::-1][2:6]]
    paths = ask(engine, common_paths, process_id="inner")
    assert [(path.count, len(path.steps), path.share) for path in paths] == [
        (9, 3, 9 / 13),
        (3, 5, 3 / 13),
        (1, 1, 1 / 13),
    ]
    assert ask(engine, path_cases, paths[1].key, process_id="inner").total == 3
    with engine.reading() as read:
        assert analytics.observed_durations(read, ["inner"], NATIONAL)["inner", "review"] == found["review"].total


@pytest.mark.parametrize(
    ("ended", "unfinished", "expected"),
    [
        ([2, 10], [], Spread(2, 6, 10)),
        ([2, 9], [0, 1], Spread(4, 5.5, 9)),
        ([2], [10], Spread(2, 6, 10, median_at_least=True, p90_at_least=True)),
        ([], [1, 1, 1, 100], Spread(4, 1, 100, median_at_least=True, p90_at_least=True)),
        ([5, 6], [0] * 40 + [7], Spread(43, 6, 6, p90_at_least=True)),
    ],
)
def test_the_median_is_the_usual_one_and_its_lower_bound_holds(ended, unfinished, expected):
    assert Spread.estimate(Counter(ended), Counter(unfinished)) == expected


def test_open_tasks_are_unfinished_and_cancelled_ones_are_not_completions(engine):
    engine.deploy(review())
    started = [engine.start("p") for _ in range(6)]
    engine.cancel(started[0].id, reason="mistake")
    complete(engine, "write", days=1)
    complete(engine, "write", days=1)
    engine.claim(engine.tasks(element_id="write")[0].id, "somchai")
    refresh(engine)
    engine.clock.advance(days=12)

    write = steps(engine)["write"]

    assert write.total == Spread(5, 10, 10, median_at_least=True, p90_at_least=True)
    assert write.waiting == Spread(5, 2, 10, p90_at_least=True)
    assert (write.completed, write.open, write.cancelled) == (2, 3, 1)
    assert [row.total_days for row in ask(engine, step_cases, "p", "write").rows] == [10, 10, 10, 2, 1]


@pytest.mark.both_databases
def test_a_changed_local_holiday_changes_past_durations_there(engine):
    def medians():
        return [steps(engine, unit=unit)["write"].total.median for unit in ("TH-52", "TH-55")]

    engine.deploy(review())
    for unit in ("TH-52", "TH-55"):
        engine.start("p", {"unit": unit})
    complete(engine, "write", days=3)
    complete(engine, "write")
    assert medians() == [3, 3]
    with engine.unit_of_work() as uow:
        flood = SeedHoliday(dt.date(2026, 2, 3), "Flood", HolidayKind.SPECIAL, "TH-52")
        add_holidays(uow.session, [flood], actor="system", note="order", now=uow.now)
    assert medians() == [2, 3]
    with engine.unit_of_work() as uow:
        added = uow.session.scalar(select(Holiday.id).where(Holiday.name == "Flood"))
        withdraw_holiday(uow.session, added, actor="system", note="order", now=uow.now)
    assert medians() == [3, 3]


@pytest.mark.both_databases
def test_readers_see_only_work_in_their_own_area(engine):
    engine.deploy(review())
    for unit in ("TH-52", "TH-55", "TH-90", None):
        engine.start("p", {"unit": unit})
    agency = Visibility("TH-52", upward=False, seat="TH-52-PAO")

    for visibility, count in {
        NATIONAL: 4,
        Visibility("NORTH"): 2,
        Visibility("TH-52"): 1,
        agency: 0,
        Visibility(): 0,
    }.items():
        assert {
            sum(step.total.count for step in steps(engine, visibility=visibility).values()),
            sum(path.count for path in ask(engine, common_paths, visibility=visibility)),
            ask(engine, step_cases, "p", "write", visibility=visibility).total,
            ask(engine, path_cases, visibility=visibility).total,
            len(ask(engine, analytics.filter_choices, visibility=visibility).units),
            ask(engine, lambda *given: "".join(analytics.event_log(*given)), "xes", visibility=visibility).count(
                "<trace>"
            ),
        } == {count}
    assert steps(engine, visibility=Visibility("TH-52"), unit="TH-55") == {}
    assert steps(engine, region="NORTH")["write"].open == 2


@pytest.mark.both_databases
def test_steps_and_calls_stay_with_the_version_in_which_they_ended(engine):
    def main(name):
        return process("p").start().call("first", "inner").user_task("sign", name=name).end().file()

    engine.deploy(process("inner").start().user_task("write").end().file())
    engine.deploy(main("Old"))
    instance = engine.start("p")
    complete(engine, "write", days=1)
    assert steps(engine, version=1)["sign"].name == "Old"
    engine.deploy(main("New"))
    engine.migrate(engine.plan_migration("p", 1, 2), instance.id)

    assert [set(steps(engine, version=version)) for version in (1, 2)] == [{"first", "write"}, {"sign"}]


@pytest.mark.parametrize("order", [{}, {"sequential": "true"}])
def test_items_are_rework_only_in_a_second_round(engine, order):
    flow = process("p").start().user_task("reply", each="=[1, 2, 3]", **order).user_task("review").exclusive("decided")
    engine.deploy(flow.flow_if("=again").to("reply").at("decided").otherwise().end().file())
    engine.start("p")
    for again in (True, False):
        for _item in range(3):
            complete(engine, "reply")
        assert steps(engine)["reply"].rework == (0 if again else 3)
        complete(engine, "review", again=again)

    assert ask(engine, common_paths)[0].steps == ("reply", "review") * 2


def test_the_order_of_parallel_steps_makes_no_new_path(engine):
    flow = process("p").start().parallel("fork").user_task("a").parallel("join").end()
    engine.deploy(flow.at("fork").user_task("b").to("join").file())
    for order in ("ab", "ba"):
        engine.start("p")
        for step in order:
            complete(engine, step)

    assert [(path.count, len(path.flows)) for path in ask(engine, common_paths)] == [(2, 6)]


@pytest.mark.parametrize("is_called", [False, True])
def test_an_undone_return_is_neither_a_return_nor_rework(engine, is_called):
    engine.deploy(process("inner").start().user_task("decide").end().file())
    flow = process("p").start().user_task("write")
    flow = flow.call("review", "inner", propagate_all=True) if is_called else flow.user_task("review")
    engine.deploy(flow.exclusive("decided").flow_if("=again").to("write").at("decided").otherwise().end().file())
    engine.start("p")
    complete(engine, "write")
    (task,) = engine.tasks()
    with engine.unit_of_work("somchai") as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, {"again": True})
    assert steps(engine)["review"].returns == 1
    with engine.unit_of_work("somchai") as uow:
        uow.reopenings.reopen(task.id)
    assert (steps(engine)["review"].open, steps(engine)["review"].returns) == (1, 0)
    complete(engine, task.element_id, again=False)

    assert not any(step.returns or step.rework for step in steps(engine).values())
    assert ask(engine, common_paths)[0].steps == ("write", "review")


def test_waits_are_measured_and_waiting_again_is_no_return(engine):
    flow = process("p").start().catch("pause", timer="P2D").service_task("poll", "poll").exclusive("ready")
    flow.flow_if("=again").to("pause").at("ready").otherwise().event_gateway("race").catch("late", timer="P1D").end()
    engine.deploy(flow.at("race").catch("stop", signal="stop").to("end").file())
    engine.start("p")
    for again in (True, False):
        engine.clock.advance(days=2)
        engine.run_due()
        assert steps(engine)["poll"].open == 1
        engine.clock.advance(days=5)
        engine.finish_job(engine.fetch_jobs("poll")[0].id, {"again": again})
    engine.clock.advance(days=1)
    engine.run_due()

    found = steps(engine)

    assert {key: step.total for key, step in found.items()} == {
        "pause": Spread(2, 2, 2),
        "poll": Spread(2, 3, 3),
        "race": Spread(1, 1, 1),
    }
    assert not any(step.returns or step.rework for step in found.values())


@pytest.mark.both_databases
def test_the_worker_reads_a_backlog_in_batches_and_then_pauses(engine, monkeypatch):
    monkeypatch.setattr(refreshing, "_BATCH_INSTANCES", 1)
    monkeypatch.setattr(refreshing, "PAGE_BATCHES", 2)
    engine.deploy(review())
    worker, up_to_date = analytics.Refresher(engine), []
    for new, seconds in ((3, 0), (0, 1), (1, 1), (0, 120)):
        for _ in range(new):
            engine.start("p")
        worker(engine.clock.advance(seconds=seconds))
        up_to_date.append(refresh(engine, batches=0))

    assert up_to_date == [False, True, False, True]


@pytest.mark.both_databases
def test_the_steps_of_a_cancelled_plan_are_not_measured(engine):
    engine.deploy(review("action-plan"))
    mistaken = engine.start("action-plan")
    complete(engine, "write")
    engine.start("action-plan")
    complete(engine, "write", days=2)
    assert steps(engine, process_id="action-plan")["write"].completed == 2

    engine.cancel(mistaken.id, reason="Wrong year")

    assert steps(engine, process_id="action-plan")["write"].completed == 1
