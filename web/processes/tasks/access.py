"""The access table for the task routes: which response each kind of user gets.

`task_lines` gives the response for the user's `own` task, an unclaimed task offered to them (`open_`), a task that a
`colleague` has claimed, the task of the `next_step`, and a `finished` task. `repair` overrides these for
administrators. `CHECKED` means that access is allowed but the sample input is invalid (422).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    SIGNED_IN,
    TASK_CONFLICT_ROWS,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    task_lines,
    under_heading,
)

_READ_TASK: Final = task_lines(
    own=ExpectedResponse.YES,
    open_=ExpectedResponse.YES,
    colleague=ExpectedResponse.YES,
    next_step=ExpectedResponse.YES,
    finished=ExpectedResponse.YES,
)

ROUTES: Final = under_heading(
    "tasks",
    Route("GET", "tasks.home", _l("Home page"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.inbox", _l("Your task lists"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.show", _l("View a task"), _READ_TASK),
    Route("GET", "tasks.diagram", _l("The diagram of a task's process"), _READ_TASK),
    Route("GET", "tasks.enclosures", _l("Which files an edition lacks before it is submitted"), _READ_TASK),
    Route("GET", "tasks.due_sum", _l("How a task's due date is calculated"), _READ_TASK),
    Route(
        "POST",
        "tasks.claim",
        _l("Claim a task"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.YES,
            colleague=ExpectedResponse.CONFLICT,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.CONFLICT,
        ),
    ),
    Route(
        "POST",
        "tasks.release",
        _l("Release a task to the group"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.CONFLICT,
            colleague=ExpectedResponse.FORBIDDEN,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.CONFLICT,
            repair={
                AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES,
                AccessTarget.NEXT_STEP: ExpectedResponse.CONFLICT,
            },
        ),
    ),
    Route(
        "GET",
        "tasks.choose_colleague",
        _l("Choose a colleague for a task"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.YES,
            colleague=ExpectedResponse.FORBIDDEN,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.CONFLICT,
            repair={AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES, AccessTarget.NEXT_STEP: ExpectedResponse.YES},
        ),
    ),
    Route(
        "POST",
        "tasks.hand_over",
        _l("Reassign a task to a colleague"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.YES,
            colleague=ExpectedResponse.FORBIDDEN,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.CONFLICT,
            repair={
                AccessTarget.COLLEAGUES_TASK: ExpectedResponse.YES,
                AccessTarget.NEXT_STEP: ExpectedResponse.CHECKED,
            },
        ),
    ),
    Route(
        "POST",
        "tasks.draft",
        _l("Save a task draft"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.YES,
            colleague=ExpectedResponse.FORBIDDEN,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.YES,  # An autosave still in transit when the user submitted is not a conflict.
        ),
    ),
    Route(
        "POST",
        "tasks.complete",
        _l("Complete a task"),
        task_lines(
            own=ExpectedResponse.YES,
            open_=ExpectedResponse.YES,
            colleague=ExpectedResponse.CONFLICT,
            next_step=ExpectedResponse.FORBIDDEN,
            finished=ExpectedResponse.CONFLICT,
        ),
    ),
    Route("GET", "tasks.ask_take_back", _l("Check whether a completed task can be reopened"), _READ_TASK),
    Route("POST", "tasks.take_back", _l("Reopen a task you completed"), TASK_CONFLICT_ROWS),
    Route("POST", "tasks.unite", _l("Combine plans awaiting your committee into one task"), TASK_CONFLICT_ROWS),
    Route("GET", "tasks.ask_correction", _l("Ask whether what a body has recorded can be corrected"), _READ_TASK),
    Route("POST", "tasks.make_correction", _l("Correct or withdraw your committee's decision"), TASK_CONFLICT_ROWS),
)
