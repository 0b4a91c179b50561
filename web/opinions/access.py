"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    AUDITORS,
    CLUSTER,
    CLUSTER_PLANNERS,
    NATION,
    NOBODY,
    PLANNERS,
    PLANS,
    PROVINCE,
    REGION,
    SEES,
    Answer,
    Line,
    Route,
    Thing,
    line,
    under,
    written_lines,
)

_UNIT: Final = {Thing.OWN_PLAN: PROVINCE, Thing.FINISHED_PLAN: PROVINCE, Thing.CLUSTERS_PLAN: CLUSTER}
_DRAFTERS: Final = {Thing.OWN_PLAN: PLANNERS, Thing.FINISHED_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS}


def _lines(
    who: Mapping[Thing, frozenset[str]], answer: Answer = Answer.YES, *, ends: Answer = Answer.YES
) -> tuple[Line, ...]:
    """Return lines in which those who are let in get `answer`, and `ends` where the round has ended."""
    said = (
        replace(one, answers={answer if was is Answer.YES else was: named for was, named in one.answers.items()})
        for one in written_lines(who, *PLANS, ends=ends)
    )
    return (*said, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


_READ: Final = _lines({plan: _UNIT.get(plan, NOBODY) | (SEES[plan] & (NATION | REGION)) for plan in PLANS})
_READ_HELD: Final = _lines({plan: _UNIT.get(plan, NOBODY) | AUDITORS for plan in PLANS})
_WORK: Final = _lines(_DRAFTERS, ends=Answer.CONFLICT)
_WORK_CHECKED: Final = _lines(_DRAFTERS, Answer.CHECKED, ends=Answer.CONFLICT)
_WORK_EVER: Final = _lines(_DRAFTERS)

ROUTES: Final = under(
    "plans",
    Route("GET", "opinions.announce", _l("Tell the public"), _READ),
    Route("POST", "opinions.save_forum", _l("Notes on a forum for the public"), _WORK),
    Route("GET", "opinions.desk", _l("What is left to do with the opinions of a round"), _READ),
)  # fmt: skip
