"""A stuck plan says so on its page, is reported once, and is rescued from there."""

from __future__ import annotations

import json
from contextlib import closing, nullcontext

import pytest
from click.testing import CliRunner
from lxml import html

from saanphaen.web.cli.processes.migration import command
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.plans.tracking.waiting_for import find_pending_steps
from tests.support.processes.changed_plans import (
    ADMIN,
    JOIN,
    MERGE,
    PLAN,
    PLANNER,
    REVIEW,
    UNIT,
    ProductStory,
    deploy_with,
)
from tests.support.product import Product


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as opened:
        yield opened


def _browser(product, position):
    return product.browser(product.holder(position).actor.id, position)


def _find(browser, address, path):
    answer = browser.get(address)
    assert answer.status_code == 200
    return html.fromstring(answer.text).xpath(path)


def _reports(product):
    with product.engine.reading() as read:
        return [one.code for one in read.incidents.find()] + [
            one.wait_kind for one in find_pending_steps(read, filter_filled_positions) if one.is_unreported
        ]


@pytest.mark.parametrize(("key", "step"), [(PLAN, "work_plan"), ("consultation", "plan_meeting")])
@pytest.mark.parametrize("code", ["dead_join", "no_flow"])
def test_a_stuck_plan_says_so_has_one_incident_and_is_rescued(product, key, step, code):
    element, condition = (JOIN, "") if code == "dead_join" else (MERGE, '=unit = "TH-50"')
    deploy_with(product.engine, element, before=step, key=key, condition=condition)
    story = ProductStory(product)
    if key != PLAN:
        story.to_consultation()
    page, planner, admin = f"/plans/{story.key(UNIT)}", _browser(product, PLANNER), _browser(product, ADMIN)
    assert _reports(product) == [code]
    story.do("cluster_input", {"summary": "สรุป"}, unit=UNIT)
    assert _reports(product) == [code]
    assert not _find(admin, page, "//a[@data-rescue]")
    deploy_with(product.engine, MERGE, before=step, key=key)

    (notice,) = _find(planner, page, "//*[@data-stuck]")
    assert all(words in notice.text_content() for words in ("ติดขัดที่ “รวมเส้นทาง”", "ผู้ดูแลระบบ", "ติดต่อได้ที่"))
    assert not notice.xpath(".//a")
    (link,) = _find(admin, page, "//a[@data-rescue]/@href")
    assert admin.get(f"{link}x").status_code == 404
    (form,) = _find(admin, link, "//form[.//*[@data-outlook='resumes']]")
    assert admin.post(form.action, {**dict(form.form_values()), "reason": "แก้แผนภาพแล้ว"}).status_code == 303
    product.engine.run_due()

    assert (story.open(UNIT), _reports(product)) == ([step], [])
    assert not _find(planner, page, "//*[@data-stuck]")


def test_the_command_line_shows_the_preview(product, monkeypatch):
    story = ProductStory(product)
    deploy_with(product.engine, REVIEW, before="sign_submission")
    monkeypatch.setattr("saanphaen.web.cli.context.open_installation", lambda: nullcontext(product.engine))

    assert "will: ตรวจสอบข้อกฎหมาย (new)" in CliRunner().invoke(command, ["preview", PLAN, "1", "2"]).stdout
    (row,) = json.loads(CliRunner().invoke(command, ["preview", PLAN, "1", "2", "--json"]).stdout)
    assert (row["business_key"], row["changes"][0]["outlook"]) == (story.key(UNIT), "will")


def test_the_approver_sees_what_each_plan_would_lose(product):
    with product.engine.reading() as read:
        shipped = read.deployments.files(read.deployments.latest(PLAN).id)
    deploy_with(product.engine, REVIEW, before="sign_submission")
    ProductStory(product)
    product.for_two()
    admin = _browser(product, ADMIN)
    draft = admin.deploy(*shipped.items()).location

    (line,) = _find(admin, f"{draft}/held-back", "//*[@data-outlook]")
    assert line.get("data-outlook") == "lost"
    assert "ตรวจสอบข้อกฎหมาย" in line.text_content()
