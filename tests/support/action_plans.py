"""A lone province or cluster with an annual action plan."""

from __future__ import annotations

from tests.support.paper_records import ADOPTED, AGENCY, LoneOffice, ago
from workflows import install
from workflows.organization.roles import UnitKind
from workflows.organization.units import add_unit
from workflows.plans import commands
from workflows.plans.editions.documents import get_document
from workflows.plans.schedule.cycles import NewCycle
from workflows.plans.states import CycleKind
from workflows.plans.steps import usual_calendar

ENVELOPE = 300_000_000_00


class ActionOffice(LoneOffice):
    """The accounts are admin, planner, secretary, governor and agency. The action plan is at its first task."""

    def __init__(self, url, data_dir, unit="TH-55", *, opened=True, serves=None):
        super().__init__(url, data_dir, unit, None, serves=serves)
        with self.engine.unit_of_work(self.actor("admin")) as uow:
            office = {"name_th": "สำนักงานเกษตรจังหวัดน่าน", "name_en": "", "sector": "regional", "owes_data": True}
            add_unit(uow.session, "TH-55-A1", kind=UnitKind.AGENCY, parent="TH-55", **office)
        self.employ("agency", AGENCY)
        if opened:
            self.open_action_plan()

    def open_action_plan(self, year=2571, envelope=ENVELOPE):
        """Open the action plan of a year, which `cycle`, `key` and `document_id` then name."""
        with self.engine.unit_of_work(self.actor("admin")) as uow:
            units = install.units_for_cycle(uow.session, [self.unit], uow.now)
            period = {"fiscal_year": year, "plan_from": year, "plan_to": year}
            self.cycle = commands.open_cycle(uow, NewCycle(kind=CycleKind.ACTION_PLAN, units=units, announced=True, **period))
        (task,) = self.engine.tasks(business_key=self.cycle)
        circular = {"document_number": "นร 1112/ว 1", "document_date": ago(120), "basis": "มติ ก.น.บ."}
        self.engine.complete(task.id, circular | {"calendar": usual_calendar(ADOPTED)}, self.actor("planner"))
        self.key = f"{self.cycle}/{self.unit}"
        with self.engine.unit_of_work() as uow:
            document = get_document(uow.session, self.key)
            document.envelope, self.document_id = envelope, document.id
