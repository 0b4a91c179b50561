"""Password hashes."""

from __future__ import annotations

import pytest

from saanphaen.web.organization.accounts.credentials.password_hashing import (
    Hasher,
    hash_password,
    matches_password_hash,
)


def test_a_password_is_known_again_and_no_other() -> None:
    stored = hash_password("ฝนตกที่ลำปาง 2569")

    assert stored.startswith("$argon2id$")
    assert matches_password_hash(stored, "ฝนตกที่ลำปาง 2569")
    assert not matches_password_hash(stored, "ฝนตกที่ลำปาง 2570")


def test_a_hash_of_the_reference_code_is_known_again() -> None:
    stored = "$argon2id$v=19$m=32768,t=2,p=1$ah4k6q8rpoqR8SoBVJztaA$ogIk67WODl9U9jgHvaMTZjkxYrx9fwtZp4kwfhJDOTA"

    assert matches_password_hash(stored, "ฝนตกที่ลำปาง 2569")
    assert not matches_password_hash(stored, "ฝนตกที่ลำปาง 2570")


@pytest.mark.parametrize("stored", [None, "", "plain", "$argon2id$v=19$", "x" * 300])
def test_an_account_without_a_hash_takes_no_password(stored: str | None) -> None:
    assert not matches_password_hash(stored, "nobody has this password")


def test_the_hash_for_unknown_accounts_has_the_form_and_costs_of_a_real_one() -> None:
    hasher = Hasher(passes=1, kibibytes=8)
    real, decoy = hasher.hash("secret").split("$"), hasher.decoy().split("$")

    assert decoy[:-2] == real[:-2]
    assert [*map(len, decoy)] == [*map(len, real)]


def test_short_passwords_are_not_stored() -> None:
    with pytest.raises(ValueError, match="at least 12"):
        hash_password("short")
