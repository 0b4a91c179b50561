"""This package's rows of the access table, which state the response that each user gets on each route."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CLUSTER_PLANNERS,
    NOBODY,
    NOT_KEPT_LINES,
    PLANNERS,
    PLANS,
    PROVINCE,
    READERS,
    SEES,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    seen_lines,
    under,
    written_lines,
)

_FILES: Final = (Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN, Thing.FINISHED_PLAN)
_OF_A_PART: Final = (
    # A user who may edit the plan gets the same response for another plan's part as for a missing part.
    Line(Thing.FOREIGN_PART, {Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - PLANNERS}, Answer.UNKNOWN),
    Line(Thing.UNKNOWN, {Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - PLANNERS}, Answer.UNKNOWN),
    line(Thing.UNKNOWN_PLAN, NOBODY, Answer.UNKNOWN),
)
READ_LINES: Final = (
    # Only a plan's own unit reads its working copy. Everyone who sees the plan reads what was submitted.
    line(Thing.OWN_PLAN, PROVINCE, Answer.UNKNOWN),
    *(line(target, NOBODY, Answer.UNKNOWN) for target in (Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)),
    *seen_lines(Thing.FINISHED_PLAN),
    line(Thing.FOREIGN_PART, NOBODY, Answer.UNKNOWN),
)

ROUTES: Final = (
    *under(
        "tasks",
        Route("POST", "plans.returns.attach", _l("Attach files to your task"), NOT_KEPT_LINES),
        Route("POST", "plans.returns.detach", _l("Remove a file from your task"), NOT_KEPT_LINES),
    ),
    *under(
        "plans",
        Route("GET", "plans.index", _l("List the plans you can access"), page_lines(SIGNED_IN)),
        Route("GET", "plans.plan", _l("The page of a plan"), seen_lines(*PLANS)),
        Route("GET", "plans.diagram", _l("The diagram of a plan's process"), seen_lines(*PLANS)),
        Route(
            "GET",
            "plans.due_sum",
            _l("How a plan step's due date is calculated"),
            seen_lines(
                Thing.OWN_PLAN,
                Thing.NEIGHBOURS_PLAN,
                Thing.FAR_PLAN,
            ),
        ),
        Route("GET", "plans.invitation", _l("The signed invitation to a plan's consultation"), seen_lines(*PLANS)),
        Route("GET", "plans.spoken", _l("Opinions from invitees and the meeting"), seen_lines(*PLANS)),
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
                *(line(target, PROVINCE, Answer.UNKNOWN) for target in (Thing.OWN_PLAN, Thing.FINISHED_PLAN)),
                *(line(target, NOBODY, Answer.UNKNOWN) for target in (Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)),
                line(Thing.FOREIGN_PART, NOBODY, Answer.UNKNOWN),
                line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
            ),
            trace=_l("File access is logged."),
        ),
        Route(
            "GET",
            "plans.readers.index",
            _l("Who has read the files of a plan"),
            (
                *written_lines(
                    {
                        **dict.fromkeys(PLANS, ADMINISTRATORS | AUDITORS),
                        Thing.OWN_PLAN: READERS,
                        Thing.FINISHED_PLAN: READERS,
                        Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS | {"cluster_head"} | ADMINISTRATORS | AUDITORS,
                    },
                    *PLANS,
                ),
                line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.upload",
            _l("Attach a file to a plan"),
            (
                *written_lines(
                    {
                        Thing.OWN_PLAN: PLANNERS,
                        Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS,
                        Thing.FINISHED_PLAN: PLANNERS,
                    },
                    *PLANS,
                    ends=Answer.CHECKED,
                ),
                line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.begin",
            _l("Start an edition as a copy of the last one"),
            (
                *written_lines(
                    {
                        Thing.OWN_PLAN: PLANNERS,
                        Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS,
                        Thing.FINISHED_PLAN: PLANNERS,
                    },
                    *PLANS,
                ),
                line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "plans.files.remove",
            _l("Remove a file from a draft"),
            (
                *written_lines({Thing.OWN_PLAN: PLANNERS, Thing.FINISHED_PLAN: PLANNERS}, *_FILES),
                *_OF_A_PART,
            ),
        ),
        Route(
            "POST",
            "plans.withholding.change",
            _l("Withhold a file from partners, or share it again"),
            (
                *(
                    Line(target, {Answer.YES: PLANNERS, Answer.FORBIDDEN: SEES[target] - PLANNERS}, Answer.UNKNOWN)
                    for target in (Thing.OWN_PLAN, Thing.FINISHED_PLAN)
                ),
                *written_lines({}, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN),
                *_OF_A_PART,
            ),
        ),
        Route(
            "POST",
            "plans.observations.carry",
            _l("Carry a remark over with a reason"),
            (
                *written_lines({Thing.OWN_PLAN: PLANNERS}, Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN),
                *_OF_A_PART,
            ),
        ),
        Route(
            "POST",
            "plans.observations.close",
            _l("Close a remark with evidence"),
            (
                *written_lines({Thing.OWN_PLAN: PLANNERS}, Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN),
                *_OF_A_PART,
            ),
        ),
    ),
)
