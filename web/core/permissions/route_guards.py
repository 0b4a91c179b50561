"""Enforces who may open each view. The application does not start if a view declares no access.

The decorators store their declarations as attributes of the view function. A user may hold several positions
(`capacities`), but acts in only one at a time (`capacity`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, TypeVar

from flask import Flask, Request, abort, current_app, redirect, request, session, url_for
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.workflows.organization.authority import AUDITOR
from saanphaen.workflows.organization.roles import ADMINISTRATOR

DECLARATION = "saanphaen_access"
BACKGROUND = "saanphaen_background"
POLL_HEADER = "X-Saanphaen-Poll"  # sent by polling.js
WHILE_CHOOSING = "saanphaen_while_choosing"
WHILE_ENROLLING = "saanphaen_while_enrolling"
# The steps that a user may have to complete first, in order. Each has the user's flag, the marker of the views that
# stay open, and the endpoint to redirect to.
_REQUIRED_STEPS = (
    ("must_choose", WHILE_CHOOSING, "own_password.show"),
    ("must_enrol", WHILE_ENROLLING, "own_factor.show"),
)
MAX_RETURN_URL = 2_000  # characters of the URL to which a user returns after signing in or sending a form
_READ_METHODS = frozenset({"GET", "HEAD"})
View = TypeVar("View", bound=Callable[..., Any])


class AccessLevel(StrEnum):
    """The level of access that a view declares."""

    PUBLIC = "public"  # anyone, signed in or not
    SIGNED_IN = "signed_in"  # any signed-in user; the view's queries limit what they see
    ROLE = "role"  # persons who act in one of the named roles
    CLOSED = "closed"  # nobody: the view declares nothing


@dataclass(frozen=True, slots=True)
class Access:
    """The declaration of one view."""

    kind: AccessLevel
    roles: frozenset[str] = frozenset()
    in_any_position: bool = False  # also for those who hold one of the roles, but act in another position now

    def allows(self, user: Any) -> bool:
        """Return whether this user may open the view."""
        if self.kind is AccessLevel.PUBLIC:
            return True
        if not user.is_authenticated:
            return False
        if self.kind is not AccessLevel.ROLE:
            return self.kind is AccessLevel.SIGNED_IN
        return self.fits(user.capacities if self.in_any_position else filter(None, [user.capacity]))

    def fits(self, capacities: Iterable[Capacity]) -> bool:
        """Return whether any of these positions satisfies the declaration."""
        return self.kind is not AccessLevel.ROLE or any(capacity.role in self.roles for capacity in capacities)


class UndeclaredAccess(Exception):
    """Expected every view to declare its access, but some do not."""


def public(view: View) -> View:
    """Declare a view that anyone may open."""
    return _declare(view, Access(AccessLevel.PUBLIC))


def signed_in(view: View) -> View:
    """Declare a view for everyone who has signed in."""
    return _declare(view, Access(AccessLevel.SIGNED_IN))


def requires_role(*roles: str) -> Callable[[View], View]:
    """Declare a view for those who act in one of these roles (codes of workflows.organization)."""
    if not roles:
        raise ValueError("Expected at least one role, but none was given.")
    return lambda view: _declare(view, Access(AccessLevel.ROLE, frozenset(roles)))


def requires_role_in_any_position(*roles: str) -> Callable[[View], View]:
    """Declare a view for those who hold one of these roles, in whatever position they act at the moment."""
    return lambda view: _declare(view, Access(AccessLevel.ROLE, frozenset(roles), in_any_position=True))


def requires_admin_or_auditor(view: View) -> View:
    """Declare a view for administrators, and for auditors, who read the rules of the system and change none."""
    return requires_role(ADMINISTRATOR, AUDITOR)(view)


def background(view: View) -> View:
    """Mark a view that pages request automatically. Such requests do not keep a session alive."""
    setattr(view, BACKGROUND, True)
    return view


def open_during_password_setup(view: View) -> View:
    """Mark a view that stays open to those who must choose a password of their own before anything else."""
    setattr(view, WHILE_CHOOSING, True)
    return view


def open_during_two_factor_setup(view: View) -> View:
    """Mark a view that stays open to those who must set up their second factor before anything else."""
    setattr(view, WHILE_ENROLLING, True)
    return view


def is_background(app: Flask, http_request: Request) -> bool:
    """Return whether a request was sent without a user action, according to its header or its view."""
    return POLL_HEADER in http_request.headers or getattr(
        app.view_functions.get(http_request.endpoint or ""), BACKGROUND, False
    )


def declared_access(app: Flask, endpoint: str) -> Access:
    """Return an endpoint's access declaration. A view without one is closed to everybody."""
    if endpoint == "static":
        return Access(AccessLevel.PUBLIC)
    declared: Access = getattr(app.view_functions[endpoint], DECLARATION, Access(AccessLevel.CLOSED))
    return declared


def may_open(app: Flask, endpoint: str, user: Any) -> bool:
    """Return whether the navigation may offer this endpoint to a user."""
    return endpoint in app.view_functions and declared_access(app, endpoint).allows(user)


def opens(endpoint: str) -> bool:
    """Return whether the user may open an endpoint, so that templates can omit links that would give 403."""
    return may_open(current_app, endpoint, present_user())


def enforce_access(app: Flask) -> None:
    """Check all declarations and guard every request; called once, after all pages are registered.

    Raises:
        UndeclaredAccess: A route has no declaration.
    """
    missing = sorted(
        rule.endpoint
        for rule in app.url_map.iter_rules()
        if rule.endpoint != "static" and not hasattr(app.view_functions[rule.endpoint], DECLARATION)
    )
    if missing:
        raise UndeclaredAccess(
            f"Expected an access declaration on every view, but these have none: {', '.join(missing)}."
        )
    app.before_request(_guard)


def _declare(view: View, access: Access) -> View:
    setattr(view, DECLARATION, access)
    return view


def _guard() -> Response | None:
    endpoint = request.endpoint
    if endpoint is None:
        return None  # the router responds with 404 to an unknown URL
    access = declared_access(current_app, endpoint)
    if access.kind is AccessLevel.PUBLIC:
        return None
    user = present_user()
    required_step = next((step for step in _REQUIRED_STEPS if getattr(user, step[0], False)), None)
    if required_step is not None:
        _flag, view_marker, step_endpoint = required_step
        if not getattr(current_app.view_functions[endpoint], view_marker, False):
            return _redirect_to_required_step(step_endpoint)
    if access.allows(user):
        return None
    if user.is_authenticated:
        abort(403)
    if request.headers.get("HX-Request"):
        abort(401)  # an htmx request, so the page and its input stay in place
    if request.method not in _READ_METHODS and "_user_id" in session:
        abort(401)  # the session has ended, and the error page keeps the input
    return_url = _return_url() if request.method in _READ_METHODS else None
    return redirect(url_for("accounts.sign_in", next=return_url), code=303)


def _return_url() -> str:
    """Return the URL to come back to. An overlong query is dropped, because encoding it again makes it longer."""
    return next(url for url in (request.full_path.rstrip("?"), request.path, "/") if len(url) <= MAX_RETURN_URL)


def _redirect_to_required_step(endpoint: str) -> Response:
    """Redirect to a step that the user must complete first. Writes and htmx requests get 403 instead."""
    if request.method not in _READ_METHODS or request.headers.get("HX-Request"):
        abort(403)
    return redirect(url_for(endpoint, next=_return_url()), code=303)
