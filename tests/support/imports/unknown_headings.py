"""Replaces each heading of a list with nonsense, and reports the figures that then change without a question."""

from collections import Counter
from dataclasses import replace

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.sheets import SheetRow

NONSENSE = "ฮฮฬฬ"
READERS = {"projects": read_projects, "budget": read_budget, "progress": read_progress, "indicators": read_indicators}


def outcomes_without_each_heading(kind, opened, province="TH-52"):
    """Return `same`, `asked`, `refused` or `silent` for each header cell. Only a new question counts as asked."""
    original = READERS[kind](opened, province=province)
    outcomes = {}
    for table in original.interpretation.tables:
        sheet = next(sheet for sheet in opened.sheets if sheet.name == table.sheet)
        for row in (row for row in sheet.rows if row.number in table.header_rows):
            for column in (column for column, value in enumerate(row.values) if value is not None):
                changed = _with_cell(opened, sheet, row, column)
                outcomes[sheet.name, row.number, row.values[column], column] = _outcome(
                    kind, original, changed, province
                )
    return outcomes


def _with_cell(opened, sheet, row, column):
    changed = SheetRow(row.number, [*row.values[:column], NONSENSE, *row.values[column + 1 :]])
    rows = [changed if other is row else other for other in sheet.rows]
    return replace(opened, sheets=[replace(sheet, rows=rows) if other is sheet else other for other in opened.sheets])


def _outcome(kind, original, opened, province):
    try:
        found = READERS[kind](opened, province=province)
    except FileUnreadable:
        return "refused"
    if _figures(kind, found) == _figures(kind, original):
        return "same"
    return "asked" if _questions(found) - _questions(original) else "silent"


def _questions(found):
    questions = found.interpretation.questions
    return {question.choice.key for question in questions if question.reason not in ("doubt_jump", "doubt_duplicate")}


def _figures(kind, found):
    """Return the sum of the figures of each meaning."""
    sums = Counter()
    for line in found.lines:
        if kind == "projects":
            figures = {**line.money, "all": line.satang}
        elif kind == "budget":
            figures = {"amount": line.amount}
        elif kind == "progress":
            figures = {"allotted": line.allotted, "paid": line.paid, ("committed", line.includes_paid): line.committed}
        else:
            figures = {period: figure.value for period, figure in line.figures.items()}
        sums.update({meaning: figure for meaning, figure in figures.items() if figure})
    return dict(sums)
