"""List the causes of a working copy's findings, each with the page that fixes it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from web.findings.releases import NEEDS_RELEASE
from web.findings.shown import Shown, kinds_among
from web.plans.workspace import place_of
from web.text.finding_kinds import OfKind
from web.text.formatting import number
from workflows.content.checks.causes import by_seriousness
from workflows.content.checks.findings import OF_THE_PLAN, Gap
from workflows.content.fixes.table import Tables
from workflows.content.tree import Content
from workflows.content.typed_names import as_named


@dataclass(frozen=True, slots=True)
class Cause:
    """A group of findings, with the label and URL of its fix."""

    group: OfKind[Shown]
    label: str
    url: str


def causes_with_fixes(session: Session, content: Content, findings: Sequence[Shown]) -> list[Cause]:
    """Return the causes, those that block submission first."""
    tables, names = Tables(session, content), Counter(one.field for one in as_named(content))
    groups = kinds_among(sorted(findings, key=lambda one: (not one.blocks, by_seriousness(one.finding))))
    return [Cause(group, *_fix_of(group, tables, names)) for group in groups]


def _fix_of(group: OfKind[Shown], tables: Tables, names: Mapping[str, int]) -> tuple[str, str]:
    first, place = group.first, place_of(group.lines[0].content.frame.plan)
    if first.code in {Gap.UNMATCHED, Gap.PROJECT_WITHOUT_INDICATOR} and names[first.field]:
        label = _("Match names (%(count)s)", count=number(names[first.field]))
        return label, url_for("findings.names", **place, field=first.field)
    if first.code is Gap.EMPTY_CHAPTER:
        return _("Import text from Word"), url_for("projects.text_form", **place)
    if first.code in {*OF_THE_PLAN, *NEEDS_RELEASE, Gap.LESSONS_UNANSWERED}:
        label = _("Release the data together") if first.code in NEEDS_RELEASE else _("Add what is missing")
        return label, group.lines[0].address
    if first.field == "alignments":
        return _("Choose the links"), url_for("findings.above", **place)
    if any(tables.cells(one.finding) for one in group.lines):
        return _("Fix in one table"), url_for("findings.fix_form", **place, cause=first.cause)
    return _("Review each"), url_for("findings.index", **place, kind=first.cause)
