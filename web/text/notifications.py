"""Notifications in words: their kinds, the names of their texts, and what became of a delivery."""

from __future__ import annotations

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from workflows.notifications import MessageKind
from workflows.notifications.states import DeliveryState

MESSAGE_KINDS: dict[MessageKind, LazyString] = {
    MessageKind.NEW_TASK: _l("A new task, or one that comes to you from others"),
    MessageKind.DUE_SOON: _l("A task becomes due"),
    MessageKind.DUE_TODAY: _l("A task is due today"),
    MessageKind.OVERDUE: _l("A task is late"),
    MessageKind.OVERDUE_BELOW: _l("A task of an office below is late"),
    MessageKind.DUE_MOVED: _l("A due date has moved"),
    MessageKind.PROPOSAL_WAITS: _l("A request waits for your approval"),
    MessageKind.PROPOSAL_DECIDED: _l("What you have proposed was decided on"),
    MessageKind.DRAFT_COMMENT: _l("A comment at a step of a draft, or its answer"),
    MessageKind.LEFT_OUT: _l("A plan goes on without your decision"),
    MessageKind.NOBODYS_TASK: _l("A task waits for a position in which nobody is"),
    MessageKind.STUCK: _l("A step is stuck, and you can mend it"),
    MessageKind.PLAN_RESULT: _l("A result on a plan"),
    MessageKind.OPINION_ANSWERED: _l("Your opinion was answered"),
    MessageKind.PLAN_OFFER: _l("A project is offered to a cluster, or has its answer"),
    MessageKind.PLAN_PART: _l("A part of a plan is handed in, or taken back"),
    MessageKind.OPINIONS_WAIT: _l("Opinions wait to be read"),
    MessageKind.PLAN_CUT: _l("The money of a project of your office is cut"),
    MessageKind.PLAN_COMMENT: _l("A comment on the content of a plan is for you, or yours is settled"),
    MessageKind.OWN_MATTER: _l("A matter that you have started is sent back, or is over"),
    MessageKind.TAKEN_BACK: _l("A task of yours is no longer needed, or was taken back"),
    MessageKind.ACTED_FOR: _l("An order to act for another that concerns you"),
    MessageKind.WAY_IN: _l("Somebody else has changed your name or your account"),
    MessageKind.INVITATION: _l("An invitation to sign in for the first time"),
    MessageKind.NEW_PASSWORD: _l("A link for a new password"),
}
"""The kinds of messages in words, as a person chooses among them."""
DELIVERY_STATES: dict[DeliveryState, LazyString] = {
    DeliveryState.WAITING: _l("to be sent"),
    DeliveryState.SENT: _l("sent"),
    DeliveryState.DEAD: _l("did not arrive"),
    DeliveryState.DROPPED: _l("not sent"),
    DeliveryState.REPEATED: _l("sent once more"),
}
DELIVERY_TROUBLES: dict[str, LazyString] = {
    "receiver_refused": _l("The other side does not know or take this address."),
    "message_refused": _l("The other side refused the message."),
    "no_address": _l("The person has no usable address for it, or has left."),
    "no_server": _l("The server did not answer, or ended the conversation."),
    "mail_policy": _l("A rule of the mail server forbids it, such as one against senders that it does not know."),
    "sender_refused": _l("The mail server takes nothing from the sender's address: see SAANPHAEN_MAIL_FROM."),
    "no_answer": _l("There was no answer, or only half of one."),
    "not_sent": _l("Something went wrong while it was sent: see the log of the worker."),
    "push_not_ready": _l("The key of web push cannot be used: see `saanphaen doctor`."),
    "push_refused": _l(
        "The push service does not accept the sender: the person may allow notices anew in their browser; see also"
        " SAANPHAEN_MAIL_FROM."
    ),
    "not_written": _l("The message could not be written: see the log of the worker."),
    "channel_off": _l("This way was not set up here."),
    "address_forbidden": _l("The address may not be asked from here."),
    "redirected": _l("The address leads on to another one, which nobody follows."),
    "gone": _l("The address no longer exists; it was taken out."),
    "no_access": _l("The service does not accept our key or password."),
    "too_many": _l("The service takes no more at present: the quota is used up."),
    "muted": _l("The person wants to hear nothing about this plan for a while."),
    "slow": _l("The others took too long; it comes next."),
    "other_key": _l("The worker has another secret key than the pages: see SAANPHAEN_SECRET_KEY."),
    "link_over": _l("The link had ended before it was to leave."),
    "replaced": _l("A newer link has taken its place."),
    "over": _l("The task was over before it was to leave."),
    "elsewhere": _l("Somebody else had the task before it was to leave."),
    "told_anew": _l("A newer message about the task has taken its place."),
    "read": _l("The person had seen it in the system before it was to leave."),
    "withdrawn": _l("What it told of was taken back before it was to leave."),
    "settled": _l("Somebody had decided before it was to leave."),
}
"""Why a message has not left or arrived, by the code that its delivery keeps."""
MESSAGE_TEXTS: dict[str, LazyString] = {
    "message": _l("One message"),
    "digest": _l("The morning summary"),
    "new_tasks": _l("Several new tasks"),
    **{str(kind): words for kind, words in MESSAGE_KINDS.items()},
}
"""The texts of messages by name: those that all share, then one for each kind that wants its own."""


def trouble_in_words(trouble: str) -> str:
    """Say what went wrong with a delivery, with the numbers that a mail server answered."""
    code, _space, answer = trouble.partition(" ")
    words = str(DELIVERY_TROUBLES.get(code, code))
    return f"{words} ({answer})" if answer else words
