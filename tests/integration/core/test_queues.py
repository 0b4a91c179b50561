"""In every queue, an item that fails at any stage is reported by `doctor`, and the later items go on.

Each queue gets a bad item first and a good one after it. A trigger makes claiming or recording fail, as a damaged row
would, and a patch makes the work itself fail.
"""

import datetime as dt
import re
import smtplib
from collections.abc import Callable
from contextlib import ExitStack, closing, nullcontext, suppress
from dataclasses import dataclass
from functools import partial
from types import SimpleNamespace

import pytest
from sqlalchemy import make_url, select

from saanphaen.engine import ProcessEngine, SigningKey, sqlite3
from saanphaen.web.administration.audit.anchors import delivery as anchors
from saanphaen.web.administration.audit.anchors.latest import count_undelivered_anchors
from saanphaen.web.administration.audit.anchors.worker import Anchoring
from saanphaen.web.cli import worker
from saanphaen.web.cli.doctor import database as doctor
from saanphaen.web.cli.doctor.queues import check_queues
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.notifications.delivery import worker as notifications
from saanphaen.web.organization.accounts.authentication import worker as password_requests
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.service import request_password_links
from saanphaen.web.participation.invitations.worker import InvitationMailer
from saanphaen.web.public.worker import Teller
from saanphaen.workflows import install
from saanphaen.workflows.core.jobs.runner import poll_each
from saanphaen.workflows.core.search import indexing
from saanphaen.workflows.core.search.queries import has_backlog
from saanphaen.workflows.data.subscriptions import job as subscriptions
from saanphaen.workflows.data.subscriptions.models import SubscribedTable
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS
from saanphaen.workflows.participation.documents import public_books
from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from saanphaen.workflows.participation.opinions.process.closing import publish
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.plans.models import Opinion
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process
from tests.support.environment.repository import SOURCES
from tests.support.notifications.sending import NotificationOffice
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.invitations import MEETING, open_invitations, planner
from tests.support.participation.opinions import group_opinions, open_hearing, round_transaction
from tests.support.participation.public_client import rows, send_public_opinion
from tests.support.servers.scripted_smtp import scripted_smtp_server

MAIL = {"mail_from": "plan@example.go.th", "site_url": "https://plan.example.go.th"}


@dataclass
class Queue:
    """`claim` and `record` are the events of a trigger that concern the bad item at that stage."""

    engine: object
    run: Callable[[], object]
    claim: str
    record: str
    break_work: Callable[[], object]
    good_is_done: Callable[[], bool]
    is_reported: Callable[[], bool]


@pytest.fixture
def site(sqlite_url, tmp_path, monkeypatch):
    def sql(statement, *values):
        with closing(sqlite3.connect(make_url(sqlite_url).database)) as connection, connection:
            return connection.execute(statement, values).fetchall()

    def fail(owner, name, is_bad):
        original = getattr(owner, name)

        def broken(*arguments, **options):
            if is_bad(*arguments, **options):
                raise RuntimeError("damaged")
            return original(*arguments, **options)

        monkeypatch.setattr(owner, name, broken)

    with ExitStack() as stack:
        yield SimpleNamespace(
            url=sqlite_url,
            folder=tmp_path,
            patch=monkeypatch.setattr,
            smtp=stack.enter_context(scripted_smtp_server()),
            keep=lambda opened: stack.enter_context(closing(opened)),
            sql=sql,
            fail=fail,
        )


def poll(runner, engine):
    runner(engine.clock.now())
    runner.wait(60)


def counts(engine, name):
    with engine.reading() as read:
        finding = check_queues(read.session, read.now, Settings(smtp_url="smtp://localhost", **MAIL))
    return finding.status == "warning" and finding.facts.get(name) == 1


def receivers(site):
    return [address for letter in site.smtp.letters for address in letter.receivers]


def insert(site, table, **values):
    """Insert a row that refers to nothing, with empty values in its other required columns."""
    columns = site.sql(f"PRAGMA table_info({table})")
    values = {
        name: 0 if "INT" in kind or "BOOL" in kind else "" for _, name, kind, required, *_ in columns if required
    } | values
    site.sql(f"INSERT INTO {table} ({', '.join(values)}) VALUES ({', '.join('?' * len(values))})", *values.values())


def leased_jobs(name, fact, site):
    """The bad job has nothing to load, so that the runner's own code fails and records the failure."""
    engine = site.keep(install.open_engine(site.url, clock=ManualClock()))
    runners = worker._runners(engine, Settings(data_dir=site.folder, secret_key="s" * 40), None)
    (runner,) = (runner for runner in runners if type(runner).__name__ == name)
    table = runner.table.__tablename__
    key = runner.table.__mapper__.primary_key[0].name
    for number in (1, 2):
        own = {
            "job_queue": {"kind": getattr(runner, "kind", ""), "key": str(number)},
            "content_duplicates": {"sha256": str(number)},
        }
        insert(site, table, **{key: number}, changed_at="2020-01-01 00:00:00", **own.get(table, {}))
    site.sql(f"UPDATE {table} SET due_at = changed_at")
    if name == "SubscriptionRefresher":
        insert(site, "data_subscription", id=1)
    execute = runner._execute
    result = {"found": "{}"} if table == "content_duplicates" else {}
    site.patch(runner, "_execute", lambda job: execute(job) if job.job_id == 1 else runner._finish(job, **result))
    return Queue(
        engine,
        partial(poll, runner, engine),
        claim=f"UPDATE ON {table} WHEN OLD.{key} = 1",
        record=f"UPDATE ON {table} WHEN OLD.{key} = 1 AND NEW.attempts <= OLD.attempts",
        break_work=lambda: None,
        good_is_done=lambda: site.sql(f"SELECT due_at FROM {table} WHERE {key} = 2") == [(None,)],
        is_reported=partial(counts, engine, fact),
    )


def notifications_by(channel, site):
    sending = NotificationOffice(site.url, smtp_url=site.smtp.url)
    engine = site.keep(sending.office).engine
    for person in ("bad", "good"):
        sending.employ(person)
        sending.tell(person, "a")
        insert(site, "note_address", id=len(person), person_id=person, channel=channel, lookup=person, address=person)
    site.sql("UPDATE note_address SET created_at = '2020-01-01 00:00:00'")
    site.sql("UPDATE note_delivery SET channel = ?", channel)
    transport = SimpleNamespace(longest=dt.timedelta(), send=lambda _rendered, _targets: ())
    transport.open = lambda: nullcontext(transport.send)
    courier = notifications.Courier(engine, {channel: transport}, lambda: sending.office.app)
    breakers = {
        "email": lambda: site.fail(transport, "send", lambda rendered, _targets: rendered.parcel.person == "bad"),
        "line": lambda: site.fail(notifications, "_targets", lambda _session, parcel, *_: parcel.person == "bad"),
        "push": lambda: site.sql("UPDATE note_delivery SET taken_by = 'x' WHERE person_id = 'bad'"),
        "webhook": lambda: site.fail(notifications, "render_parcel", lambda _read, parcel: parcel.person == "bad"),
    }

    def is_reported():
        with engine.reading() as read:
            return doctor._check_deliveries(read.session, read.now).status == "warning"

    return Queue(
        engine,
        partial(poll, courier, engine),
        claim="UPDATE ON note_delivery WHEN OLD.person_id = 'bad'",
        record="UPDATE ON note_delivery WHEN OLD.person_id = 'bad' AND NEW.state = 'sent'",
        break_work=breakers[channel],
        good_is_done=lambda: site.sql("SELECT state FROM note_delivery WHERE person_id = 'good'") == [("sent",)],
        is_reported=is_reported,
    )


def invitation_emails(site):
    product = site.keep(open_invitations(site.url, site.folder, smtp_url=site.smtp.url, **MAIL))
    OpenForm(planner(product), f"{MEETING}/2", "email").send({"email": "good@example.org"})
    mailer = InvitationMailer(product.engine, product.app.extensions[EXTENSION].settings, lambda: product.app)
    site.product = product
    return Queue(
        product.engine,
        partial(poll, mailer, product.engine),
        claim="UPDATE ON invitation_contact WHEN OLD.invitation_id = 1",
        record="UPDATE ON invitation_contact WHEN OLD.invitation_id = 1 AND NEW.sent_at IS NOT NULL",
        break_work=lambda: site.fail(mailer, "_message", lambda _uow, invitee, _to: invitee.invitation.id == 1),
        good_is_done=lambda: receivers(site).count("good@example.org") == 1,
        is_reported=partial(counts, product.engine, "invitation_emails"),
    )


def citizen_emails(site):
    product = site.keep(open_hearing(site.url, site.folder, smtp_url=site.smtp.url, **MAIL))
    for name in ("bad", "good"):
        send_public_opinion(product, f"ขอถนนเข้าบ้าน {name}", {"email": f"{name}@example.org"})
        product.clock.advance(minutes=1)
    bad, good = sorted(opinion for (opinion,) in rows(product, Opinion.id))
    group_opinions(product, "ถนน", [bad, good], "declined")
    with round_transaction(product) as (uow, round_):
        publish(uow.session, round_, edition=None, actor=uow.actor, now=uow.now)
    teller = Teller(product.engine, product.app.extensions[EXTENSION].settings, lambda: product.app)
    ((mailbox,),) = site.sql("SELECT mailbox FROM opinion_contact WHERE opinion_id = ?", bad)
    return Queue(
        product.engine,
        partial(poll, teller, product.engine),
        claim=f"UPDATE ON opinion_contact WHEN OLD.opinion_id = {bad}",
        record=f"UPDATE ON opinion_contact WHEN OLD.opinion_id = {bad} AND NEW.next_at IS NULL",
        break_work=lambda: site.fail(teller, "_compose", lambda due: due.mailbox == mailbox),
        good_is_done=lambda: receivers(site).count("good@example.org") == 1,
        is_reported=partial(counts, product.engine, "citizen_emails"),
    )


def account_emails(site):
    """A request becomes a notification in one transaction, so its stages are the link and the queued email."""
    sending = NotificationOffice(site.url, smtp_url=site.smtp.url)
    engine = site.keep(sending.office).engine
    for person in ("bad", "good"):
        sending.employ(person)
    with engine.unit_of_work() as uow:
        uow.session.add_all(
            Account(person_id=name, login=name, created_at=uow.now, password_hash="set") for name in ("bad", "good")
        )
        own = select(Account.id).where(Account.login.in_(["bad", "good"])).order_by(Account.login)
        bad, good = uow.session.scalars(own)
        request_password_links(uow.session, [bad, good], now=uow.now)

    def run():
        with engine.unit_of_work() as uow:
            password_requests.PasswordRequests(sending.settings).run(uow)
        poll(sending.courier, engine)

    return Queue(
        engine,
        run,
        claim=f"INSERT ON web_one_time_link WHEN NEW.account_id = {bad}",
        record="INSERT ON note_delivery WHEN NEW.person_id = 'bad'",
        break_work=lambda: site.fail(
            password_requests, "issue_links", lambda _s, found, *_a, **_o: bad in [a.id for a in found]
        ),
        good_is_done=lambda: receivers(site) == ["good@example.go.th"],
        is_reported=partial(counts, engine, "password_requests"),
    )


def search_index(site):
    engine = site.keep(install.open_engine(site.url, clock=ManualClock()))
    with engine.unit_of_work() as uow:
        for title in ("good", "bad"):  # The latest change is indexed first.
            facts = {"unit": "TH-52", "kind": "mou", "purpose": "", "state": "active", "is_public": False}
            uow.session.add(Partnership(title=title, **facts))
    return Queue(
        engine,
        partial(poll, install.search_indexer(engine), engine),
        claim="DELETE ON search_change WHEN OLD.record = 2",
        record="INSERT ON search_entry WHEN NEW.record = 2",
        break_work=lambda: site.fail(indexing, "build_index_row", lambda _source, entry, _translate: entry.record == 2),
        good_is_done=lambda: site.sql("SELECT title FROM search_entry WHERE record = 1") == [("good",)],
        is_reported=partial(counts, engine, "search_index"),
    )


def audit_anchors(site):
    """Anchors form a chain and keep their order, so the items are the places to which they go."""
    engine = site.keep(ProcessEngine.open(site.url, clock=ManualClock()))
    engine.deploy(process("p").start().user_task("one").end().file())
    anchoring = Anchoring(SigningKey.create(site.folder / "key.pem"), every=dt.timedelta(hours=1))
    settings = Settings(smtp_url=site.smtp.url, audit_mail_to=("bad@example.org", "good@example.org"), **MAIL)
    channels = anchors.anchor_delivery_channels(settings)
    for channel in channels:
        insert(site, "web_anchor_delivery", channel=channel)
    for _ in range(2):
        engine.start("p")
        engine.clock.advance(hours=2)
        with engine.unit_of_work() as uow:
            anchoring.run(uow)

    def is_reported():
        with engine.reading() as read:
            return count_undelivered_anchors(read.session, channels) == 2

    return Queue(
        engine,
        partial(poll, anchors.Deliveries(engine, settings), engine),
        claim=f"UPDATE ON web_anchor_delivery WHEN OLD.channel = '{channels[0]}'",
        record=f"UPDATE ON web_anchor_delivery WHEN OLD.channel = '{channels[0]}' AND NEW.delivered > 0",
        break_work=lambda: site.fail(
            anchors, "compose_email", lambda **email: email["receivers"] == ["bad@example.org"]
        ),
        good_is_done=lambda: receivers(site).count("good@example.org") == 2,
        is_reported=is_reported,
    )


LEASED = {
    "FormRenderer": "forms",
    "RequestedFormRenderer": "requested_forms",
    "BookRenderer": "books",
    "PublicBookPrinter": "public_books",
    "DuplicateSearchRunner": "duplicate_searches",
    "SubscriptionRefresher": "subscriptions",
    **dict.fromkeys(
        ("RemainingFormRenderer", "ExchangePrinter", "Comparer", "ImportRunner", "Verifier", "PackMaker"), "jobs"
    ),
}
QUEUES = {
    **{name: partial(leased_jobs, name, fact) for name, fact in LEASED.items()},
    **{f"Courier-{channel}": partial(notifications_by, channel) for channel in EXTERNAL_CHANNELS},
    "InvitationMailer": invitation_emails,
    "Teller": citizen_emails,
    "PasswordRequests": account_emails,
    "Indexer": search_index,
    "Deliveries": audit_anchors,
}
# The base classes.
NOT_QUEUES = {"Runner", "LeasedRunner", "QueueRunner", "DocumentRenderer", "PackJob", "EmailQueue"}
NOT_QUEUES |= {"PublicationChecker"}  # It claims nothing. test_private_files.py gives it a file that it cannot read.


@pytest.mark.parametrize("stage", ["claim", "work", "record"])
@pytest.mark.parametrize("name", QUEUES)
def test_a_bad_item_is_reported_and_the_next_goes_on(site, name, stage):
    queue = QUEUES[name](site)
    if stage == "work":
        queue.break_work()
    else:
        site.sql(f"CREATE TRIGGER damaged BEFORE {getattr(queue, stage)} BEGIN SELECT RAISE(ABORT, 'damaged'); END")

    queue.run()

    assert queue.good_is_done()
    queue.engine.clock.advance(minutes=61)
    queue.run()
    assert queue.is_reported()


def test_every_runner_is_covered():
    source = "\n".join(path.read_text("utf-8") for path in SOURCES)
    parents = {name: set(re.findall(r"\w+", bases)) for name, bases in re.findall(r"class (\w+)\(([^)]*)\)", source)}
    runners = {"Runner"}
    while found := {name for name, bases in parents.items() if bases & runners} - runners:
        runners |= found

    assert runners - NOT_QUEUES == {name.partition("-")[0] for name in QUEUES} - {"PasswordRequests"}


def test_a_queue_that_cannot_be_read_does_not_keep_the_worker_from_the_next():
    polled = []

    poll_each([lambda _now: 1 / 0, polled.append], "now")

    assert polled == ["now"]


def test_a_failing_preview_is_shown_and_retried_hourly_and_does_not_move_the_refresh(site):
    engine = site.keep(install.open_engine(site.url, clock=ManualClock()))
    for number in (1, 2):
        insert(site, "data_subscription", id=number, dataset=number, catalogue="TH-52", next_at="2020-01-01 00:00:00")
    site.sql("UPDATE data_subscription SET interval_days = 1")
    insert(site, StoredImport.__tablename__, id=1, state="applied")
    insert(site, SubscribedTable.__tablename__, id=1, subscription_id=1, import_id=1, state="waiting")
    site.fail(subscriptions, "sync_decisions", lambda _uow, subscription: subscription.id == 1)
    refresher = subscriptions.SubscriptionRefresher(engine, None)

    for minutes in (0, 2, 59):
        engine.clock.advance(minutes=minutes)
        refresher.queue_due(engine.clock.now())

    assert site.sql("SELECT key FROM job_queue ORDER BY key") == [("1",), ("2",)]
    assert site.sql("SELECT failure, failures FROM data_subscription ORDER BY id") == [("internal", 2), ("", 0)]
    assert site.sql("SELECT count(DISTINCT next_at) FROM data_subscription") == [(1,)]


def test_a_comparison_that_cannot_be_queued_is_reported_until_it_is(site, monkeypatch):
    product = site.keep(open_hearing(site.url, site.folder))
    send_public_opinion(product, "ขอถนนเข้าบ้าน")
    ((round_id,),) = rows(product, Opinion.consultation_id)
    comparer = Comparer(product.engine)
    site.fail(comparer, "enqueue", lambda *_arguments, **_options: True)

    for is_failing in (True, False):
        poll(comparer, product.engine)
        with product.engine.reading() as read:
            assert (counts(product.engine, "jobs"), Comparer.has_failed(read.session, round_id)) == (is_failing,) * 2
        monkeypatch.undo()
        product.clock.advance(minutes=1)


def test_a_public_book_that_cannot_be_queued_is_reported_and_the_next_is_queued(site):
    engine = site.keep(install.open_engine(site.url, clock=ManualClock()))
    site.patch(public_books, "_version_stamps", lambda _session: {1: lambda: 1 / 0, 2: lambda: "stamp"})
    printer = public_books.PublicBookPrinter(engine, site="")
    queued = []
    site.patch(printer, "_queue_book", lambda *order: queued.append(order))

    printer.print_due()

    assert (queued, counts(engine, "jobs")) == ([(2, "stamp")], True)
    with engine.reading() as read:
        assert [public_books.has_printing_failed(read.session, SimpleNamespace(id=n)) for n in (1, 2)] == [True, False]


def test_a_postponed_record_is_not_also_skipped(site):
    queue = search_index(site)
    queue.break_work()
    indexer = install.search_indexer(queue.engine)

    indexer.run_due()

    assert (indexer._skipped(), queue.is_reported()) == ([], True)


@pytest.mark.parametrize("step", ["MAIL", "recipient", "end of data"])
def test_a_rate_limit_pauses_the_queue_and_gives_up_no_email(site, step):
    queue = invitation_emails(site)
    refused = (
        [email for (email,) in site.sql("SELECT email FROM invitation_contact")] if step == "recipient" else [step]
    )
    site.smtp.answers = dict.fromkeys(refused, "421 4.7.0 Try again later")
    steps = []
    site.smtp.before = steps.append

    for _ in range(7):
        queue.run()
        queue.run()
        queue.engine.clock.advance(hours=2)
    assert steps.count("greeting") == 7
    site.smtp.answers = {}
    queue.run()

    assert (len(site.smtp.letters), queue.is_reported()) == (2, False)


class WorkerDied(BaseException):
    pass


@pytest.mark.parametrize("cause", [ConnectionResetError, WorkerDied])
def test_an_email_that_may_have_arrived_is_sent_three_times_whatever_failed_before(site, cause):
    queue = invitation_emails(site)
    site.sql("DELETE FROM invitation_contact WHERE invitation_id = 1")
    site.sql("UPDATE invitation_contact SET attempts = 5")
    mailer = queue.run.args[0]
    send = smtplib.SMTP.data

    def lose_the_reply(smtp, content):
        send(smtp, content)
        raise cause

    site.patch(smtplib.SMTP, "data", lose_the_reply)
    for _ in range(5):
        with suppress(WorkerDied):
            mailer.send_due()
        queue.engine.clock.advance(hours=5)

    assert (len(site.smtp.letters), queue.is_reported()) == (3, True)
    assert site.sql("SELECT send_at FROM invitation_contact") == [(None,)]


@pytest.mark.parametrize("name", ["InvitationMailer", "Teller"])
def test_a_first_attempt_in_progress_is_not_a_failure(site, name):
    queue = QUEUES[name](site)
    reports = []
    site.smtp.before = lambda _step: reports.append(queue.is_reported())

    queue.run()

    assert set(reports) == {False}


def test_one_refused_address_is_named_until_it_is_removed(site):
    queue = invitation_emails(site)
    desk = planner(site.product)
    OpenForm(desk, f"{MEETING}/2", "email").send({"email": "typo@example.org, office@example.org"})
    site.smtp.answers["typo@example.org"] = "550 5.1.1 No such user"

    queue.run()

    page = desk.get(MEETING).text
    assert ("typo@example.org" in page, "office@example.org" in page, queue.is_reported()) == (True, False, True)
    OpenForm(desk, f"{MEETING}/2", "email").send({"email": ""})
    assert ("typo@example.org" in desk.get(MEETING).text, queue.is_reported()) == (False, False)


def test_a_record_that_could_not_be_indexed_is_indexed_once_the_cause_is_gone(site, monkeypatch):
    queue = search_index(site)
    queue.break_work()
    queue.run()
    with queue.engine.reading() as read:
        assert has_backlog(read.session, more_than=0), "the search page says that records may be missing"

    monkeypatch.undo()
    queue.engine.clock.advance(minutes=1)
    queue.run()

    assert site.sql("SELECT title FROM search_entry ORDER BY title") == [("bad",), ("good",)]
    assert not queue.is_reported()


def test_a_stored_invalid_address_is_named_and_the_other_invitations_share_a_connection(site):
    queue = invitation_emails(site)
    desk = planner(site.product)
    assert OpenForm(desk, f"{MEETING}/3", "email").send({"email": "somchai.@example.org"}).status_code == 422
    OpenForm(desk, f"{MEETING}/3", "email").send({"email": "other@example.org"})
    site.sql("UPDATE invitation_contact SET email = 'somchai.@example.org' WHERE invitation_id = 1")
    site.sql("UPDATE invitation_contact SET email = 'a..b@example.org, other@example.org' WHERE invitation_id = 3")
    steps = []
    site.smtp.before = steps.append

    queue.run()

    assert (receivers(site), steps.count("greeting")) == (["good@example.org", "other@example.org"], 1)
    page = desk.get(MEETING).text
    assert ("somchai.@example.org" in page, "a..b@example.org" in page, "other@" in page) == (True, True, False)
    assert queue.is_reported()
