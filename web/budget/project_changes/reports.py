"""Downloads one request to change projects, or the changes of a quarter or year.

The documents are always in Thai. In a proposal's `amounts`, the key None is the year's leftover money (เงินเหลือจ่าย).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from flask import Response, abort
from flask_babel import force_locale
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.budget.project_changes.labels import CASES, FIELDS, OUTCOMES, STATES, STEPS
from saanphaen.web.budget.project_changes.page import ChangePage
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.display.correction_notes import correction_texts
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.documents.reports import download_report
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.project_changes import queries
from saanphaen.workflows.budget.project_changes.fund_sources import readable_sources
from saanphaen.workflows.budget.project_changes.models import ChangeDecision, ProjectChange
from saanphaen.workflows.budget.project_changes.projects import unit_level
from saanphaen.workflows.budget.project_changes.values import (
    ChangeState,
    ProjectChangeProposal,
    ProjectChangeStep,
    ProjectDifference,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_quarter, fiscal_year_end, fiscal_year_start, to_buddhist_year
from saanphaen.workflows.core.money import format_fixed_baht, to_fixed_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import MONTHS
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.documents.reports.model import (
    Block,
    Heading,
    PrintableReport,
    ReportColumn,
    ReportTable,
    Value,
)

_PROJECT_COLUMN: Final = ReportColumn("โครงการ / กิจกรรม", 36)
# The activity, and its old budget, decrease, increase and new budget.
_MONEY_COLUMNS: Final = (_PROJECT_COLUMN, *(ReportColumn(f"{name} (บาท)", 21) for name in ("เดิม", "ลด", "เพิ่ม", "ใหม่")))
# The project, the field, and its old and new text.
_TEXT_COLUMNS: Final = (
    ReportColumn("โครงการ", 25),
    ReportColumn("รายการ", 15),
    ReportColumn("เดิม", 30),
    ReportColumn("ใหม่", 30),
)
_NUMBER_COLUMN: Final = ReportColumn("คำขอที่", 7)
# A dotted line to fill in by hand.
_BLANK: Final = "." * 60
# 0 means the whole year.
_QUARTERS: Final = {"": 0, "1": 1, "2": 2, "3": 3, "4": 4}


class ReportQuery(Query):
    """The quarter to report on. It is empty for the whole year."""

    quarter = Code()


@signed_in
@describe_route(_l("Print the request"), expect.UNIT_READERS)
def print_request(change_id: int) -> Response:
    """Download a request with the projects that the user may read, its funding and its decisions."""
    with reading() as read:
        report = request_report(read, change_id, current_access(BudgetAccess))
    return download_report(report)


def request_report(read: Reading, change_id: int, access: BudgetAccess) -> PrintableReport:
    """Return a request as a report."""
    page = ChangePage(read, *queries.readable_change(read.session, change_id, access), access)
    with force_locale("th"):
        blocks = [*_request_blocks(page)]
    title = f"คำขอเปลี่ยนแปลงโครงการ ที่ {page.change.number}/{page.year.fiscal_year}"
    return _report(read, page.year, title, blocks, wide=False)


@signed_in
@describe_route(_l("Change reports"), expect.UNIT_READERS)
def print_changes(year_id: int) -> Response:
    """Download the changes of a year, or of the quarter that the query names."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        year = frame.year
        if (quarter := _QUARTERS.get(ReportQuery().quarter)) is None:
            abort(404)
        entries = [
            entry
            for entry in queries.report_entries(read.session, year_id)
            if quarter in {0, _quarter(entry.change, year)}
        ]
        with force_locale("th"):
            blocks = [*_change_list_blocks(entries, frame)]
        title = f"รายงานการเปลี่ยนแปลงโครงการ {f'ไตรมาสที่ {quarter}' if quarter else 'ทั้งปี'}"
        report = _report(read, year, title, blocks, wide=True)
    return download_report(report)


def _report(read: Reading, year: BudgetYear, title: str, blocks: Sequence[Block], *, wide: bool) -> PrintableReport:
    subtitle = f"{read.session.get_one(Unit, year.unit).name_th} ปีงบประมาณ พ.ศ. {year.fiscal_year}"
    return PrintableReport(
        title=title, subtitle=subtitle, day=day_of(read.now), blocks=blocks, wide=wide, provisional=True
    )


def _quarter(change: ProjectChange, year: BudgetYear) -> int:
    """Return the fiscal quarter in which a change took effect, or else in which it was submitted.

    A day outside the fiscal year counts for the nearest quarter.
    """
    day = change.effective_on or day_of(change.recorded_at)
    nearest_day = min(max(day, fiscal_year_start(year.fiscal_year)), fiscal_year_end(year.fiscal_year))
    return fiscal_quarter(nearest_day.month)


def _request_blocks(page: ChangePage) -> Iterator[Block]:
    """Yield one request: its summary, changed texts, funding, decisions and signature lines."""
    change = page.change
    proposal = page.change.proposal
    yield str(CASES[proposal.case])
    offices = dict.fromkeys(
        difference.before.brief.owner_name or difference.after.brief.owner_name for difference in page.projects
    )
    yield f"หน่วยงานรับผิดชอบ: {', '.join(filter(None, offices)) or _BLANK}"
    yield f"ผู้บันทึกคำขอ: {page.names.get(change.recorded_by, '')} วันที่ {_day(day_of(change.recorded_at))}"
    yield f"สถานะ: {_state(change)}"
    yield f"เหตุผล: {_reason(proposal, page.projects)}"
    if texts := [*_text_change_rows(page.projects)]:
        yield from (Heading("รายละเอียดที่เปลี่ยนแปลง"), ReportTable(_TEXT_COLUMNS, texts))
    if moved := to_fixed_baht(proposal.moved):
        yield Heading("งบประมาณและแหล่งเงิน")
        yield ReportTable(
            _MONEY_COLUMNS, [*_funding_rows(proposal, page.projects, page.sources)], ["รวม", "", moved, moved, ""]
        )
    rows: list[list[Value]] = []
    for step, name in _step_names(page.year.unit).items():
        if decision := page.decisions.get(step):
            comment = _with_corrections(decision.comment, decision)
            rows.append([name, _outcome(decision), decision.reference, decision.dated, comment])
        elif step in proposal.route:
            rows.append([name, None, None, None, None])
    yield Heading("การพิจารณา")
    columns = {"ขั้นตอน": 28, "ผล": 13, "หนังสือหรือการประชุม": 19, "วันที่": 19, "ความเห็น": 24}
    yield ReportTable([ReportColumn(heading, width) for heading, width in columns.items()], rows)
    yield Heading("ผู้ขอเปลี่ยนแปลง")
    yield f"ลงชื่อ {_BLANK} ({_BLANK})"
    yield f"ตำแหน่ง {_BLANK} วันที่ {_BLANK}"


def _change_list_blocks(entries: Sequence[queries.ReportEntry], frame: YearFrame) -> Iterator[Block]:
    """Yield the applied changes with their funding and changed texts, and then all other requests."""
    unit = frame.year.unit
    applied = [entry for entry in entries if entry.change.state == ChangeState.APPLIED]
    proposals = {entry.change.number: entry.change.proposal for entry in applied}
    moved = to_fixed_baht(sum(proposal.moved for proposal in proposals.values()))
    columns = [
        _NUMBER_COLUMN,
        ReportColumn("โครงการ", 30),
        ReportColumn("กรณีและเหตุผล", 30),
        ReportColumn("การพิจารณา", 42),
    ]
    columns += [ReportColumn("สถานะ", 17), ReportColumn("วงเงินที่โอน (บาท)", 15)]
    yield Heading("การเปลี่ยนแปลงที่มีผลแล้ว")
    yield ReportTable(columns, [_summary_row(entry, unit) for entry in applied], ["", "รวม", "", "", "", moved])
    money = [
        [number, *row]
        for number, proposal in proposals.items()
        for row in _funding_rows(proposal, proposal.projects, readable_sources(proposal, frame.year, frame.access))
    ]
    if money:
        yield from (
            Heading("งบประมาณและแหล่งเงิน"),
            ReportTable([_NUMBER_COLUMN, *_MONEY_COLUMNS], money, ["", "รวม", "", moved, moved, ""]),
        )
    if texts := [
        [number, *row] for number, proposal in proposals.items() for row in _text_change_rows(proposal.projects)
    ]:
        yield from (Heading("รายละเอียดที่เปลี่ยนแปลง"), ReportTable([_NUMBER_COLUMN, *_TEXT_COLUMNS], texts))
    if others := [_summary_row(entry, unit) for entry in entries if entry.change.state != ChangeState.APPLIED]:
        yield from (
            Heading("คำขอที่รอผลหรือยุติแล้ว"),
            ReportTable([*columns[:-1], ReportColumn("วงเงินที่ขอโอน (บาท)", 15)], others),
        )


def _summary_row(entry: queries.ReportEntry, unit: str) -> list[Value]:
    change = entry.change
    proposal = entry.change.proposal
    names = "\n".join(difference.after.brief.name for difference in proposal.projects)
    reason = f"{CASES[proposal.case]}\n{_reason(proposal, proposal.projects)}"
    return [
        change.number,
        names,
        reason,
        _decisions_text(entry.decisions, unit),
        _state(change),
        to_fixed_baht(proposal.moved),
    ]


def _funding_rows(
    proposal: ProjectChangeProposal, projects: Sequence[ProjectDifference], sources: Sequence[tuple[str, int]]
) -> Iterator[list[Value]]:
    """Yield every gain and loss, so that both columns add up to the amount moved."""
    remaining = dict(proposal.amounts)
    for project in projects:
        for old, new in project.activities:
            if gain := remaining.pop(new.uid, 0):
                name = " / ".join(dict.fromkeys((project.after.brief.name, new.name)))
                yield [name, to_fixed_baht(old.budget), *_loss_and_gain([gain]), to_fixed_baht(new.budget)]
    for name, satang in sources:
        yield [f"เงินเหลือจ่ายจาก {name}" if name else "เงินเหลือจ่าย", None, *_loss_and_gain([-satang]), None]
    freed = max(0, remaining.pop(None))
    # What remains is the money that the change frees, and the amounts of projects that the user may not read.
    for name, gains in (("เงินเหลือจ่าย", [freed]), ("โครงการของหน่วยงานอื่น", [*remaining.values()])):
        if any(gains):
            yield [name, None, *_loss_and_gain(gains), None]


def _loss_and_gain(gains: Sequence[int]) -> list[Value]:
    """Return the total decrease and the total increase in baht, each None if it is zero."""
    return [to_fixed_baht(sum(max(sign * gain, 0) for gain in gains) or None) for sign in (-1, 1)]


def _text_change_rows(projects: Sequence[ProjectDifference]) -> Iterator[list[Value]]:
    for difference in projects:
        name = difference.before.brief.name or difference.after.brief.name
        if difference.is_new:
            yield [name, "สถานะ", None, "เพิ่มเป็นโครงการใหม่"]
        elif not difference.after.active:
            yield [name, "สถานะ", "อยู่ในแผน", "ยกเลิกโครงการ"]
        for field, pair in difference.texts.items():
            if field != "owner":
                yield [name, str(FIELDS[field]), *(map(thai_area_name, pair) if field == "district" else pair)]
        for old, new in difference.activities:
            if old.name not in {"", new.name}:
                yield [name, "ชื่อกิจกรรม", old.name, new.name]


def _step_names(unit: str) -> dict[ProjectChangeStep, str]:
    """Return the names of the approval steps, with the abbreviation of the cluster's or province's committee."""
    committee = "มติ ก.บ.ก." if unit_level(unit) == "cluster" else "มติ ก.บ.จ."
    return {step: committee if step == ProjectChangeStep.COMMITTEE else str(name) for step, name in STEPS.items()}


def _decisions_text(decisions: Mapping[str, ChangeDecision], unit: str) -> str:
    named_decisions = ((name, decisions[step]) for step, name in _step_names(unit).items() if step in decisions)
    return "\n".join(
        _with_corrections(f"{name}: {_outcome(decision)} ({decision.reference}, {_day(decision.dated)})", decision)
        for name, decision in named_decisions
    )


def _with_corrections(text: str, decision: ChangeDecision) -> str:
    return "\n".join(filter(None, (text, *correction_texts(*decision.original))))


def _outcome(decision: ChangeDecision) -> str:
    return str(OUTCOMES[decision.outcome][0]) if decision.outcome in OUTCOMES else decision.outcome


def _state(change: ProjectChange) -> str:
    detail = _day(change.effective_on) if change.effective_on else change.note
    return f"{STATES[ChangeState(change.state)][0]} {detail}".strip()


def _reason(proposal: ProjectChangeProposal, projects: Sequence[ProjectDifference]) -> str:
    """Return the reason, with notes on skipped reserve (Y2) projects, leftover money and a compensated contract."""
    lines = [proposal.reason]
    if ranks := ", ".join(map(str, proposal.skipped)):
        lines.append(f"ข้ามโครงการ Y2 ลำดับที่ {ranks}: {proposal.skip_reason}")
    if proposal.leftover:
        lines.append(f"ใช้เงินเหลือจ่าย {format_fixed_baht(proposal.leftover)} บาท")
    if (compensation := proposal.compensation) and proposal.projects[-1] in projects:
        lapsed_baht = format_fixed_baht(compensation.lapsed)
        lines.append(f"ชดเชยงบประมาณปี {compensation.fiscal_year} ที่พับไป: {compensation.name} ({lapsed_baht} บาท)")
    return "\n".join(lines)


def _day(day: dt.date) -> str:
    return f"{day.day} {MONTHS[day.month - 1]} {to_buddhist_year(day.year)}"
