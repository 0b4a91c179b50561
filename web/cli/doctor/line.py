"""Checks the token and the monthly quota of the LINE messenger account, without sending a message."""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.notifications import LINE_QUOTA_ADVICE, describe_delivery_failure
from saanphaen.web.notifications.delivery.line_api import LineApi, LineError
from saanphaen.workflows.notifications.delivery.log import encode_failure

_WARN_AT: Final = 0.8  # of the monthly quota


def line(settings: Settings) -> DoctorFinding:
    """Ask LINE how many messages the account has sent this month."""
    try:
        quota = LineApi(settings).quota()
    except LineError as error:
        why = LazyString(describe_delivery_failure, encode_failure(error.reason, error.answer))
        message = _l("The LINE account could not be checked. %(why)s", why=why)
        if error.reason == "no_access":
            message = _l("LINE rejects the channel access token. Issue a new one and set SAANPHAEN_LINE_TOKEN.")
        report = warning if error.reason == "too_many" else failing
        return report("line", message, reason=error.reason, kind=error.kind)
    facts = {"used": quota.used, "limit": quota.limit}
    if quota.limit is None:
        return good("line", _l("LINE accepts the token, and the account has no monthly limit."), **facts)
    if quota.is_exhausted:
        return failing("line", LINE_QUOTA_ADVICE, **facts)
    if quota.used >= quota.limit * _WARN_AT:
        message = _l(
            "LINE's monthly quota is nearly used up: %(used)s of %(limit)s messages. You can raise it in LINE "
            "Official Account Manager.",
            **facts,
        )
        return warning("line", message, **facts)
    return good("line", _l("LINE accepts the token. Messages this month: %(used)s of %(limit)s.", **facts), **facts)
