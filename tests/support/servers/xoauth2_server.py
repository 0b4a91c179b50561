"""A loopback mail server that accepts only XOAUTH2 after STARTTLS, and limits commands to 512 bytes."""

from __future__ import annotations

import base64
import socketserver

MAILBOX = "plans@lampang.go.th"


class XOAuth2Server(socketserver.ThreadingTCPServer):
    """Rejects a token at once as Microsoft does or, with `challenges`, after a 334 reply as Google does."""

    daemon_threads = True

    def __init__(self, tls, valid_tokens):
        super().__init__(("127.0.0.1", 0), _Session)
        self.tls = tls
        self.valid_tokens = valid_tokens
        self.mechanisms = "LOGIN XOAUTH2"
        self.challenges = False
        self.rejection = "535 5.7.3 Unsuccessful"
        self.attempts = 0
        self.emails = []


class _Session(socketserver.StreamRequestHandler):
    def handle(self):
        self._ask("220 mail")
        if self._ask("250-mail\r\n250 STARTTLS").upper() != "STARTTLS\r\n":
            return
        self.request.sendall(b"220 ready\r\n")
        self.rfile.close()
        with self.server.tls.wrap_socket(self.request, server_side=True) as self.request:
            self.rfile = self.request.makefile("rb")
            self.rfile.readline()
            if command := self._ask(f"250-mail\r\n250 AUTH {self.server.mechanisms}"):
                self._converse(self._authenticate(command))

    def _ask(self, reply):
        self.request.sendall(f"{reply}\r\n".encode())
        return self.rfile.readline(12_288).decode()

    def _authenticate(self, command):
        self.server.attempts += 1
        if len(command) > 512 or not command.startswith("AUTH XOAUTH2"):
            return "500 5.5.2 Bad command"
        encoded = command.removeprefix("AUTH XOAUTH2").strip() or self._ask("334 ").strip()
        accepted = [f"user={MAILBOX}\x01auth=Bearer {token}\x01\x01" for token in self.server.valid_tokens]
        if base64.b64decode(encoded, validate=True).decode() in accepted:
            return "235 2.7.0 Accepted"
        error = base64.b64encode(b'{"status":"401","schemes":"bearer"}').decode()
        if self.server.challenges and self._ask(f"334 {error}") != "\r\n":
            return "501 5.5.2 Expected an empty line"
        return f"{self.server.rejection} {encoded}"

    def _converse(self, reply):
        is_signed_in = reply.startswith("235")
        while (command := self._ask(reply).upper()) and is_signed_in:
            reply = "221 bye" if command == "QUIT\r\n" else "250 OK"
            if command == "DATA\r\n":
                lines = [self._ask("354 go on")]
                while lines[-1] not in {".\r\n", ""}:
                    lines.append(self.rfile.readline().decode())
                self.server.emails.append("".join(lines))
