"""The shipped escalation policies and their assignments. Administrators can change both.

Each level notifies the audiences in `tells`, a number of working `days` after the due date (before it if negative).
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.deadlines.due_dates.escalation_policy import ROLE, EscalationLevel, EscalationPolicy
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.assignees import (
    COMMITTEE_MEETING,
    PARTNER_COMMITMENT,
    PARTNERSHIP,
    PROPOSAL_FOLLOW_UP,
    PUBLICATION_CHECK,
    SUPPORT_OFFER,
    SURVEY_SCORES,
)

DEFAULT: Final = "default"
INVITED: Final = "invited"
LOCAL: Final = "local"

_REMINDERS: Final = (
    EscalationLevel(days=-5, tells=(Audience.OWNER,)),
    EscalationLevel(days=-1, tells=(Audience.OWNER, Audience.GROUP)),
    EscalationLevel(days=0, tells=(Audience.OWNER,)),
)
_UP_TO_GOVERNOR: Final = (
    *_REMINDERS,
    EscalationLevel(days=1, tells=(Audience.OWNER, Audience.SUPERIOR)),
    EscalationLevel(days=3, tells=(f"{ROLE}governor",)),
)
SHIPPED_POLICIES: Final[Mapping[str, EscalationPolicy]] = {
    policy.name: policy
    for policy in (
        EscalationPolicy(
            DEFAULT,
            "การแจ้งเตือนมาตรฐาน",
            (*_UP_TO_GOVERNOR, EscalationLevel(days=5, tells=(f"{ROLE}cluster_head", f"{ROLE}nesdc"))),
        ),
        EscalationPolicy(LOCAL, "การแจ้งเตือนภายในจังหวัด", _UP_TO_GOVERNOR),
        # Invited organisations have no superior to escalate to, so a late opinion causes only reminders.
        EscalationPolicy(INVITED, "ผู้ได้รับเชิญให้ความเห็น", (*_REMINDERS, EscalationLevel(days=1, tells=(Audience.OWNER,)))),
    )
}
FOR_ROLES: Final[Mapping[str, str]] = {"civil_society": INVITED, "business": INVITED}
# Keyed by process and step. An empty step means the whole process.
FOR_STEPS: Final[Mapping[tuple[str, str], str]] = {
    **{(process, ""): LOCAL for process in (COMMITTEE_MEETING, PARTNERSHIP, PARTNER_COMMITMENT, SUPPORT_OFFER)},
    (PROPOSAL_FOLLOW_UP, ""): LOCAL,
    (PUBLICATION_CHECK, ""): LOCAL,
    (SURVEY_SCORES, ""): LOCAL,
    (COMMITTEE_MEETING, "sign_minutes"): INVITED,  # the chair's superior is a national office
}
