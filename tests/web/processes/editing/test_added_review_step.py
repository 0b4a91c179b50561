"""An added reviewer sees the added form field, and the drafter is told who returned the plan."""

from __future__ import annotations

import json
from pathlib import Path

from lxml import html

from saanphaen.workflows.organization.positions.capacities import names_of_people
from saanphaen.workflows.processes.definitions import form
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.product import Product
from tests.support.web import GOVERNOR, PLANNERS

CHECK = {
    "id": "check",
    "components": [
        {"id": "a", "type": "textarea", "key": "comment", "label": "เหตุผล"},
        {
            "id": "b",
            "type": "radio",
            "key": "outcome",
            "label": "ผลการตรวจ",
            "saanphaen": {"role": "outcome", "reason": "comment"},
            "values": [{"value": "approve", "label": "เห็นชอบ"}, {"value": "return", "label": "ส่งกลับแก้ไข"}],
        },
    ],
}


def test_the_checker_sees_the_added_field_and_his_reason_stays_his(tmp_path: Path) -> None:
    product = Product(f"sqlite:///{tmp_path / 'test.db'}", tmp_path / "files")
    drafting = json.loads(form("plan-draft") or b"")
    drafting["components"].append({"id": "z", "type": "number", "key": "วงเงิน", "label": "วงเงินรวม"})
    plan = process("provincial-plan").start().user_task("draft", groups=PLANNERS, form="plan-draft")
    plan.user_task("check", name="ตรวจวงเงิน", groups=GOVERNOR, form="check")
    plan.user_task("amend", groups=PLANNERS, form="plan-amend").end()
    forms = {"plan-draft.form": json.dumps(drafting).encode(), "check.form": json.dumps(CHECK).encode()}
    deploy_unchecked(product.engine, {**plan.file(), **forms, "plan-amend.form": form("plan-amend") or b""})
    product.engine.start("provincial-plan", business_key="p", variables={"unit": "TH-52"})

    def page(step: str) -> html.HtmlElement:
        task = product.task("p", step)
        browser = product.browser(product.holder(task.candidate_groups[0]).actor.id, task.candidate_groups[0])
        return html.fromstring(browser.get(f"/tasks/{task.id}").text)

    product.act("p", "draft", {"วงเงิน": 600_000_000, "comment": "ถึงผู้พิจารณา"})
    (shown,) = (one.text_content() for one in page("check").xpath("//*[@data-earlier]"))
    product.act("p", "check", {"comment": "ลดวงเงิน"}, "return")
    hers = page("amend")
    (told,) = (one.text_content() for one in hers.xpath("//*[@data-earlier]"))
    with product.engine.reading() as read:
        checker = names_of_people(read.session, [product.holder("governor@TH-52").actor.id]).popitem()[1]
    product.close()

    assert ("วงเงินรวม" in shown, "600,000,000" in shown, "ถึงผู้พิจารณา" in shown) == (True, True, True)
    assert [one for one in ("ส่งกลับมาให้แก้ไข", checker, "ตรวจวงเงิน", "ลดวงเงิน") if one not in told] == []
    assert [one.text_content().strip() for one in hers.xpath("//textarea[@name='v:comment']")] == [""]
