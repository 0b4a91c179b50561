"""`saanphaen doctor` notices lost keys, because it decrypts the stored secrets and verifies the last anchors."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from saanphaen.engine import SigningKey
from saanphaen.web.cli.init.administrator import FirstAdministrator, make_administrator
from saanphaen.web.core.encryption import SecretCipher
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.install import open_engine
from tests.integration.administration.operations.conftest import checks


def test_an_authenticator_that_the_key_does_not_decrypt_is_named_and_both_remedies_work(healthy):
    old_key = healthy.environment["SAANPHAEN_SECRET_KEY"]
    with open_engine(healthy.url) as engine:
        make_administrator(engine, FirstAdministrator(name="นายสมมติ ใจดี", email="", login="somchai"))
        with engine.unit_of_work() as uow:
            account_id = uow.session.scalars(select(Account.id)).one()
            sealed = SecretCipher(old_key).seal("secret", purpose=two_factor.secret_encryption_purpose(account_id))
            two_factor.enable(uow.session, account_id, sealed, step=0, now=uow.now)

    healthy.environment["SAANPHAEN_SECRET_KEY"] = "n" * 40
    status, message = checks(healthy)["stored_secrets"]
    assert (status, "somchai" in message) == ("failing", True)

    healthy.environment["SAANPHAEN_PREVIOUS_KEY"] = old_key
    found = checks(healthy)
    assert (found["stored_secrets"][0], found["previous_key"][0]) == ("good", "warning")
    del healthy.environment["SAANPHAEN_PREVIOUS_KEY"]
    assert healthy("users", "reset-totp", "somchai").exit_code == 0
    assert "stored_secrets" not in checks(healthy)


def test_anchors_of_a_lost_key_fail_until_its_public_key_is_back(healthy, tmp_path):
    healthy.work(1)
    assert healthy("audit", "anchor").exit_code == 0
    old_key = SigningKey.read(tmp_path / "anchors.pem").public
    (tmp_path / "anchors.pem").unlink()
    SigningKey.create(tmp_path / "anchors.pem")
    healthy.work(1)
    assert healthy("audit", "anchor").exit_code == 0

    status, message = checks(healthy)["anchors"]
    assert (status, old_key.id in message) == ("failing", True)

    (tmp_path / "old.pub").write_bytes(old_key.pem)
    assert (checks(healthy)["anchors"][0], healthy("audit", "verify").exit_code) == ("good", 0)


@pytest.mark.both_databases
def test_an_audit_log_that_no_longer_matches_the_last_anchor_fails(healthy):
    healthy.work(2)
    assert healthy("audit", "anchor").exit_code == 0
    assert checks(healthy)["anchors"][0] == "good"

    healthy.forge("DELETE FROM bpm_history WHERE instance_id = (SELECT max(instance_id) FROM bpm_history)")

    assert checks(healthy)["anchors"][0] == "failing"


def test_an_anchor_from_the_future_is_reported_because_it_holds_up_the_next(healthy, set_clock):
    healthy.work(1)
    set_clock(hours=20)
    assert healthy("audit", "anchor").exit_code == 0
    set_clock(hours=0)
    healthy.work(1)

    assert "dated in the future" in checks(healthy)["anchors"][1]
    assert healthy("audit", "anchor").exit_code == 0
    assert checks(healthy)["anchors"][0] == "good"
