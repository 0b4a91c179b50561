"""`saanphaen secret`: generate a key for SAANPHAEN_SECRET_KEY."""

from __future__ import annotations

import secrets

import click

from saanphaen.web.cli.output import print_line


@click.command("secret", short_help="Generate a secret key.")
def command() -> None:
    """Print a random key for SAANPHAEN_SECRET_KEY. The key is not stored."""
    print_line(secrets.token_urlsafe(48))
