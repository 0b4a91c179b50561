"""The `/metrics` endpoint for Prometheus. It has no personal data, and every label has a fixed set of values."""

from __future__ import annotations

import hmac
from typing import TYPE_CHECKING, Final

from flask import Blueprint, Response, abort, request
from flask_babel import lazy_gettext as _l

from web.administration.operations.worker_status import SystemHealth, read_system_health
from web.core.composition import composition, reading
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.route_guards import public

if TYPE_CHECKING:
    from prometheus_client import CollectorRegistry

blueprint = Blueprint("metrics", __name__)
set_access_heading(blueprint, "everybody")
LOOPBACK: Final = frozenset({"127.0.0.1", "::1", "::ffff:127.0.0.1"})
_PROXY_HEADERS: Final = ("X-Forwarded-For", "Forwarded", "X-Real-IP", "Via")


@blueprint.get("/metrics")
@public
@describe_route(_l("System metrics (with a token, or from this machine only)"), expect.ANYONE)
def show() -> Response:
    """Return the metrics to clients with the token, or to local clients if no token is set. Others get 404."""
    if not _may_read():
        abort(404)
    with reading() as read:
        status = read_system_health(read)
    from prometheus_client import CONTENT_TYPE_LATEST, generate_latest

    return Response(generate_latest(registry_of(status)), content_type=CONTENT_TYPE_LATEST)


def registry_of(status: SystemHealth) -> CollectorRegistry:
    """Build the gauges. They are created for each request, so that all web processes report the same values."""
    from prometheus_client import CollectorRegistry, Gauge

    registry = CollectorRegistry()

    def gauge(name: str, text: str, value: float) -> None:
        Gauge(f"saanphaen_{name}", text, registry=registry).set(value)

    gauge("workers_alive", "Workers that have told of themselves lately.", status.alive)
    if status.silence is not None:
        age = status.silence.total_seconds()
        gauge("worker_heartbeat_age_seconds", "Seconds since a worker last told of itself.", age)
    due = Gauge("saanphaen_due", "Work that is due and not done.", ["kind"], registry=registry)
    oldest = Gauge(
        "saanphaen_due_oldest_seconds", "Seconds that the oldest due work has waited.", ["kind"], registry=registry
    )
    for kind, backlog in status.backlogs.items():
        due.labels(kind).set(backlog.count)
        oldest.labels(kind).set(backlog.age(status.now))
    dead = Gauge("saanphaen_given_up", "What waits for an administrator.", ["kind"], registry=registry)
    dead.labels("incidents").set(status.open_incidents)
    dead.labels("deliveries").set(status.dead_deliveries)
    return registry


def _may_read() -> bool:
    token = composition().settings.metrics_token
    if token:
        sent_token = request.headers.get("Authorization", "").removeprefix("Bearer ")
        return hmac.compare_digest(sent_token.encode(errors="replace"), token.encode())
    # Behind a proxy that is not configured as trusted, every request appears to come from this machine.
    is_proxied = not composition().settings.trusted_proxies and any(name in request.headers for name in _PROXY_HEADERS)
    return request.remote_addr in LOOPBACK and not is_proxied
