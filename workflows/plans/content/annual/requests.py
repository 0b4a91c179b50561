"""Reads an annual action plan: its basis (the plan-level fields), and what each project requests.

Amounts are in satang (1/100 baht). Writers type each amount's budget source as free text, so patterns decide whether it
is requested from the budget of the province or cluster itself.
"""

from __future__ import annotations

import re
from enum import StrEnum
from functools import lru_cache
from typing import Final

from workflows.plans.content.objects.annual_values import BASIS_UID, Evidence, Request
from workflows.plans.content.objects.kinds import Activity, AnnualBasis, Project
from workflows.plans.content.objects.tree import Content, Item, PlanFrame
from workflows.plans.content.objects.values import Money, Stage

ASKED_OF: Final = "ขอประสาน"
"""Begins a source that names the body which a local government asks to pay."""
_DEFAULT_REQUEST: Final = Request()
# Local governments, businesses, communities, state enterprises, funds and loans.
_OUTSIDE_FUNDER: Final = re.compile(
    r"อปท|อบจ|อบต|เทศบาล|องค์การบริหารส่วน|ท้องถิ่น|เอกชน|ชุมชน|รัฐวิสาหกิจ|กองทุน|เงินกู้|อื่น|local|private"
)
_MINISTRY: Final = re.compile("กระทรวง|กรม|ส่วนราชการ|งบปกติ|ฟังก์ชั|function|ministry")
_CLUSTER: Final = re.compile("กลุ่มจังหวัด|กลุ่มจว|cluster")
_PROVINCE: Final = re.compile("(?<!กลุ่ม)(?<!ส่วน)(?:จังหวัด|จว)|provinc")


class Funder(StrEnum):
    """Whose budget an amount is to come from."""

    OWN = "own"
    MINISTRY = "ministry"
    OTHER = "other"


@lru_cache(maxsize=1024)
def funder_of(source: str, level: str) -> Funder:
    """Classify a typed budget source. It is the unit's own budget unless it names only other funders."""
    text = re.sub(r"[\s.\u200b]", "", source).lower()
    own_level, other_level = (_CLUSTER, _PROVINCE) if level == "cluster" else (_PROVINCE, _CLUSTER)
    if text.startswith(ASKED_OF):  # Many offices have their province in their name.
        body = text.removeprefix(ASKED_OF).removeprefix("สำนักงาน")
        if _OUTSIDE_FUNDER.search(body) and not _MINISTRY.match(body):
            return Funder.OTHER
        if not (own_level.match(body) or other_level.match(body)):
            return Funder.MINISTRY
    if own_level.search(text):
        return Funder.OWN
    if _MINISTRY.search(text):
        return Funder.MINISTRY
    return Funder.OTHER if other_level.search(text) or _OUTSIDE_FUNDER.search(text) else Funder.OWN


def basis_of(content: Content) -> AnnualBasis | None:
    """Return an action plan's basis, or None for a development plan."""
    item = content.items.get(BASIS_UID)
    return item.body if item and isinstance(item.body, AnnualBasis) else None


def request_of(project: Project) -> Request:
    """Return a project's request, with defaults if nobody has filled it in."""
    return project.request or _DEFAULT_REQUEST


def is_requested(frame: PlanFrame, project: Project, amount: Money) -> bool:
    """Return whether an amount is requested for the plan's fiscal year from the unit's own budget.

    A request to a ministry also counts the amounts whose source is a ministry.
    """
    funders = (Funder.OWN, Funder.MINISTRY) if request_of(project).ministry else (Funder.OWN,)
    is_asked = amount.stage is Stage.ASKED and amount.year == frame.fiscal_year
    return is_asked and funder_of(amount.source, frame.level) in funders


def requested_by_activity(content: Content, project: Item[Project]) -> dict[str, int]:
    """Return the satang that each activity of a project requests."""
    return {
        activity.uid: sum(
            amount.satang for amount in activity.body.money if is_requested(content.frame, project.body, amount)
        )
        for activity in content.parts(project.uid, Activity)
    }


def requested_amount(content: Content, project: Item[Project]) -> int:
    """Return the satang that a project requests. `content.map_projects(requested_amount)` caches it for all."""
    return sum(requested_by_activity(content, project).values())


def evidence_files(content: Content) -> dict[str, Evidence]:
    """Return the evidence that has a file, by the file's hash."""
    requests = (request_of(project.body) for project in content.every(Project))
    return {evidence.sha256: evidence for request in requests for evidence in request.evidence if evidence.sha256}
