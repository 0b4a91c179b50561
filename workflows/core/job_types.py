"""Separates the job types of Saanphaen's handlers from those that an office may give its own workers.

A job type is the name with which a BPMN service task selects the code that runs it.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.core.process_ids import PLAN_PROCESSES

EXTERNAL_PREFIX: Final = "external."
"""The prefix that an office's job types need in a shipped process."""
RESERVED_PREFIX: Final = "saanphaen."
"""The prefix of every new built-in job type."""
NOTIFY: Final = "saanphaen.notify"
"""Sends the header `text` to the positions in the input `recipients`. It works in every process."""
PLAN_FACTS: Final = "saanphaen.plan_facts"
"""Sets the variable `PLAN_TOTAL` to the baht that the plan requests, or to null. It works in `PLAN_FACTS_PROCESSES`."""
PLAN_TOTAL: Final = "plan_total"
PLAN_FACTS_PROCESSES: Final = PLAN_PROCESSES

# Never extend this list: an office may be using any name that is not in it.
_UNPREFIXED_BUILT_IN_TYPES: Final = frozenset(
    {
        "action.ask_agencies",
        "action.open",
        "cluster.close_inputs",
        "cluster.read_cut_off",
        "cluster.settle_addendum",
        "cluster.submit_input",
        "consultation.close",
        "consultation.close_answers",
        "consultation.count_opinions",
        "consultation.invite",
        "consultation.keep_answers",
        "consultation.keep_minutes",
        "consultation.keep_opinions",
        "consultation.open",
        "consultation.publish",
        "cycle.apply_reissue",
        "cycle.close",
        "cycle.issue",
        "cycle.record_decision",
        "cycle.set_calendar",
        "plan.announce",
        "plan.ask_agencies",
        "plan.end",
        "plan.keep_return",
        "plan.keep_unchanged",
        "plan.note_outcome",
        "plan.open",
        "plan.record_decision",
        "plan.submit",
        "progress.request",
        "review.agenda",
        "review.count_rest",
        "review.form_bundle",
        "review.log_arrival",
        "review.make_bundle",
        "review.national_item",
        "review.open_bundle",
        "review.place",
        "review.record",
        "review.record_letter",
        "review.record_screening",
    }
)


def is_built_in(job_type: str) -> bool:
    """Return whether a job type belongs to a handler of this release, or is reserved for a later one."""
    return job_type in _UNPREFIXED_BUILT_IN_TYPES or job_type.startswith(RESERVED_PREFIX)


def may_become_built_in(start: str) -> bool:
    """Return whether a computed job type that begins with this text can be a built-in one."""
    return is_built_in(start) or any(name.startswith(start) for name in (*_UNPREFIXED_BUILT_IN_TYPES, RESERVED_PREFIX))
