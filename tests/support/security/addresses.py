"""Loopback, reserved and malformed addresses that the product must not connect to when a user enters them."""

from __future__ import annotations

ADDRESSES = [
    "http://127.0.0.1:9/a",
    "http://localhost:9/a",
    "http://[::1]:9/a",
    "http://0.0.0.0:9/a",
    "http://2130706433:9/a",
    "http://0x7f000001:9/a",
    "http://0177.0.0.1:9/a",
    "http://127.1:9/a",
    "http://[::ffff:127.0.0.1]:9/a",
    "http://192.0.2.1/latest/",
    "http://inner.invalid/",
    "http://user:pass@127.0.0.1:9/",
    "http://example.org@127.0.0.1:9/",
    "http://127.0.0.1:9#@example.org/",
    "http://127.0.0.1.invalid:9/",
    "https://127.0.0.1:9/",
    "ftp://127.0.0.1:9/a",
    "gopher://127.0.0.1:9/_a",
    "file:///etc/passwd",
    "dict://127.0.0.1:9/a",
    "ldap://127.0.0.1:9/a",
    "jar:http://127.0.0.1:9!/a",
    "//127.0.0.1:9/a",
    "\\\\127.0.0.1\\share\\a",
    "http://①②⑦.⓪.⓪.①:9/",
]
