"""Carries over the tokens, links, feeds, certificates and exemptions from approval that were revoked after a backup."""

from __future__ import annotations

from collections import Counter

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.restores.accounts import REASON
from saanphaen.web.administration.restores.decisions import Decisions, moment, row_values
from saanphaen.web.administration.restores.report import Carried
from saanphaen.web.organization.accounts.models import OneTimeLink
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.organization.safeguards.two_person_rule import require_approval_again
from saanphaen.workflows.participation.invitations.models import PersonalLink
from saanphaen.workflows.plans.seals.models import SealCertificate


def carry_revocations(uow: UnitOfWork, later: Decisions, *, is_complete: bool) -> Counter[Carried]:
    """Revoke again. Only if `later` is complete does the absence of a row there mean that it was removed."""
    session = uow.session
    return Counter(
        {
            Carried.SERVICE_ACCOUNTS: _revoke_service_accounts(session, later),
            Carried.PASSWORD_LINKS: _end_password_links(session, later),
            Carried.PERSONAL_LINKS: _revoke_personal_links(session, later, is_complete=is_complete),
            Carried.CERTIFICATES: _withdraw_certificates(session, later),
            Carried.ADDRESSES: _remove_addresses(session, later) if is_complete else 0,
            Carried.APPROVALS: _tighten_rule(uow, later) if is_complete else 0,
        }
    )


def _revoke_service_accounts(session: Session, later: Decisions) -> int:
    rows = {(row["name"], moment(row["created_at"])): row for row in later.rows("service_account")}
    count = 0
    for account in session.scalars(select(ServiceAccount).filter_by(revoked_at=None)):
        row = rows.get((account.name, account.created_at), {})
        account.suspended_at = account.suspended_at or moment(row.get("suspended_at"))
        if row.get("revoked_at"):
            account.revoked_at = moment(row["revoked_at"])
            account.revoked_by = row["revoked_by"]
            count += 1
    return count


def _end_password_links(session: Session, later: Decisions) -> int:
    rows = {row["token_hash"]: row for row in later.rows("web_one_time_link")}
    count = 0
    for link in session.scalars(select(OneTimeLink).filter_by(used_at=None, replaced_at=None)):
        row = rows.get(link.token_hash, {})
        link.suspended_at = link.suspended_at or moment(row.get("suspended_at"))
        link.used_at = moment(row.get("used_at"))
        link.replaced_at = moment(row.get("replaced_at"))
        count += bool(link.used_at or link.replaced_at)
    return count


def _revoke_personal_links(session: Session, later: Decisions, *, is_complete: bool) -> int:
    """Revoke links, and give reissued ones their new code, which is the one on the latest letter."""
    rows = {(row["id"], row["purpose"]): row for row in later.rows("invitation_link")}
    later_key = next((row["fingerprint"] for row in later.rows("invitation_link_key")), None)
    count = 0
    for link in session.scalars(select(PersonalLink)):
        row = rows.get((link.id, link.purpose))
        if row is None:
            continue
        is_revoked = row["salt"] == link.salt and row["revoked_at"] and link.revoked_at is None
        is_reissued = row["salt"] != link.salt and is_complete
        if is_revoked or is_reissued:
            link.salt = row["salt"]
            link.code_offset = row.get("code_offset")
            link.earlier_key = row.get("earlier_key") or later_key
            link.revoked_at = moment(row["revoked_at"])
            count += 1
    return count


def _withdraw_certificates(session: Session, later: Decisions) -> int:
    """Withdraw certificates, including those that were registered after the backup, so that none is accepted anew."""
    count = 0
    for row in later.rows("seal_certificate"):
        certificate = session.get(SealCertificate, (row["fingerprint"], row["unit"]))
        if row["withdrawn_at"] and (certificate is None or certificate.withdrawn_at is None):
            session.merge(SealCertificate(**row_values("seal_certificate", row)))
            count += 1
    return count


def _tighten_rule(uow: UnitOfWork, later: Decisions) -> int:
    """Add the actions that were added to the two-person rule. Those that were removed need approval as before."""
    newest = max(later.rows("org_second_person_rule"), key=lambda row: row["id"], default={})
    return require_approval_again(uow.session, newest.get("acts", "").split(), reason=REASON, now=uow.now)


def _remove_addresses(session: Session, later: Decisions) -> int:
    """Remove the calendar feeds, browsers and LINE accounts that their owners removed."""
    kept = {(row["channel"], row["lookup"]) for row in later.rows("note_address")}
    removed = [address for address in session.scalars(select(Address)) if (address.channel, address.lookup) not in kept]
    for address in removed:
        session.delete(address)
    return len(removed)
