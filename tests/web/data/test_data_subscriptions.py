"""Subscriptions from the pasted address to the imported value, against the stand-in on loopback."""

import datetime as dt
from contextlib import contextmanager
from functools import partial

import pytest
from lxml import html
from sqlalchemy import delete, select, update

from saanphaen.engine import NotAuthorized
from saanphaen.web.data.subscriptions.labels import failure_text
from saanphaen.web.data.subscriptions.transport import CheckedTransport
from saanphaen.workflows.data.decisions import undo_batches
from saanphaen.workflows.data.imports.applying import apply_import
from saanphaen.workflows.data.imports.jobs import prepare_small_import
from saanphaen.workflows.data.imports.reading import DataOptions, DataReader
from saanphaen.workflows.data.models import Batch, Measure, SeriesValue
from saanphaen.workflows.data.subscriptions import commands, fetching
from saanphaen.workflows.data.subscriptions.commands import INTERVALS
from saanphaen.workflows.data.subscriptions.errors import SubscriptionFailureCode, SubscriptionNotFound
from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher
from saanphaen.workflows.data.subscriptions.models import SubscribedTable, Subscription
from saanphaen.workflows.imports import store
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.notifications.models import Notification
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.product import Product
from tests.support.servers.ckan import LOOPBACK, PUBLISHER, Response, ckan_site, error

PAGE = "/data/subscriptions"
HEADER = "จังหวัด,ปี,จำนวน,หน่วย\n"
FIRST = HEADER + "ลำปาง,2564,120,แห่ง\nลำปาง,2565,130,แห่ง\n"
SECOND = FIRST + "ลำปาง,2566,140,แห่ง\n"


class Scenario:
    """Lampang's planner, the worker and a CKAN site."""

    def __init__(self, product, site):
        self.product, self.engine, self.site = product, product.engine, site
        self.actor = product.holder("province_strategy@TH-52").actor
        self.worker = SubscriptionRefresher(self.engine, CheckedTransport(LOOPBACK))

    def publish(self, *contents, title="จำนวนโรงแรม"):
        """Every call replaces the resources, as publishers who delete and upload do."""
        files = [self.site.resource(f"ปี {2565 + number}.csv", one) for number, one in enumerate(contents)]
        return self.site.publish("hotels", *files, title=title)

    def subscribe(self, *contents):
        with self.engine.unit_of_work(self.actor) as uow:
            (self.id,) = commands.subscribe(uow, "TH-52", self.publish(*contents), {"id-hotels": ""})
        self.wait()

    def do(self, command, *arguments, **options):
        with self.engine.unit_of_work(self.actor) as uow:
            command(uow, self.id, *arguments, **options)

    def wait(self, **time):
        self.product.clock.advance(**time)
        self.worker.queue_due(self.product.clock.now())
        return self.worker.run_due()

    def all(self, column, **where):
        with self.engine.reading() as read:
            return sorted(read.session.scalars(select(column).filter_by(**where)))

    def execute(self, statement):
        with self.engine.unit_of_work() as uow:
            uow.session.execute(statement)

    def previews(self):
        return self.all(StoredImport.id, state="preview")

    def notices(self, **where):
        return self.all(Notification.id, kind="data_subscription", **where)

    def accept(self, choices=None):
        (import_id,) = self.previews()
        with self.engine.unit_of_work(self.actor) as uow:
            stored = uow.session.get_one(StoredImport, import_id)
            if choices:
                reader = DataReader("TH-52", DataOptions.of(store.options_of(stored)))
                parsed = read_table(uow.session, reader, store.stored_cells_of(stored), choices)
                store.replace_reading(stored, parsed, revision=stored.revision, now=uow.now)
            apply_import(uow, stored, prepare_small_import(uow, stored, uow.actor))
        self.wait()


@pytest.fixture
def s(database_url, tmp_path):
    product = Product(database_url, tmp_path, ckan_hosts=LOOPBACK)
    with ckan_site("/data") as site:
        yield Scenario(product, site)
    product.close()


@pytest.mark.both_databases
def test_values_wait_for_the_owner_and_keep_their_source(s):
    s.subscribe(FIRST)
    assert (s.all(SeriesValue.number), len(s.notices(person_id=s.actor.id))) == ([], 1)

    s.accept()

    assert (s.all(SeriesValue.number), s.notices(read_at=None)) == ([120, 130], [])
    origin = {"source": PUBLISHER, "published_on": dt.date(2024, 3, 30), "channel": "subscription"}
    assert s.all(Batch.url, **origin) == [f"{s.site.url}/dataset/hotels"]
    s.publish(SECOND, title="ชื่อใหม่")
    assert (s.wait(days=6), s.wait(days=1)) == (0, 1)
    s.accept()
    assert (s.all(SeriesValue.number), s.all(Measure.name)) == ([120, 130, 140], ["จำนวนโรงแรม"])


@pytest.mark.parametrize("decision", ["none", "accept", "decline", "undo"])
def test_the_same_figures_notify_nobody_again(s, decision):
    s.subscribe(FIRST)
    if decision in {"accept", "undo"}:
        s.accept()
    if decision == "undo":
        browser, url = s.product.browser(s.actor.id), f"/imports/{s.all(StoredImport.id)[0]}/undo"
        (form,) = html.fromstring(browser.get(url).text).xpath("//main//form")
        browser.post(url, dict(form.form_values(), reason="ตารางผิด"))
        assert s.all(StoredImport.state) == ["undone"]
    if decision == "decline":
        s.do(commands.decline, *s.previews())
    before = s.previews(), s.notices()

    for content in (FIRST, (HEADER + "ลำปาง,2565,130.0,แห่ง\r\nลำปาง,2564,120,แห่ง\r\n").encode("cp874")):
        s.publish(content)
        assert s.wait(days=7) == 1
        assert (s.previews(), s.notices()) == before

    s.publish(SECOND)
    s.wait(days=7)
    assert (len(s.previews()), len(s.notices()), len(s.notices(read_at=None))) == (1, 2, 1)


def test_a_figure_that_the_source_retracts_is_shown_once_and_stays(s):
    s.subscribe(FIRST)
    s.accept()
    s.publish(FIRST.replace("130", "-"))
    s.wait(days=7)

    page = html.fromstring(s.product.browser(s.actor.id).get(f"/imports/{s.previews()[0]}").text)
    assert "130" in page.xpath("string(//*[@data-kept])")
    s.do(commands.decline, *s.previews())
    s.publish(FIRST.replace("130", "-") + "\n")
    s.wait(days=7)
    assert (s.previews(), s.all(SeriesValue.number)) == ([], [120, 130])

    s.publish(FIRST.replace("120", "-"))
    s.wait(days=7)
    assert len(s.previews()) == 1, "another figure is retracted, although their number is the same"


def test_figures_that_left_the_catalogue_are_offered_by_a_later_subscription(s):
    s.subscribe(FIRST)
    s.accept()
    s.do(commands.unsubscribe)
    s.subscribe(FIRST)
    assert s.previews() == []
    with s.engine.unit_of_work(s.actor) as uow:
        undo_batches(uow.session, uow.session.scalars(select(Batch.id)).all(), actor=s.actor, now=uow.now)

    s.wait(days=7)

    assert len(s.previews()) == 1


def test_an_unreadable_new_figure_is_shown(s):
    s.subscribe(FIRST)
    s.accept()
    s.publish(FIRST + "ลำปาง,2566,1.4.0,แห่ง\n")
    s.wait(days=7)

    assert len(s.previews()) == 1


@pytest.mark.both_databases
def test_answers_outlive_the_import_but_not_for_a_period_or_other_columns(s):
    s.subscribe("รายการ,จำนวน,หน่วย\nโรงแรม,120,แห่ง\nรีสอร์ต,30,แห่ง\n")
    s.accept({"area": "TH-52", "period": "2022"})
    s.execute(delete(StoredImport))
    s.wait(days=31)
    assert s.previews() == []

    s.publish("รายการ,จำนวน,หน่วย\nโรงแรม,125,แห่ง\nรีสอร์ต,31,แห่ง\n")
    s.wait(days=7)
    assert s.all(StoredImport.choices) == [store.dump({"area": "TH-52"})]

    s.publish(FIRST)
    s.wait(days=7)
    assert s.all(StoredImport.choices) == ["{}"]


def test_an_unexplained_column_waits_for_one_answer_that_serves_later_versions(s):
    s.subscribe("จังหวัด,2564,2565,ก\nลำปาง,120,130,77\n")
    with pytest.raises(QuestionsOpen):
        s.accept()
    assert s.all(SeriesValue.number) == []
    s.accept({"column:D": "ignore"})

    s.publish("จังหวัด,2564,2565,ก\nลำปาง,120,131,78\n")
    s.wait(days=7)
    s.accept()

    assert set(s.all(SeriesValue.number)) - {130} == {120, 131}


def test_an_expired_preview_is_offered_again_to_the_office_if_the_owner_has_left(s):
    s.subscribe(FIRST)
    s.execute(delete(StoredImport))
    s.execute(update(Subscription).values(owner_id="gone"))
    s.wait(days=31)

    assert (len(s.previews()), len(s.notices(person_id=s.actor.id))) == (1, 2)


def test_a_copy_and_a_broken_file_do_not_block_the_table(s):
    s.subscribe(FIRST, FIRST, b"%PDF-1.4\n")
    assert (len(s.previews()), s.all(Subscription.failure)) == (1, ["unreadable"])
    (broken,) = s.all(SubscribedTable.id, failure="unreadable")

    for command, failure in ((commands.ignore_table, ""), (commands.offer_again, "unreadable")):
        s.do(command, broken)
        s.wait()
        assert s.all(Subscription.failure) == [failure]


def test_a_temporary_failure_is_retried_and_reported_once(s):
    s.site.overrides["package_show"] = Response(429, headers={"Retry-After": "7200"})
    s.subscribe(FIRST)
    assert (s.wait(hours=1), s.wait(hours=1), s.notices()) == (0, 1, [])
    assert (s.wait(hours=6), s.wait(days=7), len(s.notices())) == (1, 1, 1)

    s.site.overrides.clear()
    s.wait(days=7)

    assert (len(s.previews()), s.all(Subscription.failure)) == (1, [""])


def test_a_crash_is_reported_and_keeps_the_schedule(s, monkeypatch):
    monkeypatch.setattr(fetching, "read_file", None)
    s.subscribe(FIRST)

    assert (s.all(Subscription.failure), len(s.notices()), s.wait(days=7)) == (["internal"], 1, 1)


@pytest.mark.both_databases
def test_no_transaction_is_open_during_a_request(s, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.jobs.leases.HEARTBEAT_SECONDS", 3600)
    browser, steps, open_counts = s.product.browser(s.actor.id), [], []
    s.site.before_request = lambda: open_counts.append(sum(steps))

    @contextmanager
    def counted(begin, *arguments, **options):
        steps.append(1)
        with begin(*arguments, **options) as transaction:
            yield transaction
        steps.append(-1)

    for name in ("reading", "unit_of_work"):
        monkeypatch.setattr(s.engine, name, partial(counted, getattr(s.engine, name)))
    browser.post(PAGE, {"address": s.site.url})
    s.subscribe(FIRST, SECOND)

    assert steps
    assert open_counts == [0] * 4


def test_unsubscribing_keeps_the_imported_values(s):
    s.subscribe(FIRST)
    s.accept()
    s.do(commands.unsubscribe)

    assert (s.all(Subscription.id), s.all(SeriesValue.number), s.wait(days=7)) == ([], [120, 130], 0)


def test_unsubscribing_during_a_refresh_leaves_nothing(s):
    s.site.before_request = lambda: len(s.site.requests) == 2 and s.do(commands.unsubscribe)
    s.subscribe(FIRST)

    assert (s.all(Subscription.id), s.previews(), s.notices()) == ([], [], [])


def test_another_province_can_do_nothing(s):
    s.subscribe(FIRST)
    s.actor = s.product.holder("province_strategy@TH-51").actor

    with pytest.raises(NotAuthorized):
        s.subscribe(FIRST)
    for command in (commands.refresh_now, commands.unsubscribe):
        with pytest.raises(SubscriptionNotFound):
            s.do(command)
    assert s.product.browser(s.actor.id).get(f"{PAGE}/progress?subscription={s.id}").status_code == 404


def test_an_older_schedule_form_keeps_a_colleagues_schedule(s):
    browser = s.product.browser(s.actor.id)
    browser.post(PAGE, {"address": s.publish(FIRST), "dataset": "id-hotels", "subscribe": "1"})
    url = f"{PAGE}/{s.all(Subscription.id)[0]}"
    theirs, mine, *_others = (str(days) for days in INTERVALS if days != s.all(Subscription.interval_days)[0])
    assert_keeps_a_colleagues_value(browser, url, "interval_days", theirs, mine)
    assert tone(browser, OpenForm(browser, url, "interval_days").send()) == "due"


@pytest.mark.both_databases
def test_the_pages_keep_input_and_show_causes(s):
    browser, address = s.product.browser(s.actor.id), s.publish(FIRST, title="<i>โรงแรม")
    missing = browser.post(PAGE, {"address": f"{address}-old"})
    assert (missing.status_code, f"{address}-old" in missing.text) == (422, True)
    for query, status in (("ไม่มี", 200), ("(", 422)):
        found = browser.post(PAGE, {"address": s.site.url, "q": query, "dataset": "id-hotels"})
        ticked = html.fromstring(found.text).xpath("//input[@name='dataset'][@checked]/@value")
        assert (found.status_code, ticked) == (status, ["id-hotels"])
        s.site.overrides["package_search"] = error(409, "Search Error")
    subscribing = {"address": address, "dataset": "id-hotels", "subscribe": "1"}
    assert [tone(browser, browser.post(PAGE, subscribing)) for _click in range(2)] == DONE_THEN_NOT
    assert s.wait() == 1

    url = browser.get(f"/notifications/{s.notices()[0]}").location
    assert html.fromstring(browser.get(url).text).findtext(".//h1").startswith("<i>โรงแรม")
    assert OpenForm(browser, url).send({"interval_days": "2", "owner": s.actor.id}).status_code == 422
    OpenForm(browser, url).send({"interval_days": "0", "owner": s.actor.id})
    assert s.all(Subscription.next_at) == [None]
    s.site.overrides["package_show"] = error(403, "Authorization Error")
    browser.post(url, {})
    s.wait()
    assert "HTTP 403" in browser.get(url).text
    browser.post(url, {"unsubscribe": "1"})
    assert (browser.get(url).status_code, s.previews()) == (404, [])


def test_every_failure_has_its_own_message(shared_product):
    with shared_product.app.test_request_context():
        assert len({failure_text(one, "empty") for one in SubscriptionFailureCode}) == len(SubscriptionFailureCode)


def test_an_ambiguous_unit_is_asked_about_again_only_when_it_changes(s):
    def publish(table, multiplier="ล้าน"):
        resource = s.site.resource("รายได้.csv", table, resource_unit_of_measure="บาท")
        return s.site.publish("income", resource, title="รายได้", unit_of_measure="บาท", unit_of_multiplier=multiplier)

    table = "จังหวัด,ปี,รายได้จากการท่องเที่ยว\nลำปาง,2564,120\nลำปาง,2565,130\n"
    with s.engine.unit_of_work(s.actor) as uow:
        commands.subscribe(uow, "TH-52", publish(table), {"id-income": ""})
    s.wait()
    with pytest.raises(QuestionsOpen):
        s.accept()
    s.accept({"unit:none": "ล้านบาท"})

    publish(table + "ลำปาง,2566,140\n")
    s.wait(days=7)
    s.accept()

    assert (s.all(Measure.unit), s.all(SeriesValue.number)) == (["ล้านบาท"], [120, 130, 140])

    publish(table + "ลำปาง,2566,140\n", multiplier="พัน")
    s.wait(days=7)
    with pytest.raises(QuestionsOpen):
        s.accept()
