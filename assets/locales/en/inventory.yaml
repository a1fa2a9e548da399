# Cluster file errors. Each has one sentence for the problem and one for
# the fix.
inventory.at-line: "{{.file}}:{{.line}}: {{.text}}"
inventory.at-file: "{{.file}}: {{.text}}"
inventory.top: "the cluster file"
inventory.a-node: "an entry of nodes"
inventory.no-such-file: "No such file. Check the --cluster path, or create the file with novatui init."
inventory.cannot-read: "Cannot read the file: {{.error}}."
inventory.not-yaml: "Invalid YAML: {{.error}}. Check indentation, quotes and brackets around this line."
inventory.tab: "This line is indented with a tab, which YAML does not allow. Use spaces."
inventory.empty: "The file is empty. It needs at least the keys cluster and nodes."
inventory.second-document: "A second YAML document starts here. Keep one cluster per file."
inventory.not-a-mapping: "Expected keys and values in {{.where}}. Known keys: {{.known}}."
inventory.not-a-list: "The value of {{.key}} must be a list: one \"- …\" per entry."
inventory.not-text: "The value of {{.key}} must be a single word or number, not a list or mapping."
inventory.empty-value: "The value of {{.key}} is empty. Set a value or remove the key."
inventory.control: "The value of {{.key}} contains a line break or an invisible character: \"{{.value}}\". Retype it."
inventory.not-utf8: "The value of {{.key}} is not valid UTF-8: \"{{.value}}\". Save the file as UTF-8."
inventory.spaces: "The value of {{.key}} starts or ends with a space: \"{{.value}}\". Remove it."
inventory.unknown-key: "Unknown key \"{{.key}}\" in {{.where}}. Remove it or use one of: {{.known}}."
inventory.unknown-key-near: "Unknown key \"{{.key}}\" in {{.where}}. Did you mean \"{{.near}}\"?"
inventory.key-belongs: "The key \"{{.key}}\" is misplaced. Move it under {{.block}}, as {{.block}}: { {{.key}}: … }."
inventory.key-twice: "The key \"{{.key}}\" is already set on line {{.line}}. Remove one of the two."
inventory.bad-word: "Unknown value \"{{.value}}\" for {{.key}}. Use one of: {{.words}}."
inventory.bad-word-near: "Unknown value \"{{.value}}\" for {{.key}}. Did you mean \"{{.near}}\"?"
inventory.no-cluster: "The key cluster is missing. Add a name, such as cluster: nova-prod; you type it to confirm destructive changes."
inventory.too-large: "The file is too large: the limit is {{.file}} MiB, and {{.list}} MiB for the JSON of ansible-inventory --list. Pass one control-plane node with --nodes instead."
inventory.too-many-nodes: "The file lists {{.count}} nodes, and the limit is {{.max}}. List only the nodes that run etcd."
inventory.more-problems: "{{.n}} more problems from here on are not shown."
inventory.no-nodes: "The cluster has no nodes. List every etcd node under nodes."
inventory.no-dir: "This snapshots entry has no directory. Use - dir: /path."
inventory.dir-twice: "The directory {{.dir}} is listed twice under snapshots. Remove one."
inventory.node-without-name: "This node has no name or address. Set both, such as { name: master-1, address: 10.0.0.1 }."
inventory.name-twice: "The name {{.name}} is already used on line {{.line}}. Node names must be unique."
inventory.address-twice: "The address {{.address}} with the same port is already on line {{.line}}. The node would be counted twice; correct or remove one entry."
inventory.even:
  one: "There is {{.n}} node. An even-sized cluster tolerates no more failures than one with a member fewer; check that no node is missing."
  other: "There are {{.n}} nodes. An even-sized cluster tolerates no more failures than one with a member fewer; check that no node is missing."
inventory.no-identity-file: "The key file {{.path}} in ssh.identity_files is missing or unreadable. Correct the path or add the key."
inventory.bad-name: "The value \"{{.value}}\" of {{.key}} is not a valid name. Use up to 63 Latin letters, digits, dots, dashes and underscores, starting with a letter or digit."
inventory.bad-address: "The address \"{{.value}}\" is not a hostname, IP address or ssh_config alias. Correct it."
inventory.user-in-address: "The address \"{{.value}}\" includes a user. Move it to ssh: { user: … }."
inventory.port-in-address: "The address \"{{.value}}\" includes a port. Move it to ssh: { port: … }."
inventory.bad-user: "\"{{.value}}\" is not a valid user name. Use letters, digits, dots, dashes and underscores."
inventory.bad-port: "The value \"{{.value}}\" of {{.key}} is not a port. Use a number from 1 to 65535."
inventory.bad-jump: "\"{{.value}}\" is not a valid jump host. Use user@host:port, a comma-separated list, or none."
inventory.bad-unit: "\"{{.value}}\" is not a valid systemd unit name. Use the name systemctl shows, such as etcd.service."
inventory.not-absolute: "The path \"{{.value}}\" of {{.key}} must be absolute. Start it with /."
inventory.slash: "The path of {{.key}} must not be /. Specify a directory or file."
inventory.dots: "The path \"{{.value}}\" of {{.key}} contains \"..\". Use the resolved path."
inventory.tilde: "The path \"{{.value}}\" of {{.key}} cannot be expanded: only ~/ for your home directory is supported. Use the full path."
inventory.quoted-path: "The path \"{{.value}}\" of {{.key}} contains a quote or backslash and cannot be passed to ssh. Use another name."
inventory.bad-url: "The value \"{{.value}}\" of {{.key}} is not a URL. Use a URL such as https://127.0.0.1:6443/readyz."
inventory.empty-node: "The node list has an empty entry. Use user@host1,host2,host3 without spaces or leading or trailing commas."
inventory.node-twice: "The node {{.node}} is listed twice. List each node once."
inventory.not-found: "No cluster specified, and no cluster file found: no {{.file}} in this directory and none in {{.dir}}."
inventory.several: "Found several cluster files. Choose one with --cluster: {{.files}}."

# Comments in the file written by novatui init. In the last block, any line that starts
# with "#" and a key can be uncommented.
clusterfile.head: |-
  novatui cluster file. Save it as novatui.yaml in the working directory or in
  ~/.config/novatui/clusters, or pass it with --cluster FILE.
clusterfile.name: "You type this name in full to confirm destructive changes."
clusterfile.environment: "production, staging or lab"
clusterfile.nodes: |-
  All nodes that run etcd. An address is a hostname, an IP address or an
  ssh_config alias; it defaults to the node's name.
clusterfile.rest: |-
  # The rest is optional. Uncomment a line to use it.

  # SSH options not set in ssh_config; known_hosts and identity_files are also
  # accepted. This line applies to all nodes; the same block in an entry of nodes
  # applies to that node only.
  #ssh: { user: ops, port: 22, jump: ops@bastion.example.com, sudo: auto }
  # How etcd is deployed; auto detects it:
  #platform: auto
  # auto, en or ru:
  #language: auto
  # etcd's unit and paths on the nodes:
  #etcd: { unit: etcd.service, env_file: /etc/etcd.env, bin_dir: /opt/etcd }
  # Directories on the nodes to search for snapshots:
  #snapshots: [ { dir: /tmp }, { dir: /mnt/backup } ]
  # The API server's readiness URL, as seen from a node:
  #kubernetes: { readyz: "https://127.0.0.1:6443/readyz" }
