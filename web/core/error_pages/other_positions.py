"""Lets a user who was denied access retry the page in another of their positions.

A user may hold several positions (`capacities`), but acts in only one at a time (`capacity`).
"""

from __future__ import annotations

from collections.abc import Sequence

from flask import current_app, request
from flask_login import current_user

from saanphaen.web.core.http.preferences import current_return_url, safe_page_url
from saanphaen.web.core.http.submitted_forms import form_source_url
from saanphaen.web.core.permissions.route_guards import AccessLevel, declared_access
from saanphaen.web.core.users.current_user import Capacity


def fitting_positions() -> Sequence[Capacity]:
    """Return the user's other positions in which the denied page might be allowed.

    This runs no query, because the guard of every non-public page has already loaded the user.
    """
    access = declared_access(current_app, request.endpoint) if request.endpoint is not None else None
    if access is None or access.kind is AccessLevel.PUBLIC or not current_user.is_authenticated:
        return ()
    if current_user.must_choose or current_user.must_enrol:
        return ()  # in any position, a password or two-factor authentication must be set up first
    current_capacity = current_user.capacity
    return [
        capacity for capacity in current_user.capacities if capacity != current_capacity and access.fits([capacity])
    ]


def refused_page() -> str:
    """Return the URL of the denied page. For a submitted form, that is the page that contains the form."""
    if request.method == "GET":
        return current_return_url()
    return safe_page_url(form_source_url(), "/")
