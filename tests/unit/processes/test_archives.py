"""Process version archives survive a round trip, and oversized content is never unpacked."""

from __future__ import annotations

import io
import zipfile

import pytest

from saanphaen.web.processes.drafts.archives import pack_archive, unpack_archive
from saanphaen.workflows.core.files.errors import FileRefused

FILES = {"plan.bpmn": b"<a/>", "แบบ.form": b"{}", "overdue.th.txt": "ช้า".encode()}


def test_what_is_packed_comes_out_again_and_is_the_same_archive_each_time() -> None:
    assert dict(unpack_archive(pack_archive(FILES), max_files=3, max_bytes=100)) == FILES
    assert pack_archive(FILES) == pack_archive(dict(reversed(FILES.items())))


def test_folders_are_left_out_of_the_names() -> None:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        archive.mkdir("a")
        archive.writestr("a/../../plan.bpmn", b"x")

    assert unpack_archive(content.getvalue(), max_files=1, max_bytes=1) == [("plan.bpmn", b"x")]


def test_an_archive_with_a_comment_and_windows_paths_is_read() -> None:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        archive.comment = b"Made by an archiver"
        archive.writestr("process\\plan.bpmn", b"x")

    assert unpack_archive(content.getvalue(), max_files=1, max_bytes=1) == [("plan.bpmn", b"x")]


def packed_as(method: int) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", method) as archive:
        archive.writestr("plan.bpmn", b"x")
    return content.getvalue()


@pytest.mark.parametrize("method", [zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_what_could_only_be_unpacked_whole_is_refused_before(method: int) -> None:
    """A few bytes of them can stand for gigabytes, and the module unpacks all before it gives one."""
    with pytest.raises(FileRefused):
        unpack_archive(packed_as(method), max_files=3, max_bytes=1000)


def test_an_archive_whose_names_cannot_be_read_is_refused() -> None:
    broken = pack_archive({"แผน.form": b"{}"}).replace("แ".encode(), b"\xff\xff\xff")

    with pytest.raises(FileRefused):
        unpack_archive(broken, max_files=3, max_bytes=1000)


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"PK\x03\x04",
        pack_archive(dict.fromkeys("abcd", b"")),
        pack_archive({"bomb": bytes(10_000_000)}),
        pack_archive(FILES)[:-30],
    ],
)
def test_what_is_none_or_holds_too_much_is_refused(content: bytes) -> None:
    with pytest.raises(FileRefused):
        unpack_archive(content, max_files=3, max_bytes=1000)


def test_a_thai_name_without_the_flag_for_utf_8_is_read() -> None:
    as_macos_packs = pack_archive({"123456789.form": b"{}"}).replace(b"123456789", "แบบ".encode())

    assert unpack_archive(as_macos_packs, max_files=1, max_bytes=10) == [("แบบ.form", b"{}")]
