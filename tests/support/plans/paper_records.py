"""An installation that serves one province or cluster, with four accounts, and the paper that reaches it."""

from __future__ import annotations

import datetime as dt
import io
from contextlib import closing

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows import install
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.handover.shown_content import editions_shown_by_task, serialise_shown_editions
from saanphaen.workflows.plans.paper_records import before_adoption, wet_signatures
from saanphaen.workflows.plans.paper_records.before_adoption import DoneStage, RecordEarlierWork
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions, ReportedDecision
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind, FileRole
from tests.acceptance.story import A_PDF
from tests.support.clock import ManualClock
from tests.support.plans.funders import complete_confirming_funders, confirm_proposed_funders
from tests.support.speedups.database_cache import fill_once
from tests.support.web import PASSWORD, new_browser

ADOPTED = dt.date(2026, 11, 24)
NAMES = {"admin": "นางวนิดา ดูแลดี", "planner": "นายสมชาย ใจดี", "secretary": "นางพิมพ์ใจ แสงทอง", "governor": "นายวิชัย คำปัน"}
ROLES = {
    "TH-55": {"planner": "province_strategy", "secretary": "province_committee", "governor": "governor"},
    "NU2": {"planner": "cluster_office", "secretary": "cluster_committee", "governor": "cluster_head"},
}
AGENCY = "agency@TH-55-A1"


def ago(days):
    """Return a day before the adoption date."""
    return ADOPTED - dt.timedelta(days=days)


def decided(body, outcome, on=ADOPTED, **texts):
    """Return a decision as a letter reports it."""
    return ReportedDecision(DecisionBody(body), DecisionOutcome(outcome), on, **texts)


class LoneOffice:
    """The installation on its adoption day, with a plan at its first task unless `kind` is None."""

    def __init__(self, url, data_dir, unit="TH-55", kind=CycleKind.NEW_PLAN, *, serves=None, member=None):
        self.units = [unit, member] if member else [unit]
        self.unit = unit
        self.clock = ManualClock(f"{ADOPTED}T09:30:00+07:00")
        self.cycle = f"FY2571-{'REV' if kind is CycleKind.REVISION else 'NEW'}"
        self.key = f"{self.cycle}/{unit}"
        roles = ROLES["TH-55" if unit.startswith("TH-") else "NU2"]
        self.positions = {"admin": "system_admin@TH"} | {person: f"{role}@{unit}" for person, role in roles.items()}
        if member:
            self.positions["member"] = f"province_strategy@{member}"
        fill_once(url, ("lone office", *self.units, kind, serves), lambda: self._prepare(url, kind, serves or unit))
        self.engine = install.open_engine(url, clock=self.clock)
        self.store = DirectoryStore(data_dir / "files")
        self.settings = Settings(database_url=url, data_dir=data_dir, secret_key="k" * 40)
        self.app = create_app(self.settings, engine=self.engine, people=OrganizationDirectory())

    def _prepare(self, url, kind, serves):
        with closing(install.open_engine(url, clock=self.clock, deploy=True)) as self.engine:
            self.serve(serves)
            for person, position in dict(self.positions).items():
                self.employ(person, position)
            if kind is None:
                return
            with self.engine.unit_of_work(self.actor("admin")) as uow:
                office = {"name_th": "สำนักงานเกษตรจังหวัดน่าน", "name_en": "", "sector": "regional", "owes_data": True}
                add_unit(uow.session, "TH-55-A1", kind=UnitKind.AGENCY, parent="TH-55", **office)
                units = install.units_for_cycle(uow.session, self.units, uow.now)
                period = {"fiscal_year": 2571, "plan_from": 2571, "plan_to": 2575}
                commands.open_cycle(uow, NewCycle(kind=kind, units=units, announced=True, **period))
            (task,) = self.engine.tasks(business_key=self.cycle)
            circular = {"document_number": "นร 1112/ว 1", "document_date": ago(120), "basis": "มติ ก.น.บ."}
            self.engine.complete(task.id, circular | {"calendar": usual_calendar(ADOPTED)}, self.actor("planner"))

    def close(self):
        self.engine.close()

    def serve(self, unit):
        with self.engine.unit_of_work(SYSTEM) as uow:
            set_served_unit(uow.session, unit, actor=SYSTEM, now=uow.now)

    def employ(self, person, position, by=SYSTEM):
        self.positions[person] = position
        with self.engine.unit_of_work(SYSTEM) as uow:
            register_person(uow.session, NAMES.get(person, person), person_id=person)
            appoint(uow.session, person, position, start=uow.now, actor=by, now=uow.now)
            hashed = hash_password(PASSWORD)
            create_account(uow.session, person_id=person, login=person, password_hash=hashed, now=uow.now)

    def actor(self, person):
        return Actor(person, self.positions[person])

    def browser(self, person):
        browser = new_browser(self.app)
        browser.sign_in(person)
        return browser

    def open(self):
        """Return the open tasks of the whole installation, without the letter to the cluster, which runs beside."""
        return sorted(task.element_id for task in self.engine.tasks() if task.element_id != "record_cluster_letter")

    def task(self, element):
        tasks = self.engine.tasks(element_id=element)
        assert tasks, f"no {element}, open are {self.open()}"
        return self.engine.task(tasks[0].id)

    def do(self, person, element, outcome=None, **answers):
        """Complete a task online."""
        answers |= {"outcome": outcome} if outcome else {}
        return complete_confirming_funders(
            self.engine, self.task(element).id, answers, self.actor(person), outcome=outcome
        )

    def rows(self, model, *conditions):
        with self.engine.reading() as read:
            return read.session.scalars(select(model).where(*conditions).order_by(model.id)).all()

    def file(self, name="scan.pdf"):
        return Attachment(name, self.store.put(io.BytesIO(A_PDF + f"%{name}\n".encode())))

    def upload(self, name, role=FileRole.PLAN, *, to_edition=True):
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            stored = self.file(name).stored
            return commands.attach_file(uow, self.key, stored, name=name, role=role, to_edition=to_edition).edition

    def letter(self, number="นร 1112/ว 77", dated=ADOPTED):
        return Letter(number, dated, self.file())

    def submit(self, command, by="planner"):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return requests.submit(uow, command).id

    def confirm(self, number, by="secretary"):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            requests.confirm(uow, number)

    def earlier_work(self, until):
        """Return the command for all stages up to one, a week apart from 100 days ago."""
        with self.engine.reading() as read:
            document = get_document(read.session, self.key)
            codes = [stage.code for stage in before_adoption.recordable_stages(read, document)]
            edition_hash = before_adoption.latest_edition_hash(read, document)
        first = 100 - 7 * (8 - len(codes))
        stages = (
            DoneStage(code, ago(first - 7 * index), f"นน 0017.2/{index + 1}", self.file(f"{code}.pdf"))
            for index, code in enumerate(codes[: codes.index(until) + 1])
        )
        return RecordEarlierWork(self.key, tuple(stages), edition_hash)

    def start_after(self, stage):
        confirm_proposed_funders(self.engine, self.key)
        self.confirm(self.submit(self.earlier_work(stage)))

    def decisions(self, *reported, number="นร 1112/ว 77", dated=ADOPTED, fix_by=None):
        """Return the command for a letter with these decisions."""
        return RecordDecisions(self.task("record_letter").id, self.letter(number, dated), reported, fix_by)

    def receive(self, *reported, **letter):
        self.confirm(self.submit(self.decisions(*reported, **letter)))

    def allow_wet_signatures(self, by="governor", *, allowed=True):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            wet_signatures.set_wet_signature_consent(uow, get_document(uow.session, self.key), allowed=allowed)

    def signature(self, element="sign_submission", outcome="sign", number="นน 0017.2/900", dated=ADOPTED):
        """Return the command for a wet signature."""
        task = self.task(element)
        with self.engine.reading() as read:
            shown = serialise_shown_editions(editions_shown_by_task(read.session, task))
        answers = {"comment": "แบบ จ.1 ส่งตามภายหลัง"}
        return wet_signatures.RecordSignature(task.id, self.letter(number, dated), answers, outcome, shown)

    def sign_on_paper(self, *arguments, **letter):
        self.allow_wet_signatures()
        self.confirm(self.submit(self.signature(*arguments, **letter), by="secretary"), by="planner")

    def announce(self):
        self.do("planner", "announce", announced_on=ADOPTED, url="https://www.nan.go.th/plan")
