"""What the doctor asks the mail server: whether it takes our letters for the administrators; none is sent."""

from __future__ import annotations

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.cli.doctor.findings import Finding, failing, good, warning
from web.cli.doctor.report_email import read_receivers
from web.core.config.settings import Settings
from web.core.outbound.smtp import MailUnavailable, check
from web.core.text.notifications import trouble_in_words
from workflows.notifications.delivery.log import trouble_of


def mail(settings: Settings, *, knows_receivers: bool) -> Finding:
    """Ask the mail server, where one is set; for the administrators too, where the database tells who they are."""
    if not settings.smtp_url:
        return good("mail", _l("No mail server is set: nothing is sent by email."), configured=False)
    server = settings.mail_server
    told = {"server": f"{server.host}:{server.port}", "sender": settings.mail_from}
    try:
        refused = check(server, settings.mail_from, read_receivers(settings) if knows_receivers else ())
    except MailUnavailable as error:
        words = _l("The mail server %(server)s does not accept mail.", **told)
        if error.reason == "sender_refused":
            told["sender"] += f" ({error.answer})"
            words = _l("The mail server %(server)s accepts no mail from %(sender)s: see SAANPHAEN_MAIL_FROM.", **told)
        if error.reason == "no_access":
            words = _l("The mail server %(server)s does not accept name and password: see SAANPHAEN_SMTP_URL.", **told)
        if error.reason.startswith(("oauth_", "proxy_")):
            words = LazyString(trouble_in_words, trouble_of(error.reason, error.answer))
        return failing("mail", words, configured=True, reason=error.reason)
    if not refused:
        return good("mail", _l("The mail server %(server)s is responding.", **told), configured=True)
    receiver, refusal = min(refused.items(), key=lambda one: one[1].code != "mail_policy")
    told |= {"receiver": receiver, "answer": refusal.answer}
    facts = {"configured": True, "reason": refusal.code, "answer": refusal.answer}
    if refusal.code != "mail_policy":
        words = _l("The mail server %(server)s does not accept the address %(receiver)s (%(answer)s).", **told)
        return warning("mail", words, **facts)
    words = _l(
        "A rule of the mail server %(server)s forbids email to %(receiver)s (%(answer)s). Ask its operator to let "
        "this machine send, or put a name and password into SAANPHAEN_SMTP_URL.",
        **told,
    )
    return failing("mail", words, **facts)
