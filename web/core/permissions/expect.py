"""Names the expectations that views pass to `@describe_route`.

The role groups here repeat those of the permission checks on purpose. If both used one constant, a wrong change to it
would pass the tests.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.permissions.access_lines import (
    Expectation,
    among_viewers,
    hidden,
    managed_record,
    only,
    page,
    published,
    record,
    shown_to,
    task,
)
from saanphaen.web.core.permissions.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    BUDGET_BUREAU,
    CLUSTER,
    CLUSTER_PLANNERS,
    CYCLE_DESK,
    DEADLINE_MANAGERS,
    ELSEWHERE,
    EVERYBODY,
    GUESTS,
    IN_OFFICE,
    NATION,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    PROVINCE,
    REGION,
    SIGNED_IN,
    VISIBLE_TO,
    AccessTarget,
    ExpectedResponse,
)

_STAFF: Final = PROVINCE | CLUSTER | REGION | NATION
_HEADS: Final = frozenset({"governor", "province_office_head"})
_PUBLIC_OFFICES: Final = frozenset({"agency", "district_office", "local_government"})
_PLANNING_OFFICES: Final = PLANNERS | CLUSTER_PLANNERS
_DATA_READERS: Final = PROVINCE | _PUBLIC_OFFICES | OVERSEERS
_UNKNOWN: Final = hidden(AccessTarget.UNKNOWN)

# Routes that are not about a specific object.
ANYONE: Final = page(EVERYBODY)
ANY_USER: Final = page(SIGNED_IN)
ADMINS: Final = page(ADMINISTRATORS)
ADMINS_AND_AUDITORS: Final = page(OVERSEERS)
AUDITORS_ONLY: Final = page(AUDITORS)
CYCLE_OPENERS: Final = page(DEADLINE_MANAGERS)
STAFF: Final = page(_STAFF)
STAFF_AND_PROJECT_OWNERS: Final = page(_STAFF | _PUBLIC_OFFICES)
PLANNING_OFFICES: Final = page(_PLANNING_OFFICES)
PLAN_REGISTRARS: Final = page(_PLANNING_OFFICES | ADMINISTRATORS | {"province_office_head"})
SPENDING_RECORDERS: Final = page(_PLANNING_OFFICES | CYCLE_DESK | {"central_team"})
CATALOGUE_READERS: Final = page(_DATA_READERS | CLUSTER)
DATA_IMPORTERS: Final = page(_PLANNING_OFFICES | _PUBLIC_OFFICES)

# Objects that need no sign-in.
PUBLIC_RECORD: Final = published(AccessTarget.KNOWN)
PUBLIC_PLAN: Final = published(AccessTarget.OWN_PLAN)
PUBLIC_ONCE_APPROVED: Final = shown_to(EVERYBODY, AccessTarget.FINISHED_PLAN) + PUBLIC_PLAN.not_found

# Routes for which the sample installation has no object, such as a stored import or an identity provider.
NO_SAMPLE_RECORD: Final = _UNKNOWN
NO_PUBLIC_SAMPLE_RECORD: Final = shown_to(EVERYBODY, AccessTarget.UNKNOWN).not_found

# A user's own records.
NO_FOREIGN_RECORD: Final = hidden(AccessTarget.FOREIGN_RECORD, AccessTarget.UNKNOWN)
RECORD_OWNER: Final = shown_to(SIGNED_IN, AccessTarget.OWN_RECORD) + NO_FOREIGN_RECORD
FOREIGN_RECORD_IGNORED: Final = shown_to(
    SIGNED_IN, AccessTarget.OWN_RECORD, AccessTarget.FOREIGN_RECORD, AccessTarget.UNKNOWN
)
POSITION_HOLDER: Final = only(IN_OFFICE | {ELSEWHERE}, AccessTarget.OWN_RECORD) + only(
    NOBODY, AccessTarget.FOREIGN_RECORD
)

# Records of the administration, such as accounts, offices, holidays and processes.
RECORD_ADMINS: Final = managed_record(ADMINISTRATORS)
RECORD_ADMINS_AND_AUDITORS: Final = managed_record(OVERSEERS)
RECORD_ADMINS_AND_CYCLE_DESK: Final = managed_record(ADMINISTRATORS | CYCLE_DESK)
OFFICE_HEADS: Final = managed_record(ADMINISTRATORS, in_own_unit=_HEADS)
OFFICE_READERS: Final = managed_record(OVERSEERS, in_own_unit=_HEADS | PLANNERS)
# The account of a planner, where units manage their own staff.
OWN_UNIT_HEADS: Final = record(_HEADS)
# An administrator's request for approval. Staff of a unit see only some requests of their own head.
CHANGE_READERS: Final = record(OVERSEERS)
CHANGE_APPROVERS: Final = record(ADMINISTRATORS, readers=AUDITORS)
PERSON_READERS: Final = managed_record(OVERSEERS, in_own_unit=_HEADS)
VACANCY_READERS: Final = managed_record(ADMINISTRATORS | CYCLE_DESK, in_own_unit=_HEADS)

# A request for approval that a colleague in the province has made.
REQUEST_READERS: Final = record(PROVINCE | OVERSEERS)
REQUEST_APPROVERS: Final = record(PROVINCE | ADMINISTRATORS, readers=AUDITORS)
REQUESTER_ONLY: Final = record(NOBODY, readers=PROVINCE | OVERSEERS)

# A province's budget and participation records. The user's office owns none of the sample projects.
UNIT_READERS: Final = record(_STAFF)
UNIT_PLANNERS: Final = record(PLANNERS, readers=_STAFF)
UNIT_PLANNERS_AND_LEADERS: Final = record(PLANNERS | _HEADS | {"deputy_governor"}, readers=_STAFF)
UNIT_PLANNERS_AND_SECRETARY: Final = record(PLANNERS | {"province_committee"}, readers=_STAFF)
PRIVATE_TO_UNIT: Final = record(PROVINCE)
PRIVATE_TO_PLANNERS: Final = record(PLANNERS)

# A statistic that the province's planning office owns.
MEASURE_READERS: Final = record(_DATA_READERS)
MEASURE_OWNERS: Final = record(PLANNERS, readers=_DATA_READERS)

# Tasks and their due dates.
_VISIBLE_TASKS: Final = (
    AccessTarget.OWN_TASK,
    AccessTarget.OPEN_TASK,
    AccessTarget.COLLEAGUES_TASK,
    AccessTarget.NEXT_STEP,
    AccessTarget.FINISHED_TASK,
)
_FOREIGN_TASKS: Final = (AccessTarget.OTHER_OFFICES_TASK, AccessTarget.FAR_TASK)
TASK_VIEWERS: Final = shown_to(IN_OFFICE, *_VISIBLE_TASKS) + hidden(*_FOREIGN_TASKS) + _UNKNOWN
TASK_WORKERS: Final = task(colleague=ExpectedResponse.CONFLICT)
# An autosave that arrives after the user has submitted the task is not a conflict.
TASK_AUTOSAVE: Final = task(colleague=ExpectedResponse.CONFLICT, finished=ExpectedResponse.YES)
TASK_RELEASE: Final = task(
    unclaimed=ExpectedResponse.CONFLICT,
    administrators={
        AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES,
        AccessTarget.NEXT_STEP: ExpectedResponse.CONFLICT,
    },
)
TASK_HANDOVER_FORM: Final = task(
    administrators={AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES, AccessTarget.NEXT_STEP: ExpectedResponse.YES}
)
TASK_HANDOVER: Final = task(
    administrators={
        AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES,
        AccessTarget.NEXT_STEP: ExpectedResponse.CHECKED,
    }
)
DUE_DATE_READERS: Final = (
    shown_to(IN_OFFICE, *_VISIBLE_TASKS) + shown_to(DEADLINE_MANAGERS | AUDITORS, *_FOREIGN_TASKS) + _UNKNOWN
)
DUE_DATE_MANAGERS: Final = (
    shown_to(DEADLINE_MANAGERS, *_VISIBLE_TASKS, readers=IN_OFFICE)
    + shown_to(DEADLINE_MANAGERS, *_FOREIGN_TASKS, readers=AUDITORS)
    + _UNKNOWN
)

# Planning cycles.
CYCLE_VIEWERS: Final = (
    among_viewers(SIGNED_IN, AccessTarget.CYCLE, AccessTarget.FINISHED_CYCLE, AccessTarget.FAR_CYCLE) + _UNKNOWN
)
OPEN_CYCLE_VIEWERS: Final = among_viewers(SIGNED_IN, AccessTarget.CYCLE) + _UNKNOWN
CYCLE_MANAGERS: Final = (
    only(DEADLINE_MANAGERS, AccessTarget.CYCLE) + only(DEADLINE_MANAGERS, AccessTarget.UNKNOWN).not_found
)

# Development plans of provinces and clusters, open or finished.
_FOREIGN_PLANS: Final = (AccessTarget.NEIGHBOURS_PLAN, AccessTarget.PLAN_IN_REGION, AccessTarget.FAR_PLAN)
_PLANS: Final = (AccessTarget.OWN_PLAN, AccessTarget.CLUSTERS_PLAN, *_FOREIGN_PLANS, AccessTarget.FINISHED_PLAN)


def _plan(province: frozenset[str], cluster: frozenset[str], *, anywhere: frozenset[str] = NOBODY) -> Expectation:
    """Allow these roles on the plans of their own unit, and those in `anywhere` on every plan that they can see."""
    return (
        among_viewers(province | anywhere, AccessTarget.OWN_PLAN)
        + among_viewers(cluster | anywhere, AccessTarget.CLUSTERS_PLAN)
        + among_viewers(anywhere, *_FOREIGN_PLANS)
        + among_viewers(province | anywhere, AccessTarget.FINISHED_PLAN)
        + _UNKNOWN
    )


PLAN_VIEWERS: Final = among_viewers(SIGNED_IN, *_PLANS) + _UNKNOWN
PLAN_AUDITORS: Final = only(AUDITORS, *_PLANS) + only(AUDITORS, AccessTarget.UNKNOWN).not_found
PLAN_STAFF: Final = _plan(PROVINCE, CLUSTER)
PLAN_STAFF_AND_AUDITORS: Final = _plan(PROVINCE, CLUSTER, anywhere=AUDITORS)
PLAN_STAFF_AND_REVIEWERS: Final = _plan(PROVINCE, CLUSTER, anywhere=(NATION | REGION) - BUDGET_BUREAU)
PLAN_DRAFTERS: Final = _plan(PLANNERS, CLUSTER_PLANNERS)
FILE_LOG_READERS: Final = _plan(PLANNERS | _HEADS, CLUSTER_PLANNERS | {"cluster_head"}, anywhere=OVERSEERS)
PRIVATE_TO_PLAN_STAFF: Final = (
    shown_to(PROVINCE, AccessTarget.OWN_PLAN)
    + shown_to(CLUSTER, AccessTarget.CLUSTERS_PLAN)
    + hidden(*_FOREIGN_PLANS)
    + shown_to(PROVINCE, AccessTarget.FINISHED_PLAN)
    + _UNKNOWN
)

# Changes to a plan's working copy, which a finished plan refuses.
_OWN_DRAFT: Final = among_viewers(PLANNERS, AccessTarget.OWN_PLAN)
_CLUSTER_DRAFT: Final = among_viewers(CLUSTER_PLANNERS, AccessTarget.CLUSTERS_PLAN)
_FOREIGN_DRAFTS: Final = among_viewers(NOBODY, *_FOREIGN_PLANS)
_FINISHED: Final = among_viewers(PLANNERS, AccessTarget.FINISHED_PLAN)
DRAFT_EDITORS: Final = _OWN_DRAFT + _CLUSTER_DRAFT + _FOREIGN_DRAFTS + _FINISHED.conflict + _UNKNOWN
DRAFT_HISTORY_READERS: Final = _OWN_DRAFT + _CLUSTER_DRAFT + _FOREIGN_DRAFTS + _FINISHED + _UNKNOWN
DRAFT_UPLOADERS: Final = _OWN_DRAFT + _CLUSTER_DRAFT + _FOREIGN_DRAFTS + _FINISHED.checked + _UNKNOWN
PROVINCE_DRAFT_EDITORS: Final = _OWN_DRAFT + _CLUSTER_DRAFT.not_found + _FOREIGN_DRAFTS + _FINISHED.conflict + _UNKNOWN

# The running process of a province's plan, with its deadlines, letters and paper records.
_OTHER_PROVINCES: Final = (AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN)


def _running_plan(own: frozenset[str] = NOBODY, *, anywhere: frozenset[str] = NOBODY) -> Expectation:
    """Allow these roles on their province's plan, and those in `anywhere` on every plan that they can see."""
    return among_viewers(own | anywhere, AccessTarget.OWN_PLAN) + among_viewers(anywhere, *_OTHER_PROVINCES) + _UNKNOWN


RUNNING_PLAN_VIEWERS: Final = _running_plan(anywhere=SIGNED_IN)
RUNNING_PLAN_STAFF_AND_SUPERIORS: Final = _running_plan(anywhere=IN_OFFICE - GUESTS - AUDITORS - BUDGET_BUREAU)
RUNNING_PLAN_STAFF_AND_OVERSEERS: Final = _running_plan(PROVINCE, anywhere=OVERSEERS)
RUNNING_PLAN_DRAFTERS: Final = _running_plan(PLANNERS)
# The sample task is the planners', and is due on a date of the cycle.
CYCLE_DATE_DECIDERS: Final = _running_plan(anywhere=DEADLINE_MANAGERS)
PLANNERS_SUPERIORS: Final = _running_plan(_HEADS | {"deputy_governor"})
PLANNERS_TASK_FILE: Final = record(PLANNERS)
PLANNERS_NOTE_READERS: Final = record(PLANNERS | _HEADS | {"deputy_governor"})
RUNNING_PLAN_GOVERNOR: Final = _running_plan(frozenset({"governor"}))
RUNNING_PLAN_GOVERNOR_AND_SECRETARY: Final = _running_plan(frozenset({"governor", "province_committee"}))

# A plan's editions, files and remarks. Only its own unit reads a draft, and all its viewers read what was submitted.
_PRIVATE_DRAFT: Final = shown_to(PROVINCE, AccessTarget.OWN_PLAN)
_OTHERS_HIDDEN: Final = hidden(*_OTHER_PROVINCES)
_OTHERS_FORBIDDEN: Final = among_viewers(NOBODY, *_OTHER_PROVINCES)
_FOREIGN_PART: Final = hidden(AccessTarget.FOREIGN_PART)
# An editor gets the same response for a part of another plan as for a missing part.
_MISSING_PARTS: Final = shown_to(
    PLANNERS, AccessTarget.FOREIGN_PART, AccessTarget.UNKNOWN, readers=VISIBLE_TO[AccessTarget.OWN_PLAN]
).not_found + hidden(AccessTarget.UNKNOWN_PLAN)
EDITION_READERS: Final = (
    _PRIVATE_DRAFT + _OTHERS_HIDDEN + among_viewers(SIGNED_IN, AccessTarget.FINISHED_PLAN) + _UNKNOWN + _FOREIGN_PART
)
EDITION_STAFF: Final = (
    _PRIVATE_DRAFT + among_viewers(PROVINCE, AccessTarget.FINISHED_PLAN) + _OTHERS_HIDDEN + _UNKNOWN + _FOREIGN_PART
)
DRAFT_LETTER_READERS: Final = _PRIVATE_DRAFT + _OTHERS_HIDDEN + _UNKNOWN
OFFICE_FILE_READERS: Final = (
    shown_to(PROVINCE, AccessTarget.OWN_PLAN, AccessTarget.FINISHED_PLAN) + _OTHERS_HIDDEN + _FOREIGN_PART + _UNKNOWN
)
PLAN_FILE_EDITORS: Final = _OWN_DRAFT + _OTHERS_FORBIDDEN + _FINISHED + _MISSING_PARTS
PUBLIC_BOOK_EDITORS: Final = _OWN_DRAFT + _OTHERS_FORBIDDEN + _MISSING_PARTS
REMARK_EDITORS: Final = _OWN_DRAFT + _OTHERS_FORBIDDEN + _MISSING_PARTS

# Pages about a plan that exist only for its own province.
_FAR_PLAN_HIDDEN: Final = hidden(AccessTarget.FAR_PLAN, AccessTarget.UNKNOWN)
OWN_PROVINCE_STAFF: Final = _PRIVATE_DRAFT + _FAR_PLAN_HIDDEN
OWN_PROVINCE_DRAFTERS: Final = shown_to(PLANNERS, AccessTarget.OWN_PLAN, readers=PROVINCE) + _FAR_PLAN_HIDDEN


# Annual action plans.
def _action_plan(who: frozenset[str]) -> Expectation:
    """Allow these roles on every action plan that they can see."""
    return among_viewers(who, AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN) + _UNKNOWN


def _screening(who: frozenset[str]) -> Expectation:
    """Allow these roles on a submitted action plan. The far plan is still a draft, so it cannot be screened."""
    return among_viewers(who, AccessTarget.OWN_PLAN) + among_viewers(who, AccessTarget.FAR_PLAN).checked + _UNKNOWN


ACTION_PLAN_VIEWERS: Final = _action_plan(SIGNED_IN)
ACTION_PLAN_STAFF: Final = _action_plan(PROVINCE)
ACTION_PLAN_DRAFTERS: Final = _action_plan(PLANNERS)
ACTION_PLAN_MANAGERS: Final = _action_plan(DEADLINE_MANAGERS)
OBJECTORS: Final = _action_plan(PLANNERS | {"governor"})
OBJECTORS_AND_AGENCIES: Final = _action_plan(PLANNERS | {"governor", "agency"})
SCREENERS: Final = _screening(frozenset({"central_team"}))
SCREENING_READERS: Final = _screening(NATION | REGION | PROVINCE)
