"""The form จ.1-1 (of a cluster กจ.1-1): the brief of one project, in eleven rows."""

from __future__ import annotations

from collections.abc import Iterator

from workflows.content.kinds import Activity, Indicator, Programme, Project
from workflows.content.tree import Item
from workflows.content.values import Kind, Part
from workflows.papers.sheets import NOTHING, Cell, Sheet, Table
from workflows.papers.wording import Wording, joined, name_of


def brief_of(words: Wording, number: str, project: Item[Project]) -> Sheet:
    """Return the brief of the project that has this number in the summary."""
    style, form = words.style, words.form("1-1")
    rows = [
        [Cell(f"{style.number(place)}. {topic}", bold=True), Cell(joined([said]), places=topic == "พื้นที่เป้าหมาย")]
        for place, (topic, said) in enumerate(_rows(words, project), 1)
    ]
    return Sheet(
        form=f"{form} (โครงการที่ {number})",
        name=f"{form} {number}. {project.body.name}",
        title=("แบบฟอร์มโครงการแบบย่อ (Project Brief)", f"ของโครงการสำคัญภายใต้งบประมาณของ{words.area}"),
        lines=list(_lines(words, project)),
        tables=[Table([34, 66], [[Cell("หัวข้อ"), Cell("รายละเอียด")]], rows)],
        wide=False,
    )


def _lines(words: Wording, project: Item[Project]) -> Iterator[tuple[str, str]]:
    content, issues = words.content, words.served(project, Kind.ISSUE)
    measures = (one for issue in issues if not isinstance(issue, str) for one in content.parts(issue.uid, Indicator))
    main, below = [], []
    for one in words.served(project, Kind.PROGRAMME):
        above = None if isinstance(one, str) else content.above(one)
        if above is not None and isinstance(above.body, Programme):
            main.append(above.body.name)
            below.append(name_of(one))
        else:
            main.append(name_of(one))
    yield f"ประเด็นการพัฒนา{words.area}", joined(map(name_of, issues))
    yield "แนวทางการพัฒนา", joined(map(name_of, words.served(project, Kind.GUIDELINE)))
    yield "ตัวชี้วัดและค่าเป้าหมายของประเด็นการพัฒนา", joined(map(words.measure, measures))
    yield words.style.number(f"แผนงานหลัก (ตามเป้าหมายการพัฒนา{words.area} 20 ปี)"), joined(main)
    yield "แผนงานย่อย", joined(below)


def _rows(words: Wording, project: Item[Project]) -> Iterator[tuple[str, str]]:
    body = project.body
    own = (one for one in words.content.within(project.uid) if isinstance(one.body, Indicator))
    group = f"กลุ่มเป้าหมาย: {body.target_group}" if body.target_group.strip() else ""
    yield "ชื่อโครงการสำคัญ", body.name
    yield "หลักการและเหตุผล", body.reason
    yield "วัตถุประสงค์ของโครงการ", body.objectives
    yield "ตัวชี้วัดและค่าเป้าหมาย", joined(map(words.measure, (*own, *words.served(project, Kind.INDICATOR))))
    yield "พื้นที่เป้าหมาย", joined([*words.places(project), group])
    yield "ขอบเขตของกิจกรรมหลักโดยสังเขป", "\n".join(_activities(words, project))
    yield "หน่วยงานดำเนินการ", joined(words.offices(project, Part.LEADS))
    yield "ระยะเวลาในการดำเนินโครงการ", _period(words, project)
    yield "งบประมาณ", words.money(project.uid)
    yield "ผลผลิต (Output)", body.output
    yield "ผลลัพธ์จากการดำเนินโครงการ (Outcome)", body.outcome


def _activities(words: Wording, project: Item[Project]) -> Iterator[str]:
    """Yield the lines of the activities; one that names no office has those of its project."""
    for place, one in enumerate(words.content.parts(project.uid, Activity), 1):
        yield f"{words.style.number(f'6.{place} กิจกรรมที่ {place}')}: {joined([one.body.name])}"
        yield f"\tงบประมาณ: {words.total(one.uid)}"
        for title, part in (("หน่วยงานผู้รับผิดชอบ", Part.LEADS), ("หน่วยงานที่เกี่ยวข้อง", Part.TAKES_PART)):
            offices = [*words.offices(one, part)] or [it.name for it in project.body.parties if it.part is part]
            yield f"\t{title}: {joined(offices, ', ')}"


def _period(words: Wording, project: Item[Project]) -> str:
    body, paid = project.body, list(words.content.money(project.uid))
    years = [year for year in (body.first_year or min(paid, default=0), body.last_year or max(paid, default=0)) if year]
    return f"ปีงบประมาณ พ.ศ. {joined(map(words.style.year, years), '–')}" if years else NOTHING
