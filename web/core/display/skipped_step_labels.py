"""What lists say beside a plan that has gone on without a step, in the same few questions however long they are."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _

from web.core.composition import Reading, directory
from web.core.text.translated_names import translated
from workflows.plans.queries.omissions import standing_skips


def skip_marks(read: Reading, plan_keys: Collection[str]) -> dict[str, str]:
    """Return which steps of these plans were skipped and by whom, in their names of then, by the plan's key."""
    skips = standing_skips(read.session, plan_keys)
    if not skips:
        return {}
    names = directory().names_then(read.session, {who for own in skips.values() for one in own for who in one.people})
    marks = {}
    for key, own in skips.items():
        called = {who: names.at(who, one.at) or who for one in own for who in one.people}
        steps = ", ".join(dict.fromkeys(translated(one.name) for one in own))
        marks[key] = f"{steps}: {_('Skipped by %(names)s', names=', '.join(called.values()))}"
    return marks
