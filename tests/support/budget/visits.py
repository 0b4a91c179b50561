"""Site visits, and photographs with a phone's metadata."""

import datetime as dt

from PIL import Image

from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, record_visit
from saanphaen.workflows.budget.monitoring.visits.photos import add_photo, approve_photo
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.photographs import read_photograph
from tests.support.budget.progress import ReportOffice
from tests.support.files.images import picture

NAN = ((18, 47, 0), (100, 46, 30))
BANGKOK = ((13, 45, 0), (100, 30, 0))
FINDING = "ไหล่ทางทรุด <b>20 เมตร</b>"


def phone_photo(place=NAN, taken="2027:02:10 09:15:00", file_format="JPEG", **options):
    """Return a photograph that is stored on its side. Its upper half is coloured when it is upright."""
    exif = Image.Exif()
    exif.update({0x0112: 6, 0x010F: "PhoneMaker", 0x8769: {0x9003: taken}})
    exif[0x8825] = {1: "N", 2: place[0], 3: "E", 4: place[1]}
    return picture(file_format, exif=exif.tobytes(), **options)


def visit(uow, files, year_id, project_id, *, approved=False):
    """Record a visit with one photograph, and return the ids of both."""
    visit_id = record_visit(uow, year_id, project_id, NewVisit(day_of(uow.now), "คณะติดตาม", FINDING))
    photo_id = add_photo(uow, files, year_id, visit_id, read_photograph(phone_photo()))
    if approved:
        approve_photo(uow, year_id, visit_id, photo_id, "ถนนหลังปรับปรุง")
    return visit_id, photo_id


class VisitOffice(ReportOffice):
    def run(self, command, *arguments, by="planner"):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return command(uow, self.year.id, *arguments)

    def finish(self, uid, day):
        return self.report(uid, milestone="finished", expected_end=dt.date.fromisoformat(day))

    def check_tasks(self, day=None):
        """Return the open check tasks, after moving the clock to a day."""
        self.asked(day)
        return list(self.engine.tasks(process_id="completion-check"))
