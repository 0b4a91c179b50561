"""The generated nginx configuration in front of a real server: logs, long URLs and error pages."""

import re
import subprocess
from contextlib import closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from ssl import create_default_context
from urllib.parse import parse_qs, quote, urlencode, urlsplit

import pytest
from lxml import html

from saanphaen.web.cli.init.proxies import nginx_file
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.benchmarks.application.public import publish_sample_plans
from tests.scale import programs
from tests.soak.harness.site import Site, free_port
from tests.soak.harness.staff import PASSWORD, PLANNER
from tests.support.environment.programs import program
from tests.support.servers.fake_dns import refusing_port

VISITOR = "127.0.0.77"  # the client's source address, which differs from the servers' address
SECRET = "4K7M-92PX-A3TD"
SECRET_URLS = (
    f"/p/receipt/{SECRET}",
    f"//p/receipt/{SECRET}",
    f"/P/receipt/{SECRET}",
    f"/feeds/{SECRET}.ics",
    f"/check/{SECRET}",
    f"/check/?code={SECRET}",
    f"/sign-in?next=/feeds/{SECRET}.ics",
    f"/tasks?kept_page={SECRET}",
    f"/{SECRET}",
    f"/static/{SECRET}",
)


@dataclass
class Client:
    port: int
    certificate: Path | None = None
    cookie: str = ""

    def send(self, url, headers=None, form=None, method="GET"):
        options = {"source_address": (VISITOR, 0), "timeout": 60}
        if self.certificate:
            context = create_default_context(cafile=self.certificate)
            connection = HTTPSConnection("localhost", self.port, context=context, **options)
        else:
            connection = HTTPConnection("localhost", self.port, **options)
        sent = {"User-Agent": "VisitorsBrowser", "Cookie": self.cookie, "Referer": self.url(SECRET_URLS[0])}
        if form:
            method, sent["Content-Type"] = "POST", "application/x-www-form-urlencoded"
        with closing(connection):
            connection.request(method, url, urlencode(form) if form else None, sent | (headers or {}))
            response = connection.getresponse()
            response.text = response.read().decode(errors="replace")
        if cookies := response.headers.get_all("Set-Cookie"):
            self.cookie = "; ".join(cookie.partition(";")[0] for cookie in cookies)
        return response

    def url(self, path):
        return f"{'https' if self.certificate else 'http'}://localhost:{self.port}{path}"

    def submit(self, url, **fields):
        """Open a page and send the form that has these fields."""
        (form,) = (one for one in html.fromstring(self.send(url).text).forms if fields.keys() <= set(one.fields))
        return self.send(form.action or url, {"Referer": self.url(url)}, dict(form.form_values()) | fields)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    home = tmp_path_factory.mktemp("site")
    with Site(f"sqlite:///{home / 'saanphaen.db'}", home, web=1) as site:
        site.environment |= {"SAANPHAEN_LOG_LEVEL": "DEBUG", "SAANPHAEN_TRUSTED_PROXIES": "1"}
        with closing(open_engine(site.url, migrate=True)) as engine:
            site.public_pages = publish_sample_plans(engine, 3, 1)
            with engine.unit_of_work() as uow:
                person = register_person(uow.session, "นางแผน ดีงาม").id
                appoint(uow.session, person, PLANNER, start=uow.now, actor=uow.actor, now=uow.now)
                hashed = hash_password(PASSWORD)
                create_account(uow.session, person_id=person, login="planner", password_hash=hashed, now=uow.now)
        site.serve()
        site.wait_until_it_answers()
        yield site


@contextmanager
def nginx(home, upstream, http_settings=""):
    """Run the generated configuration with local ports and paths. Yields an HTTPS and an HTTP client."""
    program("nginx")
    options = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
    command = [program("openssl"), *options.split(), "-keyout", "saanphaen.key", "-out", "saanphaen.pem"]
    subprocess.run(command, cwd=home, check=True, capture_output=True)
    port, plain = free_port(), free_port()
    text = nginx_file(Settings(database_url="sqlite://", site_url=f"https://localhost:{port}", port=upstream))
    text = re.sub("/etc/ssl/certs|/etc/ssl/private|/var/log/nginx", str(home), text)
    text = text.replace("listen 80;", f"listen {plain};").replace("listen ", "listen 127.0.0.1:")
    with programs.proxying(home, http_settings + text, port=port):
        yield Client(port, home / "saanphaen.pem"), Client(plain)


@pytest.fixture(params=["nginx", "built-in server"])
def client(request, site, tmp_path):
    if request.param == "nginx":
        with nginx(tmp_path, site.port) as (secure, _plain):
            yield secure
        assert_private(logs(tmp_path))
    else:
        yield Client(site.port)


def logs(home):
    return "".join(path.read_text() for path in home.glob("*log"))


def assert_private(log, *secrets):
    assert log
    assert [text for text in (VISITOR, "VisitorsBrowser", SECRET, *secrets) if text in log] == []


def error_of(response):
    page = html.fromstring(response.text)
    assert response.headers["Content-Type"] == "text/html; charset=utf-8"
    assert "โปรด" in page.findtext(".//p")
    assert page.xpath("//div[@lang='en']/p/text()")
    return response.status, page.findtext(".//code")


def test_no_log_identifies_the_sender_of_an_opinion(site, tmp_path):
    earlier = len(site.log())
    form = next(url for url in site.public_pages if "/say" in url)
    with nginx(tmp_path, site.port) as (secure, plain):
        pages = "".join(secure.send(url).text for url in site.public_pages)
        files = set(re.findall(r'"(/static/[^"#]+)', pages))
        assert any(".js" in url for url in files)
        assert {secure.send(url).status for url in files} == {200}
        sent = secure.submit(form, text="ขอให้ซ่อมฝาย " * 120)  # nginx warns that it buffers this in a file
        assert sent.status == 303, sent.text
        receipt = sent.headers["Location"]
        assert secure.send(receipt).status == 200
        for url in ("/", "/favicon.ico", "/robots.txt", "/p", "/p/unknown", receipt):
            secure.send(url, {"Referer": secure.url(receipt)})
            for without_tls in (plain, Client(secure.port)):
                assert without_tls.send(url).headers["Location"] == secure.url(url)

    for log in (logs(tmp_path), site.log()[earlier:]):
        assert_private(log, receipt.rpartition("/")[2], '"source"')
        assert sent.headers["X-Request-ID"] in log


def test_no_log_contains_a_secret_url(site, tmp_path):
    with nginx(tmp_path, site.port) as (secure, plain):
        for url in SECRET_URLS:
            assert secure.send(url).status < 500
            assert plain.send(url).status == 301

    assert_private(logs(tmp_path))
    assert_private(site.log())


def test_an_outage_is_logged_without_the_visitor(tmp_path):
    with refusing_port() as closed, nginx(tmp_path, closed) as (secure, _plain):
        assert {error_of(secure.send(url)) for url in SECRET_URLS} == {(502, "server_unavailable")}
        assert error_of(secure.send("/p/receipt", form={"code": SECRET})) == (502, "server_unavailable")

    assert_private(logs(tmp_path))
    assert f'upstream="127.0.0.1:{closed}" upstream_status="502"' in logs(tmp_path)


def test_an_operators_rate_limit_does_not_log_the_visitor(tmp_path):
    limit = "limit_req_zone $binary_remote_addr zone=all:1m rate=1r/m; limit_req zone=all; limit_req_status 429;\n"
    with refusing_port() as closed, nginx(tmp_path, closed, limit) as (secure, _plain):
        secure.send("/p")
        assert error_of(secure.send(SECRET_URLS[0])) == (429, "too_many_requests")

    assert_private(logs(tmp_path))


def test_every_answer_over_https_forbids_plain_http_once(site, tmp_path):
    # The application answers the first URL, the built-in server the second, and nginx itself the others.
    urls = ("/sign-in", f"/tasks?q={quote('ก' * 1900)}", f"/tasks?q={quote('ก' * 5000)}", "/_errors/url_too_long")
    with nginx(tmp_path, site.port) as (secure, plain):
        for url in urls:
            sent = secure.send(url).headers.get_all("Strict-Transport-Security")
            assert sent == ["max-age=31536000; includeSubDomains"]
            assert "Strict-Transport-Security" not in plain.send(url).headers


def test_nginx_explains_its_own_errors_on_both_ports(tmp_path):
    url = SECRET_URLS[0]
    with refusing_port() as closed, nginx(tmp_path, closed) as clients:
        for one in clients:
            assert error_of(one.send(f"{url}%")) == (400, "request_rejected")
            assert error_of(one.send("/_errors/url_too_long")) == (404, "request_rejected")
            assert error_of(one.send(url, method="TRACE")) == (405, "request_rejected")
            assert error_of(one.send(url, {"Content-Length": 10**11}, method="POST")) == (413, "request_too_large")
            assert error_of(one.send(f"{url}?q={quote('ก' * 5000)}")) == (414, "url_too_long")

    assert_private(logs(tmp_path))


@pytest.mark.parametrize("letter", ["ก", "🌾"], ids=["thai", "emoji"])
def test_the_longest_search_survives_signing_in(client, letter):
    search = f"/tasks?tab=done&q={quote(letter * 100)}"

    signed_in = client.submit(client.send(search).headers["Location"], login="planner", password=PASSWORD)

    assert signed_in.headers["Location"] == search
    assert letter * 100 in client.send(search, {"Referer": client.url(search)}).text


def test_a_url_near_the_limit_works_as_referer_and_in_redirects(client, site):
    query = f"?q={quote('ก' * 1800)}"
    search = next(url for url in site.public_pages if "/draft" in url).partition("?")[0] + query
    headers = dict.fromkeys(("Referer", "HX-Current-URL"), client.url(search))

    assert client.send(search, headers).status == 200
    assert client.send(f"/p//help{query}", headers).headers["Location"].endswith(query)
    sign_in = client.send(f"/plans{query}", headers).headers["Location"]
    assert parse_qs(urlsplit(sign_in).query) == {"next": ["/plans"]}


def test_a_request_beyond_the_limits_gets_an_explanation(client):
    for letters in (1900, 5000, 20_000):
        assert error_of(client.send(f"/tasks?q={quote('ก' * letters)}")) == (414, "url_too_long")
    assert error_of(client.send("/tasks", {"Cookie": "a" * 70_000})) == (431, "headers_too_large")
