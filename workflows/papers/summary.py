"""The form จ.1 (of a cluster กจ.1): for each development issue its indicators, and its projects with their money."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Final

from workflows.content.kinds import Activity, Body, Indicator, Issue, Project, Target
from workflows.content.tree import Item
from workflows.content.values import Horizon, Kind, Part, Stage
from workflows.papers.sheets import NOTHING, Cell, Row, Sheet, Table
from workflows.papers.wording import Wording, joined, name_of

Numbered = tuple[str, Item[Project]]
Group = tuple[Item[Body] | str, Sequence[Numbered]]

_NO_ISSUE: Final = "ยังไม่ระบุประเด็นการพัฒนา"
_ABOVE: Final = (
    ("ยุทธศาสตร์\nชาติและ\nแผนแม่บท", ""),
    ("แผนฯ\nฉบับที่ 14", "nesd"),
    ("เป้าหมาย\nการพัฒนา\nภาค", "region"),
)
"""The columns of what a project serves above its plan, each by a word of a tree's code; the first takes the rest."""


def by_issue(words: Wording) -> list[Group]:
    """Return the projects with their running numbers, each once: under the first issue that it serves, in its set."""
    content = words.content
    issues: dict[str, Item[Body] | str] = {one.uid: one for one in content.every(Issue)}
    found: defaultdict[str, list[Item[Project]]] = defaultdict(list)
    for project in content.every(Project):
        served = sorted(words.served(project, Kind.ISSUE), key=lambda one: isinstance(one, str))
        first = served[0] if served else ""
        key = first if isinstance(first, str) else first.uid
        issues.setdefault(key, first)
        found[key].append(project)
    groups: list[Group] = []
    count = 0
    for key in sorted(issues, key=lambda key: not key):
        groups.append((issues[key], [(words.style.number(n), one) for n, one in enumerate(found[key], count + 1)]))
        count += len(found[key])
    return groups


def summary_of(words: Wording, groups: Sequence[Group], unit: str) -> list[Sheet]:
    """Return the form: a page for the whole plan, then one part for each issue."""
    content = words.content
    targets = [one for one in content.every(Target) if one.body.horizon is Horizon.FIVE_YEARS] or content.every(Target)
    aim = (f"เป้าหมายการพัฒนา{words.area}", joined(map(name_of, targets)))
    title = (f"แบบฟอร์มสรุปแผนงานและโครงการสำคัญของ{words.area} (พ.ศ. {words.span})", unit)
    form = words.form("1")
    measures = _indicators(words, (one for target in targets for one in content.parts(target.uid, Indicator)))
    whole = Sheet(form=form, name=form, title=title, lines=[aim], tables=[*measures, _sums(words, groups)], wide=True)
    sheets = [whole]
    for number, (issue, projects) in enumerate(groups, 1):
        own = [] if isinstance(issue, str) else content.within(issue.uid)
        tables = [*_indicators(words, own), _projects(words, projects)]
        label = "ประเด็นการพัฒนา" + ("" if isinstance(issue, str) else f"ที่ {words.style.number(number)}")
        named = (label, name_of(issue) or _NO_ISSUE)
        sheets.append(replace(whole, name=" ".join((form, *named)), lines=[aim, named], tables=tables))
    return sheets


def _indicators(words: Wording, items: Iterable[Item[Body]]) -> list[Table]:
    style, years = words.style, words.content.frame.years
    rows = []
    for body in (one.body for one in items if isinstance(one.body, Indicator)):
        aims = {one.year: one.target for one in body.values}
        base = _figure(words, body.baseline.value if body.baseline else None)
        if body.baseline is not None and (body.baseline.year or body.baseline.provisional):
            year = f"ปี {style.year(body.baseline.year)}" if body.baseline.year else ""
            note = " ".join(filter(None, (year, "เบื้องต้น" if body.baseline.provisional else "")))
            base = Cell(f"{base.text}\n({note})", align="right")
        figures = (_figure(words, aims.get(year)) for year in (*years, years[-1]))
        rows.append([Cell(joined([body.name])), Cell(joined([body.unit]), align="center"), base, *figures])
    head = [
        [*(Cell(text, down=2) for text in ("ตัวชี้วัด", "หน่วยวัด", "ค่าฐาน")), Cell("ค่าเป้าหมาย", across=len(years) + 1)],
        [*(Cell(f"พ.ศ. {style.year(year)}") for year in years), Cell(f"{words.span}\n(เมื่อสิ้นแผน)")],
    ]
    return [Table([32, 10, 10, *[8] * len(years), 9], head, rows)] if rows else []


def _sums(words: Wording, groups: Sequence[Group]) -> Table:
    rows: list[Row] = []
    for number, (issue, projects) in enumerate(groups, 1):
        name = (issue or _NO_ISSUE) if isinstance(issue, str) else f"{words.style.number(number)}. {issue.body.name}"
        rows.append([Cell(name), _figure(words, Decimal(len(projects))), *_money(words, projects)])
    everything = [one for _issue, projects in groups for one in projects]
    last = [Cell("รวมทั้งสิ้น", align="right"), _figure(words, Decimal(len(everything))), *_money(words, everything)]
    head = _head(words, ("ประเด็นการพัฒนา", "จำนวน\nโครงการ"))
    return Table([34, 7, *[10] * len(head[1])], head, [*rows, _bold(last)])


def _projects(words: Wording, projects: Sequence[Numbered]) -> Table:
    content = words.content
    titles = (
        "แผนงาน / โครงการสำคัญ",
        *(words.style.number(title) for title, _word in _ABOVE),
        "แหล่ง\nงบประมาณ",
        "หน่วยดำเนินการ",
    )
    head = _head(words, titles)
    sets: defaultdict[str | None, list[Numbered]] = defaultdict(list)
    for one in projects:
        sets[one[1].parent].append(one)
    rows: list[Row] = []
    for parent, members in sets.items():
        if parent is not None or len(sets) > 1:
            name = content.items[parent].body.name if parent is not None else "โครงการอื่น"
            rows.append(_bold([Cell(name, across=len(titles)), *_money(words, members)]))
        rows += [[*_about(words, *one), *_money(words, [one])] for one in members]
    rows.append(
        _bold([Cell("รวมงบประมาณของประเด็นการพัฒนา", across=len(titles), align="right"), *_money(words, projects)])
    )
    return Table([40, 17, 15, 15, 18, 25, *[21] * (len(head[1]) - 1), 23], head, rows)


def _about(words: Wording, number: str, project: Item[Project]) -> Iterator[Cell]:
    issues = [one for one in words.served(project, Kind.ISSUE) if not isinstance(one, str)]
    above = [one for item in (*words.content.around(project), *issues) for one in item.body.alignments]
    money = (amount for one in words.content.parts(project.uid, Activity) for amount in one.body.money)
    yield Cell(f"{number}. {project.body.name}", places=True)
    columns = [(next((word for _title, word in _ABOVE[1:] if word in one.tree), ""), one.node) for one in above]
    for _title, word in _ABOVE:
        yield Cell(joined(node for column, node in columns if column == word), align="center")
    yield Cell(joined(amount.source for amount in money if amount.stage is Stage.ASKED))
    yield Cell(joined(words.offices(project, Part.LEADS)))


def _head(words: Wording, titles: Sequence[str]) -> list[Row]:
    years = [Cell(f"พ.ศ. {words.style.year(year)}") for year in words.content.frame.years]
    years += [*([Cell("นอกช่วงแผน")] if words.has_money_outside else []), Cell("รวม")]
    money = Cell(f"งบประมาณ ({words.style.money_word})", across=len(years))
    return [[*(Cell(title, down=2) for title in titles), money], years]


def _money(words: Wording, projects: Iterable[Numbered]) -> list[Cell]:
    """Return the money of each year and in all; what lies outside the plan's years is shown, so that rows add up."""
    years = words.content.frame.years
    sums: Counter[int | None] = Counter()
    for _number, project in projects:
        for year, satang in words.content.money(project.uid).items():
            sums[year if year in years else None] += satang
    known: Mapping[int | None, int] = dict(sums)
    amounts = [known.get(year) for year in (*years, *([None] if words.has_money_outside else []))]
    amounts.append(sums.total() if sums else None)
    return [_figure(words, None if satang is None else words.style.amount(satang)) for satang in amounts]


def _figure(words: Wording, value: Decimal | None) -> Cell:
    return Cell(NOTHING if value is None else words.style.number(value), value, align="right")


def _bold(row: Row) -> Row:
    return [replace(cell, bold=True) for cell in row]
