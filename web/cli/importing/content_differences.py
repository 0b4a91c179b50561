"""Prints the output of `saanphaen content diff` as text or JSON."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Final

from flask_babel import gettext as _

from web.cli.output import say, say_json
from web.core.config.settings import Settings
from web.core.text.plan_content import ACT_WORDS, KINDS
from web.plans.checks.comparison.redlines import Redline, redlines
from web.plans.checks.comparison.substance_changes import proposal
from web.plans.checks.comparison.summaries import sentences
from web.plans.editions.object_descriptions import name_of
from workflows.core.money import format_baht
from workflows.plans.content.diff.comparison import Change, asked_for
from workflows.plans.content.diff.file_comparison import Compared, side_by_side
from workflows.plans.content.diff.word_diff import Edit
from workflows.plans.content.projects.budget_totals import unread_amounts
from workflows.plans.content.queries import EditionContent
from workflows.plans.content.storage.working_copy import Act

_MARKS: Final = {Edit.KEPT: "{}", Edit.REMOVED: "[-{}-]", Edit.ADDED: "{{+{}+}}"}


def tell_differences(old: EditionContent, new: EditionContent, settings: Settings, *, as_json: bool) -> None:
    """Print a summary, an assessment of whether the plan's substance changed, and each changed object."""
    compared = side_by_side(old.file, new.file, known=new.content)
    assessment = proposal(compared, settings)
    if as_json:
        before, after = compared.years
        years = {str(year): _money(before.get(year), after.get(year)) for year in sorted({*before, *after})}
        say_json(
            {
                "old": _side(old),
                "new": _side(new),
                "sentences": sentences(compared),
                "substance": {"changed": assessment.has_changed, "reasons": assessment.reasons},
                "satang": {**_money(compared.before, compared.after), "years": years},
                "changes": [_change(compared, change) for change in compared.changes],
            }
        )
        return
    if not compared.changes:
        say(_("Nothing in the content has changed."))
        return
    say("\n".join(sentences(compared)))
    say()
    say(assessment.headline)
    for reason in assessment.reasons:
        say(f"    {reason}")
    for change in compared.changes:
        _show(compared, change)


def _show(compared: Compared, change: Change) -> None:
    content_object = change.item
    plus_sign = "+" if change.satang > 0 else ""
    amount_note = f" ({plus_sign}{format_baht(change.satang)})" if change.satang else ""
    name = " ".join(name_of(content_object).split())
    say(f"\n{KINDS[content_object.body.kind]} · {ACT_WORDS[change.act]}: {name}{amount_note}")
    if change.act not in {Act.CHANGED, Act.MOVED}:
        return
    for redline in redlines(compared.old, compared.new, content_object.uid):
        prefix = "" if redline.uid == content_object.uid else f"{' '.join(redline.name.split())} · "
        for line in redline.lines:
            say(f"    {prefix}{line.title}: {''.join(_MARKS[edit].format(text) for text, edit in line.pieces)}")
        for title, rows in redline.figures:
            for row in rows:
                say(f"    {prefix}{title} {row.year}: {row.old or '–'} → {row.new or '–'} {row.difference}".rstrip())


def _side(edition: EditionContent) -> Mapping[str, object]:
    return {
        "plan": edition.content.frame.plan,
        "edition": edition.edition,
        "sealed": edition.sealed,
        "sha256": hashlib.sha256(edition.file).hexdigest(),
        "unread_amounts": unread_amounts(edition.content),
    }


def _money(old: int | None, new: int | None) -> Mapping[str, int | None]:
    return {"old": old, "new": new, "difference": (new or 0) - (old or 0)}


def _change(compared: Compared, change: Change) -> Mapping[str, object]:
    uid = change.item.uid
    sides = (compared.old, compared.new)
    money = [asked_for(side, uid) for side in sides]
    return {
        "uid": uid,
        "kind": change.item.body.kind,
        "name": change.item.body.name,
        "act": change.act,
        "moved": change.is_moved,
        "satang": _money(*money) if money != [None, None] else None,
        "redlines": list(map(_redline, redlines(*sides, uid))),
    }


def _redline(redline: Redline) -> Mapping[str, object]:
    texts = [
        {"title": line.title, "pieces": [{"text": text, "edit": edit} for text, edit in line.pieces]}
        for line in redline.lines
    ]
    figures = [{"title": title, **row._asdict()} for title, rows in redline.figures for row in rows]
    return {"uid": redline.uid, "name": redline.name, "act": redline.act, "texts": texts, "figures": figures}
