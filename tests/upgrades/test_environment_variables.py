"""Documented environment variables keep their effect. `promises.json` lists only those that are settings fields."""

import os
from unittest.mock import patch

import pytest
from click.testing import CliRunner
from flask_babel import get_locale

from saanphaen.web.cli import cli
from saanphaen.web.cli.context import read_settings
from saanphaen.web.cli.language import use_language
from saanphaen.web.core.config import settings_file
from saanphaen.web.core.outbound.proxies import proxy_url_for

PROXY = "http://proxy.example:3128"


@pytest.fixture(autouse=True)
def empty_environment():
    with patch.dict(os.environ, clear=True):
        yield


@pytest.fixture
def named_file(tmp_path, monkeypatch):
    """Write a default settings file, and return another one with a different port."""
    default = tmp_path / "default"
    default.write_text("SAANPHAEN_PORT=8101\n")
    monkeypatch.setattr(settings_file, "MACHINE", default)
    named = tmp_path / "named"
    named.write_text("SAANPHAEN_PORT=8102\n")
    return named


def test_saanphaen_settings_replaces_the_default_file(named_file):
    assert read_settings().port == 8101

    os.environ["SAANPHAEN_SETTINGS"] = str(named_file)

    assert read_settings().port == 8102


@pytest.mark.usefixtures("named_file")
def test_an_empty_saanphaen_settings_reads_no_file():
    os.environ["SAANPHAEN_SETTINGS"] = ""

    assert read_settings().port != 8101


def test_the_settings_flag_overrides_saanphaen_settings(named_file, tmp_path):
    os.environ["SAANPHAEN_SETTINGS"] = str(named_file)

    result = CliRunner().invoke(cli, ["--settings", str(tmp_path / "missing"), "scope"])

    assert result.exit_code != 0
    assert str(tmp_path / "missing") in result.stderr


def test_database_url_applies_unless_the_setting_is_given():
    os.environ["DATABASE_URL"] = "sqlite:///fallback.db"
    assert read_settings().database_url == "sqlite:///fallback.db"

    os.environ["SAANPHAEN_DATABASE_URL"] = "sqlite:///own.db"
    assert read_settings().database_url == "sqlite:///own.db"


def test_the_settings_file_passes_variables_to_libraries(named_file):
    variables = {
        "HTTPS_PROXY": PROXY,
        "HTTP_PROXY": PROXY,
        "ALL_PROXY": PROXY,
        "NO_PROXY": "office.example",
        "SSL_CERT_FILE": "bundle.pem",
        "REQUESTS_CA_BUNDLE": "bundle.pem",
        "PGSSLROOTCERT": "root.pem",
    }
    named_file.write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
    os.environ["SAANPHAEN_SETTINGS"] = str(named_file)

    read_settings()

    assert {name: os.environ.get(name) for name in variables} == variables


@pytest.mark.parametrize(("name", "scheme"), [("HTTPS_PROXY", "https"), ("HTTP_PROXY", "http"), ("ALL_PROXY", "https")])
def test_a_proxy_applies_except_to_the_hosts_in_no_proxy(name, scheme):
    os.environ[name] = PROXY
    os.environ["NO_PROXY"] = "office.example"

    assert proxy_url_for(f"{scheme}://data.example/") == PROXY
    assert proxy_url_for(f"{scheme}://mail.office.example/") == ""


@pytest.mark.parametrize("name", ["LC_ALL", "LC_MESSAGES", "LANG"])
def test_the_locale_selects_the_language_of_commands(name):
    os.environ[name] = "th_TH.UTF-8"

    with use_language(None):
        assert str(get_locale()) == "th"
