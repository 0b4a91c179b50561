"""Errors for rejected commands on offers, which are projects that a province proposes to its cluster.

An offer must state how the provinces benefit together. A late offer belongs to an addendum, which the cluster must
accept first.
"""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class NothingOffered(DomainError):
    """Expected a project to offer, but none was chosen."""

    code = "nothing_offered"
    user_message = N_("Tick the projects that are to be offered.")


class JointBenefitMissing(DomainError):
    """Expected a description of the offer's joint benefit to the provinces, but it is empty."""

    code = "gain_untold"
    user_message = N_("Describe the shared benefit of these projects to the provinces.")


class OfferedProjectUnnamed(DomainError):
    """Expected projects with names, but one has none; name it first."""

    code = "offer_nameless"
    user_message = N_("A project without a name cannot be offered. Name it first.")


class TooManyOffers(DomainError):
    """Expected no more offers than a province may make to one plan, but there would be more."""

    code = "too_many_offers"
    user_message = N_("The province has made as many offers to this plan as it can. Offer fewer projects.")


class OfferChanged(DomainError):
    """Expected the offer as it was shown, but its state, its revision or its amounts have changed since."""

    code = "offer_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This offer, its answer or its amounts have changed in the meantime. Check the current status.")


class NoAnswerChosen(DomainError):
    """Expected an offer to be accepted, merged or declined, but got none of these."""

    code = "no_answer_chosen"
    user_message = N_("Choose a decision.")


class OfferNotAdmitted(DomainError):
    """Expected an offer that came in time or whose addendum was accepted, but it is neither."""

    code = "offer_not_admitted"
    user_message = N_(
        "This offer arrived after inputs closed. It can be added to the plan once its addendum is accepted."
    )


class OfferInThePlan(DomainError):
    """Expected an offer without a project, but its project is in the plan; remove that first."""

    code = "offer_in_the_plan"
    user_message = N_(
        "The project created from this offer is still in the plan. "
        "Remove it first, or change the answers to any proposals that are merged into it."
    )


class PartOfClusterOffer(DomainError):
    """Expected a proposal that can move, but its money is in a project that was offered to the cluster."""

    code = "part_of_cluster_offer"
    user_message = N_(
        "This proposal is merged into a project that was offered to the cluster. Withdraw that offer first."
    )


class NothingToMergeInto(DomainError):
    """Expected a project of the cluster's plan to merge an offer into, but got none."""

    code = "nothing_to_merge_into"
    user_message = N_("Choose the project of this plan into which it is merged.")


class ReturnDateMissing(DomainError):
    """Expected today or a later date for a returned proposal, but got none."""

    code = "return_date_missing"
    user_message = N_("Enter the date by which the revision is due. It cannot be in the past.")


class FunderMissing(DomainError):
    """Expected the funder to which a proposal is referred, but got none."""

    code = "funder_missing"
    user_message = N_("Name who should fund the project.")


class NothingToAnswer(DomainError):
    """Expected proposals to answer together, but none was chosen."""

    code = "nothing_to_answer"
    user_message = N_("Tick the proposals that get this answer.")
