"""Describes the cancellation of a request for the page that takes entries back."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.workflows.organization.custom_cases import may_cancel_case, withdraw_case


def _load_case(read: Reading, instance_id: int) -> Entry:
    case = read.instances.get_many([str(instance_id)]).get(str(instance_id))
    if case is None or not may_cancel_case(read, case.id, current_user.actor):
        abort(404)
    return Entry(
        action=_("Cancel the case"),
        name=case.business_key or "",
        url=url_for("processes.new_matter"),
        done=_("The case is cancelled."),
        withdraw=lambda uow, reason: withdraw_case(uow, str(instance_id), reason),
        consequences=[_("The case ends permanently. Its completed steps stay on record.")],
    )


OWN_CASE: Final = Withdrawable("case", _load_case)
