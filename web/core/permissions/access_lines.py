"""Builds expectations, which state the response that each kind of user should get from a route."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from saanphaen.web.core.permissions.access_terms import (
    ADMINISTRATORS,
    EVERYBODY,
    IN_OFFICE,
    NOBODY,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
)


class Expectation:
    """The lines of the access table for one route. The first line is about the route's usual object.

    The tests send a sample request, which may fail although access is allowed. `checked`, `conflict` and `not_found`
    return the same expectation with that failure in place of success.
    """

    def __init__(self, *lines: AccessLine) -> None:
        self.lines = lines

    def __add__(self, other: Expectation) -> Expectation:
        """Return an expectation with the lines of both."""
        return Expectation(*self.lines, *other.lines)

    @property
    def checked(self) -> Expectation:
        """The allowed users get 422, because the sample input is invalid."""
        return self._failing_with(ExpectedResponse.CHECKED)

    @property
    def conflict(self) -> Expectation:
        """The allowed users get 409, because the sample request is outdated or the work has ended."""
        return self._failing_with(ExpectedResponse.CONFLICT)

    @property
    def not_found(self) -> Expectation:
        """The allowed users get 404, because the sample request names something that does not exist."""
        return self._failing_with(ExpectedResponse.UNKNOWN)

    def _failing_with(self, response: ExpectedResponse) -> Expectation:
        lines = []
        for line in self.lines:
            answers = dict(line.answers)
            if allowed := answers.pop(ExpectedResponse.YES, NOBODY):
                answers[response] = answers.get(response, NOBODY) | allowed
            lines.append(replace(line, answers=answers))
        return Expectation(*lines)


def only(who: Collection[str], *targets: AccessTarget) -> Expectation:
    """Expect success for these users, and 403 for other signed-in users."""
    answers = {ExpectedResponse.YES: frozenset(who)}
    return Expectation(*(AccessLine(target, answers, ExpectedResponse.FORBIDDEN) for target in targets))


def shown_to(who: Collection[str], *targets: AccessTarget, readers: frozenset[str] = NOBODY) -> Expectation:
    """Expect success for these users, 403 for the object's other `readers`, and 404 for other signed-in users."""
    answers = {ExpectedResponse.YES: frozenset(who), ExpectedResponse.FORBIDDEN: readers.difference(who)}
    return Expectation(*(AccessLine(target, answers, ExpectedResponse.UNKNOWN) for target in targets))


def hidden(*targets: AccessTarget) -> Expectation:
    """Expect 404 for every signed-in user."""
    return shown_to(NOBODY, *targets)


def page(who: Collection[str]) -> Expectation:
    """Expect that only these users may use a route that is not about a specific object."""
    return only(who, AccessTarget.NOTHING)


def published(target: AccessTarget) -> Expectation:
    """Expect that everybody may open the object without signing in, and gets 404 for an unknown one."""
    return shown_to(EVERYBODY, target) + shown_to(EVERYBODY, AccessTarget.UNKNOWN).not_found


def record(who: Collection[str], *, readers: frozenset[str] = NOBODY) -> Expectation:
    """Expect that only these users may use a record, and that only its `readers` learn that it exists."""
    return shown_to(who, AccessTarget.KNOWN, readers=readers) + hidden(AccessTarget.UNKNOWN)


def managed_record(managers: frozenset[str], *, in_own_unit: frozenset[str] = NOBODY) -> Expectation:
    """Expect that `managers` may use any record, and `in_own_unit` those of their unit. Others get 403."""
    return only(managers | in_own_unit, AccessTarget.KNOWN) + only(managers, AccessTarget.UNKNOWN).not_found


def among_viewers(who: Collection[str], *targets: AccessTarget) -> Expectation:
    """Expect success for those of these users who can see the plan or cycle, and 403 for its other viewers."""
    expectation = Expectation()
    for target in targets:
        viewers = VISIBLE_TO[target]
        expectation += shown_to(viewers.intersection(who), target, readers=viewers)
    return expectation


def task(
    *,
    own: ExpectedResponse = ExpectedResponse.YES,
    unclaimed: ExpectedResponse = ExpectedResponse.YES,
    colleague: ExpectedResponse = ExpectedResponse.FORBIDDEN,
    next_step: ExpectedResponse = ExpectedResponse.FORBIDDEN,
    finished: ExpectedResponse = ExpectedResponse.CONFLICT,
    administrators: Mapping[AccessTarget, ExpectedResponse] | None = None,
) -> Expectation:
    """Expect these responses for the tasks that a user can see. `administrators` overrides them for that role."""
    responses = {
        AccessTarget.OWN_TASK: own,
        AccessTarget.OPEN_TASK: unclaimed,
        AccessTarget.COLLEAGUES_TASK: colleague,
        AccessTarget.NEXT_STEP: next_step,
        AccessTarget.FINISHED_TASK: finished,
    }
    lines = []
    for target, response in responses.items():
        if administrators and target in administrators:
            answers = {administrators[target]: ADMINISTRATORS, response: IN_OFFICE - ADMINISTRATORS}
        else:
            answers = {response: IN_OFFICE}
        lines.append(AccessLine(target, answers, ExpectedResponse.UNKNOWN))
    return Expectation(*lines) + hidden(AccessTarget.OTHER_OFFICES_TASK, AccessTarget.FAR_TASK, AccessTarget.UNKNOWN)
