"""Errors that reject a ministry's answer, an agency's plan or an objection.

The governor, or the head of a cluster, objects to an agency's plan. `ObjectionOpen` refuses a second objection to that
plan until the first is answered or withdrawn.

An error's `field` names the form field to correct.
"""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class EntryMissing(DomainError):
    """Expected a value for an entry that this record needs."""

    code = "ministry_entry_missing"
    user_message = N_("This record needs this entry. Fill it in.")


class InvalidFunding(DomainError):
    """Expected a positive amount and a fiscal year from the plan's onwards, and only for an accepted request."""

    code = "ministry_funding_invalid"
    user_message = N_(
        "Only an accepted request has an amount and a year. Enter a positive amount, and the plan's year or one of "
        "the next ten."
    )


class ObjectionOpen(DomainError):
    """Expected an agency's plan without an unanswered objection."""

    code = "agency_objection_open"
    user_message = N_("An objection to this plan awaits a reply. Wait for it, or record its withdrawal.")
