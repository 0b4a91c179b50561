"""The entries of this area that can be taken back: agreements, deliveries, committee meetings and their typed items."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.participation.committees.page import load_meeting
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.permissions import readable_item
from saanphaen.workflows.participation.partnerships import commands, deliveries
from saanphaen.workflows.participation.partnerships.models import Commitment, PartnerDelivery
from saanphaen.workflows.participation.partnerships.queries import readable_partnership
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess


def _agreement(read: Reading, partnership_id: int) -> Entry:
    access = current_access(PlanningOfficeAccess)
    partnership = readable_partnership(read.session, partnership_id, access)
    access.require_write(partnership.unit)
    return Entry(
        action=_("Cancel the agreement"),
        name=partnership.title,
        url=url_for("partnerships.show", partnership_id=partnership_id),
        done=_("The agreement is cancelled."),
        withdraw=lambda uow, reason: commands.withdraw(uow, partnership_id, reason),
        consequences=[
            _("Use this for an abandoned proposal or a wrong entry. It leaves all totals, and this is final.")
        ],
    )


def _delivery(read: Reading, delivery_id: int) -> Entry:
    access = current_access(PlanningOfficeAccess)
    delivery = read.session.get(PartnerDelivery, delivery_id) or abort(404)
    partnership_id = read.session.get_one(Commitment, delivery.commitment_id).partnership_id
    partnership = readable_partnership(read.session, partnership_id, access)
    deliveries.find_delivery(partnership, delivery_id, access)
    amount = _("%(amount)s baht", amount=format_baht(delivery.amount)) if delivery.amount else ""
    return Entry(
        action=_("Withdraw this delivery"),
        name=" · ".join(filter(None, (partnership.title, long_date(delivery.delivered_on), amount))),
        url=url_for("partnerships.show", partnership_id=partnership_id),
        done=_("The entry is withdrawn."),
        withdraw=lambda uow, reason: deliveries.withdraw_delivery(uow, partnership_id, delivery_id, reason),
        consequences=[_("The delivery no longer counts in any total.")],
    )


def _meeting(read: Reading, meeting_id: int) -> Entry:
    meeting = load_meeting(read, meeting_id, write=True)
    return Entry(
        action=_("Cancel the meeting"),
        name=f"{_('Committee meeting %(number)s', number=meeting.number)} · {long_date(meeting.day)}",
        url=url_for("committees.show", meeting_id=meeting_id),
        done=_("Meeting cancelled"),
        withdraw=lambda uow, reason: meetings.cancel(uow, meeting_id, " ".join(reason.split())),
        consequences=[_("Items without a resolution return to the waiting list.")],
    )


def _agenda_item(read: Reading, item_id: int) -> Entry:
    access = current_access(ParticipationAccess)
    meeting, item = readable_item(read.session, item_id, access)
    access.require_write(meeting.unit)
    return Entry(
        action=_("Withdraw the item"),
        name=item.title,
        url=url_for("committees.index", unit=meeting.unit),
        done=_("The entry is withdrawn."),
        withdraw=lambda uow, reason: agenda.withdraw_item(uow, item_id, reason),
        consequences=[_("The item no longer waits for the committee. Earlier agendas and minutes keep it.")],
    )


WITHDRAWABLE: Final = (
    Withdrawable(commands.AGREEMENT_ENTRY, _agreement),
    Withdrawable(deliveries.DELIVERY_ENTRY, _delivery),
    Withdrawable(meetings.MEETING_ENTRY, _meeting),
    Withdrawable(agenda.ITEM_ENTRY, _agenda_item),
)
