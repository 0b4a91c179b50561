"""Manual repair of running instances.

`plan` defines a repair, `service` checks it and `apply` writes it. `process` and `instance` change the state in memory.
"""
