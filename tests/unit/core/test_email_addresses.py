"""One rule decides what an email address is, wherever it is entered."""

from email.headerregistry import Address
from itertools import product

import pytest

from saanphaen.web.cli.doctor.mail import mail
from saanphaen.web.cli.init.questions import read_address
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.smtp import MailRefused, compose_email
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address, with_ascii_domain
from saanphaen.workflows.core.typed_values.email_lists import find_addresses, mentions_address, read_typed_addresses
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.organization.staffing.people import validate_email
from saanphaen.workflows.participation.stakeholders.register import validate
from tests.support.servers.scripted_smtp import scripted_smtp_server

# RFC 5322, 3.2.3 and 3.4.1; RFC 5321, 4.1.2 and 4.5.3.1
INVALID = [
    "somchai.@example.org",
    "somchai..j@example.org",
    ".somchai@example.org",
    "som(chai)j@example.org",
    "som@chai@example.org",
    "=?utf-8?q?a?=@example.org",
    "สมชาย@example.org",
    f"{'s' * 65}@example.org",
    "somchai@example..org",
    "somchai@example.go..th",
    "somchai@-example.org",
    "somchai@mail.example-.org",
    "somchai@mail.ex_ample.org",
    "somchai@example.goใth",
    f"somchai@{'e' * 64}.org",
]
ENTRIES = [
    validate_email,
    read_address,
    lambda address: validate({"email": f"a@example.org, {address}"}, "TH-52"),
    lambda address: ReleaseTerms(notes="a", keywords="b", contact_email=address).check(),
]


@pytest.mark.parametrize("address", INVALID)
def test_an_invalid_address_is_refused_at_every_entry(address):
    assert find_addresses(address) == []
    for enter in ENTRIES:
        enter("somchai.j+plan@example.go.th")
        enter("a@สานแผน.ไทย")
        with pytest.raises((DomainError, ValueError)):
            enter(address)


def test_whatever_is_accepted_can_be_written_in_a_header():
    texts = ("".join(characters) for characters in product("a.'=?\"( -ก", repeat=4))
    addresses = [address for text in texts for address in (f"{text}@b.org", f"a@{text}.org")]
    accepted = [with_ascii_domain(address) for address in addresses if is_email_address(address)]

    assert len(accepted) > 500
    assert [Address(addr_spec=address).addr_spec for address in accepted] == accepted


def settings_with(**values):
    values = {"SECRET_KEY": "0123456789abcdef" * 4, "SMTP_URL": "smtp://localhost", "MAIL_FROM": "a@x.th"} | values
    return Settings.from_env({f"SAANPHAEN_{name}": value for name, value in values.items()})


@pytest.mark.parametrize("address", ["root@localhost", "plans@mail_relay.local", "p@x.go.th (Plans)", '"a b"@x.th'])
def test_an_operator_may_use_any_address_that_a_header_can_carry(address):
    message = compose_email(sender=settings_with(MAIL_FROM=address).mail_from, receivers=[address], subject="", text="")

    assert message["From"] == message["To"] == address.removesuffix(" (Plans)")


@pytest.mark.parametrize("address", ["a.@x.th", "a@", "", "a@[", "=?utf-8?q?a?=@x.th", "ก@x.th", "a@x.th\nBcc: b@x.th"])
def test_only_an_invalid_recipient_is_a_final_refusal(address):
    for sender, receiver, expected in [("a@x.th", address, True), (address, "a@x.th", False)]:
        with pytest.raises(MailRefused) as refusal:
            compose_email(sender=sender, receivers=[receiver], subject="", text="")
        assert refusal.value.final is expected


@pytest.mark.parametrize(("name", "value"), [("MAIL_FROM", "Plans <p@x.th>"), ("AUDIT_MAIL_TO", "good@x.th,a.@x.th")])
def test_an_invalid_address_in_the_settings_is_loaded_and_doctor_names_it(name, value):
    with scripted_smtp_server() as server:
        finding = mail(settings_with(SMTP_URL=server.url, **{name: value}), knows_receivers=False)

    assert finding.facts["reason"] == "invalid_address"


@pytest.mark.parametrize(
    ("typed", "addresses"),
    [
        ("A@x.th; b@สานแผน.ไทย", ["a@x.th", "b@สานแผน.ไทย"]),
        ("Som Chai <a@x.th>, mailto:b@x.th", ["a@x.th", "b@x.th"]),
        ("som chai@x.th", []),
        ("a@x.th, b@", []),
    ],
)
def test_a_typed_field_is_read_whole_or_not_at_all(typed, addresses):
    assert read_typed_addresses(typed) == addresses


def test_a_mistyped_address_is_still_recognised_as_personal_data():
    assert mentions_address("ติดต่อ somchai.@example.org")
