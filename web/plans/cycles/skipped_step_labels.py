"""Labels the plans in a list that have skipped steps. The number of queries does not grow with the list."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.plans.queries.omissions import outstanding_skips


def skipped_step_labels_by_plan(read: Reading, plan_keys: Collection[str]) -> dict[str, str]:
    """Return a label by plan key that lists the skipped steps and who skipped them, as named at the time."""
    skips = outstanding_skips(read.session, plan_keys)
    if not skips:
        return {}
    people = {person for plan_skips in skips.values() for skip in plan_skips for person in skip.people}
    names = directory().names_then(read.session, people)
    marks = {}
    for key, plan_skips in skips.items():
        names_by_person = {person: names.at(person, skip.at) or person for skip in plan_skips for person in skip.people}
        steps = ", ".join(dict.fromkeys(translated(skip.name) for skip in plan_skips))
        marks[key] = f"{steps}: {_('Skipped by %(names)s', names=', '.join(names_by_person.values()))}"
    return marks
