"""Prints the output of `saanphaen content diff`, which compares two editions of a plan, as text or JSON.

A redline is the word-by-word difference of one object, such as a project. Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_as_json, print_line
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.plan_content import CHANGE_LABELS, KINDS
from saanphaen.web.plans.checks.comparison.redlines import Redline, redlines
from saanphaen.web.plans.checks.comparison.substance_changes import assess_substance
from saanphaen.web.plans.checks.comparison.summaries import summarize_changes
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.richtext.word_diff import Edit
from saanphaen.workflows.plans.content.diff.comparison import ObjectChange, requested_satang
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison, compare_content_files
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.queries import EditionContent
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

_MARKS: Final = {Edit.KEPT: "{}", Edit.REMOVED: "[-{}-]", Edit.ADDED: "{{+{}+}}"}


def print_differences(old: EditionContent, new: EditionContent, settings: Settings, *, as_json: bool) -> None:
    """Print a summary, an assessment of whether the plan's substance changed, and each changed object."""
    compared = compare_content_files(old.file, new.file, new_content=new.content)
    assessment = assess_substance(compared, settings)
    if as_json:
        before, after = compared.years
        years = {str(year): _amounts_as_json(before.get(year), after.get(year)) for year in sorted({*before, *after})}
        print_as_json(
            {
                "old": _edition_as_json(old),
                "new": _edition_as_json(new),
                "sentences": summarize_changes(compared),
                "substance": {"changed": assessment.has_changed, "reasons": assessment.reasons},
                "satang": {**_amounts_as_json(compared.old_total, compared.new_total), "years": years},
                "changes": [_change_as_json(compared, change) for change in compared.changes],
            }
        )
        return
    if not compared.changes:
        print_line(_("Nothing in the content has changed."))
        return
    print_line("\n".join(summarize_changes(compared)))
    print_line()
    print_line(assessment.headline)
    for reason in assessment.reasons:
        print_line(f"    {reason}")
    for change in compared.changes:
        _print_change(compared, change)


def _print_change(compared: ContentComparison, change: ObjectChange) -> None:
    content_object = change.item
    plus_sign = "+" if change.satang > 0 else ""
    amount_note = f" ({plus_sign}{format_baht(change.satang)})" if change.satang else ""
    name = " ".join(name_of(content_object).split())
    print_line(f"\n{KINDS[content_object.body.kind]} · {CHANGE_LABELS[change.act]}: {name}{amount_note}")
    if change.act not in {ChangeAction.CHANGED, ChangeAction.MOVED}:
        return
    for redline in redlines(compared.old, compared.new, content_object.uid):
        prefix = "" if redline.uid == content_object.uid else f"{' '.join(redline.name.split())} · "
        for line in redline.lines:
            print_line(
                f"    {prefix}{line.title}: {''.join(_MARKS[edit].format(text) for text, edit in line.segments)}"
            )
        for title, rows in redline.figures:
            for row in rows:
                print_line(
                    f"    {prefix}{title} {row.year}: {row.old or '–'} → {row.new or '–'} {row.difference}".rstrip()
                )


def _edition_as_json(edition: EditionContent) -> Mapping[str, object]:
    return {
        "plan": edition.content.frame.plan,
        "edition": edition.edition,
        "sealed": edition.sealed,
        "sha256": hashlib.sha256(edition.file).hexdigest(),
        "unread_amounts": unread_amounts(edition.content),
    }


def _amounts_as_json(old: int | None, new: int | None) -> Mapping[str, int | None]:
    return {"old": old, "new": new, "difference": (new or 0) - (old or 0)}


def _change_as_json(compared: ContentComparison, change: ObjectChange) -> Mapping[str, object]:
    uid = change.item.uid
    sides = (compared.old, compared.new)
    money = [requested_satang(side, uid) for side in sides]
    return {
        "uid": uid,
        "kind": change.item.body.kind,
        "name": change.item.body.name,
        "act": change.act,
        "moved": change.is_moved,
        "satang": _amounts_as_json(*money) if money != [None, None] else None,
        "redlines": list(map(_redline_as_json, redlines(*sides, uid))),
    }


def _redline_as_json(redline: Redline) -> Mapping[str, object]:
    texts = [
        {"title": line.title, "pieces": [{"text": text, "edit": edit} for text, edit in line.segments]}
        for line in redline.lines
    ]
    figures = [{"title": title, **row._asdict()} for title, rows in redline.figures for row in rows]
    return {"uid": redline.uid, "name": redline.name, "act": redline.action, "texts": texts, "figures": figures}
