"""Runs one of our scripts in a child process with limits, because a damaged file can make a parser loop or allocate.

The child starts in this file, which sets the limits and then runs the script. To start quickly, it imports no
application module. It gets no environment variables, so it never sees the installation's secrets.
"""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from typing import IO, TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from subprocess import CompletedProcess


class LimitedScript(NamedTuple):
    """A script and what it may use."""

    path: Path
    library: str  # The script can import the packages that are installed beside this one.
    cpu_seconds: int
    memory_bytes: int

    def command(self, *arguments: object) -> list[str]:
        """Return the command line that runs the script within its limits."""
        from importlib.util import find_spec

        spec = find_spec(self.library)
        packages = Path(spec.origin).parents[1] if spec and spec.origin else ""
        words = (self.cpu_seconds, self.memory_bytes, packages, self.path, *arguments)
        return [sys.executable, "-IS", __file__, *map(str, words)]

    def run(self, file: bytes | IO[bytes], *arguments: object, timeout: float | None = None) -> CompletedProcess[bytes]:
        """Give a file to the script's standard input, and return its exit status and output.

        Raises:
            TimeoutError: The script ran for more than `timeout` seconds.
        """
        import subprocess

        source: dict[str, Any] = {"input": file} if isinstance(file, bytes) else {"stdin": file}
        try:
            return subprocess.run(  # noqa: S603 (our own script)
                self.command(*arguments),
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
                env={},
                timeout=timeout,
                check=False,
                **source,
            )
        except subprocess.TimeoutExpired as error:
            raise TimeoutError from error


def _run_in_child() -> None:
    import resource
    import runpy

    _this_file, seconds, memory, packages, *sys.argv = sys.argv
    for name, limit in {"RLIMIT_CPU": int(seconds), "RLIMIT_CORE": 0, "RLIMIT_AS": int(memory)}.items():
        with suppress(AttributeError, ValueError, OSError):  # The system has no such limit, or a lower one is in force.
            resource.setrlimit(getattr(resource, name), (limit, limit))
    sys.path.append(packages)
    runpy.run_path(sys.argv[0], run_name="__main__")


if __name__ == "__main__":
    _run_in_child()
