"""The product with its HTTP API, and clients that have service accounts."""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Collection, Iterator
from contextlib import closing
from pathlib import Path

import pytest
from flask.testing import FlaskClient

from saanphaen.workflows.administration.service_accounts.authentication import SCOPES, TOKEN_PREFIX, hash_service_token
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from tests.support.product import Product

ALL = SCOPES


class Api:
    """Creates service accounts in a product."""

    def __init__(self, product: Product) -> None:
        self.product = product
        self.engine = product.engine

    def token(self, unit: str = "TH", scopes: Collection[str] = ALL, **lists: Collection[str]) -> str:
        """Store an account without validation, so that tests also reach the policy with unusual ones."""
        token = TOKEN_PREFIX + secrets.token_hex(32)
        with self.engine.unit_of_work() as uow:
            account = ServiceAccount(
                name=f"records-{unit}",
                unit=unit,
                responsible="IT desk",
                scopes="\n".join(scopes),
                token_hash=hash_service_token(token),
                created_at=uow.now,
                created_by=uow.actor.id,
                expires_at=uow.now + dt.timedelta(days=730),
                **{name: "\n".join(lists.get(name, ())) for name in ("processes", "job_types", "messages")},
            )
            uow.session.add(account)
        return token

    def client(self, unit: str = "TH", scopes: Collection[str] = ALL, **lists: Collection[str]) -> FlaskClient:
        """Return a client that sends the token of a new account."""
        client = self.product.app.test_client()
        client.environ_base["HTTP_AUTHORIZATION"] = f"Bearer {self.token(unit, scopes, **lists)}"
        return client


def credentials(token: str) -> tuple[str, str]:
    """Return the user name and password for Basic, which are also the client id and secret for OAuth."""
    return "records", token


@pytest.fixture
def api(database_url: str, tmp_path: Path) -> Iterator[Api]:
    """The product with its API, on each database."""
    with closing(Product(database_url, tmp_path / "files", api=True)) as product:
        yield Api(product)


def send_submission(client, body, key="first"):
    kind = "values" if "source" in body else "progress"
    return client.post(f"/api/v1/submissions/{kind}", json=body, headers={"Idempotency-Key": key})
