"""Notices for an office that writes a part of a plan.

They report changes that others made to its projects, and similar projects of other offices.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.plan_content import field_title, format_cell_value
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.checks.display import findings_at
from saanphaen.web.plans.projects.page import LABELS, label_of
from saanphaen.web.plans.projects.working_copy import AssignedOffice
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.history.changes_by_others import ChangesByOthers
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary, summary_of

_FORM_FIELD_BY_ATTRIBUTE: Final = {"places": "place", "parties": "unit", "stated_total": "total"}


def describe_change_by_others(change: ChangesByOthers, content: Content) -> str:
    """Describe how others have changed a project or an indicator."""
    amount = format_baht(abs(change.satang))
    if change.is_removed:
        removed = str(_("removed from the plan"))
        return " · ".join([removed, _("%(baht)s baht", baht=amount)]) if change.satang else removed
    if change.is_reassigned:
        return str(_("now with another office"))
    phrases: list[str] = []
    if change.satang < 0:
        phrases.append(_("budget cut by %(baht)s baht", baht=amount))
    elif change.satang > 0:
        phrases.append(_("budget raised by %(baht)s baht", baht=amount))
    year_changes = _describe_changed_amounts(change, content)
    phrases += year_changes
    phrases += [
        f"{field_title(cell)}: {format_cell_value(old)} → {format_cell_value(new)}"
        for cell, (old, new) in sorted(change.figures.items())
        if old != new
    ]
    if change.former_name not in ("", change.name):
        phrases.append(_("formerly “%(name)s”", name=change.former_name))
    # An empty field name means that the whole indicator is new.
    if change.is_indicator and "" in change.fields:
        phrases.append(_("added to the plan"))
    if field_labels := _changed_field_labels(change, has_year_changes=bool(year_changes)):
        phrases.append(_("changed: %(fields)s", fields=", ".join(field_labels)))
    return " · ".join(phrases)


def _describe_changed_amounts(change: ChangesByOthers, content: Content) -> list[str]:
    """Describe each changed yearly amount, naming its activity if the project has several."""
    activity_names = {activity.uid: activity.body.name for activity in content.parts(change.uid, Activity)}
    phrases: list[str] = []
    for (year, uid), (before, after) in sorted(change.amounts.items()):
        if before != after:
            suffix = f" ({activity_names[uid]})" if len(activity_names) > 1 and activity_names.get(uid) else ""
            phrases.append(f"{year_label(year)}{suffix}: {format_baht(before)} → {format_baht(after)}")
    return phrases


def _changed_field_labels(change: ChangesByOthers, *, has_year_changes: bool) -> list[str]:
    """Return the labels of the changed fields that no other phrase describes."""
    fields = sorted(change.fields - {"name"} if change.former_name else change.fields)
    if change.is_indicator:
        return [_("indicator details")] if set(fields) - {"", "values"} else []
    labels = [
        label_of(_FORM_FIELD_BY_ATTRIBUTE.get(name, name))
        for name in fields
        if name in LABELS or name in _FORM_FIELD_BY_ATTRIBUTE
    ]
    if "links" in fields:
        labels.append(_("Links to the plan"))
    if "request" in fields:
        labels.append(_("This year's request"))
    if "activities" in fields and not has_year_changes:
        labels.append(_("Main activity"))
    return labels


def similar_projects_of_other_offices(
    space: Workspace, office: AssignedOffice | None
) -> dict[str, list[ProjectSummary]]:
    """Return other offices' projects that resemble an office's own, by UID.

    Only their name and office may be shown.
    """
    similar: defaultdict[str, list[ProjectSummary]] = defaultdict(list)
    if office is None or space.document.is_intake:
        return {}
    # A finding with `other` reports two projects that look like duplicates.
    for pair in (located.finding for located in findings_at(space.whole) if located.finding.other):
        for uid, other_uid in ((pair.uid, str(pair.other)), (str(pair.other), pair.uid)):
            if uid in office.reads.projects and other_uid not in office.reads.projects:
                similar[uid].append(space.whole.map_projects(summary_of)[other_uid])
    return dict(similar)
