"""Confirms the proposed funders of a draft, for tests that are about something else."""

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.editing.funder_choices import confirm_funders
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.funder_answers import FundersUnconfirmed, unconfirmed_sources


def confirm_proposed_funders(engine, plan_key):
    """Confirm the funders under which the draft's money already counts, which leaves its content as it is."""
    with engine.unit_of_work() as uow:
        if sources := unconfirmed_sources(uow.session, working_copy(uow, plan_key)):
            confirm_funders(uow, plan_key, {source.key: source.proposed or Funder.OTHER for source in sources})


def complete_confirming_funders(engine, *arguments, **options):
    """Complete a task. If it asks for the funders, confirm the proposed ones first."""
    try:
        return engine.complete(*arguments, **options)
    except FundersUnconfirmed as refusal:
        confirm_proposed_funders(engine, refusal.facts["plan"])
    return engine.complete(*arguments, **options)
