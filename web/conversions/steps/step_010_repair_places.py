"""Stores the place of each token in a repair request as a list. Earlier releases stored only the token's element."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.processes.repairs.models import RepairRequest

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _repair_requests(read: UnitOfWork) -> Iterable[int]:
    return read.session.scalars(select(RepairRequest.id))


def _list_places(uow: UnitOfWork, number: int, _installation: Installation) -> None:
    request = uow.session.get_one(RepairRequest, number)
    places = json.loads(request.places)
    if elements := {token: [place] for token, place in places.items() if isinstance(place, str)}:
        request.places = json.dumps(places | elements)


CONVERSION: Final = Conversion("Converting the repair requests", _repair_requests, _list_places)
