"""Pages shorten large variables and link to the complete data."""

from __future__ import annotations

from contextlib import closing
from decimal import Decimal

import pytest
from lxml import html

from engine import SYSTEM, read_variables
from tests.support.plans.paper_records import LoneOffice
from web.api.common.problems import ApiProblem
from web.api.v2.bodies import MAX_VALUES, Body

LARGE = {
    "list": {"readings": list(range(40_000))},
    "text": {"note": "ก" * 500_000},
    "exponents": {"readings": [Decimal("1e308")] * 5_000},
    "many": {f"value{index}": index for index in range(20_000)},
    "name": {"n" * 500_000: 1},
    "nested": {"outer": {"inner": [{"note": "x" * 100}] * 5_000}},
}
DIAGRAM = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:test">
  <process id="readings" isExecutable="true">
    <startEvent id="start"/><endEvent id="end"/><sequenceFlow id="flow" sourceRef="start" targetRef="end"/>
  </process>
</definitions>"""


@pytest.mark.parametrize("shape", LARGE)
def test_pages_stay_small_and_link_to_the_complete_data(sqlite_url, tmp_path, shape):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        auditor = office.browser("auditor")
        before = len(auditor.get("/audit").data)
        with office.engine.unit_of_work(SYSTEM) as uow:
            uow.deployments.deploy({"readings.bpmn": DIAGRAM})
            instance = uow.instances.start("readings", LARGE[shape])

        audit, page = auditor.get("/audit"), auditor.get(f"/processes/runs/{instance.id}")

        assert len(audit.data) - before < 50_000
        assert len(page.data) < 700_000
        of_instance = f"/processes/runs/{instance.id}/data"
        of_entry = html.fromstring(audit.text).xpath(f"//a[starts-with(@href, '{of_instance}?entry=')]/@href")[-1]
        assert read_variables(auditor.get(of_entry).data)["variables"] == LARGE[shape]
        assert f'href="{of_instance}"' in page.text
        assert read_variables(auditor.get(of_instance).data) == LARGE[shape]
        assert {auditor.get(f"{of_instance}?entry={number}").status_code for number in (0, 999, 2**40)} == {404}


def test_the_api_limits_the_number_of_values():
    allowed = {"readings": [1] * (MAX_VALUES - 1)}
    assert Body({"variables": allowed}, ["variables"]).variables() == allowed
    with pytest.raises(ApiProblem):
        Body({"variables": {"outer": allowed}}, ["variables"]).variables()
