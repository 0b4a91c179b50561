"""The error that explains to the operator why an installation cannot be set up."""

from __future__ import annotations


class InstallationRefused(Exception):
    """Expected a machine on which an installation can begin, but something is in the way; the message says what."""
