"""Runs `ansible-inventory -i FILE --list --output FILE.list` for each argument.

Importing Ansible takes much longer than listing, so it is done once. Each run
is a fork, because Ansible keeps its command line in a global.
"""
import os
import sys

from ansible.cli.inventory import InventoryCLI

for path in sys.argv[1:]:
    if os.fork() == 0:
        try:
            InventoryCLI.cli_executor(["ansible-inventory", "-i", path, "--list", "--output", path + ".list"])
        except SystemExit as end:
            os._exit(end.code or 0)
    if os.wait()[1] != 0:
        sys.exit("ansible-inventory failed on " + path)
