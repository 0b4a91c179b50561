"""The API's operations with which another system submits statistics and progress reports.

A submission is stored as an approval request, and changes nothing until a planner confirms it.
"""

from __future__ import annotations

import re
from typing import Final

from flask import request
from marshmallow import ValidationError, pre_load, validate
from marshmallow.fields import Date, Integer
from sqlalchemy import select

from saanphaen.web.api.common.authentication import caller, transact_as_caller
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
    Moment,
    Number,
    Paging,
    Schema,
    choice,
    field,
    nullable,
    optional_text,
    page_by_id,
    page_schema,
    text,
)
from saanphaen.web.api.v1.routing import operation
from saanphaen.web.core.composition import reading
from saanphaen.workflows.administration.exchange.data_values import SubmitValues, ValueEntry
from saanphaen.workflows.administration.exchange.progress_reports import ProgressEntry, SubmitProgress
from saanphaen.workflows.administration.exchange.submissions import MAX_ENTRIES, get_own_submission, submit
from saanphaen.workflows.budget.monitoring.reports.form_input import MAX_LENGTH
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState

_KEY_PATTERN: Final = "^[!-~]{1,200}$"
_IDEMPOTENCY_HEADER: Final = {
    "name": "Idempotency-Key",
    "in": "header",
    "required": True,
    "description": "Unique for each submission, such as a UUID. A repeated request returns the first submission.",
    "schema": {"type": "string", "pattern": _KEY_PATTERN},
}
_OPTIONAL_TEXT_HELP: Final = "Without it, the earlier text stays. An empty string clears it."
_COUNT: Final = validate.Length(1, MAX_ENTRIES)


class _Batch(Schema):
    @pre_load
    def count_first(self, data: Json, **_options: object) -> Json:
        """Refuse a long list before any entry is validated."""
        if isinstance(data.get("entries"), list) and len(data["entries"]) > MAX_ENTRIES:
            raise ValidationError(f"Send at most {MAX_ENTRIES} entries at a time.", "entries")
        return data


class NewValue(Schema):
    """One number."""

    measure_id = field(Id)
    series_id = field(Id, "Without it, the number describes the whole province or cluster.", required=False)
    period = text(
        "Such as `2026`, `2026-Q1`, `2026-03` or `2026-03-31`. It is fiscal if the series is.",
        validate=validate.Regexp(
            r"^(1[89]|2[01])[0-9]{2}(-Q[1-4]|(-[0-9]{2}){1,2})?$",
            error="Expected a period in the Common Era, such as 2026, 2026-Q1 or 2026-03.",
        ),
    )
    number = field(Number, "Such as `1234.5`, in the measure's unit.")
    status = choice(Status, required=False, load_default=Status.FINAL.value)


class NewValues(_Batch):
    """Numbers for one catalogue."""

    source = text(
        "Who publishes the numbers.",
        validate=[validate.Length(1, 200), validate.Regexp(r"^\S", error="Start with the publisher's name.")],
    )
    entries = field(NewValue, many=True, validate=_COUNT)


class NewReport(Schema):
    """The report on one project."""

    project_id = field(Id)
    milestone = choice(Milestone)
    expected_end = field(Date, "The actual end, if finished. Leave it out only for stopped work.", required=False)
    percent = field(Integer, required=False, strict=True, validate=validate.Range(0, 100))
    outputs = optional_text(_OPTIONAL_TEXT_HELP, MAX_LENGTH)
    obstacles = optional_text(_OPTIONAL_TEXT_HELP, MAX_LENGTH)
    risks = optional_text(_OPTIONAL_TEXT_HELP, MAX_LENGTH)
    note = optional_text("Required if the work went back or stopped.", MAX_LENGTH)


class NewProgress(_Batch):
    """Reports for one budget year."""

    year_id = field(Id)
    as_of = field(Date, "The day that the reports describe.")
    entries = field(NewReport, many=True, validate=_COUNT)


class Submission(Schema):
    """A draft and its answer."""

    id = field(Id)
    kind = choice([SubmitValues.kind, SubmitProgress.kind])
    unit = text("Its planners confirm the submission.")
    state = choice(RequestState)
    submitted_at = field(Moment, attribute="asked_at")
    answered_at = nullable(Moment)
    note = text("The planner's reason for a refusal.")


class _Filter(Paging):
    state = choice(RequestState, required=False)


@operation(
    "POST /submissions/values", Submission, body=NewValues, scope="submit", status=202, parameters=[_IDEMPOTENCY_HEADER]
)
def submit_values(_query: Json, body: Json) -> object:
    """Submit values for existing measures. Nothing changes until a planner confirms them."""
    draft = SubmitValues(_idempotency_key(), body["source"], tuple(ValueEntry(**entry) for entry in body["entries"]))
    return transact_as_caller(lambda uow: submit(uow, draft))


@operation(
    "POST /submissions/progress",
    Submission,
    body=NewProgress,
    scope="submit",
    status=202,
    parameters=[_IDEMPOTENCY_HEADER],
)
def submit_progress(_query: Json, body: Json) -> object:
    """Submit progress reports. Nothing changes until a planner confirms them."""
    entries = tuple(ProgressEntry(**entry) for entry in body["entries"])
    draft = SubmitProgress(_idempotency_key(), body["year_id"], body["as_of"], entries)
    return transact_as_caller(lambda uow: submit(uow, draft))


@operation("GET /submissions", page_schema(Submission), query=_Filter, scope="submit")
def list_submissions(query: Json) -> Json:
    """List the account's own submissions, oldest first."""
    statement = select(ApprovalRequest).filter_by(asked_by=caller().actor.id)
    if "state" in query:
        statement = statement.filter_by(state=query["state"])
    with reading() as read:
        return page_by_id(read.session, statement, ApprovalRequest.id, query)


@operation("GET /submissions/<id:submission_id>", Submission, scope="submit")
def get_submission(_query: Json, submission_id: int) -> object:
    """Get a submission's state."""
    with reading() as read:
        return get_own_submission(read.session, caller(), submission_id)


@operation("POST /submissions/<id:submission_id>/withdrawal", Submission, scope="submit")
def withdraw_submission(_query: Json, submission_id: int) -> object:
    """Withdraw a submission that is still waiting."""
    return transact_as_caller(
        lambda uow: requests.withdraw(uow, get_own_submission(uow.session, caller(), submission_id).id)
    )


def _idempotency_key() -> str:
    if not re.fullmatch(_KEY_PATTERN, key := request.headers.get("Idempotency-Key", "")):
        detail = "Send an Idempotency-Key header of 1 to 200 ASCII characters without spaces, such as a UUID."
        raise ApiProblem(400, "idempotency_key_required", detail)
    return key
