"""Alerts the administrators when a request finds that an edition is damaged.

A frozen edition is damaged if its content no longer matches its hash.
"""

from __future__ import annotations

from http import HTTPStatus

import structlog
from flask import Response, after_this_request

from saanphaen.engine import Actor, EngineError
from saanphaen.web.core.composition import is_prefetch, transact
from saanphaen.workflows.plans.content.storage.seal_monitor import notify_broken_seal
from saanphaen.workflows.plans.models import PlanFile

log = structlog.get_logger(__name__)


def report_broken_seal(file: PlanFile, actor: Actor | None = None) -> None:
    """Notify the administrators after the request, at most once a day.

    This needs its own transaction, because the request that found the file is rejected or read-only.
    """
    file_id = file.id
    sha256 = file.sha256

    @after_this_request
    def afterwards(answer: Response) -> Response:
        log.error("seal_broken", sha256=sha256)
        if is_prefetch():  # A prefetch may not write. The click requests the page again and sends the alert.
            return Response(status=HTTPStatus.NO_CONTENT)
        try:
            transact(lambda uow: notify_broken_seal(uow, file_id), actor=actor)
        except EngineError:  # The error page must still be sent. The next reader triggers the alert.
            log.exception("seal_alarm_failed", sha256=sha256)
        return answer
