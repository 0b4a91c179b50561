"""One installation on several machines, each of them a process with a port of its own."""

from __future__ import annotations

import os
import shutil
import signal
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from sqlalchemy import make_url

from tests.scale import programs
from tests.scale.cpu import ProcessGroup, postmaster
from tests.soak.harness.browser import Browser
from tests.soak.harness.site import Site, free_port


@dataclass(frozen=True, slots=True)
class ClusterLayout:
    """The number of web machines and workers, and whether pgbouncer and nginx are used."""

    web: int  # machines, each one process with eight threads
    workers: int = 1
    pooled: bool = False
    proxied: bool = True

    @property
    def words(self) -> str:
        """The shape as a table shows it."""
        front = "nginx" if self.proxied else "no proxy"
        return f"{self.web} web, {self.workers} workers, {front}, {'pgbouncer' if self.pooled else 'direct'}"


@dataclass
class Cluster:
    """The processes and ports of a running installation."""

    shape: ClusterLayout
    port: int
    tls_port: int
    machines: list[Site]
    workers: Site
    parts: list[ProcessGroup] = field(default_factory=list)

    def browsers(self, logins: Sequence[str]) -> list[Browser]:
        """Sign people in."""
        browsers = [Browser(self.port, login) for login in logins]
        for browser in browsers:
            browser.sign_in()
            browser.close()
        return browsers

    def kill_workers(self) -> None:
        """Kill all workers at once, and start others in their place."""
        killed = [worker.pid for worker in self.workers.workers]
        earlier = next(part for part in self.parts if part.name == "workers")
        used = earlier.seconds()
        for pid in killed:
            os.kill(pid, signal.SIGKILL)
        for number in range(len(killed)):
            self.workers.kill_worker(number)
        pids = tuple(worker.pid for worker in self.workers.workers)
        self.parts[self.parts.index(earlier)] = ProcessGroup("workers", pids, used)

    def complaints(self) -> list[str]:
        """Return the log entries that indicate a bug in the product."""
        return [line for site in (*self.machines, self.workers) for line in site.complaints()]


@contextmanager
def running_cluster(shape: ClusterLayout, url: str, home: Path, data_dir: Path | None = None) -> Iterator[Cluster]:
    """Start the processes of a cluster, and stop them on exit. Without `data_dir`, it starts with no files."""
    data_dir = data_dir or home / "data"
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir(parents=True)
    with ExitStack() as stack:
        parts = [ProcessGroup("postgresql", (postmaster(int(make_url(url).port or 5432)),))]
        if shape.pooled:
            bouncer, url = stack.enter_context(
                programs.pgbouncer(home / "pgbouncer", url, port=free_port(), pool=4 * shape.web + 4)
            )
            parts.append(ProcessGroup("pgbouncer", (bouncer.pid,)))
        machines = [stack.enter_context(_site(url, home / f"web{number}", data_dir)) for number in range(shape.web)]
        workers = stack.enter_context(_site(url, home / "worker", data_dir))
        for machine in machines:
            machine.serve()
        for machine in machines:
            machine.wait_until_it_answers()
        workers.work(shape.workers)
        port = machines[0].port
        tls_port = 0
        if shape.proxied:
            port = free_port()
            tls_port = free_port()
            proxy = stack.enter_context(
                programs.nginx(
                    home / "nginx", port=port, tls_port=tls_port, machines=[machine.port for machine in machines]
                )
            )
            parts.append(ProcessGroup("nginx", (proxy.pid,)))
        parts.append(ProcessGroup("web", tuple(machine.server.pid for machine in machines)))
        parts.append(ProcessGroup("workers", tuple(worker.pid for worker in workers.workers)))
        yield Cluster(shape, port, tls_port, machines, workers, parts)


def _site(url: str, home: Path, data_dir: Path) -> Site:
    home.mkdir(parents=True)
    site = Site(url, home, web=1, threads=8)
    # One folder of uploaded files for all machines, and one proxy before them.
    site.environment |= {"SAANPHAEN_DATA_DIR": str(data_dir), "SAANPHAEN_TRUSTED_PROXIES": "1"}
    return site
