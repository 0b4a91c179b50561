"""The sentences of error pages, and the messages about requests that are too large."""

from __future__ import annotations

from dataclasses import dataclass, replace
from http import HTTPStatus

from flask import current_app, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.http.request_limits import MAX_TASK_FORM_BYTES, ordinary_limit
from saanphaen.web.core.text.formatting import file_size


@dataclass(frozen=True, slots=True)
class ErrorText:
    """The three sentences of an error page."""

    # What happened, which data is safe, and what the user should do next.
    happened: LazyString
    safe: LazyString
    todo: LazyString


_NOTHING_CHANGED = _l("Nothing was changed.")
ERROR_TEXTS_BY_STATUS: dict[int, ErrorText] = {
    400: ErrorText(
        _l("This request could not be carried out."),
        _NOTHING_CHANGED,
        _l("Go back, reload the page and repeat the last step."),
    ),
    401: ErrorText(
        _l("You are no longer signed in."),
        _l("What you typed is still in this window."),
        _l("Sign in again in another window, then come back: drafts are saved then; send anything else again."),
    ),
    403: ErrorText(
        _l("You do not have permission to do this in your current position."),
        _NOTHING_CHANGED,
        _l("If you hold another position, switch to it at the top of the page; otherwise ask the head of your unit."),
    ),
    404: ErrorText(
        _l("There is no such page, or it does not belong to your unit."),
        _NOTHING_CHANGED,
        _l("Check the address, or find the work in your list or by search."),
    ),
    405: ErrorText(
        _l("This URL does not accept that type of request."),
        _NOTHING_CHANGED,
        _l("Go back to your work and try again."),
    ),
    409: ErrorText(
        _l("Someone else changed this after you opened it."),
        _l("What the other person did is kept, and your draft is kept too."),
        _l("Reload the page, review the change and decide again."),
    ),
    413: ErrorText(
        _l("What you sent is larger than allowed."),
        _l("Nothing was changed; drafts that were saved are kept."),
        _l("Send a smaller file, or several small ones one after the other."),
    ),
    422: ErrorText(
        _l("Some of your input is not valid."),
        _l("Nothing was changed; your draft is kept."),
        _l("Go back, check your input and submit again."),
    ),
    429: ErrorText(
        _l("There were too many attempts in a short time."),
        _NOTHING_CHANGED,
        _l("Wait a quarter of an hour and try again."),
    ),
    500: ErrorText(
        _l("Something went wrong on our side."),
        _l("Your last step was not carried out; everything before it is kept."),
        _l("Try again. If it happens again, tell the administrator the reference below."),
    ),
    503: ErrorText(
        _l("The database is not responding at the moment."),
        _l("Your last step was not carried out; everything before it is kept."),
        _l("Wait a moment and try again."),
    ),
}
UNREADABLE_TEXT = ErrorText(
    _l("This was saved by a newer version of Saanphaen."),
    _NOTHING_CHANGED,
    _l("Ask the administrator to start the newer version again. Everything else still works."),
)
PLAN_CLOSED_TEXT = ErrorText(
    _l("The work on this plan has ended, so nothing in it can be changed."),
    _NOTHING_CHANGED,
    ERROR_TEXTS_BY_STATUS[404].todo,
)
# The texts for the reasons that the database gives when it cannot write.
DATABASE_TEXTS: dict[str, ErrorText] = {
    "disk_full": ErrorText(
        _l("The server's disk is full."),
        ERROR_TEXTS_BY_STATUS[503].safe,
        _l("Tell the administrator, then try again. Reading is still possible."),
    ),
    "read_only": ErrorText(
        _l("The system is currently read-only."),
        ERROR_TEXTS_BY_STATUS[503].safe,
        _l("Tell the administrator, then try again."),
    ),
}
MAY_BE_SAVED = _l("Your last step may or may not have been saved; everything before it is kept.")
CHECK_BEFORE_RETRY = _l(
    "Wait a moment, then check in another window whether it was saved. Repeat it only if it was not."
)
TOO_MUCH_TEXT = ErrorText(
    _l("The text is too long."),
    _l("Nothing was changed, and nothing was cut."),
    _l("Shorten the text, and send it again."),
)
CSRF_TEXT = ErrorText(
    _l("This page was open too long, or you signed in again in another window."),
    _l("Nothing was changed; drafts that were saved are kept."),
    _l("Go back, reload the page and send again."),
)
PART_SUBMITTED = _l("Your office has handed this part in. It can only be read now.")
PART_SUBMITTED_REMEDY = _l("To change it, ask the plan's writers to give it to you again.")
PART_RECALLED_TEXT = ErrorText(
    _l("The plan's writers have withdrawn the assignment of this part to your office."),
    _NOTHING_CHANGED,
    _l("What you saved earlier is kept. Copy any unsaved text and send it to the plan's writers."),
)
SIGNED_OUT_WITH_UNREAD_FORM = ErrorText(
    ERROR_TEXTS_BY_STATUS[HTTPStatus.UNAUTHORIZED].happened,
    ERROR_TEXTS_BY_STATUS[HTTPStatus.REQUEST_ENTITY_TOO_LARGE].safe,
    _l("Sign in again in another window, then send it again from its page."),
)


def request_too_large_text() -> ErrorText:
    """Return the error text for an oversized request, which refers to either its text or its files."""
    error_text = ERROR_TEXTS_BY_STATUS[HTTPStatus.REQUEST_ENTITY_TOO_LARGE]
    limit = request.max_content_length
    if request.mimetype == "application/x-www-form-urlencoded":
        return ErrorText(TOO_MUCH_TEXT.happened, error_text.safe, TOO_MUCH_TEXT.todo)
    return files_too_large_text(limit) if limit is not None and is_over_the_limit() else error_text


def files_too_large_text(limit: int) -> ErrorText:
    """Return the error text for files that together exceed `limit` bytes."""
    message = _l("What you sent is larger than allowed: at most %(size)s at once.", size=file_size(limit))
    return replace(ERROR_TEXTS_BY_STATUS[HTTPStatus.REQUEST_ENTITY_TOO_LARGE], happened=message)


def is_over_the_limit() -> bool:
    """Return whether the request's body is larger than its route accepts."""
    return request.max_content_length is not None and (request.content_length or 0) > request.max_content_length


def form_size_limits() -> dict[str, tuple[int, str]]:
    """Return the size limit in bytes and the error message for each kind of form, which sizes.js checks."""
    limit = int(current_app.config["MAX_CONTENT_LENGTH"])
    files = files_too_large_text(limit)
    text = f"{TOO_MUCH_TEXT.happened} {TOO_MUCH_TEXT.todo}"
    return {
        "files": (limit, f"{files.happened} {files.todo}"),
        "long": (MAX_TASK_FORM_BYTES, text),
        "text": (ordinary_limit(), text),
    }


def not_possible_text(reason: LazyString) -> ErrorText:
    """Return the text for the page of an action that the domain refuses. `reason` includes what to do instead."""
    return ErrorText(_l("This is not possible now."), _NOTHING_CHANGED, reason)
