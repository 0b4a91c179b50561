"""The words, colours and icons with which pages, lists and search show the state of a request."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final, NamedTuple

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.requests.results import RequestState

RESULT_LABELS: Final[Mapping[str, LazyString]] = {
    RequestResult.APPROVED: _l("Request approved"),
    RequestResult.REFUSED: _l("Request refused"),
    RequestResult.LAPSED: _l("Lapsed, not approved"),
    RequestResult.CANCELLED: _l("Request cancelled"),
    RequestResult.FINISHED: _l("Finished"),
}
_LOOKS: Final = {
    RequestResult.APPROVED: ("done", "check-circle-fill"),
    RequestResult.REFUSED: ("late", "x-circle"),
    RequestResult.LAPSED: ("due", "hourglass-split"),
    RequestResult.CANCELLED: ("neutral", "dash-lg"),
    RequestResult.FINISHED: ("neutral", "flag"),
}


class RequestStatus(NamedTuple):
    """A request's state as it is shown. `tone` and `icon` are those of the macro `ui.status`."""

    code: str
    label: str
    tone: str
    icon: str


def request_status(state: RequestState) -> RequestStatus:
    """Return the result of a request, or what it waits for. An unmarked end is shown with its name."""
    if ending := state.ending:
        label = str(RESULT_LABELS[ending.result])
        if ending.result is RequestResult.FINISHED and ending.end_name:
            label = _("Finished at “%(end)s”", end=translated(ending.end_name))
        elif ending.result is RequestResult.FINISHED and ending.skipped_steps:
            label = _("Finished, with an approval skipped")
        return RequestStatus(ending.result.value, label, *_LOOKS[ending.result])
    if state.is_stuck:
        return RequestStatus("stuck", _("Waiting for an administrator"), "due", "exclamation-triangle")
    if state.is_paused:
        return RequestStatus("paused", _("Paused by an administrator"), "due", "clock")
    return RequestStatus("running", _("In progress"), "active", "circle-half")


def describe_skipped_approvals(steps: Iterable[str]) -> list[str]:
    """Say of each approval that an administrator has skipped it."""
    return [_("An administrator skipped “%(step)s”, so nobody decided there.", step=translated(step)) for step in steps]


def describe_expiry(step: str) -> str:
    """Say that a timer has taken a step, or has ended a wait if `step` is empty."""
    return str(_("“%(step)s” was not done in time.", step=step) if step else _("The time allowed has run out."))
