"""Running instances go over to another version: `plan` → `preview` (`state`: `tokens`, `waits`) → `apply`."""
