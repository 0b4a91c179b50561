"""A lone province or cluster with an annual action plan."""

from __future__ import annotations

from sqlalchemy import select, update

from saanphaen.workflows import install
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from saanphaen.workflows.plans.documents.models import Printing, PrintState
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.paper_records import ADOPTED, AGENCY, LoneOffice, decided

ENVELOPE = 300_000_000_00
MEETING = {"meeting_no": "3/2569", "meeting_date": ADOPTED}
_STEPS = (
    "call",
    "close_collection",
    "rank",
    "correct",
    "committee_resolution",
    "sign_submission",
    "record_letter",
    "announce",
)


def add_project(uow, key, name="ปรับปรุงแหล่งน้ำเพื่อการเกษตร", satang=5_000_000_00):
    """Add a project with one activity to an action plan."""
    uid = derive_uid(key, name)
    with edit_working_copy(uow, key) as copy:
        copy.add(Item(uid=uid, body=Project(name=name, request=Request(facts=Facts(works=Works.OTHER)))))
        money = (Money(year=copy.frame.fiscal_year, satang=satang),)
        copy.add(Item(uid=derive_uid(uid), parent=uid, body=Activity(name=name, money=money)))
    return uid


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
            self.cycle = open_action_plans(uow, year, units, envelopes={self.unit: envelope})
            self.key = f"{self.cycle}/{self.unit}"
            self.document_id = get_document(uow.session, self.key).id

    def add_project(self, name="ปรับปรุงแหล่งน้ำเพื่อการเกษตร", satang=5_000_000_00, by="planner"):
        """Add a project that passes the shipped rules, and return its uid."""
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return add_project(uow, self.key, name, satang)

    def play_to(self, element):
        """Complete the usual steps until this task is open, or until "end". An empty plan gets one project."""
        while element not in (waiting := {task.element_id for task in self.engine.tasks(business_key=self.key)}):
            step = next((step for step in _STEPS if step in waiting), None)
            if step is None:
                assert element == "end", f"no way to {element} from {waiting}"
                return
            self.complete(step)

    def complete(self, step):
        """Complete one step with its usual answers."""
        with self.engine.reading() as read:
            project = read.session.scalar(
                select(ContentObject.uid).filter_by(document_id=self.document_id, kind="project")
            )
        if step == "rank" and project is None:
            self.add_project()
        if step == "committee_resolution":
            self.do("secretary", step, "approve", **MEETING, comment="ตามที่เสนอ")
        elif step == "sign_submission":
            self.skip_printing()
            self.do("governor", step, "sign", document_number="นน 0017.2/900", document_date=ADOPTED)
        elif step == "record_letter":
            self.receive(decided("cabinet", "approve"))
        elif step == "announce":
            self.announce()
        else:
            self.do("planner", step)

    def skip_printing(self):
        """Mark the waiting documents as printed, which saves seconds. Run `FormRenderer` first if a test reads them."""
        with self.engine.unit_of_work() as uow:
            uow.session.execute(
                update(Printing).filter_by(state=PrintState.WAITING).values(state=PrintState.READY, due_at=None)
            )
