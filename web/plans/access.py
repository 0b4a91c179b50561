"""This package's rows of the access table, which state the response that each user gets on each route.

A row names an example target, the users who are allowed, and the response for everyone else. `ExpectedResponse.UNKNOWN`
means "not found". `viewer_lines` allows everyone who can see a target, and `plan_action_lines` only the listed users.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    PLANS,
    PROVINCE,
    READERS,
    SIGNED_IN,
    TASK_CONFLICT_ROWS,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    plan_action_lines,
    under_heading,
    viewer_lines,
)

_FILE_TARGETS: Final = (
    AccessTarget.OWN_PLAN,
    AccessTarget.NEIGHBOURS_PLAN,
    AccessTarget.FAR_PLAN,
    AccessTarget.FINISHED_PLAN,
)
# The rows for a file or remark that does not belong to the plan in the URL.
_PART_LINES: Final = (
    # A user who may edit the plan gets the same response for another plan's part as for a missing part.
    AccessLine(
        AccessTarget.FOREIGN_PART,
        {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS},
        ExpectedResponse.UNKNOWN,
    ),
    AccessLine(
        AccessTarget.UNKNOWN,
        {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS},
        ExpectedResponse.UNKNOWN,
    ),
    line(AccessTarget.UNKNOWN_PLAN, NOBODY, ExpectedResponse.UNKNOWN),
)
READ_LINES: Final = (
    # Only a plan's own unit reads its working copy. Everyone who sees the plan reads what was submitted.
    line(AccessTarget.OWN_PLAN, PROVINCE, ExpectedResponse.UNKNOWN),
    *(
        line(target, NOBODY, ExpectedResponse.UNKNOWN)
        for target in (AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN)
    ),
    *viewer_lines(AccessTarget.FINISHED_PLAN),
    line(AccessTarget.FOREIGN_PART, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = (
    *under_heading(
        "tasks",
        Route("POST", "plans.returns.attach", _l("Attach files to your task"), TASK_CONFLICT_ROWS),
        Route("POST", "plans.returns.detach", _l("Remove a file from your task"), TASK_CONFLICT_ROWS),
    ),
    *under_heading(
        "plans",
        Route("GET", "plans.index", _l("List the plans you can access"), page_lines(SIGNED_IN)),
        Route("GET", "plans.plan", _l("The page of a plan"), viewer_lines(*PLANS)),
        Route("GET", "plans.diagram", _l("The diagram of a plan's process"), viewer_lines(*PLANS)),
        Route(
            "GET",
            "plans.due_sum",
            _l("How a plan step's due date is calculated"),
            viewer_lines(
                AccessTarget.OWN_PLAN,
                AccessTarget.NEIGHBOURS_PLAN,
                AccessTarget.FAR_PLAN,
            ),
        ),
        Route("GET", "plans.invitation", _l("The signed invitation to a plan's consultation"), viewer_lines(*PLANS)),
        Route("GET", "plans.spoken", _l("Opinions from invitees and the meeting"), viewer_lines(*PLANS)),
        Route("GET", "plans.files.download", _l("A file of a plan"), READ_LINES, trace=_l("File access is logged.")),
        Route(
            "GET",
            "plans.content.show",
            _l("The content of an edition, to read"),
            READ_LINES,
            trace=_l("File access is logged."),
        ),
        Route(
            "GET",
            "plans.returns.download",
            _l("A file that an office sent with its data"),
            (
                # An office can read the files that it sent.
                *(
                    line(target, PROVINCE, ExpectedResponse.UNKNOWN)
                    for target in (AccessTarget.OWN_PLAN, AccessTarget.FINISHED_PLAN)
                ),
                *(
                    line(target, NOBODY, ExpectedResponse.UNKNOWN)
                    for target in (AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN)
                ),
                line(AccessTarget.FOREIGN_PART, NOBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
            trace=_l("File access is logged."),
        ),
        Route(
            "GET",
            "plans.readers.index",
            _l("Who has read the files of a plan"),
            (
                *plan_action_lines(
                    {
                        **dict.fromkeys(PLANS, ADMINISTRATORS | AUDITORS),
                        AccessTarget.OWN_PLAN: READERS,
                        AccessTarget.FINISHED_PLAN: READERS,
                        AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS | {"cluster_head"} | ADMINISTRATORS | AUDITORS,
                    },
                    *PLANS,
                ),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.upload",
            _l("Attach a file to a plan"),
            (
                *plan_action_lines(
                    {
                        AccessTarget.OWN_PLAN: PLANNERS,
                        AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS,
                        AccessTarget.FINISHED_PLAN: PLANNERS,
                    },
                    *PLANS,
                    ends=ExpectedResponse.CHECKED,
                ),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.begin",
            _l("Start an edition as a copy of the last one"),
            (
                *plan_action_lines(
                    {
                        AccessTarget.OWN_PLAN: PLANNERS,
                        AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS,
                        AccessTarget.FINISHED_PLAN: PLANNERS,
                    },
                    *PLANS,
                ),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.remove",
            _l("Remove a file from a draft"),
            (
                *plan_action_lines(
                    {AccessTarget.OWN_PLAN: PLANNERS, AccessTarget.FINISHED_PLAN: PLANNERS}, *_FILE_TARGETS
                ),
                *_PART_LINES,
            ),
        ),
        Route(
            "POST",
            "plans.withholding.change",
            _l("Withhold a file from partners, or share it again"),
            (
                *(
                    AccessLine(
                        target,
                        {ExpectedResponse.YES: PLANNERS, ExpectedResponse.FORBIDDEN: VISIBLE_TO[target] - PLANNERS},
                        ExpectedResponse.UNKNOWN,
                    )
                    for target in (AccessTarget.OWN_PLAN, AccessTarget.FINISHED_PLAN)
                ),
                *plan_action_lines({}, AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN),
                *_PART_LINES,
            ),
        ),
        Route(
            "POST",
            "plans.observations.carry",
            _l("Carry a remark over with a reason"),
            (
                *plan_action_lines(
                    {AccessTarget.OWN_PLAN: PLANNERS},
                    AccessTarget.OWN_PLAN,
                    AccessTarget.NEIGHBOURS_PLAN,
                    AccessTarget.FAR_PLAN,
                ),
                *_PART_LINES,
            ),
        ),
        Route(
            "POST",
            "plans.observations.close",
            _l("Close a remark with evidence"),
            (
                *plan_action_lines(
                    {AccessTarget.OWN_PLAN: PLANNERS},
                    AccessTarget.OWN_PLAN,
                    AccessTarget.NEIGHBOURS_PLAN,
                    AccessTarget.FAR_PLAN,
                ),
                *_PART_LINES,
            ),
        ),
    ),
)
