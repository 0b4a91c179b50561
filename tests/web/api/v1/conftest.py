"""A province with a plan, measures and a budget year, and with the API turned on."""

from contextlib import closing
from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.web import create_app
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel
from tests.support.api.client import Api
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import funded_year


class ApiOffice(ActionOffice):
    """The agency TH-55-A1 owns the measure `rice` and the project `road`."""

    def __init__(self, url, data_dir):
        super().__init__(url, data_dir)
        self.app = create_app(replace(self.settings, api=True), engine=self.engine, people=OrganizationDirectory())
        self.api = Api(self)
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            self.year = funded_year(uow, self.unit, 2570, owner="TH-55-A1")
            values = [Observation("2024", Decimal("10.5"), name, "ตัน", self.unit) for name in ("ข้าว", "กาแฟ")]
            origin = ObservationOrigin(channel=Channel.IMPORT, source="สศก.")
            self.rice, self.coffee = record(
                uow.session, self.unit, values, origin, actor=uow.actor, now=uow.now
            ).measure_ids
            uow.session.get(Measure, self.rice).owner = "TH-55-A1"

    def get(self, path, unit="TH-55", **options):
        return self.api.client(unit, ["plans"]).get(f"/api/v1/{path}", **options)

    def items(self, path, unit="TH-55"):
        response = self.get(path, unit)
        assert response.status_code == 200, response.text
        return response.json["items"]

    def values(self, **changes):
        entry = {"measureId": str(self.rice), "period": "2025", "number": "1200.25"}
        return {"source": "สศก.", "entries": [entry | changes]}

    def progress(self, **changes):
        entry = {"projectId": str(self.year.projects["road"]), "milestone": "half", "expectedEnd": "2027-06-30"}
        return {"yearId": str(self.year.id), "asOf": "2026-11-20", "entries": [entry | changes]}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ApiOffice(database_url, tmp_path)) as opened:
        yield opened
