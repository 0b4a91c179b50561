"""Builds the office seal, which is the installation's digital signature on PDFs, from the settings."""

from __future__ import annotations

from functools import partial
from http import HTTPStatus
from typing import TYPE_CHECKING, Final
from urllib.parse import urlsplit

from web.core.config.settings import Settings
from web.core.outbound.http_client import AddressForbidden, NoAnswer, post
from workflows.plans.seals.sealing import OfficeSeal

if TYPE_CHECKING:
    from engine import ProcessEngine

_TIMEOUT_SECONDS: Final = 5


def office_seal(engine: ProcessEngine, settings: Settings) -> OfficeSeal:
    """Return the installation's seal, whether or not it has a key."""
    timestamps = partial(_request_timestamp, settings.timestamp_url) if settings.timestamp_url else None
    return OfficeSeal(engine, settings.office_key_file, timestamps)


def _request_timestamp(url: str, query: bytes) -> bytes:
    try:
        response = post(
            url,
            query,
            {"Content-Type": "application/timestamp-query"},
            allowed={urlsplit(url).hostname or ""},
            timeout=_TIMEOUT_SECONDS,
            total_timeout=_TIMEOUT_SECONDS,
        )
    except (AddressForbidden, NoAnswer) as error:
        raise ConnectionError(error.reason) from error
    if response.status != HTTPStatus.OK:
        raise ConnectionError(response.status)
    return response.body
