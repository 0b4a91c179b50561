"""Words the previous plan's results for the chapter "results so far"."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping
from decimal import Decimal
from typing import Final

from sqlalchemy.orm import Session

from workflows.calendar.moments import buddhist_year
from workflows.content.results import Line
from workflows.content.values import BlockKind
from workflows.evaluation.figures import OVERALL, IndicatorResult, IssueResult, Money, Result
from workflows.evaluation.planned import public_values
from workflows.evaluation.queries import figures_of, find_evaluation, notes_of
from workflows.evaluation.scopes import previous_scope
from workflows.plans.models import Document

_AMOUNTS: Final = {
    "planned": "วงเงินตามแผน",
    "budget": "ได้รับงบประมาณ",
    "paid": "เบิกจ่าย",
    "committed": "ก่อหนี้ผูกพันรอเบิกจ่าย",
}
_RESULTS: Final = {
    Result.FINISHED: "แล้วเสร็จตามกำหนด",
    Result.FINISHED_LATE: "แล้วเสร็จหลังกำหนด",
    Result.RUNNING: "อยู่ระหว่างดำเนินการ",
    Result.LATE: "ยังไม่เสร็จและเกินกำหนด",
    Result.DROPPED: "ยกเลิกหรือยุติ",
    Result.NOT_FUNDED: "ไม่ได้รับงบประมาณนี้",
    Result.NOT_DUE: "ยังไม่ถึงปีดำเนินการ",
    Result.ADMINISTRATION: "งบบริหารจัดการ",
    Result.UNREPORTED: "ไม่มีรายงานผล",
    Result.NO_LEDGER: "ไม่มีข้อมูลงบประมาณ",
}


def result_lines(session: Session, document: Document, today: dt.date) -> list[Line]:
    """Return a heading and the results by issue, or nothing if no result is recorded at all."""
    if (scope := previous_scope(session, document)) is None:
        return []
    figures, evaluation = figures_of(session, scope, today, latest=True), find_evaluation(session, scope)
    notes = notes_of(session, scope) if evaluation and evaluation.concluded_on else []
    judged = {one.about: one.text for one in notes if one.evaluation is evaluation and not one.is_lesson}
    if not (judged or figures.money or any(_values(one) for issue in figures.issues for one in _indicators(issue))):
        return []
    day, public = figures.as_of, public_values(session, scope)  # The public reads the chapter.
    private = {
        (one.key, v.year) for one in figures.indicators for v in one.values if (one.key, v.year, v.actual) not in public
    }
    summary = [f"ข้อมูล ณ วันที่ {day.day}/{day.month}/{buddhist_year(day)} {_projects(figures.counts, figures.money)}"]
    for name, gap in (("budget", "ไม่มีข้อมูลงบประมาณ"), ("paid", "ไม่มีข้อมูลการเบิกจ่าย")):
        if missing := [str(one.fiscal_year) for one in figures.years if name not in one.money]:
            summary.append(f"{gap}ของปี พ.ศ. {', '.join(missing)}")
    lines = [(BlockKind.HEADING, f"ผลการดำเนินงานตามแผน พ.ศ. {scope.first}–{scope.last}")]
    lines += [(BlockKind.PARAGRAPH, text) for text in (*summary, *judged.get(OVERALL, "").splitlines())]
    for issue in figures.issues:
        lines.append((BlockKind.PARAGRAPH, f"ประเด็นการพัฒนา: {issue.name or 'ไม่ระบุ'}"))
        lines += [
            (BlockKind.BULLET, text) for text in (*_of_issue(issue, private), *judged.get(issue.key, "").splitlines())
        ]
    return [line for line in lines if line[1].strip()]


def _indicators(issue: IssueResult) -> list[IndicatorResult]:
    return [*issue.indicators, *(one for project in issue.projects for one in project.indicators if _values(one))]


def _of_issue(issue: IssueResult, private: Collection[tuple[str, int]]) -> Iterator[str]:
    for one in _indicators(issue):
        yield f"{one.name}{f' ({one.unit})' if one.unit else ''}: {_values(one, private) or 'ไม่มีข้อมูลผล'}"
    yield _projects(issue.counts, issue.money)


def _values(indicator: IndicatorResult, private: Collection[tuple[str, int]] = ()) -> str:
    return ", ".join(
        (f"พ.ศ. {year} ยังไม่เผยแพร่ผล" if (indicator.key, year) in private else f"พ.ศ. {year} ผล {_figure(actual)}")
        + ("" if target is None else f" (เป้าหมาย {_figure(target)})")
        for year, target, actual in indicator.values
        if actual is not None
    )


def _projects(counts: Mapping[Result, int], money: Money) -> str:
    results = ", ".join(f"{_RESULTS[result]} {count:,}" for result, count in counts.items())
    amounts = (f"{word} {_baht(money[name])} บาท" for name, word in _AMOUNTS.items() if name in money)
    return " ".join((f"รวม {sum(counts.values()):,} โครงการ ({results})" if counts else "ไม่มีโครงการ", *amounts))


def _figure(value: Decimal) -> str:
    return f"{value.normalize() + 0:,f}"


def _baht(satang: int) -> str:
    return f"{Decimal(satang) / 100:,.2f}".removesuffix(".00")
