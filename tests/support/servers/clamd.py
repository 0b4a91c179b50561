"""A mock ClamAV daemon that detects the EICAR test file. It follows clamd(8) and clamd.conf(5).

Files over `MaxFileSize` or `MaxRecursion` get OK without a scan, unless `AlertExceedsMax` is set. A stream longer than
`StreamMaxLength` gets an error.
"""

from __future__ import annotations

import hashlib
import io
import socketserver
import struct
import threading
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from typing_extensions import override

EICAR = "44d88612fea8a8f36de82e1278abb02f"  # MD5, as the databases of scanners have it


@dataclass
class Clamd:
    """The settings and the scanner of the mock daemon."""

    stream_max_length: int = 1_000_000
    max_file_size: int = 1_000_000
    alert_exceeds_max: bool = True
    max_recursion: int = 17
    has_lists: bool = True

    def answer(self, content: bytes) -> str:
        """Return the scan result for a complete file."""
        if len(content) > self.max_file_size:
            return self._not_looked("MaxFileSize")
        return self._scan(content, 1)

    def _scan(self, content: bytes, depth: int) -> str:
        if depth > self.max_recursion:
            return self._not_looked("MaxRecursion")
        if self.has_lists and hashlib.md5(content, usedforsecurity=False).hexdigest() == EICAR:
            return "stream: Win.Test.EICAR_HDB-1 FOUND"
        if zipfile.is_zipfile(io.BytesIO(content)):
            with zipfile.ZipFile(io.BytesIO(content)) as archive:
                answers = [self._scan(archive.read(name), depth + 1) for name in archive.namelist()]
            return next((answer for answer in answers if answer.endswith("FOUND")), "stream: OK")
        return "stream: OK"

    def _not_looked(self, limit: str) -> str:
        return f"stream: Heuristics.Limits.Exceeded.{limit} FOUND" if self.alert_exceeds_max else "stream: OK"


class _Server(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True

    def __init__(self, path: Path, clamd: Clamd) -> None:
        super().__init__(str(path), _ClamdHandler)
        self.clamd = clamd


class _ClamdHandler(socketserver.StreamRequestHandler):
    server: _Server

    @override
    def handle(self) -> None:
        clamd = self.server.clamd
        command = b""
        while not command.endswith(b"\0"):
            command += self.rfile.read(1)
        if command == b"zPING\0":
            self.wfile.write(b"PONG\0")
            return
        content = b""
        while size := struct.unpack(">I", self.rfile.read(4))[0]:
            if len(content) + size > clamd.stream_max_length:
                self.wfile.write(b"INSTREAM size limit exceeded. ERROR\0")
                return
            content += self.rfile.read(size)
        self.wfile.write(clamd.answer(content).encode() + b"\0")


@contextmanager
def clamd_at(path: Path) -> Iterator[Clamd]:
    """Run a mock daemon on a Unix socket. Its settings can be changed while it runs."""
    clamd = Clamd()
    with _Server(path, clamd) as server:
        served = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        served.start()
        try:
            yield clamd
        finally:
            server.shutdown()
            served.join()
