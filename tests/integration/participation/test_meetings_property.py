"""Random meetings against a secretary's own books: the minutes name those who voted, and no agenda item is lost.

`make soak` plays more histories.
"""

import random
from contextlib import closing
from dataclasses import dataclass, field

import pytest

from saanphaen.workflows.participation.committees import agenda, errors, meetings
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting
from saanphaen.workflows.participation.committees.pending_items import list_pending_items
from saanphaen.workflows.participation.committees.process import MEETING, SIGN
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules, Votes
from saanphaen.workflows.participation.committees.resolutions import (
    Attendance,
    Notes,
    correct_vote,
    record_attendance,
    resolve,
    save_notes,
)
from saanphaen.workflows.participation.committees.seats import save_committee
from tests.support.participation.committees import TODAY, read_minutes
from tests.support.plans.paper_records import LoneOffice
from tests.support.speedups.sampling import rounds

SEEDS = range(rounds(2, 100))
SEATS = range(1, 7)
LATE, AWAY, EARLY = "มาหลังเริ่มประชุม", "ไม่อยู่ในที่ประชุมบางวาระ", "ออกก่อนเลิกประชุม"


@dataclass
class Vote:
    room: dict
    recused: list
    outcome: str
    is_counted: bool


@dataclass
class Book:
    """What the secretary wrote down about a meeting. The room maps a seat to its representative, or to ""."""

    id: int
    stage: str = "open"
    agenda: list = field(default_factory=list)
    room: dict = field(default_factory=dict)
    votes: dict = field(default_factory=dict)  # by title, in the order of voting
    signed_minutes: object = None


def name(seat, representative):
    return representative or f"member-{seat}"


class History:
    def __init__(self, office, seed):
        self.office, self.random = office, random.Random(seed)
        self.representatives_vote = self.random.random() < 0.7
        self.books, self.withdrawn, self.typed = [], set(), 0
        rules = Rules(representatives_count=self.representatives_vote, secretary_signs=True)
        self.do(save_committee, office.unit, [(f"seat-{seat}", name(seat, "")) for seat in SEATS], rules)

    def do(self, command, *arguments, **options):
        with self.office.engine.unit_of_work(self.office.actor("secretary")) as uow:
            return command(uow, *arguments, **options)

    def item_id(self, book, title):
        return self.office.rows(AgendaItem, AgendaItem.meeting_id == book.id, AgendaItem.title == title)[0].id

    def pending(self):
        with self.office.engine.reading() as read:
            return list_pending_items(read, self.office.unit)

    def settled(self):
        votes = (entry for book in self.books for entry in book.votes.items())
        return self.withdrawn | {title for title, vote in votes if vote.outcome != "defer"}

    def waiting(self):
        open_books = [book for book in self.books if book.stage == "open"]
        taken = {title for book in open_books for title in book.agenda if title not in book.votes}
        return {title for book in self.books for title in book.agenda} - self.settled() - taken

    def voters(self, room, recused):
        return [seat for seat in sorted(room) if seat not in recused and (self.representatives_vote or not room[seat])]

    def has_quorum(self, room, recused):
        return 2 * len(self.voters(room, recused)) >= len(SEATS) - len(recused)

    def step(self):
        open_books = [book for book in self.books if book.stage == "open"]
        submitted = [book for book in self.books if book.stage == "submitted"]
        chance = self.random.random()
        if not open_books or chance < 0.04:
            self.plan()
        elif submitted and chance < 0.16:
            self.sign_or_return(self.random.choice(submitted))
        elif chance < 0.2:
            self.withdraw()
        else:
            weights = {self.move: 5, self.vote: 7, self.add: 2, self.correct: 2, self.remove: 1, self.end: 2}
            self.random.choices(list(weights), list(weights.values()))[0](self.random.choice(open_books))

    def plan(self):
        number = f"{len(self.books) + 1}/2569"
        book = Book(self.do(lambda uow: meetings.plan_meeting(uow, self.office.unit, number, TODAY).id))
        self.books.append(book)
        self.add(book)
        self.add(book)
        self.do(meetings.call, book.id)
        book.room = dict.fromkeys([1, *self.random.sample(SEATS[1:], 3)], "")
        self.move(book)

    def add(self, book):
        carried = [item for item in self.pending() if item.title not in book.agenda and self.random.random() < 0.3]
        self.typed += 1
        self.do(agenda.add_pending_items, book.id, [item.key for item in carried])
        self.do(agenda.add_free_item, book.id, f"item-{self.typed}")
        book.agenda += [*(item.title for item in carried), f"item-{self.typed}"]

    def save_room(self, book, corrected_items=()):
        self.do(record_attendance, book.id, Attendance(list(book.room), book.room, corrected_items=corrected_items))

    def move(self, book):
        """Let people arrive, leave, return, or take over from each other."""
        for seat in self.random.sample(SEATS[1:], 2):
            book.room[seat] = self.random.choice(["", "", f"deputy-{seat}a", f"deputy-{seat}b"])
            if self.random.random() < 0.25:
                del book.room[seat]
        self.save_room(book)

    def vote(self, book):
        if not (titles := [title for title in book.agenda if title not in book.votes]):
            return
        title, outcome = self.random.choice(titles), self.random.choice(["approve", "reject", "defer"])
        item_id, recused = self.item_id(book, title), self.random.sample(SEATS[1:], self.random.choice([0, 0, 1]))
        self.do(save_notes, book.id, item_id, Notes(recused=recused))
        votes = self.random.choice([None, Votes(len(self.voters(book.room, recused)), 0)])
        if title in self.settled() or not self.has_quorum(book.room, recused):
            with pytest.raises(errors.NotWaiting if title in self.settled() else errors.NoQuorum):
                self.do(resolve, book.id, item_id, {"outcome": outcome}, votes)
        else:
            self.do(resolve, book.id, item_id, {"outcome": outcome}, votes)
            book.votes[title] = Vote(dict(book.room), recused, outcome, votes is not None)

    def correct(self, book):
        """Find that the present list was also the right one for an earlier vote."""
        if not book.votes:
            return
        title, vote = self.random.choice(list(book.votes.items()))
        item_id, count = self.item_id(book, title), len(self.voters(book.room, vote.recused))
        has_quorum = self.has_quorum(book.room, vote.recused)
        if has_quorum and (not vote.is_counted or count == len(self.voters(vote.room, vote.recused))):
            self.save_room(book, [item_id])
        else:
            with pytest.raises(errors.AttendanceContradictsVote):
                self.save_room(book, [item_id])
            if not has_quorum:
                return
            self.do(
                correct_vote, book.id, item_id, Notes(recused=vote.recused), Votes(count, 0), uses_present_list=True
            )
        vote.room = dict(book.room)

    def remove(self, book):
        if len(book.agenda) > 1:
            title = self.random.choice(book.agenda)
            self.do(agenda.remove_item, book.id, self.item_id(book, title))
            book.agenda.remove(title)
            book.votes.pop(title, None)

    def withdraw(self):
        if pending := self.pending():
            item = self.random.choice(pending)
            self.do(agenda.withdraw_item, item.item_id, "no longer needed")
            self.withdrawn.add(item.title)

    def end(self, book):
        if book.votes or self.random.random() < 0.3:
            self.do(meetings.close, book.id)
            book.stage = "submitted"
        else:
            self.do(meetings.cancel, book.id, "flood")
            book.stage = "cancelled"

    def sign_or_return(self, book):
        outcome = self.random.choice(["sign", "return"])
        submitted = read_minutes(self.office, book.id)
        task = self.do(lambda uow: MEETING.open_task(uow, uow.session.get(Meeting, book.id), SIGN))
        answers = {"outcome": outcome, "comment": "check"}
        self.office.engine.complete(task.id, answers, self.office.actor("secretary"), outcome=outcome)
        book.stage, book.signed_minutes = ("signed", submitted) if outcome == "sign" else ("open", None)

    def check_minutes(self, book):
        minutes = read_minutes(self.office, book.id)
        assert minutes.voters == {
            title: [name(seat, vote.room[seat]) for seat in self.voters(vote.room, vote.recused)]
            for title, vote in book.votes.items()
        }
        rooms = [*(vote.room for vote in book.votes.values()), book.room]
        remarks = {}
        for seat, representative in {person for room in rooms for person in room.items()}:
            seen = "".join("x" if room.get(seat) == representative else "-" for room in rooms)
            applies = {LATE: seen[0] == "-", AWAY: "-" in seen.strip("-"), EARLY: seen[-1] == "-"}
            remarks[name(seat, representative)] = set(filter(applies.get, applies))
        assert {person: words & {LATE, AWAY, EARLY} for person, words in minutes.came.items()} == remarks
        assert minutes.absent == [name(seat, "") for seat in SEATS if not any(seat in room for room in rooms)]
        assert book.signed_minutes in (None, minutes)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_minutes_name_those_who_voted_and_no_item_is_lost(sqlite_url, tmp_path, seed):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        history = History(office, seed)
        for step in range(1, 61):
            history.step()
            assert sorted(item.title for item in history.pending()) == sorted(history.waiting())
            for book in history.books:
                if book.stage == "open" or step == 60:
                    history.check_minutes(book)
