"""Creates the demo's accounts. They have no password, because the demo's sign-in page switches to them."""

from __future__ import annotations

import datetime as dt
from itertools import cycle
from typing import TYPE_CHECKING, Final

from saanphaen.web.organization.accounts import service
from saanphaen.workflows.simulation.replay.people import people

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_DAYS_SINCE_SIGN_IN: Final = (1, 2, 6, 1, 13, 3, 45, 2, 200)  # A few accounts look unused.


def create_demo_accounts(engine: ProcessEngine) -> int:
    """Create an account for every demo person who has none, and return how many were created."""
    created_count = 0
    with engine.unit_of_work() as uow:
        for person, days in zip(people(), cycle(_DAYS_SINCE_SIGN_IN)):
            if service.any_account(uow.session, login=person, person_id=person) is None:
                account = service.create_account(
                    uow.session, person_id=person, login=person, password_hash=None, now=uow.now
                )
                account.last_sign_in_at = uow.now - dt.timedelta(days=days)
                created_count += 1
    return created_count
