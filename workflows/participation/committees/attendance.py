"""Works out who was at a committee meeting, from the list that each resolution stores and from the present list.

Somebody who is ticked and unticked between two resolutions leaves no trace, so a wrong tick needs no correction.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.participation.committees.models import AgendaItem, Attendee, Meeting, Resolution
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence


@dataclass(frozen=True, slots=True)
class Stay:
    """The part of a meeting that one person attended."""

    attendee: Attendee
    came_late: bool
    left_early: bool
    stepped_out: bool  # missed a resolution and came back


def present_now(meeting: Meeting) -> list[Attendee]:
    """Return who is on the attendance list now, by seat."""
    present = (member for member in meeting.members if member.presence in {Presence.PRESENT, Presence.REPRESENTED})
    return [Attendee(member.seat, member.representative) for member in present]


def present_at(meeting: Meeting, resolution: Resolution) -> list[Attendee]:
    """Return who was present at a resolution, by seat. This includes recused members and those without a vote."""
    representatives = resolution.representatives
    if representatives is None:
        representatives = _unrecorded_representatives(meeting, resolution)
    names = dict.fromkeys(resolution.attending, "") | {person.seat: person.representative for person in representatives}
    return [Attendee(seat, name) for seat, name in sorted(names.items())]


def voters_on(meeting: Meeting, item: AgendaItem) -> list[Attendee]:
    """Return who voted on an item, including those who abstained."""
    if (resolution := item.resolution) is None:
        return []
    return [attendee for attendee in present_at(meeting, resolution) if attendee.seat in resolution.quorum.voters]


def with_present_list(meeting: Meeting, resolution: Resolution) -> Resolution:
    """Return a resolution with the people who are on the attendance list now."""
    representatives = tuple(attendee for attendee in present_now(meeting) if attendee.representative)
    return replace(resolution, attending=meeting.quorum().voters, representatives=representatives)


def stays(meeting: Meeting) -> list[Stay]:
    """Return everybody who came, by seat and then in order of arrival."""
    lists = [*map(set, _lists_of_resolutions(meeting)), set(present_now(meeting))]
    result = []
    for attendee in dict.fromkeys(attendee for attendees in lists for attendee in attendees):
        moments = [moment for moment, attendees in enumerate(lists) if attendee in attendees]
        first, last = moments[0], moments[-1]
        result.append(
            Stay(
                attendee,
                came_late=first > 0,
                left_early=last < len(lists) - 1,
                stepped_out=len(moments) <= last - first,
            )
        )
    # In earlier releases, a member still counted as having come after their only resolution was removed.
    seats = {stay.attendee.seat for stay in result}
    result += [
        Stay(Attendee(member.seat, member.representative), came_late=False, left_early=True, stepped_out=False)
        for member in meeting.members
        if member.presence == Presence.LEFT and member.seat not in seats
    ]
    return sorted(result, key=lambda stay: stay.attendee.seat)


def mark_departures(meeting: Meeting) -> None:
    """Mark each empty seat as left early if somebody filled it at a resolution, and otherwise as absent."""
    last_names = {
        attendee.seat: attendee.representative for attendees in _lists_of_resolutions(meeting) for attendee in attendees
    }
    for member in meeting.members:
        if member.presence in {Presence.LEFT, Presence.ABSENT}:
            member.presence = Presence.LEFT if member.seat in last_names else Presence.ABSENT
            member.representative = last_names.get(member.seat, "")


def store_unrecorded_representatives(meeting: Meeting) -> None:
    """Copy the names into the resolutions of earlier releases, before the attendance list changes.

    The upgrade cannot do this, because the hash of signed minutes covers their resolutions.
    """
    for item in meeting.items:
        if (resolution := item.resolution) and resolution.representatives is None:
            representatives = _unrecorded_representatives(meeting, resolution)
            item.result = dump_payload(replace(resolution, representatives=representatives))


def _unrecorded_representatives(meeting: Meeting, resolution: Resolution) -> tuple[Attendee, ...]:
    """Return the representatives on the attendance list who can have been present at a resolution."""
    return tuple(
        Attendee(member.seat, member.representative)
        for member in meeting.members
        if member.representative and (member.seat in resolution.attending) == meeting.rules.representatives_count
    )


def _lists_of_resolutions(meeting: Meeting) -> list[list[Attendee]]:
    """Return who was present at each resolution, in the order in which the committee resolved."""
    return [present_at(meeting, resolution) for resolution in meeting.resolutions]
