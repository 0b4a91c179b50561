"""Collects the facts of an official letter from its task's form values and the records of that time.

The Thai keys are the field names that letter layouts use. A circular is a letter to many recipients, such as the one
that announces a cycle's criteria. `BLANK` is a dotted line to fill in by hand.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import day, split_into_points, text
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.titles import position_title, position_titles
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.objects.funders import BUDGET_NAMES
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.projects.budget_totals import load_file_totals
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, sealed_bytes
from saanphaen.workflows.plans.data_requests.selection import VARIABLE, requested_names
from saanphaen.workflows.plans.documents.models import Letterhead
from saanphaen.workflows.plans.documents.official_letters.context import (
    ARABIC_DIGITS_STYLE,
    BLANK,
    BODY_NAMES,
    FieldsAndRows,
    LetterContext,
    committee_of,
    format_date_or_blank,
    letter_edition_number,
    signature_lines,
)
from saanphaen.workflows.plans.documents.official_letters.decision_facts import (
    follow_up_facts,
    remark_answer_facts,
    resolution_facts,
    submission_facts,
)
from saanphaen.workflows.plans.documents.official_letters.letterheads import letterhead_of
from saanphaen.workflows.plans.documents.official_letters.meeting_facts import (
    invitation_facts,
    minutes_facts,
    opinion_answer_facts,
)
from saanphaen.workflows.plans.documents.official_letters.resolution_notes import resolution_notes
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH
from saanphaen.workflows.plans.documents.rendering.letter_kinds import FieldValues, LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import LetterFacts
from saanphaen.workflows.plans.editions.lifecycle import find_edition
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanStep
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due
from saanphaen.workflows.plans.states import EditionState, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_ROWS: Final = 5_000
# The national planning agency.
_NESDC: Final = "สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ"
_MINISTRY: Final = "กระทรวงมหาดไทย"  # The Ministry of Interior (มท) forwards circulars under its own numbers.
_CIRCULARS: Final = frozenset({LetterKind.DATA_REQUEST, LetterKind.INVITATION, LetterKind.INVITED})


def collect_letter_facts(read: UnitOfWork, context: LetterContext, letterhead: Letterhead, site: str) -> LetterFacts:
    """Return all the facts that a letter's layout may use.

    The number keeps the prefix that was valid on the letter's date, whichever saved letterhead is passed.
    """
    session = read.session
    document = context.document
    cycle = session.get_one(Cycle, document.cycle_id)
    typed_day = day(context.form_values, "document_date")
    dated = typed_day or day_of(context.at)
    is_open = context.is_draft and context.task.ended_at is None
    writer = signature_lines(read, context.by, context.at)
    is_signed_in_task = context.by is not None and context.task.element_id in {SIGN_INVITATION_STEP, *SIGNING_STEP_IDS}
    head_role = DecisionBody.GOVERNOR if document.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_HEAD
    head_position = f"{head_role}@{document.unit}"
    signer = writer if is_signed_in_task else signatory(read, head_position, letterhead, context.at)
    # The ID 0 marks the default letterhead, which is not stored.
    prefix = letterhead.prefix if letterhead.id == 0 else letterhead_of(session, document, context.at).prefix
    circular_date = f" ลงวันที่ {format_date_or_blank(cycle.circular_date)}" if cycle.circular_date else ""
    circular_issuer = ""
    if cycle.circular_number:
        circular_issuer = _MINISTRY if cycle.circular_number.startswith("มท") else _NESDC
    fields = {
        "เจ้าของแผน": session.get_one(Unit, document.unit).name_th,
        "แผน": document.title,
        "ปีงบประมาณ": str(cycle.fiscal_year),
        "คณะกรรมการ": BODY_NAMES[committee_of(document)],
        "เลขที่": format_letter_number(
            text(context.form_values, "document_number"), prefix, is_circular=context.kind in _CIRCULARS
        ),
        "วันที่": format_date_or_blank(typed_day if is_open else dated),
        "ส่วนราชการ": letterhead.address,
        "เจ้าของเรื่อง": letterhead.owner,
        "ติดต่อ": letterhead.contact,
        "ผู้ลงนาม": signer[0],
        "ตำแหน่ง": signer[1],
        "ผู้บันทึก": writer[0],
        "ตำแหน่งผู้บันทึก": writer[1],
        "หนังสือเวียน": f"{canonical(cycle.circular_number)}{circular_date}" if cycle.circular_number else "",
        "ผู้ออกหนังสือเวียน": circular_issuer,
        "ที่อยู่ระบบ": site,
        **_edition_fields(read, context),
    }
    kind_fields, rows = _FACT_COLLECTORS[context.kind](read, context)
    numbered_rows = [{"ลำดับ": str(position), **row} for position, row in enumerate(rows, 1)]
    emblem = b"" if context.is_national else letterhead.emblem
    is_scheduled_agenda = (
        context.kind is LetterKind.COMMITTEE_AGENDA and day(context.form_values, "meeting_date") is not None
    )
    # An agenda is sent before its meeting, while the task is still open.
    is_draft = context.is_draft and not is_scheduled_agenda
    return LetterFacts(
        kind=context.kind,
        said={**fields, **kind_fields},
        rows=numbered_rows,
        day=dated,
        is_draft=is_draft,
        emblem=emblem,
        signed_on=day_of(context.at) if context.is_signed_online else None,
        notes=resolution_notes(read, context),
    )


def printed_number(session: Session, document: Document, kind: LetterKind, typed: str, at: dt.datetime) -> str:
    """Format a typed letter number with the letterhead that was valid at `at`. Empty text stays empty."""
    return typed and _number_at(session, document, kind, typed, at)


def _number_at(session: Session, document: Document, kind: LetterKind, typed: str, at: dt.datetime) -> str:
    return format_letter_number(typed, letterhead_of(session, document, at).prefix, is_circular=kind in _CIRCULARS)


def format_letter_number(typed: str, prefix: str, *, is_circular: bool) -> str:
    """Return the full number of a letter.

    A bare running number gets the office's prefix, and a circular's number gets the mark ว exactly once.
    """
    typed = canonical(typed)
    # A slash separates the last digit of the prefix from the running number.
    prefix = re.sub(r"(?<=\d)(?= ?ว\.?$|$)", "/", canonical(prefix))
    running = re.sub(r"^ว[. ]*", "", typed)
    bare_prefix = re.sub(r"(?<=/) ?ว\.?$", "", prefix)
    if running and not running.isdecimal():
        return typed
    has_mark = running != typed or bare_prefix != prefix or (is_circular and bool(prefix or typed))
    circular_mark = "ว " if has_mark else ""
    return f"{bare_prefix}{circular_mark}{running or BLANK}"


def signatory(read: UnitOfWork, position: str, letterhead: Letterhead, at: dt.datetime) -> tuple[str, str]:
    """Return who signs on paper: the person on the letterhead, or else the holder of a position."""
    # A holder with an `order` is only a substitute.
    holder = next((candidate for candidate in holders_of(read.session, position, at) if candidate.order is None), None)
    name = letterhead.signer or (signature_lines(read, holder.actor, at)[0] if holder else BLANK)
    return name, letterhead.post or position_title(read.session, position)


def code_on_letters(session: Session, edition: Edition) -> str:
    """Return the verification code that letters print: that of the edition's forms, or else of the edition itself."""
    file = find_content_file(session, edition)
    totals = load_file_totals(session, file.id, file.sha256) if file is not None else None
    return (file.sha256 if file is not None and totals is not None and totals.projects else edition.hash)[:CODE_LENGTH]


def _edition_fields(read: UnitOfWork, context: LetterContext) -> FieldValues:
    """Return the edition's number and, once it is submitted, its verification code and project totals."""
    edition_number = letter_edition_number(read, context)
    edition = find_edition(read.session, context.document, edition_number) if edition_number else None
    if edition is None or edition.state == EditionState.DRAFT:
        return {"ฉบับที่": str(edition_number or BLANK)}
    fields = {"ฉบับที่": str(edition_number), "รหัสตรวจสอบ": code_on_letters(read.session, edition)}
    file = find_content_file(read.session, edition)
    if file is None or (totals := load_file_totals(read.session, file.id, file.sha256)) is None or not totals.projects:
        return fields
    content = content_from_file(sealed_bytes(read.session, file.sha256))
    if context.document.is_action_plan:  # requests to ministries and other funders' shares are not part of the request
        ranked = ranked_list(content)
        return {**fields, "จำนวนโครงการ": f"{len(ranked.rows):,}", "งบรวม": _baht(ranked.total)}
    unreadable_note = (
        f" (ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {totals.unreadable_count} รายการ)" if totals.unreadable_count else ""
    )
    by_funder = totals.funders.by_funder
    shares = " ".join(f"{BUDGET_NAMES[funder]} {_baht(satang)}" for funder, satang in by_funder.items())
    money = f"{_baht(totals.satang)} ({shares})" if len(by_funder) > 1 else _baht(totals.satang)
    return {**fields, "จำนวนโครงการ": f"{totals.projects:,}", "งบรวม": f"{money}{unreadable_note}"}


def _baht(satang: int) -> str:
    return f"{ARABIC_DIGITS_STYLE.number(ARABIC_DIGITS_STYLE.amount(satang))} บาท"


def _data_request_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the due date, the requested data and the recipients of a letter that asks agencies for data."""
    session = read.session
    unit = context.document.unit
    conditions = (
        PlanStep.document_id == context.document.id,
        PlanStep.element_id == "return_data",
        PlanStep.opened_at >= context.at,
    )
    steps_by_task = (
        {}
        if context.is_draft
        else {step.task_id: step for step in session.scalars(select(PlanStep).where(*conditions).limit(_MAX_ROWS))}
    )
    if steps_by_task:
        names = {*position_titles(session, {step.groups for step in steps_by_task.values()}).values()}
        creation_entries = read.history.latest(context.task.instance_id, limit=_MAX_ROWS, kinds=("task_created",))
        due_dates = [
            entry.details.get("due_at") for entry in creation_entries if entry.details.get("task") in steps_by_task
        ]
        due = day({"due": _parse_timestamp(due_dates[-1])}, "due") if due_dates else None
    else:
        names = (
            {party.name for party in KnownParties().owing_data(session, unit, context.at)}
            if context.is_draft
            else set()
        )
        row = find_cycle_due(session, session.get_one(Cycle, context.document.cycle_id), "data_returns", unit)
        due = day_of(row.due) if row is not None else None
    return {
        "วันครบกำหนด": format_date_or_blank(due),
        "ข้อมูลที่ขอ": (
            *split_into_points(context.form_values.get("questions")),
            *requested_names(session, unit, context.form_values.get(VARIABLE)),
        ),
        "หน่วยงานที่ขอข้อมูล": tuple(sorted(names, key=name_order)),
    }, ()


def _parse_timestamp(stored: object) -> object:
    return dt.datetime.fromisoformat(stored) if isinstance(stored, str) else stored


_FACT_COLLECTORS: Final[Mapping[LetterKind, Callable[[UnitOfWork, LetterContext], FieldsAndRows]]] = {
    LetterKind.DATA_REQUEST: _data_request_facts,
    **dict.fromkeys((LetterKind.INVITATION, LetterKind.INVITED, LetterKind.AGENDA), invitation_facts),
    LetterKind.MINUTES: minutes_facts,
    LetterKind.OPINIONS: opinion_answer_facts,
    **dict.fromkeys((LetterKind.COMMITTEE_AGENDA, LetterKind.RESOLUTION), resolution_facts),
    LetterKind.SUBMISSION: submission_facts,
    **dict.fromkeys((LetterKind.UNCHANGED, LetterKind.ANNOUNCEMENT), follow_up_facts),
    LetterKind.ANSWERS: remark_answer_facts,
}
