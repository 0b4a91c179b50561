"""Outbound requests use the configured proxy, and the address checks hold through it."""

from __future__ import annotations

import base64
import os
import socket
import threading

import pytest

from saanphaen.web.cli.context import read_settings
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.outbound.http_client import AddressForbidden, NoAnswer, NotReached, post
from saanphaen.web.core.outbound.proxies import proxy_url_for
from saanphaen.web.core.outbound.smtp.oauth import OAuthClient, new_token
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.web.organization.accounts.authentication import provider_status
from saanphaen.web.organization.accounts.authentication.openid_client import client_of
from saanphaen.workflows.notifications.channels import Channel
from tests.support.notifications.deliveries import Reaching
from tests.support.servers.certificates import self_signed, server_context
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.http_mocks import HttpMock, ProxyMock
from tests.support.servers.web_push import Subscriber, write_push_key

HOST = "service.example"
URL = f"https://{HOST}/a?b=c"
PUSH_HOST = "fcm.googleapis.com"
PUBLIC, PUBLIC_6 = "93.184.215.14", "2606:2800:21f::1"  # only ever text in a request to the mock proxy


@pytest.fixture(autouse=True)
def dns(monkeypatch):
    """Each lookup takes a name's next answer. No address but loopback resolves, so no other can be connected to."""
    answers = {}

    def resolve(host, port, *_arguments, **_options):
        if host != "127.0.0.1" and not answers.get(host):
            raise socket.gaierror
        numbers = [host] if host == "127.0.0.1" else answers[host].pop(0)
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (number, port)) for number in numbers]

    monkeypatch.setattr(socket, "getaddrinfo", resolve)
    return answers


@pytest.fixture
def service(tmp_path, monkeypatch):
    certificate = self_signed(tmp_path, HOST, PUSH_HOST)
    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", certificate)
    with HttpMock().running(server_context(certificate)) as mock:
        yield mock


@pytest.fixture
def proxy(service, monkeypatch):
    with ProxyMock(service.port, f"Basic {base64.b64encode(b'office:p@ss').decode()}").running() as mock:
        for name in ("HTTPS_PROXY", "http_proxy"):
            monkeypatch.setenv(name, f"http://office:p%40ss@127.0.0.1:{mock.port}")
        yield mock


def failure(url=URL, allowed=(HOST,)):
    with pytest.raises(NotReached) as caught:
        post(url, b"", {}, allowed=allowed)
    return caught.value


@pytest.mark.parametrize(("number", "target"), [(PUBLIC, f"{PUBLIC}:443"), (PUBLIC_6, f"[{PUBLIC_6}]:443")])
def test_the_proxy_gets_the_checked_address_even_if_dns_changes(proxy, service, dns, number, target):
    dns[HOST] = [[number], ["10.0.0.1"]]

    assert post(URL, b"", {}, allowed={"*"}).status == 200

    (request,) = service.requests
    assert proxy.paths == [target]
    assert (request.path, request.headers["Host"], request.headers["Proxy-Authorization"]) == ("/a?b=c", HOST, None)


@pytest.mark.parametrize("number", ["10.0.0.1", "fc00::1", "::ffff:10.0.0.1"])
def test_an_internal_address_never_reaches_the_proxy(proxy, dns, number):
    dns[HOST] = [[PUBLIC, number]]

    with pytest.raises(AddressForbidden):
        post(URL, b"", {}, allowed={"*"})
    assert proxy.requests == []


@pytest.mark.parametrize("host", [HOST, f"{PUSH_HOST}.example", f"{PUSH_HOST}:8443"])
def test_a_host_that_cannot_be_checked_is_not_left_to_the_proxy(proxy, host):
    assert (failure(f"https://{host}/", {"*"}).reason, proxy.requests) == ("host_unchecked", [])


def test_the_certificate_must_match_the_host(proxy, service, dns):
    dns["other.example"] = [[PUBLIC]]

    assert str(failure("https://other.example/", {"*"})).startswith("Hostname mismatch")
    assert (len(proxy.requests), service.requests) == (1, [])


def test_a_redirect_is_not_followed(proxy, service):
    service.response = 307, f"https://{HOST}/other"

    assert (post(URL, b"", {}, allowed={HOST}).status, len(proxy.requests)) == (307, 1)


def test_plain_http_sends_the_whole_url_to_the_proxy(proxy):
    assert post(f"http://{HOST}:81/a?b", b"", {}, allowed={HOST}).status == 200
    assert (proxy.paths, proxy.requests[0].headers["Host"]) == ([f"http://{HOST}:81/a?b"], f"{HOST}:81")
    proxy.authorization = "other"
    assert failure(f"http://{HOST}/").reason == "proxy_failed"


@pytest.mark.parametrize(("status", "reason"), [(407, "proxy_failed"), (403, "proxy_failed"), (502, "no_server")])
def test_a_refusal_is_not_bypassed(proxy, service, dns, status, reason):
    proxy.response, dns[HOST] = (status, {}), [["127.0.0.1"]]

    assert (failure(f"https://{HOST}:{service.port}/").reason, service.requests) == (reason, [])


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("u:hidden@127.0.0.1:{port}", "proxy_failed"),
        ("http://u:hidden@proxy.example", "proxy_failed"),
        ("socks5://u:hidden@127.0.0.1:{port}", "proxy_unsupported"),
        ("http://u:hidden/@127.0.0.1:{port}", "proxy_unsupported"),
    ],
)
def test_an_unusable_proxy_is_reported_without_its_password(monkeypatch, url, reason):
    with refusing_port() as port:
        monkeypatch.setenv("https_proxy", url.format(port=port))
        error = failure()

    assert (error.reason, "hidden" in f"{error} {error.__cause__}") == (reason, False)


@pytest.mark.parametrize("scheme", ["https", "http"])
def test_the_timeout_ends_an_endless_tunnel_response_or_body(proxy, scheme):
    def drip(request):
        request.wfile.write(b"HTTP/1.1 200 OK\r\n" + (b"X-A: " if scheme == "https" else b"\r\n"))
        while not ended.wait(0.02):
            request.wfile.write(b"a")

    proxy.handle, ended = drip, threading.Event()
    with pytest.raises(NoAnswer):
        post(f"{scheme}://{HOST}/", b"", {}, allowed={HOST}, total_timeout=0.3)
    ended.set()


@pytest.mark.parametrize(
    ("entries", "host", "is_direct"),
    [
        ("*", HOST, True),
        ("other, SERVICE.example", HOST, True),
        (".example", HOST, True),
        ("*.example", HOST, True),
        ("vice.example", HOST, False),
        (f"{HOST}:443", HOST, True),
        (f"{HOST}:8443", HOST, False),
        (",.", HOST, False),
        ("10.0.0.0/8", "10.1.2.3", True),
        ("10.0.0.0/16", "10.1.2.3", False),
        ("fc00::1", "[fc00::1]", True),
        ("[fc00::1]:443", "[fc00::1]", True),
        ("", "localhost", True),
        ("", "127.0.0.1", True),
    ],
)
@pytest.mark.parametrize("name", ["NO_PROXY", "no_proxy"])
def test_no_proxy(monkeypatch, name, entries, host, is_direct):
    monkeypatch.setenv("HTTPS_PROXY", "proxy.example:3128")
    monkeypatch.setenv(name, entries)

    assert proxy_url_for(f"https://{host}/") == ("" if is_direct else "http://proxy.example:3128")


def test_the_settings_file_can_name_the_proxy(tmp_path, monkeypatch):
    file = tmp_path / "environment"
    file.write_text("https_proxy=http://a.example\nHTTPS_PROXY=http://b.example\nHTTP_PROXY=http://c.example\n")
    monkeypatch.setattr(os, "environ", {"SAANPHAEN_SETTINGS": str(file)})

    read_settings()

    assert (proxy_url_for(URL), proxy_url_for(f"http://{HOST}")) == ("http://a.example", "http://c.example")


@pytest.mark.parametrize("channel", [Channel.LINE, Channel.PUSH, Channel.WEBHOOK])
def test_every_channel_works_where_only_the_proxy_resolves_names(sqlite_url, tmp_path, proxy, channel):
    write_push_key(key := tmp_path / "push.pem")
    line = {"line_token": "t", "line_secret": "s", "line_api": f"https://{HOST}"}
    reaching = Reaching(sqlite_url, channel, webhook_hosts=frozenset({HOST}), push_key=key, **line)
    host, secret = (PUSH_HOST, Subscriber().keys) if channel is Channel.PUSH else (HOST, new_webhook_secret())
    reaching.connect(f"https://{host}/a", secret)

    proxy.response = 407, {}
    reaching.deliver("a")
    assert reaching.log() == [("waiting", "proxy_failed", 0)]
    proxy.response = None
    reaching.clock.advance(minutes=1)

    assert (reaching.courier.deliver(channel), proxy.paths) == (1, [f"{host}:443"] * 2)
    reaching.office.close()


def test_the_token_request_uses_the_proxy(proxy, service):
    service.response = 200, {"access_token": "abc"}

    assert new_token(OAuthClient(token_url=URL, client_id="a", client_secret="b")) == "abc"
    assert proxy.paths == [f"{HOST}:443"]


@pytest.mark.parametrize("no_proxy", ["", "vice.example", "*.example"])
def test_oidc_follows_the_same_rules(proxy, service, dns, monkeypatch, no_proxy):
    monkeypatch.setenv("NO_PROXY", no_proxy)
    dns[HOST] = [["127.0.0.1"]] * 3
    provider = Provider(key="a", name="A", issuer=f"https://{HOST}:{service.port}", client_id="a", client_secret="b")
    service.response = 200, {"issuer": provider.issuer}

    assert client_of(provider).load_server_metadata()["issuer"] == provider.issuer
    service.response = 503, {}
    assert provider_status._probe(provider) == "503"
    assert len(proxy.requests) == (0 if no_proxy == "*.example" else 2)
