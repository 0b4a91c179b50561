"""The pages behind a personal invitation link."""
