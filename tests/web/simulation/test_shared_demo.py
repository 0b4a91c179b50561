"""A shared demo answers only those who have opened its link, from any address."""

import pytest

from tests.support.web import Office

KEY = "k" * 32
PHONE = {"REMOTE_ADDR": "192.0.2.7"}


@pytest.fixture
def app(sqlite_url):
    office = Office(sqlite_url, demo=True, demo_key=KEY)
    yield office.app
    office.close()


def test_every_route_refuses_a_visitor_without_the_key_even_on_this_machine(app):
    client = app.test_client()
    client.set_cookie("demo_key", "ก" + KEY)
    paths = [rule.rule for rule in app.url_map.iter_rules()] + ["/api/v1/openapi.json", "/v2/topology", "/nothing"]

    answers = {
        client.open(f"{path}?demo_key=wrong", method=method).status_code for path in paths for method in ("GET", "POST")
    }

    assert answers == {403}


def test_the_link_becomes_a_cookie_that_allows_the_demos_sign_in_and_is_not_logged(app, capsys, caplog):
    client = app.test_client()

    exchanged = client.get(f"/sign-in?demo_key={KEY}&next=/tasks", environ_base=PHONE)

    assert (exchanged.status_code, exchanged.location) == (303, "/sign-in?next=%2Ftasks")
    assert "HttpOnly" in exchanged.headers["Set-Cookie"]
    assert "/demo/switch" in client.get(exchanged.location, environ_base=PHONE).text
    assert client.get("/?demo_key=of-an-earlier-start").location == "/"
    assert KEY not in "".join((*capsys.readouterr(), caplog.text))


@pytest.mark.parametrize("path", ["//example.org/", "/\\example.org", "/\t/example.org"])
def test_the_redirect_stays_on_this_site(app, path):
    answer = app.test_client().get(f"/?demo_key={KEY}", environ_overrides={"PATH_INFO": path})

    assert answer.location.startswith(("/example.org", "/%"))
