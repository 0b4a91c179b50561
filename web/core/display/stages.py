"""Labels the stages of a process diagram in the reader's language.

A stage is a group of steps that pages show as one phase, such as "Write the draft".
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Element, Process
from saanphaen.web.core.text.escalation import lane_display_name, role_display_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.organization.assignees import candidate_groups_of
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.processes.stages import DiagramStage, divide_into_stages
from saanphaen.workflows.processes.stages.division import alongside_stages
from saanphaen.workflows.processes.whole_process.roles import role_codes_of

STAGE_LABELS: Final[Mapping[str, LazyString]] = {
    "work_plan": _l("Prepare"),
    "data_returns": _l("Collect data"),
    "cluster_inputs": _l("Input for the cluster"),
    "other_inputs": _l("Late and paper input"),
    "consolidate": _l("Consolidate projects"),
    "draft": _l("Write the draft"),
    "consultation": _l("Consult"),
    "committee": _l("Committee decides"),
    "submission": _l("Sign and submit"),
    "review": _l("National review"),
    "announcement": _l("Announce"),
    "proposals": _l("Collect proposals"),
    "ranking": _l("Rank projects"),
    "invitation": _l("Send invitations"),
    "hearing": _l("Hear opinions"),
    "answers": _l("Answer opinions"),
    "report": _l("Publish answers"),
    "screening": _l("Screen plans"),
    "batch": _l("Form a batch"),
    "regional_review": _l("Regional sub-committee"),
    "policy_committee": _l("National committee"),
    "cabinet": _l("Cabinet"),
    "criteria": _l("Set criteria"),
    "circular": _l("Issue the circular"),
    "planning": _l("Plans and their review"),
    "bill": _l("Budget bill"),
    "act": _l("Budget act"),
    "allotment": _l("Allotment"),
    "reports": _l("Progress reports"),
    "settlement": _l("Year-end settlement"),
    "expiry": _l("Carry-over expires"),
    "closing": _l("Close the year"),
    "evaluation": _l("Evaluation"),
}
_COMPUTED_ROLES: Final[Mapping[str, LazyString]] = {
    "agency.role": _l("Each agency"),
    "participant.role": _l("Each invited office"),
    "secretariat": _l("Strategy group"),
    "convener": _l("Governor or cluster head"),
    "organisers": _l("Committee"),
    "requester": _l("The requester"),
    "signer": _l("Governor or cluster head"),
    "committee_position": _l("Committee"),
    "committee_secretary": _l("Committee"),
    "regional_position": _l("Regional sub-committee"),
    "national_position": _l("National committee"),
}
"""Labels for the variables with which the shipped diagrams assign tasks."""
_SHORT_ROLES: Final[Mapping[str, LazyString]] = {
    "province_strategy": _l("Strategy group"),
    "province_committee": _l("Committee"),
    "cluster_committee": _l("Committee"),
    "cluster_office": _l("Cluster office"),
    "policy_committee": _l("National committee"),
    "nesdc": _l("NESDC"),
}


@dataclass(frozen=True, slots=True)
class LabelledStage:
    """A stage with its label and the roles of its tasks."""

    stage: DiagramStage
    label: str
    roles: Mapping[str, str]  # by element ID
    is_alongside: bool  # whether it is on a branch beside the main path

    @property
    def code(self) -> str:
        """Identifies the stage within its diagram."""
        return self.stage.code

    @property
    def viewer_data(self) -> dict[str, object]:
        """The data that the diagram viewer needs to show the stage."""
        return {"elements": self.stage.elements, "roles": self.roles}


def labelled_stages(process: Process) -> list[LabelledStage]:
    """Return the stages of a process, with those of the main path first."""
    stages = divide_into_stages(process)
    alongside = alongside_stages(stages)
    labelled = []
    for stage in stages:
        roles = {key: role for key in stage.elements if (role := role_label(process.elements[key]))}
        labelled.append(LabelledStage(stage, stage_label(stage), roles, is_alongside=stage.code in alongside))
    return sorted(labelled, key=lambda stage: stage.is_alongside)


def stage_label(stage: DiagramStage) -> str:
    """Return the name of a stage."""
    return translated(stage.name) or str(STAGE_LABELS.get(stage.code, stage.code))


def role_label(element: Element) -> str:
    """Return in a few words who does a task, or an empty string for any other element."""
    if element.user_task is None:
        return ""
    expression = candidate_groups_of(element)
    groups = expression.text if expression else ""
    if codes := role_codes_of(element):
        return " / ".join(map(_short_role_name, codes))
    return str(_COMPUTED_ROLES.get(groups.partition(" ")[0]) or lane_display_name(element.lane or ""))


def _short_role_name(code: str) -> str:
    """Return the short name of a role, unless the office has renamed the role."""
    name = role_display_name(code)
    if code in _SHORT_ROLES and name in (ROLES[code].name_th, ROLES[code].name_en):
        return str(_SHORT_ROLES[code])
    return name
