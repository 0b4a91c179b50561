"""The reasons for which a committee's command is refused."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class MeetingNotFound(DomainError):
    """This meeting or item does not exist."""

    code = "meeting_not_found"
    status = HTTPStatus.NOT_FOUND
    user_message = N_("This meeting or item does not exist. Open the list of meetings.")


class InvalidEntry(DomainError):
    """This entry is missing, too long or not allowed."""

    code = "meeting_entry_invalid"
    user_message = N_("This entry is missing, too long or not allowed. Correct it.")


class InvalidSeats(DomainError):
    """A committee needs 3 to 200 seats."""

    code = "meeting_seats_invalid"
    user_message = N_("A committee needs 3 to 200 seats. Enter one per line, in at most 300 characters.")


class InvalidNumber(DomainError):
    """The meeting number is taken or not valid."""

    code = "meeting_number_invalid"
    user_message = N_("The meeting number is taken or not valid. Enter a new one, such as 3/2569.")


class WrongStage(DomainError):
    """The meeting is at another stage, or the item already has a resolution."""

    code = "meeting_wrong_stage"
    status = HTTPStatus.CONFLICT
    user_message = N_("The meeting is at another stage, or the item already has a resolution. Check its page.")


class AlreadyResolved(WrongStage):
    """The meeting has passed a resolution."""

    code = "meeting_already_resolved"
    user_message = N_(
        "The meeting has passed a resolution, so it can no longer be postponed or cancelled. Submit its minutes; the "
        "other items then wait for the next meeting."
    )


class InvalidAgenda(DomainError):
    """An agenda needs 1 to 100 items."""

    code = "meeting_agenda_invalid"
    user_message = N_("An agenda needs 1 to 100 items. Add or remove items.")


class EmptyAgenda(InvalidAgenda):
    """The agenda has no item."""

    code = "meeting_agenda_empty"
    user_message = N_("The agenda is empty. Add an item before you issue the notice.")


class LastItem(InvalidAgenda):
    """The agenda of an issued notice would become empty."""

    code = "meeting_last_item"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "The notice is issued, so the only item cannot be removed. Add another item first, or cancel the meeting."
    )


class ShortNotice(DomainError):
    """The notice period is too short."""

    code = "meeting_short_notice"
    user_message = N_(
        "The notice period is too short. Choose a later date or give a reason under “Postpone or cancel”."
    )


class ShortNoticeUnexplained(ShortNotice):
    """The entered day gives short notice, but no reason was entered with it."""

    code = "meeting_short_notice_unexplained"
    user_message = N_(
        "The notice period is too short. Choose a later date or fill in “Reason for short notice or postponement”."
    )


class PostponementUnexplained(DomainError):
    """The notice has been issued, but another day was entered without a reason."""

    code = "meeting_postponement_unexplained"
    user_message = N_("The notice has been issued, so another day needs a reason. Fill it in, and save again.")


class NotHeld(DomainError):
    """The meeting has not begun."""

    code = "meeting_not_held"
    user_message = N_("The meeting has not begun. Record the attendance first, on or after its day.")


class NoChair(DomainError):
    """The chair is absent or recused."""

    code = "meeting_no_chair"
    user_message = N_("The chair is absent or recused. Choose a member who takes part to preside.")


class NoQuorum(DomainError):
    """This item has no quorum."""

    code = "meeting_no_quorum"
    user_message = N_("This item has no quorum. Record late arrivals, or leave it for the next meeting.")


class VotesDiffer(DomainError):
    """The votes do not add up to the members who take part."""

    code = "meeting_votes_differ"
    user_message = N_("The votes do not add up to the members who take part. Check the three totals.")


class NotCarried(DomainError):
    """These votes do not carry this outcome."""

    code = "meeting_not_carried"
    user_message = N_(
        "These votes do not carry this outcome. Record the outcome that won. A casting vote only breaks a tie."
    )


class NobodyInFavour(DomainError):
    """An outcome needs at least one vote in favour. A vote of 0 to 0 is not a tie."""

    code = "meeting_nobody_in_favour"
    user_message = N_(
        "Nobody voted in favour, so this outcome cannot pass, even with a casting vote. Check the three totals."
    )


class DissentWithoutVote(DomainError):
    """A resolution with dissent is not without objection."""

    code = "meeting_dissent_without_vote"
    user_message = N_("A resolution with dissent is not without objection. Enter the vote totals.")


class AttendanceContradictsVote(DomainError):
    """Expected an attendance that fits the chair, quorum and vote totals of the item with the fact `number`."""

    code = "meeting_attendance_contradicts_vote"
    user_message = N_(
        "This list does not fit the chair, quorum or votes of item %(number)s. Untick that item and save. Then correct "
        "its votes and attendance together on the item's page."
    )


class OutcomeWouldChange(DomainError):
    """With this correction, the resolution would lose its quorum or its majority."""

    code = "meeting_outcome_would_change"
    user_message = N_(
        "With this correction, the resolution would lose its quorum or its majority. Check the entries, or bring the "
        "matter to the committee again."
    )


class NotWaiting(DomainError):
    """This matter was decided, withdrawn or put on an agenda in the meantime."""

    code = "meeting_not_waiting"
    status = HTTPStatus.CONFLICT
    user_message = N_("This matter was decided, withdrawn or put on an agenda in the meantime. Check its status.")


class ItemChanged(DomainError):
    """The documents or figures changed after they were put on the agenda."""

    code = "meeting_item_changed"
    user_message = N_(
        "The documents or figures changed after they were put on the agenda. Present the current version first."
    )


class PageOutdated(DomainError):
    """Someone changed this while the page was open."""

    code = "meeting_page_outdated"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone changed this while the page was open. Check the page and submit it again.")


class OnAgenda(DomainError):
    """This matter is on a meeting's agenda, so its resolution is recorded there."""

    code = "meeting_on_agenda"
    user_message = N_(
        "This matter is on a meeting's agenda. Record the resolution at its item, or remove it from that agenda first."
    )


class NotResolvedThere(DomainError):
    """The meeting with this number and date has not resolved this matter."""

    code = "meeting_not_resolved_there"
    user_message = N_(
        "The meeting with this number and date has not resolved this matter. Correct the number or the date, or put "
        "the matter on a meeting's agenda."
    )
