"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    CHECKED_LINES,
    ELSEWHERE,
    EVERYBODY,
    IN_OFFICE,
    NOBODY,
    PASSED_OVER_LINES,
    SIGNED_IN,
    Answer,
    Route,
    Thing,
    line,
    managed_lines,
    page_lines,
    under,
)

_PROVIDER: Final = (line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN),)
"""Of an installation that names no provider; which ones there are is said on its page for signing in."""
_OWN_PROVIDER: Final = (line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),)
_FIRST_STEP_FIRST: Final = page_lines(SIGNED_IN)  # who has signed in is led on, everybody else back to the first step

ROUTES: Final = (
    *under(
        "everybody",
        Route("GET", "accounts.sign_in", _l("The page for signing in"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_in_submit", _l("Sign in"), page_lines(EVERYBODY, answer=Answer.CHECKED)),
        Route("GET", "accounts.second_step", _l("The second step of signing in"), _FIRST_STEP_FIRST),
        Route("POST", "accounts.second_step_submit", _l("Check the second step of signing in"), _FIRST_STEP_FIRST),
        Route("POST", "with_provider.start", _l("Go to a provider to sign in there"), _PROVIDER),
        Route("GET", "with_provider.back", _l("Where a provider leads people back to"), _PROVIDER),
        Route("GET", "with_provider.leave", _l("Sign out of a provider, too"), _PROVIDER),
        Route("GET", "beginning.show", _l("The page to which a one-time link leads"), page_lines(EVERYBODY)),
        Route(
            "POST", "beginning.go_on", _l("Set the password of the account that a one-time link is for"),
            page_lines(EVERYBODY, answer=Answer.CHECKED),
        ),
        Route("GET", "forgotten.show", _l("What to do without a password"), page_lines(EVERYBODY)),
        Route("POST", "forgotten.ask", _l("Ask for a letter with a link for a new password"), page_lines(EVERYBODY)),
        Route("GET", "accounts.ask_sign_out", _l("The button for signing out"), page_lines(EVERYBODY)),
        Route("POST", "accounts.sign_out", _l("Sign out"), page_lines(EVERYBODY)),
        Route("POST", "accounts.demo_switch", _l("Become a demo person, in demo mode only"), page_lines(EVERYBODY)),
    ),
    *under(
        "account",
        Route("POST", "accounts.capacity", _l("Act in another of one's own positions"), (
            line(Thing.OWN_RECORD, IN_OFFICE | {ELSEWHERE}, Answer.FORBIDDEN),
            line(Thing.FOREIGN_RECORD, NOBODY, Answer.FORBIDDEN),
        )),
        Route("GET", "own_sessions.show", _l("One's own open sessions"), page_lines(SIGNED_IN)),
        Route("POST", "own_sessions.end", _l("End one of one's own sessions"), PASSED_OVER_LINES),
        Route("GET", "own_password.show", _l("The form for another password"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.change", _l("Change one's own password"), CHECKED_LINES),
        Route("GET", "own_password.confirm", _l("The form for proving who one is"), page_lines(SIGNED_IN)),
        Route("POST", "own_password.confirm_submit", _l("Prove who one is"), CHECKED_LINES),
        Route("GET", "own_identities.show", _l("One's own accounts at providers"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.tie", _l("Tie an account at a provider to one's own"), _OWN_PROVIDER),
        Route("POST", "own_identities.take_off", _l("Take such an account off again"), page_lines(SIGNED_IN)),
        Route("POST", "own_identities.confirm", _l("Prove by a provider who one is"), _OWN_PROVIDER),
        Route("GET", "own_factor.show", _l("One's own second step"), page_lines(SIGNED_IN)),
        Route("GET", "own_factor.set_up", _l("The picture for one's own authenticator"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.set_up_submit", _l("Set up one's own second step"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.new_codes", _l("Make new recovery codes of one's own"), page_lines(SIGNED_IN)),
        Route("POST", "own_factor.turn_off", _l("Turn one's own second step off"), page_lines(SIGNED_IN)),
    ),
    *under(
        "administration",
        Route("GET", "inviting.show", _l("The people who can be invited"), page_lines(ADMINISTRATORS)),
        Route("GET", "inviting.letters", _l("How many invitations have left"), page_lines(ADMINISTRATORS)),
        Route("POST", "inviting.send", _l("Invite people by mail or on paper"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.index", _l("The accounts"), page_lines(ADMINISTRATORS)),
        Route("GET", "users.show", _l("An account with its sessions"), managed_lines()),
        Route("POST", "users.end_sessions", _l("End the sessions of an account"), managed_lines()),
        Route("POST", "users.reset_second_factor", _l("Forget the second step of an account"), managed_lines()),
        Route("POST", "users.set_closed", _l("Close an account, or open it again"), managed_lines(
            answer=Answer.CHECKED,
        )),
        Route("POST", "users.take_identity_off", _l("Take an account at a provider off an account"), managed_lines()),
        Route("POST", "users.send_link", _l("Give somebody a link for a new password"), managed_lines()),
        Route("POST", "users.clear_waiting", _l("Let an account try again at once"), managed_lines()),
        Route("POST", "users.clear_bucket", _l("Let an address try again at once"), page_lines(ADMINISTRATORS)),
    ),
)  # fmt: skip
