"""Reads the OpenID Connect sign-in providers from the installation's provider file."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlsplit

from saanphaen.web.core.config.system_user import effective_user_name, permission_fix_command

# The values of `second_factor`: either this application or the provider asks for the second factor.
SECOND_FACTOR_LOCAL: Final = "here"
SECOND_FACTOR_BY_PROVIDER: Final = "provider"
_KEY: Final = re.compile(r"[a-z0-9][a-z0-9-]{0,39}")
_REQUIRED_KEYS: Final = ("name", "issuer", "client_id", "client_secret")
_CLIENT_CREDENTIAL: Final = re.compile(r"[!-~]([ -~]*[!-~])?")  # a client ID or secret (RFC 6749, A.1 and A.2)
_VALUE_TYPES: Final[dict[str, type | tuple[type, ...]]] = {
    **dict.fromkeys((*_REQUIRED_KEYS, "scope"), str),
    "match_email": bool,
    "require_auth_time": bool,
    "second_factor": (str, list),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Provider:
    """A provider of accounts, and how far it is trusted."""

    key: str  # used in URLs
    name: str  # shown on the sign-in button
    issuer: str
    client_id: str
    client_secret: str = field(repr=False)
    scope: str = "openid profile email"
    match_email: bool = False  # whether a verified email address identifies a person in the staff register
    # Who checks the second factor, or the sign-in methods (such as "mfa") that a token must report.
    second_factor: str | tuple[str, ...] = SECOND_FACTOR_LOCAL
    # Whether re-authentication needs the token's `auth_time` claim. None means yes, except for a provider that was
    # configured before an upgrade introduced the requirement.
    require_auth_time: bool | None = None
    file: Path | None = field(default=None, compare=False)  # the file that defines the provider

    @property
    def document(self) -> str:
        """The URL of the provider's configuration document (OpenID Connect Discovery 1.0, section 4)."""
        return f"{self.issuer.rstrip('/')}/.well-known/openid-configuration"


def read_providers(file: str) -> tuple[Provider, ...]:
    """Read the providers from a TOML file with one table for each. An empty file name gives no providers.

    Raises:
        ValueError: The file cannot be used; the message says what was expected.
    """
    if not file:
        return ()
    try:
        tables = tomllib.loads(Path(file).read_text("utf-8"))
    except OSError as error:
        remedy = f"; as root: {permission_fix_command(Path(file))}" if isinstance(error, PermissionError) else ""
        raise ValueError(
            f"a file that the account {effective_user_name()} may read ({error.strerror}{remedy})"
        ) from error
    except ValueError as error:  # includes invalid UTF-8
        raise ValueError(f"a file in TOML ({error})") from error
    problems = [f"[{key}] {problem}" for key, table in tables.items() for problem in _problems(key, table)]
    if problems or not tables:
        raise ValueError(f"a file of providers ({'; '.join(problems) or 'it names none'})")
    return tuple(_provider(key, table, Path(file)) for key, table in tables.items())


def describe_missing_setting(providers: tuple[Provider, ...], site_url: str, emergency_account: str) -> str:
    """Return a message if the sign-in settings need another setting that is missing, or an empty string."""
    if providers and not site_url:
        return (
            "SAANPHAEN_SITE_URL: expected the address of this site, since SAANPHAEN_SIGN_IN_PROVIDERS is set: providers"
            " lead people back to it"
        )
    if emergency_account and not providers:
        return (
            "SAANPHAEN_SIGN_IN_PROVIDERS: expected a file of providers, since SAANPHAEN_EMERGENCY_ACCOUNT switches the"
            " passwords of all others off"
        )
    return ""


def _provider(key: str, table: dict[str, Any], file: Path) -> Provider:
    second_factor = table.get("second_factor", SECOND_FACTOR_LOCAL)
    return Provider(
        key=key,
        file=file,
        **{**table, "second_factor": tuple(second_factor) if isinstance(second_factor, list) else second_factor},
    )


def _problems(key: str, table: Any) -> Iterator[str]:
    """Yield the problems in a provider's table. They never quote values, because one is a secret."""
    if not isinstance(table, dict):
        yield "stands outside of a table"
        return
    if _KEY.fullmatch(key) is None:
        yield "needs a short name of small letters, digits and -"
    yield from (f"has no {name}" for name in _REQUIRED_KEYS if not table.get(name))
    yield from (f"knows no {name}" for name in table if name not in _VALUE_TYPES)
    mistyped_names = {
        name for name, value in table.items() if name in _VALUE_TYPES and not isinstance(value, _VALUE_TYPES[name])
    }
    yield from (f"has a {name} of another kind" for name in sorted(mistyped_names))
    if mistyped_names:
        return
    for name in ("client_id", "client_secret"):
        if table.get(name) and _CLIENT_CREDENTIAL.fullmatch(table[name]) is None:
            yield f"has a {name} that no provider gives (Thai letters, or blanks at its ends): copy it anew"
    if table.get("issuer") and not _is_issuer(table["issuer"]):
        yield "needs an issuer that begins with https://"
    if "openid" not in table.get("scope", "openid").split():
        yield "needs openid in its scope"
    second_factor = table.get("second_factor", SECOND_FACTOR_LOCAL)
    is_method_list = (
        isinstance(second_factor, list)
        and second_factor
        and all(isinstance(method, str) and method for method in second_factor)
    )
    if not is_method_list and second_factor not in (SECOND_FACTOR_LOCAL, SECOND_FACTOR_BY_PROVIDER):
        yield f'needs "{SECOND_FACTOR_LOCAL}", "{SECOND_FACTOR_BY_PROVIDER}" or a list such as ["mfa"] as second_factor'


def _is_issuer(text: str) -> bool:
    """Return whether a text is a valid issuer URL. Plain HTTP is allowed only on this machine."""
    try:
        parts = urlsplit(text)
    except ValueError:
        return False
    is_local = parts.scheme == "http" and parts.hostname in {"localhost", "127.0.0.1", "::1"}
    return (parts.scheme == "https" or is_local) and bool(parts.hostname) and not set(text) & set("?#@ ")
