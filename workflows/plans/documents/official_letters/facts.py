"""The facts of a letter: from what its task was finished with, and from the records as they stood then."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.form_values import day, lines, text
from workflows.core.thai import canonical
from workflows.organization.bodies import Body
from workflows.organization.models import Unit
from workflows.organization.name_order import name_order
from workflows.organization.positions.capacities import holders_of
from workflows.organization.positions.titles import position_title, position_titles
from workflows.plans.consultation.organization_parties import KnownParties
from workflows.plans.content.annual.ranked_list import ranked_list
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.projects.budget_totals import totals_of
from workflows.plans.content.storage.sealing import file_of, sealed_bytes
from workflows.plans.data_requests.selection import VARIABLE, requested_names
from workflows.plans.documents.models import Letterhead
from workflows.plans.documents.official_letters.context import (
    BLANK,
    BODIES,
    PLAIN,
    Found,
    Occasion,
    committee_of,
    day_words,
    edition_of,
    signature_lines,
)
from workflows.plans.documents.official_letters.decision_facts import (
    after_decision,
    of_answers,
    of_resolution,
    of_submission,
)
from workflows.plans.documents.official_letters.letterheads import letterhead_of
from workflows.plans.documents.official_letters.meeting_facts import of_invitation, of_minutes, of_opinions
from workflows.plans.documents.print_orders import CODE
from workflows.plans.documents.rendering.letter_kinds import LetterKind, Said
from workflows.plans.documents.rendering.letter_layout import Facts
from workflows.plans.editions.lifecycle import find_edition
from workflows.plans.editions.required_files import INVITING, SIGNINGS
from workflows.plans.models import Cycle, Document, Edition, Step
from workflows.plans.schedule.cycles import due_row
from workflows.plans.states import EditionState, Level

if TYPE_CHECKING:
    from engine import UnitOfWork

_MOST: Final = 5_000
_NESDC: Final = "สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ"
_MINISTRY: Final = "กระทรวงมหาดไทย"  # it passes circulars on to the provinces under its own numbers
_CIRCULARS: Final = frozenset({LetterKind.DATA_REQUEST, LetterKind.INVITATION, LetterKind.INVITED})


def facts_of(read: UnitOfWork, it: Occasion, head: Letterhead, site: str) -> Facts:
    """Return all that a letter may name; its number is that of its day, whichever saved `head` it has."""
    session, document = read.session, it.document
    cycle, typed_day = session.get_one(Cycle, document.cycle_id), day(it.given, "document_date")
    dated, is_open = typed_day or day_of(it.at), it.is_draft and it.task.ended_at is None
    writer = signature_lines(read, it.by, it.at)
    signs_here = it.by is not None and it.task.element_id in {INVITING, *SIGNINGS}
    chief = f"{Body.GOVERNOR if document.level == Level.PROVINCE else Body.CLUSTER_HEAD}@{document.unit}"
    signer = writer if signs_here else signatory(read, chief, head, it.at)
    prefix = head.prefix if head.id == 0 else letterhead_of(session, document, it.at).prefix
    circular_date = f" ลงวันที่ {day_words(cycle.circular_date)}" if cycle.circular_date else ""
    said = {
        "เจ้าของแผน": session.get_one(Unit, document.unit).name_th,
        "แผน": document.title,
        "ปีงบประมาณ": str(cycle.fiscal_year),
        "คณะกรรมการ": BODIES[committee_of(document)],
        "เลขที่": number_of(text(it.given, "document_number"), prefix, is_circular=it.kind in _CIRCULARS),
        "วันที่": day_words(typed_day if is_open else dated),
        "ส่วนราชการ": head.address,
        "เจ้าของเรื่อง": head.owner,
        "ติดต่อ": head.contact,
        **dict(zip(("ผู้ลงนาม", "ตำแหน่ง", "ผู้บันทึก", "ตำแหน่งผู้บันทึก"), (*signer, *writer), strict=True)),
        "หนังสือเวียน": f"{canonical(cycle.circular_number)}{circular_date}" if cycle.circular_number else "",
        "ผู้ออกหนังสือเวียน": (_MINISTRY if (cycle.circular_number or "").startswith("มท") else _NESDC)
        if cycle.circular_number
        else "",
        "ที่อยู่ระบบ": site,
        **_of_edition(read, it),
    }
    own, listed = _FINDERS[it.kind](read, it)
    counted = [{"ลำดับ": str(place), **row} for place, row in enumerate(listed, 1)]
    emblem = b"" if it.is_national else head.emblem
    is_called = it.kind is LetterKind.COMMITTEE_AGENDA and day(it.given, "meeting_date") is not None
    is_draft = it.is_draft and not is_called  # an agenda goes out before its meeting
    return Facts(
        kind=it.kind,
        said={**said, **own},
        rows=counted,
        day=dated,
        is_draft=is_draft,
        emblem=emblem,
        signed_on=day_of(it.at) if it.is_signed_online else None,
    )


def printed_number(session: Session, document: Document, kind: LetterKind, typed: str, at: dt.datetime) -> str:
    """Return what was typed as a letter's number as the letterhead of its day prints it; nothing stays nothing."""
    return typed and _number_at(session, document, kind, typed, at)


def _number_at(session: Session, document: Document, kind: LetterKind, typed: str, at: dt.datetime) -> str:
    return number_of(typed, letterhead_of(session, document, at).prefix, is_circular=kind in _CIRCULARS)


def number_of(typed: str, prefix: str, *, is_circular: bool) -> str:
    """Return the number of a letter; a running number alone gets the start that its office has, a circular's one ว."""
    typed, prefix = canonical(typed), re.sub(r"(?<=\d)(?= ?ว\.?$|$)", "/", canonical(prefix))  # digits must not join
    running, start = re.sub(r"^ว[. ]*", "", typed), re.sub(r"(?<=/) ?ว\.?$", "", prefix)
    if running and not running.isdecimal():
        return typed
    has_mark = running != typed or start != prefix or (is_circular and bool(prefix or typed))
    return f"{start}{'ว ' * has_mark}{running or BLANK}"


def signatory(read: UnitOfWork, position: str, head: Letterhead, at: dt.datetime) -> tuple[str, str]:
    """Return who signs on paper: the person on the letterhead, or else the holder of a position."""
    holder = next((one for one in holders_of(read.session, position, at) if one.order is None), None)
    name = head.signer or (signature_lines(read, holder.actor, at)[0] if holder else BLANK)
    return name, head.post or position_title(read.session, position)


def code_on_letters(session: Session, edition: Edition) -> str:
    """Return the verification code that letters print: that of the edition's forms, or else of the edition itself."""
    file = file_of(session, edition)
    totals = totals_of(session, file.id, file.sha256) if file is not None else None
    return (file.sha256 if file is not None and totals is not None and totals.projects else edition.hash)[:CODE]


def _of_edition(read: UnitOfWork, it: Occasion) -> Said:
    wanted = edition_of(read, it)
    edition = find_edition(read.session, it.document, wanted) if wanted else None
    if edition is None or edition.state == EditionState.DRAFT:
        return {"ฉบับที่": str(wanted or BLANK)}
    said = {"ฉบับที่": str(wanted), "รหัสตรวจสอบ": code_on_letters(read.session, edition)}
    file = file_of(read.session, edition)
    if file is None or (totals := totals_of(read.session, file.id, file.sha256)) is None or not totals.projects:
        return said
    if it.document.is_action_plan:  # requests to ministries and other funders' shares are not part of the request
        ranked = ranked_list(from_file(sealed_bytes(read.session, file.sha256)))
        requested = f"{PLAIN.number(PLAIN.amount(ranked.total))} บาท"
        return {**said, "จำนวนโครงการ": f"{len(ranked.rows):,}", "งบรวม": requested}
    unread = f" (ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {totals.unread} รายการ)" if totals.unread else ""
    money = f"{PLAIN.number(PLAIN.amount(totals.satang))} บาท{unread}"
    return {**said, "จำนวนโครงการ": f"{totals.projects:,}", "งบรวม": money}


def _data_request(read: UnitOfWork, it: Occasion) -> Found:
    session, unit = read.session, it.document.unit
    asks = (Step.document_id == it.document.id, Step.element_id == "return_data", Step.opened_at >= it.at)
    asked = {} if it.is_draft else {one.task_id: one for one in session.scalars(select(Step).where(*asks).limit(_MOST))}
    if asked:
        names = {*position_titles(session, {one.groups for one in asked.values()}).values()}
        opened = read.history.latest(it.task.instance_id, limit=_MOST, kinds=("task_created",))
        dues = [one.details.get("due_at") for one in opened if one.details.get("task") in asked]
        due = day({"due": _moment(dues[-1])}, "due") if dues else None
    else:
        names = {party.name for party in KnownParties().owing_data(session, unit, it.at)} if it.is_draft else set()
        row = due_row(session, session.get_one(Cycle, it.document.cycle_id), "data_returns", unit)
        due = day_of(row.due) if row is not None else None
    return {
        "วันครบกำหนด": day_words(due),
        "ข้อมูลที่ขอ": (*lines(it.given.get("questions")), *requested_names(session, unit, it.given.get(VARIABLE))),
        "หน่วยงานที่ขอข้อมูล": tuple(sorted(names, key=name_order)),
    }, ()


def _moment(kept: object) -> object:
    return dt.datetime.fromisoformat(kept) if isinstance(kept, str) else kept


_FINDERS: Final[Mapping[LetterKind, Callable[[UnitOfWork, Occasion], Found]]] = {
    LetterKind.DATA_REQUEST: _data_request,
    **dict.fromkeys((LetterKind.INVITATION, LetterKind.INVITED, LetterKind.AGENDA), of_invitation),
    LetterKind.MINUTES: of_minutes,
    LetterKind.OPINIONS: of_opinions,
    **dict.fromkeys((LetterKind.COMMITTEE_AGENDA, LetterKind.RESOLUTION), of_resolution),
    LetterKind.SUBMISSION: of_submission,
    **dict.fromkeys((LetterKind.UNCHANGED, LetterKind.ANNOUNCEMENT), after_decision),
    LetterKind.ANSWERS: of_answers,
}
