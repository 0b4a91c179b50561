"""These helpers run mock servers on the loopback interface."""
