"""Migrations in words: why a plan cannot go over to another version, and what can become of a time that runs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from engine import Obstacle, ObstacleCode, TimeChoice, TimeMove
from web.processes.text.repairs import time_words

OBSTACLES: Final[Mapping[ObstacleCode, LazyString]] = {
    ObstacleCode.UNKNOWN_ELEMENT: _l("“%(step)s”, or the step that was chosen for it, is not in the diagram."),
    ObstacleCode.KIND_CHANGED: _l("“%(step)s” is a step of another kind in the new version."),
    ObstacleCode.SCOPE_CHANGED: _l("“%(step)s” stands in another part of the process in the new version."),
    ObstacleCode.REPETITION_CHANGED: _l("“%(step)s” is done once in one version, and several times in the other."),
    ObstacleCode.EVENTS_CHANGED: _l("“%(step)s” waits for something else in the new version."),
    ObstacleCode.HOST_CHANGED: _l("“%(step)s” belongs to another step in the new version."),
    ObstacleCode.DOUBLED: _l("“%(step)s” and another step would go to the same place."),
    ObstacleCode.NOT_RUNNING: _l("It has ended."),
    ObstacleCode.OTHER_VERSION: _l("It does not run by this version any more."),
    ObstacleCode.NOT_AT_REST: _l("It is in the middle of a step. Try again in a moment."),
    ObstacleCode.NO_PLACE: _l("It stands at “%(step)s”, and from there no step of the new version is chosen yet."),
    ObstacleCode.NO_SUCH_STATE: _l(
        "No plan of the new version could stand where this one would: a way beside it has never begun, or a step would "
        "be done twice."
    ),
    ObstacleCode.CANNOT_TELL: _l("It could not be found out whether a plan of the new version can stand there."),
    ObstacleCode.JOIN_CHANGED: _l("At “%(step)s” other ways come together than before."),
    ObstacleCode.INPUTS_CHANGED: _l("“%(step)s” has begun with other data than the new version gives it."),
    ObstacleCode.ITEMS_CHANGED: _l("“%(step)s” is done for others in the new version."),
    ObstacleCode.WORK_CHANGED: _l("Another system is working on “%(step)s”, and that work would change."),
    ObstacleCode.DECIDED_THERE: _l("It would be led past “%(step)s”, where others decide."),
    ObstacleCode.AWAITS_WORD: _l(
        "It was decided on by this version, and waits at “%(step)s” to be told. Leave it there: it ends with the "
        "circular."
    ),
    ObstacleCode.CALL_CHANGED: _l("Below “%(step)s” another process, or another version of it, would run."),
    ObstacleCode.CHOICES_CHANGED: _l("What may be chosen in “%(step)s” is not the same."),
    ObstacleCode.COMPLEX_GATEWAY: _l("It waits at “%(step)s” for several ways."),
    ObstacleCode.UNDOING: _l("At “%(step)s” something is being undone."),
    ObstacleCode.UNDO_CHANGED: _l("“%(step)s” is done, and would be undone otherwise than before."),
    ObstacleCode.EXPRESSION_FAILED: _l("For “%(step)s” the new version needs data that this plan does not have."),
    ObstacleCode.TIME_UNDECIDED: _l("It has to be chosen what becomes of the time of “%(step)s”."),
    ObstacleCode.NOTHING_TO_KEEP: _l("The time of “%(step)s” is new or of another sort: it cannot be kept."),
    ObstacleCode.HAS_FIRED: _l("The reminder “%(step)s” has come before: it can be kept or begin anew."),
    ObstacleCode.BEGINNING_UNKNOWN: _l("It is not known when “%(step)s” began: its time can only begin anew."),
    ObstacleCode.DATE_WAS_SET: _l("The due date of “%(step)s” was set by an order or a person: it can only be kept."),
}
_OF_TIMES: Final = frozenset(
    {
        ObstacleCode.TIME_UNDECIDED,
        ObstacleCode.NOTHING_TO_KEEP,
        ObstacleCode.HAS_FIRED,
        ObstacleCode.BEGINNING_UNKNOWN,
        ObstacleCode.DATE_WAS_SET,
    }
)
_AT_ONCE: Final = _l("%(time)s. That is over: what follows when the time is up happens at once.")
CHOICES: Final[Mapping[TimeChoice, LazyString]] = {
    TimeChoice.KEEP: _l("Keep the date"),
    TimeChoice.REBASE: _l("New term, counted from when it began"),
    TimeChoice.RESTART: _l("New term, counted from today"),
}


def reason(obstacle: Obstacle, old: Mapping[str, str], new: Mapping[str, str]) -> str:
    """Return an obstacle in words; `old` and `new` are the names of the steps of both versions.

    A step is called as where the plan stands now, a time as where it is chosen what becomes of it: in the new version.
    """
    standing, going = old.get(obstacle.element_id), new.get(obstacle.to)
    step = going or standing if obstacle.code in _OF_TIMES else standing or going
    return str(OBSTACLES[obstacle.code]) % {"step": step or obstacle.element_id}


def told_times(times: Iterable[TimeMove], new: Mapping[str, str]) -> list[str]:
    """Return what becomes of each time, one sentence each."""
    told = []
    for time in times:
        words = time_words(new.get(time.element_id, time.element_id), time.before, time.after)
        told.append(str(_AT_ONCE) % {"time": words} if time.at_once and time.after != time.before else words)
    return told
