"""Survey replies as Google Forms and Google Sheets export them."""

import csv
import datetime as dt
import io
import random

from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.engine import SYSTEM
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.participation.invitations.links import link_code
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders
from saanphaen.workflows.participation.surveys.commands import create_survey
from saanphaen.workflows.participation.surveys.imports.applying import read_file
from saanphaen.workflows.participation.surveys.invitees import invite, invitees_of
from saanphaen.workflows.participation.surveys.queries import get_survey
from saanphaen.workflows.participation.surveys.questions import Answer
from saanphaen.workflows.participation.surveys.replies import NewReply, store_replies
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.participation.surveys.scales import FIVE_LEVELS
from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from tests.support.core.conversions import run_conversion

PROBLEMS = ("ถนน, สะพาน", "น้ำ (ประปา, บาดาล)", "รายได้ต่ำกว่า 3,000 บาท", "ขยะ")
HEADINGS = (
    "ประทับเวลา",
    "ที่อยู่อีเมล",
    "ชื่อ-นามสกุล",
    "เบอร์โทรที่สะดวก",
    "อำเภอที่ท่านอาศัยอยู่",
    "ภาคส่วน",
    "1. ปัญหาในพื้นที่",
    "ความพอใจ [ถนน]",
    "ความพอใจ [สัญญาณโทรศัพท์]",
    "คะแนนโดยรวม",
    "ข้อเสนอแนะ",
)


def form_rows(count, separator=", ", stamp=lambda at: f"{at.day}/{at.month}/{at.year + 543}, {at:%H:%M:%S}"):
    """Return the headings and the first replies to a form in Nan."""
    dice = random.Random(1)
    rows = [list(HEADINGS)]
    for number in range(count):
        ticked = [problem for problem in PROBLEMS if dice.random() < 0.5] + (["ลิงบุกสวน, ช้างป่า"] if number == 3 else [])
        rows.append(
            [
                stamp(dt.datetime.fromisoformat("2026-11-02 09:00:07") + dt.timedelta(minutes=47 * number)),
                f"person{number}@example.com",
                f"สมปอง คนที่{number}",
                f"08123{number:05}",
                dice.choice(("อ.เมือง", "ปัว", "อำเภอเวียงสา")),
                dice.choice(("ประชาชนทั่วไป", "ภาคเอกชน")),
                separator.join(ticked),
                dice.choice(FIVE_LEVELS[1:]),
                dice.choice(FIVE_LEVELS),
                dice.randint(2, 5),
                ("-", "ไม่มี", f"ซ่อมถนนสายที่ {number} โทร 0899876543")[number % 3],
            ]
        )
    return rows


def csv_file(rows):
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    return text.getvalue().encode()


def running_survey(engine, unit, secret):
    """Open a survey with replies, and return an invitee's code and the id of a previewed import."""
    survey_id = add_survey(engine, unit, 8)
    with engine.unit_of_work() as uow:
        invite(uow, survey_id, [list_stakeholders(uow.session, unit, uow.now)[0].sector])
        parsed = read_file(uow.session, csv_file(form_rows(6)), unit, None)
        stored = add_import(uow, ImportKind.SURVEY, unit, "form.csv", parsed)
        return link_code(uow.session.scalar(invitees_of(get_survey(uow.session, survey_id))).link, secret), stored.id


def submit(client, url, form="//main//form", **changes):
    """Send a page's form as it is shown, with some fields changed."""
    page = html.fromstring(client.get(url).text)
    form_element = page.xpath(form)[0]
    data = MultiDict(form_element.form_values()).to_dict(flat=False) | changes
    return client.post(form_element.action or url, data=data)


def results_of(office, survey_id=1, *, invited=False):
    with office.engine.reading() as read:
        return SurveyResults(read.session, get_survey(read.session, survey_id), invited=invited)


def old_survey(engine, unit, options=(*"12345", "ไม่ทราบ"), chosen=(1, 2, 3, 6, 6, 6)):
    """Store and convert a survey with one rating, as 1.1.0 wrote it. Return its id."""
    with engine.unit_of_work(SYSTEM) as uow:
        survey = create_survey(uow, unit)
        survey.questionnaire = dump([{"key": 1, "text": "พอใจเพียงใด", "kind": "rating", "options": options}])
        replies = [NewReply(str(key), {1: Answer((option,))}, "5501") for key, option in enumerate(chosen)]
        store_replies(uow, survey, replies)
        survey_id = survey.id
    run_conversion(engine, "rating_scores")
    return survey_id
