"""`saanphaen revoke-links`: end the links and receipts that a stolen key can reveal."""

from __future__ import annotations

import click

from saanphaen.web.cli.output import print_line


@click.command("revoke-links", short_help="Revoke what a stolen key can reveal.")
@click.confirmation_option("--yes", prompt="All personal links, paper receipts and password links stop working. Go on?")
def command() -> None:
    """Revoke the links and receipts that a stolen secret key or factor key can reveal.

    Every personal link to a meeting or survey gets a new code. Paper receipts for opinions end, and so do unused
    account invitations and password links. Replace the keys first. A planned replacement does not need this command.
    """
    from sqlalchemy import select

    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.cli.keys.replacement import move_to_current_keys
    from saanphaen.web.organization.accounts.credentials.one_time_links import end_links
    from saanphaen.web.organization.accounts.models import OneTimeLink
    from saanphaen.workflows.participation.invitations.link_keys import change_all_codes
    from saanphaen.workflows.participation.opinions.intake.manual_entry import revoke_paper_receipts

    settings = read_settings(needs_secret_key=True)
    with open_installation() as engine:
        # The new key must be on record first, or the next start would derive the new codes from the stolen one.
        move_to_current_keys(settings)
        with engine.unit_of_work() as uow:
            link_count = change_all_codes(uow.session)
            receipt_count = revoke_paper_receipts(uow.session)
            with_unused_link = select(OneTimeLink.account_id).filter_by(used_at=None, replaced_at=None).distinct()
            accounts = uow.session.scalars(with_unused_link).all()
            end_links(uow.session, accounts, now=uow.now)
    print_line(f"Personal links with a new code: {link_count}")
    print_line(f"Paper receipts revoked: {receipt_count}")
    print_line(f"Accounts whose invitation or password link was revoked: {len(accounts)}")
