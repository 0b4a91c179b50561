"""Texts for migrations: why a plan cannot be migrated, and what happens to its steps and deadlines.

A migration moves a running instance (a plan or case) to another version of its process. A step's outlook says whether
the instance will still do that step afterwards.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final, NamedTuple

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import MigrationVerdict, Obstacle, ObstacleCode, StateConflict, StepOutlook, TimeChoice, TimeMove
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.repairs import describe_deadline_change

OBSTACLES: Final[Mapping[ObstacleCode, LazyString]] = {
    ObstacleCode.UNKNOWN_ELEMENT: _l("“%(step)s”, or the step that was chosen for it, is not in the diagram."),
    ObstacleCode.KIND_CHANGED: _l("“%(step)s” is a step of another kind in the new version."),
    ObstacleCode.SCOPE_CHANGED: _l("“%(step)s” appears in another part of the process in the new version."),
    ObstacleCode.REPETITION_CHANGED: _l("“%(step)s” is done once in one version, and several times in the other."),
    ObstacleCode.EVENTS_CHANGED: _l("“%(step)s” waits for something else in the new version."),
    ObstacleCode.HOST_CHANGED: _l("“%(step)s” belongs to another step in the new version."),
    ObstacleCode.DOUBLED: _l("“%(step)s” and another step would go to the same place."),
    ObstacleCode.NOT_RUNNING: _l("It has ended."),
    ObstacleCode.OTHER_VERSION: _l("It does not run on this version any more."),
    ObstacleCode.NOT_AT_REST: _l("It is in the middle of a step. Try again in a moment."),
    ObstacleCode.NO_PLACE: _l("It is at “%(step)s”, which is not mapped to a step in the new version yet."),
    ObstacleCode.NO_SUCH_STATE: _l(
        "The case's state would be invalid in the new version: a parallel path never started, or a step would run "
        "twice. Migrate it later. If it is stuck, first use “Repair the case” on its page to move it back to a step "
        "before the paths split."
    ),
    ObstacleCode.CANNOT_TELL: _l("The system could not determine whether this state is valid in the new version."),
    ObstacleCode.TARGET_GETS_STUCK: _l(
        "Cases get stuck at “%(step)s” in that version. "
        "Correct it in a new draft, and migrate to the corrected version."
    ),
    ObstacleCode.JOIN_CHANGED: _l("Different paths now join at “%(step)s”."),
    ObstacleCode.INPUTS_CHANGED: _l("“%(step)s” has started with other data than the new version gives it."),
    ObstacleCode.ITEMS_CHANGED: _l("“%(step)s” repeats over different items in the new version."),
    ObstacleCode.WORK_CHANGED: _l("Another system is working on “%(step)s”, and that work would change."),
    ObstacleCode.DECIDED_THERE: _l("It would bypass “%(step)s”, where others decide."),
    ObstacleCode.AWAITS_WORD: _l(
        "It was decided under this version and is waiting at “%(step)s” for the result. Leave it there: it ends with "
        "the circular."
    ),
    ObstacleCode.CALL_CHANGED: _l("Below “%(step)s” another process, or another version of it, would run."),
    ObstacleCode.CHOICES_CHANGED: _l("What may be chosen in “%(step)s” is not the same."),
    ObstacleCode.COMPLEX_GATEWAY: _l("It is waiting at “%(step)s” for several paths to join."),
    ObstacleCode.UNDOING: _l("At “%(step)s” something is being undone."),
    ObstacleCode.UNDO_CHANGED: _l("“%(step)s” is done, and the new version changes the step that reverses it."),
    ObstacleCode.EXPRESSION_FAILED: _l("For “%(step)s” the new version needs data that this case does not have."),
    ObstacleCode.APPROVAL_UNDECIDED: _l("It would pass “%(step)s” without doing it. Choose to go back or to skip it."),
    ObstacleCode.WOULD_END: _l(
        "Without “%(step)s” the case may end at once. Choose to skip it, or choose another step."
    ),
    ObstacleCode.NO_BASIS: _l("Write the law or rule by which the case continues without “%(step)s”."),
    ObstacleCode.MUST_DECIDE: _l(
        "This case still needs the decision at “%(step)s”. Go back to it, or leave the case on its version."
    ),
    ObstacleCode.CANNOT_GO_BACK: _l(
        "It cannot go back to “%(step)s” now, for example because it waits for another process or is stuck. "
        "Migrate it after it has moved on, or skip that step."
    ),
    ObstacleCode.TIME_UNDECIDED: _l("Choose how to handle the deadline of “%(step)s”."),
    ObstacleCode.NOTHING_TO_KEEP: _l("The deadline of “%(step)s” is new or of a different type, so it cannot be kept."),
    ObstacleCode.HAS_FIRED: _l("The reminder “%(step)s” has already been triggered. It can be kept or restarted."),
    ObstacleCode.BEGINNING_UNKNOWN: _l("The start of “%(step)s” is unknown, so its deadline can only be restarted."),
    ObstacleCode.DATE_WAS_SET: _l("The due date of “%(step)s” was set by an order or a person: it can only be kept."),
    ObstacleCode.OTHER_PLAN: _l("The preview showed a different migration from the one that was confirmed."),
    ObstacleCode.MISSES_STEP: _l("The case has moved on since the preview and could now miss “%(step)s”."),
    ObstacleCode.MISSES_VARIABLE: _l(
        "The case has moved past “%(step)s” since the preview, without a value that the new version needs from it."
    ),
    ObstacleCode.GAINS_STEP: _l("The case has moved since the preview and could now do or repeat “%(step)s”."),
    ObstacleCode.CANCELS_STEP: _l("The case has reached “%(step)s” since the preview. Migrating would cancel it."),
    ObstacleCode.NOT_PREVIEWED: _l("This case was not previewed, and its result differs from those that were."),
    ObstacleCode.BECOMES_OVERDUE: _l("The new deadline of “%(step)s” has passed, which the preview did not show."),
}
_DEADLINE_OBSTACLES: Final = frozenset(
    {
        ObstacleCode.TIME_UNDECIDED,
        ObstacleCode.NOTHING_TO_KEEP,
        ObstacleCode.HAS_FIRED,
        ObstacleCode.BEGINNING_UNKNOWN,
        ObstacleCode.DATE_WAS_SET,
    }
)
_ALREADY_DUE: Final = _l("%(time)s. This has passed, so the timeout takes effect immediately.")
DEADLINE_CHOICE_LABELS: Final[Mapping[TimeChoice, LazyString]] = {
    TimeChoice.KEEP: _l("Keep the date"),
    TimeChoice.REBASE: _l("New period, from the original start"),
    TimeChoice.RESTART: _l("New period, from today"),
}
_OUTLOOKS: Final[Mapping[StepOutlook, LazyString]] = {
    StepOutlook.WILL: _l("will do"),
    StepOutlook.MAY: _l("may do, depending on the path"),
    StepOutlook.IF_RETURNED: _l("already past, unless returned"),
    StepOutlook.PASSED: _l("already past, will not do"),
    StepOutlook.OFF_ROUTE: _l("not on its path"),
    StepOutlook.LOST: _l("will no longer do"),
}
_PAST_OUTLOOKS: Final = frozenset({StepOutlook.IF_RETURNED, StepOutlook.PASSED})
_NEW: Final = _l("“%(step)s” (new)")
_AGAIN: Final = _l("“%(step)s” (again)")
_CANCELLED: Final = _l("leaves unfinished")
_STARTS: Final = _l("continues at")
_SKIPS: Final = _l("skips, on record")
_RESUMES: Final = _l("is stuck, and will try again at")
_ENDS: Final = _l("may end at once and permanently, without")
_UNDO_REFUSALS: Final[Mapping[object, LazyString]] = {
    "ended": _l("The migration cannot be withdrawn, because the case has ended."),
    "never_migrated": _l("The case has no migration to withdraw."),
    "undone": _l("This migration is withdrawn already. Nothing was changed."),
    "other_migration": _l("This is not the case's last migration. Withdraw any later one first."),
    "moved_on": _l("The migration cannot be withdrawn, because the case has continued or its data has changed."),
}


class StepOutlookGroup(NamedTuple):
    """The steps that have the same outlook for one plan."""

    code: str
    label: str
    steps: list[str]


def group_steps_by_outlook(
    verdict: MigrationVerdict, old: Mapping[str, str], new: Mapping[str, str]
) -> list[StepOutlookGroup]:
    """Group the steps that a migration changes by outlook; `old` and `new` are the step names of both versions."""
    lines = {outlook: StepOutlookGroup(outlook, str(label), []) for outlook, label in _OUTLOOKS.items()}
    # These steps have a line of their own, which says that the plan skips them or continues at them.
    decided = {*verdict.skipped, *(target_id for _step_id, target_id in verdict.redirected)}
    for change in verdict.changes:
        if change.element_id.startswith("plan_facts"):  # Reading the total belongs to another step's condition.
            continue
        if change.outlook in _PAST_OUTLOOKS and change.element_id in decided and not change.calls:
            continue
        # The step is inside a called process, so the name of the calling step comes first.
        if change.calls:
            name = f"{new[change.calls[0]]}: {translated(change.name)}"
        else:
            name = (old if change.outlook is StepOutlook.LOST else new)[change.element_id]
        template: LazyString | str
        if change.is_new:
            template = _NEW
        elif change.again:
            template = _AGAIN
        else:
            template = "“%(step)s”"
        lines[change.outlook].steps.append(str(template) % {"step": name})
    resumes = StepOutlookGroup("resumes", str(_RESUMES), [f"“{new[step_id]}”" for step_id in verdict.resumes_at])
    cancelled = StepOutlookGroup(
        "cancelled", str(_CANCELLED), [f"“{old[step_id]}”" for step_id, _target_id in verdict.redirected]
    )
    starts = StepOutlookGroup(
        "starts", str(_STARTS), [f"“{new[target_id]}”" for _step_id, target_id in verdict.redirected]
    )
    skipped_names = [*(new[step] for step in verdict.skipped), *(old[step] for step in verdict.final_steps)]
    ends = StepOutlookGroup("ends", str(_ENDS), [f"“{old[step]}”" for step in verdict.final_steps])
    skipped = StepOutlookGroup("skipped", str(_SKIPS), [f"“{name}”" for name in skipped_names])
    return [line for line in (cancelled, starts, skipped, ends, resumes, *lines.values()) if line.steps]


def describe_obstacle(obstacle: Obstacle, old: Mapping[str, str], new: Mapping[str, str]) -> str:
    """Describe an obstacle. `old` and `new` are the step names of the two versions.

    A step has its name from the plan's current version. A deadline has its name from the new version, as in the field
    where the user chooses how to handle it.
    """
    old_name = old.get(obstacle.element_id)
    new_name = new.get(obstacle.to)
    step = (new_name or old_name) if obstacle.code in _DEADLINE_OBSTACLES else (old_name or new_name)
    return str(OBSTACLES[obstacle.code]) % {"step": step or obstacle.element_id}


def describe_deadline_changes(times: Iterable[TimeMove], new: Mapping[str, str]) -> list[str]:
    """Describe what happens to each deadline, in one sentence each."""
    sentences = []
    for time in times:
        sentence = describe_deadline_change(new.get(time.element_id, time.element_id), time.before, time.after)
        sentences.append(
            str(_ALREADY_DUE) % {"time": sentence} if time.at_once and time.after != time.before else sentence
        )
    return sentences


def describe_undo_refusal(refusal: StateConflict) -> str:
    """Say why a migration cannot be withdrawn."""
    return str(_UNDO_REFUSALS.get(refusal.facts.get("reason")) or user_message(refusal))
