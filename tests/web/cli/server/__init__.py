"""These tests cover the commands that run the web server and the demo."""
