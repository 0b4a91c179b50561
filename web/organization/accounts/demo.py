"""Creates the demo's accounts. They have no password, because the demo's sign-in page switches to them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from saanphaen.web.organization.accounts import service
from saanphaen.workflows.simulation.replay.people import people

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def create_demo_accounts(engine: ProcessEngine) -> int:
    """Create an account for every demo person who has none, and return how many were created."""
    created_count = 0
    with engine.unit_of_work() as uow:
        for person in people():
            if service.any_account(uow.session, login=person, person_id=person) is None:
                service.create_account(uow.session, person_id=person, login=person, password_hash=None, now=uow.now)
                created_count += 1
    return created_count
