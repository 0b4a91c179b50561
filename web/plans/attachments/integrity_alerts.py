"""Whoever comes upon sealed content that is not what its hash names alarms the administrators."""

from __future__ import annotations

from http import HTTPStatus

import structlog
from flask import Response, after_this_request

from engine import Actor, EngineError
from web.core.composition import is_prefetch, transact
from workflows.plans.content.storage.seal_monitor import tell_administrators
from workflows.plans.models import PlanFile

log = structlog.get_logger("web.plans")


def alarm(file: PlanFile, actor: Actor | None = None) -> None:
    """Tell them once a day, in a transaction of its own: the act that met the file is refused, or only reads."""
    file_id, sha256 = file.id, file.sha256

    @after_this_request
    def afterwards(answer: Response) -> Response:
        log.error("seal_broken", sha256=sha256)
        if is_prefetch():  # it may not write, so the click requests the page again and raises the alarm
            return Response(status=HTTPStatus.NO_CONTENT)
        try:
            transact(lambda uow: tell_administrators(uow, file_id), actor=actor)
        except EngineError:  # the page that says so must still arrive; the next reader tells them
            log.exception("seal_alarm_failed", sha256=sha256)
        return answer
