"""Deploys diagrams and starts cases that the application's checks refuse, as releases before 2.0.0 did."""

from unittest.mock import patch

from saanphaen.engine import SYSTEM
from saanphaen.engine.services import authority


def deploy_unchecked(engine, files, *, actor=SYSTEM, **options):
    """Deploy files that only have to be runnable. Use it where a test needs a faulty version in force."""
    with engine.unit_of_work(actor) as uow:
        return uow.deployments.deploy_approved(files, **options)


def start_unchecked(engine, process_id, variables):
    """Start a case whose unit or office does not suit its process, as a message could."""
    with patch.object(authority, "start_refusal", return_value=None):
        return engine.start(process_id, variables)
