"""The settings file for single sign-on providers is parsed, and its errors are reported."""

from __future__ import annotations

from pathlib import Path

import pytest

from saanphaen.web.core.config.settings import Settings, SettingsError

KEY = {"SAANPHAEN_SECRET_KEY": "k" * 40}
OFFICE = """
[lampang]
name = "บัญชีจังหวัดลำปาง"
issuer = "https://sso.example.go.th/realms/lampang"
client_id = "saanphaen"
client_secret = "quiet"
"""


def with_providers(folder: Path, text: str, **more: str) -> Settings:
    (folder / "providers.toml").write_text(text, "utf-8")
    site = {"SAANPHAEN_SITE_URL": "https://plans.example.go.th"}
    return Settings.from_env({**KEY, **site, "SAANPHAEN_SIGN_IN_PROVIDERS": str(folder / "providers.toml"), **more})


def test_providers_stand_in_a_file_of_their_own(tmp_path: Path) -> None:
    text = OFFICE + OFFICE.replace("[lampang]", "[entra]") + 'second_factor = ["mfa"]\nmatch_email = true\n'

    lampang, entra = with_providers(tmp_path, text).sign_in_providers

    assert (lampang.key, lampang.second_factor, lampang.match_email) == ("lampang", "here", False)
    assert (entra.key, entra.second_factor, entra.match_email) == ("entra", ("mfa",), True)
    assert "quiet" not in repr(lampang)


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("", "names none"),
        ("name = 1", "outside of a table"),
        ("[x", "TOML"),
        ("[x]", "has no issuer"),
        (OFFICE + "colour = 1", "knows no colour"),
        (OFFICE.replace("[lampang]", "[Lampang]"), "short name"),
        (OFFICE.replace("https", "http"), "https://"),
        (OFFICE + 'match_email = "yes"', "match_email of another kind"),
        (OFFICE + 'second_factor = "never"', "second_factor"),
        (OFFICE + 'scope = "email"', "openid"),
        (OFFICE.replace("quiet", "quietรหัส"), "client_secret that no provider gives"),
        (OFFICE.replace("quiet", " quiet"), "client_secret that no provider gives"),
        (OFFICE.replace("saanphaen", "saanphaen "), "client_id that no provider gives"),
    ],
)
def test_a_file_of_providers_that_cannot_be_used_says_what_is_wrong_and_no_secret(
    tmp_path: Path, text: str, told: str
) -> None:
    with pytest.raises(SettingsError, match=told) as raised:
        with_providers(tmp_path, text)

    assert "quiet" not in str(raised.value)


def test_passwords_are_only_switched_off_where_people_can_sign_in_otherwise(tmp_path: Path) -> None:
    assert with_providers(tmp_path, OFFICE, SAANPHAEN_EMERGENCY_ACCOUNT="Admin").emergency_account == "admin"
    with pytest.raises(SettingsError, match="SIGN_IN_PROVIDERS"):
        Settings.from_env({**KEY, "SAANPHAEN_EMERGENCY_ACCOUNT": "admin"})
    with pytest.raises(SettingsError, match="SITE_URL"):
        with_providers(tmp_path, OFFICE, SAANPHAEN_SITE_URL="")
