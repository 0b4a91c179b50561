"""These integration tests cover privacy and operating an installation."""
