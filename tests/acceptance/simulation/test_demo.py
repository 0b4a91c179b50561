"""The demo creates a running cycle with one late province, on whichever day it is loaded."""

from __future__ import annotations

import datetime as dt
import re
import shutil
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import closing
from pathlib import Path

import lxml.html
import pytest
from sqlalchemy import select

from saanphaen.engine import ProcessEngine, TaskFilter
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows import install
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.envelope import envelope_range
from saanphaen.workflows.budget.monitoring.releases.queries import released_promises
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.data.models import Batch, Measure
from saanphaen.workflows.data.releases.queries import find_release
from saanphaen.workflows.deadlines import analytics
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.organization.positions.capacities import capacities_of_any
from saanphaen.workflows.participation.opinions.intake.public_submission import get_by_receipt
from saanphaen.workflows.participation.opinions.intake.receipts import find_opinion
from saanphaen.workflows.participation.opinions.public_queries import public_round
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.offers.queries import offers_to
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import CycleDue, Document, Effect, Observation, Opinion, PlanStep
from saanphaen.workflows.plans.states import Disposition, OpinionChannel, Sector, StepState
from saanphaen.workflows.simulation.demo import action_plan
from saanphaen.workflows.simulation.demo import build as demo
from saanphaen.workflows.simulation.demo.nation import NEIGHBOURS
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.people import PROVINCES, office_holder, people
from tests.support.clock import ManualClock
from tests.support.pages.inbox_rows import duplicate_inbox_rows, inbox_row_texts
from tests.support.product import Product
from tests.support.speedups.sampling import IN_FULL

pytestmark = pytest.mark.usefixtures("blank_papers")
TUESDAY = dt.datetime(2026, 11, 24, 3, 0, tzinfo=dt.UTC)
SATURDAY = "2026-10-03"  # on which last year has not ended


def load(url: str, folder: Path, now: dt.datetime) -> ProcessEngine:
    told: list[tuple[int, int]] = []
    assert demo.load(
        url, now=now, store=DirectoryStore(folder), progress=lambda done, total: told.append((done, total))
    )
    assert told[-1][0] == told[-1][1] == len(told)
    return install.open_engine(url, clock=ManualClock(now))


def open_tasks(engine: ProcessEngine) -> set[tuple[str, str]]:
    cycle = f"{demo.CYCLE}/"
    return {
        (str(task.business_key).removeprefix(cycle), task.element_id)
        for task in engine.tasks(limit=1_000)
        if str(task.business_key).startswith(cycle)
    }


@pytest.fixture(scope="module")
def url(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> str:
    """A database with the demo, for the tests that only look."""
    folder = tmp_path_factory.mktemp("demo")
    shutil.copyfile(sqlite_template, folder / "demo.db")
    url = f"sqlite:///{folder / 'demo.db'}"
    load(url, folder, TUESDAY).close()
    return url


@pytest.fixture
def engine(url: str) -> Iterator[ProcessEngine]:
    opened = install.open_engine(url, clock=ManualClock(TUESDAY))
    yield opened
    opened.close()


def test_a_cycle_is_in_mid_air_with_one_late_province_and_last_year_stands_behind_it(engine: ProcessEngine) -> None:
    assert demo.is_demo(engine)
    assert open_tasks(engine) == {
        ("NU1", "consolidate"),
        ("TH-50", "hold_meeting"),
        ("TH-50", "give_opinion"),
        ("TH-51", "committee_resolution"),
        ("TH-52", "plan_meeting"),
        ("TH-58", "return_data"),
        ("TH-58", "close_collection"),
        ("TH-58", "cluster_input"),
    }
    late = {task.business_key for task in engine.tasks(limit=1_000) if task.due_at and task.due_at < TUESDAY}
    assert late == {f"{demo.CYCLE}/TH-58"}
    assert not engine.incidents()
    assert engine.verify_audit().verified
    with engine.reading() as read:
        plans = read.session.scalars(select(Document)).all()
        assert sum(not (plan.is_registered or plan.is_action_plan) for plan in plans) == 2 * (len(PROVINCES) + 1)
        assert [plan.plan_key for plan in plans if plan.is_registered] == ["FY2566-REG1/TH-52"]


def test_each_province_has_content_of_its_own_with_gaps_overlaps_and_remarks_to_close(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        files = content_files_by_plan(read.session, {f"{demo.CYCLE}/{unit}": 1 for unit in PROVINCES})
        plans = {key[-5:]: check_content_file(read.session, file) for key, file in files.items()}
        pinned = read.session.scalars(select(Observation).where(Observation.about.is_not(None))).all()
        remarks = {(one.unit, one.state, plans[one.unit][0].items[str(one.about)].body.kind) for one in pinned}
        assert set(read.session.scalars(select(Printing.state))) == {"ready"}
        offers = offers_to(read.session, get_document(read.session, f"{demo.CYCLE}/NU1"))
        assert Counter(offer.row.province for offer in offers if offer.state == "open") == {
            "TH-50": 2,
            "TH-51": 3,
            "TH-52": 1,
        }

    assert remarks == {("TH-52", "open", "project"), ("TH-58", "open", "issue")}
    assert {unit: {one.code for one in found} for unit, (_content, found) in plans.items()} == {
        "TH-50": {"need_without_issue", "indicator_without_project", "no_office", "alike"},
        "TH-51": {"issue_not_aligned", "no_target", "guideline_without_project", "project_without_indicator", "alike"},
        "TH-52": {"no_baseline", "indicator_without_project", "duplicate", "alike", "target_surpassed"},
        "TH-58": {"issue_without_indicator", "project_without_indicator", "no_place", "duplicate", "target_surpassed"},
    }
    for unit, (content, _found) in plans.items():
        places = [place for one in content.every(Project) for place in one.body.places]
        assert len(content.every(Project)) >= 12
        assert all(re.fullmatch(rf"{unit[-2:]}\d{{4}}", str(one.area)) and one.latitude for one in places)
    (part,) = engine.tasks(process_id="plan-part")
    assert part.candidate_groups == ("agency@TH-58-AGRI",)


def test_the_catalogue_is_marked_as_invented_and_gives_people_work(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        measures = read.session.scalars(select(Measure).filter_by(catalogue="TH-52")).all()
        assert [one.invented for one in measures] == [True] * 16
        assert all("สมมติ" in source for source in read.session.scalars(select(Batch.source)))
        assert sum(find_release(read.session, one.id) is not None for one in measures) == 4
        assert sum(one.expires_on < TUESDAY.date() for one in measures) == 1
        request = read.session.scalars(select(DataRequest).filter_by(catalogue="TH-58", office="TH-58-AGRI")).one()
        assert (len(request.measure_ids), bool(request.task_id), request.closed_at) == (2, True, None)
        found = baseline_findings(read.session, working_copy(read, f"{demo.CYCLE}/TH-52"))
    assert [one.code for one in found] == ["baseline_revised"]
    assert [task.candidate_groups for task in engine.tasks(process_id="data-update")] == [("agency@TH-52-AGRI",)]


def test_the_people_of_the_demo_have_work_each_in_their_own_inbox(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        working = {
            holder.position: len(found)
            for holder in capacities_of_any(read.session, people(), TUESDAY)
            if (found := read.tasks.find(TaskFilter(actor=holder.actor)))
        }

    assert set(working) == {
        "agency@TH-52-AGRI",
        "agency@TH-50-AGRI",
        "agency@TH-58-AGRI",
        "business@TH-50-CHAMBER",
        "civil_society@TH-50-BASIN",
        "cluster_office@NU1",
        "district_office@TH-50-5001",
        "local_government@TH-50-PAO",
        "nesdc@TH",
        "province_committee@TH-51",
        "province_strategy@TH-50",
        "province_strategy@TH-51",
        "province_strategy@TH-52",
        "province_strategy@TH-58",
    }


def test_no_two_open_tasks_of_a_list_read_alike(url: str, tmp_path: Path) -> None:
    product = Product(url, tmp_path, morning=TUESDAY.isoformat(), prepared=True)
    create_demo_accounts(product.engine)
    offices = {group for task in product.engine.tasks(limit=1_000) for group in task.candidate_groups}
    offices -= {f"province_strategy@{unit}" for unit in NEIGHBOURS}  # Their planners have no accounts.
    browsers = {office: product.browser(product.holder(office).actor.id, office) for office in offices}

    assert {office: found for office, browser in browsers.items() if (found := duplicate_inbox_rows(browser))} == {}
    assert len(inbox_row_texts(browsers["province_strategy@TH-50"], "tab=waiting&q=ความเห็น")) > 1
    asked = [one for one in product.engine.tasks(limit=1_000) if one.element_id == "give_opinion"]
    others = sum(one.business_key == asked[0].business_key for one in asked) - 1
    lines = [line for one in asked for line in inbox_row_texts(browsers[one.candidate_groups[0]], "tab=waiting")]
    assert any(line.endswith(f"หน่วยงานที่ได้รับเชิญ ({others})") for line in lines)
    product.close()


def test_chiang_mai_hears_the_public_and_has_opinions_of_every_kind(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        heard = public_round(read.session, "TH-50", demo.CYCLE, 1, now=TUESDAY)
        opinions = read.session.scalars(select(Opinion).filter_by(consultation_id=heard.id)).all()
        assert heard.is_open
        assert Counter(one.state for one in opinions) == {"in": 111, "held": 5, "withheld": 2, "withdrawn": 2}
        assert {one.way for one in opinions} == set(OpinionChannel)
        assert {one.sector for one in opinions} == {"", *Sector}
        assert {one.disposition for one in opinions} == {None, *Disposition}
        assert all(one.about for one in opinions if one.on_what)
        assert len({one.digest for one in opinions if "ห้องปลอดฝุ่น" in one.text and not one.group_id}) == 10
        assert find_opinion(read.session, "DEMO-2571-0001") in opinions
        assert len(read.session.scalars(select(Opinion).filter_by(state="next")).all()) == 1
    (asked,) = engine.tasks(process_id="opinion-answers")
    assert asked.candidate_groups == ("agency@TH-50-AGRI",)


def test_a_receipt_leads_to_finished_work(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        ((_release, project),) = released_promises(read.session, find_opinion(read.session, "DEMO-2570-0002").group_id)
    assert (project.status, project.districts) == ("finished", ["5209"])


def test_a_receipt_of_last_year_leads_to_a_line_that_has_changed(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        round_, opinion = get_by_receipt(read.session, "DEMO-2570-0001")
        held = round_.consultation
        before, after = (
            find_public_content(read.session, round_.document, n) for n in (held.edition_number, held.amended_number)
        )
        (uid,) = read.session.scalars(select(Effect.uid).filter_by(group_id=opinion.group_id))
        assert held.published_at
        assert (opinion.disposition, opinion.public_text) == ("accepted", opinion.text)
        assert uid not in before.items
        assert "ดอยเต่า" in after.items[uid].body.name


def test_anybody_reads_last_years_report_with_both_changes(url: str, tmp_path: Path) -> None:
    with closing(Product(url, tmp_path, morning=TUESDAY.isoformat(), prepared=True)) as product:
        visitor = product.app.test_client()
        report = lxml.html.fromstring(visitor.get(f"/p/TH-50/{fy2570.CYCLE}/1/report").text)
        page = lxml.html.fromstring(visitor.get(report.xpath("//a[contains(., 'ตัวเลขรายได้')]/@href")[0]).text)
    assert "โครงการกระจายน้ำจากทะเลสาบดอยเต่า" in report.text_content()
    assert "118,000" in "".join(page.xpath("//del//text()"))
    assert "121,500" in "".join(page.xpath("//ins//text()"))


def test_the_history_has_one_clear_bottleneck_with_returns_and_escalations(engine: ProcessEngine) -> None:
    analytics.refresh(engine)
    selection = analytics.Selection("provincial-plan", Visibility(NATION))
    with engine.reading() as read:
        steps, levels = analytics.step_report(read, selection).steps, analytics.escalation_levels(read, selection)
    slowest, second, *_others = (step for step in steps if step.kind == "task")

    assert (slowest.element_id, slowest.completed, slowest.open) == ("committee_resolution", 5, 1)
    assert slowest.total.median >= 2 * second.total.median
    assert slowest.waiting.median > slowest.working.median > 0
    collection = next(step for step in steps if step.element_id == "close_collection")
    assert (collection.completed, collection.open, collection.cancelled) == (7, 1, 0)
    assert collection.kind == "wait"
    assert next(step for step in steps if step.element_id == "await_outcome").total.count == 4  # one for each plan
    returns = {step.element_id: step.returns for step in steps if step.returns}
    assert returns == {"committee_resolution": 1, "sign_invitation": 2}
    assert any(level.level > 0 and 0 < level.acted < level.fired for level in levels)


def test_lampang_ranks_more_projects_than_its_envelope_allows(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        document = get_document(read.session, action_plan.ACTION_PLAN_KEY)
        content = get_working_content(read.session, document)
        statuses = Counter(one.status for one in edition_checks(read.session, document, content).values())
        limits = envelope_range(read.session, document, basis_of(content).envelope)
    ranking = ranked_list(content)

    assert [task.element_id for task in engine.tasks(business_key=action_plan.ACTION_PLAN_KEY)] == ["rank"]
    assert statuses == {"passed": 12, "warning": 2, "overridden": 1}
    assert sum(row.request.from_plan for row in ranking.rows) == 5
    assert all(row.satang for row in ranking.rows)
    assert ranking.rows[-2].running_total < limits.maximum < ranking.total
    assert [row.satang for row in ranked_list(content, ministries=True).rows] == [180_000_000_00, 65_000_000_00]


def test_the_national_office_can_tell_its_batches_apart(engine: ProcessEngine) -> None:
    assert len({task.name for task in engine.tasks(element_id="close_intake")}) == 2


def test_anybody_reads_an_approved_plan(url: str, tmp_path: Path) -> None:
    with closing(Product(url, tmp_path, morning=TUESDAY.isoformat(), prepared=True)) as product:
        page = product.app.test_client().get(f"/p/TH-52/{fy2570.CYCLE}/read")
    assert "เซรามิกและการท่องเที่ยวเชิงสร้างสรรค์" in page.text


def test_loading_again_does_nothing(url: str, tmp_path: Path) -> None:
    assert not demo.load(url, now=TUESDAY + dt.timedelta(days=1), store=DirectoryStore(tmp_path))


def test_real_work_is_refused(sqlite_url: str, tmp_path: Path) -> None:
    engine = install.open_engine(sqlite_url, clock=ManualClock(TUESDAY), deploy=True)
    engine.start("consultation", {"plan_key": "x"}, "x")
    engine.close()

    with pytest.raises(demo.DemoRefused):
        demo.load(sqlite_url, now=TUESDAY, store=DirectoryStore(tmp_path))


@pytest.mark.parametrize("day", [SATURDAY, *(("2027-01-03", "2026-10-01", "2026-12-16") if IN_FULL else ())])
def test_it_can_be_loaded_on_a_day_off_and_before_last_year_has_ended(
    sqlite_url: str, tmp_path: Path, day: str
) -> None:
    now = dt.datetime.fromisoformat(f"{day}T20:00:00+07:00")

    engine = load(sqlite_url, tmp_path, now)

    assert {unit for unit, _ in open_tasks(engine)} == {"NU1", *PROVINCES}
    with engine.reading() as read:
        late = select(Document.unit).join(PlanStep, PlanStep.document_id == Document.id)
        late = late.where(PlanStep.state == StepState.OPEN, PlanStep.due < now).distinct()
        assert set(read.session.scalars(late)) == {"TH-58"}
        days_off = read_calendar(read.session, (NATION,)).non_working_days
        dues = {
            day_of(due)
            for due in [*read.session.scalars(select(TaskDeadline.due)), *read.session.scalars(select(CycleDue.due))]
        }
        assert sorted(day for day in dues if not days_off.is_working(day)) == []
    engine.close()


def _moments(value: object, name: str = "") -> Iterator[tuple[str, object]]:
    """Yield what is a day or a moment by its kind, its looks or its name."""
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from _moments(inner, key)
    elif isinstance(value, list | tuple):
        for inner in value:
            yield from _moments(inner, name)
    elif isinstance(value, dt.date) or (
        isinstance(value, str)
        and value
        and (re.match(r"\d{4}-\d\d-\d\d", value) or re.search("(^|_)(at|on|date|due|by|since|until)$", name))
    ):
        yield name, value


def test_feel_reads_back_every_day_and_moment_in_the_variables(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        runs = [run.id for run in read.instances.find(limit=200)]
        found = {one for run in runs for one in _moments(read.instances.variables(run))}
        lines = [line for run in runs for line in read.history.of_instance(run)]
    found |= {one for line in lines for part in ("variables", "changes") for one in _moments(line.details.get(part))}
    found |= {one for task in engine.tasks(limit=200) for one in _moments(engine.task(task.id).variables)}
    with engine.trying(office_holder(engine, "province_strategy@TH-52", TUESDAY).actor) as uow:
        (returned,) = uow.tasks.find(TaskFilter(element_id="plan_meeting"))
        meeting = uow.tasks.get(returned.id).variables["meeting"]
        uow.tasks.complete(returned.id, {**meeting, "meeting_date": meeting["date"]})
        (signing,) = uow.tasks.find(TaskFilter(element_id="sign_invitation"))
        found |= set(_moments(uow.tasks.get(signing.id).variables))

    assert {"meeting_date", "held_on", "announced_on", "due", "at", "new_due", "gives_notice_of"} <= {
        name for name, _value in found
    }
    for name, value in found:
        written = value
        if isinstance(value, str):
            written = (
                dt.date.fromisoformat(value) if len(value) == len("2026-03-02") else dt.datetime.fromisoformat(value)
            )
        reader = "date and time" if isinstance(written, dt.datetime) else "date"
        assert engine.evaluate(f"{reader}(string(value))", {"value": value}) == written, name
