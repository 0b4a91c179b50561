"""Checks that the mail server accepts email for the administrators, without sending any."""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, Status, failing, good, warning
from saanphaen.web.cli.doctor.report_email import read_receivers
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED
from saanphaen.web.core.outbound.smtp import MailUnavailable, check
from saanphaen.web.core.outbound.smtp.connection import invalid_addresses
from saanphaen.web.core.outbound.smtp.starttls import TLS_NOT_OFFERED
from saanphaen.web.core.text.notifications import describe_delivery_failure
from saanphaen.workflows.notifications.delivery.log import encode_failure

_INVALID: Final = "invalid_address"


def mail(settings: Settings, *, knows_receivers: bool) -> DoctorFinding:
    """Check the configured mail server. With `knows_receivers`, also check the administrators' addresses."""
    if not settings.smtp_url:
        return good("mail", _l("No mail server is set: nothing is sent by email."), configured=False)
    if invalid_addresses([settings.mail_from]):
        return failing("mail", _invalid("SAANPHAEN_MAIL_FROM", settings.mail_from), configured=True, reason=_INVALID)
    finding = _check_server(settings, knows_receivers=knows_receivers)
    if finding.status is Status.GOOD and (invalid := invalid_addresses(settings.audit_mail_to)):
        message = _invalid("SAANPHAEN_AUDIT_MAIL_TO", ", ".join(invalid))
        return warning("mail", message, configured=True, reason=_INVALID)
    return finding


def _check_server(settings: Settings, *, knows_receivers: bool) -> DoctorFinding:
    server = settings.mail_server
    placeholders = {"server": f"{server.host}:{server.port}", "sender": settings.mail_from}
    try:
        refused = check(server, settings.mail_from, read_receivers(settings) if knows_receivers else ())
    except MailUnavailable as error:
        message = _l("The mail server %(server)s does not accept mail.", **placeholders)
        if error.reason == "sender_refused":
            placeholders["sender"] += f" ({error.answer})"
            message = _l(
                "The mail server %(server)s accepts no mail from %(sender)s: see SAANPHAEN_MAIL_FROM.", **placeholders
            )
        if error.reason == "no_access":
            message = _l(
                "The mail server %(server)s does not accept name and password: see SAANPHAEN_SMTP_URL.", **placeholders
            )
        if error.reason.startswith(("oauth_", "proxy_", TLS_NOT_OFFERED, CERTIFICATE_REJECTED)):
            message = LazyString(describe_delivery_failure, encode_failure(error.reason, error.answer))
        return failing("mail", message, configured=True, reason=error.reason)
    if not refused:
        return good("mail", _l("The mail server %(server)s is responding.", **placeholders), configured=True)
    # Report a rejection by policy first, because it is the more serious kind.
    receiver, refusal = min(refused.items(), key=lambda rejection: rejection[1].code != "mail_policy")
    placeholders |= {"receiver": receiver, "answer": refusal.answer}
    facts = {"configured": True, "reason": refusal.code, "answer": refusal.answer}
    if refusal.code == _INVALID:
        message = _l("An administrator's email address is not valid: %(receiver)s. Correct it.", receiver=receiver)
        return warning("mail", message, **facts)
    if refusal.code != "mail_policy":
        message = _l(
            "The mail server %(server)s does not accept the address %(receiver)s (%(answer)s).", **placeholders
        )
        return warning("mail", message, **facts)
    message = _l(
        "A rule of the mail server %(server)s forbids email to %(receiver)s (%(answer)s). Ask its operator to let "
        "this machine send, or put a name and password into SAANPHAEN_SMTP_URL.",
        **placeholders,
    )
    return failing("mail", message, **facts)


def _invalid(setting: str, address: str) -> LazyString:
    return _l(
        "%(setting)s has an invalid address: %(address)s. Write it without a name, as in plans@example.go.th.",
        setting=setting,
        address=address,
    )
