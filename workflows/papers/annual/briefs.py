"""The form จ.1-1 for one year, with each project's request and readiness."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from workflows.action_plans.ranking.ranked_list import Ranked
from workflows.core.money import to_fixed_baht
from workflows.papers.annual.lists import ADMINISTRATION, Lists
from workflows.papers.fields import Subject
from workflows.papers.layout import layout_of
from workflows.papers.pages import brief_of
from workflows.papers.reports.model import Column, Grid, Value
from workflows.papers.sheets import NOTHING, Cell, Sheet
from workflows.papers.wording import joined


def briefs_of(lists: Lists, only: str = "") -> list[Sheet]:
    """Return the briefs in rank order, followed by those of requests to ministries, or `only` one project's."""
    words, layout, sheets = lists.words, layout_of(lists.words.style.layout), []
    for row in (*lists.ranked.rows, *lists.ranked.administration, *lists.to_ministries.rows):
        if only and row.uid != only:
            continue
        number = words.style.number(f"{words.letter}.3-{row.rank}" if row.request.ministry else row.rank or NOTHING)
        sheet = brief_of(layout, Subject(words, row.item.body.name, number, [row.item], row.item))
        kind = row.request.ministry or (words.style.number(f"ส่วนที่ {row.request.part}") if row.rank else ADMINISTRATION)
        added = {
            "ประเภทคำขอ": Cell(kind + " (โครงการสำคัญ)" * row.request.flagship),
            "วงเงินที่ขอในปีนี้ (บาท)": Cell(words.style.number(to_fixed_baht(row.satang)), to_fixed_baht(row.satang)),
            "ความพร้อม": Cell(joined(_readiness(lists, row)) or NOTHING),
            "ผลการตรวจหลักเกณฑ์": Cell(joined(_findings(lists, row)) or NOTHING),
        }
        (table,) = sheet.tables
        rows = [*table.rows, *([Cell(topic, bold=True), cell] for topic, cell in added.items())]
        lines = [line for line in sheet.lines if line[1] != NOTHING]
        sheets.append(replace(sheet, lines=lines, tables=[replace(table, rows=rows)]))
    return sheets


def briefs_as_grid(briefs: Sequence[Sheet]) -> Grid:
    """Return all briefs as one table for Excel, with the project's number in each row."""
    rows: list[list[Value]] = []
    for brief in briefs:
        number = brief.name.partition(". ")[0]
        rows += [
            [number, topic.text, cell.text if cell.value is None else cell.value]
            for topic, cell in brief.tables[0].rows
        ]
        rows += [[number, *line] for line in (*brief.lines, *(("หมายเหตุ", note) for note in brief.notes))]
    return Grid([Column("ลำดับ", 6), Column("หัวข้อ", 24), Column("รายละเอียด", 80)], rows)


def _readiness(lists: Lists, row: Ranked) -> Iterator[str]:
    check = lists.facts.checks.get(row.uid)
    needed = check.evidence if check else ()
    labels = {one.kind: one.label for one in needed}
    for one in row.request.evidence:
        yield f"{labels.get(one.topic, 'หลักฐานอื่น')}: {joined((one.note, one.file_name), ', ')}"
    yield from (f"{one.label}: ยังไม่มีหลักฐาน" for one in needed if not one.supplied)


def _findings(lists: Lists, row: Ranked) -> Iterator[str]:
    if (check := lists.facts.checks.get(row.uid)) is None:
        return
    if check.status == "passed":
        yield "ผ่านหลักเกณฑ์"
    elif not check.is_answered:
        yield "ยังไม่ได้ระบุลักษณะโครงการ จึงยังตรวจไม่ครบ"
    for one in check.results:
        if given := one.override:
            name, day = lists.facts.names.get(given.by, given.by), lists.words.style.day(given.on)
            yield f"ยกเว้น: {one.message} เหตุผล: {given.reason} ({name}, {day})"
        else:
            yield f"{'ไม่ผ่าน' if one.blocks else 'ควรตรวจสอบ'}: {one.message}"
