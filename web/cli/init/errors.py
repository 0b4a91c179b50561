"""The error that explains to the operator why an installation cannot be set up."""

from __future__ import annotations


class InstallationRefused(Exception):
    """Expected a machine that is ready for installation, but found a problem; the message names it."""
