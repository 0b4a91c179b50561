"""Facts about the statutory process that the schedule calculation needs and its diagrams do not state."""

from __future__ import annotations

from typing import Final

from saanphaen.engine import Element

PROVINCE: Final = "provincial-plan"
CLUSTER: Final = "cluster-plan"
NATIONAL: Final = "national-review"
CYCLE: Final = "planning-cycle"

CLUSTER_INPUT: Final = "cluster-input"
EXCEPTIONAL_MESSAGES: Final = frozenset({"cluster-addendum", "review-intake"})
"""Messages about late arrivals. The expected path does not wait for them."""

# The types of two service tasks.
SENDS_INVITATION: Final = "consultation.invite"
READS_CUT_OFF: Final = "cluster.read_cut_off"
AWAITS_RESULT: Final = ("external-review", "record_letter")
"""The task that stands for the whole national review in the installation of one province or cluster."""

_MILESTONE_BY_TASK_TYPE: Final = {
    "cluster.submit_input": "cluster_inputs",
    "consultation.keep_minutes": "consultation",
    "plan.submit": "submission",
    "plan.keep_unchanged": "submission",
    "review.record_screening": "central_screening",
    "plan.announce": "announcement",
}
_MILESTONE_BY_DECIDING_BODY: Final = {
    "province_committee": "committee",
    "cluster_committee": "committee",
    "regional_subcommittee": "regional_review",
    "policy_committee": "policy_committee",
    "cabinet": "cabinet",
}
_MILESTONE_BY_ELEMENT: Final = {
    (PROVINCE, "record_cluster_letter"): "cluster_inputs",
    (NATIONAL, "tell_cabinet"): "notification",
}


def service_task_type(element: Element) -> str:
    """Return the type of a service task, or an empty string."""
    return element.work.type.text if element.work else ""


def milestone_of(process_id: str, element: Element) -> str:
    """Return the calendar step that an element fulfils, or an empty string.

    The service task that records the action counts, so a draft cannot hide a delay by changing a task's name or due
    date.
    """
    if element.work and service_task_type(element) in {"plan.record_decision", "review.record"}:
        headers = element.work.headers
        return (
            "" if headers.get("subject") == "review" else _MILESTONE_BY_DECIDING_BODY.get(headers.get("body", ""), "")
        )
    return _MILESTONE_BY_TASK_TYPE.get(service_task_type(element)) or _MILESTONE_BY_ELEMENT.get(
        (process_id, element.id), ""
    )


def is_meeting(element: Element) -> bool:
    """Return whether a task is the consultative meeting, which must wait for the notice period."""
    return element.user_task is not None and any(output.target == "minutes" for output in element.outputs)


def expected_results(*, by_letter: bool) -> dict[str, object]:
    """Return the service task results that keep a built-in process on its usual path.

    They are needed where a gateway's default flow leaves that path. `by_letter` means that the national review takes
    place outside this installation, by official letter.
    """
    return {
        "by_letter": by_letter,
        "arrival": {"recorders": "office" if by_letter else None, "settled": False, "objection": False},
        "place": {"formed": True},  # the national meetings cannot take up a plan before it is screened
        "cut_off": {"passed": True},  # the step that reads the cut-off stands for the wait
        "external_members": [],
    }
