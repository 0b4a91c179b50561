# Alert rules for Prometheus. They expect a scrape job named saanphaen, with one target for each web server.
groups:
  - name: saanphaen
    rules:
      - alert: SaanphaenDown
        expr: up{job="saanphaen"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} or its database does not answer. Run `saanphaen doctor`."
      - alert: SaanphaenNoWorker
        expr: max(saanphaen_workers_alive) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No worker is running, so nothing is printed or sent. Start the worker.
      - alert: SaanphaenRequestsFail
        expr: >
          sum(increase(saanphaen_requests_total{status="5xx"}[10m])) > 5
          and sum(rate(saanphaen_requests_total{status="5xx"}[10m])) / sum(rate(saanphaen_requests_total[10m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than 1% of the requests fail. The web log gives the reasons.
      - alert: SaanphaenPagesSlow
        expr: >
          histogram_quantile(0.95, sum by (le) (rate(saanphaen_request_seconds_bucket{kind="page"}[10m]))) > 2.5
          and sum(increase(saanphaen_request_seconds_count{kind="page"}[10m])) > 50
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than 5% of the pages take over 2.5 seconds. Check the load of the server and the database.
      - alert: SaanphaenDecisionsWait
        expr: max(saanphaen_due_oldest_seconds{kind="forms"}) > 15 * 60
        labels: {severity: warning}
        annotations:
          summary: A decision has waited 15 minutes for its forms. Start another worker.
      - alert: SaanphaenQueueOverdue
        expr: max by (kind) (saanphaen_due_oldest_seconds{kind!="forms"}) > 3600
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.kind }} is over an hour behind. Run `saanphaen doctor`."
      - alert: SaanphaenBackupOld
        expr: min(saanphaen_backup_age_seconds) > 30 * 3600
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: No good backup was made in the last 30 hours. Run `saanphaen backup`.
