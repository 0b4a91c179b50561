"""The planning domain: the rules, permissions and data of Thai provincial planning."""
