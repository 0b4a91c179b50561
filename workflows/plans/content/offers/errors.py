"""Errors for rejected commands on offers, which are projects that a province proposes to its cluster.

An offer must state how the provinces benefit together. A late offer belongs to an addendum, which the cluster must
accept first.
"""

from __future__ import annotations

from workflows.core.errors import DomainError


class NothingOffered(DomainError):
    """Expected a project to offer, but none was chosen."""

    code = "nothing_offered"


class GainUntold(DomainError):
    """Expected a description of the offer's joint benefit to the provinces, but it is empty."""

    code = "gain_untold"


class OfferNameless(DomainError):
    """Expected projects with names, but one has none; name it first."""

    code = "offer_nameless"


class TooManyOffers(DomainError):
    """Expected no more offers than a province may make to one plan, but there would be more."""

    code = "too_many_offers"


class OfferChanged(DomainError):
    """Expected the offer as it was shown, but it has been answered, withdrawn or sent anew since."""

    code = "offer_changed"


class NoAnswerChosen(DomainError):
    """Expected an offer to be accepted, merged or declined, but got none of these."""

    code = "no_answer_chosen"


class OfferNotAdmitted(DomainError):
    """Expected an offer that came in time or whose addendum was accepted, but it is neither."""

    code = "offer_not_admitted"


class OfferInThePlan(DomainError):
    """Expected an offer without a project, but its project is in the plan; remove that first."""

    code = "offer_in_the_plan"


class NothingToMergeInto(DomainError):
    """Expected a project of the cluster's plan to merge an offer into, but got none."""

    code = "nothing_to_merge_into"
