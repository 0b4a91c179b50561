"""What a refusal of a mail server means (RFC 5321, 4.2; RFC 3463): whose fault it is, and whether it is for good.

A rule of the server (relaying, lists of spammers, SPF) refuses with a 5xx too, and ends when somebody mends it. So only
what is surely the fault of the address, or of the letter itself, is final.
"""

from __future__ import annotations

import re
from typing import Final

_ENHANCED: Final = re.compile(rb"([245]\.\d{1,3}\.\d{1,3})(?!\d)")
_CLOSING: Final = 421
_FOR_GOOD: Final = 500
_NO_SUCH_RECEIVER: Final = {"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"}
_OF_THE_SENDER: Final = {"5.1.7", "5.1.8"}
_TOO_LARGE: Final = {"5.2.3", "5.3.4"}
_TOO_LARGE_WITHOUT: Final = 552  # without such a number (RFC 1870, 6.1)


class MailUnavailable(Exception):
    """Expected the mail server to take mail, but it takes none at present; try again later.

    `reason` is a code of the delivery log, such as `no_server` or `no_access`. `over_letter` says that it happened
    while an email was being sent, which may have arrived, or be the cause. `answer` is as that of `MailRefused`.
    """

    def __init__(self, words: str, *, reason: str = "no_server", over_letter: bool = False, answer: str = "") -> None:
        self.reason, self.over_letter, self.answer = reason, over_letter, answer
        super().__init__(words)


class MailRefused(Exception):
    """Expected the mail server to take a message, but it does not take this one; `final` says whether it ever will.

    `answer` are the numbers that the server said, such as `554 5.7.1`; never its words, which may name persons.
    """

    def __init__(self, code: str, *, final: bool, answer: str = "") -> None:
        self.code, self.final, self.answer = code, final, answer
        super().__init__(code)


def of_token(code: int, text: bytes) -> MailUnavailable:
    """Interpret a failed XOAUTH2 sign-in. A 4xx reply is temporary and says nothing about the token."""
    answer = _numbers(code, text)
    words = f"Expected the mail server to accept the access token, but it says {answer}."
    return MailUnavailable(words, reason="oauth_rejected" if code >= _FOR_GOOD else "no_server", answer=answer)


def of_sender(code: int, text: bytes) -> MailRefused | MailUnavailable:
    """Read the refusal of a sender: it concerns all letters, unless this one is too large (RFC 1870)."""
    if _is_too_large(code, text):
        return MailRefused("message_refused", final=True, answer=_numbers(code, text))
    if code < _FOR_GOOD:
        return MailUnavailable("Expected the mail server to take mail, but it takes none for now.")
    answer = _numbers(code, text)
    words = f"Expected the mail server to take our sender, but it says {answer}."
    return MailUnavailable(words, reason="sender_refused", answer=answer)


def of_receiver(code: int, text: bytes) -> MailRefused | MailUnavailable:
    """Read the refusal of a receiver; without a number of RFC 3463 nobody knows whether it is the address."""
    return _read("receiver_refused", code, text, final=_number(text) in _NO_SUCH_RECEIVER)


def of_message(code: int, text: bytes) -> MailRefused | MailUnavailable:
    """Read the refusal of what was handed in."""
    final = _is_too_large(code, text) or _number(text).startswith("5.6.")
    return _read("message_refused", code, text, final=final)


def _read(reason: str, code: int, text: bytes, *, final: bool) -> MailRefused | MailUnavailable:
    if code == _CLOSING:
        return MailUnavailable("Expected the mail server to take mail, but it is closing.", over_letter=True)
    number = _number(text)
    if code >= _FOR_GOOD and (number.startswith("5.7.") or number in _OF_THE_SENDER):
        return MailRefused("mail_policy", final=False, answer=_numbers(code, text))
    return MailRefused(reason, final=final and code >= _FOR_GOOD, answer=_numbers(code, text))


def _is_too_large(code: int, text: bytes) -> bool:
    number = _number(text)
    return number in _TOO_LARGE or (code == _TOO_LARGE_WITHOUT and not number)


def _numbers(code: int, text: bytes) -> str:
    return f"{code} {_number(text)}".strip()


def _number(text: bytes) -> str:
    found = _ENHANCED.match(text)
    return found[1].decode() if found else ""
