"""Gives each mailbox for audit anchors its own record of delivery. Earlier releases kept one for all of them."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.administration.audit.anchors.delivery import anchor_delivery_channels
from saanphaen.web.administration.audit.anchors.export_folder import FOLDER_CHANNEL
from saanphaen.web.administration.audit.anchors.models import AnchorDelivery
from saanphaen.web.conversions.conversion import Conversion, Installation

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _shared_channel(read: UnitOfWork) -> Iterable[str]:
    return read.session.scalars(select(AnchorDelivery.channel).filter_by(channel="mail"))


def _split_channel(uow: UnitOfWork, shared_channel: str, installation: Installation) -> None:
    """Let each mailbox continue after the last anchor that was sent to all, unless it has its own record by now."""
    shared = uow.session.get_one(AnchorDelivery, shared_channel)
    for channel in set(anchor_delivery_channels(installation.settings)) - {FOLDER_CHANNEL}:
        if uow.session.get(AnchorDelivery, channel) is None:
            uow.session.add(AnchorDelivery(channel=channel, delivered=shared.delivered))
    uow.session.delete(shared)


CONVERSION: Final = Conversion("Converting the deliveries of audit anchors", _shared_channel, _split_channel)
