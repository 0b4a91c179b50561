"""Parses the text of each setting. For invalid text, a `ValueError` describes what was expected."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from urllib.parse import urlsplit

from saanphaen.web.core.config.providers import read_providers
from saanphaen.web.core.outbound.host_resolution import is_this_machine
from saanphaen.workflows.core.files.kinds import KIND_NAMES
from saanphaen.workflows.core.files.virus_scan import parse_scanner_address
from saanphaen.workflows.core.typed_values.email_addresses import split_addresses
from saanphaen.workflows.organization.roles import find_role

MIN_SECRET_LENGTH = 32
_MAX_PORT = 65535


def is_switched_on(text: str) -> bool:
    """Return whether the text of a setting says yes."""
    return text.lower() in {"1", "true", "yes", "on"}


def _flag(text: str) -> bool:
    if is_switched_on(text):
        return True
    if text.lower() in {"0", "false", "no", "off", ""}:
        return False
    raise ValueError("1 or 0")


def _count(text: str) -> int:
    if not text.isdecimal():
        raise ValueError("a whole number")
    return int(text)


def _port(text: str) -> int:
    if not text.isdecimal() or int(text) > _MAX_PORT:
        raise ValueError(f"the number of a port, at most {_MAX_PORT}")
    return int(text)


def _positive_count(text: str) -> int:
    count = _count(text)
    if count == 0:
        raise ValueError("a whole number above 0")
    return count


def _minutes(text: str) -> timedelta:
    count = _count(text)
    if count == 0:
        raise ValueError("a number of minutes above 0")
    return timedelta(minutes=count)


def _roles(text: str) -> frozenset[str]:
    """Parse roles and candidate groups. An unknown role is rejected, as it would silently match nobody."""
    from saanphaen.workflows.organization.roles import split_group

    names = frozenset(part.strip() for part in text.split(",") if part.strip())
    if any(find_role(split_group(name)[0]) is None for name in names - {"*"}):
        raise ValueError("roles (system_admin) or candidate groups (governor@TH-52) with commas between, or *")
    return names


def _secret(text: str) -> str:
    if text and len(text) < MIN_SECRET_LENGTH:
        raise ValueError(f"at least {MIN_SECRET_LENGTH} characters")
    return text


def _seconds(text: str) -> timedelta:
    count = _count(text)
    if count == 0:
        raise ValueError("a number of seconds above 0")
    return timedelta(seconds=count)


def _days(text: str) -> timedelta:
    count = _count(text)
    if count == 0:
        raise ValueError("a number of days above 0")
    return timedelta(days=count)


def _traffic_retention_days(text: str) -> timedelta:
    """Parse a retention period for access records, which is at least 90 days (Computer Crime Act, s. 26)."""
    retention = _days(text)
    if retention < timedelta(days=90):
        raise ValueError("a number of days of at least 90")
    return retention


def _file_kinds(text: str) -> tuple[str, ...]:
    names = tuple(name.strip().lower() for name in text.split(",") if name.strip())
    if not names or not set(names) <= set(KIND_NAMES):
        raise ValueError(f"some of {', '.join(KIND_NAMES)} with commas between")
    return names


def _object_kinds(text: str) -> tuple[str, ...]:
    """Parse a list of kinds of plan content, such as `target,indicator`."""
    from saanphaen.workflows.plans.content.objects.values import Kind

    known = [kind for kind in Kind if kind not in (Kind.ACTIVITY, Kind.ANNUAL_BASIS)]  # projects cover activities
    names = tuple(name.strip().lower() for name in text.split(",") if name.strip())
    if not set(names) <= set(known):
        raise ValueError(f"some of {', '.join(known)} with commas between")
    return names


def _scanner(text: str) -> str:
    if text:
        parse_scanner_address(text)
    return text


def _server(text: str) -> str:
    host, _, port = text.rpartition(":")
    if text and not (host and port.isascii() and port.isdecimal()):
        raise ValueError("HOST:PORT, such as 127.0.0.1:5432")
    return text


def _smtp(text: str) -> str:
    if text:
        from saanphaen.web.core.outbound.smtp import read_address as read_server

        read_server(text, allow_demo=False)
    return text


def _site(text: str) -> str:
    if not text:
        return text
    try:
        parts = urlsplit(text)
        is_site = parts.scheme in {"http", "https"} and bool(parts.hostname) and "@" not in parts.netloc
    except ValueError:
        is_site = False
    if not is_site or set(text) & {"?", "#"}:
        raise ValueError("the address of a site with https:// or http:// before it")
    return text.rstrip("/")


def _token_url(text: str) -> str:
    if not text:
        return text
    from saanphaen.web.core.outbound.http_client import ANY_PUBLIC, AddressForbidden, check_url

    try:
        host = urlsplit(text).hostname or ""
        return check_url(text, {host if is_this_machine(host) else ANY_PUBLIC})
    except (ValueError, AddressForbidden) as error:
        raise ValueError("the https:// URL of the provider's token endpoint") from error


def _timestamp_url(text: str) -> str:
    from saanphaen.web.core.outbound.timestamps import TimestampClient

    if text:
        TimestampClient.from_url(text)
    return text


def _line_id(text: str) -> str:
    """Check the ID of an official account on the LINE messaging service."""
    if text and not re.fullmatch(r"@[a-z0-9._-]{2,30}", text):
        raise ValueError("the LINE ID of an official account, such as @123abcde")
    return text


def _hosts(text: str) -> frozenset[str]:
    names = frozenset(part.strip().lower() for part in text.split(",") if part.strip())
    if any(set(name) & set(" /@?#") for name in names):
        raise ValueError("names of hosts with commas between, or *")
    return names


def _addresses(text: str) -> tuple[str, ...]:
    addresses = tuple(split_addresses(text))
    # One mistyped address must not stop the application or the other mailboxes, so `doctor` checks the rest.
    if any(part.count("@") != 1 or any(char.isspace() for char in part) for part in addresses):
        raise ValueError("addresses with commas between")
    return addresses


def _optional_path(text: str) -> Path | None:
    return Path(text) if text else None


def _level(text: str) -> str:
    if text.upper() not in {"DEBUG", "INFO", "WARNING", "ERROR"}:
        raise ValueError("DEBUG, INFO, WARNING or ERROR")
    return text.upper()


def _logged_people(text: str) -> str:
    if text not in {"nobody", "staff", "everybody"}:
        raise ValueError("nobody, staff or everybody")
    return text


def _log_format(text: str) -> str:
    if text not in {"json", "text"}:
        raise ValueError("json or text")
    return text


# The parser for each field of `Settings`, where the settings are explained. Other fields are plain text.
SETTING_PARSERS: dict[str, Callable[[str], object]] = {
    "database_patience": _seconds,
    "data_dir": Path,
    "demo": _flag,
    "api": _flag,
    "api_rate_limit": _positive_count,
    "port": _port,
    "workers": _positive_count,
    "threads": _positive_count,
    "cookie_secure": _flag,
    "trusted_proxies": _count,
    "session_idle": _minutes,
    "session_absolute": _minutes,
    "sign_in_failures": _count,
    "sign_in_failures_address": _count,
    "sign_in_window": _minutes,
    "invitation_lasts": _days,
    "password_link_lasts": _days,
    "sign_in_providers": read_providers,
    "emergency_account": str.lower,
    "second_factor_roles": _roles,
    "factor_key": _secret,
    "previous_key": _secret,
    "single_administrator": _flag,
    "units_manage_staff": _flag,
    "governor_reads_drafts": _flag,
    "public_site": _flag,
    "substance_kinds": _object_kinds,
    "least_window_days": _count,
    "substance_money": _count,
    "substance_projects": _count,
    "upload_limit": _count,
    "file_limit": _count,
    "upload_files": _positive_count,
    "plan_quota": _count,
    "upload_types": _file_kinds,
    "virus_scanner": _scanner,
    "virus_scanner_limit": _positive_count,
    "keep_notifications": _days,
    "keep_drafts": _days,
    "keep_sessions": _traffic_retention_days,
    "keep_reads": _traffic_retention_days,
    "opinion_grace": _minutes,
    "opinions_a_day": _count,
    "opinions_alike": _count,
    "release_days": _count,
    "keep_contacts": _days,
    "keep_outbox": _days,
    "database_server": _server,
    "smtp_url": _smtp,
    "smtp_oauth_token_url": _token_url,
    "site_url": _site,
    "webhook_hosts": _hosts,
    "ckan_hosts": _hosts,
    "line_account": _line_id,
    "line_api": _site,
    "push_key": _optional_path,
    "push_hosts": _hosts,
    "metrics_token": _secret,
    "demo_key": _secret,
    "audit_key": _optional_path,
    "office_key": _optional_path,
    "timestamp_url": _timestamp_url,
    "audit_interval": _minutes,
    "audit_export_dir": _optional_path,
    "audit_mail_to": _addresses,
    "backup_dir": _optional_path,
    "backups_kept": _positive_count,
    "backup_file_store": _flag,
    "recovery_window": _days,
    "address_log": _logged_people,
    "log_level": _level,
    "log_format": _log_format,
}
