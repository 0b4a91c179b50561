"""The path that gets stuck is drawn on the draft's page and in the editor, until it is fixed."""

from __future__ import annotations

from contextlib import closing
from functools import partial

import pytest
from playwright.sync_api import expect

from saanphaen.engine import SYSTEM, Ports, with_layout
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.stuck_paths import provincial_plan_with_dead_join
from tests.support.pages.browser import assert_accessible, open_editor, sign_in
from tests.support.web import Office

pytestmark = [pytest.mark.browser, pytest.mark.slow]
FOCUS = ".path-stuck.path-focus[data-element-id=injected]"


@pytest.fixture
def office(sqlite_url, monkeypatch):
    monkeypatch.setattr("tests.support.web.Ports", partial(Ports, refuse_stuck=True))
    with closing(Office(sqlite_url, demo=True)) as opened:
        yield opened


def test_the_path_is_drawn_until_the_join_is_fixed(desk, address, office):
    office.engine.deploy(bundle("consultation"))
    files = provincial_plan_with_dead_join()
    files["provincial-plan.bpmn"] = with_layout(files["provincial-plan.bpmn"])
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(files).id
    sign_in(desk, address, "ผู้ดูแลระบบ")

    desk.goto(f"{address}/processes/drafts/{draft}")
    desk.locator("[data-stuck-path]").scroll_into_view_if_needed()
    expect(desk.locator(FOCUS)).to_be_in_viewport()
    assert_accessible(desk, "stuck-draft")

    open_editor(desk, address, draft)
    desk.locator("[data-stuck-path] > summary").click()
    expect(desk.locator(FOCUS)).to_be_in_viewport()
    assert_accessible(desk, "stuck-editor")

    desk.locator("[data-mend=merge]").click()
    expect(desk.locator(".path-stuck, [data-stuck-path]")).to_have_count(0)
