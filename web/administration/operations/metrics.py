"""The `/metrics` endpoint for Prometheus. It has no personal data, and every label has a fixed set of values."""

from __future__ import annotations

import datetime as dt
import hmac
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from flask import Blueprint, Flask, Response, abort, current_app, request
from flask_babel import lazy_gettext as _l

from saanphaen.web.administration.backups.nightly_folder import last_sound_backup_at
from saanphaen.web.administration.operations.queue_backlogs import SearchQueueWatch, read_backlogs
from saanphaen.web.administration.operations.request_counts import BOUNDS, KINDS, RequestCounter
from saanphaen.web.administration.operations.worker_status import Backlog, SystemHealth, read_system_health
from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public

if TYPE_CHECKING:
    from prometheus_client import Metric

blueprint = Blueprint("metrics", __name__)
set_access_heading(blueprint, "everybody")
LOOPBACK: Final = frozenset({"127.0.0.1", "::1", "::ffff:127.0.0.1"})
_PROXY_HEADERS: Final = ("X-Forwarded-For", "Forwarded", "X-Real-IP", "Via")
_EXTENSION: Final = "saanphaen_metrics"


@dataclass(frozen=True, slots=True)
class _Observers:
    """What the web processes of a server measure together."""

    requests: RequestCounter
    search_queue: SearchQueueWatch


@dataclass(frozen=True, slots=True)
class _Snapshot:
    """The metrics of one response, as a Prometheus collector."""

    metrics: Sequence[Metric]

    def collect(self) -> Sequence[Metric]:
        return self.metrics


def install_metrics(app: Flask) -> None:
    """Start measuring the application's requests, including those of the API. Call this before the server forks."""
    counter = RequestCounter(app.wsgi_app)
    app.wsgi_app = counter  # type: ignore[method-assign]
    app.extensions[_EXTENSION] = _Observers(counter, SearchQueueWatch())


@blueprint.get("/metrics")
@public
@describe_route(_l("System metrics (with a token, or from this machine only)"), expect.ANYONE)
def show() -> Response:
    """Return the metrics to clients with the token, or to local clients if no token is set. Others get 404."""
    if not _may_read():
        abort(404)
    from prometheus_client import CONTENT_TYPE_LATEST, generate_latest

    settings = composition().settings
    observers: _Observers = current_app.extensions[_EXTENSION]
    with reading() as read:
        status = read_system_health(read)
        backlogs = {**status.backlogs, **read_backlogs(read.session, read.now, settings)}
        backlogs["search_index"] = observers.search_queue.read(read.session, read.now)
    metrics = [
        *_work_metrics(status, backlogs),
        *_request_metrics(observers.requests),
        *_backup_metrics(settings.backup_dir, status.now),
    ]
    return Response(generate_latest(_Snapshot(metrics)), content_type=CONTENT_TYPE_LATEST)


def _gauge(name: str, text: str, values: float | Mapping[str, float]) -> Metric:
    """Return a gauge with one value, or with one for each `kind`."""
    from prometheus_client.core import GaugeMetricFamily

    if not isinstance(values, Mapping):
        return GaugeMetricFamily(f"saanphaen_{name}", text, value=values)
    gauge = GaugeMetricFamily(f"saanphaen_{name}", text, labels=["kind"])
    for kind, value in values.items():
        gauge.add_metric([kind], value)
    return gauge


def _work_metrics(status: SystemHealth, backlogs: Mapping[str, Backlog]) -> Iterator[Metric]:
    yield _gauge("workers_alive", "Workers with a recent heartbeat.", status.alive)
    if status.silence is not None:
        yield _gauge("worker_heartbeat_age_seconds", "Seconds since any heartbeat.", status.silence.total_seconds())
    yield _gauge("due", "Work that is due and not done.", {kind: backlog.count for kind, backlog in backlogs.items()})
    ages = {kind: backlog.age(status.now) for kind, backlog in backlogs.items()}
    yield _gauge("due_oldest_seconds", "Seconds that the oldest due work has waited.", ages)
    given_up = {"incidents": status.open_incidents, "deliveries": status.dead_deliveries}
    yield _gauge("given_up", "What waits for an administrator.", given_up)


def _request_metrics(counter: RequestCounter) -> Iterator[Metric]:
    from prometheus_client.core import CounterMetricFamily, HistogramMetricFamily
    from prometheus_client.utils import floatToGoString

    requests = CounterMetricFamily("saanphaen_requests", "Answered requests.", labels=["kind", "status"])
    durations = HistogramMetricFamily("saanphaen_request_seconds", "The time taken to answer.", labels=["kind"])
    for kind in KINDS:
        totals = counter.totals(kind)
        for status, count in totals.by_status.items():
            requests.add_metric([kind, status], count)
        buckets = [*zip(map(floatToGoString, BOUNDS), totals.within_bounds, strict=True)]
        durations.add_metric([kind], buckets, totals.seconds)
    yield from (requests, durations)


def _backup_metrics(folder: Path | None, now: dt.datetime) -> Iterator[Metric]:
    """Yield the age of the last good backup, which is infinite if there is none. Without a folder, yield nothing."""
    if folder is None:
        return
    try:
        files = frozenset((path.name, path.stat().st_size, path.stat().st_ctime_ns) for path in folder.iterdir())
    except OSError:  # The folder is missing, or a file has just been deleted.
        made_at = last_sound_backup_at(folder)
    else:
        made_at = _last_backup_among(folder, files)
    age = max(0.0, (now - made_at).total_seconds()) if made_at else math.inf
    yield _gauge("backup_age_seconds", "Seconds since the last good backup was made.", age)


@lru_cache(maxsize=1)
def _last_backup_among(folder: Path, _files: frozenset[object]) -> dt.datetime | None:
    """Read the manifests, which list every uploaded file, only when the folder has changed."""
    return last_sound_backup_at(folder)


def _may_read() -> bool:
    token = composition().settings.metrics_token
    if token:
        sent_token = request.headers.get("Authorization", "").removeprefix("Bearer ")
        return hmac.compare_digest(sent_token.encode(errors="replace"), token.encode())
    # Behind a proxy that is not configured as trusted, every request appears to come from this machine.
    is_proxied = not composition().settings.trusted_proxies and any(name in request.headers for name in _PROXY_HEADERS)
    return request.remote_addr in LOOPBACK and not is_proxied
