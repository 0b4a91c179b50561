"""Error pages for requests that never reach the application. nginx and the built-in server both send them.

The user's language is unknown at that point, so each page is in Thai and English. It loads no other file.
"""

from __future__ import annotations

from dataclasses import dataclass
from html import escape
from typing import Final


@dataclass(frozen=True, slots=True)
class ServerError:
    """A stable error code, its HTTP statuses, and a title and remedy in each language."""

    code: str
    statuses: tuple[int, ...]
    thai: tuple[str, str]
    english: tuple[str, str]

    @property
    def html(self) -> str:
        """The complete page. It has no single quotes, because the nginx configuration encloses it in them."""
        title, remedy, english_title, english_remedy = map(escape, (*self.thai, *self.english))
        return f"""<!doctype html><html lang="th"><meta name="viewport" content="width=device-width">
<meta name="referrer" content="no-referrer"><title>{title}</title>
<body style="font:1.2rem/1.6 sans-serif;max-width:32rem;margin:2rem auto;padding:0 1rem"><main>
<h1 style="font-size:1.6rem">{title}</h1><p>{remedy}</p>
<div lang="en"><h2 style="font-size:1.3rem">{english_title}</h2><p>{english_remedy}</p></div>
<p>รหัสข้อผิดพลาด / <span lang="en">Error code: <code>{self.code}</code></span></p></main></body></html>"""


_REJECTED: Final = ServerError(
    "request_rejected",
    (400, 403, 404, 405, 411, 421, 501, 505),
    ("ระบบรับคำขอนี้ไม่ได้", "โปรดตรวจที่อยู่เว็บ แล้วลองอีกครั้ง หากยังเปิดไม่ได้ โปรดแจ้งผู้ดูแลระบบ"),
    ("The server cannot accept this request", "Check the URL and try again. If that fails, tell the administrator."),
)
SERVER_ERRORS: Final = (
    _REJECTED,
    ServerError(
        "request_too_large",
        (413,),
        (
            "ไฟล์ที่ส่งใหญ่เกินกำหนด",
            (
                "ระบบยังไม่ได้บันทึกสิ่งที่ส่งครั้งนี้ โปรดกดปุ่มย้อนกลับของเบราว์เซอร์ โดยปกติข้อความที่พิมพ์ไว้จะยังอยู่ "
                "จากนั้นโปรดตรวจข้อความ เลือกไฟล์ที่เล็กลง แล้วส่งอีกครั้ง"
            ),
        ),
        (
            "The file is too large",
            "Nothing was saved. Go back, check that your text is still there, choose a smaller file and send it again.",
        ),
    ),
    ServerError(
        "url_too_long",
        (414,),
        ("คำค้นหรือที่อยู่เว็บยาวเกินกำหนด", "โปรดกดปุ่มย้อนกลับของเบราว์เซอร์ แล้วค้นอีกครั้งด้วยคำค้นไม่เกิน 100 ตัวอักษร"),
        ("The search or URL is too long", "Go back and search again with at most 100 characters."),
    ),
    ServerError(
        "too_many_requests",
        (429,),
        ("มีคำขอเข้ามามากเกินกำหนด", "ระบบยังไม่ได้บันทึกสิ่งที่ส่งครั้งนี้ โปรดรอสักครู่ แล้วเปิดหน้านี้ใหม่"),
        ("There are too many requests", "Nothing was saved. Wait a moment, then reload this page."),
    ),
    ServerError(
        "headers_too_large",
        (431,),
        ("เบราว์เซอร์ส่งข้อมูลประกอบมากเกินกำหนด", "โปรดเปิดเว็บไซต์นี้ในแท็บใหม่ หากยังเปิดไม่ได้ โปรดลบคุกกี้ของเว็บไซต์นี้"),
        ("The browser sent too much data", "Open this site in a new tab. If that fails, delete its cookies."),
    ),
    ServerError(
        "server_unavailable",
        (500, 502, 503, 504),
        (
            "ระบบหยุดให้บริการชั่วคราว",
            (
                "โดยปกติระบบจะกลับมาให้บริการภายในสองนาที ข้อมูลที่บันทึกไว้แล้วยังอยู่ครบถ้วน "
                "หากท่านเพิ่งส่งแบบฟอร์ม โปรดรอสักครู่ แล้วเปิดหน้านี้ใหม่เพื่อส่งอีกครั้ง หากเกินสิบนาที โปรดแจ้งผู้ดูแลระบบ"
            ),
        ),
        (
            "The service is temporarily unavailable",
            (
                "It usually returns within two minutes, and saved data is safe. If you just sent a form, wait a "
                "moment and reload this page to send it again. After ten minutes, tell the administrator."
            ),
        ),
    ),
)
STORE_FULL: Final = ServerError(
    "store_full",
    (503,),
    (
        "พื้นที่เก็บไฟล์เต็ม",
        (
            "ระบบยังไม่ได้บันทึกสิ่งที่ส่งครั้งนี้ โปรดกดปุ่มย้อนกลับของเบราว์เซอร์ โดยปกติข้อความที่พิมพ์ไว้จะยังอยู่ "
            "โปรดแจ้งผู้ดูแลระบบ แล้วส่งอีกครั้งในภายหลัง"
        ),
    ),
    (
        "File storage is full",
        "Nothing was saved. Go back to your text, tell the administrator, and send it again later.",
    ),
)
"""The error for a request that the built-in server's temporary folder cannot take. Its status does not identify it."""


def server_error(status: int) -> ServerError:
    """Return the error for an HTTP status."""
    return next((error for error in SERVER_ERRORS if status in error.statuses), _REJECTED)
