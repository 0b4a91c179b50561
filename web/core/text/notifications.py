"""Labels for notification kinds, message templates and delivery results."""

from __future__ import annotations

import datetime as dt

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED
from saanphaen.web.core.text.certificates import describe_certificate_problem
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.states import DeliveryState

MESSAGE_KINDS: dict[MessageKind, LazyString] = {
    MessageKind.NEW_TASK: _l("A new task, or one that comes to you from others"),
    MessageKind.DUE_SOON: _l("A task is due soon"),
    MessageKind.DUE_TODAY: _l("A task is due today"),
    MessageKind.OVERDUE: _l("A task is late"),
    MessageKind.OVERDUE_BELOW: _l("A task in an office you supervise is late"),
    MessageKind.DUE_MOVED: _l("A due date has moved"),
    MessageKind.PROPOSAL_WAITS: _l("A request is waiting for your approval"),
    MessageKind.PROPOSAL_DECIDED: _l("Your proposal has been decided"),
    MessageKind.DRAFT_COMMENT: _l("A comment at a step of a draft, or its answer"),
    MessageKind.NOT_MIGRATED: _l("A migration that you requested has left cases behind"),
    MessageKind.LEFT_OUT: _l("A plan continues without your decision"),
    MessageKind.NOBODYS_TASK: _l("A task is waiting for a vacant position"),
    MessageKind.STUCK: _l("A step is stuck, and you can fix it"),
    MessageKind.PLAN_RESULT: _l("A decision on a plan"),
    MessageKind.OPINION_ANSWERED: _l("Your opinion was answered"),
    MessageKind.PLAN_OFFER: _l("A project is proposed, or has its answer"),
    MessageKind.PLAN_PART: _l("A part of a plan is handed in, or its assignment is withdrawn"),
    MessageKind.OPINIONS_WAIT: _l("Opinions need your attention"),
    MessageKind.DATA_SUBSCRIPTION: _l("A subscribed dataset has changed or cannot be read"),
    MessageKind.PLAN_CUT: _l("The budget of a project of your office is cut"),
    MessageKind.PLAN_UNDO: _l("Somebody undoes your change to a plan"),
    MessageKind.TASK_NOTE: _l("A comment, question or request for time on a task concerns you"),
    MessageKind.PLAN_COMMENT: _l("A comment on the content of a plan is for you, or yours is resolved"),
    MessageKind.BUDGET_EVENT: _l("A budget is screened, cut, allotted, carried over or lapses"),
    MessageKind.RELEASE_OUTDATED: _l("Published budget figures or progress are withdrawn"),
    MessageKind.PROCESS_NOTICE: _l("A process sends a notice to your position"),
    MessageKind.OWN_MATTER: _l("A case that you have started is sent back, or is over"),
    MessageKind.TAKEN_BACK: _l("A task of yours is no longer needed, or was cancelled"),
    MessageKind.ACTED_FOR: _l("An order to act for another that concerns you"),
    MessageKind.WAY_IN: _l("Somebody else has changed your name or your account"),
    MessageKind.INVITATION: _l("An invitation to sign in for the first time"),
    MessageKind.NEW_PASSWORD: _l("A link for a new password"),
}
"""The labels of the message kinds, as users see them in their preferences."""
DELIVERY_STATES: dict[DeliveryState, LazyString] = {
    DeliveryState.WAITING: _l("to be sent"),
    DeliveryState.SENT: _l("sent"),
    DeliveryState.DEAD: _l("not delivered"),
    DeliveryState.DROPPED: _l("not sent"),
    DeliveryState.REPEATED: _l("resent"),
}
DELIVERY_TROUBLES: dict[str, LazyString] = {
    "receiver_refused": _l("The receiving server does not recognise or accept this address."),
    "message_refused": _l("The receiving server rejected the message."),
    "no_address": _l("The person has no usable address for it, or has left."),
    "invalid_address": _l("The email address is not valid. Correct it, and send the message again."),
    "no_server": _l("The server did not respond, or closed the connection."),
    "mail_policy": _l("A rule of the mail server forbids it, such as one against senders that it does not know."),
    "sender_refused": _l("The mail server rejects the sender's address: see SAANPHAEN_MAIL_FROM."),
    "no_answer": _l("The response was missing or incomplete."),
    "not_sent": _l("Something went wrong while it was sent: see the worker log."),
    "push_not_ready": _l("The key of web push cannot be used: see `saanphaen doctor`."),
    "push_refused": _l(
        "The push service does not accept the sender: the person may allow notifications again in their browser; see "
        "also SAANPHAEN_MAIL_FROM."
    ),
    "not_written": _l("The message could not be generated: see the worker log."),
    "channel_off": _l("This channel is not configured."),
    "address_forbidden": _l("Requests to this address are not allowed."),
    "redirected": _l("The address redirects elsewhere, and redirects are not followed."),
    "gone": _l("The address no longer exists; it was removed."),
    "no_access": _l("The service does not accept our key or password."),
    "too_many": _l("The service is receiving too many requests and has asked us to wait."),
    "line_quota": _l("LINE's monthly quota is used up, and no other channel reaches this person."),
    "line_quota_rerouted": _l("LINE's monthly quota is used up, so the message goes by another channel."),
    "proxy_failed": _l("The outbound proxy is unreachable or refuses the request: check HTTPS_PROXY and its password."),
    "proxy_unsupported": _l("The proxy URL must have the form http://user:password@host:port: see HTTPS_PROXY."),
    "host_unchecked": _l(
        "This machine cannot resolve the host to check that it is public. If you trust the host, list it in "
        "SAANPHAEN_WEBHOOK_HOSTS or SAANPHAEN_PUSH_HOSTS."
    ),
    "oauth_unavailable": _l("The email provider did not return an access token: see SAANPHAEN_SMTP_OAUTH_TOKEN_URL."),
    "oauth_refused": _l(
        "The email provider refuses to issue an access token. Check the SAANPHAEN_SMTP_OAUTH settings: the client "
        "secret or refresh token may have expired."
    ),
    "oauth_rejected": _l(
        "The mail server rejects the access token. Check that the application may use the mailbox and that SMTP AUTH "
        "is enabled for it."
    ),
    "oauth_not_offered": _l("The mail server does not offer XOAUTH2: see SAANPHAEN_SMTP_URL."),
    "tls_not_offered": _l(
        "The mail server does not offer encryption (STARTTLS), so neither a password nor email was sent. Ask its "
        "operator to enable it, or use smtps:// in SAANPHAEN_SMTP_URL."
    ),
    "muted": _l("The person has muted this plan."),
    "slow": _l("Earlier messages took too long. This one is next."),
    "other_key": _l("The worker and the web server have different secret keys: see SAANPHAEN_SECRET_KEY."),
    "link_over": _l("The link expired before the message was sent."),
    "replaced": _l("The link was cancelled or replaced before the message was sent."),
    "uninvited": _l("The invitation was cancelled before the message was sent."),
    "note_settled": _l("The note was answered, replaced or withdrawn before the message was sent."),
    "over": _l("The task ended before the message was sent."),
    "elsewhere": _l("The task went to someone else before the message was sent."),
    "changed_hands": _l("The task was claimed, released or restored again before the message was sent."),
    "date_moved": _l("The due date was moved or paused before the message was sent."),
    "date_passed": _l("The due date passed before this reminder of it was sent."),
    "unblocked": _l("The task had ended, or somebody could do it again, before the message was sent."),
    "told_anew": _l("A newer message about the task has taken its place."),
    "read": _l("The person saw it in the system before the message was sent."),
    "withdrawn": _l("The action was withdrawn before the message was sent."),
    "settled": _l("Someone made the decision before the message was sent."),
}
"""Explanations of why a message was not sent or delivered, by the code stored with its delivery."""
LINE_QUOTA_ADVICE = _l(
    "LINE's monthly quota is used up. Messages go by email or another channel where possible, until next month or "
    "until you raise the quota in LINE Official Account Manager."
)
MESSAGE_TEXTS: dict[str, LazyString] = {
    "message": _l("One message"),
    "digest": _l("The morning summary"),
    "new_tasks": _l("Several new tasks"),
    **{str(kind): label for kind, label in MESSAGE_KINDS.items()},
}
"""The labels of the message templates: first the shared ones, then an optional one for each kind."""


def describe_delivery_failure(trouble: str) -> str:
    """Explain a failed delivery, including any status codes from the mail server."""
    code, _space, server_status = trouble.partition(" ")
    if code == CERTIFICATE_REJECTED:
        return describe_certificate_problem(server_status)
    is_temporary = code in {"receiver_refused", "message_refused"} and server_status.startswith("4")
    explanation = (
        _("The mail server could not take the message at that time. Such a refusal is temporary.")
        if is_temporary
        else str(DELIVERY_TROUBLES.get(code, code))
    )
    return f"{explanation} ({server_status})" if server_status else explanation


def describe_clock_jump(before: dt.datetime, after: dt.datetime) -> str:
    """Tell an administrator that deleting is paused after a jump of the system clock, and how to resume it."""
    return str(
        _(
            "The server's clock went from %(before)s to %(after)s, so expired data and old backups are not deleted."
            " This also happens after a long shutdown or the restore of an old backup. On the server, correct the clock"
            " if it is wrong, then run `saanphaen time confirm`.",
            before=long_date(before),
            after=long_date(after),
        )
    )
