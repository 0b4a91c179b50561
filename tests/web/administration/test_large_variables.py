"""Pages shorten large variables and link to the complete data."""

from __future__ import annotations

import io
from contextlib import closing
from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen.engine import SYSTEM, RepairAct, RepairPlan, RepairStep, read_variables
from saanphaen.web import create_app
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.core.task_forms.process_variables import Excerpt
from tests.support.api.api_models import start
from tests.support.api.client import Api
from tests.support.plans.paper_records import LoneOffice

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

        audit, page = auditor.get("/audit"), auditor.get(f"/processes/instances/{instance.id}")

        assert len(audit.data) - before < 50_000
        assert len(page.data) < 700_000
        of_instance = f"/processes/instances/{instance.id}/data"
        of_entry = html.fromstring(audit.text).xpath(f"//a[starts-with(@href, '{of_instance}?entry=')]/@href")[-1]
        assert read_variables(auditor.get(of_entry).data)["variables"] == LARGE[shape]
        assert f'href="{of_instance}"' in page.text
        assert read_variables(auditor.get(of_instance).data) == LARGE[shape]
        assert {auditor.get(f"{of_instance}?entry={number}").status_code for number in (0, 999, 2**40)} == {404}


def test_the_api_accepts_many_values_and_the_audit_page_stays_small(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        office.app = create_app(
            replace(office.settings, api=True), engine=office.engine, people=OrganizationDirectory()
        )
        auditor, client = office.browser("auditor"), Api(office).client()
        deployment = {"resources": (io.BytesIO(DIAGRAM), "readings.bpmn")}
        assert client.post("/v2/deployments", data=deployment).status_code == 200
        start(client, "readings", variables={"readings": [1]})
        before = len(auditor.get("/audit").data)

        start(client, "readings", variables={"readings": list(range(100_000, 160_000))})

        audit = auditor.get("/audit")
        assert "100001" in audit.text
        assert len(audit.data) - before < 20_000


def test_a_long_reason_stays_whole_on_pages_and_in_the_export(sqlite_url, tmp_path):
    reason = "ก" * 19_997 + "end"
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        instance_id = office.engine.tasks(business_key=office.key)[0].instance_id
        office.employ("root", "system_admin@TH")
        repair = RepairPlan(instance_id, (RepairStep(RepairAct.SET, variables={"note": 1}),))
        with office.engine.unit_of_work(office.actor("root")) as uow:
            uow.repairs.approve(repair, reason=reason, asked_by="admin")
        auditor = office.browser("auditor")

        sheet = load_workbook(io.BytesIO(auditor.get("/audit?sheet=1").data)).active

        assert any(reason in row for row in sheet.iter_rows(values_only=True))
        for path in ("/audit", f"/audit/plans/{office.key}", f"/processes/instances/{instance_id}"):
            assert reason in auditor.get(path).text, path


@pytest.mark.parametrize(
    "long", ["x" * 2_500, list(range(2_500)), {"note": "x" * 2_500}], ids=["text", "list", "object"]
)
def test_long_values_do_not_displace_short_ones(long):
    values = {"first": long, "second": long, "third": long, "approved": False, "amount": 5}
    excerpt = Excerpt(6_000)

    shown = excerpt.variables(values)

    assert list(shown) == list(values)
    assert (shown["approved"], shown["amount"], excerpt.is_cut) == (False, 5, True)
