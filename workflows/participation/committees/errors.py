"""The reasons for which a committee's command is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class MeetingNotFound(DomainError):
    """This meeting or item does not exist."""

    code = "meeting_not_found"


class InvalidEntry(DomainError):
    """This entry is missing, too long or not allowed."""

    code = "meeting_entry_invalid"


class InvalidSeats(DomainError):
    """A committee needs 3 to 200 seats."""

    code = "meeting_seats_invalid"


class InvalidNumber(DomainError):
    """The meeting number is taken or not valid."""

    code = "meeting_number_invalid"


class WrongStage(DomainError):
    """The meeting is at another stage, or the item already has a resolution."""

    code = "meeting_wrong_stage"


class InvalidAgenda(DomainError):
    """An agenda needs 1 to 100 items."""

    code = "meeting_agenda_invalid"


class ShortNotice(DomainError):
    """The notice period is too short."""

    code = "meeting_short_notice"


class NotHeld(DomainError):
    """The meeting has not begun."""

    code = "meeting_not_held"


class NoChair(DomainError):
    """The chair is absent or recused."""

    code = "meeting_no_chair"


class NoQuorum(DomainError):
    """This item has no quorum."""

    code = "meeting_no_quorum"


class VotesDiffer(DomainError):
    """The votes do not add up to the members who take part."""

    code = "meeting_votes_differ"


class NotCarried(DomainError):
    """These votes do not carry this outcome."""

    code = "meeting_not_carried"


class NobodyInFavour(DomainError):
    """An outcome needs at least one vote in favour. A vote of 0 to 0 is not a tie."""

    code = "meeting_nobody_in_favour"


class DissentWithoutVote(DomainError):
    """A resolution with dissent is not without objection."""

    code = "meeting_dissent_without_vote"


class OutcomeWouldChange(DomainError):
    """With this correction, the resolution would lose its quorum or its majority."""

    code = "meeting_outcome_would_change"


class InvalidClosingTime(DomainError):
    """The closing time is not a time after the start."""

    code = "meeting_closing_time_invalid"


class NotWaiting(DomainError):
    """This matter was decided, withdrawn or put on an agenda in the meantime."""

    code = "meeting_not_waiting"


class ItemChanged(DomainError):
    """The documents or figures changed after they were put on the agenda."""

    code = "meeting_item_changed"


class PageOutdated(DomainError):
    """Someone changed this while the page was open."""

    code = "meeting_page_outdated"


class OnAgenda(DomainError):
    """This matter is on a meeting's agenda, so its resolution is recorded there."""

    code = "meeting_on_agenda"


class NotResolvedThere(DomainError):
    """The meeting with this number and date has not resolved this matter."""

    code = "meeting_not_resolved_there"
