"""The access table's entries for the account pages: which response each kind of user gets at each route.

Each route has "lines". A line names a kind of record, the users who may reach it, and the response that others get.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    CHECKED_LINES,
    ELSEWHERE,
    EVERYBODY,
    IN_OFFICE,
    NOBODY,
    PASSED_OVER_LINES,
    SIGNED_IN,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    managed_lines,
    page_lines,
    under_heading,
)

_PROVIDER: Final = (line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),)
"""The responses of an installation without identity providers. The sign-in page lists any that exist."""
_OWN_PROVIDER: Final = (line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),)
# Signed-in users are redirected onwards, and others back to sign-in.
_TWO_FACTOR_LINES: Final = page_lines(SIGNED_IN)

ROUTES: Final = (
    *under_heading(
        "everybody",
        Route("GET", "accounts.sign_in", _l("Sign-in page"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_in_submit", _l("Sign in"), page_lines(EVERYBODY, answer=ExpectedResponse.CHECKED)),
        Route("GET", "accounts.second_step", _l("Two-factor sign-in page"), _TWO_FACTOR_LINES),
        Route("POST", "accounts.second_step_submit", _l("Verify a two-factor code"), _TWO_FACTOR_LINES),
        Route("POST", "with_provider.start", _l("Sign in with an identity provider"), _PROVIDER),
        Route("GET", "with_provider.back", _l("Return from an identity provider"), _PROVIDER),
        Route("GET", "with_provider.leave", _l("Sign out of a provider, too"), _PROVIDER),
        Route("GET", "beginning.show", _l("One-time link page"), page_lines(EVERYBODY)),
        Route(
            "POST",
            "beginning.go_on",
            _l("Set the password of the account that a one-time link is for"),
            page_lines(EVERYBODY, answer=ExpectedResponse.CHECKED),
        ),
        Route("GET", "forgotten.show", _l("Forgotten password page"), page_lines(EVERYBODY)),
        Route("POST", "forgotten.ask", _l("Request a password reset email"), page_lines(EVERYBODY)),
        Route("GET", "accounts.ask_sign_out", _l("Sign-out page"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_out", _l("Sign out"), page_lines(EVERYBODY)),
        Route("POST", "accounts.demo_switch", _l("Sign in as a demo user (demo mode only)"), page_lines(EVERYBODY)),
    ),
    *under_heading(
        "account",
        Route(
            "POST",
            "accounts.capacity",
            _l("Switch to another of your positions"),
            (
                line(AccessTarget.OWN_RECORD, IN_OFFICE | {ELSEWHERE}, ExpectedResponse.FORBIDDEN),
                line(AccessTarget.FOREIGN_RECORD, NOBODY, ExpectedResponse.FORBIDDEN),
            ),
        ),
        Route("GET", "own_sessions.show", _l("Your active sessions"), page_lines(SIGNED_IN)),
        Route("POST", "own_sessions.end", _l("End one of your sessions"), PASSED_OVER_LINES),
        Route("GET", "own_password.show", _l("Password change form"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.change", _l("Change your password"), CHECKED_LINES),
        Route("GET", "own_password.confirm", _l("Identity confirmation form"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.confirm_submit", _l("Confirm your identity"), CHECKED_LINES),
        Route("GET", "own_identities.show", _l("Your linked accounts"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.tie", _l("Link a work account"), _OWN_PROVIDER),
        Route("POST", "own_identities.take_off", _l("Unlink your work account"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.confirm", _l("Confirm your identity with a provider"), _OWN_PROVIDER),
        Route("GET", "own_factor.show", _l("Your two-factor authentication settings"), page_lines(SIGNED_IN)),
        Route("GET", "own_factor.set_up", _l("QR code for your authenticator"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.set_up_submit", _l("Set up your two-factor authentication"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.new_codes", _l("Generate new recovery codes"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.turn_off", _l("Turn off your two-factor authentication"), page_lines(SIGNED_IN)),
    ),
    *under_heading(
        "administration",
        Route("GET", "inviting.show", _l("The people who can be invited"), page_lines(ADMINISTRATORS)),
        Route("GET", "inviting.letters", _l("Invitation delivery progress"), page_lines(ADMINISTRATORS)),
        Route("POST", "inviting.send", _l("Invite people by email or on paper"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.index", _l("Account list"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.show", _l("An account with its sessions"), managed_lines()),
        Route("POST", "users.end_sessions", _l("End the sessions of an account"), managed_lines()),
        Route("POST", "users.reset_second_factor", _l("Reset an account's two-factor authentication"), managed_lines()),
        Route(
            "POST",
            "users.set_closed",
            _l("Close an account, or open it again"),
            managed_lines(
                answer=ExpectedResponse.CHECKED,
            ),
        ),
        Route("POST", "users.take_identity_off", _l("Unlink a user's work account"), managed_lines()),
        Route("POST", "users.send_link", _l("Give a user a password reset link"), managed_lines()),
        Route("POST", "users.clear_waiting", _l("Unblock an account"), managed_lines()),
        Route("POST", "users.clear_bucket", _l("Unblock an IP address"), page_lines(ADMINISTRATORS)),
    ),
)
