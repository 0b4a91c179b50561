"""Why an installation cannot begin here, told so that an administrator can act on it."""

from __future__ import annotations


class InstallationRefused(Exception):
    """Expected a machine on which an installation can begin, but something is in the way; the message says what."""
