"""`saanphaen users`: manage user accounts, passwords and sessions."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING

import click

from saanphaen.web.cli.administration.users_invite import invite, send_link
from saanphaen.web.cli.output import print_line, print_table

if TYPE_CHECKING:
    import datetime as dt

    from sqlalchemy.orm import Session

    from saanphaen.web.organization.accounts.models import Account

_MAX_ACCOUNTS = 1_000
_MAX_ENDED_SESSIONS = 20
_password_option = click.option(
    "--password-stdin", "from_stdin", is_flag=True, help="Read the password from standard input."
)
_reason_option = click.option(
    "--reason", default="", help="The reason, which is shown to the account's owner and to auditors."
)


@click.group("users")
def command() -> None:
    """Manage user accounts and sessions.

    Each account belongs to a person in the staff register (see `saanphaen people`). LOGIN is an account name or the
    person's email address.
    """


command.add_command(invite)
command.add_command(send_link)


@command.command("list")
@click.option("--after", default="", help="Continue the list after this account name.")
def list_accounts(after: str) -> None:
    """List accounts, their owners and status.

    The list includes the positions that each person holds today.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.core.display.people_directory import OrganizationDirectory
    from saanphaen.web.organization.accounts import service

    people = OrganizationDirectory()
    with open_installation() as engine, engine.reading() as read:
        accounts = service.list_accounts(read.session, after=after, limit=_MAX_ACCOUNTS)
        names = people.names_of(read.session, [account.person_id for account in accounts])
        rows = [
            (
                account.login,
                account.person_id,
                names.get(account.person_id, "?"),
                "; ".join(
                    capacity.title for capacity in people.capacities_of(read.session, account.person_id, read.now)
                ),
                _describe_state(account, read.now),
            )
            for account in accounts
        ]
    print_table("", ("account", "person", "name", "positions", "state"), rows)
    if len(rows) == _MAX_ACCOUNTS:
        print_line(f"There may be more: saanphaen users list --after {rows[-1][0]}")


@command.command()
@click.argument("login")
@click.option("--person", "person_id", required=True, help="The person's id in the staff register.")
@_password_option
def add(*, login: str, person_id: str, from_stdin: bool) -> None:
    """Create the account LOGIN for a person.

    The command prompts for the password.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.core.display.people_directory import OrganizationDirectory
    from saanphaen.web.organization.accounts import service
    from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
    from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
    from saanphaen.workflows.organization.positions.capacities import is_active

    with open_installation() as engine:
        with engine.reading() as read:
            if person_id not in OrganizationDirectory().names_of(read.session, [person_id]):
                raise click.ClickException(f"Expected a person of the organisation, but {person_id!r} was not found.")
            if not is_active(read.session, person_id, read.now):
                raise click.ClickException(f"Expected somebody who is in office, but {person_id!r} has left.")
            existing = service.any_account(read.session, login=login, person_id=person_id)
            if existing is not None:
                raise click.ClickException(
                    f"Expected a new account, but {existing.login!r} of person {existing.person_id!r} already exists."
                )
        password_hash = _hash_or_fail(hash_password, _read_password(from_stdin=from_stdin))
        with engine.unit_of_work() as uow:
            account = service.create_account(
                uow.session,
                person_id=person_id,
                login=login,
                password_hash=password_hash,
                must_choose=True,
                now=uow.now,
            )
            log_account_action(uow, [person_id], AccountActionKind.MADE, by=uow.actor.id)
            name = account.login
    print_line(f"{name} may sign in.")
    print_line("The first sign-in asks for another password.")


@command.command("set-password")
@click.argument("login")
@_password_option
@_reason_option
def set_password(*, login: str, from_stdin: bool, reason: str) -> None:
    """Set a new password for LOGIN.

    All of the account's sessions end. Its work accounts and second factor are removed, because an intruder may have
    added them. A disabled account stays disabled.
    """
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts import service
    from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
    from saanphaen.web.organization.accounts.identities import may_use_password
    from saanphaen.web.organization.accounts.owner_notifications import report_account_action
    from saanphaen.workflows.notifications.kinds import AccountChangeKind

    with open_installation() as engine:
        with engine.reading() as read:
            _require_account(read.session, login)
        password_hash = _hash_or_fail(hash_password, _read_password(from_stdin=from_stdin))
        with engine.unit_of_work() as uow:
            account = _require_account(uow.session, login)
            report_account_action(uow, account, AccountChangeKind.PASSWORD, by=uow.actor.id, reason=reason)
            is_usable = may_use_password(account.login, read_settings())
            service.change_password(
                uow.session, account, password_hash, must_choose=True, keeps_work_accounts=not is_usable, now=uow.now
            )
            if is_usable and service.reset_second_factor(uow.session, account, now=uow.now):
                report_account_action(uow, account, AccountChangeKind.SECOND_STEP, by=uow.actor.id, reason=reason)
    print_line(f"{login} has a new password; open sessions have ended.")
    if is_usable:
        print_line("Any work account and any second factor are removed.")
    else:
        print_line(f"Passwords are off, so its work accounts stay. To replace them: saanphaen users send-link {login}")
    print_line("Any calendar feed and any LINE, push or webhook address must be set up again.")
    print_line("The next sign-in asks for another password.")


@command.command()
@click.argument("login")
@_reason_option
def disable(login: str, reason: str) -> None:
    """Disable LOGIN and end its sessions."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts.owner_notifications import set_closed

    demo = read_settings().demo
    with open_installation() as engine, engine.unit_of_work() as uow:
        account = _require_account(uow.session, login)
        is_changed = set_closed(uow, account, closed=True, by=uow.actor.id, reason=reason, demo=demo)
    print_line(f"{login} may no longer sign in." if is_changed else f"Nothing to do: {login} is already disabled.")


@command.command()
@click.argument("login")
@_reason_option
def enable(login: str, reason: str) -> None:
    """Allow a disabled account to sign in again."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.owner_notifications import set_closed

    with open_installation() as engine, engine.unit_of_work() as uow:
        account = _require_account(uow.session, login)
        is_changed = set_closed(uow, account, closed=False, by=uow.actor.id, reason=reason)
        if not account.is_open(uow.now):
            raise click.ClickException(
                f"Expected somebody who is in office, but the person of {login!r} has left: appoint them again first."
            )
    print_line(f"{login} may sign in." if is_changed else f"Nothing to do: {login} is already enabled.")


@command.command("make-administrator")
@click.argument("login")
@_reason_option
def make_administrator(login: str, reason: str) -> None:
    """Make the owner of LOGIN an administrator.

    If the account is disabled, it is enabled.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
    from saanphaen.web.organization.accounts.owner_notifications import set_closed
    from saanphaen.workflows.organization.positions.appointments import appoint
    from saanphaen.workflows.organization.positions.capacities import holders_of
    from saanphaen.workflows.organization.positions.start_times import earliest_start_today
    from saanphaen.workflows.organization.roles import ADMIN

    with open_installation() as engine, engine.unit_of_work() as uow:
        account = _require_account(uow.session, login)
        is_new = account.person_id not in {holder.person for holder in holders_of(uow.session, ADMIN, uow.now)}
        if is_new:
            start = earliest_start_today(uow.session, ADMIN, account.person_id, uow.now)
            appoint(uow.session, account.person_id, ADMIN, start=start, actor=uow.actor, now=uow.now)
            log_account_action(
                uow, [account.person_id], AccountActionKind.ADMINISTRATOR, by=uow.actor.id, reason=reason
            )
        is_reopened = set_closed(uow, account, closed=False, by=uow.actor.id, reason=reason)
        can_sign_in = account.has_begun
    print_line(f"{login} is an administrator." if is_new else f"{login} is already an administrator.")
    if is_reopened:
        print_line("The account was disabled, and is now enabled.")
    if not can_sign_in:
        print_line(f"There is no password yet: saanphaen users set-password {login}")


@command.command("sessions")
@click.argument("login")
def list_sessions(login: str) -> None:
    """List the active and recent sessions of LOGIN."""
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts.credentials import sessions

    settings = read_settings()
    with open_installation() as engine, engine.reading() as read:
        account = _require_account(read.session, login)
        active_sessions = sessions.sessions_of(read.session, account.id, now=read.now, settings=settings)
        ended_sessions = sessions.ended_sessions_of(
            read.session, account.id, now=read.now, settings=settings, limit=_MAX_ENDED_SESSIONS
        )
        rows = [
            (
                row.id,
                f"{row.created_at:%Y-%m-%d %H:%M}Z",
                f"{row.last_seen_at:%Y-%m-%d %H:%M}Z",
                row.address,
                row.browser or "?",
                sessions.end_reason_of(row, read.now, settings) or "open",
            )
            for row in (*active_sessions, *ended_sessions)
        ]
    print_table("", ("session", "since", "last used", "address", "browser", "state"), rows)


@command.command("end-sessions")
@click.argument("login")
def end_sessions(login: str) -> None:
    """Sign LOGIN out on all devices."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
    from saanphaen.web.organization.accounts.credentials import sessions

    with open_installation() as engine, engine.unit_of_work() as uow:
        account = _require_account(uow.session, login)
        count = sessions.end_all_sessions(uow.session, account.id, sessions.EndReason.BY_ADMINISTRATOR, now=uow.now)
        log_account_action(uow, [account.person_id] if count else [], AccountActionKind.SIGNED_OUT, by=uow.actor.id)
    print_line(f"{login} is signed out on {count} device{'' if count == 1 else 's'}.")


@command.command("reset-totp")
@click.argument("login")
@_reason_option
def reset_totp(login: str, reason: str) -> None:
    """Reset two-factor authentication for LOGIN.

    This also deletes the recovery codes and ends all sessions. Confirm the identity of the person who asks first.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts import service
    from saanphaen.web.organization.accounts.owner_notifications import log_and_notify_owners
    from saanphaen.workflows.notifications.kinds import AccountChangeKind

    with open_installation() as engine, engine.unit_of_work() as uow:
        account = _require_account(uow.session, login)
        if not service.reset_second_factor(uow.session, account, now=uow.now):
            print_line(f"{login} has no second factor, so nothing has changed.")
            return
        # `SECOND_STEP` is two-factor authentication.
        log_and_notify_owners(uow, [account.person_id], AccountChangeKind.SECOND_STEP, by=uow.actor.id, reason=reason)
    print_line(f"{login} has no second factor any more; open sessions have ended.")


@command.command("waiting")
def list_waiting() -> None:
    """List sign-in delays caused by failed attempts.

    A delay applies to an account name, an IP address or an account's two-factor code.
    """
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.credentials import lockout

    with open_installation() as engine, engine.reading() as read:
        rows = [
            (
                row.key.partition(":")[0],
                login or ("" if row.address else "(no such account)"),
                row.address,
                lockout.wait_in_minutes(row.free_at - read.now),
            )
            for row, login in lockout.blocked_buckets(read.session, read.now)
        ]
    print_table("", ("kind", "account", "address", "minutes left"), rows, right=("minutes left",))


@command.command("clear-waiting")
@click.argument("login", required=False)
@click.option("--address", help="Clear the delay for an IP address instead of an account.")
def clear_waiting(*, login: str | None, address: str | None) -> None:
    """Clear the sign-in delay of LOGIN or an IP address."""
    from saanphaen.web.cli.context import open_installation
    from saanphaen.web.organization.accounts.credentials import lockout

    if (login is None) == (address is None):
        raise click.UsageError("Expected either an account name or --address.")
    with open_installation() as engine, engine.unit_of_work() as uow:
        if login is not None:
            count = lockout.clear(uow.session, account_id=_require_account(uow.session, login).id)
        else:
            count = lockout.clear(uow.session, key=lockout.address_key(address or ""))
    print_line(
        f"{login or address} may try again at once." if count else f"{login or address} had nothing to wait for."
    )


def _require_account(session: Session, login: str) -> Account:
    from saanphaen.engine import SystemClock
    from saanphaen.web.organization.accounts.sign_in_names import find_account

    account = find_account(session, login, now=SystemClock().now())
    if account is None:
        raise click.ClickException(f"Expected an account, but there is none with the name {login!r}.")
    return account


def _describe_state(account: Account, now: dt.datetime) -> str:
    from saanphaen.workflows.core.calendar import day_of

    if account.left_at is not None and account.left_at <= now:
        return f"left {day_of(account.left_at).isoformat()}"
    if account.disabled_at is not None:
        return "disabled"
    return "may sign in" if account.has_begun else "no password"


def _read_password(*, from_stdin: bool) -> str:
    if from_stdin:
        return sys.stdin.readline().rstrip("\r\n")
    password: str = click.prompt("Password", hide_input=True, confirmation_prompt=True)
    return password


def _hash_or_fail(make_hash: Callable[[str], str], password: str) -> str:
    from saanphaen.web.organization.accounts.credentials.password_strength import is_easy_to_guess

    try:
        password_hash = make_hash(password)
    except ValueError as error:
        raise click.ClickException(str(error)) from error
    if is_easy_to_guess(password):
        raise click.ClickException(
            "Expected a password that is hard to guess, but this one is common, or is a sequence or repetition."
            " Use several unrelated words."
        )
    return password_hash
