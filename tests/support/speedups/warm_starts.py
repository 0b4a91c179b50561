"""Starts commands of the product from a process that has imported it already: importing is most of what a start takes.

`subprocess.Popen` still returns a child of the test, with its own environment, folder, files and signals. Each command
starts cold once per run, to test its imports. Tests that use the `warm_starts` fixture cannot change the locale or time
zone, which Python reads at startup. Linux only.

This replaces a private method of `Popen`. It stays only while it saves more than a twentieth of the extended suite.
"""

from __future__ import annotations

import ctypes
import fcntl
import gc
import importlib
import inspect
import os
import pickle
import runpy
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

from saanphaen.web.cli import COMMAND_MODULES

_ROOT: Final = Path(__file__).resolve().parents[3]
_SCRIPT: Final = str(Path(sys.executable).with_name("saanphaen"))
_MODULES: Final = (
    "saanphaen.web.cli",
    "tests.benchmarks.baselines.server",
    "tests.benchmarks.engine.completing",
    "tests.soak.harness.mutants",
)
_COLD_ELSEWHERE: Final = {"demo", "init", "serve", "worker"}  # as installed, in tests/web/cli/server/test_demo.py
_ADOPT_ORPHANS: Final = 36  # PR_SET_CHILD_SUBREAPER
_ASIDE: Final = 500  # descriptors wait from here on until they get their numbers
_start_cold: Final = subprocess.Popen._execute_child  # type: ignore[attr-defined]


class ForkServerClient:
    """The connection to the fork server, which has already imported the product."""

    def __init__(self, line: socket.socket, folder: Path) -> None:
        self._line = line
        self._folder = folder

    def start(self, popen: Any, *popen_args: Any) -> None:
        """Do what `Popen._execute_child` does; other programs than ours are left to it."""
        options = inspect.signature(_start_cold).bind(popen, *popen_args).arguments
        arguments = _python_arguments(options["args"])
        is_odd = options["preexec_fn"] or options["start_new_session"] or options["uid"] is not None
        if arguments is None or is_odd or self._is_first(arguments):
            _start_cold(popen, *popen_args)
            return
        usual = enumerate((options["p2cread"], options["c2pwrite"], options["errwrite"]))
        files = {number: number if file == -1 else file for number, file in usual}
        files |= {number: number for number in options["pass_fds"]}
        order = (arguments, dict(options["env"] or os.environ), options["cwd"] or Path.cwd(), list(files))
        prctl = ctypes.CDLL(None).prctl
        prctl(_ADOPT_ORPHANS, 1, 0, 0, 0)
        try:
            socket.send_fds(self._line, [pickle.dumps(order)], list(files.values()))
            popen.pid = int(self._line.recv(32))
        finally:
            prctl(_ADOPT_ORPHANS, 0, 0, 0, 0)
        popen._child_created = True
        pipes = ("p2cread", "p2cwrite", "c2pread", "c2pwrite", "errread", "errwrite")
        popen._close_pipe_fds(*(options[name] for name in pipes))

    def _is_first(self, arguments: list[str]) -> bool:
        nouns = (COMMAND_MODULES.keys() & arguments) - _COLD_ELSEWHERE
        new = [mark for noun in nouns if not (mark := self._folder / f"{noun}.begun").exists()]
        for mark in new:
            mark.touch()
        return bool(new)


@contextmanager
def starter(folder: Path) -> Iterator[ForkServerClient]:
    """Run a fork server. Workers share `folder` for compiled templates and markers of started commands."""
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    command = [sys.executable, "-m", __name__, str(theirs.fileno()), str(folder)]
    quiet: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL}
    with subprocess.Popen(command, cwd=_ROOT, pass_fds=[theirs.fileno()], **quiet), ours:
        theirs.close()
        yield ForkServerClient(ours, folder)


def _python_arguments(command: Any) -> list[str] | None:
    """Return a command of ours as Python's own arguments, None for any other."""
    words = [os.fsdecode(word) for word in command] if isinstance(command, list | tuple) else []
    if words[:1] == [_SCRIPT]:
        return ["-m", "saanphaen.web.cli", *words[1:]]
    if words[:2] == [sys.executable, "-c"] or (words[:2] == [sys.executable, "-m"] and words[2] in _MODULES):
        return words[1:]
    return None


def _warm_up(folder: Path) -> None:
    from saanphaen.web.cli.serve.application import make_application
    from saanphaen.web.core.config.settings import Settings
    from tests.support.speedups.compilation_cache import install_compilation_caches, keep_templates_in

    install_compilation_caches()
    keep_templates_in(folder)
    for module in (*COMMAND_MODULES.values(), "psycopg", "sqlalchemy.dialects.postgresql.psycopg"):
        importlib.import_module(module)
    app = make_application(Settings(database_url="sqlite://", secret_key="k" * 40, data_dir=folder))
    app.extensions["saanphaen"].engine.close()
    gc.collect()
    gc.freeze()


def _serve_fork_requests(line: socket.socket) -> list[str]:
    """Fork twice for each order, so that the test adopts the child; only that child returns, with its arguments."""
    while True:
        order, files, _flags, _sender = socket.recv_fds(line, 2**20, 16)
        if not order:
            os._exit(0)
        reading, writing = os.pipe()
        if (between := os.fork()) == 0:
            if child := os.fork():
                os.write(writing, str(child).encode())
                os._exit(0)
            line.close()
            os.close(reading)
            os.close(writing)
            return _set_up_child(order, files)
        os.waitpid(between, 0)
        line.send(os.read(reading, 32))
        for file in (*files, reading, writing):
            os.close(file)


def _set_up_child(order: bytes, files: list[int]) -> list[str]:
    arguments, environment, folder, numbers = pickle.loads(order)
    aside = [fcntl.fcntl(file, fcntl.F_DUPFD, max(_ASIDE, *numbers) + 1) for file in files]
    for file in files:
        os.close(file)
    for number, file in zip(numbers, aside, strict=True):
        os.dup2(file, number)
        os.close(file)
    # Those that this process began with remember what kind of file was behind them.
    sys.stdin = os.fdopen(0, encoding="utf-8", closefd=False)
    sys.stdout = os.fdopen(1, "w", encoding="utf-8", closefd=False)
    sys.stderr = os.fdopen(2, "w", buffering=1, encoding="utf-8", errors="backslashreplace", closefd=False)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(folder)
    return list(arguments)


def _main() -> None:
    gc.disable()
    _warm_up(Path(sys.argv[2]))
    gc.enable()
    option, target, *rest = _serve_fork_requests(socket.socket(fileno=int(sys.argv[1])))
    sys.argv = [target, *rest]
    if option == "-m":
        runpy.run_module(target, run_name="__main__")
    else:
        exec(target, {"__name__": "__main__"})


if __name__ == "__main__":
    _main()
