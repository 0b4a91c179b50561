"""Starts Firefox and WebKitGTK, and sends them WebDriver commands.

Playwright controls only its own builds of these browsers. Debian has no geckodriver, so Firefox gets the commands in
its own protocol, Marionette.
"""

from __future__ import annotations

import http.client
import json
import os
import signal
import socket
import subprocess
import time
from contextlib import closing, contextmanager, suppress

HOST = "127.0.0.1"
TIMEOUT = 40  # seconds
# Firefox contacts nothing but the page's server. Marionette switches off further services when it starts.
FIREFOX_PREFERENCES = {
    "app.normandy.enabled": False,
    "app.update.disabledForTesting": True,
    "browser.newtabpage.enabled": False,
    "browser.region.network.url": "",
    "browser.safebrowsing.downloads.enabled": False,
    "browser.safebrowsing.malware.enabled": False,
    "browser.safebrowsing.phishing.enabled": False,
    "browser.startup.homepage_override.mstone": "ignore",
    "browser.startup.page": 0,
    "datareporting.healthreport.uploadEnabled": False,
    "datareporting.policy.dataSubmissionEnabled": False,
    "dom.push.connection.enabled": False,
    "extensions.getAddons.cache.enabled": False,
    "extensions.systemAddon.update.enabled": False,
    "extensions.update.enabled": False,
    "media.gmp-manager.updateEnabled": False,
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    "network.dns.disabled": True,  # Any service that remains finds no host. The server's address needs no look-up.
    "network.proxy.type": 0,
    "network.trr.mode": 5,
    "services.settings.server": "data:,",
    "toolkit.telemetry.enabled": False,
    "toolkit.legacyUserProfileCustomizations.stylesheets": True,
}
# These styles let the browsers' windows become as narrow as a phone.
FIREFOX_STYLES = ":root { min-width: 300px !important; }"
GTK_STYLES = "button, entry { min-width: 0; padding: 0; margin: 0; }"


class DriverError(Exception):
    """The browser refused a command."""


def wait_for(condition, what):
    """Return the first true result of `condition`. A refused command counts as false, because a page may be loading."""
    deadline = time.monotonic() + TIMEOUT
    refusal = ""
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except (DriverError, ConnectionRefusedError) as error:
            refusal = f" The last error was: {error}"
        time.sleep(0.1)
    raise AssertionError(f"Expected {what} within {TIMEOUT} seconds.{refusal}")


class Marionette:
    """A session with Firefox."""

    def __init__(self, stream):
        self._stream = stream
        self._receive()  # the greeting
        self.version = self._call("NewSession", {"unhandledPromptBehavior": "accept"})["capabilities"]["browserVersion"]

    def send(self, command, _path, **parameters):
        """Send a command, which Marionette knows by name."""
        result = self._call(command, parameters)
        return result.get("value") if result else None

    def _call(self, command, parameters):
        message = json.dumps([0, 1, f"WebDriver:{command}", parameters]).encode()
        self._stream.write(b"%d:%s" % (len(message), message))
        self._stream.flush()
        _kind, _number, error, result = self._receive()
        if error:
            raise DriverError(f"{error['error']}: {error['message']}")
        return result

    def _receive(self):
        length = b""
        while (character := self._stream.read(1)).isdigit():
            length += character
        assert character == b":", "Firefox closed the connection."
        return json.loads(self._stream.read(int(length)))


class WebKitDriver:
    """A session with WebKitGTK's MiniBrowser."""

    def __init__(self, port):
        self._port = port
        wait_for(lambda: self._call("GET", "/status"), "WebKitWebDriver to start")
        session = self._call("POST", "/session", {"capabilities": {}})
        self._session = f"/session/{session['sessionId']}"
        self.version = session["capabilities"]["browserVersion"]

    def send(self, _command, path, **parameters):
        """Send a command, which the WebDriver standard knows by path."""
        if path == "screenshot":
            return self._call("GET", f"{self._session}/{path}")
        return self._call("POST", f"{self._session}/{path}", parameters)

    def _call(self, method, path, body=None):
        with closing(http.client.HTTPConnection(HOST, self._port, timeout=2 * TIMEOUT)) as connection:
            connection.request(method, path, None if body is None else json.dumps(body))
            response = connection.getresponse()
            value = json.load(response)["value"]
        if response.status != http.HTTPStatus.OK:
            raise DriverError(f"{value['error']}: {value['message']}")
        return value


@contextmanager
def start_firefox(program, folder):
    """Yield a session with a headless Firefox whose profile is in `folder`."""
    port = _free_port()
    preferences = FIREFOX_PREFERENCES | {"marionette.port": port}
    lines = [f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in preferences.items()]
    (folder / "user.js").write_text("".join(lines))
    (folder / "chrome").mkdir()
    (folder / "chrome" / "userChrome.css").write_text(FIREFOX_STYLES)
    with (
        _running([program, "--headless", "--marionette", "--no-remote", "--profile", str(folder)], folder),
        wait_for(lambda: _connect(port), f"{program} to start (see {folder / 'output.log'})") as connection,
        connection.makefile("rwb") as stream,
    ):
        yield Marionette(stream)


@contextmanager
def start_webkit(program, folder):
    """Yield a session with WebKitGTK on a virtual screen. Its MiniBrowser has no background services."""
    port = _free_port()
    styles = folder / ".config" / "gtk-3.0" / "gtk.css"
    styles.parent.mkdir(parents=True)
    styles.write_text(GTK_STYLES)
    screen = ["xvfb-run", "--auto-servernum", "--server-args=-screen 0 1400x1100x24"]
    with _running([*screen, program, f"--host={HOST}", f"--port={port}"], folder):
        yield WebKitDriver(port)


@contextmanager
def _running(command, home):
    """Run a program with its own home folder and no proxy, and end it together with its children."""
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "TMPDIR": str(home),
        "LANG": "C.UTF-8",
        "MOZ_CRASHREPORTER_DISABLE": "1",
        "MOZ_REMOTE_SETTINGS_DEVTOOLS": "1",  # Otherwise Firefox ignores services.settings.server.
    }
    with (
        (home / "output.log").open("w") as log,
        subprocess.Popen(command, env=environment, stdout=log, stderr=log, start_new_session=True) as process,
    ):
        try:
            yield
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGTERM)


def _connect(port):
    return socket.create_connection((HOST, port), timeout=2 * TIMEOUT)


def _free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]
