"""What an office is told from beyond its share: what others did to its projects, and which of theirs are like them."""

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
    """Return what has become of a project or an indicator."""
    amount = format_baht(abs(done.satang))
    if done.is_removed:
        return " · ".join([_("removed from the plan"), *([_("%(baht)s baht", baht=amount)] if done.satang else [])])
    if done.is_anothers:
        return str(_("now with another office"))
    less, more = _("budget cut by %(baht)s baht", baht=amount), _("budget raised by %(baht)s baht", baht=amount)
    words = [less if done.satang < 0 else more] if done.satang else []
    parts = {one.uid: one.body.name for one in content.parts(done.uid, Activity)}
    years = [
        f"{year_words(year)}{f' ({parts[uid]})' if len(parts) > 1 and parts.get(uid) else ''}: "
        f"{format_baht(before)} → {format_baht(after)}"
        for (year, uid), (before, after) in sorted(done.amounts.items())
        if before != after
    ]
    words += years
    for cell, (old, new) in sorted(done.figures.items()):
        words += [f"{field_title(cell)}: {value_words(old)} → {value_words(new)}"] if old != new else []
    words += [_("formerly “%(name)s”", name=done.former_name)] if done.former_name not in ("", done.name) else []
    fields = sorted(done.fields - {"name"} if done.former_name else done.fields)
    if done.is_indicator:
        words += [_("added to the plan")] if "" in fields else []
        said = [_("indicator details")] if set(fields) - {"", "values"} else []
    else:
        said = [label_of(_CALLED.get(name, name)) for name in fields if name in LABELS or name in _CALLED]
        said += [_("Links to the plan")] if "links" in fields else []
        said += [_("This year's request")] if "request" in fields else []
        said += [_("Main activity")] if "activities" in fields and not years else []
    return " · ".join([*words, *([_("changed: %(fields)s", fields=", ".join(said))] if said else [])])


def alike_elsewhere(space: Workspace, office: Office | None) -> dict[str, list[Summary]]:
    """Return for an office's projects those of others that resemble them; only name and office may be shown."""
    found: defaultdict[str, list[Summary]] = defaultdict(list)
    if office is None:
        return {}
    for pair in (one.finding for one in findings_at(space.whole) if one.finding.other):
        for own, other in ((pair.uid, str(pair.other)), (str(pair.other), pair.uid)):
            if own in office.reads.projects and other not in office.reads.projects:
                found[own].append(space.whole.of_projects(summary_of)[other])
    return dict(found)
