"""A lone province or cluster with a committee of six seats, and the steps of its meetings."""

import datetime as dt
import io
from typing import NamedTuple

from pypdf import PdfReader

from saanphaen.web.participation.committees.worker import PackMaker
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.minutes_format import minutes_format_of
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting, Pack
from saanphaen.workflows.participation.committees.pending_items import list_pending_items
from saanphaen.workflows.participation.committees.process import CALL, MEETING
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance, resolve
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.documents.meetings.minutes import build_minutes
from saanphaen.workflows.plans.documents.reports.model import Heading, ReportTable
from saanphaen.workflows.simulation.replay.participation.committees import SEATS, plan_today
from tests.support.budget.ledger import funded_year
from tests.support.budget.project_changes import ChangeOffice, change_at_committee
from tests.support.files.pdf_text import bare
from tests.support.plans.paper_records import ADOPTED

SIX_SEATS = [(title, "") for title in SEATS[:6]]
TODAY = meetings.Schedule(ADOPTED, dt.time(9), "ศาลากลางจังหวัด", "เรื่องเร่งด่วน")


def called_meeting(uow, unit="TH-52"):
    """Return a meeting that is in session, with one free item and a placeholder for its pack."""
    meeting = plan_today(uow, unit)
    uow.tasks.complete(MEETING.open_task(uow, meeting, CALL).id, {})
    record_attendance(uow, meeting.id, Attendance(range(1, 6), {}))
    uow.session.add(Pack(meeting_id=meeting.id, agenda_mark="", omitted="", made_at=uow.now, body=b"%PDF-1.7"))
    return meeting


def text_of(pdf):
    return bare("".join(page.extract_text() for page in PdfReader(io.BytesIO(pdf)).pages))


class Minutes(NamedTuple):
    """The people in the minutes, each by name or else by position."""

    came: dict  # the remarks on each person
    absent: list
    voters: dict  # by the item's title


def read_minutes(office, meeting_id):
    with office.engine.reading() as read:
        meeting = read.session.get(Meeting, meeting_id)
        blocks = build_minutes(read.session, meeting, ADOPTED, minutes_format_of(read.session, meeting)).blocks
    minutes, heading = Minutes({}, [], {}), ""
    for block in blocks:
        if isinstance(block, Heading):
            heading = block.text
        elif isinstance(block, ReportTable) and heading == "ผู้มาประชุม":
            minutes.came.update({name or title: set(remarks.split()) for _number, title, name, remarks in block.rows})
        elif isinstance(block, ReportTable):
            minutes.absent.extend(name or title for _number, title, name, _remarks in block.rows)
        elif block.startswith("ผู้ร่วมลงมติ: "):
            # A label reads "name แทน position", "position (name)" or "position".
            labels = block.partition(": ")[2].split(", ")
            names = [label.partition(" แทน ")[0].rpartition("(")[2].rstrip(")") for label in labels]
            minutes.voters[heading.partition(" ")[2]] = list(minutes.came) if names == ["ผู้มาประชุมทุกคน"] else names
    return minutes


def office_with_matters(url, data_dir, unit="TH-55"):
    """Return an office in which a project change, an action plan and an evaluation wait."""
    office = ChangeOffice(url, data_dir, unit)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        change_at_committee(uow, funded_year(uow, unit, 2570, owner="TH-55-A1").id)
    office.open_action_plan()
    office.play_to("committee_resolution")
    office.engine.run_due()
    return office


def make_packs(office):
    PackMaker(office.engine, office.settings, lambda: office.app).run_due()


class MeetingInSession:
    """A meeting in session on everything that waits. Four of six seats are filled, one by a representative."""

    def __init__(self, office, number="1/2569", **rules):
        self.office = office
        with office.engine.unit_of_work(office.actor("secretary")) as uow:
            save_committee(uow, office.unit, SIX_SEATS, Rules(**rules))
            self.id = meetings.plan_meeting(uow, office.unit, number, TODAY).id
            agenda.add_pending_items(uow, self.id, [pending.key for pending in list_pending_items(uow, office.unit)])
            agenda.add_free_item(uow, self.id, "งานประจำปี", "ขอความร่วมมือ")
            meetings.call(uow, self.id)
            record_attendance(uow, self.id, Attendance([1, 2, 4], {3: "นางสาวมาลี ใจดี"}))

    def do(self, command, *arguments, by="secretary"):
        with self.office.engine.unit_of_work(self.office.actor(by)) as uow:
            return command(uow, self.id, *arguments)

    def item(self, word):
        (item,) = self.office.rows(AgendaItem, AgendaItem.meeting_id == self.id, AgendaItem.title.contains(word))
        return item

    def resolve(self, word, outcome="approve", votes=None, by="secretary", **answers):
        self.do(resolve, self.item(word).id, {"outcome": outcome, **answers}, votes, by=by)

    def sign(self, outcome="sign", by="governor", **answers):
        (task,) = self.office.engine.tasks(instance_id=self.meeting.instance_id)
        self.office.engine.complete(task.id, {"outcome": outcome, **answers}, self.office.actor(by), outcome=outcome)

    @property
    def meeting(self):
        return self.office.rows(Meeting, Meeting.id == self.id)[0]

    @property
    def waiting(self):
        with self.office.engine.reading() as read:
            return [pending.title for pending in list_pending_items(read, self.office.unit)]
