"""Notices for an office: changes that others made to its projects, and similar projects of other offices."""

from __future__ import annotations

from collections import defaultdict
from typing import Final

from flask_babel import gettext as _

from web.core.text.imports.spreadsheets import year_words
from web.core.text.plan_content import field_title, value_words
from web.plans.checks.display import findings_at
from web.plans.projects.page import LABELS, label_of
from web.plans.projects.working_copy import Office
from web.plans.working_copy import Workspace
from workflows.core.money import format_baht
from workflows.plans.content.history.changes_by_others import Done
from workflows.plans.content.objects.kinds import Activity
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.projects.summaries import Summary, summary_of

_CALLED: Final = {"places": "place", "parties": "unit", "stated_total": "total"}


def done_words(done: Done, content: Content) -> str:
    """Describe how others have changed a project or an indicator."""
    amount = format_baht(abs(done.satang))
    if done.is_removed:
        removed = str(_("removed from the plan"))
        return " · ".join([removed, _("%(baht)s baht", baht=amount)]) if done.satang else removed
    if done.is_anothers:
        return str(_("now with another office"))
    phrases: list[str] = []
    if done.satang < 0:
        phrases.append(_("budget cut by %(baht)s baht", baht=amount))
    elif done.satang > 0:
        phrases.append(_("budget raised by %(baht)s baht", baht=amount))
    year_changes = _describe_changed_amounts(done, content)
    phrases += year_changes
    phrases += [
        f"{field_title(cell)}: {value_words(old)} → {value_words(new)}"
        for cell, (old, new) in sorted(done.figures.items())
        if old != new
    ]
    if done.former_name not in ("", done.name):
        phrases.append(_("formerly “%(name)s”", name=done.former_name))
    if done.is_indicator and "" in done.fields:
        phrases.append(_("added to the plan"))
    if field_labels := _changed_field_labels(done, has_year_changes=bool(year_changes)):
        phrases.append(_("changed: %(fields)s", fields=", ".join(field_labels)))
    return " · ".join(phrases)


def _describe_changed_amounts(change: Done, content: Content) -> list[str]:
    """Describe each changed yearly amount, naming its activity if the project has several."""
    activity_names = {activity.uid: activity.body.name for activity in content.parts(change.uid, Activity)}
    phrases: list[str] = []
    for (year, uid), (before, after) in sorted(change.amounts.items()):
        if before != after:
            suffix = f" ({activity_names[uid]})" if len(activity_names) > 1 and activity_names.get(uid) else ""
            phrases.append(f"{year_words(year)}{suffix}: {format_baht(before)} → {format_baht(after)}")
    return phrases


def _changed_field_labels(change: Done, *, has_year_changes: bool) -> list[str]:
    """Return the labels of the changed fields that no other phrase describes."""
    fields = sorted(change.fields - {"name"} if change.former_name else change.fields)
    if change.is_indicator:
        return [_("indicator details")] if set(fields) - {"", "values"} else []
    labels = [label_of(_CALLED.get(name, name)) for name in fields if name in LABELS or name in _CALLED]
    if "links" in fields:
        labels.append(_("Links to the plan"))
    if "request" in fields:
        labels.append(_("This year's request"))
    if "activities" in fields and not has_year_changes:
        labels.append(_("Main activity"))
    return labels


def alike_elsewhere(space: Workspace, office: Office | None) -> dict[str, list[Summary]]:
    """Return other offices' projects that resemble an office's own, by UID.

    Only their name and office may be shown.
    """
    similar: defaultdict[str, list[Summary]] = defaultdict(list)
    if office is None:
        return {}
    for pair in (located.finding for located in findings_at(space.whole) if located.finding.other):
        for uid, other_uid in ((pair.uid, str(pair.other)), (str(pair.other), pair.uid)):
            if uid in office.reads.projects and other_uid not in office.reads.projects:
                similar[uid].append(space.whole.of_projects(summary_of)[other_uid])
    return dict(similar)
