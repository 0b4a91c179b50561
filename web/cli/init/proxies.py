"""What stands before and behind the pages: the configuration of nginx and of pgbouncer, from the settings."""

from __future__ import annotations

from typing import Final
from urllib.parse import urlsplit

from sqlalchemy import make_url

from web.core.config.databases import past_the_pool, sqlite_file
from web.core.config.settings import Settings

_NGINX: Final = """\
# Saanphaen behind nginx: /etc/nginx/conf.d/saanphaen.conf
upstream saanphaen {{
    # one line for each web machine
    server {host}:{port} max_fails=0;
    keepalive 32;
    # shorter than the 5 s of the pages: no request meets a line that is just being closed
    keepalive_timeout 3s;
}}
server {{
    listen {listens} ssl;
    server_name {name};
    ssl_certificate     /etc/ssl/certs/saanphaen.pem;
    ssl_certificate_key /etc/ssl/private/saanphaen.key;
    ssl_protocols TLSv1.2 TLSv1.3;
    # whoever types the port without https:// before the address
    error_page 497 =301 https://$host{port_typed}$request_uri;
    # as SAANPHAEN_UPLOAD_LIMIT
    client_max_body_size {limit};
    location / {{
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
        # the public site: neither the address of a sender nor the code of a receipt is written down
        location /p/ {{
            proxy_pass http://saanphaen;
            access_log off;
            error_log /dev/null;
        }}
    }}
    # what is larger reaches no page
    error_page 413 @large;
    location @large {{
        default_type "text/html; charset=utf-8";
        return 413 '<!doctype html><html lang="th"><meta name="viewport" content="width=device-width">
<title>ไฟล์ที่ส่งใหญ่เกินกำหนด</title>
<body style="font:1.2rem/1.6 sans-serif;max-width:32rem;margin:4rem auto;padding:0 1rem">
<h1 style="font-size:1.6rem">ไฟล์ที่ส่งใหญ่เกินกำหนด</h1>
<p>ระบบยังไม่ได้บันทึกสิ่งที่ส่งครั้งนี้ โปรดกดปุ่มย้อนกลับของเบราว์เซอร์ โดยปกติข้อความที่พิมพ์ไว้จะยังอยู่</p>
<p>จากนั้นโปรดตรวจข้อความ เลือกไฟล์ที่เล็กลง แล้วส่งอีกครั้ง</p></body></html>';
    }}
    # while no page answers, such as in the minute after a crash
    error_page 502 504 @away;
    location @away {{
        # it may have been a receipt; all else stands in the log of errors
        access_log off;
        default_type "text/html; charset=utf-8";
        add_header Cache-Control no-store always;
        return 502 '<!doctype html><html lang="th"><meta name="viewport" content="width=device-width">
<title>ระบบหยุดให้บริการชั่วคราว</title>
<body style="font:1.2rem/1.6 sans-serif;max-width:32rem;margin:4rem auto;padding:0 1rem">
<h1 style="font-size:1.6rem">ระบบหยุดให้บริการชั่วคราว</h1>
<p>โดยปกติระบบจะกลับมาให้บริการภายในสองนาที ข้อมูลที่บันทึกไว้แล้วยังอยู่ครบถ้วน</p>
<p>หากท่านเพิ่งส่งแบบฟอร์ม โปรดรอสักครู่ แล้วเปิดหน้านี้ใหม่เพื่อส่งอีกครั้ง หากเกินสิบนาที โปรดแจ้งผู้ดูแลระบบ</p></body></html>';
    }}
}}
server {{
    listen 80;
    access_log off;
    server_name {name};
    return 301 https://$host{port_typed}$request_uri;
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
_POSTGRESQL: Final = "postgresql://saanphaen@127.0.0.1:5432/saanphaen"  # where the settings name a file of SQLite


def nginx_file(settings: Settings) -> str:
    """Return the configuration of a proxy on this machine."""
    site = urlsplit(settings.site_url)
    port = (site.port if site.scheme == "https" else None) or _HTTPS
    host = "127.0.0.1" if settings.host in {"0.0.0.0", "::"} else settings.host  # noqa: S104 - compared, not bound
    host = f"[{host}]" if ":" in host else host
    return _NGINX.format(
        name=site.hostname or "plans.example.go.th",
        host=host,
        port=settings.port,
        limit=settings.upload_limit,
        listens=port,
        port_typed="" if port == _HTTPS else f":{port}",
    )


def pgbouncer_file(settings: Settings) -> str:
    """Return the configuration of a pool before the database of the settings."""
    direct = past_the_pool(settings.database_url, settings.database_server)
    url = make_url(direct if sqlite_file(direct) is None else _POSTGRESQL)
    port = 5432 if "pooler" in url.query else url.port or 5432  # the address may lead through the pool already
    return _PGBOUNCER.format(database=url.database, host=url.host or "127.0.0.1", port=port)
