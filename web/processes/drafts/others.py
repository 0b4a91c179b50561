"""A new draft beside the others of its process: it gets a name of its own, and who begins it is told of them."""

from __future__ import annotations

from itertools import count
from typing import Final

from flask_babel import gettext as _

from engine import Draft, DraftState, ProcessDefinition
from web.core.composition import Reading, directory
from web.text.names import translated

_OPEN: Final = (DraftState.EDITING, DraftState.PROPOSED, DraftState.APPROVED)
_MOST_TOLD: Final = 3


def own_title(read: Reading, version: ProcessDefinition) -> str:
    """Return a name for a draft of a version that none of the latest drafts of its process has."""
    taken = {draft.title for draft in read.drafts.find(process_id=version.key)}
    said = {"name": (translated(version.name) or version.key)[:150], "number": version.version}
    first = str(_("%(name)s (draft from version %(number)s)", **said))
    further = (str(_("%(name)s (draft from version %(number)s, set %(nth)s)", nth=nth, **said)) for nth in count(2))
    return next(title for title in further if title not in taken) if first in taken else first


def others_open(read: Reading, draft: Draft) -> list[str]:
    """Say which other drafts of the same process are open, and who has begun them; the newest first."""
    found = read.drafts.find(states=_OPEN, process_id=draft.process_id, limit=_MOST_TOLD, after=draft.id)
    others = found if draft.process_id else []
    names = directory().names_of(read.session, {one.created_by for one in others})
    return [
        _(
            "%(name)s has a draft of this process open, too: “%(title)s”. Whichever comes later has to be merged.",
            name=names.get(one.created_by, one.created_by),
            title=one.title,
        )
        for one in others
    ]
