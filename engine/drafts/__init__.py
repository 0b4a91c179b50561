"""Files that are edited, proposed and approved before they are deployed.

A proposal is a rollback if its files equal those of the earlier version on which it is based, and no flag is stored.
Approving one sets failing scenarios aside instead of blocking, because a rollback is urgent and is bound to break newer
scenarios.
"""
