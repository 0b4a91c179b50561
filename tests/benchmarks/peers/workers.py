"""Builds and starts the processes that embed the engines, and sends operations to them.

A worker takes a database URL and a diagram as arguments, prints `ready`, and then answers each line with one line. A
request has a number of threads and then the operations, separated by tabs. An operation is a name and its arguments,
separated by spaces. The answer has, for each operation, the nanoseconds that it took and then its result. The workers
time the engines' methods themselves, so the pipe adds nothing to these times.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

_FOLDER = Path(__file__).parent
_OLDEST_JAVA = 17


class BenchmarkFailed(Exception):
    """The benchmark cannot run, or an engine did not do its work."""


class Answer(NamedTuple):
    milliseconds: float
    result: list[str]


class Worker:
    """A long-lived process that embeds one engine, and is idle between requests."""

    def __init__(self, name: str, process: subprocess.Popen[str]) -> None:
        self._name = name
        self._process = process

    def send(self, operations: Sequence[str], threads: int = 1) -> None:
        print(threads, *operations, sep="\t", file=self._process.stdin, flush=True)

    def receive(self) -> list[Answer]:
        answers = (answer.split() for answer in self.read_line().split("\t"))
        return [Answer(int(nanoseconds) / 1e6, result) for nanoseconds, *result in answers]

    def run(self, operations: Sequence[str], threads: int = 1) -> list[Answer]:
        self.send(operations, threads)
        return self.receive()

    def read_line(self) -> str:
        line = self._process.stdout.readline()
        if not line:
            raise BenchmarkFailed(f"Expected an answer from {self._name}, but it stopped. Its error is printed above.")
        return line


def run_in_processes(workers: Sequence[Worker], operations: Sequence[str]) -> None:
    """Share the operations equally among workers, which run at the same time."""
    for index, worker in enumerate(workers):
        worker.send(operations[index :: len(workers)])
    for worker in workers:
        worker.receive()


@contextmanager
def start_worker(name: str, command: Sequence[str], variables: Mapping[str, str] | None = None) -> Iterator[Worker]:
    """Start a worker with additional environment variables, and wait until it has deployed the diagram."""
    environment = {**os.environ, **(variables or {})}
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8", env=environment
    ) as process:
        try:
            worker = Worker(name, process)
            while worker.read_line() != "ready\n":  # A library may print something first.
                pass
            yield worker
        finally:
            process.kill()


def saanphaen_command(checkout: Path) -> list[str]:
    """Return the command of Saanphaen's worker. It uses the checkout's own environment if there is one."""
    own_python = checkout / ".venv/bin/python"
    return [str(own_python) if own_python.exists() else sys.executable, "-P", str(_FOLDER / "saanphaen_worker.py")]


def java_version() -> str:
    """Return the version of Java, after checking that the tools to build the peers are installed."""
    remedy = "On Debian or Ubuntu, run `apt-get install default-jdk-headless maven`."
    if missing := [program for program in ("java", "javac", "mvn") if shutil.which(program) is None]:
        raise BenchmarkFailed(
            f"Expected a JDK ({_OLDEST_JAVA} or later) and Maven, but PATH has no {', '.join(missing)}. {remedy}"
        )
    output = subprocess.run(["java", "-version"], capture_output=True, text=True, check=False).stderr
    version = re.search(r'version "((\d+)[^"]*)"', output)
    if version is None or int(version[2]) < _OLDEST_JAVA:
        raise BenchmarkFailed(f"Expected Java {_OLDEST_JAVA} or later, but got: {output.strip()}\n{remedy}")
    return version[1]


def build_peer(name: str, folder: Path) -> list[str]:
    """Fetch a peer's libraries with Maven, compile its worker into a folder, and return the worker's command."""
    sources = _FOLDER / "java"
    libraries = folder / "libraries.txt"
    maven = ["mvn", "--quiet", "--batch-mode", "--file", str(sources / "pom.xml"), "--activate-profiles", name]
    _run_tool(f"Maven to fetch {name}", [*maven, "dependency:build-classpath", f"-Dmdep.outputFile={libraries}"])
    class_path = os.pathsep.join([str(folder), libraries.read_text().strip()])
    worker = folder / f"{name}Worker.java"
    worker.write_text(_worker_source(name), encoding="utf-8")
    files = [str(sources / "Worker.java"), str(worker)]
    _run_tool(
        f"javac to compile {name}'s worker",
        ["javac", "-encoding", "UTF-8", "-cp", class_path, "-d", str(folder), *files],
    )
    return ["java", "-Xms1g", "-Xmx1g", "-cp", class_path, f"{name}Worker"]


def _worker_source(name: str) -> str:
    """Return the Java source of a peer's worker. Operaton is a fork of Camunda 7 with the same classes."""
    if name == "Operaton":
        return _worker_source("Camunda").replace("org.camunda.", "org.operaton.").replace("Camunda", name)
    return (_FOLDER / "java" / f"{name}Worker.java").read_text(encoding="utf-8")


def _run_tool(expectation: str, command: Sequence[str]) -> None:
    finished = subprocess.run(command, capture_output=True, text=True, check=False)
    if finished.returncode != 0:
        raise BenchmarkFailed(f"Expected {expectation}, but it failed:\n{finished.stdout}{finished.stderr}")
