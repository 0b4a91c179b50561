"""The `/healthz` endpoint. Load balancers use it to check the web server, and monitoring to check the workers."""

from __future__ import annotations

from http import HTTPStatus
from typing import Final

from flask import Blueprint, Response, jsonify
from flask_babel import lazy_gettext as _l
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.administration.operations.worker_monitor import monitored_workers
from saanphaen.web.core.composition import reading
from saanphaen.web.core.config.databases import is_read_only
from saanphaen.web.core.error_pages.error_handlers import RETRY_AFTER
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public

blueprint = Blueprint("health", __name__)
set_access_heading(blueprint, "everybody")
_SILENT: Final = "worker_silent"


class HealthQuery(Query):
    """Whether the check also requires a worker."""

    worker = Code()


@blueprint.get("/healthz")
@public
@describe_route(_l("System health check"), expect.ANYONE)
def healthz() -> Response:
    """Return 200 while the database is readable, or else 503 with the reason. No personal data is included.

    The web interface is still useful without a worker or with a read-only database, so those cases only set the status
    to `degraded`. Monitoring requests `/healthz?worker=required`, which returns 503 for them too.
    """
    try:
        with reading() as read:
            workers = monitored_workers(read.session, read.now)
            now = read.now
            due = read.jobs.earliest_due()
            read_only = is_read_only(read.session.connection())
    except DatabaseUnavailable as error:
        return _json_response(
            {"status": "unavailable", "reason": f"database_{error.facts.get('reason', 'unreachable')}"}
        )
    except DBAPIError:  # for example, a missing table
        return _json_response({"status": "unavailable", "reason": "database_unreachable"})
    age = round(workers[0].silence.total_seconds()) if workers else None
    alive = any(worker.is_alive for worker in workers)
    body: dict[str, object] = {
        "status": "ok",
        "database": "read_only" if read_only else "ok",
        "worker": {"heartbeat_age_seconds": age, "alive": alive},
        "oldest_due_seconds": max(0, round((now - due).total_seconds())) if due is not None else 0,
    }
    if read_only or not alive:
        body |= {"status": "degraded", "reason": "database_read_only" if read_only else _SILENT}
        if HealthQuery().worker == "required":
            body["status"] = "unavailable"
    return _json_response(body)


def _json_response(body: dict[str, object]) -> Response:
    response = jsonify(body)
    if body["status"] == "unavailable":
        response.status_code = HTTPStatus.SERVICE_UNAVAILABLE
        response.headers["Retry-After"] = RETRY_AFTER
    return response
