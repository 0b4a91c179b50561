"""Whoever comes upon sealed content that is not what its hash names alarms the administrators."""

from __future__ import annotations

import structlog
from flask import Response, after_this_request

from engine import EngineError, UnitOfWork
from web.core.composition import transact
from workflows.notifications import MessageKind, Notice, notify
from workflows.notifications.proposals import approvers
from workflows.organization.roles import ADMIN
from workflows.plans.models import Document, Edition, PlanFile

log = structlog.get_logger("web.plans")


def alarm(file: PlanFile) -> None:
    """Tell them once a day, in a transaction of its own: the act that met the file is refused, or only reads."""
    document_id, edition_id, sha256 = file.document_id, file.edition_id, file.sha256

    def tell(uow: UnitOfWork) -> None:
        plan, edition = uow.session.get_one(Document, document_id), uow.session.get_one(Edition, edition_id)
        facts = {"seal": sha256, "edition": edition.number, "business_key": plan.plan_key, "as": "concerned"}
        key = f"seal:{edition_id}:{uow.now:%Y-%m-%d}"
        notices = [
            Notice(person_id=one, kind=MessageKind.STUCK, key=key, facts={**facts, "group": ADMIN}, urgent=True)
            for one in sorted(approvers(uow.session, uow.now))
        ]
        notify(uow.session, notices, now=uow.now)

    @after_this_request
    def afterwards(answer: Response) -> Response:
        log.error("seal_broken", sha256=sha256)
        try:
            transact(tell)
        except EngineError:  # the page that says so must still arrive; the next reader tells them
            log.exception("seal_alarm_failed", sha256=sha256)
        return answer
