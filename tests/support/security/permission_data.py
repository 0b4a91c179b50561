"""Builds the people and records against which the permission tests send their requests."""

from __future__ import annotations

import datetime as dt
import io
from pathlib import Path

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, RepairAct, RepairPlan, RepairStep, Task
from saanphaen.web.notifications.calendar_feeds import FEED, lookup_hash
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.models import WebSession
from saanphaen.web.organization.staffing.staff_import.store import dump_staff
from saanphaen.workflows.administration.service_accounts.commands import AddServiceAccount, add_as_operator
from saanphaen.workflows.budget.action_plans.ministries.objections import AddAgencyPlan
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.core.personal_data.documents import DocumentCheck
from saanphaen.workflows.data.releases.commands import release
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.subscriptions.commands import subscribe
from saanphaen.workflows.deadlines.conversation.commands import add_comment
from saanphaen.workflows.deadlines.conversation.models import CaseFile
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.notifications.preference_commands import add_address
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.approvals.requests import submit
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.models import Absence, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment, register_person
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, group
from saanphaen.workflows.organization.safeguards.two_person_rule import save_rule
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.participation.opinions.intake import receipts
from saanphaen.workflows.plans.content.objects.annual_values import Evidence, Request
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import file_from_rows, load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.publication.searches import record_search
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.content.storage.image_uses import inherit_uses
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.data_requests import selection
from saanphaen.workflows.plans.editions import files, lifecycle
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import STEPS_WITH_FILE_RULES, Demand
from saanphaen.workflows.plans.handover import file_copies
from saanphaen.workflows.plans.models import (
    Consultation,
    DataReturn,
    Document,
    Observation,
    Opinion,
    OpinionGroup,
    ReturnFile,
)
from saanphaen.workflows.plans.paper_records.before_adoption import DoneStage, RecordEarlierWork
from saanphaen.workflows.plans.process.step_rule_commands import ChangeRequiredFiles, RuleChange
from saanphaen.workflows.plans.states import DocumentState, EditionState, FileRole, RemarkState
from saanphaen.workflows.processes.repairs import ask_for_repair
from tests.support.budget.budget_files import previewed_bill
from tests.support.budget.ledger import funded_year
from tests.support.budget.progress_files import previewed_sheet
from tests.support.budget.project_changes import change_at_committee
from tests.support.budget.screening import plan_with_preview
from tests.support.budget.signals import stored_signal
from tests.support.budget.spending import previewed_report
from tests.support.budget.visits import visit
from tests.support.data.catalogue import record_values
from tests.support.engine.bpmn import process
from tests.support.files.images import picture, store_of
from tests.support.participation import partnerships
from tests.support.participation.committees import called_meeting
from tests.support.participation.invitations import invite_one
from tests.support.participation.stakeholders import previewed_list
from tests.support.participation.surveys import running_survey
from tests.support.product import Product, disable_two_person_rule
from tests.support.security.identities import FAR, HOME, NO_POSITION, identities, office_of, person_of
from tests.support.security.permissions import (
    A_FORM,
    A_PROCESS,
    FEED_SECRET,
    FINISHED,
    KRABI,
    LAMPANG,
    LAMPHUN,
    PDF,
    PermissionSite,
)


def build_permission_site(path: Path, folder: Path) -> PermissionSite:
    """Create the data and sign everyone in. This takes several seconds."""
    product = Product(f"sqlite:///{path}", folder)
    world = PermissionSite(product, path)
    _people(product)
    _processes(world)
    _plans(world)
    _rounds(world)
    _action_plans(world)
    _deadlines(world)
    _note(world)
    _paper_record(world)
    _tasks(world)
    _messages(world)
    with product.engine.unit_of_work() as uow:
        records = AddServiceAccount("records", "TH-52", ("plans",), "IT desk", product.day(365))
        world.service_account = add_as_operator(uow, records, operator="root")[0].id
        (world.subscription,) = subscribe(uow, "TH-52", "https://data.invalid", {"population": "ประชากร"})
    _absences(world)
    _staff_list(world)
    _measure(world)
    _budget(world)
    product.clock.advance(seconds=40)  # the orders of some expire
    _sign_in(world)
    return world


def _people(product: Product) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        session = uow.session
        now = uow.now
        for kind in IN_PROVINCES:
            code = FAR[kind]
            add_unit(session, code, kind=kind, parent="TH-81", name_th=f"หน่วย {code}", name_en=code, sector=kind)
        soles = [group(role.code, HOME[role.level]) for role in ROLES.values() if role.has_single_holder]
        for appointment in session.scalars(
            select(PositionAppointment).where(PositionAppointment.position.in_(soles))
        ).all():
            end_appointment(session, appointment.id, end=now, reason="succeeded", actor=SYSTEM)
        for identity in identities():
            person = person_of(identity)
            register_person(session, f"คน {identity.name}", person_id=person)
            service.create_account(session, person_id=person, login=person, password_hash=None, now=now)
            if identity.name.startswith(("home-", "far-", "disabled-")):
                appoint(session, person, office_of(identity), start=now, actor=SYSTEM, now=now)
            session.flush()
        for role in ROLES.values():
            person = _colleague(role.code)
            office = group(role.code, HOME[role.level])
            register_person(session, f"เพื่อนร่วมงาน {role.code}", person_id=person)
            if role.has_single_holder:
                _order(session, person, office, now)
            else:
                appoint(session, person, office, start=now, actor=SYSTEM, now=now)
        for identity in identities():
            if identity.name.startswith(("acting-", "expired-")):
                expires = now + dt.timedelta(seconds=30) if identity.standing == NO_POSITION else None
                _order(session, person_of(identity), office_of(identity), now, expires)


def _colleague(role: str) -> str:
    return f"wall-colleague-{role}"


def _order(session: Session, person: str, office: str, now: dt.datetime, end: dt.datetime | None = None) -> None:
    issue_acting_order(
        session,
        person,
        office,
        kind=ActingKind.ON_BEHALF,
        number=f"ที่ {person}",
        dated=now.date(),
        start=now,
        end=end,
        actor=SYSTEM,
        now=now,
    )


def _processes(world: PermissionSite) -> None:
    engine = world.product.engine
    deployed = engine.deploy({"wall.bpmn": A_PROCESS, "note.form": A_FORM})
    world.definition = deployed.definitions[0].id
    with engine.unit_of_work(SYSTEM) as uow:
        world.draft = uow.drafts.begin_from(world.definition, title="walls").id
    undecided = (
        process("undecided")
        .start()
        .exclusive("which")
        .flow_if("= budget > 10")
        .user_task("approve", groups="governor@TH-52", form="note")
        .end()
        .at("which")
        .flow_if("= budget <= 10")
        .user_task("sign", groups="governor@TH-52", form="note")
        .end("signed")
    )
    engine.deploy({"undecided.bpmn": undecided.xml(), "note.form": A_FORM})
    world.run = engine.start("undecided", {"budget": None}, "walls").id
    world.case = engine.incidents(instance_id=world.run)[0].id
    engine.deploy({"failed.bpmn": process("failed").start().end(error="UNCAUGHT").xml()})
    world.closable_incident = engine.incidents(instance_id=engine.start("failed", {}, "walls").id)[0].id
    with engine.unit_of_work(SYSTEM) as uow:
        world.request = ask_for_repair(uow, RepairPlan(world.run, (RepairStep(RepairAct.END),)), reason="walls").id
        save_rule(uow.session, ["enclosures"], reason="walls", actor=SYSTEM, now=uow.now)
        rule = RuleChange(STEPS_WITH_FILE_RULES[0], "survey", Demand.FREE, Demand.REASON)
        with uow.acting_as(Actor("demo-th-second-admin")):
            world.asked = changes.submit(uow, ChangeRequiredFiles((rule,), "walls")).request.id
        disable_two_person_rule(uow)


def _plans(world: PermissionSite) -> None:
    product = world.product
    product.open_cycle(["NU1", "TH-51", "TH-52", "TH-57", "TH-81"])
    product.open_cycle(["TH-81"], fiscal_year=2576)
    product.open_cycle(["TH-52"], fiscal_year=2566)
    with product.engine.unit_of_work(SYSTEM) as uow:
        session = uow.session
        store = product.app.extensions["saanphaen"].files
        now = uow.now
        finished = session.scalars(select(Document).where(Document.plan_key == FINISHED)).one()
        finished.state = DocumentState.ANNOUNCED
        finished.submitted_at = now
        stored = store.put(io.BytesIO(PDF))
        image = store.put_opaque(io.BytesIO(picture()))
        for document_id in session.scalars(select(Document.id)).all():
            inherit_uses(session, document_id, "chapter", [image.sha256])
        for name, key, frozen in (
            ("draft", LAMPANG, False),
            ("neighbour", LAMPHUN, False),
            ("far", KRABI, False),
            ("decided", FINISHED, True),
        ):
            document = session.scalars(select(Document).where(Document.plan_key == key)).one()
            edition = file_copies.get_or_start_draft(session, document, actor=SYSTEM, now=now)
            file = files.add_file(
                session,
                document,
                stored,
                name=f"{name}.pdf",
                role=FileRole.PLAN,
                edition=edition,
                actor=SYSTEM,
                now=now,
            )
            world.files[name] = file.id
            record_search(session, stored.sha256, stored.media_type, DocumentCheck(is_complete=True), now)
            sealing.update_draft_content_file(
                session, edition, file_from_rows(load_plan_frame(session, document), ()), actor=SYSTEM, now=now
            )
            world.files[f"{name}-content"] = lifecycle.files_of(session, edition)[-1].id
            office = {"document_id": document.id, "unit": f"{document.unit}-office"}
            fields = {"role": "agency_head", "name": name, "summary": "", "needs": "", "source": "", "returned_at": now}
            same = ("id", "name", "media_type", "size", "sha256", "uploaded_at", "uploaded_by", "capacity")
            session.add_all(
                [DataReturn(**office, **fields), ReturnFile(**office, **{key: getattr(file, key) for key in same})]
            )
            if frozen:
                lifecycle.seal_edition(session, edition, EditionState.DECIDED, now=now)
                world.mark = lifecycle.files_of(session, edition)[-1].sha256[:20]
        for name, key in (("open", LAMPANG), ("neighbour", LAMPHUN), ("far", KRABI)):
            document = session.scalars(select(Document).where(Document.plan_key == key)).one()
            remark = Observation(
                document_id=document.id,
                decision_id=None,
                unit=document.unit,
                body=DecisionBody.CENTRAL_TEAM,
                text=f"ข้อสังเกต {name}",
                owner=f"province_strategy@{document.unit}",
                raised_on=None,
                due_fiscal_year=2571,
                state=RemarkState.OPEN,
                raised_at=now,
                proof="",
            )
            session.add(remark)
            session.flush()
            world.remarks[name] = remark.id


def _rounds(world: PermissionSite) -> None:
    """Each plan has a round with one group of one opinion; that of the finished plan has ended."""
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        for document in uow.session.scalars(select(Document)).all():
            same = world.rounds[document.plan_key] = document.id
            times = {"opened_at": uow.now, "closed_at": uow.now if document.plan_key == FINISHED else None}
            times |= {"window_opens_at": uow.now, "window_closes_at": uow.now + dt.timedelta(days=15)}
            meeting = dict.fromkeys(("place", "channel", "letter_number", "summary"), "")
            fields = dict.fromkeys(("sector", "speaker", "on_what", "reason"), "") | {
                "text": "ขอฝาย",
                "channel": "keyed",
            }
            for row in (
                Consultation(id=same, document_id=document.id, round=1, **times, **meeting),
                OpinionGroup(id=same, consultation_id=same, topic="น้ำ"),
                Opinion(id=same, consultation_id=same, group_id=same, given_at=uow.now, **fields),
            ):
                uow.session.add(row)
                uow.session.flush()
        world.receipt = receipts.issue(uow.session, uow.session.get_one(Opinion, world.rounds[LAMPANG]))


def _action_plans(world: PermissionSite) -> None:
    units = {"own_plan": "TH-52", "far_plan": "TH-81"}
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        chosen = units_for_cycle(uow.session, list(units.values()), uow.now)
        cycle = open_action_plans(uow, 2570, chosen, envelopes={})
        world.action_cycle = get_document(uow.session, f"{cycle}/TH-52").cycle_id
        with edit_working_copy(uow, f"{cycle}/TH-52") as copy:
            stored = world.product.app.extensions["saanphaen"].files.put(io.BytesIO(PDF))
            inherit_uses(uow.session, copy.document.id, "proposal", [stored.sha256])
            evidence = Evidence(topic="", file_name="a.pdf", sha256=stored.sha256, media_type=stored.media_type)
            copy.add(Item(uid="proposal", body=Project(name="ฝายชะลอน้ำ", request=Request(evidence=(evidence,)))))
        world.screening = plan_with_preview(uow, 2569, "TH-52")
        world.invitation = invite_one(uow, world.screening[0], world.product.app.secret_key)
        world.action_plans = {thing: get_document(uow.session, f"{cycle}/{unit}").id for thing, unit in units.items()}


def _paper_record(world: PermissionSite) -> None:
    """The first approval request, with the first attachment, is one of a planner in Lampang."""
    scan = Attachment("scan.pdf", world.product.app.extensions["saanphaen"].files.put(io.BytesIO(PDF)))
    with world.product.engine.unit_of_work(Actor(_colleague("province_strategy"), "province_strategy@TH-52")) as uow:
        submit(uow, RecordEarlierWork(LAMPANG, (DoneStage("work_plan", world.product.day(-9), file=scan),)))
        submit(uow, AddAgencyPlan(document_id=world.action_plans["own_plan"], office="TH-52-AGRI", reference="แผนงาน"))
        uow.session.execute(delete(Delivery))
        uow.session.execute(delete(Notification))  # `_messages` gives everybody exactly one


def _deadlines(world: PermissionSite) -> None:
    with world.product.engine.reading() as read:
        for key in (LAMPANG, LAMPHUN, KRABI):
            deadline_id = read.session.scalars(select(TaskDeadline.id).where(TaskDeadline.business_key == key)).first()
            assert deadline_id is not None
            world.deadlines[key] = deadline_id
            world.deadline_tasks[key] = read.session.get_one(TaskDeadline, deadline_id).task_id


def _note(world: PermissionSite) -> None:
    """The first note, with the first file, is a planner's comment on Lampang's open task. The second is in its form."""
    file = Attachment("note.pdf", world.product.app.extensions["saanphaen"].files.put(io.BytesIO(PDF)))
    with world.product.engine.unit_of_work(Actor(_colleague("province_strategy"), "province_strategy@TH-52")) as uow:
        add_comment(uow, str(world.deadline_tasks[LAMPANG]), "ความเห็น", files=[file])
        stored = {"sha256": file.stored.sha256, "size": file.stored.size, "media_type": file.stored.media_type}
        uow.session.add(CaseFile(task_id=world.deadline_tasks[LAMPANG], author=uow.actor.id, name="form.pdf", **stored))


def _absences(world: PermissionSite) -> None:
    """Record an absence of a person who sends no requests in the tests."""
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        gone = Absence(
            person_id=_colleague("governor"),
            substitute_id=_colleague("agency"),
            reason="ลา",
            valid_from=uow.now,
            valid_to=uow.now + dt.timedelta(days=9),
            recorded_at=uow.now,
            recorded_by="x",
            end_reason="",
            handed_at=uow.now,
        )
        uow.session.add(gone)
        uow.session.flush()
        world.absence = gone.id


def _budget(world: PermissionSite) -> None:
    """Give Lampang budget year 1, with projects and an act."""
    with world.product.engine.unit_of_work() as uow:
        change_at_committee(uow, funded_year(uow, fiscal_year=2575).id)
        called_meeting(uow)
        stored_signal(uow, year_id=1, project_id=1)
        visit(uow, store_of(world.product), 1, 1)
        visit(uow, store_of(world.product), 1, 2, approved=True)
        set_schedule(uow, 1, 1, Schedule(planned_end=dt.date(2032, 9, 30)))  # so that its contract may precede its year
        record_contract(uow, 1, Terms(100, uow.now.date(), shares={ShareKey(2575, "lights"): 100}))
        publish_year_progress(uow, 1)
        receipt = Attachment("receipt.pdf", store_of(world.product).put(io.BytesIO(PDF)))
        partnerships.deliver(uow, partnerships.recorded(uow, "TH-52"), 100, file=receipt)
        world.budget_import = previewed_bill(uow, 1)
        world.sheet_import = previewed_sheet(uow, "TH-52")
        world.stakeholder_import = previewed_list(uow, "TH-52")
        world.spending_import = previewed_report(uow, "TH-52")
    world.survey = running_survey(world.product.engine, "TH-52", "k" * 40)


def _measure(world: PermissionSite) -> None:
    """Give Lampang measure 1, for whose latest year two sources disagree."""
    with world.product.engine.unit_of_work() as uow:
        record_values(uow.session, {"2024": 100, "2025": 110}, now=uow.now)
        record_values(uow.session, {"2025": 120}, source="กรมการปกครอง", now=uow.now)
        office = min(selection.asked_offices(uow.session, "TH-52", uow.now))
        selection.request_for_plan(uow.session, get_document(uow.session, LAMPANG), {"1": office}, uow.now)
        release(uow, 1, ReleaseTerms(notes="สถิติ", keywords="สถิติ", contact_email="data@example.org"))


def _staff_list(world: PermissionSite) -> None:
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        line = StaffLine(
            at=RowLocation("บุคลากร", 2),
            title="นาย",
            name="ก้อง สมมติ",
            position="นักวิชาการ",
            unit="สสจ.ลำปาง",
            email=None,
            start=None,
            end=None,
            cells={"ชื่อ": "นายก้อง สมมติ"},
        )
        read = StaffList([line], [])
        stored = add_import(uow, ImportKind.STAFF, "TH-52", "บุคลากร.xlsx", ParsedFile(dump_staff(read)))
        world.staff_list = stored.id


def _tasks(world: PermissionSite) -> None:
    engine = world.product.engine
    for identity in identities():
        identity_name = identity.name
        office = office_of(identity)
        person = person_of(identity)
        other = "cabinet@TH" if identity.role != "cabinet" else "nesdc@TH"
        if identity_name.startswith("far-"):
            world.tasks[identity.role, "far"] = _start(world, office, other).id
        if not identity_name.startswith(("home-", "acting-", "expired-")):
            continue
        actor = Actor(person)
        world.tasks[identity_name, "own"] = engine.claim(_start(world, office, other).id, actor).id
        finished = engine.claim(_start(world, office, other).id, actor)
        engine.complete(finished.id, {}, actor)
        world.tasks[identity_name, "finished"] = finished.id
        world.tasks[identity_name, "next"] = engine.tasks(instance_id=finished.instance_id)[0].id
        if identity_name.startswith("home-"):
            world.tasks[identity.role, "open"] = _start(world, office, other).id
            taken = _start(world, office, other)
            world.tasks[identity.role, "colleague"] = engine.claim(taken.id, Actor(_colleague(identity.role))).id


def _start(world: PermissionSite, office: str, then: str) -> Task:
    instance = world.product.engine.start("wall", {"who": office, "next": then}, f"wall:{len(world.tasks)}:{office}")
    return world.product.engine.tasks(instance_id=instance.id)[0]


def _messages(world: PermissionSite) -> None:
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        for identity in identities():
            facts = {"task_id": "1", "group": office_of(identity), "business_key": LAMPANG, "rung": 1, "task": "งาน"}
            facts |= {"due": uow.now.isoformat()}
            notice = Notice(person_id=person_of(identity), kind=MessageKind.OVERDUE, key="walls", facts=facts)
            notify(uow.session, [notice], now=uow.now)
        key = lookup_hash(FEED_SECRET)
        add_address(uow.session, "wall-home-governor", FEED, lookup=key, address="", now=uow.now)
        notifications = uow.session.execute(
            select(Notification.person_id, Notification.id).where(Notification.key == "walls")
        )
        by_person = {row[0]: row[1] for row in notifications}
    world.messages = {identity.name: by_person[person_of(identity)] for identity in identities()}


def _sign_in(world: PermissionSite) -> None:
    for identity in identities():
        world.sign_in(identity.name)
    with world.product.engine.unit_of_work(SYSTEM) as uow:
        for identity in identities():
            account = service.any_account(uow.session, person_id=person_of(identity))
            assert account is not None
            opened = uow.session.scalar(select(WebSession.id).where(WebSession.account_id == account.id))
            world.sessions[identity.name] = str(opened)
            world.account = account.id
            if identity.name.startswith("disabled-"):
                service.disable_account(uow.session, account, now=uow.now)
