"""Renders an email template with sample data, so that an administrator sees it as its recipients will."""

from __future__ import annotations

import uuid
from typing import Final

from flask import url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_login import current_user

from web.core.composition import Reading
from web.core.panels import Subject
from web.notifications.account_mails import fill_account_letter
from web.notifications.deputy_texts import IN_ONES_NAME
from web.notifications.mail_rendering import Letter, fill_in
from web.notifications.template_language import Text
from web.text.areas import area_name
from web.text.ladders import role_words
from workflows.calendar import day_of, read_calendar
from workflows.notifications.channels import Channel
from workflows.notifications.custom_texts import MESSAGE
from workflows.notifications.dispatch import Parcel
from workflows.notifications.kinds import OF_ACCOUNTS, OF_PROCESSES, MessageKind, WayIn
from workflows.notifications.messages import Message
from workflows.notifications.template_syntax import DIGEST, NEW_TASKS
from workflows.organization.geography import NATION
from workflows.organization.roles import ADMIN

_SHARED: Final = {MESSAGE: MessageKind.DUE_SOON, DIGEST: MessageKind.DUE_SOON, NEW_TASKS: MessageKind.NEW_TASK}
_DAYS_LEFT: Final = {MessageKind.OVERDUE: -1, MessageKind.OVERDUE_BELOW: -1, MessageKind.DUE_TODAY: 0}
_PROVINCE: Final = "TH-52"
_PLAN_KEY: Final = "preview"


def preview_email(read: Reading, name: str, language: str, text: Text) -> Letter:
    """Return the email that the template `name` gives for a sample plan, addressed to the signed-in user."""
    with force_locale(language):
        kind = _SHARED.get(name) or MessageKind(name)
        samples = [_sample_facts(read, kind)]
        if name in {DIGEST, NEW_TASKS}:
            samples.append({**samples[0], "name": _("Hold the public hearing"), "task_id": "second"})
        parcel = Parcel(
            id=0,
            key=uuid.UUID(int=0),
            person=current_user.person_id,
            channel=Channel.EMAIL,
            language=language,
            digest=name == DIGEST,
            attempts=1,
            since=read.now,
            until=read.now,
            messages=tuple(
                Message(id=number, kind=kind, facts=facts, created_at=read.now, read_at=None)
                for number, facts in enumerate(samples)
            ),
        )
        if kind in OF_ACCOUNTS:
            return fill_account_letter(read, parcel, text, url=url_for("accounts.sign_in", _external=True))
        unit = _("%(name)s Province", name=area_name(_PROVINCE))
        plan = Subject(_("Development plan of %(unit)s", unit=unit), unit)
        return fill_in(read, parcel, text, subjects={_PLAN_KEY: plan})


def _sample_facts(read: Reading, kind: MessageKind) -> dict[str, object]:
    """Return the facts that the sentence of this kind of message needs."""
    calendar, me = read_calendar(read.session, (NATION,)), current_user.person_id
    day = calendar.days_off.shift(day_of(read.now), _DAYS_LEFT.get(kind, 3))
    due, note = calendar.due_moment(day).isoformat(), _("Time for a second reading")
    if kind in OF_PROCESSES:
        step = _("Hold the public hearing")
        return {"name": _("Preparing a provincial plan"), "note": note, "result": "approved", "step": step}
    if kind in OF_ACCOUNTS:
        return {"account": current_user.login, "until": due, "by": me}
    if kind in IN_ONES_NAME:
        people = {"person": me, "by": me, "approved_by": me}
        return {"name": "2145/2567", "what": WayIn.SLIP, "group": ADMIN, "from": due, **people}
    project = _("Community tourism project")
    by_kind: dict[MessageKind, dict[str, object]] = {
        MessageKind.OVERDUE_BELOW: {"as": "superior", "group": f"governor@{_PROVINCE}"},
        MessageKind.DUE_MOVED: {"reason": _("The Cabinet announced an extra holiday")},
        MessageKind.LEFT_OUT: {"reason": _("The committee could not meet in time"), "basis": _("Order 2145/2567")},
        MessageKind.NOBODYS_TASK: {"title": role_words("province_office_head")},
        MessageKind.PLAN_RESULT: {"body": "cabinet", "outcome": "approve", "next": "announce"},
        MessageKind.OPINION_ANSWERED: {"answers": {"accepted": 2, "declined": 1}},
        MessageKind.OPINIONS_WAIT: {"count": 3, "read_by": day.isoformat()},
        MessageKind.PLAN_PART: {"name": project},
        MessageKind.PLAN_OFFER: {"name": project, "province": _PROVINCE},
        MessageKind.DATA_SUBSCRIPTION: {"name": _("Registered population")},
        MessageKind.PLAN_CUT: {"name": project},
        MessageKind.PLAN_COMMENT: {"name": project, "note": _("Please check the budget.")},
        MessageKind.OWN_MATTER: {"how": "returned"},
        MessageKind.TAKEN_BACK: {"how": "withdrawn"},
    }
    task = {"name": _("Draft the provincial plan"), "due": due, "rung": -3, "working_days_late": 1}
    return {"business_key": _PLAN_KEY, **task, **by_kind.get(kind, {})}
