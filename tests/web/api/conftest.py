"""Fixtures for the tests that call the API through Camunda's SDK."""

from __future__ import annotations

import os
import threading
from collections.abc import Iterator
from typing import Any

import pytest

from tests.support.api.client import Api, credentials
from tests.support.servers.request_scheduling import House


@pytest.fixture
def strategy() -> str:
    return "BASIC"


@pytest.fixture
def configuration(api: Api, strategy: str, house: House, monkeypatch: pytest.MonkeyPatch) -> Iterator[dict[str, str]]:
    """Serve the API. Both addresses are explicit, because the SDK's defaults point to other servers."""
    for name in list(os.environ):
        if name.startswith(("CAMUNDA_", "ZEEBE_")) or name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    house.app, port = api.product.app, house.door.getsockname()[1]
    house.open()

    def serve() -> None:
        while house.server.closed_at or any(line.requests for line in house.server.lines()):
            house.server.poll_connections()

    thread = threading.Thread(target=serve)
    thread.start()
    name, secret = credentials(api.token())
    yield {
        "CAMUNDA_AUTH_STRATEGY": strategy,
        "CAMUNDA_REST_ADDRESS": f"http://127.0.0.1:{port}/v2",
        "CAMUNDA_OAUTH_URL": f"http://127.0.0.1:{port}/oauth/token",
        "CAMUNDA_BASIC_AUTH_USERNAME": name,
        "CAMUNDA_BASIC_AUTH_PASSWORD": secret,
        "CAMUNDA_CLIENT_ID": name,
        "CAMUNDA_CLIENT_SECRET": secret,
        "CAMUNDA_TOKEN_DISK_CACHE_DISABLE": "true",
    }
    house.server.closed_at = 0
    thread.join()


@pytest.fixture
def sdk() -> Any:
    """Import the SDK only when a test needs it, because that takes seconds."""
    import camunda_orchestration_sdk

    return camunda_orchestration_sdk
