"""The commands that validate, deploy, start and analyse processes, and evaluate decisions and due dates."""
