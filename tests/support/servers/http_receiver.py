"""A receiver on loopback in a process of its own: keeps each request as a file, and answers by the path.

`python -m tests.support.servers.http_receiver FOLDER` prints its port. `/503` answers that status, `/redirect` leads to `/ok`,
`/half` answers half, `/slow` talks for ever, `/deaf` takes it and says nothing the first time; all else is 200.
"""

from __future__ import annotations

import json
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from pathlib import Path
from typing import Any

from typing_extensions import override


class Receiver(BaseHTTPRequestHandler):
    """Answers one request."""

    folder: Path
    numbers = count(1)

    def do_POST(self) -> None:
        """Keep the request, then answer."""
        body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
        record = {"path": self.path, "headers": dict(self.headers.items()), "body": body.hex()}
        target = self.folder / f"{next(self.numbers):05}.json"
        target.with_suffix(".part").write_text(json.dumps(record), "utf-8")
        target.with_suffix(".part").rename(target)
        last = self.path.rpartition("/")[2]
        if last == "deaf" and not (self.folder / "heard").exists():
            (self.folder / "heard").touch()
            return
        if last == "half":
            self.wfile.write(b"HTTP/1.1 20")
            return
        if last == "slow":
            self._drip()
            return
        self.send_response(int(last) if last.isdecimal() else 302 if last == "redirect" else 200)
        if last == "redirect":
            self.send_header("Location", "/ok")
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"{}")

    def _drip(self) -> None:
        self.wfile.write(b"HTTP/1.1 200 OK\r\nX-A: ")
        try:
            while True:
                self.wfile.write(b"a")
                time.sleep(0.05)
        except OSError:
            return

    @override
    def log_message(self, format: str, *args: Any) -> None:
        """Suppress the request log."""


if __name__ == "__main__":
    Receiver.folder = Path(sys.argv[1])
    server = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    sys.stdout.write(f"{server.server_port}\n")
    sys.stdout.flush()
    server.serve_forever()
