"""Generates the nginx and PgBouncer configuration files from the settings."""

from __future__ import annotations

from typing import Final
from urllib.parse import urlsplit

from sqlalchemy import make_url

from saanphaen.web.core.config.databases import sqlite_file, url_without_pooler
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.error_pages.server_errors import SERVER_ERRORS, ServerError
from saanphaen.web.core.http.request_limits import MAX_REQUEST_LINE
from saanphaen.web.core.http.security_headers import HTTPS_ONLY

_NGINX: Final = """\
# Saanphaen behind nginx: /etc/nginx/conf.d/saanphaen.conf
upstream saanphaen {{
    # one line for each web machine
    server {host}:{port} max_fails=0;
    keepalive 32;
    # shorter than the 5 s of the pages: no request meets a line that is just being closed
    keepalive_timeout 3s;
}}
# nginx cannot tell staff from citizens, and some URLs contain a secret, so no request is logged with its IP address,
# browser, Referer, full path or query. To log addresses, set SAANPHAEN_ADDRESS_LOG.
map $request_uri $saanphaen_section {{
    "~^(/[a-z]*(?:-[a-z]+)?)(?:[/?]|$)" $1;
    default -;
}}
map $https $saanphaen_https_only {{
    on "{https_only}";
    default "";
}}
log_format saanphaen '$time_iso8601 $request_id $request_method $saanphaen_section $status $body_bytes_sent '
                     '$request_time upstream="$upstream_addr" upstream_status="$upstream_status"';
server {{
    listen {listens} ssl;
    listen 80;
    server_name {name};
    ssl_certificate     /etc/ssl/certs/saanphaen.pem;
    ssl_certificate_key /etc/ssl/private/saanphaen.key;
    ssl_protocols TLSv1.2 TLSv1.3;
    # for every response, including the errors that never reach the application
    proxy_hide_header Strict-Transport-Security;
    add_header Strict-Transport-Security $saanphaen_https_only always;
    access_log /var/log/nginx/saanphaen.log saanphaen;
    # nginx adds the IP address, URL and Referer to every error about a request, and that format cannot be changed.
    error_log /dev/null emerg;
    # A Thai letter takes nine bytes in a URL. The longest URL must also fit in a Referer or Location header.
    large_client_header_buffers 4 {header_buffer};
    proxy_buffer_size {header_buffer};
    proxy_buffers 4 {header_buffer};
    # whoever types the port without https:// before the address
    error_page 497 =301 https://$host{port_typed}$request_uri;
    # as SAANPHAEN_UPLOAD_LIMIT
    client_max_body_size {limit};
    location / {{
        if ($scheme = http) {{
            return 301 https://$host{port_typed}$request_uri;
        }}
        proxy_pass http://saanphaen;
        proxy_http_version 1.1;
        proxy_set_header Connection "";
        proxy_set_header Host $http_host;
        # set, never passed on: a caller could write it
        proxy_set_header X-Forwarded-Host  $http_host;
        proxy_set_header X-Forwarded-For   $proxy_add_x_forwarded_for;
        proxy_set_header X-Forwarded-Proto $scheme;
        # the same in both logs
        proxy_set_header X-Request-ID      $request_id;
        # a machine that is stopped refuses, another one answers
        proxy_next_upstream error timeout;
        proxy_read_timeout 120s;
    }}
    # Pages for the errors of nginx itself. 494 is its internal status for headers that are too large.
    error_page 494 =431 /_errors/headers_too_large;
{error_pages}}}
"""
# A named location would fail for requests whose URL nginx could not read. The response keeps the error's status.
_ERROR_PAGE: Final = """\
    error_page {statuses} /_errors/{code};
    location = /_errors/{code} {{
        internal;
        default_type "text/html; charset=utf-8";
        add_header Cache-Control no-store always;
        add_header Strict-Transport-Security $saanphaen_https_only always;
        return 200 '{html}';
    }}
"""
_HTTPS: Final = 443
_PGBOUNCER: Final = """\
; Saanphaen before PostgreSQL: /etc/pgbouncer/pgbouncer.ini
; Comments have lines of their own: behind a value they would be part of it.
[databases]
{database} = host={host} port={port} dbname={database} connect_query='SET jit = off'

[pgbouncer]
; where the web machines reach it; without this line it listens nowhere
listen_addr = 127.0.0.1
listen_port = 6432
unix_socket_dir = /var/run/postgresql
logfile = /var/log/postgresql/pgbouncer.log
pidfile = /var/run/postgresql/pgbouncer.pid
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
pool_mode = transaction
; PostgreSQL: two to four times its cores is plenty
default_pool_size = 20
max_client_conn = 1000
"""
_POSTGRESQL: Final = "postgresql://saanphaen@127.0.0.1:5432/saanphaen"  # an example for SQLite installations


def nginx_file(settings: Settings) -> str:
    """Return the configuration of an nginx reverse proxy on this machine."""
    site = urlsplit(settings.site_url)
    port = (site.port if site.scheme == "https" else None) or _HTTPS
    host = "127.0.0.1" if settings.host in {"0.0.0.0", "::"} else settings.host  # noqa: S104 - compared, not bound
    host = f"[{host}]" if ":" in host else host
    return _NGINX.format(
        name=site.hostname or "plans.example.go.th",
        host=host,
        port=settings.port,
        limit=settings.upload_limit,
        header_buffer=2 * MAX_REQUEST_LINE,
        error_pages="".join(map(_error_page, SERVER_ERRORS)),
        https_only=HTTPS_ONLY,
        listens=port,
        port_typed="" if port == _HTTPS else f":{port}",
    )


def _error_page(error: ServerError) -> str:
    return _ERROR_PAGE.format(statuses=" ".join(map(str, error.statuses)), code=error.code, html=error.html)


def pgbouncer_file(settings: Settings) -> str:
    """Return the configuration of a PgBouncer connection pool for the configured database."""
    direct = url_without_pooler(settings.database_url, settings.database_server)
    url = make_url(direct if sqlite_file(direct) is None else _POSTGRESQL)
    port = 5432 if "pooler" in url.query else url.port or 5432  # the URL may already have the pool's port
    return _PGBOUNCER.format(database=url.database, host=url.host or "127.0.0.1", port=port)
