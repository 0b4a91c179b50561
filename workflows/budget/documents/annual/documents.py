"""Prints the documents of an action plan's edition.

An action plan is a unit's annual budget request. Its documents are the ranked list, the requests to ministries, the
project briefs (form จ.1-1) and a book that combines them. The imprint identifies the edition on the printed pages.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.documents.annual.facts import AnnualFacts, load_annual_facts, with_replies
from saanphaen.workflows.budget.documents.annual.project_lists import ADMINISTRATION, AnnualSections
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.plans.content.annual.ranked_list import RankedProject
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.documents.annual_editions import AnnualDocument
from saanphaen.workflows.plans.documents.form_pages import build_brief_sheet
from saanphaen.workflows.plans.documents.forms import footer_of
from saanphaen.workflows.plans.documents.plan_book.book_digits import book_in_digits
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.fields import FieldSubject
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Cell, Forms, Imprint, Sheet
from saanphaen.workflows.plans.documents.rendering.layout import parse_layout
from saanphaen.workflows.plans.documents.rendering.passages import Appendix, Book, Passage, heading
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf, as_pdf_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle, MoneyUnit
from saanphaen.workflows.plans.documents.rendering.word import as_word
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter, join_distinct
from saanphaen.workflows.plans.documents.reports.layout import PROVISIONAL, passages_of
from saanphaen.workflows.plans.documents.reports.model import (
    Block,
    Heading,
    PrintableReport,
    ReportColumn,
    ReportTable,
    Value,
)
from saanphaen.workflows.plans.documents.reports.printing import print_report
from saanphaen.workflows.plans.models import Document, Edition


class AnnualPrinter:
    """Prints one edition in one template version. Amounts are always in baht, so that they stay exact."""

    def __init__(self, file: bytes, imprint: Imprint, facts: AnnualFacts, style: DocumentStyle) -> None:
        self._file = file
        self._style = replace(style, money=MoneyUnit.BAHT)
        content = content_from_file(file)
        self._sections = AnnualSections(ContentFormatter(content, self._style, style.number(imprint.unit)), facts)
        self._forms = Forms(imprint=imprint, foot=[*footer_of(imprint, style), PROVISIONAL], summary=[], briefs=[])
        self._level = content.frame.level
        self._year = f"ปีงบประมาณ พ.ศ. {style.year(content.frame.fiscal_year)}"

    def print(self, document_kind: AnnualDocument, suffix: str, project: str = "") -> bytes:
        """Return a document, or raise `NotPrinted`. A `project` uid limits the briefs to that project."""
        sections = self._sections
        style = self._style
        blocks: list[Block]
        if document_kind is AnnualDocument.BOOK:
            if suffix != "xlsx":
                return self._print_book(suffix)
            blocks = [
                *sections.goals_and_indicators(),
                *sections.ranking(),
                *(Heading(self._title(AnnualDocument.MINISTRIES)), *sections.ministries()),
                *(Heading(self._title(AnnualDocument.BRIEFS)), briefs_as_grid(build_briefs(sections))),
            ]
        elif document_kind is AnnualDocument.BRIEFS:
            forms = replace(self._forms, briefs=build_briefs(sections, project))
            if forms.briefs and suffix != "xlsx":
                return as_pdf(forms, style, self._file) if suffix == "pdf" else as_word(forms, style)
            blocks = [briefs_as_grid(forms.briefs)]
        else:
            blocks = [*(sections.ranking() if document_kind is AnnualDocument.RANKING else sections.ministries())]
        return print_report(self._report(document_kind, blocks), suffix, style, self._forms)

    def _title(self, document_kind: AnnualDocument) -> str:
        return self._style.number(document_kind.label(self._level))

    def _report(self, document_kind: AnnualDocument, blocks: Sequence[Block]) -> PrintableReport:
        subtitle = f"{self._sections.wording.unit} {self._year}"
        day = self._forms.imprint.day
        return PrintableReport(title=self._title(document_kind), subtitle=subtitle, day=day, blocks=blocks, wide=True)

    def _print_book(self, suffix: str) -> bytes:
        sections = self._sections
        style = self._style
        imprint = self._forms.imprint
        briefs = build_briefs(self._sections)
        # The chapters are "Goals and development issues" and "Projects and budget".
        chapters = {
            "เป้าหมายและประเด็นการพัฒนา": sections.goals_and_indicators(),
            "โครงการและงบประมาณ": sections.ranking(),
        }
        if sections.ministry_requests.rows:
            chapters[self._title(AnnualDocument.MINISTRIES)] = sections.ministries()
        passages: list[Passage] = []
        for number, (title, blocks) in enumerate(chapters.items(), 1):
            passages.append(heading(f"บทที่ {style.number(number)} {title}", 1))
            passages += passages_of(self._report(AnnualDocument.BOOK, [*blocks]), style)
        code = [f"รหัสตรวจสอบ {imprint.code}"] if imprint.code else []
        book = Book(
            forms=replace(self._forms, briefs=briefs),
            title=f"แผนปฏิบัติราชการ\nประจำ{self._year}",
            cover=[sections.wording.unit, style.number(f"ฉบับที่ {imprint.edition}"), *code, *imprint.signature],
            contents="สารบัญ",
            passages=[replace(passage, landscape="chosen") for passage in passages],
            appendices=[Appendix(f"ภาคผนวก {self._title(AnnualDocument.BRIEFS)}", briefs)] if briefs else [],
        )
        book = book_in_digits(book, style)
        if suffix == "pdf":
            return as_pdf_book(book, style, self._file)[0]
        # Word takes its page numbers from a PDF. The briefs come last, so that PDF can leave them out.
        without_briefs = replace(book, appendices=[replace(appendix, sheets=[]) for appendix in book.appendices])
        return as_word_book(book, style, as_pdf_book(without_briefs, style, self._file)[1])


@dataclass(frozen=True, slots=True)
class PrintableEdition:
    """The content file of an action plan's edition, and the facts that its documents add."""

    file: bytes
    facts: AnnualFacts

    def printer(self, imprint: Imprint, style: DocumentStyle) -> AnnualPrinter:
        """Return the printer for a template version."""
        return AnnualPrinter(self.file, imprint, self.facts, style)

    def reduced_to(self, file: bytes) -> PrintableEdition:
        """Return a copy that prints a reduced content file, without the office's own checks and their authors."""
        return PrintableEdition(file, AnnualFacts(checks={}, names={}, allowed=self.facts.allowed))

    def with_replies(self, session: Session, edition: Edition, today: dt.date) -> PrintableEdition:
        """Return a copy that includes the screening results and the ministries' answers."""
        return replace(self, facts=with_replies(session, self.facts, edition, today))


def read_edition(session: Session, document: Document, edition: Edition, file: bytes) -> PrintableEdition:
    """Read everything that the documents of an edition need, so that printing needs no transaction."""
    return PrintableEdition(file, load_annual_facts(session, document, edition, content_from_file(file)))


def build_briefs(sections: AnnualSections, project_uid: str = "") -> list[Sheet]:
    """Return the project briefs in rank order, followed by the briefs of requests to ministries.

    A `project_uid` limits the result to that project.
    """
    wording = sections.wording
    layout = parse_layout(sections.wording.style.layout)
    sheets = []
    for row in (*sections.ranked.rows, *sections.ranked.administration, *sections.ministry_requests.rows):
        if project_uid and row.uid != project_uid:
            continue
        # A request to a ministry is numbered after its form, such as จ.3-1.
        number = wording.style.number(
            f"{wording.form_prefix}.3-{row.rank}" if row.request.ministry else row.rank or EMPTY_DASH
        )
        sheet = build_brief_sheet(layout, FieldSubject(wording, row.item.body.name, number, [row.item], row.item))
        if row.request.ministry:
            kind = row.request.ministry
        elif row.rank:
            kind = wording.style.number(f"ส่วนที่ {row.request.part}")
        else:
            kind = ADMINISTRATION
        if row.request.flagship:
            kind += " (โครงการสำคัญ)"
        # The extra rows state the type of request, this year's amount, the readiness and the rule results.
        extra_cells = {
            "ประเภทคำขอ": Cell(kind),
            "วงเงินที่ขอในปีนี้ (บาท)": Cell(wording.style.number(to_fixed_baht(row.satang)), to_fixed_baht(row.satang)),
            "ความพร้อม": Cell(join_distinct(_describe_readiness(sections, row)) or EMPTY_DASH),
            "ผลการตรวจหลักเกณฑ์": Cell(join_distinct(_describe_rule_results(sections, row)) or EMPTY_DASH),
        }
        (table,) = sheet.tables
        rows = [*table.rows, *([Cell(topic, bold=True), cell] for topic, cell in extra_cells.items())]
        lines = [line for line in sheet.lines if line[1] != EMPTY_DASH]
        sheets.append(replace(sheet, lines=lines, tables=[replace(table, rows=rows)]))
    return sheets


def briefs_as_grid(briefs: Sequence[Sheet]) -> ReportTable:
    """Return all briefs as one table for Excel, with the project's number in each row."""
    rows: list[list[Value]] = []
    for brief in briefs:
        number = brief.name.partition(". ")[0]
        rows += [
            [number, topic.text, cell.text if cell.value is None else cell.value]
            for topic, cell in brief.tables[0].rows
        ]
        rows += [[number, *line] for line in (*brief.lines, *(("หมายเหตุ", note) for note in brief.notes))]
    return ReportTable([ReportColumn("ลำดับ", 6), ReportColumn("หัวข้อ", 24), ReportColumn("รายละเอียด", 80)], rows)


def _describe_readiness(sections: AnnualSections, row: RankedProject) -> Iterator[str]:
    """Yield a Thai line for each piece of evidence that was supplied or is still missing."""
    check = sections.facts.checks.get(row.uid)
    requirements = check.evidence if check else ()
    labels = {requirement.kind: requirement.label for requirement in requirements}
    for evidence in row.request.evidence:
        yield f"{labels.get(evidence.topic, 'หลักฐานอื่น')}: {join_distinct((evidence.note, evidence.file_name), ', ')}"
    yield from (f"{requirement.label}: ยังไม่มีหลักฐาน" for requirement in requirements if not requirement.supplied)


def _describe_rule_results(sections: AnnualSections, row: RankedProject) -> Iterator[str]:
    """Yield Thai lines that say whether the project passes the rules, with each problem or override."""
    if (check := sections.facts.checks.get(row.uid)) is None:
        return
    if check.status == "passed":
        yield "ผ่านหลักเกณฑ์"
    elif not check.is_answered:
        yield "ยังไม่ได้ระบุลักษณะโครงการ จึงยังตรวจไม่ครบ"
    for result in check.results:
        if override := result.override:
            name = sections.facts.names.get(override.by, override.by)
            day = sections.wording.style.day(override.on)
            yield f"ยกเว้น: {result.message} เหตุผล: {override.reason} ({name}, {day})"
        else:
            yield f"{'ไม่ผ่าน' if result.blocks else 'ควรตรวจสอบ'}: {result.message}"
