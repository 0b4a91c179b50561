"""The errors that the engine raises when it rejects a command.

Every class has a stable `code`, which applications use to translate it. The first line of its docstring is its default
message. A rejected command changes nothing. A failure inside a running process creates an incident instead.
"""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import TYPE_CHECKING, ClassVar

if TYPE_CHECKING:
    from saanphaen.engine.problems import Problem

_MAX_LISTED_PROBLEMS = 10  # The limit for one error message.


class EngineError(Exception):
    """The engine rejected the command.

    The base class of the errors raised for a rejected command. `code` is a stable identifier, `message` is an English
    explanation, `facts` is a dictionary of details, and `status` is the HTTP status that suits the error.
    """

    code: ClassVar[str] = "engine_error"
    status: ClassVar[HTTPStatus] = HTTPStatus.INTERNAL_SERVER_ERROR

    def __init__(self, message: str | None = None, **facts: object) -> None:
        self.message: str = message or (type(self).__doc__ or "").strip().splitlines()[0]
        self.facts: dict[str, object] = facts
        super().__init__(self.message)


class NotFound(EngineError):
    """Expected an existing record, but there is none with this id.

    The requested record does not exist.
    """

    code = "not_found"
    status = HTTPStatus.NOT_FOUND


class ProcessNotFound(NotFound):
    """Expected a deployed process with this key and version, but there is none; deploy it first.

    No deployed process matches the given ID, version or version tag.
    """

    code = "process_not_found"


class InstanceNotFound(NotFound):
    """Expected a process instance with this id, but there is none.

    The process instance does not exist.
    """

    code = "instance_not_found"


class TaskNotFound(NotFound):
    """Expected a task with this id, but there is none.

    The user task does not exist.
    """

    code = "task_not_found"


class JobNotFound(NotFound):
    """Expected a job with this id, but there is none.

    The job does not exist.
    """

    code = "job_not_found"


class IncidentNotFound(NotFound):
    """Expected an incident with this id, but there is none.

    The incident does not exist.
    """

    code = "incident_not_found"


class DraftNotFound(NotFound):
    """Expected a draft with this id, but there is none.

    The process draft does not exist.
    """

    code = "draft_not_found"


class StateConflict(EngineError):
    """Expected another state for this command, but another command changed it first; reload the record.

    The record's current state does not allow the command, often because another user changed it first.
    """

    code = "state_conflict"
    status = HTTPStatus.CONFLICT


class TaskNotActive(StateConflict):
    """Expected an open task, but it is already completed or cancelled.

    The task is already completed or cancelled. `facts["by"]` and `facts["at"]` say by whom and when.
    """

    code = "task_not_active"


class TaskFollowed(StateConflict):
    """Expected a finished task that can be reopened, but later work depends on it or it cannot be reopened.

    The task cannot be reopened, because the process has advanced or no snapshot was saved when it was completed.
    """

    code = "task_followed"


class TaskAlreadyClaimed(StateConflict):
    """Expected a task that nobody has taken, but another person has it.

    The task cannot be claimed, because it is assigned to another person.
    """

    code = "task_already_claimed"


class InstanceNotActive(StateConflict):
    """Expected a running process instance, but it has ended or is suspended.

    The process instance is in the wrong state for the command, for example ended or suspended.
    """

    code = "instance_not_active"


class JobNotLocked(StateConflict):
    """Expected a job locked by this worker, but it is finished or another worker has it.

    The worker does not hold the job's lease. The job has finished, or another worker has fetched it.
    """

    code = "job_not_locked"


class ConcurrentUpdate(StateConflict):
    """Expected the instance as it was read, but another command changed it meanwhile; try again.

    The transaction conflicted with another one and was rolled back. It is safe to retry.
    """

    code = "concurrent_update"


class DraftChanged(StateConflict):
    """Expected the draft as it was opened, but somebody has saved it meanwhile.

    Someone has changed the draft since the revision that the caller passed.
    """

    code = "draft_changed"


class DraftNotEditable(StateConflict):
    """Expected a draft in another state for this action.

    The draft's state does not allow the operation. For example, a proposed draft cannot be edited.
    """

    code = "draft_not_editable"


class IncidentStopsInstance(StateConflict):
    """Expected an incident that stops no instance, but this one does; retry it, or repair or cancel the instance.

    Closing the incident would leave its instance stopped, with nothing to show that.
    """

    code = "incident_stops_instance"


class VersionGetsStuck(StateConflict):
    """Expected a version in which every path continues, but instances get stuck in it; migrate to a corrected one.

    Undoing a migration would return an instance to a version that `Ports.refuse_stuck` refuses.
    """

    code = "version_gets_stuck"


class DraftOvertaken(StateConflict):
    """Expected a draft of the current version, but a newer version exists; merge the two first.

    A newer process version was deployed after the draft was created. Merge it with `uow.proposals.catch_up`.
    """

    code = "draft_overtaken"


class PurgeRefused(StateConflict):
    """Expected an instance that can be deleted, but it must stay; `reason` says why.

    A purge is not possible. `facts["reason"]` is a `PurgeObstacle`, such as `running` or `official_records`.
    """

    code = "purge_refused"


class IdempotencyMismatch(StateConflict):
    """Expected the same command under one idempotency key, but this one differs from the first.

    The idempotency key was already used with a different command, actor or arguments.
    """

    code = "idempotency_mismatch"


class NotAuthorized(EngineError):
    """Expected an actor with authority for this action, but the actor has none.

    The permission policy does not allow the actor to perform the operation.
    """

    code = "not_authorized"
    status = HTTPStatus.FORBIDDEN


class DecidedByOthers(NotAuthorized):
    """Expected data that people may correct, but only those who decide at a step may write its result.

    The command would complete a protected decision step, set its variables or send its message. See `Reserved`.
    """

    code = "decided_by_others"


class InvalidVariables(EngineError):
    """Expected variables that can be stored exactly, but some cannot.

    A variable has a value that the engine cannot store without loss.
    """

    code = "invalid_variables"
    status = HTTPStatus.UNPROCESSABLE_ENTITY


class LimitExceeded(EngineError):
    """Expected input within the configured limits, but it is larger.

    The input exceeds a size limit, such as one set in `EngineConfig`.
    """

    code = "limit_exceeded"
    status = HTTPStatus.REQUEST_ENTITY_TOO_LARGE


class InvalidArgument(EngineError):
    """Expected a well-formed argument, but it is not.

    An argument has the wrong type or an invalid value.
    """

    code = "invalid_argument"
    status = HTTPStatus.UNPROCESSABLE_ENTITY


class AsyncCallback(InvalidArgument):
    """Expected a plain function, but it would have to be awaited.

    A port or another callback is async, or returned something to await. `facts["callback"]` names it.
    """

    code = "async_callback"


class ChangeRefused(EngineError):
    """Expected a change that keeps the diagram's steps valid, but this one does not; `why` gives the reason.

    A diagram edit is not possible. `DiagramSteps` lists the reason codes.
    """

    code = "change_refused"


class ExpressionError(EngineError):
    """Expected a FEEL expression that can be evaluated, but it fails.

    A FEEL expression cannot be parsed or evaluated.
    """

    code = "expression_error"
    status = HTTPStatus.UNPROCESSABLE_ENTITY


class DatabaseUnavailable(EngineError):
    """Expected the database to answer, but it does not; nothing was changed, try again.

    The database is unreachable, busy, full or at the wrong schema revision; see `facts["reason"]`. If `facts` has
    `may_be_saved`, the connection was lost during the commit, so check the result before you retry.
    """

    code = "database_unavailable"
    status = HTTPStatus.SERVICE_UNAVAILABLE


class StateUnreadable(DatabaseUnavailable):
    """Expected instance state in this version's format, but a later version has written it; start that one.

    A newer release of the engine stored this process instance in a format that this release cannot read.
    """

    code = "state_unreadable"


class DeploymentRejected(EngineError):
    """The files failed validation; fix them and deploy again.

    The files failed validation. The `problems` attribute lists the errors and warnings.
    """

    code = "deployment_rejected"
    status = HTTPStatus.UNPROCESSABLE_ENTITY

    def __init__(self, problems: Sequence[Problem]) -> None:
        self.problems: tuple[Problem, ...] = tuple(problems)
        blocking = [problem for problem in problems if problem.severity == "error"] or problems
        summaries = [problem.summary for problem in blocking[:_MAX_LISTED_PROBLEMS]]
        if len(blocking) > _MAX_LISTED_PROBLEMS:
            summaries.append(f"and {len(blocking) - _MAX_LISTED_PROBLEMS} more")
        super().__init__(
            f"The files cannot be deployed, because validation found {self.counted}: {'; '.join(summaries)}"
        )

    @property
    def counted(self) -> str:
        """The number of problems as text, such as `1 error (and 2 warnings)`."""
        errors = sum(problem.severity == "error" for problem in self.problems)
        counts = {"error": errors, "warning": len(self.problems) - errors}
        phrases = [f"{count} {severity}{'' if count == 1 else 's'}" for severity, count in counts.items() if count]
        first, *rest = phrases or ["a problem"]
        return f"{first} (and {rest[0]})" if rest else first
