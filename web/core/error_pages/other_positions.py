"""The other positions of whoever was refused something: the page of the refusal leads back to it in one of them."""

from __future__ import annotations

from collections.abc import Sequence

from flask import current_app, request
from flask_login import current_user

from web.core.http.preferences import here, own_page
from web.core.http.submitted_forms import sent_from
from web.core.permissions.route_guards import Kind, access_of
from web.core.users.current_user import Capacity


def fitting_positions() -> Sequence[Capacity]:
    """Return the other positions in which the present person might open what was refused.

    It asks no database: the guard of every page that is not public has found the person before.
    """
    access = access_of(current_app, request.endpoint) if request.endpoint is not None else None
    if access is None or access.kind is Kind.PUBLIC or not current_user.is_authenticated:
        return ()
    if current_user.must_choose or current_user.must_enrol:
        return ()  # a password or second step is owed first, in every position
    present = current_user.capacity
    return [held for held in current_user.capacities if held != present and access.fits([held])]


def refused_page() -> str:
    """Return the address of what was refused; of a form that was sent, the page on which it stands."""
    if request.method == "GET":
        return here()
    return own_page(sent_from(), "/")
