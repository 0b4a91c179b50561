"""A planned replacement of a key loses nothing, and a stolen key opens nothing afterwards."""

import base64
import hmac
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import select

from saanphaen.web import create_app
from saanphaen.web.cli.doctor.stored_data.encrypted_secrets import stored_secrets
from saanphaen.web.cli.keys import encrypted_columns
from saanphaen.web.cli.keys.replacement import ensure_key_is_in_use, move_to_current_keys
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.core.encryption import SealBroken, SecretCipher, form_cipher
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.web.organization.accounts.credentials import one_time_links
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.public.worker import Teller, encrypt_contact
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.confidential_emails import (
    ConfidentialEmail,
    encryption_purpose,
    queue_confidential_emails,
)
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.participation.invitations import links
from saanphaen.workflows.participation.invitations.models import PersonalLink
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.process.closing import publish
from saanphaen.workflows.plans.models import Opinion
from tests.support.command import Command
from tests.support.notifications.deliveries import LOOPBACK, Reaching
from tests.support.organization.accounts import (
    Accounts,
    cookie_of,
    enrol,
    is_open,
    submit_password,
    submit_two_factor_code,
)
from tests.support.participation.invitations import links_of, open_invitations
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import group_opinions, open_hearing, round_transaction
from tests.support.participation.public_client import rows, send_public_opinion
from tests.support.servers.http_receiver_process import receiver
from tests.support.servers.smtp_process import running_smtp_server

OLD, NEW, THIRD = "k" * 40, "n" * 40, "t" * 40
MAIL = {"mail_from": "plan@example.go.th", "site_url": "https://plan.example.go.th"}
REASON = "ถนนสายนี้เป็นของกรมทางหลวง"


def settings_of(site, **keys):
    return replace(site.app.extensions[EXTENSION].settings, **{"previous_key": "", **keys})


def restart(product, **keys):
    """Start the services with other keys."""
    settings = settings_of(product, **keys)
    move_to_current_keys(settings)
    product.app = create_app(settings, engine=product.engine, people=OrganizationDirectory())


def doctor(site, **keys):
    with site.engine.reading() as read:
        findings = stored_secrets(read.session, read.now, settings_of(site, **keys))
        return {finding.check: (finding.status, finding.facts.get("count")) for finding in findings}


def opens(product, address):
    return product.app.test_client().get(address).status_code == 200


def paper_receipt(product):
    desk = OpinionRegisterClient(product)
    slip = desk.send(desk.open("/key"), "/key", text="ขอฝาย", way="line", day=product.day().isoformat(), slip="1")
    return f"/p/receipt/{slip.xpath('string(//*[@data-code])')}"


def revoke_links(url, folder):
    command = Command(url, folder)
    command.environment |= {"SAANPHAEN_SECRET_KEY": NEW, "SAANPHAEN_PREVIOUS_KEY": OLD}
    result = command("revoke-links", "--yes")
    assert result.exit_code == 0, result.output


def publish_answers(product):
    group_opinions(product, "ถนน", [opinion for (opinion,) in rows(product, Opinion.id)], "passed_on", REASON)
    with round_transaction(product) as (uow, round_):
        publish(uow.session, round_, edition=None, actor=uow.actor, now=uow.now)
    Teller(product.engine, settings_of(product), lambda: product.app).send_due()


@pytest.fixture
def office(database_url):
    with closing(Accounts(database_url)) as opened:
        opened.begin()
        yield opened


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("during", "after"),
    [
        ({"secret_key": NEW, "previous_key": OLD}, {"secret_key": NEW}),
        ({"factor_key": THIRD}, {"factor_key": THIRD, "secret_key": NEW}),
    ],
)
def test_an_authenticator_works_during_a_replacement_and_after_the_old_key_is_removed(office, during, after):
    authenticator, _codes = enrol(office, office.sign_in())
    office.configure(**during)
    assert doctor(office, **during)["previous_key"] == ("warning", 1)
    assert submit_two_factor_code(submit_password(office), office.code(authenticator, steps=1)) == 303

    assert [move_to_current_keys(settings_of(office, **during)) for _twice in range(2)] == [1, 0]
    assert {status for status, _count in doctor(office, **during).values()} == {"good"}

    office.configure(**after)
    office.clock.advance(minutes=5)
    assert submit_two_factor_code(submit_password(office), office.code(authenticator)) == 303


def test_the_previous_key_opens_no_session_and_no_form_value(office):
    cookie = cookie_of(office.sign_in())
    replaced = office.another_process(secret_key=NEW, previous_key=OLD)
    browsers = [office.visitor(app=app) for app in (office.app, replaced)]
    for browser in browsers:
        browser.client.set_cookie("saanphaen", cookie)

    assert [is_open(browser) for browser in browsers] == [True, False]
    with replaced.app_context(), pytest.raises(SealBroken):
        form_cipher().unseal(SecretCipher(OLD).seal("value", purpose="form"), purpose="form")


def test_queued_account_links_are_encrypted_again_across_pages_and_an_unreadable_one_stays(office, monkeypatch):
    monkeypatch.setattr(encrypted_columns, "_PAGE_SIZE", 2)
    keys = {"a": OLD, "b": THIRD, "c": OLD, "d": NEW, "e": OLD}
    emails = [
        ConfidentialEmail(
            person_id=person,
            kind=MessageKind.DUE_SOON,
            facts={},
            enclosed=SecretCipher(key).seal("link", purpose=encryption_purpose(person)),
        )
        for person, key in keys.items()
    ]
    with office.engine.unit_of_work() as uow:
        queue_confidential_emails(uow.session, emails, now=uow.now)

    assert move_to_current_keys(settings_of(office, secret_key=NEW, previous_key=OLD)) == 3

    for person, sealed in rows(office, Delivery.person_id, Delivery.enclosed):
        assert (
            SecretCipher(THIRD if person == "b" else NEW).unseal(sealed, purpose=encryption_purpose(person)) == "link"
        )


def test_a_webhook_is_signed_with_its_secret_after_the_old_key_is_removed(sqlite_url, tmp_path):
    webhook, secret = Reaching(sqlite_url, Channel.WEBHOOK, webhook_hosts=LOOPBACK), new_webhook_secret()
    with closing(webhook.office) as office, receiver(tmp_path) as server:
        webhook.connect(f"{server.url}/hook", secret)
        move_to_current_keys(replace(webhook.settings, secret_key=NEW, previous_key=webhook.settings.secret_key))
        transports = transports_of(replace(webhook.settings, secret_key=NEW))
        webhook.courier = Courier(office.engine, transports, lambda: office.app, site="")

        assert webhook.deliver("ยกร่างแผน") == 1
        (request,) = server.requests()

    headers = {name.lower(): value for name, value in request.headers.items()}
    signed = f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode() + request.body
    digest = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), signed, "sha256")
    assert headers["webhook-signature"] == f"v1,{base64.b64encode(digest).decode()}"


def test_receipts_open_and_a_citizen_gets_one_email_after_the_old_key_is_removed(
    sqlite_url, tmp_path, tmp_path_factory
):
    with running_smtp_server(tmp_path_factory.mktemp("mail")) as server:
        with closing(open_hearing(sqlite_url, tmp_path, smtp_url=server.url, **MAIL)) as product:
            paper, first = paper_receipt(product), send_public_opinion(product, "ขอถนน", {"email": "malee@example.com"})

            restart(product, secret_key=NEW, previous_key=OLD)
            restart(product, secret_key=NEW)

            second = send_public_opinion(product, "ขอไฟฟ้า", {"email": "malee@example.com"})
            assert (opens(product, paper), opens(product, first)) == (True, True)
            publish_answers(product)
        (email,) = server.messages()
    assert (email["To"], first in email.get_content(), second in email.get_content()) == (
        "malee@example.com",
        True,
        True,
    )


@pytest.mark.both_databases
def test_a_printed_link_survives_two_replacements_even_if_the_old_key_comes_late(database_url, tmp_path):
    with closing(open_invitations(database_url, tmp_path)) as product:
        restart(product)
        printed = links_of(product)
        assert doctor(product, secret_key=NEW, previous_key=OLD) == {"previous_key": ("warning", 6)}

        restart(product, secret_key=NEW)
        assert (opens(product, printed[0]), doctor(product)) == (False, {"personal_links": ("warning", 6)})
        with product.engine.unit_of_work() as uow:
            links.reissue(uow.session.get(PersonalLink, 6))
        printed[5] = links_of(product)[5]

        restart(product, secret_key=NEW, previous_key=OLD)
        restart(product, secret_key=THIRD, previous_key=NEW)
        assert doctor(product, previous_key=NEW) == {"previous_key": ("good", 0)}
        restart(product, secret_key=THIRD)

        assert all(opens(product, link) for link in printed)
        assert links_of(product) == printed


@pytest.mark.parametrize("key", [NEW, ""])
def test_a_worker_without_the_web_server_s_key_neither_starts_nor_marks_the_links(sqlite_url, tmp_path, key):
    with closing(open_invitations(sqlite_url, tmp_path)) as product:
        restart(product)
        command = Command(sqlite_url, tmp_path)
        command.environment["SAANPHAEN_SECRET_KEY"] = key

        refused = command("worker")

        assert (refused.exit_code, "Expected the web server's SAANPHAEN_SECRET_KEY" in refused.output) == (1, True)
        assert doctor(product) == {}
        ensure_key_is_in_use(settings_of(product, secret_key=NEW, previous_key=OLD))


def test_after_a_breach_the_old_key_gives_no_personal_link_or_password_link(sqlite_url, tmp_path):
    with closing(open_invitations(sqlite_url, tmp_path)) as product:
        restart(product)
        stolen = links_of(product)[0]
        with product.engine.unit_of_work() as uow:
            links.revoke(uow.session.get(PersonalLink, 2), uow.now)
            account, purpose = uow.session.scalar(select(Account.id)), one_time_links.Purpose.NEW_PASSWORD
            token = one_time_links.new_link(uow.session, account_id=account, purpose=purpose, now=uow.now)

        revoke_links(sqlite_url, tmp_path)  # before any service has started with the new key, as after a restore
        restart(product, secret_key=NEW, previous_key=OLD)

        replacement, revoked, *_others = links_of(product)
        assert [opens(product, link) for link in (stolen, replacement, revoked)] == [False, True, False]
        with product.engine.reading() as read:
            assert not opens(product, f"/p/i/{links.link_code(read.session.get(PersonalLink, 1), OLD)}")
            assert one_time_links.find_link(read.session, token, now=read.now)[1] == "replaced"


def test_after_a_breach_a_paper_receipt_is_issued_anew_and_a_citizens_own_receipt_stays(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        paper, own = paper_receipt(product), send_public_opinion(product, "ขอถนน")
        restart(product, secret_key=NEW, previous_key=OLD)

        revoke_links(sqlite_url, tmp_path)

        desk = OpinionRegisterClient(product)
        slips = desk.send(desk.open("/keyed"), "/slips", of=rows(product, Opinion.id)[0][0])
        reissued = f"/p/receipt/{slips.xpath('string(//*[@data-code])')}"
        assert [opens(product, receipt) for receipt in (paper, reissued, own)] == [False, True, True]


def test_after_a_breach_no_email_links_to_a_revoked_receipt(sqlite_url, tmp_path, tmp_path_factory):
    with running_smtp_server(tmp_path_factory.mktemp("mail")) as server:
        with closing(open_hearing(sqlite_url, tmp_path, smtp_url=server.url, **MAIL)) as product:
            paper = paper_receipt(product)
            contact = encrypt_contact(settings_of(product), "malee@example.com", paper.rpartition("/")[2])
            with product.engine.unit_of_work() as uow:
                contacts.store_contact(uow.session, uow.session.scalar(select(Opinion)), contact, now=uow.now)
            own = send_public_opinion(product, "ขอถนน", {"email": "malee@example.com"})

            revoke_links(sqlite_url, tmp_path)
            restart(product, secret_key=NEW)
            publish_answers(product)
        (email,) = server.messages()
    assert (paper in email.get_content(), own in email.get_content()) == (False, True)
