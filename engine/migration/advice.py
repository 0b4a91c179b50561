"""Messages that explain each migration or repair obstacle to a programmer, and how to resolve it.

A migration moves running instances to another process version, and a repair changes one instance by hand. In the
messages, a "run" is a process instance, a "plan" is the migration or repair plan, "undoing" is BPMN compensation, and a
"promise" is what the preview predicted.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

_PICK_ANOTHER_ELEMENT: Final = "pick another place with `plan.edited(elements=…)`."
_MIGRATE_LATER: Final = "migrate when the run has left this step."
_PREVIEW_AGAIN: Final = "preview the migration again."

ADVICE: Final[Mapping[str, str]] = {
    "unknown_element": f"The plan names an element that its version does not have; {_PICK_ANOTHER_ELEMENT}",
    "kind_changed": f"The two elements are of different kinds; {_PICK_ANOTHER_ELEMENT}",
    "scope_changed": f"The two elements lie in different sub-processes; {_PICK_ANOTHER_ELEMENT}",
    "repetition_changed": f"The two elements repeat differently; {_PICK_ANOTHER_ELEMENT}",
    "events_changed": f"The two elements wait for different kinds of events; {_PICK_ANOTHER_ELEMENT}",
    "host_changed": f"The two boundary events belong to different steps; {_PICK_ANOTHER_ELEMENT}",
    "doubled": f"Two elements would go to one; {_PICK_ANOTHER_ELEMENT}",
    "not_running": "The run has ended; leave it out.",
    "other_version": "The run is not on the version that the plan leaves; make a plan from its own.",
    "not_at_rest": "The run is in the middle of a step; call `run_due`, mend its incidents, and try again.",
    "no_place": "The plan has no place for this step; pick one with `plan.edited(elements=…)`.",
    "no_such_state": f"No run of the diagram can stand so; pick other places, or {_MIGRATE_LATER}",
    "cannot_tell": "Whether the run can stand there was not found out; try again when it has moved on.",
    "join_changed": f"Tokens wait at a join on ways that the new version does not have; {_MIGRATE_LATER}",
    "inputs_changed": f"The step has begun with other inputs; {_MIGRATE_LATER}",
    "items_changed": f"The step would repeat over other items; {_MIGRATE_LATER}",
    "work_changed": f"The work that is offered to workers would be other work; {_MIGRATE_LATER}",
    "call_changed": f"Another process or version would be called; migrate the called run first, or {_MIGRATE_LATER}",
    "choices_changed": f"Other things can be chosen in the ad-hoc sub-process; {_MIGRATE_LATER}",
    "complex_gateway": "Tokens wait at a complex gateway; try again when they have left it.",
    "undoing": "Something is being undone; try again when that is over.",
    "undo_changed": "What is done would be undone otherwise; keep its undoing in the new version.",
    "decided_there": "Only those who decide at this step lead past it or write its result; let them decide.",
    "target_gets_stuck": "Instances can get stuck here in the target version; migrate to a corrected version.",
    "awaits_word": "The run is still to be told what was decided by the rules of its version; leave it there.",
    "decided_on": "This variable says what others decide on; send the run back to the step that writes it.",
    "records_decision": "A decision would be kept that nobody has taken; move the run to the step that decides.",
    "expression_failed": "The diagram needs other data than the run has; give it with `set_variables`.",
    "approval_undecided": "The run would pass this step undone; choose `go_back` or `skip` in the plan's `approvals`.",
    "would_end": "Without this step the run may end; choose `skip` for it in the plan's `approvals`, or "
    + _PICK_ANOTHER_ELEMENT,
    "must_decide": "The run still needs this protected decision; choose `go_back`, or leave it on its version.",
    "cannot_go_back": "A called process, a job, an incident or the diagram is in the way of going back here; "
    f"choose `skip`, or {_MIGRATE_LATER}",
    "time_undecided": "Choose `keep`, `restart` or `rebase` for this time in the plan's `times`.",
    "nothing_to_keep": "This time is new, or of another sort; choose `restart` or `rebase`.",
    "has_fired": "This timer has fired before; choose `restart`, or in a migration `keep`.",
    "beginning_unknown": "When this time began is not known; choose `restart`.",
    "date_was_set": "Somebody has set or paused this due date; choose `keep`.",
    "other_plan": f"The promise comes from the preview of another plan; {_PREVIEW_AGAIN}",
    "misses_step": f"The instance has advanced since the preview and could miss this step; {_PREVIEW_AGAIN}",
    "misses_variable": (
        f"The instance has left this step without a variable that the new version needs; {_PREVIEW_AGAIN}"
    ),
    "gains_step": f"The instance would do or repeat this step, which the preview did not say; {_PREVIEW_AGAIN}",
    "cancels_step": f"The instance has reached this removed step, which would be cancelled; {_PREVIEW_AGAIN}",
    "becomes_overdue": f"The new due time has passed, which the preview did not say; {_PREVIEW_AGAIN}",
    "not_previewed": f"The run had no preview, and its result differs from those that had one; {_PREVIEW_AGAIN}",
    "moved_on": "The run is not where it was seen; read its tokens anew.",
    "suspended": "The run is suspended; `resume` it first.",
    "not_a_place": "No token can be set there; pick a step.",
    "never_there": "The run has never been there; move to it instead of repeating it.",
    "other_scope": "The place lies in another sub-process; move the sub-process as a whole.",
    "in_a_body": "This is one of several runs of a step; move the step as a whole.",
    "in_a_race": "This is one of several events of which the first counts; move their gateway.",
    "transaction": "What the transaction has done would not be undone; let it end, or be cancelled, first.",
    "event_handler": "An event sub-process begins by its event only; send that.",
    "last_one": "Nothing would be left of the run; skip the step, or cancel the run.",
    "dead_join": "A join would wait for ever; move its other tokens in the same plan.",
    "cannot_skip": "Nothing here can be counted as done; move the token instead.",
    "no_scope": "There are no variables of their own; set those of the process.",
    "nothing_to_retry": "Nothing can be tried again; resolve the incident instead.",
    "not_alone": "Ending a run goes with no other step; make it a plan of its own.",
    "skip_inside": "Another run waits for the result of the called process; skip the open task in that process.",
    "no_basis": "A decision is left out only by a law or rule; name it as `basis`, or in a plan's `legal_bases`.",
    "is_called": "Another run has called this one; end that.",
}
"""The advice for each `ObstacleCode`."""
