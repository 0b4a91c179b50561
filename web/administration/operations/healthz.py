"""`/healthz`: whether people can work, for load balancers; and whether what falls due is done, for monitoring."""

from __future__ import annotations

from http import HTTPStatus
from typing import Final

from flask import Blueprint, Response, jsonify, request
from sqlalchemy.exc import DBAPIError

from engine import DatabaseUnavailable
from web.administration.operations.worker_monitor import look
from web.core.composition import reading
from web.core.config.databases import is_read_only
from web.core.error_pages.error_handlers import RETRY_AFTER
from web.core.permissions.route_guards import public

blueprint = Blueprint("health", __name__)
_SILENT: Final = "worker_silent"


@blueprint.get("/healthz")
@public
def healthz() -> Response:
    """Answer 200 while the database can be read, else 503 with the reason; nothing about anybody.

    Beside a silent worker, or a database that takes no changes, the pages are still of use, so that these make the
    answer `degraded` only; monitoring asks `/healthz?worker=required`, which answers 503 then.
    """
    try:
        with reading() as read:
            workers, now, due = look(read.session, read.now), read.now, read.jobs.earliest_due()
            only_reads = is_read_only(read.session.connection())
    except DatabaseUnavailable as error:
        return _answer({"status": "unavailable", "reason": f"database_{error.facts.get('reason', 'unreachable')}"})
    except DBAPIError:  # such as a table of ours that is missing
        return _answer({"status": "unavailable", "reason": "database_unreachable"})
    age = round(workers[0].silence.total_seconds()) if workers else None
    alive = any(worker.lives for worker in workers)
    told: dict[str, object] = {
        "status": "ok",
        "database": "read_only" if only_reads else "ok",
        "worker": {"heartbeat_age_seconds": age, "alive": alive},
        "oldest_due_seconds": max(0, round((now - due).total_seconds())) if due is not None else 0,
    }
    if only_reads or not alive:
        told |= {"status": "degraded", "reason": "database_read_only" if only_reads else _SILENT}
        if request.args.get("worker") == "required":
            told["status"] = "unavailable"
    return _answer(told)


def _answer(told: dict[str, object]) -> Response:
    answer = jsonify(told)
    if told["status"] == "unavailable":
        answer.status_code = HTTPStatus.SERVICE_UNAVAILABLE
        answer.headers["Retry-After"] = RETRY_AFTER
    return answer
