"""Counts quorums and votes. The defaults follow the Administrative Procedure Act and are provisional."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from enum import StrEnum

from saanphaen.workflows.participation.committees.errors import NobodyInFavour, NotCarried, VotesDiffer


class Share(StrEnum):
    """The share of the members that makes a quorum."""

    HALF = "half"
    MAJORITY = "majority"
    TWO_THIRDS = "two_thirds"


class Presence(StrEnum):
    """Whether a seat is filled at a meeting."""

    PRESENT = "present"
    REPRESENTED = "represented"
    ABSENT = "absent"
    # left before the end of the meeting
    LEFT = "left"


@dataclass(frozen=True, slots=True)
class Rules:
    """A committee's rules of procedure."""

    share: Share = Share.HALF
    notice_days: int = 3
    # whether a member's representative counts as present
    representatives_count: bool = True
    # whether recused members are left out of the total for the quorum
    recusal_lowers_total: bool = True
    # whether the chair may break a tie
    casting_vote: bool = True
    # whether the secretary signs the minutes in place of the chair
    secretary_signs: bool = False


@dataclass(frozen=True, slots=True)
class Quorum:
    """The seats that count as present, out of `members`."""

    voters: tuple[int, ...]
    members: int
    needed: int

    @property
    def is_met(self) -> bool:
        """Whether the committee may resolve."""
        return len(self.voters) >= self.needed


@dataclass(frozen=True, slots=True)
class Votes:
    """The votes on the recorded outcome. With `casting`, the chair broke a tie in its favour."""

    in_favour: int
    against: int
    abstained: int = 0
    casting: bool = False


def count_quorum(rules: Rules, seats: Mapping[int, str], recused: Collection[int] = ()) -> Quorum:
    """Return the quorum for seats and their `Presence`. A recused member never counts as present."""
    counting = {Presence.PRESENT, Presence.REPRESENTED} if rules.representatives_count else {Presence.PRESENT}
    voters = tuple(seat for seat, presence in seats.items() if presence in counting and seat not in recused)
    members = len(seats.keys() - set(recused)) if rules.recusal_lowers_total else len(seats)
    needed = {
        Share.HALF: (members + 1) // 2,
        Share.MAJORITY: members // 2 + 1,
        Share.TWO_THIRDS: (2 * members + 2) // 3,
    }
    return Quorum(voters, members, max(needed[rules.share], 1))


def check_votes(rules: Rules, quorum: Quorum, votes: Votes) -> None:
    """Require totals that add up to the voters and that carry the outcome.

    An outcome needs at least one vote in favour, so a casting vote cannot decide a vote of 0 to 0.
    """
    totals = (votes.in_favour, votes.against, votes.abstained)
    is_tie = votes.in_favour == votes.against
    if min(totals) < 0 or sum(totals) != len(quorum.voters):
        raise VotesDiffer(field="in_favour")
    if not votes.in_favour:
        raise NobodyInFavour(field="in_favour")
    is_carried = (is_tie and rules.casting_vote) if votes.casting else votes.in_favour > votes.against
    if not is_carried:
        raise NotCarried(field="in_favour")
