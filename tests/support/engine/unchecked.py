"""Deploys a diagram that the application's checks refuse, as releases before 2.0.0 did."""

from saanphaen.engine import SYSTEM


def deploy_unchecked(engine, files, *, actor=SYSTEM, **options):
    """Deploy files that only have to be runnable. Use it where a test needs a faulty version in force."""
    with engine.unit_of_work(actor) as uow:
        return uow.deployments.deploy_approved(files, **options)
