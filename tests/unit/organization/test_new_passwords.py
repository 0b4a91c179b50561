"""Easily guessed passwords are rejected with a reason, and memorable passphrases are accepted."""

from __future__ import annotations

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.web.organization.accounts.authentication.password_form import validate_new_password

OWN = frozenset({"กานดา", "kanda"})


def problems(new: str) -> list[str]:
    app = Flask(__name__)
    Babel(app, default_locale="en")
    with app.test_request_context():
        return [str(problem.message) for problem in validate_new_password(new, new, personal_words=OWN)]


@pytest.mark.parametrize(
    "new",
    [
        "123456789012",
        "098765432109",
        "aaaaaaaaaaaa",
        "qwertyuiop12",
        "QWERTY123456",
        "abcdefghijkl",
        "12ab12ab12ab",
        "ฟหกดเ้่าสวง1",
        "กขฃคฅฆงจฉชซฌ",
        "password1234",
        "111122223333",
        "P@ssw0rd1234",
        "1qaz2wsx3edc",
        "iloveyou1234",
        "Admin@123456",
        "Thailand2569",
        "Saanphaen2569",
        "รหัสผ่าน12345",
        "ๆไำพะฟหกดเผปแอ",
        "qwertyuiop" * 20,
    ],
)
def test_common_passwords_rows_and_repetitions_are_refused(new: str) -> None:
    (told,) = problems(new)
    assert "a sequence or repetition" in told


@pytest.mark.parametrize("new", ["กานดา มาทำงานเช้า", "Kanda-at-work-2569"])
def test_the_own_name_is_refused(new: str) -> None:
    (told,) = problems(new)
    assert "your name or address" in told


@pytest.mark.parametrize(
    "new",
    [
        "ข้าวเหนียว น้ำพริกอ่อง",
        "correct horse battery",
        "ฝนตกที่ลำปาง 2569",
        "t7Kq-9vXz-2mPw",
        "my dog is big",
        "ilikegreentea",
        "rice and mango",
        "ฉันชอบกินข้าวผัด",
        "วันนี้อากาศดี",
        "the river runs past the old wooden bridge " * 4,
    ],
)
def test_words_that_can_be_remembered_are_taken(new: str) -> None:
    assert problems(new) == []
