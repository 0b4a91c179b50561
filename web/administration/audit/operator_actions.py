"""The auditor's log of what operators confirmed on the server: the time after a jump, and the loss of an upload."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import AuditSearchResult, SearchableLog, parse_cursor
from saanphaen.web.administration.backups.models import OperatorAction, OperatorActionKind
from saanphaen.web.administration.backups.upload_names import describe_uploads
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.core.text.formatting import date_time

_ACTION_LABELS: Final[Mapping[str, LazyString]] = {
    OperatorActionKind.TIME_CONFIRMED: _l("Server time confirmed"),
    OperatorActionKind.LOSS_ACCEPTED: _l("Loss of a file accepted"),
    OperatorActionKind.FILE_RETURNED: _l("Lost file found again"),
}


def _find_actions(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    if criteria.person:  # An operator is an account of the server, and no person of the staff register.
        return []
    query = select(OperatorAction).where(*criteria.date_conditions(OperatorAction.at))
    if criteria.action:
        query = query.filter_by(kind=criteria.action)
    if cursor := parse_cursor(before, 1):
        query = query.where(OperatorAction.id < cursor[0])
    actions = read.session.scalars(query.order_by(OperatorAction.id.desc()).limit(limit)).all()
    hashes = {action.subject for action in actions if action.kind != OperatorActionKind.TIME_CONFIRMED}
    files = describe_uploads(read.session.connection(), hashes)
    return [
        AuditSearchResult(
            place=str(action.id),
            at=action.at,
            action=str(_ACTION_LABELS[action.kind]),
            actor_name=describe_command_line_author(action.operator) if action.operator else _("System"),
            about=files.get(action.subject) or _describe_jump(action.subject),
            comment=action.reason,
            proof=f"SHA-256 {action.subject}" if action.subject in files else "",
        )
        for action in actions
    ]


def _describe_jump(interval: str) -> str:
    before, after = (date_time(dt.datetime.fromisoformat(moment)) for moment in interval.split("/"))
    return str(_("The server's clock went from %(before)s to %(after)s.", before=before, after=after))


OPERATOR_LOG: Final = SearchableLog(
    endpoint="audit.server",
    title=_l("Server"),
    has_plan_filter=False,
    list_actions=lambda: [(str(kind), str(label)) for kind, label in _ACTION_LABELS.items()],
    find=_find_actions,
)
