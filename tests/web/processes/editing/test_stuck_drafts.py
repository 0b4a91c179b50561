"""The pages refuse a draft or version that gets stuck, and say where."""

from __future__ import annotations

from contextlib import closing

from lxml import html

from saanphaen.engine import Actor, ProcessEngine
from tests.support.engine.stuck_paths import version
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.processes.statutory_step import FIRST, SECOND
from tests.support.web import GOVERNOR

STUCK, SOUND = version("parallel", GOVERNOR), version("exclusive", GOVERNOR)


def test_the_approver_of_an_older_proposal_sees_the_path_and_cannot_approve(product, sqlite_url):
    with closing(ProcessEngine.open(sqlite_url)) as older, older.unit_of_work(Actor(FIRST)) as uow:
        draft = uow.proposals.submit(STUCK, note="n")
    approver, address = product.browser(SECOND, "system_admin@TH"), f"/processes/drafts/{draft.id}"

    page = html.fromstring(approver.get(address).text)
    refused = approver.post(f"{address}/approve", {"revision": str(draft.revision)})

    assert page.xpath("//*[@data-stuck-path]/ol/li/text()") == ["Ask → Yes", "Accept", "เรื่องติดขัดที่ “Both <done>”"]
    assert not page.xpath(f"//form[@action='{address}/approve']")
    assert "data-stuck-path" in refused.text
    with product.engine.reading() as read:
        assert read.drafts.get(draft.id).state == "proposed"


def test_the_migration_pages_say_why_a_plan_stays(product):
    engine, admin = product.engine, product.browser(FIRST, "system_admin@TH")
    deploy_unchecked(engine, STUCK)
    run = engine.start("p")
    engine.deploy(SOUND)
    plan = engine.plan_migration("p", 1, 2)
    assert engine.migrate(plan, run.id).moves

    assert "เรื่องจะติดขัดที่ “Both &lt;done&gt;”" in admin.get(f"/processes/{plan.target}/migrate?to={plan.source}").text
    assert "ย้ายเรื่องนี้กลับไม่ได้" in admin.get(admin.post(f"/processes/instances/{run.id}/undo-migration", {}).location).text
    assert engine.instance(run.id).definition_id == plan.target
