"""Turns the project and indicator lists of a registration into content, and reports what was not imported.

A registration enters an already approved plan, whose lists are uploaded as spreadsheets. An issue is a strategic theme
under which projects are grouped. Amounts are in satang, the hundredth of a baht.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from types import MappingProxyType
from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.imports.errors import require_answered
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.errors import ContentTooLarge
from saanphaen.workflows.plans.content.imports.lines import Doubt, ImportOutcomeState, ListKind
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal, propose_list_import
from saanphaen.workflows.plans.content.linking.issues import unlinked_issue_names, with_derived_issues
from saanphaen.workflows.plans.content.objects.codec import clean_content_text, validated_body
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.rows import MAX_OBJECTS, file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content, PlanFrame
from saanphaen.workflows.plans.registration.errors import RowsRejected
from saanphaen.workflows.plans.registration.period import FiscalYearRange

_MAX_FILE_NAME_LENGTH: Final = 200


class ListFile(NamedTuple):
    """A list as it was uploaded."""

    name: str
    data: bytes
    # The user's answers to questions on how to read the file.
    choices: Choices = MappingProxyType({})


@dataclass(frozen=True, slots=True)
class ListReport:
    """The file that was read and the findings about it.

    The file itself is not stored, because it may hold personal data.
    """

    kind: str
    name: str
    sha256: str
    size: int
    findings: tuple[ReaderFinding, ...]
    choices: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True, slots=True)
class Lists:
    """The content of the plan to be registered, and its totals."""

    reports: tuple[ListReport, ...] = ()
    # a canonical content file; its ids differ each time the lists are read
    content: str = field(default="", compare=False)
    projects: int = 0
    indicators: int = 0
    by_year: tuple[tuple[int, int], ...] = ()  # Gregorian year and satang
    without_year: int = 0  # satang of the projects that state only a total

    @property
    def satang(self) -> int:
        """The total budget of all projects, in satang."""
        return self.without_year + sum(amount for _year, amount in self.by_year)


def read_lists(session: Session, unit: str, period: FiscalYearRange, files: Mapping[ListKind, ListFile]) -> Lists:
    """Read the lists as a content import does.

    Raises:
        DomainError: A list cannot be read, has an open question or would lose a row. The error's `field` names the kind
            of list.
    """
    first = to_common_year(period.first)
    last = to_common_year(period.last)
    level = get_unit(session, unit).kind
    content = Content(
        PlanFrame(plan="", unit=unit, level=level, first_year=first, last_year=last, fiscal_year=first), ()
    )
    surroundings = OfficeAndAreaMatcher.of(session, unit)
    reports = []
    for kind, file in sorted(files.items()):  # indicators come first, because projects refer to them
        name = clean_content_text(file.name)[:_MAX_FILE_NAME_LENGTH]
        try:
            proposal = _propose_import(session, content, kind, file, surroundings)
        except DomainError as error:
            error.facts |= {"field": str(kind), "file_name": name}
            raise
        content = proposal.after
        findings = (*proposal.findings, *_unread_cells(proposal))
        sha256 = hashlib.sha256(file.data).hexdigest()
        choices = tuple(sorted(file.choices.items()))
        reports.append(ListReport(str(kind), name, sha256, len(file.data), findings, choices))
    content = with_derived_issues(content)
    projects = content.every(Project)
    return Lists(
        reports=tuple(_with_unlinked_issues(report, content) for report in reports),
        content=file_of_items(content.frame, content.items.values()).decode(),
        projects=len(projects),
        indicators=len(content.every(Indicator)),
        by_year=tuple(content.money().items()),
        without_year=sum(project.body.stated_total or 0 for project in projects if not content.money(project.uid)),
    )


def _propose_import(
    session: Session, content: Content, kind: ListKind, file: ListFile, surroundings: OfficeAndAreaMatcher
) -> ListImportProposal:
    """Reject the whole list if a row cannot be imported. Findings about single cells do not reject it."""
    from saanphaen.workflows.plans.content.imports.reading import read_list
    from saanphaen.workflows.plans.content.imports.strategies import load_strategies

    parsed_list = read_list(file.data, content.frame, kind, choices=file.choices)
    require_answered(parsed_list.interpretation)
    if not parsed_list.lines:
        raise no_table(str(kind), [])
    # The ids in an exported workbook belong to the plan that it was exported from.
    proposal = propose_list_import(
        content,
        replace(parsed_list, lines=[replace(row, uid=None) for row in parsed_list.lines]),
        surroundings,
        strategies=load_strategies(session, content.frame),
    )
    # `LEFT` marks a row that the import would leave out.
    if rejected := [row.at for row in proposal.lines if row.state is ImportOutcomeState.LEFT]:
        raise RowsRejected(rows=rejected)
    if len(proposal.after.items) > MAX_OBJECTS:
        raise ContentTooLarge
    for content_object in proposal.items:
        validated_body(content_object.body)
    return proposal


def _with_unlinked_issues(report: ListReport, content: Content) -> ListReport:
    """Add a finding for each development issue that the list names but that could not be linked."""
    lists_indicators = report.kind == ListKind.INDICATORS
    content_objects = (
        content_object
        for content_object in content.items.values()
        if isinstance(content_object.body, Indicator) == lists_indicators
    )
    findings = (
        ReaderFinding(code=Code.UNREADABLE, field="issue", text=name) for name in unlinked_issue_names(content_objects)
    )
    return replace(report, findings=(*report.findings, *findings))


def _unread_cells(proposal: ListImportProposal) -> Iterator[ReaderFinding]:
    """Yield a finding for each cell whose value could not be imported."""
    for row in proposal.lines:
        for cell in row.cells:
            is_text = cell.doubt is Doubt.SMALL_AMOUNT and isinstance(cell.new, str)
            if is_text or cell.doubt is Doubt.UNREADABLE or cell.state is ImportOutcomeState.LEFT:
                yield ReaderFinding(
                    code=Code.UNREADABLE, at=row.at, field=cell.field, text=str(without_exponent(cell.new))
                )
