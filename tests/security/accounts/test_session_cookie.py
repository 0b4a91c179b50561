"""S5: the session cookie has secure flags, and sign-in never redirects to another site."""

from __future__ import annotations

import hashlib
from http.cookies import SimpleCookie

import pytest
from flask import session
from flask.sessions import SecureCookieSessionInterface
from itsdangerous import URLSafeSerializer, URLSafeTimedSerializer
from markupsafe import Markup

from saanphaen.web.core.http.csrf_tokens import csrf_token
from tests.support.organization.accounts import Accounts, attempt_sign_in

# -- the cookie -------------------------------------------------------------------------------------------------------


def flags(office: Accounts, app=None, **request: str) -> tuple[str, SimpleCookie]:
    browser = office.visitor(app=app)
    answer = browser.client.get("/sign-in", **request)
    assert answer.headers.getlist("Vary") == ["Cookie"]
    header = next(value for value in answer.headers.getlist("Set-Cookie"))
    return header.split("=")[0], SimpleCookie(header)


@pytest.mark.parametrize(
    ("settings", "request_", "name", "secure"),
    [
        ({}, {}, "saanphaen", False),
        ({"cookie_secure": True}, {}, "__Host-saanphaen", True),
        ({}, {"base_url": "https://plan.example"}, "__Host-saanphaen", True),
        ({"trusted_proxies": 1}, {"headers": {"X-Forwarded-Proto": "https"}}, "__Host-saanphaen", True),
        ({}, {"headers": {"X-Forwarded-Proto": "https"}}, "saanphaen", False),
    ],
)
def test_the_cookie_is_out_of_reach_and_over_tls_bound_to_the_host(
    office: Accounts, settings: dict[str, object], request_: dict, name: str, secure: bool
) -> None:
    found, cookie = flags(office, office.another_process(**settings), **request_)

    morsel = cookie[name]
    assert found == name
    assert (morsel["httponly"], morsel["samesite"], morsel["path"], morsel["domain"]) == (True, "Lax", "/", "")
    assert bool(morsel["secure"]) is secure


def test_an_answer_to_an_older_request_brings_no_older_token_back(office: Accounts) -> None:
    browser = office.sign_in()

    assert "Set-Cookie" not in browser.get("/tasks").headers


@pytest.mark.parametrize("length", [10, 3_000])
def test_cookies_are_signed_as_flask_signs_them_but_with_sha_256(office: Accounts, length: int) -> None:
    app = office.another_process()
    standard = SecureCookieSessionInterface()
    standard.digest_method = hashlib.sha256
    own, flasks = (maker.get_signing_serializer(app) for maker in (app.session_interface, standard))
    said = {"language": "th", "_flashes": [("done", "ก" * length)]}

    assert own.loads(flasks.dumps(said)) == flasks.loads(own.dumps(said)) == said
    assert len(own.dumps(said)) < 1_500, "browsers keep 4,096 bytes"
    odd = {"half": "\ud800", "large": 2**70, "markup": Markup("<b>")}
    assert flasks.loads(own.dumps(odd)) == odd


def test_form_tokens_use_sha_256_and_leave_the_default_of_a_host_program_alone(office: Accounts) -> None:
    app = office.another_process()
    with app.test_request_context():
        token, secret = csrf_token(), session["csrf_token"]
    sha_256 = {"digest_method": hashlib.sha256}

    assert URLSafeTimedSerializer(app.secret_key, "wtf-csrf-token", signer_kwargs=sha_256).loads(token) == secret
    assert URLSafeSerializer("key").make_signer().digest_method().name == "sha1"


# -- where signing in leads -------------------------------------------------------------------------------------------

TRICKS = [
    "//evil.example",
    "///evil.example",
    "////evil.example/",
    "/\\evil.example",
    "\\\\evil.example",
    "/\t/evil.example",
    "/\n/evil.example",
    " //evil.example",
    "https://evil.example",
    "https:evil.example",
    "https:/evil.example",
    "http://203.0.113.7@evil.example",
    "javascript:alert(1)",
    "data:text/html,x",
    "//evil.example/%2e%2e",
    "/%2F%2Fevil.example",
    "/%5Cevil.example",
    "/..//evil.example",
    "/tasks/..//evil.example",
    "/;@evil.example",
    "/tasks\r\nLocation: //evil.example",
    "/\x00/evil.example",
    "／／evil.example",
    "/．evil.example",
    "tasks",
    "?next=/tasks",
    "/nowhere",
    "/sign-out",
    "/sign-in?next=//evil.example",
    "/static/dist/app.js",
    "//[evil",
    "/" + "a" * 3_000,
    "",
]


@pytest.mark.parametrize("trick", TRICKS)
def test_signing_in_leads_to_pages_of_this_site_only(office: Accounts, trick: str) -> None:
    assert attempt_sign_in(office.visitor(), "somchai", next=trick).location == "/"


@pytest.mark.parametrize("path", ["/tasks?tab=done&q=แผน", "/plans", "/sessions", "/tasks/1"])
def test_signing_in_leads_back_to_the_page_that_was_wanted(office: Accounts, path: str) -> None:
    assert attempt_sign_in(office.visitor(), "somchai", next=path).location.startswith(path.split("?", maxsplit=1)[0])


@pytest.mark.parametrize("trick", ["//evil.example", "https://evil.example", "/\\evil.example"])
def test_small_choices_lead_nowhere_else_either(office: Accounts, trick: str) -> None:
    browser = office.sign_in()

    for path in ("/preferences/language", "/preferences/shortcuts"):
        assert browser.post(path, {"next": trick, "language": "th"}).location == "/tasks"
