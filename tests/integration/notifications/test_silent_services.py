"""A delivery to a service that keeps the connection open and never answers times out, and is sent again later."""

from contextlib import closing
from functools import partial

import pytest

from saanphaen.web.core.outbound import http_client
from saanphaen.web.core.outbound.smtp import connection
from saanphaen.web.notifications.delivery import http_delivery, line_api
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.workflows.notifications.channels import Channel
from tests.support.notifications.deliveries import LOOPBACK, Reaching
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.http_mocks import HttpMock, LineMock
from tests.support.servers.scripted_smtp import scripted_smtp_server
from tests.support.servers.silent_connection import PausableProxy
from tests.support.servers.web_push import Subscriber, write_push_key

SHORT_TIMEOUT = 0.2  # seconds


def deliver_after_silence(office, channel, proxy, shorten_timeout):
    """Deliver while the service is silent, and again when it answers. Return the log after the first attempt."""
    with closing(office.office):
        with proxy.muted(), pytest.MonkeyPatch.context() as patch:
            shorten_timeout(patch)
            assert office.courier.deliver(channel) == 0
            log = office.log()
        office.clock.advance(hours=1)
        assert office.courier.deliver(channel) == 1
        assert [state for state, _trouble, _attempts in office.log()] == ["sent"]
    return log


def test_email(sqlite_url):
    def shorten_timeout(patch):
        patch.setitem(connection.connected.__wrapped__.__kwdefaults__, "timeout", SHORT_TIMEOUT)

    with scripted_smtp_server() as server, closing(PausableProxy(int(server.url.rpartition(":")[2]))) as proxy:
        office = NotificationOffice(sqlite_url, smtp_url=f"smtp://127.0.0.1:{proxy.port}")
        office.employ("ann")
        office.tell("ann", "a")

        assert deliver_after_silence(office, Channel.EMAIL, proxy, shorten_timeout) == [("waiting", "no_server", 0)]
        assert len(server.letters) == 1


def test_line_shows_the_message_once_although_it_gets_it_twice(sqlite_url):
    def shorten_timeout(patch):
        patch.setattr(line_api, "STEP_TIMEOUT", SHORT_TIMEOUT)

    with LineMock().running() as line, closing(PausableProxy(line.port)) as proxy:
        office = Reaching(sqlite_url, Channel.LINE, **line.settings | {"line_api": f"http://127.0.0.1:{proxy.port}"})
        office.connect("U123")
        office.tell("somchai", "a")

        assert deliver_after_silence(office, Channel.LINE, proxy, shorten_timeout) == [("waiting", "no_answer", 1)]
        assert len(line.texts) == 1


@pytest.mark.parametrize("channel", [Channel.WEBHOOK, Channel.PUSH])
def test_webhook_and_web_push(sqlite_url, tmp_path, channel):
    def shorten_timeout(patch):
        patch.setattr(http_delivery, "post", partial(http_client.post, timeout=SHORT_TIMEOUT))

    write_push_key(key := tmp_path / "push.pem")
    secret = Subscriber().keys if channel == Channel.PUSH else new_webhook_secret()
    with HttpMock().running() as service, closing(PausableProxy(service.port)) as proxy:
        office = Reaching(sqlite_url, channel, webhook_hosts=LOOPBACK, push_hosts=LOOPBACK, push_key=key)
        office.connect(f"http://127.0.0.1:{proxy.port}/receiver", secret)
        office.tell("somchai", "a")

        assert deliver_after_silence(office, channel, proxy, shorten_timeout) == [("waiting", "no_answer", 1)]
