"""Builds the office seal, which is the installation's digital signature on PDFs, from the settings."""

from __future__ import annotations

from typing import TYPE_CHECKING

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.timestamps import TimestampClient
from saanphaen.workflows.plans.seals.sealing import OfficeSeal

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def office_seal(engine: ProcessEngine, settings: Settings) -> OfficeSeal:
    """Return the installation's seal, whether or not it has a key."""
    timestamps = TimestampClient.from_url(settings.timestamp_url).request if settings.timestamp_url else None
    return OfficeSeal(engine, settings.office_key_file, timestamps)
