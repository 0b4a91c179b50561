"""Repairs, cycles and public pages in an installation that serves one province or cluster."""

from __future__ import annotations

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import ObstacleCode, RepairAct, RepairPlan, RepairRefused, RepairStep
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.rules.steps import stages_of
from saanphaen.workflows.plans.states import PlanLevel
from tests.support.plans.paper_records import LoneOffice, decided
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.web import new_browser


@pytest.fixture
def nan(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        yield office


def read(browser, path):
    page = browser.get(path)
    assert page.status_code == 200, path
    return html.fromstring(page.text)


def register(nan):
    plan = RegisterPlan(
        unit="TH-55",
        period=FiscalYearRange(2566, 2570),
        approved_on=dt.date(2022, 4, 5),
        letter="นร 1/1",
        scan=nan.file(),
    )
    nan.confirm(nan.submit(plan))


def test_the_plan_links_to_the_repair_of_its_letter_whose_preview_says_what_follows(nan):
    nan.start_after("submission")
    nan.receive(decided("central_team", "approve"))
    nan.employ("second", "system_admin@TH")
    admin, second, run = nan.browser("admin"), nan.browser("second"), nan.task("record_letter").instance_id
    address = f"/processes/instances/{run}/repair"
    assert address in read(admin, f"/plans/{nan.key}").xpath("//a/@href")

    form = {"act": "skip", "token": nan.engine.tokens(run)[0].id, "basis": "ระเบียบ"}
    preview = admin.post(address, form | {"do": "preview"}).text
    request = admin.post(address, form | hidden_preview_fields(preview) | {"reason": WHY, "do": "repair"}).location
    asked = second.get(request).text
    assert nan.open() == ["record_letter"]
    second.post(f"{request}/approved", hidden_preview_fields(asked))

    for page in map(html.fromstring, (preview, asked)):
        assert "ทำให้ทั้งเรื่องสิ้นสุด" not in page.text_content()
        assert page.xpath("//dd/span[contains(., $name)]", name=nan.task("announce").name)
        assert "คณะรัฐมนตรี" in page.xpath("string(//*[@data-at-stake])")
        assert "ทีมบูรณาการกลาง" not in page.xpath("string(//*[@data-at-stake])")


@pytest.mark.parametrize(
    ("act", "more", "code"),
    [
        (RepairAct.SKIP, {}, ObstacleCode.DECIDED_THERE),
        (RepairAct.DROP, {}, ObstacleCode.DECIDED_THERE),
        (RepairAct.MOVE, {"to": "plan_end"}, ObstacleCode.DECIDED_THERE),
        (RepairAct.LEAVE_OUT, {}, ObstacleCode.NO_BASIS),
        (RepairAct.LEAVE_OUT, {"basis": "ระเบียบ"}, ObstacleCode.SKIP_INSIDE),
    ],
)
def test_the_call_of_the_review_by_letter_cannot_be_skipped(nan, act, more, code):
    nan.start_after("submission")
    nan.employ("second", "system_admin@TH")
    run = nan.engine.instance(nan.task("record_letter").instance_id).parent_id
    tokens = tuple(one.id for one in nan.engine.tokens(run) if one.element_id == "review_by_letter")

    with pytest.raises(RepairRefused) as refused, nan.engine.unit_of_work(nan.actor("second")) as uow:
        uow.repairs.approve(RepairPlan(run, (RepairStep(act, tokens, **more),)), reason=WHY, asked_by="admin")
    assert [one.code for one in refused.value.verdict.obstacles] == [code]
    assert nan.open() == ["record_letter"]
    form = {"act": str(act), "token": list(tokens), "do": "preview", **more}
    assert nan.browser("admin").post(f"/processes/instances/{run}/repair", form).status_code == 422


def test_the_public_page_names_the_plan_in_force_and_outlasts_a_change_of_scope(nan):
    register(nan)
    visitor = new_browser(nan.app)
    link, *_parts = read(visitor, "/p/TH-55").xpath('//a[contains(@href, "FY2566-REG1")]')
    assert "ประกาศใช้แผนแล้ว" in link.text_content()
    assert not read(visitor, link.get("href")).xpath("//*[@data-in-force]")
    assert {visitor.get(path).status_code for path in ("/p/TH-52", "/p/NU2", "/p/TH-52/share/poster.pdf")} == {404}

    nan.serve("TH-52")
    assert {visitor.get(path).status_code for path in ("/p/TH-52", "/p/TH-55", link.get("href"))} == {200}


@pytest.mark.parametrize(
    ("kind", "year", "first", "period"),
    [
        ("revision", 2570, "", (2566, 2570)),
        ("new_plan", 2571, "", (2571, 2575)),
        ("revision", 2572, "2571", (2571, 2575)),
    ],
)
def test_the_period_follows_the_kind_of_cycle(sqlite_url, tmp_path, *, kind, year, first, period):
    with closing(LoneOffice(sqlite_url, tmp_path, kind=None)) as nan:
        register(nan)
        planner = nan.browser("planner")
        form = dict(read(planner, "/cycles/new").find_class("cycle-new")[0].form_values())
        refused = planner.post("/cycles/new", form | {"v:kind": "revision"})
        assert (refused.status_code, "2566–2570" in refused.text) == (422, True)

        form |= {"v:kind": kind, "v:fiscal_year": str(year)} | ({"v:plan_from": first} if first else {})
        assert "{}–{}".format(*period) in planner.post("/cycles/new", form).text
        assert planner.post("/cycles/new", form | {"act": "open"}).status_code == 303
        assert [(one.plan_from, one.plan_to) for one in nan.rows(Cycle, Cycle.fiscal_year == year)] == [period]


def test_the_draft_leads_to_the_offers_to_an_external_cluster(nan):
    planner = nan.browser("planner")
    assert read(planner, f"/plans/{nan.key}/projects").xpath('//a[contains(@href, "/offers")]')


def test_the_board_of_a_cluster_has_only_its_own_columns(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, unit="NU2")) as cluster:
        planner = cluster.browser("planner")
        board = read(planner, f"/cycles/{cluster.cycle}/steps")
        assert read(planner, f"/plans/{cluster.key}/projects").xpath('//a[contains(@href, "/offers")]')
    count = len(stages_of(PlanLevel.CLUSTER, "new_plan", feeds_cluster=False))
    assert len(board.xpath("//thead//th")) - 1 == len(board.find_class("cell")) == count
    assert not board.find_class("cell-none")


def test_a_planner_without_work_is_led_to_open_a_cycle(sqlite_url, tmp_path):
    def offers(person):
        pages = [read(browser := nan.browser(person), "/tasks")]
        pages.append(read(browser, nan.app.url_map.bind("").build("processes.new_matter")))
        return [bool(page.xpath("//main//a[@href='/cycles/new']")) for page in pages]

    with closing(LoneOffice(sqlite_url, tmp_path, kind=None)) as nan:
        assert (offers("planner"), offers("governor")) == ([True, True], [False, False])
        planner = nan.browser("planner")
        form = dict(read(planner, "/cycles/new").find_class("cycle-new")[0].form_values())
        assert planner.post("/cycles/new", form | {"act": "open"}).status_code == 303
        assert offers("admin") == [False, True]
