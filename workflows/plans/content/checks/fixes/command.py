"""Applies a bulk fix to a plan's working copy, as one change that its author can undo.

Findings, the problems that automatic checks report, share a `cause` if they are fixed in the same way. The writer fills
in one table per cause, with a row for each affected object.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans.content.checks.blocking_rules import filter_blocking, strictest_rules
from saanphaen.workflows.plans.content.checks.findings import REQUIRED_BRIEF_FIELDS, Gap, all_findings
from saanphaen.workflows.plans.content.checks.fixes.edits import Editor, FixInputProblem, InvalidValue
from saanphaen.workflows.plans.content.checks.fixes.table import FixCell, FixRow, FixTableBuilder
from saanphaen.workflows.plans.content.errors import FindingGone
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.merged import find_stray_offer_parts
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.references.trees import Trees

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_VALUE_LENGTH: Final = 10_000
_SIMILAR_PROJECT_GAPS: Final = frozenset({Gap.DUPLICATE, Gap.ALIKE})


class FixRefused(DomainError):
    """Some values of a bulk fix are invalid. Correct them and save again."""

    code = "fix_refused"
    user_message = N_("Some values are invalid. Correct them and save again.")

    def __init__(self, problems: Mapping[tuple[str, str], FixInputProblem]) -> None:
        super().__init__(count=len(problems))
        self.problems = problems
        """The problems by row key and column."""


def rows_to_fix(session: Session, document: Document, content: Content, cause: str) -> list[FixRow]:
    """Return the table for a cause. Links to regional and national targets have their own page and no table."""
    checks = (
        frozenset(Gap) if cause in _SIMILAR_PROJECT_GAPS else frozenset(Gap) - _SIMILAR_PROJECT_GAPS
    )  # the search for pairs is slow
    strays = find_stray_offer_parts(session, content) if cause == Gap.LEFT_OF_OFFER else ()
    findings = [
        finding
        for finding in all_findings(content, Trees(), project_gaps=checks, stray_uids=strays)
        if finding.cause == cause
    ]
    blocked = set(filter_blocking(findings, strictest_rules(session, document)))
    return FixTableBuilder(session, content).rows(
        finding for finding in findings if finding.is_reported or finding in blocked
    )


def apply_bulk_fix(
    uow: UnitOfWork,
    plan_key: str,
    cause: str,
    values: Mapping[str, Mapping[str, str]],
    *,
    seen_versions: Collection[str],
) -> int:
    """Apply values, given by row key and column, and return the number of rows saved.

    `seen_versions` holds the versions of the rows that the writer was shown. Columns that a row does not have are
    ignored. After an error, the caller must roll back the unit of work.

    Raises:
        NotAuthorized: The actor is not one of the plan's writers.
        PlanClosed: The plan has ended.
        FindingGone: Somebody has fixed or changed one of the rows since it was shown.
        FixRefused: A value is invalid.
    """
    with edit_working_copy(uow, plan_key) as copy:
        rows = {row.key: row for row in rows_to_fix(uow.session, copy.document, copy.content(), cause)}
        if not values.keys() <= rows.keys() or not {rows[key].version for key in values}.issubset(seen_versions):
            raise FindingGone
        saved = set()
        problems = {}
        for key, entered in values.items():
            editor = Editor(uow, copy, rows[key].findings[0].uid)
            for column, cell in rows[key].cells.items():
                if text := clean_content_text(entered.get(column, "")).strip():
                    saved.add(key)
                    try:
                        cell.edit(editor, _validated(cell, text))
                    except InvalidValue as invalid:
                        problems[key, column] = invalid.problem
        if problems:
            raise FixRefused(problems)
    return len(saved)


def _validated(cell: FixCell, text: str) -> str:
    if cell.choices is not None and text not in cell.choices:
        raise InvalidValue(FixInputProblem.CHOICE)
    if len(text) > MAX_VALUE_LENGTH:
        raise InvalidValue(FixInputProblem.LENGTH)
    return text if cell.column in REQUIRED_BRIEF_FIELDS else " ".join(text.split())
