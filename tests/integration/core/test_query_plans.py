"""Frequent queries use indexes and never scan a growing table.

The statements are those that the product itself sends, recorded while it is used, and explained with their values on a
country of a size at which both planners choose for real.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator

import pytest
from sqlalchemy import select, text, update

from saanphaen.engine import Actor, HistoryFilter, InboxFilter, TaskList
from saanphaen.workflows import install
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications import messages as notifications
from saanphaen.workflows.organization.people_search import POSTGRESQL_INDEX, SQLITE_INDEX, Among, Others, find_people
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.benchmarks.throwaway_postgres import Postgres
from tests.support.core.query_plans import ADMIN, MINISTRY, NOW, PLANNER, QueryPlanInspector


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def country(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[QueryPlanInspector]:
    folder = tmp_path_factory.mktemp("country")
    if request.param == "sqlite":
        made = QueryPlanInspector(f"sqlite:///{folder / 'country.db'}", folder)
        yield made
        made.engine.close()
        return
    server: Postgres = request.getfixturevalue("postgres")
    url = server.create_empty()
    made = QueryPlanInspector(url, folder)
    yield made
    made.engine.close()
    server.drop(url)


UNTUNED = "random_page_cost = 4"  # as it is where nobody has set anything
BY_INDEX = "enable_seqscan = off"  # a table is small here: whether it could go by the index is what counts
FILTERS = (
    "",
    "&due=overdue",
    "&due=came_late",
    "&due=later",
    "&process=national-review",
    "&q=ลำปาง",
    "&q=ยกร่าง",
    "&q=แผนพัฒนา",
)


@pytest.mark.both_databases
@pytest.mark.parametrize("position", [PLANNER, MINISTRY])
@pytest.mark.parametrize("tab", list(TaskList))
def test_no_page_of_the_inbox_reads_a_whole_table(country: QueryPlanInspector, tab: TaskList, position: str) -> None:
    browser = country.browser(position)
    for more in FILTERS:
        address = f"/tasks?tab={tab}{more}"
        plans = country.plans_of(lambda address=address: browser.get(address))

        assert country.whole_tables(plans) == [], address
        assert len(plans) < 36, f"{address}: something is asked for each of its rows"


@pytest.mark.both_databases
@pytest.mark.parametrize("address", ["/plans", "/plans?state=late", "/cycles/FY2571-NEW", "/notifications"])
@pytest.mark.parametrize("position", [PLANNER, MINISTRY])
def test_no_other_list_reads_a_whole_table(country: QueryPlanInspector, address: str, position: str) -> None:
    browser = country.browser(position)

    plans = country.plans_of(lambda: browser.get(address))

    # The names of the last steps of whole boards: in a table as small as this PostgreSQL rather hashes all of it.
    read = [plan for plan in country.whole_tables(plans) if not (country.is_postgresql and "max(plan_step.id)" in plan)]
    # It does the same for the instances of one page, which are asked for by their primary keys.
    assert [plan for plan in read if not ("on bpm_process_instance" in plan and "Filter: (id = ANY" in plan)] == []


@pytest.mark.both_databases
@pytest.mark.parametrize("part", ["", "?step=draft&show=all", "/calendar", "/rates", "/rates?cause=", "/late.csv"])
@pytest.mark.parametrize("position", [PLANNER, MINISTRY])
def test_no_page_of_deadlines_reads_a_whole_table(country: QueryPlanInspector, part: str, position: str) -> None:
    browser = country.browser(position)

    plans = country.plans_of(lambda: browser.get(f"/deadlines{part}"))

    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_the_forecast_of_a_plan_looks_at_the_latest_ones_only(country: QueryPlanInspector) -> None:
    browser = country.browser(MINISTRY)

    plans = country.plans_of(lambda: browser.get("/plans/FY2571-NEW/TH-52"))

    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_the_list_of_what_is_stuck_reads_no_whole_table(country: QueryPlanInspector) -> None:
    browser = country.browser(ADMIN)

    plans = country.plans_of(lambda: browser.get("/operations"))

    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_the_runs_of_each_version_are_counted_and_nothing_else_of_them_is_read(country: QueryPlanInspector) -> None:
    browser = country.browser(ADMIN)

    plans = country.whole_tables(country.plans_of(lambda: browser.get("/processes")))

    assert all(
        "SELECT bpm_process_instance.definition_id, bpm_process_instance.state, count(*)" in plan for plan in plans
    )
    assert all(country.is_postgresql or "USING COVERING INDEX" in plan for plan in plans)


@pytest.mark.both_databases
def test_where_the_plans_of_a_version_stand_is_one_question_along_indexes(country: QueryPlanInspector) -> None:
    with country.engine.reading() as read:
        version = read.deployments.latest("cluster-plan").id  # few of the runs are its: else a table is read

    def look() -> None:
        with country.engine.reading() as read:
            read.standings.count(version)
            read.standings.runs(version, "consolidate", late=True)

    look()  # versions of processes are read once
    plans = country.plans_of(look)

    assert len(plans) == 2
    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_the_log_of_a_day_is_found_by_its_day(country: QueryPlanInspector) -> None:
    browser = country.browser(ADMIN)

    plans = country.plans_of(lambda: browser.get("/deliveries?day=2026-11-23"))

    # Nothing was sent from this country; PostgreSQL reads an empty table as it is.
    assert country.is_postgresql or any("ix_note_delivery_created_at" in plan for plan in plans)


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("which", "index"),
    [
        (TaskList.TO_DO, "bpm_task_candidate"),
        (TaskList.MINE, "bpm_task_candidate"),
        (TaskList.TAKEABLE, "bpm_task_candidate"),
        (TaskList.WAITING, "ix_bpm_task_done_subject"),
        (TaskList.DONE, "ix_bpm_task_done_completed_by"),
    ],
)
def test_each_list_walks_its_own_index(country: QueryPlanInspector, which: TaskList, index: str) -> None:
    wanted = InboxFilter(person=country.person(PLANNER), groups=frozenset({PLANNER}))

    def read() -> None:
        with country.engine.reading() as reading:
            reading.inbox.page(which, wanted, limit=50)
            reading.inbox.count(which, wanted)

    read()  # versions of processes are read once
    plans = country.plans_of(read)

    assert all(index in plan for plan in plans), plans
    sorts = "Sort" if country.is_postgresql else "TEMP B-TREE FOR ORDER BY"
    if which in {TaskList.MINE, TaskList.TAKEABLE, TaskList.DONE} and not country.is_postgresql:
        assert all(plan.count(sorts) <= 1 for plan in plans)  # the few rows of a page, where candidates meet


@pytest.mark.both_databases
@pytest.mark.parametrize("more", [{"text": "ลงนาม"}, {"process_id": "provincial-plan"}])
def test_a_search_among_what_one_can_take_looks_at_no_task(country: QueryPlanInspector, more: dict[str, str]) -> None:
    wanted = InboxFilter(person=country.person(MINISTRY), groups=frozenset({MINISTRY}), **more)

    def read() -> None:
        with country.engine.reading() as reading:
            reading.inbox.count(TaskList.TAKEABLE, wanted)

    (plan,) = [plan for plan in country.plans_of(read) if "bpm_task_candidate" in plan]

    assert not re.search(r"(?:SEARCH|SCAN|on) bpm_task\b", plan), plan


@pytest.mark.both_databases
def test_what_waits_for_who_has_done_much_is_walked_along_the_due_moments(
    country: QueryPlanInspector, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_SORTED_TASKS", 0)
    monkeypatch.setattr("saanphaen.engine.services.inbox._MAX_TASKS_AT_STEPS", 0)
    wanted = InboxFilter(person=country.person(MINISTRY), groups=frozenset({MINISTRY}), process_id="provincial-plan")

    with country.recorded() as statements, country.engine.reading() as reading:
        assert reading.inbox.page(TaskList.WAITING, wanted, limit=50).items
    page = next(asked for asked in statements if "SELECT bpm_task.id, bpm_task.instance_id" in asked[0])
    (plan,) = country.explained([page], UNTUNED)

    walked, _, found = plan.partition("--")[0].partition("SCAN anon")
    covering = "Index Only Scan using" if country.is_postgresql else "USING COVERING INDEX"
    assert f"{covering} ix_bpm_task_open_due_at" in walked
    assert "Sort" not in walked
    assert "ORDER BY" not in walked
    assert country.is_postgresql or found  # SQLite sorts the few that were found once more


@pytest.mark.both_databases
@pytest.mark.parametrize("position", [PLANNER, MINISTRY])
def test_what_waits_for_who_has_done_little_is_found_through_the_subjects(
    country: QueryPlanInspector, position: str
) -> None:
    wanted = InboxFilter(person=country.person(position), groups=frozenset({position}))
    bounds = (country.clock.now(),)

    with country.recorded() as statements, country.engine.reading() as reading:
        assert reading.inbox.page(TaskList.WAITING, wanted, limit=50, bounds=bounds).items
    page = next(asked for asked in statements if asked[0].startswith("WITH found"))
    (plan,) = country.explained([page], UNTUNED)

    assert "ix_bpm_task_open_subject" in plan
    assert "Hash Join" not in plan
    assert "SCAN bpm_task" not in plan


@pytest.mark.both_databases
def test_lists_are_not_planned_anew_for_each_question(country: QueryPlanInspector) -> None:
    wanted = InboxFilter(person=country.person(PLANNER), groups=frozenset({PLANNER}))
    if not country.is_postgresql:
        return  # SQLite plans a statement once
    made = text(
        "SELECT sum(custom_plans), sum(generic_plans) > 4 FROM pg_prepared_statements WHERE statement ~ 'bpm_task'"
    )
    engine = install.open_engine(country.database.url.render_as_string(hide_password=False))  # to which nobody listens

    with engine.reading() as reading:
        for which in TaskList:
            reading.inbox.page(which, wanted, limit=7)
        reading.inbox.counts(dict.fromkeys(TaskList, 7), wanted)
        planned = reading.session.connection().execute(made).one()
    engine.close()

    assert planned == (0, True)


@pytest.mark.both_databases
def test_words_of_few_subjects_are_looked_for_once(country: QueryPlanInspector) -> None:
    wanted = InboxFilter(person=country.person(MINISTRY), groups=frozenset({MINISTRY}), text="พ.ศ.")

    with country.recorded() as statements, country.engine.reading() as reading:
        assert reading.inbox.counts(dict.fromkeys(TaskList, 9), wanted)[TaskList.WAITING]
        assert reading.inbox.page(TaskList.WAITING, wanted, limit=9).items

    assert len([sql for sql, _values in statements if "bpm_subject" in sql]) == 1


@pytest.mark.both_databases
def test_postgresql_compiles_no_question(country: QueryPlanInspector) -> None:
    with country.database.connect() as connection:
        assert not country.is_postgresql or connection.scalar(text("SHOW jit")) == "off"


@pytest.mark.both_databases
def test_subjects_are_found_by_their_words_without_reading_all(country: QueryPlanInspector) -> None:
    def read() -> None:
        with country.engine.reading() as reading:
            if country.is_postgresql:  # a few hundred rows are read faster than any index: is it there at all?
                reading.session.execute(text("SET LOCAL enable_seqscan = off"))
            wanted = InboxFilter(person="p0001", groups=frozenset({PLANNER}), text="จังหวัดลำปาง")
            reading.inbox.count(TaskList.TAKEABLE, wanted)

    with country.recorded() as statements:
        read()
    asked = [(sql, values) for sql, values in statements if "bpm_subject" in sql]
    plans = country.explained(asked, BY_INDEX)

    assert plans
    words = "ix_bpm_subject_words" if country.is_postgresql else "bpm_subject_words VIRTUAL TABLE INDEX"
    assert words in plans[0]


@pytest.mark.both_databases
def test_taking_and_finishing_a_task_touch_rows_by_their_keys(country: QueryPlanInspector) -> None:
    engine, actor = country.engine, Actor(country.person(MINISTRY), MINISTRY, frozenset({MINISTRY}))
    today = country.clock.now().date()

    def work() -> None:
        with engine.unit_of_work(actor) as uow:
            units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
            new = NewCycle(fiscal_year=2590, kind=CycleKind.NEW_PLAN, plan_from=2590, plan_to=2594, units=units)
            code = open_cycle(uow, new)
        (task,) = engine.tasks(business_key=code)
        engine.claim(task.id, actor)
        engine.complete(task.id, {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(today)}, actor)

    plans = country.plans_of(work)

    assert country.whole_tables(plans) == []
    assert any("UPDATE bpm_task " in plan for plan in plans)


@pytest.mark.both_databases
def test_a_worker_with_nothing_to_do_looks_at_the_first_due_jobs_only(country: QueryPlanInspector) -> None:
    country.engine.run_due()

    plans = country.plans_of(country.engine.run_due)

    assert country.whole_tables(plans) == []
    assert any("ix_bpm_job_due" in plan for plan in plans)


@pytest.mark.both_databases
def test_the_levels_that_are_due_are_found_by_their_moment_however_many_wait(country: QueryPlanInspector) -> None:
    some = (
        select(TaskDeadline.id)
        .where(TaskDeadline.ended_at.is_(None), TaskDeadline.state == "running")
        .order_by(TaskDeadline.id)
        .limit(20)
    )
    with country.database.begin() as connection:
        due = (
            update(TaskDeadline)
            .where(TaskDeadline.id.in_(some.scalar_subquery()))
            .values(next_rung=0, next_at=country.clock.now())
        )
        connection.execute(due)

    with country.recorded() as statements:
        country.engine.run_due()

    plans = country.explained(statements)
    finding = [plan for plan, (sql, _) in zip(plans, statements, strict=True) if "clock_clock.next_at <=" in sql]
    assert country.whole_tables(plans) == []
    assert finding
    sorts = "Sort" if country.is_postgresql else "TEMP B-TREE"
    assert all("ix_clock_clock_next" in plan and sorts not in plan for plan in finding)


@pytest.mark.both_databases
def test_the_outbox_is_taken_in_the_order_of_its_key(country: QueryPlanInspector) -> None:
    def take() -> None:
        with country.engine.unit_of_work() as uow:
            uow.outbox.take()

    (plan,) = [plan for plan in country.plans_of(take) if "bpm_outbox" in plan]

    assert "TEMP B-TREE" not in plan
    assert country.is_postgresql or "SCAN bpm_outbox" in plan  # along its key, up to the limit


@pytest.mark.both_databases
def test_the_history_of_a_run_is_one_stretch_of_its_table(country: QueryPlanInspector) -> None:
    def read() -> None:
        with country.engine.reading() as reading:
            reading.history.latest("77", limit=60)
            reading.history.of_instance("77", limit=20, after=5)

    plans = country.plans_of(read)

    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_messages_and_their_number_are_found_by_person(country: QueryPlanInspector) -> None:
    person = country.person(PLANNER)

    def read() -> None:
        with country.engine.reading() as reading:
            notifications.unread_count(reading.session, person)
            notifications.list_notifications(reading.session, person, limit=20)
            notifications.list_notifications(reading.session, person, limit=20, before=7_500, unread=True)

    plans = country.plans_of(read)

    assert country.whole_tables(plans) == []
    assert all("note_notification" in plan for plan in plans)


@pytest.mark.both_databases
def test_a_session_is_found_by_its_token(country: QueryPlanInspector) -> None:
    browser = country.browser(PLANNER)

    plans = country.plans_of(lambda: browser.get("/notifications/bell"))

    sessions = [plan for plan in plans if "web_session" in plan]
    assert sessions
    assert all("token_hash" in plan for plan in sessions)
    assert country.clock.now() == dt.datetime.fromisoformat(NOW)


@pytest.mark.both_databases
def test_a_code_on_paper_is_looked_up_by_indexes(country: QueryPlanInspector) -> None:
    with country.recorded() as statements:
        assert country.app.test_client().get(f"/check/{'5e' * 16}").status_code == 404
    of_content, of_edition = country.explained([one for one in statements if "paper_printing" in one[0]], BY_INDEX)

    if not country.is_postgresql:  # nothing is printed here, and to PostgreSQL any index of an empty table is as good
        assert "ix_paper_printing_code" in of_content, of_content
        assert "ix_plan_edition_hash" in of_edition, of_edition
    assert not re.search(r"\b(Seq Scan on|SCAN) (plan|paper)_", of_content + of_edition)


@pytest.mark.both_databases
def test_people_are_found_through_the_index_of_their_words(country: QueryPlanInspector) -> None:
    among = Among(units=("TH-52",), others=Others.EVERYBODY)

    def look() -> None:
        with country.engine.reading() as read:
            find_people(read.session, "แสงทอง สมชาย", among, read.now)

    look()  # whether there is an index is asked once
    with country.recorded() as asked:
        look()
    plans = country.explained([(sql, values) for sql, values in asked if "org_words" in sql], BY_INDEX)

    index = POSTGRESQL_INDEX if country.is_postgresql else f"{SQLITE_INDEX} VIRTUAL TABLE INDEX"
    assert any(index in plan for plan in plans), plans
    assert not any(re.search(r"\b(Seq Scan on|SCAN) org_(words|person|holding)\b(?!_)", plan) for plan in plans), plans


MOMENT = dt.datetime.fromisoformat(NOW)


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "asked",
    [
        {},
        {"since": MOMENT},
        {"actor": "somebody", "before": (MOMENT, 7, 3)},
        {"business_keys": {"a/b": "", "a": '"a/b"'}},
    ],
)
def test_no_search_in_all_histories_reads_them_whole(country: QueryPlanInspector, asked) -> None:
    def search() -> None:
        with country.engine.reading() as read:
            read.history.search(HistoryFilter(kinds=("instance_repaired", "edition_sent"), **asked), limit=51)

    plans = country.plans_of(search)

    assert any("bpm_history" in plan for plan in plans)
    assert country.whole_tables(plans) == []


@pytest.mark.both_databases
def test_the_open_tasks_of_a_plan_are_found_without_reading_its_completed_tasks(country: QueryPlanInspector) -> None:
    key = next(task.business_key for task in country.engine.tasks() if task.business_key)

    with country.recorded() as statements, country.engine.reading() as reading:
        assert reading.tasks.open_for(key, limit=500)
    (plan,) = country.explained([next(asked for asked in statements if "FROM bpm_task" in asked[0])], UNTUNED)

    assert "ix_bpm_task_open_subject" in plan
