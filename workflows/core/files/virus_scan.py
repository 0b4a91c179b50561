"""Provides optional virus scanning by streaming files to the socket of ClamAV's daemon."""

from __future__ import annotations

import re
import socket
import struct
from pathlib import Path
from typing import Final, Protocol

from saanphaen.workflows.core.files.errors import FileRefused, ScannerUnavailable
from saanphaen.workflows.core.files.limits import CHUNK

_MAX_REPLY_BYTES: Final = 4_096
_ADDRESS: Final = re.compile(r"tcp://(?P<host>\[[0-9a-fA-F:.]+\]|[^:/\[\]]+):(?P<port>[0-9]{1,5})")
_NOT_SCANNED: Final = "Heuristics.Limits.Exceeded"  # reported for skipped content if AlertExceedsMax is set
_MAX_PORT: Final = 65_535


class Scanner(Protocol):
    """Looks for malware in a file."""

    def check(self, path: Path) -> None:
        """Reject the file if it contains malware."""
        ...


class NoScanner:
    """The scanner that is used when none is configured."""

    def check(self, path: Path) -> None:
        """Accept every file."""


class ClamAv:
    """Scans files with clamd's INSTREAM command. A file passes only if clamd reports it as clean."""

    def __init__(self, address: str, *, timeout: float = 60.0) -> None:
        """Set the address of the daemon.

        Args:
            address: `unix:///run/clamav/clamd.ctl` or `tcp://host:3310`.
            timeout: The number of seconds that each socket operation may take.
        """
        self._family, self._target = parse_scanner_address(address)
        self._timeout = timeout

    def check(self, path: Path) -> None:
        """Send a file through the scanner.

        Raises:
            FileRefused: The scanner found malware, or does not accept a file of this size.
            ScannerUnavailable: The scanner cannot be reached, or its reply is not understood.
        """
        try:
            reply = self._stream_file(path)
        except OSError as error:
            raise ScannerUnavailable(f"Expected the virus scanner to answer, but: {error}.") from error
        if "size limit exceeded" in reply or _NOT_SCANNED in reply:
            raise FileRefused("Expected a file that the scanner takes, but it is too large for it.", reason="unscanned")
        if reply.endswith(" FOUND"):
            raise FileRefused("Expected a clean file, but the scanner found something.", reason="infected")
        if reply != "stream: OK":
            raise ScannerUnavailable(f"Expected a clear answer of the virus scanner, but it said {reply!r}.")

    def ping(self) -> None:
        """Check that the daemon responds.

        Raises:
            ScannerUnavailable: The daemon cannot be reached or does not reply with PONG.
        """
        try:
            with self._connect() as connection:
                connection.sendall(b"zPING\0")
                reply = _read_reply(connection)
        except OSError as error:
            raise ScannerUnavailable(f"Expected the virus scanner to answer, but: {error}.") from error
        if reply != "PONG":
            raise ScannerUnavailable(f"Expected the virus scanner to say PONG, but it said {reply!r}.")

    def _stream_file(self, path: Path) -> str:
        with self._connect() as connection, path.open("rb") as file:
            try:
                connection.sendall(b"zINSTREAM\0")
                while chunk := file.read(CHUNK):
                    connection.sendall(struct.pack(">I", len(chunk)) + chunk)
                connection.sendall(struct.pack(">I", 0))
            except (BrokenPipeError, ConnectionResetError):
                # The daemon closes the connection early when a limit is reached. Its reply gives the reason.
                return _read_reply(connection) or "nothing"
            return _read_reply(connection)

    def _connect(self) -> socket.socket:
        if not isinstance(self._target, str):  # a host may have several addresses, which are tried in their order
            return socket.create_connection(self._target, self._timeout)
        connection = socket.socket(self._family, socket.SOCK_STREAM)
        connection.settimeout(self._timeout)
        try:
            connection.connect(self._target)
        except BaseException:
            connection.close()
            raise
        return connection


def parse_scanner_address(address: str) -> tuple[socket.AddressFamily, str | tuple[str, int]]:
    """Parse the daemon's address into a socket family and a socket address.

    Raises:
        ValueError: The address is invalid.
    """
    if address.startswith("unix:///"):
        return socket.AF_UNIX, address.removeprefix("unix://")
    match = _ADDRESS.fullmatch(address)
    if match is None or not 0 < int(match["port"]) <= _MAX_PORT:
        raise ValueError("unix:///path/of/the/socket or tcp://host:port")
    host = match["host"].strip("[]")
    return (socket.AF_INET6 if ":" in host else socket.AF_INET), (host, int(match["port"]))


def scanner_at(address: str) -> Scanner:
    """Return the ClamAV scanner at an address, or a `NoScanner` if the address is empty."""
    return ClamAv(address) if address else NoScanner()


def _read_reply(connection: socket.socket) -> str:
    reply = b""
    while len(reply) < _MAX_REPLY_BYTES and not reply.endswith(b"\0"):
        chunk = connection.recv(_MAX_REPLY_BYTES)
        if not chunk:
            break
        reply += chunk
    return reply.rstrip(b"\0\n").decode("utf-8", "replace")
