"""One cause gives one finding, independent causes stay apart, and a blocked draft stays blocked."""

from __future__ import annotations

import json
import random

import pytest
from lxml import etree, html

from saanphaen.engine import SYSTEM, Severity
from saanphaen.web.processes.text.findings import DescribedProblem
from saanphaen.web.processes.text.grouped_findings import grouped_findings
from saanphaen.workflows.processes.definitions import bundle
from tests.support.processes.deletions import deletable, without
from tests.support.product import Product
from tests.support.web import Browser

PLAN = "provincial-plan"
DIAGRAM = bundle(PLAN)[f"{PLAN}.bpmn"]
FLOW = "draft_to_must_consult"


def _findings(product: Product, diagram: bytes, process: str = PLAN) -> list[DescribedProblem]:
    files = {**bundle(process), f"{process}.bpmn": diagram}
    with product.app.test_request_context(), product.engine.reading() as read:
        problems = read.deployments.check_proposed(files)
        findings = grouped_findings(read, problems, files)
    assert sum(1 + len(one.consequences) for one in findings) == len(problems)
    assert any(one.refuses for one in findings) == any(one.severity is Severity.ERROR for one in problems)
    return findings


def _redirected(old: str, new: str) -> bytes:
    root = etree.fromstring(DIAGRAM)
    etree.strip_elements(root, "{*}incoming", "{*}outgoing")
    for flow in root.xpath("//*[@targetRef=$old]", old=old):
        flow.set("targetRef", new)
    return etree.tostring(root)


# The cluster plan is left out because its diagram has the same structures as the provincial plan.
@pytest.mark.parametrize("process", [PLAN, "consultation", "national-review", "planning-cycle"])
def test_one_deletion_gives_at_most_one_finding(shared_product: Product, process: str) -> None:
    diagram, chance = bundle(process)[f"{process}.bpmn"], random.Random(44)
    sample = [one for ids in deletable(diagram) for one in chance.sample(ids, 3)]

    counts = {one: len(_findings(shared_product, without(diagram, one), process)) for one in sample}

    assert max(counts.values()) == 1, counts


def test_a_second_gap_in_the_part_that_is_cut_off_has_its_own_finding(shared_product: Product) -> None:
    findings = _findings(shared_product, without(DIAGRAM, FLOW, "committee_resolution_to_record_committee"))

    assert sorted(one.element_id for one in findings) == ["committee_resolution", "draft"]


def test_a_statutory_step_given_to_another_role_is_not_blamed_on_a_gap(shared_product: Product) -> None:
    changed = DIAGRAM.replace(b"governor@", b"province_strategy@")
    alone = {one.mark for one in _findings(shared_product, changed)}

    both = _findings(shared_product, without(changed, FLOW))

    assert alone
    assert [one.element_id for one in both if one.mark not in alone] == ["draft"]
    assert len(both) == len(alone) + 1


def test_a_statutory_step_that_is_deleted_and_bridged_leads_with_the_law(shared_product: Product) -> None:
    bridged = without(_redirected("committee_resolution", "record_committee"), "committee_resolution")

    (finding,) = _findings(shared_product, bridged)

    assert (finding.rule, bool(finding.consequences)) == ("required_step_gone", True)


def test_a_process_with_no_version_in_force_is_grouped_too(shared_product: Product) -> None:
    new = DIAGRAM.replace(b'"provincial-plan"', b'"another-plan"')
    before = {one.mark for one in _findings(shared_product, new)}

    (finding,) = (one for one in _findings(shared_product, without(new, FLOW)) if one.mark not in before)

    assert (finding.rule, finding.element_id, finding.cause) == ("way_stops", "draft", "")


def test_the_draft_page_and_both_editors_show_the_same_finding(shared_product: Product) -> None:
    with shared_product.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create({**bundle(PLAN), f"{PLAN}.bpmn": without(DIAGRAM, FLOW)}).id
    admin = Browser(shared_product.app.test_client())
    admin.post("/demo/switch", {"person": shared_product.holder("system_admin@TH").actor.id, "capacity": ""})

    page, editor, steps = (
        html.fromstring(admin.get(f"/processes/drafts/{draft}{path}").text) for path in ("", "/edit", "/steps")
    )

    (listed,) = page.xpath("//*[@class='problem-list']/li")
    (finding,) = json.loads(editor.xpath("//@data-settings")[0])["problems"]
    assert "ลบเส้นทางจาก “ยกร่างแผน" in finding["cause"]
    assert finding["cause"] in listed.text_content()
    assert finding["mark"] in listed.xpath(".//a/@href")[0]
    assert steps.xpath("//*[@data-consequences]/p/text()") == finding["consequences"]
