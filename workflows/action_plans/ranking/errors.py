"""Why a change to the ranked list is refused."""

from __future__ import annotations

from workflows.errors import DomainError


class RankingChanged(DomainError):
    """Expected the list that the page showed, but it has changed; review it and try again."""

    code = "ranking_changed"


class RankingSealed(DomainError):
    """Expected a list that is being ranked, but it is sealed; it can change if the plan is returned."""

    code = "ranking_sealed"


class RankInvalid(DomainError):
    """Expected a rank within the list, but got another; the fact `count` is the last one."""

    code = "rank_invalid"


class RankingAmountInvalid(DomainError):
    """Expected an amount of zero or more, but got something else; the fact `field` names the activity."""

    code = "ranking_amount_invalid"
