# What code asks of a single line, by the rule's ID (logrules.Sign). A sign claims no cause.

- id: complaint # Words that make a line an error although it is of no known kind.
  match:
    - regexp:
        - '\b(?:error|failed|failure|fatal|cannot|can''t|could not|couldn''t|unable to|invalid|not found|denied|illegal|unexpected)\b'
        - '\b(?:unsupported|not supported|conflicting|mismatch|insufficient|refusing|rejecting|did not|malformed|corrupt|corrupted)\b'
- id: hint # Hints, help texts and complaints that healthy nodes print too.
  match:
    - {line: [has been deprecated, is likely caused by, to troubleshoot, stack trace of this error, ignore-preflight-errors, failing container, may have crashed]}
    - {line: [nm-cloud-setup, ethtool, unable to find data in memory cache, invalid capacity 0, notify systemd, "#failure=", status=0/, retries left]}
    - regexp:
        - '^\s*(?:-- |- [^C]|░|\+ |--[\w-]+ +(?:string|int|duration|map|float|ip |  )|Docs:|Loaded:|#)'
        - 'failed=\d'
        - 'failed to get (?:system container|cgroup) stats'
        - 'failure-?threshold'
        - 'ExecStartPre=\S*modprobe'
- id: routine # Warnings of etcd that explain no failure.
  match:
    - {line: [deprecat, recommended, request stats, using default, not cryptographically signed, should not be used]}
