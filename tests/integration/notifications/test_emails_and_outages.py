"""An email that the mail server has accepted is not sent again after a database outage."""

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.notifications.delivery import worker
from saanphaen.workflows.notifications.channels import Channel
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.smtp_process import running_smtp_server


def test_an_arrival_is_written_down_when_the_database_is_back(sqlite_url, tmp_path, monkeypatch):
    outages, sent = [DatabaseUnavailable(), DatabaseUnavailable()], worker.mark_sent

    def when_it_is_back(*arguments, **named):
        if outages:
            raise outages.pop()
        sent(*arguments, **named)

    monkeypatch.setattr(worker, "mark_sent", when_it_is_back)
    monkeypatch.setattr(worker, "_DATABASE_RETRY_DELAY", 0)
    with running_smtp_server(tmp_path) as mail:
        sending = NotificationOffice(sqlite_url, smtp_url=mail.url)
        sending.employ("somchai")
        sending.tell("somchai", "ยกร่าง")

        assert sending.courier.deliver(Channel.EMAIL) == 1

        assert (len(mail.messages()), [state for state, *_ in sending.log()], outages) == (1, ["sent"], [])
        sending.office.close()
