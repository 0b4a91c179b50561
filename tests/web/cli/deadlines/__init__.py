"""These tests cover the commands for holidays and due dates."""
