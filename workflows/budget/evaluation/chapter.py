"""Generates the Thai text of the chapter "results so far" from the previous plan's results.

The chapter is part of a new development plan, which the public reads. It therefore states only figures that have been
released (published). A judgement is the planners' written assessment of one development issue.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.evaluation.figures import (
    OVERALL,
    DeliveryResult,
    IndicatorResult,
    IssueResult,
    Money,
    YearResult,
)
from saanphaen.workflows.budget.evaluation.models import EvaluationNote
from saanphaen.workflows.budget.evaluation.next_plan import lessons_for
from saanphaen.workflows.budget.evaluation.planned_results import public_values
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures, evaluation_notes, judgements_by_issue
from saanphaen.workflows.budget.evaluation.scopes import previous_scope
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import current_release, load_release_snapshot
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleaseSnapshot
from saanphaen.workflows.core.fiscal_years import buddhist_year
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.plans.content.new_plan.previous_results import ResultParagraph
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.content.objects.values import BlockKind
from saanphaen.workflows.plans.models import Document

# A plan is always in Thai. A test checks that these labels equal those of the web pages.
PART_LABELS: Final = {
    "paid": "เบิกจ่ายแล้ว",
    "committed": "ก่อหนี้แล้ว ยังไม่เบิกจ่าย",
    "uncommitted": "ยังไม่ก่อหนี้",
    "returned": "เงินส่งคืน",
    "lapsed": "เงินพับ",
    "unreported": "ไม่มีข้อมูลการเบิกจ่าย",
}
EXCESS_LABELS: Final = {
    "overspent": "เบิกจ่ายเกินงบประมาณ",
    "shortfall": "งบประมาณไม่พอจ่ายตามสัญญา",
    "paid_from_lapse": "เบิกจ่ายแล้ว แต่บันทึกเป็นเงินพับ",
    "unmatched": "ยังไม่ได้จับคู่กับงบประมาณ",
}
OUTCOME_LABELS: Final[Mapping[str, str]] = {
    ProjectStatus.LATE: "ช้ากว่าแผน",
    ProjectStatus.STALE: "พ้นกำหนดแต่ยังไม่ทราบผล",
    ProjectStatus.NO_CONTRACT: "ยังไม่ทำสัญญา",
    ProjectStatus.UNREPORTED: "ไม่มีรายงานผล",
    ProjectStatus.IN_PROGRESS: "อยู่ระหว่างดำเนินการ",
    ProjectStatus.LAPSED: "งบพับ งานไม่แล้วเสร็จ",
    ProjectStatus.STOPPED: "ยุติการดำเนินการ",
    ProjectStatus.FINISHED: "ดำเนินการแล้วเสร็จ",
    ProjectStatus.ADMINISTRATION: "งบบริหารจัดการ",
    ProjectStatus.AWAITING_BUDGET: "รองบประมาณ",
    ProjectStatus.CANCELLED: "อนุมัติให้ยกเลิกแล้ว",
    ProjectStatus.DEFUNDED: "คืนหรือโอนงบทั้งหมดแล้ว",
    ProjectStatus.NOT_FUNDED: "ไม่ได้รับงบประมาณนี้",
    ProjectStatus.DROPPED: "ไม่อยู่ในแผนแล้ว",
    DeliveryResult.NOT_DUE: "ยังไม่ถึงปีดำเนินการ",
    DeliveryResult.NO_LEDGER: "ไม่มีข้อมูลงบประมาณ",
}
_AMOUNT_LABELS: Final = {"planned": "วงเงินตามแผน", "budget": "ได้รับงบประมาณ", **PART_LABELS, **EXCESS_LABELS}
_LEDGER_AMOUNTS: Final = ("budget", "paid", "committed")


def build_results_chapter(session: Session, document: Document, today: dt.date) -> list[ResultParagraph]:
    """Return a heading and the results by issue, or nothing if no result is recorded at all."""
    if (scope := previous_scope(session, document)) is None:
        return []
    figures = evaluation_figures(session, scope, today, ignore_interim=True)
    judgements = judgements_by_issue(
        (note for note in evaluation_notes(session, scope) if note.evaluation.concluded_on), figures
    )
    lessons = list(_used_lessons(session, document))
    has_values = any(
        _describe_values(indicator) for issue in figures.issues for indicator in _reported_indicators(issue)
    )
    if not (any(judgements.values()) or lessons or figures.money or has_values):
        return []
    day = figures.as_of
    # The public reads the chapter, so it must not state values that have not been released.
    public = public_values(session, scope)
    unreleased_values = {
        (indicator.key, measured.year)
        for indicator in figures.indicators
        for measured in indicator.values
        if (indicator.key, measured.year, measured.actual) not in public
    }
    unreleased_years = [str(year.fiscal_year) for year in figures.years if not _is_released(session, year, today)]
    amounts = ("planned",) if unreleased_years else tuple(_AMOUNT_LABELS)
    projects = _describe_projects(figures.counts, figures.money, amounts)
    summary = [f"ข้อมูล ณ วันที่ {day.day}/{day.month}/{buddhist_year(day)} {projects}"]
    if unreleased_years:
        summary.append(f"ยังไม่เผยแพร่ยอดงบประมาณและการเบิกจ่ายล่าสุดของปี พ.ศ. {', '.join(unreleased_years)}")
    for name, gap in (("budget", "ไม่มีข้อมูลงบประมาณ"), ("paid", "ไม่มีข้อมูลการเบิกจ่าย")):
        if missing := [str(year.fiscal_year) for year in figures.years if name not in year.money]:
            summary.append(f"{gap}ของปี พ.ศ. {', '.join(missing)}")
    lines = [(BlockKind.HEADING, f"ผลการดำเนินงานตามแผน พ.ศ. {scope.first}–{scope.last}")]
    lines += [(BlockKind.PARAGRAPH, text) for text in (*summary, *_judgement_lines(judgements[OVERALL], ""))]
    for issue in figures.issues:
        lines.append((BlockKind.PARAGRAPH, f"ประเด็นการพัฒนา: {issue.name or 'ไม่ระบุ'}"))
        lines += [
            (BlockKind.BULLET, text)
            for text in (
                *_describe_issue(issue, unreleased_values, amounts),
                *_judgement_lines(judgements[issue.key], issue.name),
            )
        ]
    if lessons:
        lines += [(BlockKind.PARAGRAPH, "บทเรียนที่นำมาใช้ในแผนนี้"), *((BlockKind.BULLET, text) for text in lessons)]
    return [line for line in lines if line[1].strip()]


def _is_released(session: Session, year: YearResult, today: dt.date) -> bool:
    """Return whether the year's public release shows the same money as the ledger."""
    if year.year_id is None or not any(year.money.get(name) for name in _LEDGER_AMOUNTS):
        return True
    if (release := current_release(session, year.year_id)) is None:
        return False
    public = load_release_snapshot(session, release)
    # The figures of a concluded evaluation can be older than the ledger, so both are compared.
    if any(year.money.get(name, 0) != (getattr(public.total, name) or 0) for name in ("budget", "paid")):
        return False
    return _snapshot_money(public) == _snapshot_money(
        build_snapshot(session, session.get_one(BudgetYear, year.year_id), today)
    )


def _snapshot_money(snapshot: ReleaseSnapshot) -> tuple[BudgetBreakdown, dict[int, BudgetBreakdown]]:
    return snapshot.outside, {project.id: project.money() for project in snapshot.projects}


def _judgement_lines(notes: Iterable[EvaluationNote], issue_name: str) -> Iterator[str]:
    for note in notes:
        year = note.evaluation.first_year
        is_named_above = without_number(note.about_name) in ("", without_number(issue_name))
        about = "" if note.about == OVERALL or is_named_above else f" ({note.about_name})"
        origin = f"ผลการประเมินปีงบประมาณ พ.ศ. {year}{about}: " if year == note.evaluation.last_year else ""
        yield from (origin + note.text).splitlines()


def _used_lessons(session: Session, document: Document) -> Iterator[str]:
    for offered in lessons_for(session, document.plan_key):
        if offered.answer and offered.answer.used and not offered.is_open and offered.lesson.text:
            use = f" (การนำไปใช้: {offered.answer.reason})" if offered.answer.reason else ""
            yield " ".join((offered.text + use).split())


def _reported_indicators(issue: IssueResult) -> list[IndicatorResult]:
    return [
        *issue.indicators,
        *(indicator for project in issue.projects for indicator in project.indicators if _describe_values(indicator)),
    ]


def _describe_issue(
    issue: IssueResult, unreleased_values: Collection[tuple[str, int]], amounts: Iterable[str]
) -> Iterator[str]:
    for indicator in _reported_indicators(issue):
        unit = f" ({indicator.unit})" if indicator.unit else ""
        yield f"{indicator.name}{unit}: {_describe_values(indicator, unreleased_values) or 'ไม่มีข้อมูลผล'}"
    yield _describe_projects(issue.counts, issue.money, amounts)


def _describe_values(indicator: IndicatorResult, unreleased_values: Collection[tuple[str, int]] = ()) -> str:
    descriptions: list[str] = []
    for year, target, actual in indicator.values:
        if actual is None:
            continue
        if (indicator.key, year) in unreleased_values:
            description = f"พ.ศ. {year} ยังไม่เผยแพร่ผล"
        else:
            description = f"พ.ศ. {year} ผล {format_trimmed(actual)}"
        if target is not None:
            description += f" (เป้าหมาย {format_trimmed(target)})"
        descriptions.append(description)
    return ", ".join(descriptions)


def _describe_projects(counts: Mapping[str, int], money: Money, amount_names: Iterable[str]) -> str:
    results = ", ".join(f"{OUTCOME_LABELS[result]} {count:,}" for result, count in counts.items())
    amounts = (f"{_AMOUNT_LABELS[name]} {format_baht(money[name])} บาท" for name in amount_names if name in money)
    return " ".join((f"รวม {sum(counts.values()):,} โครงการ ({results})" if counts else "ไม่มีโครงการ", *amounts))
