"""Writes plan content as files, and proposes project lists as changes to it."""

from __future__ import annotations

import io
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import orjson
from openpyxl import load_workbook

from saanphaen.web.plans.projects.importing.exports import as_sheets
from saanphaen.workflows.core.spreadsheets import as_workbook
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal, propose_list_import
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.imports.workbook import build_export_sheets
from saanphaen.workflows.plans.content.objects import rows
from saanphaen.workflows.plans.content.objects.codec import dumps, to_plain
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.benchmarks.workloads import content_plans as plans
from tests.unit.plans.content.plans import FRAME, OFFICE

AROUND = OfficeAndAreaMatcher("TH-52", {"TH-52": {unique_office_key(OFFICE, province="ลำปาง"): "TH-52-AGRI"}})
MANUAL = Path(__file__).parents[3] / "docs/reference/exchange-format.md"


def lay(content: Content, file: bytes, *, confirms: bool = False) -> ListImportProposal:
    """Propose a file; a second time it changes nothing."""
    listed = read_list(file, FRAME)
    if confirms:
        listed = replace(
            listed, confirmed={guess.key for guess, _lines in propose_list_import(content, listed, AROUND).guesses()}
        )
    proposal = propose_list_import(content, listed, AROUND)
    assert propose_list_import(proposal.after, listed, AROUND).items == []
    return proposal


def proposal_lines(proposal: ListImportProposal) -> list[tuple[str, dict[str, str]]]:
    return [
        (
            line.state,
            {cell.field: cell.doubt or cell.state for cell in line.cells if cell.state not in {"unchanged", "new"}},
        )
        for line in proposal.lines
    ]


def exported(content: Content, *edits: tuple[str, object], copies: bool = False) -> bytes:
    book = load_workbook(io.BytesIO(as_workbook(as_sheets(build_export_sheets(content)))))
    page = book.worksheets[0]
    if copies:
        page.append([cell.value for cell in page[2]])
    for cell, value in edits:
        page[cell] = value
    book.save(written := io.BytesIO())
    return written.getvalue()


def as_file(items) -> bytes:
    written = (
        SimpleNamespace(
            uid=item.uid, kind=item.body.kind, parent=item.parent, body=dumps(to_plain(item.body)), derived_from=None
        )
        for item in Content(plans.FRAME, items).subtree(None)
    )
    return rows.file_from_rows(plans.FRAME, written)


def documented_example():
    """Return the manual's example."""
    return orjson.loads(MANUAL.read_text("utf-8").partition("```json")[2].partition("```")[0])


def example(uid="p1"):
    """Return a file of offers in version 1, which needs no events and no statement."""
    text = (Path(__file__).parents[2] / "fixtures" / "exchange_version_1.json").read_text("utf-8")
    return orjson.loads(text.replace('"p1"', f'"{uid}"'))
