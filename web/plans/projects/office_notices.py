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
        return " · ".join([_("removed from the plan"), *([_("%(baht)s baht", baht=amount)] if done.satang else [])])
    if done.is_anothers:
        return str(_("now with another office"))
    less, more = _("budget cut by %(baht)s baht", baht=amount), _("budget raised by %(baht)s baht", baht=amount)
    phrases = [less if done.satang < 0 else more] if done.satang else []
    activity_names = {activity.uid: activity.body.name for activity in content.parts(done.uid, Activity)}
    year_changes = [
        f"{year_words(year)}{f' ({activity_names[uid]})' if len(activity_names) > 1 and activity_names.get(uid) else ''}: "
        f"{format_baht(before)} → {format_baht(after)}"
        for (year, uid), (before, after) in sorted(done.amounts.items())
        if before != after
    ]
    phrases += year_changes
    for cell, (old, new) in sorted(done.figures.items()):
        phrases += [f"{field_title(cell)}: {value_words(old)} → {value_words(new)}"] if old != new else []
    phrases += [_("formerly “%(name)s”", name=done.former_name)] if done.former_name not in ("", done.name) else []
    fields = sorted(done.fields - {"name"} if done.former_name else done.fields)
    if done.is_indicator:
        phrases += [_("added to the plan")] if "" in fields else []
        field_labels = [_("indicator details")] if set(fields) - {"", "values"} else []
    else:
        field_labels = [label_of(_CALLED.get(name, name)) for name in fields if name in LABELS or name in _CALLED]
        field_labels += [_("Links to the plan")] if "links" in fields else []
        field_labels += [_("This year's request")] if "request" in fields else []
        field_labels += [_("Main activity")] if "activities" in fields and not year_changes else []
    return " · ".join([*phrases, *([_("changed: %(fields)s", fields=", ".join(field_labels))] if field_labels else [])])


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
