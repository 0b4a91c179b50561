"""A view without an access declaration prevents start-up, and is denied if it is registered anyway."""

from __future__ import annotations

from dataclasses import dataclass, field

import pytest
from flask import Blueprint, Flask
from flask_login import LoginManager

from saanphaen.web.core.permissions import route_guards
from saanphaen.web.core.users.current_user import Capacity


@dataclass
class Person:
    roles: frozenset[str] = frozenset()
    is_authenticated: bool = True
    is_active: bool = True
    is_anonymous: bool = False
    id: str = field(default="p")

    @property
    def capacities(self) -> list[Capacity]:
        return [Capacity(role, role, "TH", role) for role in sorted(self.roles)]

    @property
    def capacity(self) -> Capacity | None:
        return next(iter(self.capacities), None)

    def get_id(self) -> str:
        return self.id


def application(person: Person | None) -> Flask:
    app = Flask(__name__)
    app.secret_key = "k" * 40
    manager = LoginManager(app)
    manager.request_loader(lambda _request: person)
    accounts = Blueprint("accounts", __name__)
    accounts.get("/sign-in", endpoint="sign_in")(route_guards.public(lambda: "sign in"))
    app.register_blueprint(accounts)
    app.get("/open", endpoint="open")(route_guards.public(lambda: "open"))
    app.get("/mine", endpoint="mine")(route_guards.signed_in(lambda: "mine"))
    app.get("/admin", endpoint="admin")(route_guards.requires_role("system_admin")(lambda: "admin"))
    route_guards.enforce_access(app)
    return app


def test_a_route_without_a_declaration_stops_the_start() -> None:
    app = Flask(__name__)
    app.get("/forgotten", endpoint="forgotten")(lambda: "")

    with pytest.raises(route_guards.UndeclaredAccess, match="forgotten"):
        route_guards.enforce_access(app)


def test_a_role_must_be_named() -> None:
    with pytest.raises(ValueError, match="Expected at least one role"):
        route_guards.requires_role()


@pytest.mark.parametrize("person", [None, Person(), Person(frozenset({"system_admin", "auditor"}))])
def test_a_view_that_came_later_and_declares_nothing_is_closed_to_everybody(person: Person | None) -> None:
    app = application(person)
    app.add_url_rule("/late", "late", lambda: "secret", methods=["GET", "POST", "PUT", "DELETE"])
    client = app.test_client()

    for method in ("GET", "HEAD", "POST", "PUT", "DELETE"):
        answer = client.open("/late", method=method)

        assert answer.status_code == (303 if person is None else 403)
        assert "secret" not in answer.text
    assert client.options("/late").status_code == (303 if person is None else 403)


def test_a_role_declaration_opens_to_these_roles_only() -> None:
    declared = route_guards.Access(route_guards.AccessLevel.ROLE, frozenset({"system_admin"}))

    assert declared.allows(Person(frozenset({"system_admin"})))
    assert not declared.allows(Person(frozenset({"governor"})))
    assert not route_guards.Access(route_guards.AccessLevel.CLOSED, frozenset({"governor"})).allows(
        Person(frozenset({"governor"}))
    )


def test_a_visitor_is_led_to_sign_in_and_back() -> None:
    answer = application(None).test_client().get("/mine?tab=done")

    assert answer.location == "/sign-in?next=/mine?tab%3Ddone"


def test_a_part_of_a_page_is_told_that_the_session_has_ended() -> None:
    answer = application(None).test_client().get("/mine", headers={"HX-Request": "true"})

    assert answer.status_code == 401


def test_an_unknown_address_is_not_found_for_everyone() -> None:
    assert application(None).test_client().get("/nowhere").status_code == 404
