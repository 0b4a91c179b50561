"""Check each row of the table in docs/organization/access-control.md for each group of users."""

from __future__ import annotations

import datetime as dt
import hashlib
import io
from collections.abc import Callable
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Final

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.participation.opinions.process.handlers import store_meeting_opinions
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.consultation.consultations import invite, open_consultation
from saanphaen.workflows.plans.editions.lifecycle import get_edition, seal_edition
from saanphaen.workflows.plans.models import Consultation, DataReturn, Document, PlanFile, Withholding
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, EditionState, FileRole, Sector
from tests.support.security.links import refused_links
from tests.support.security.permissions import CYCLE, LAMPANG, PDF, PermissionSite

MANUAL: Final = Path(__file__).parents[3] / "docs/organization/access-control.md"
CLUSTER: Final = f"{CYCLE}/NU1"
_ABOVE: Final = {
    "Reviewers": ("central_team", "regional_subcommittee"),
    "Budget Bureau": ("budget_bureau",),
    "Auditors, administrators": ("auditor", "system_admin"),
}
WHO: Final = {
    LAMPANG: {"Owner": ("province_strategy", "governor"), "Partners": ("agency", "business", "cluster_office")},
    CLUSTER: {"Owner": ("cluster_office", "cluster_head"), "Partners": ("province_strategy", "governor")},
}
SPEAKER: Final = "นางสาวผู้พูด สมมติ"
DATA: Final = "ผลผลิตครั่ง"
OF_PROVINCES: Final = "Other offices' data and the analysis, after submission"  # a cluster asks no offices


def read_table() -> dict[str, dict[str, bool]]:
    """Return of each line who is answered."""
    section = MANUAL.read_text(encoding="utf-8").split("## What each group can read")[1].split("\n## ")[0]
    head, _rule, *lines = (
        [cell.strip() for cell in line.strip("|").split("|")] for line in section.splitlines() if line.startswith("|")
    )
    return {what: {who: said == "yes" for who, said in zip(head[1:], cells, strict=True)} for what, *cells in lines}


def send_on(session: Session, document: Document, now: dt.datetime) -> None:
    seal_edition(session, get_edition(session, document, 1), EditionState.SUBMITTED, now=now)


def consult(session: Session, document: Document, now: dt.datetime) -> None:
    send_on(session, document, now)
    held = open_consultation(session, document, edition=1, instance_id=str(document.process_instance_id), now=now)
    said = [{"text": "ขอเพิ่มพื้นที่สีเขียว", "speaker": SPEAKER, "sector": Sector.CIVIL}]
    store_meeting_opinions(session, Round(held, document), said, now)


def hand_in(session: Session, document: Document, now: dt.datetime) -> None:
    consult(session, document, now)
    document.submitted_at = now


def book_of(permission_site: PermissionSite, plan: str, kind: FileRole = FileRole.PLAN) -> str:
    """Return the address of the plan book; the cluster writes its own when it is first asked for."""
    engine = permission_site.product.engine
    books = select(PlanFile.id).join(Document, Document.id == PlanFile.document_id).where(Document.plan_key == plan)
    with engine.reading() as read:
        book = read.session.scalar(books.where(PlanFile.role == kind))
    if book is None:
        stored = permission_site.product.app.extensions["saanphaen"].files.put(io.BytesIO(PDF))
        with engine.unit_of_work(SYSTEM) as uow:
            book = attach_file(uow, plan, stored, name=f"{kind}.pdf", role=kind).file_id
    return f"/plans/{plan}/files/{book}"


def reads_the_draft(permission_site: PermissionSite, role: str, plan: str, kind: FileRole = FileRole.PLAN) -> bool:
    """Ask for the file, and whether the page of the plan leads to it: both say the same."""
    address = book_of(permission_site, plan, kind)
    answer = permission_site.ask(f"home-{role}", "GET", address)
    assert answer.status_code in {200, 404}
    assert (address in permission_site.ask(f"home-{role}", "GET", f"/plans/{plan}?tab=documents").text) == (
        answer.status_code == 200
    )
    return answer.status_code == 200


def reads_names(permission_site: PermissionSite, role: str, plan: str) -> bool:
    page = permission_site.ask(f"home-{role}", "GET", f"/plans/{plan}?tab=consultations").text
    with permission_site.product.engine.reading() as read:
        number = read.session.scalar(select(func.max(Consultation.round)).join(Document).filter_by(plan_key=plan))
    opinions = permission_site.ask(f"home-{role}", "GET", f"/plans/{plan}/spoken?round={number}").text
    assert {"ขอเพิ่มพื้นที่สีเขียว" in text for text in (page, opinions)} == {role != "budget_bureau"}
    return SPEAKER in page


def collect(session: Session, document: Document, now: dt.datetime) -> None:
    hand_in(session, document, now)
    said = {"summary": DATA, "needs": "", "source": "", "role": "agency", "returned_at": now}
    session.add(DataReturn(document_id=document.id, unit="TH-52-OTHER", name="สำนักงานสมมติ", **said))


def reads_data(permission_site: PermissionSite, role: str, _plan: str) -> bool:
    return DATA in permission_site.ask(f"home-{role}", "GET", f"/plans/{LAMPANG}?tab=all").text


def withhold(session: Session, document: Document, now: dt.datetime) -> None:
    """The plan book has the same bytes, so it is withheld with the attachment."""
    hand_in(session, document, now)
    said = {"sha256": hashlib.sha256(PDF).hexdigest(), "name": "", "reason": "มีรายชื่อ", "actor": "", "capacity": ""}
    session.add(Withholding(document_id=document.id, withholds=True, at=now, **said))


def reads_withheld(permission_site: PermissionSite, role: str, plan: str) -> bool:
    reads = reads_the_draft(permission_site, role, plan, FileRole.ATTACHMENT)
    assert (
        permission_site.ask(f"home-{role}", "GET", book_of(permission_site, plan)).status_code == HTTPStatus.OK
    ) == reads
    return reads


def opens_invitation(permission_site: PermissionSite, role: str, plan: str) -> bool:
    return permission_site.ask(f"home-{role}", "GET", f"/plans/{plan}/invitation").status_code == HTTPStatus.OK


def explains(permission_site: PermissionSite, role: str, plan: str) -> bool:
    with permission_site.product.engine.reading() as read:
        try:
            Authority(Directory()).check_unit(
                read.session, "explain", Actor(f"wall-home-{role}"), read.now, unit=plan.partition("/")[2]
            )
        except NotAuthorized:
            return False
    return True


def reads_rules(permission_site: PermissionSite, role: str, _plan: str) -> bool:
    found = {
        permission_site.ask(f"home-{role}", "GET", page).status_code
        for page in ("/processes", "/processes/repairs", "/escalation-policies")
    }
    assert found in ({HTTPStatus.OK}, {HTTPStatus.FORBIDDEN})
    return found == {HTTPStatus.OK}


Stage = Callable[[Session, Document, dt.datetime], None]
LINES: Final[dict[str, tuple[Stage | None, Callable[[PermissionSite, str, str], bool]]]] = {
    "The working copy": (None, reads_the_draft),
    "An edition submitted only to the owner's committee": (send_on, reads_the_draft),
    "An edition in consultation, and later submitted editions": (consult, reads_the_draft),
    "An edition submitted for national review": (hand_in, reads_the_draft),
    "Names of attendees and speakers at a consultation": (consult, reads_names),
    "Minutes submitted with the plan": (hand_in, partial(reads_the_draft, kind=FileRole.MINUTES)),
    "Attendance sheets and other lists of people": (hand_in, partial(reads_the_draft, kind=FileRole.ATTENDANCE)),
    "Individuals' opinion forms, letters and questionnaires": (
        hand_in,
        partial(reads_the_draft, kind=FileRole.OPINIONS),
    ),
    "An attachment, survey or plan book that the owner withholds": (withhold, reads_withheld),
    OF_PROVINCES: (collect, reads_data),
    "The consultation invitation, without the list of invitees": (consult, opens_invitation),
    "Entering the reason why the owner's step is overdue": (None, explains),
    "Process versions, repairs, escalation policies and orders": (None, reads_rules),
}


def test_the_table_has_these_lines_and_no_other() -> None:
    assert read_table().keys() == LINES.keys()


@pytest.mark.parametrize(
    ("what", "plan"), [(what, plan) for what in LINES for plan in WHO if (what, plan) != (OF_PROVINCES, CLUSTER)]
)
def test_everybody_is_answered_as_the_manual_says(permission_site: PermissionSite, what: str, plan: str) -> None:
    stage, sees = LINES[what]
    for kind in (FileRole.PLAN, FileRole.ATTACHMENT, *PERSONAL_DATA_FILE_ROLES):
        book_of(permission_site, plan, kind)
    if stage is not None:
        with permission_site.product.engine.unit_of_work(SYSTEM) as uow:
            document = uow.session.scalars(select(Document).where(Document.plan_key == plan)).one()
            stage(uow.session, document, uow.now)

    found = {who: {sees(permission_site, role, plan) for role in roles} for who, roles in (WHO[plan] | _ABOVE).items()}

    assert found == {who: {said} for who, said in read_table()[what].items()}


def test_whoever_a_cluster_consults_opens_its_plan_with_day_place_and_draft(permission_site: PermissionSite) -> None:
    """The chamber of Lampang is invited by the cluster; the network of its rivers is not."""
    page, asked = f"/plans/{CLUSTER}", ("home-business", "home-civil_society")
    book = book_of(permission_site, CLUSTER)
    before = [permission_site.ask(who, "GET", address).status_code for who in asked for address in (page, book)]
    with permission_site.product.engine.unit_of_work(SYSTEM) as uow:
        session, now = uow.session, uow.now
        document = session.scalars(select(Document).where(Document.plan_key == CLUSTER)).one()
        send_on(session, document, now)
        held = open_consultation(session, document, edition=1, instance_id=str(document.process_instance_id), now=now)
        meeting = {"date": dt.date(2026, 3, 19), "place": "หอประชุมเชียงใหม่"}
        meeting["invitations"] = [{"sector": "business", "name": "หอการค้า"}]
        invite(
            session,
            held,
            meeting,
            {},
            known_parties=[{"name": "หอการค้า", "unit": "TH-52-CHAMBER", "role": "business"}],
            now=now,
        )

    after = [permission_site.ask(who, "GET", f"{page}?tab=all") for who in asked]

    assert before == [404] * 4
    assert [answer.status_code for answer in after] == [200, 404]
    assert "หอประชุมเชียงใหม่" in after[0].text
    assert "19 มีนาคม 2569" in after[0].text
    assert book in after[0].text
    assert [permission_site.ask(who, "GET", book).status_code for who in asked] == [200, 404]
    for role in ("business", "province_strategy"):
        assert refused_links(permission_site, role, [f"{page}?tab=all"]) == {}, role
