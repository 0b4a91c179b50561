"""A known list, written in any layout, is read as that list, or the reader asks and the answer gives the list."""

from dataclasses import replace

import pytest

from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports import list_layouts as known
from tests.support.speedups.sampling import IN_FULL, sample_cases


def without_first_word(name):
    return name.removeprefix("โครงการ").removeprefix("กิจกรรม")


KINDS = {
    "projects": (
        known.project_file,
        read_projects,
        # Thai has no spaces between words, so a name that is typed over two rows can be joined with or without one.
        lambda line: ("".join(line.name.split()), line.unit, {year: one for year, one in line.money.items() if one}),
        [
            (name.replace(" ", ""), office, {year: 100 * baht for year, baht in enumerate(money, 2028) if baht})
            for name, office, *money in known.PROJECTS
        ],
    ),
    "budget": (
        known.spending_file,
        read_budget,
        lambda line: (without_first_word(line.text), line.office, line.amount),
        [(project[0], project[1], 100 * known.spending(project)[0]) for project in known.PROJECTS],
    ),
    "progress": (
        known.spending_file,
        read_progress,
        lambda line: (without_first_word(line.activity or line.name), line.unit, line.year, line.allotted, line.paid),
        [(*project[:2], 2028, *(100 * baht for baht in known.spending(project))) for project in known.PROJECTS],
    ),
    "staff": (
        known.staff_file,
        read_staff,
        lambda line: (line.title, line.name, line.position, line.unit, line.told.get("from")),
        [(*person, "{}-{:02}-{:02}".format(*start)) for *person, start in known.PEOPLE],
    ),
    "statistics": (
        known.statistics_file,
        read_indicators,
        lambda line: (line.measure, line.unit, line.area, dict(line.values)),
        [
            ("รายได้เฉลี่ยของครัวเรือน", "บาท", code, dict(zip(known.YEARS, values, strict=True)))
            for code, *_names, values in known.STATISTICS
        ],
    ),
}


def check(kind, layout):
    write, read, fields, expected = KINDS[kind]
    opened = open_file(write(layout))
    found = read(opened, province="TH-52")
    # Only a file that leaves something out or contradicts itself may cause a question, so a reader cannot pass by
    # always asking.
    choices = {}
    if layout.get("record") == "amount on the second" and layout.get("unit") == "thousand":
        # One project costs 2,571 and 2,572 thousand baht, so its second row reads like the header with its years.
        choices = {
            asked.choice.key: "data" for asked in found.interpretation.questions if asked.reason == "page_header"
        }
        found = read(opened, province="TH-52", choices=choices)
    if layout.get("unit stated in") == "nowhere" and (questions := found.interpretation.questions):
        # In a wrong unit, some amounts are unreadable, so that a subtotal may not be recognised yet.
        asked = questions[:1] if layout.get("unlabelled subtotals") else questions
        assert [one.choice.aspect for one in asked] == ["money_unit"], (questions, layout)
        choices |= {questions[0].choice.key: layout["unit"]}
    elif layout.get("codes") == "the publisher's" and found.interpretation.questions:
        (question,) = found.interpretation.questions
        assert question.reason == "codes_differ", layout
        choices |= {question.choice.key: "ignore"}
    elif layout.get("subtotals") and not (layout["total row"] or layout["codes"] or layout["numbers"]):
        choices |= {"subtotals": "skip"} if found.interpretation.questions else {}
    found = read(opened, province="TH-52", choices=choices) if choices else found
    assert not found.interpretation.questions, (found.interpretation.questions, layout)
    if kind == "statistics" and layout.get("subtotal"):
        expected = [*expected, (*expected[0][:2], "NORTH", dict(zip(known.YEARS, known.NORTHERN_INCOME, strict=True)))]

    assert [fields(line) for line in found.lines] == expected, layout
    rows = {RowLocation(sheet.name, row.number) for sheet in opened.sheets for row in sheet.rows}
    assert found.interpretation.roles.keys() == rows, layout


@pytest.mark.parametrize(
    ("kind", "rounds"), [("projects", 300), ("budget", 150), ("progress", 150), ("staff", 60), ("statistics", 200)]
)
def test_every_layout_gives_the_list(kind, rounds):
    for seed in (None, *sample_cases(range(rounds * (5 if IN_FULL else 1)), kind, every=5)):
        check(kind, known.Layout(seed))


# Each has the text that is planted in a clean file, and the right answer to a question about it.
CONTRADICTIONS = {
    "another unit above the title": ({"above": ["หน่วย: ล้านบาท"]}, "บาท"),
    "another unit below the title": ({"below": ["(หน่วย: พันบาท)"]}, "บาท"),
    "another unit in a note": ({"notes": ["หมายเหตุ: หน่วย: ล้านบาท"]}, "บาท"),
    "another year above the title": ({"above": ["ปี 2550"]}, str(known.YEARS[-1])),
    "a star for a forecast": ({"mark": "*", "notes": ["* ค่าพยากรณ์"]}, None),
    "a star with two meanings": ({"mark": "*", "notes": ["* ข้อมูลจริง", "* ค่าพยากรณ์"]}, "estimate"),
    "a comment above the title": ({"above": ["ส่งออกจากระบบคลังกลาง"]}, "รายได้เฉลี่ยของครัวเรือน"),
    "a comment below the title": ({"below": ["ส่งออกจากระบบคลังกลาง"]}, "รายได้เฉลี่ยของครัวเรือน"),
}


@pytest.mark.parametrize(("planted", "answer"), CONTRADICTIONS.values(), ids=CONTRADICTIONS)
def test_a_contradiction_gives_the_right_statistics_or_one_question(planted, answer):
    *_, fields, expected = KINDS["statistics"]
    for seed in (None, *range(100 if IN_FULL else 12)):
        layout = known.Layout(seed)
        layout |= {"codes": None, "subtotal": None}
        assert not read_indicators(known.statistics_file(layout), province="TH-52").interpretation.questions, layout
        opened = open_file(known.statistics_file(layout, **planted))

        found = read_indicators(opened, province="TH-52")

        if len(opened.sheets) > 1 and any(finding.code == "title_in_names" for finding in found.findings):
            continue  # In a file with several tables, a further title is reported instead of asked about.
        if found.interpretation.questions:
            (question,) = found.interpretation.questions
            assert answer, layout
            assert "“" in question.facts["clues"], layout
            found = read_indicators(opened, province="TH-52", choices={question.choice.key: answer})
        assert not found.interpretation.questions, layout
        assert [fields(line) for line in found.lines] == expected, layout
        estimates = {
            figure.period.year for line in found.lines for figure in line.figures.values() if figure.is_estimate
        }
        assert estimates == ({known.YEARS[-1]} if "mark" in planted else set()), layout


@pytest.mark.parametrize("kind", ["projects", "budget", "progress"])
def test_a_sheet_name_with_another_unit_gives_the_right_list_or_a_question(kind):
    write, read, fields, expected = KINDS[kind]
    for seed in (None, *range(100 if IN_FULL else 12)):
        layout = known.Layout(seed)
        opened = open_file(write(layout))
        if layout.get("unit stated in") == "nowhere" or len(opened.sheets) > 1:
            continue
        unit = layout.get("unit", "baht")
        name = "หน่วย บาท" if unit == "million" else "หน่วย ล้านบาท"
        opened = replace(opened, sheets=[replace(opened.sheets[0], name=name)])

        found = read(opened, province="TH-52")

        if questions := found.interpretation.questions:
            assert name in questions[0].facts["clues"], layout
            found = read(opened, province="TH-52", choices={"money_unit": unit})
        assert [fields(line) for line in found.lines] == expected, layout


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        ("projects", lambda line: (line.name, line.satang)),
        ("budget", lambda line: (line.text, line.amount)),
        ("progress", lambda line: (line.name, line.allotted)),
    ],
)
def test_every_flat_export_is_read_literally(kind, fields):
    for seed in range(300 if IN_FULL else 60):
        content, records = known.flat_export(known.Layout(seed), kind)

        found = KINDS[kind][1](open_file(content), province="TH-52")

        assert list(map(fields, found.lines)) == [(name, 100 * (baht or 0)) for name, baht in records], seed
        assert [choice.value for choice in found.interpretation.choices if choice.aspect == "layout"] == ["flat"], seed
        # The names of the rows repeat, and some begin like a total.
        assert {question.reason for question in found.interpretation.questions} <= {
            "doubt_possible_total",
            "doubt_duplicate",
        }, seed
