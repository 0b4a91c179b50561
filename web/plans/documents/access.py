"""This package's rows of the access table, which state the response that each user gets on each route.

A row names an example target, the users who are allowed, and the response for everyone else. `viewer_lines` allows
everyone who can see a plan, and `plan_action_lines` only the listed users. `ExpectedResponse.CHECKED` means allowed but
invalid, and `UNKNOWN` "not found". The blueprint "papers" serves generated documents.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    EVERYBODY,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    PLANS,
    PROVINCE,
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
from web.plans.access import READ_LINES

_OTHER_PLAN_LINES: Final = (
    *plan_action_lines({}, AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = (
    *under_heading(
        "plans",
        Route("GET", "papers.show", _l("The printed forms of an edition"), READ_LINES),
        Route("GET", "papers.progress", _l("Progress of an edition's forms"), READ_LINES),
        Route(
            "GET",
            "papers.download",
            _l("A form of an edition as a file"),
            READ_LINES,
            trace=_l("File access is logged."),
        ),
        Route(
            "POST",
            "papers.mend",
            _l("Print the forms again, or continue without them"),
            (
                line(AccessTarget.OWN_PLAN, PROVINCE, ExpectedResponse.UNKNOWN),
                *plan_action_lines({AccessTarget.FINISHED_PLAN: PROVINCE}, AccessTarget.FINISHED_PLAN),
                *(row for row in READ_LINES if row.target not in {AccessTarget.OWN_PLAN, AccessTarget.FINISHED_PLAN}),
            ),
        ),
        Route("POST", "papers.ask_book", _l("Print the book"), READ_LINES),
        Route("GET", "papers.book_progress", _l("Progress of an edition's book"), READ_LINES),
        Route("GET", "papers.letters", _l("The letters and minutes of a plan"), viewer_lines(*PLANS)),
        Route(
            "GET",
            "papers.letter",
            _l("A letter of a plan as a file"),
            (
                # The letter of an open task is a draft, which only the plan's own unit reads.
                line(AccessTarget.OWN_PLAN, PROVINCE, ExpectedResponse.UNKNOWN),
                *(
                    line(target, NOBODY, ExpectedResponse.UNKNOWN)
                    for target in (AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN, AccessTarget.UNKNOWN)
                ),
            ),
            trace=_l("It is stored on first request. File access is logged."),
        ),
        Route(
            "POST",
            "papers.renew_letter",
            _l("Regenerate a letter"),
            (
                # This plan has no finished letter, so its planners get "not found".
                AccessLine(
                    AccessTarget.OWN_PLAN,
                    {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS},
                    ExpectedResponse.UNKNOWN,
                ),
                *_OTHER_PLAN_LINES,
            ),
        ),
        Route(
            "POST",
            "papers.save_number",
            _l("Enter the registry's number"),
            (
                AccessLine(
                    AccessTarget.OWN_PLAN,
                    {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS},
                    ExpectedResponse.UNKNOWN,
                ),
                *_OTHER_PLAN_LINES,
            ),
        ),
        Route(
            "POST",
            "papers.save_letterhead",
            _l("Change the letterhead of a unit"),
            (
                *plan_action_lines({AccessTarget.OWN_PLAN: PLANNERS}, AccessTarget.OWN_PLAN),
                *_OTHER_PLAN_LINES,
            ),
        ),
        Route("GET", "papers.ask_code", _l("Check a document"), page_lines(EVERYBODY)),
        Route(
            "POST",
            "papers.check_seal",
            _l("Check the office seal"),
            page_lines(EVERYBODY, answer=ExpectedResponse.CHECKED),
        ),
        Route(
            "GET",
            "papers.check",
            _l("Check a printed form by its code"),
            (
                line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),
            ),
        ),
    ),
    *under_heading(
        "administration",
        Route("GET", "papers.index", _l("Form versions"), page_lines(OVERSEERS)),
        Route(
            "POST",
            "papers.save",
            _l("Put a new version of the forms in force"),
            page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED),
        ),
        Route(
            "POST",
            "papers.add_font",
            _l("Add a font file"),
            page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED),
        ),
    ),
)
