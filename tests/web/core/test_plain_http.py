"""Plain HTTP requests are redirected to the HTTPS URL without a redirect loop."""

from __future__ import annotations

import pytest
from flask import Flask

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http.https_redirect import install_https_redirect

BROWSER = {"Accept": "text/html,*/*;q=0.8"}


@pytest.mark.parametrize(
    ("address", "headers", "leads"),
    [
        ("http://plans.example.go.th:8000", BROWSER, True),
        ("http://10.0.0.5:8000", BROWSER, True),
        ("https://plans.example.go.th:8118", BROWSER, False),
        ("http://127.0.0.1:8000", BROWSER, False),  # through ssh; browsers take it for safe
        ("http://plans.example.go.th:8118", BROWSER, False),  # a proxy that does not say https: it would go round
        ("http://pages", {**BROWSER, "X-Forwarded-For": "10.0.0.9"}, False),
        ("http://10.0.0.5:8000", {"Accept": "*/*"}, False),  # monitoring
    ],
)
def test_people_are_led_to_https_and_nobody_in_a_circle(address: str, headers: dict[str, str], leads: bool) -> None:
    app = Flask("pages")
    app.add_url_rule("/tasks", view_func=lambda: "here")
    install_https_redirect(app, Settings(site_url="https://plans.example.go.th:8118", cookie_secure=True))

    answer = app.test_client().get("/tasks?all=1", base_url=address, headers=headers)

    told = "https://plans.example.go.th:8118/tasks?all=1" if leads else None
    assert (answer.status_code, answer.headers.get("Location")) == (302 if leads else 200, told)
