"""Logs security events. People appear as opaque ids and IP addresses as keyed hashes. Typed text is never logged."""

from __future__ import annotations

import hmac
from typing import Any, Final

import structlog
from flask import request

from saanphaen.web.core.composition import composition

log = structlog.get_logger(__name__)
_HASH_LENGTH: Final = 16


def log_security_event(event: str, **facts: Any) -> None:
    """Log an event. Its `source` distinguishes IP addresses without revealing them."""
    log.info(event, source=_source(), **facts)


def log_security_warning(event: str, **facts: Any) -> None:
    """Log an event that may need attention."""
    log.warning(event, source=_source(), **facts)


def _source() -> str:
    key = f"source of {composition().settings.secret_key}".encode()
    return hmac.new(key, (request.remote_addr or "").encode(), "sha256").hexdigest()[:_HASH_LENGTH]
