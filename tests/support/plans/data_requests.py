"""A province whose agency owns two measures, for the tests of data requests."""

from dataclasses import replace

from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.data.measures import description_of, edit_measure
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.plans.data_requests.selection import asked_offices, suggest_measures
from tests.support.data.catalogue import current_numbers, record_values

UNIT = "TH-51"
PLANNER = "province_strategy@TH-51"
WORK = {"note": "แผนงาน", "questions": "ข้อมูล"}


class Province:
    """Series 1 and 2 end in 2023, so 2024 and 2025 are requested."""

    def __init__(self, product):
        self.product = product
        self.engine = product.engine
        with self.engine.reading() as read:
            self.offices = asked_offices(read.session, UNIT, read.now)
        self.office = next(code for code, name in self.offices.items() if "เกษตร" in name)
        self.agency = f"agency@{self.office}"

    def fill(self):
        self.add("ผลผลิตลำไย", {"2022": 900, "2023": 1000}, owner=self.office)
        self.add("ผลผลิตข้าว", {"2023": 50}, owner=self.office)
        return self

    def add(self, name, values, owner=None, unit="ตัน", **fields):
        with self.engine.unit_of_work() as uow:
            series = record_values(uow.session, values, catalogue=UNIT, name=name, unit=unit, now=uow.now, **fields)
            measure_id = series.measure_id
        self.edit(measure_id, reference_only=False)
        if owner:
            self.edit(measure_id, owner=owner)

    def edit(self, measure_id, **changes):
        with self.engine.unit_of_work() as uow:
            described = replace(description_of(uow.session.get(Measure, measure_id)), **changes)
            edit_measure(uow.session, measure_id, described, actor=SYSTEM, now=uow.now)

    def start(self, year=2571):
        self.key = f"{self.product.open_cycle([UNIT], fiscal_year=year)}/{UNIT}"
        return self.product.task(self.key, "work_plan")

    def preselected(self):
        with self.engine.reading() as read:
            suggestions = suggest_measures(read.session, UNIT, asked_offices(read.session, UNIT, read.now))
            return {str(each.measure.id): each.office for each in suggestions if each.is_chosen}

    def ask(self):
        self.product.act(self.key, "work_plan", {**WORK, "requested_measures": self.preselected()})
        return self.reply_task()

    def reply_task(self):
        tasks = self.engine.tasks(business_key=self.key, element_id="return_data")
        return next(task for task in tasks if self.agency in task.candidate_groups)

    def expiry_tasks(self, after_days=0):
        self.product.clock.advance(days=after_days)
        self.engine.run_due()
        return self.engine.tasks(process_id="data-update")

    def answer(self, task, **figures):
        actor = self.product.holder(task.candidate_groups[0]).actor
        self.engine.complete(task.id, {"source": "ทะเบียน", "figures": figures}, actor)

    def browser(self, position):
        return self.product.browser(self.product.holder(position).actor.id, position)

    def numbers(self, series_id):
        with self.engine.reading() as read:
            return current_numbers(read.session, series_id)

    def rows(self, *columns):
        with self.engine.reading() as read:
            return [tuple(row) for row in read.session.execute(select(*columns).order_by(columns[0]))]


def texts_at_xpath(response, path):
    """Return the texts at an XPath."""
    nodes = html.fromstring(response.text).xpath(path)
    return [" ".join((node if isinstance(node, str) else node.text_content()).split()) for node in nodes]


def fields_of(response):
    """Return the form values of a task page or its confirmation page."""
    form = html.fromstring(response.text).xpath('//form[contains(@action, "/complete")]')[0]
    pressed = {button.get("name"): button.get("value") for button in form.xpath(".//*[@data-confirm][@name]")}
    return {name: value or "" for name, value in form.form_values() if name != "csrf_token"} | pressed
