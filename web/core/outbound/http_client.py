"""Sends HTTP requests to URLs from users or settings.

It contacts only hosts that the operator allows, and internal addresses only if their host is listed by name.
"""

from __future__ import annotations

import http.client
import json
import re
import socket
import ssl
import threading
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from ipaddress import IPv6Address, IPv6Network, ip_address
from typing import Final
from urllib.parse import SplitResult, urlsplit

from typing_extensions import override

from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED, certificate_problem
from saanphaen.web.core.outbound.host_resolution import resolve_host
from saanphaen.web.core.outbound.proxies import Proxy, authority, parse_proxy, proxy_url_for

ANY_PUBLIC: Final = "*"
STEP_TIMEOUT: Final = 10.0  # seconds for each step
TOTAL_TIMEOUT: Final = 20.0  # seconds for the whole request, however slowly the server responds
MAX_URL_LENGTH: Final = 1_000
_MAX_RESPONSE_BYTES: Final = 64 * 1024
_NAT64_NETWORKS: Final = (IPv6Network("64:ff9b::/96"), IPv6Network("64:ff9b:1::/48"))
_PUSH_SERVICES: Final = re.compile(
    r"(fcm\.googleapis\.com|[a-z0-9.-]+\.(push\.services\.mozilla|push\.apple|notify\.windows)\.com):443"
)
"""Only the browser vendors control these names, so a user cannot point them at an internal address."""


class AddressForbidden(Exception):
    """Expected an address that the operator allows, but this one is not."""

    reason = "address_forbidden"  # the code in the delivery log
    answer = ""  # the details that the delivery log shows with the code


class NoAnswer(Exception):
    """Expected a response, but it is missing or incomplete; the request may or may not have arrived."""

    reason = "no_answer"
    answer = ""


class AnswerTooLarge(NoAnswer):
    """Expected a download within its size limit, but it is larger."""


class NotReached(NoAnswer):
    """Expected to reach a host, but none of its addresses is reachable: nothing was sent."""

    reason = "no_server"


class CertificateRejected(NotReached):
    """Expected a valid certificate from a trusted authority; the message is OpenSSL's reason for rejecting it."""

    reason = CERTIFICATE_REJECTED

    def __init__(self, problem: str) -> None:
        self.answer = problem
        super().__init__(problem)


class ProxyFailed(NotReached):
    """Expected the proxy to forward a request, but it is unreachable or refuses."""

    reason = "proxy_failed"


class ProxyUnsupported(ProxyFailed):
    """Expected a proxy URL of the form `http://[user:password@]host[:port]`, but found another."""

    reason = "proxy_unsupported"


class HostUnchecked(NotReached):
    """Expected to check a host's addresses before using the proxy, but this machine cannot resolve its name."""

    reason = "host_unchecked"


@dataclass(frozen=True, slots=True)
class Download:
    """The limits of a request that needs the whole response. Other requests read only its beginning."""

    max_bytes: int
    max_url_length: int


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """A server's response. Redirects are returned as responses and are never followed."""

    status: int
    body: bytes
    headers: Mapping[str, str] = field(default_factory=dict, compare=False, repr=False)  # names in lower case

    def json_object(self) -> Mapping[str, object]:
        """Return the body as a JSON object, or an empty one if it is anything else."""
        try:
            data = json.loads(self.body)
        except (ValueError, RecursionError):
            return {}
        return data if isinstance(data, dict) else {}


@dataclass(frozen=True, slots=True)
class _Route:
    """One way to reach a host: the address to connect to and, for HTTPS through a proxy, the tunnel's target."""

    address: tuple[str, int]
    tunnel: str = ""


def check_url(url: str, allowed: Collection[str]) -> str:
    """Check that a URL is allowed, and return it. Its host is resolved and checked with each request.

    Args:
        url: `https://host[:port]/path`. `http://` is allowed only for hosts that are listed by name.
        allowed: The allowed host names, which may be internal, and `*` for all public hosts.

    Raises:
        AddressForbidden: The URL is not allowed.
    """
    _parse_allowed_url(url, allowed)
    return url


def post(
    url: str,
    body: bytes,
    headers: Mapping[str, str],
    *,
    allowed: Collection[str],
    timeout: float = STEP_TIMEOUT,
    total_timeout: float = TOTAL_TIMEOUT,
) -> HttpResponse:
    """Send a POST request and return the response.

    Raises:
        AddressForbidden: The URL is not allowed, or its host has an address that is not public.
        NotReached: The host cannot be reached, so nothing was sent.
        NoAnswer: The response is missing or late.
    """
    return request("POST", url, body, headers, allowed=allowed, timeout=timeout, total_timeout=total_timeout)


def request(
    method: str,
    url: str,
    body: bytes | None = None,
    headers: Mapping[str, str] | None = None,
    *,
    allowed: Collection[str],
    timeout: float = STEP_TIMEOUT,
    total_timeout: float = TOTAL_TIMEOUT,
    trusts: ssl.SSLContext | None = None,
    use_proxy: bool = True,
    download: Download | None = None,
) -> HttpResponse:
    """Send a request, through the configured proxy if there is one. `trusts` replaces the system's certificates.

    Raises:
        AddressForbidden: The URL is not allowed, or its host has an address that is not public.
        NotReached: Nothing was sent.
        NoAnswer: The response is missing, incomplete or late.
    """
    parts, host = _parse_allowed_url(url, allowed, download.max_url_length if download else MAX_URL_LENGTH)
    is_secure = parts.scheme == "https"
    port = parts.port or (443 if is_secure else 80)
    proxy = _proxy_for(url) if use_proxy else None
    target = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
    headers = {**(headers or {}), "Connection": "close"}
    if proxy is None:
        routes = [_Route(address) for address in _checked_addresses(host, port, allowed)]
    elif is_secure:
        tunnels = _tunnel_targets(host, port, allowed)
        addresses = _proxy_addresses(proxy)
        routes = [_Route(address, tunnel) for tunnel in tunnels for address in addresses]
    else:  # only hosts that the operator has listed may use plain HTTP
        routes = [_Route(address) for address in _proxy_addresses(proxy)]
        target = f"http://{parts.netloc}{target}"
        headers = {**headers, **proxy.headers}
    tls = (trusts or ssl.create_default_context()) if is_secure else None
    connection = _PinnedConnection(host, port, routes, timeout, tls=tls, proxy=proxy)
    alarm = threading.Timer(total_timeout, connection.hang_up)
    alarm.daemon = True
    alarm.start()
    try:
        connection.connect()
        connection.request(method, target, body, headers)
        with connection.getresponse() as raw_response:
            content = (
                _whole_body(raw_response, download.max_bytes) if download else raw_response.read(_MAX_RESPONSE_BYTES)
            )
            response = HttpResponse(
                raw_response.status, content, {name.lower(): value for name, value in raw_response.getheaders()}
            )
    except NotReached:
        raise
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise NoAnswer(type(error).__name__) from error
    finally:
        alarm.cancel()
        connection.close()
    if connection.was_aborted:  # a response that the timeout cut off may look complete
        raise NoAnswer("too slow")
    if proxy is not None and not is_secure and response.status == HTTPStatus.PROXY_AUTHENTICATION_REQUIRED:
        raise ProxyFailed(f"proxy {response.status}")
    return response


def _whole_body(response: http.client.HTTPResponse, max_bytes: int) -> bytes:
    if (response.length or 0) > max_bytes or len(body := response.read(max_bytes + 1)) > max_bytes:
        raise AnswerTooLarge
    if response.length:  # A read with a size does not report a body that ends early.
        raise NoAnswer("incomplete")
    return body


def _parse_allowed_url(url: str, allowed: Collection[str], max_length: int = MAX_URL_LENGTH) -> tuple[SplitResult, str]:
    try:
        parts = urlsplit(url)
        host = (parts.hostname or "").encode("idna").decode("ascii").rstrip(".").lower()
        has_port = parts.port != 0
    except (ValueError, UnicodeError) as error:
        raise AddressForbidden("Expected a web URL, but got something else.") from error
    is_plain = url.isascii() and url.isprintable() and " " not in url and "\\" not in url
    if not host or not has_port or "@" in parts.netloc or not is_plain or len(url) > max_length:
        raise AddressForbidden("Expected a web URL without a user name, but got something else.")
    if host not in allowed and (ANY_PUBLIC not in allowed or parts.scheme != "https"):
        raise AddressForbidden("Expected https:// and a host that the operator allows.")
    if parts.scheme not in {"https", "http"}:
        raise AddressForbidden("Expected https://.")
    return parts, host


def _checked_addresses(host: str, port: int, allowed: Collection[str]) -> list[tuple[str, int]]:
    try:
        addresses = resolve_host(host, port)
    except (OSError, UnicodeError) as error:
        raise NotReached("unknown host") from error
    if host not in allowed and not all(_is_public(ip) for ip, _port in addresses):
        raise AddressForbidden("Expected a public address, but the host has others.")
    return addresses


def _proxy_for(url: str) -> Proxy | None:
    if not (proxy_url := proxy_url_for(url)):
        return None
    if (proxy := parse_proxy(proxy_url)) is None:
        raise ProxyUnsupported("unsupported proxy URL")
    return proxy


def _proxy_addresses(proxy: Proxy) -> list[tuple[str, int]]:
    try:
        return resolve_host(proxy.host, proxy.port)
    except (OSError, UnicodeError) as error:
        raise ProxyFailed("unknown proxy host") from error


def _tunnel_targets(host: str, port: int, allowed: Collection[str]) -> list[str]:
    """Return the targets for the proxy's tunnel: a trusted name, or else the addresses that passed the check.

    Given a user's host name, the proxy would resolve it again and could get an internal address. The trusted names
    are those in the settings and the browsers' push services, which users cannot point elsewhere.
    """
    name = authority(host, port)
    if host in allowed or _PUSH_SERVICES.fullmatch(name):
        return [name]
    try:
        return [authority(*address) for address in _checked_addresses(host, port, allowed)]
    except NotReached as error:
        raise HostUnchecked("unknown host") from error


def _is_public(ip: str) -> bool:
    """Return whether an IP address is public. IPv6 addresses that embed an IPv4 address are not."""
    address = ip_address(ip.partition("%")[0])
    if isinstance(address, IPv6Address):
        embeds_ipv4 = address.ipv4_mapped or address.sixtofour or address.teredo
        if embeds_ipv4 or any(address in network for network in _NAT64_NETWORKS):
            return False
    return address.is_global and not address.is_multicast and not address.is_reserved


class _PinnedConnection(http.client.HTTPConnection):
    """Connects only to the checked addresses, in order, because a second DNS lookup could return others."""

    def __init__(
        self,
        host: str,
        port: int,
        routes: Sequence[_Route],
        timeout: float,
        *,
        tls: ssl.SSLContext | None,
        proxy: Proxy | None,
    ) -> None:
        super().__init__(host, port, timeout=timeout)
        self.default_port = 80 if tls is None else 443
        self._routes = routes
        self._step_timeout = timeout
        self._tls = tls
        self._proxy = proxy
        self._socket: socket.socket | None = None  # http.client clears `sock` before the body is read
        self.was_aborted = False

    @override
    def connect(self) -> None:
        failures = [NotReached("too slow")]
        for route in self._routes:
            if self.was_aborted:
                break
            try:
                self._open(route, self._step_timeout / len(self._routes))
            except NotReached as error:
                failures.append(error)
            except (OSError, http.client.HTTPException) as error:
                is_proxy_down = self._proxy is not None and self.sock is None
                error_class = ProxyFailed if is_proxy_down else NotReached
                problem = certificate_problem(error)
                failures.append(CertificateRejected(problem) if problem else error_class(type(error).__name__))
            else:
                return
            self.close()
        raise next((failure for failure in failures if isinstance(failure, CertificateRejected)), failures[-1])

    def _open(self, route: _Route, timeout: float) -> None:
        self.sock = self._socket = socket.create_connection(route.address, timeout)
        if self._proxy is not None and route.tunnel:
            _open_tunnel(self.sock, route.tunnel, self._proxy)
        if self._tls is not None:
            secured = self._tls.wrap_socket(self.sock, server_hostname=self.host, do_handshake_on_connect=False)
            self.sock = self._socket = secured  # so that the timeout also ends the handshake
            secured.do_handshake()
        self.sock.settimeout(self._step_timeout)

    def hang_up(self) -> None:
        """Abort the request by shutting down its socket."""
        self.was_aborted = True
        if (sock := self._socket) is not None:
            with suppress(OSError):
                sock.shutdown(socket.SHUT_RDWR)


def _open_tunnel(sock: socket.socket, target: str, proxy: Proxy) -> None:
    """Send CONNECT. `set_tunnel` of http.client would also use the target for the request's Host header."""
    headers = "".join(f"{name}: {value}\r\n" for name, value in {"Host": target, **proxy.headers}.items())
    sock.sendall(f"CONNECT {target} HTTP/1.1\r\n{headers}\r\n".encode("ascii"))
    with http.client.HTTPResponse(sock, method="CONNECT") as response:
        response.begin()
    if response.status >= HTTPStatus.INTERNAL_SERVER_ERROR:  # the proxy works, but cannot reach the host
        raise NotReached(f"proxy {response.status}")
    if not HTTPStatus.OK <= response.status < HTTPStatus.MULTIPLE_CHOICES:
        raise ProxyFailed(f"proxy {response.status}")
