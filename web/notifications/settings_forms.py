"""The forms and inputs of the notification settings page."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.inputs import Action, Code, Many, OneOf, Parameter, QueryOrAction
from saanphaen.web.core.outbound.http_client import AddressForbidden, check_url
from saanphaen.web.core.record_forms import Choice, Form, Text
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.notifications.preference_commands import MAX_ADDRESSES, TooManyAddresses, mute
from saanphaen.workflows.notifications.preferences import NewTaskTiming, QuietHours
from saanphaen.workflows.notifications.template_syntax import LANGUAGES

HOURS: Final = tuple(dt.time(hour) for hour in range(24))
MUTE_DAYS: Final = (7, 14, 30, 90)
MAX_KEY_LENGTH: Final = 200
_RECENT_MESSAGE_LIMIT: Final = 100
_HOURS_BY_TEXT: Final = {hour.isoformat("minutes"): hour for hour in HOURS}


class PreferenceChoices(Action):
    """The ticked boxes and selected options of a person's preferences."""

    ticked = Many(str, name="tell")  # Each value is `<kind>:<channel>`.
    digest = Code()
    new_tasks = OneOf(NewTaskTiming)
    quiet_from = OneOf(_HOURS_BY_TEXT)
    quiet_to = OneOf(_HOURS_BY_TEXT)
    language = OneOf(LANGUAGES)

    def quiet_hours(self) -> QuietHours | None:
        """Return the quiet hours, if two different hours are selected."""
        start = self.quiet_from
        end = self.quiet_to
        return QuietHours(_HOURS_BY_TEXT[start], _HOURS_BY_TEXT[end]) if start and end and start != end else None


class MuteSubject(QueryOrAction):
    """The business key of the plan or cycle to mute or unmute."""

    about = Code(limit=MAX_KEY_LENGTH)


class MuteForm(Form):
    """Mutes a plan or cycle about which the user was recently notified."""

    about = Choice[str](_l("Plan or cycle"))
    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH)
    duration = Choice[str](_l("For how long"), required=False, one_of=True, empty=str(MUTE_DAYS[0]), name="days")

    def __init__(self, read: Reading) -> None:
        self.subjects = _recent_subjects(read, current_user.person_id, key=MuteSubject().about)
        super().__init__({"about": next(iter(self.subjects), None), "duration": "14"})
        self.change("about", choices=self.subjects)
        self.change(
            "duration", choices={str(days): ngettext("%(num)d day", "%(num)d days", days) for days in MUTE_DAYS}
        )

    @override
    def submission(self) -> Submission:
        """Ignore a duration that is not offered, so that the shortest one applies."""
        submission = super().submission()
        offered = set(map(str, MUTE_DAYS))
        return {**submission, "days": [days for days in submission.get("days", []) if days in offered]}

    def save(self, uow: UnitOfWork) -> None:
        """Mute the subject from today."""
        until = day_of(uow.now) + dt.timedelta(days=int(self.duration))
        mute(uow.session, current_user.person_id, self.about, reason=self.reason, until=until, now=uow.now)


class WebhookForm(Form):
    """The URL that receives a person's notifications."""

    url = Text(_l("Webhook URL"), limit=1000, attributes={"placeholder": "https://", "inputmode": "url"})

    @override
    def check(self, _read: Reading, /) -> None:
        try:
            check_url(self.url, composition().settings.webhook_hosts)
        except AddressForbidden:
            self.add_error("url", _("Enter an https:// URL that the system operator allows."))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, TooManyAddresses):
            self.add_error("url", too_many_addresses_message())
        else:
            super().show_refusal(error)


class PushSubscription(Action):
    """The endpoint and the keys that a browser's push service has issued."""

    endpoint = Code()
    p256dh = Code(limit=MAX_KEY_LENGTH)
    auth = Code(limit=MAX_KEY_LENGTH)
    name = Code(limit=MAX_KEY_LENGTH)


class AddressRemoval(Action):
    """The address to remove."""

    address = Parameter(int, default=0)


def too_many_addresses_message() -> str:
    """Explain that the person cannot add another address."""
    return str(_("You already have %(count)s addresses. Remove one first.", count=MAX_ADDRESSES))


def _recent_subjects(read: UnitOfWork, person: str, *, key: str) -> dict[str, str]:
    """Return the titles of the plans and cycles in a person's recent notifications, with `key` first if present."""
    messages = list_notifications(read.session, person, limit=_RECENT_MESSAGE_LIMIT)
    keys = dict.fromkeys(
        business_key for message in messages if isinstance(business_key := message.facts.get("business_key"), str)
    )
    subjects = composition().panels.subjects(read, list(keys))
    preselected = [key] if key in subjects else []
    return {
        subject_key: subjects[subject_key].title
        for subject_key in dict.fromkeys([*preselected, *keys])
        if subject_key in subjects
    }
