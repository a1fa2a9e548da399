# The runbook's restore of the whole cluster as an Ansible playbook, with the
# precautions that novatui takes: the archive is the same on every node, the
# database inside too, it is restored beside the old data before anything is
# stopped, the unit is masked and proved stopped, the old data are renamed, the
# cluster gets a fresh token, and in the end health, membership, alarms, hashes
# and the number of keys are looked at. All nodes at once; what takes long on
# the node with the archive (unpacking, reading the status) goes on meanwhile.
#
# Given: snapshot (the archive), source (the node it is on), stamp, and scratch (a
# folder on this machine).
- name: Restore etcd from a snapshot
  hosts: etcd
  gather_facts: false
  any_errors_fatal: true
  vars:
    bin: /opt/etcd
    env_file: /etc/etcd.env
    work: /var/lib/etcd-restore-{{ stamp }}
    token: k8s_etcd-{{ stamp }}
    archive: "{{ snapshot if inventory_hostname == source else work + '/snapshot.tar.gz' }}"
    database: "{{ work }}/snapshot.db"
    # The variables of the env file, for etcdctl.
    with_env: set -a; . {{ env_file }}; set +a
    initial_cluster: >-
      {{ ansible_play_hosts_all | map('extract', hostvars, ['etcd', 'ETCD_NAME'])
         | zip(ansible_play_hosts_all | map('extract', hostvars, ['etcd', 'ETCD_INITIAL_ADVERTISE_PEER_URLS']))
         | map('join', '=') | join(',') }}
  tasks:
    - name: Read the env file, look at the data directory, make a folder to work in
      ansible.builtin.shell: |
        set -eu
        . {{ env_file }}
        test -d "$ETCD_DATA_DIR" && test ! -L "$ETCD_DATA_DIR"
        test "$(df -k --output=avail "$ETCD_DATA_DIR" | tail -n 1)" -gt 4194304
        mkdir -m 700 {{ work }}
        grep -E '^ETCD_[A-Z_]+=' {{ env_file }}
      register: env

    - name: Remember what it says
      ansible.builtin.set_fact:
        etcd: "{{ dict(env.stdout_lines | map('split', '=', 1)) }}"

    - name: Checksum of the archive
      ansible.builtin.stat:
        path: "{{ snapshot }}"
        checksum_algorithm: sha256
      register: original
      when: inventory_hostname == source

    - name: Unpack where the archive is, and read what is in it
      ansible.builtin.shell: |
        set -eu
        tar -xzOf {{ archive }} >{{ database }}.part
        mv {{ database }}.part {{ database }}
        {{ bin }}/etcdutl snapshot status {{ database }} -w json
      async: 600
      poll: 0
      register: unpacking
      when: inventory_hostname == source

    - name: Fetch the archive
      ansible.builtin.fetch:
        src: "{{ snapshot }}"
        dest: "{{ scratch }}/restore-{{ stamp }}.tar.gz"
        flat: true
      when: inventory_hostname == source

    - name: Copy it to the others
      ansible.builtin.copy:
        src: "{{ scratch }}/restore-{{ stamp }}.tar.gz"
        dest: "{{ archive }}"
        mode: "0600"
      when: inventory_hostname != source

    - name: Compare the archive, and unpack it there
      ansible.builtin.shell: |
        set -eu
        echo "{{ hostvars[source].original.stat.checksum }}  {{ archive }}" | sha256sum --check --quiet
        tar -xzOf {{ archive }} >{{ database }}.part
        mv {{ database }}.part {{ database }}
      when: inventory_hostname != source

    - name: Wait for the unpacking where the archive is
      ansible.builtin.async_status:
        jid: "{{ unpacking.ansible_job_id }}"
      register: unpacked
      until: unpacked.finished
      retries: 600
      delay: 1
      when: inventory_hostname == source

    - name: Checksum of the database
      ansible.builtin.stat:
        path: "{{ database }}"
        checksum_algorithm: sha256
      register: content

    - name: The databases are the same
      ansible.builtin.assert:
        that: content.stat.checksum == hostvars[source].content.stat.checksum
        quiet: true

    # etcdutl compares the checksum that etcd appends to a snapshot.
    - name: Restore beside the old data
      ansible.builtin.shell: |
        set -eu
        new={{ etcd.ETCD_DATA_DIR }}.new-{{ stamp }}
        {{ bin }}/etcdutl snapshot restore {{ database }} --name={{ etcd.ETCD_NAME }} \
          --initial-cluster={{ initial_cluster }} --initial-cluster-token={{ token }} \
          --initial-advertise-peer-urls={{ etcd.ETCD_INITIAL_ADVERTISE_PEER_URLS }} \
          --data-dir=$new --bump-revision=1000000000 --mark-compacted
        test -f $new/member/snap/db
        chown -R --reference={{ etcd.ETCD_DATA_DIR }} $new
        chmod --reference={{ etcd.ETCD_DATA_DIR }} $new

    - name: Stop and mask etcd
      ansible.builtin.systemd:
        name: etcd
        state: stopped
        masked: true

    - name: It is stopped
      ansible.builtin.shell: |
        case $(systemctl show -p ActiveState --value etcd) in inactive|failed) ;; *) exit 1 ;; esac
        ! pgrep -x etcd && ! ss -Hltn | grep -E ':(2379|2380) '

    - name: Set the old data aside, put the new in place, name the new cluster
      ansible.builtin.shell: |
        set -eu
        data={{ etcd.ETCD_DATA_DIR }}
        mv $data $data.old-{{ stamp }}
        mv $data.new-{{ stamp }} $data
        cp -p {{ env_file }} {{ env_file }}.old-{{ stamp }}
        sed -i -e 's|^ETCD_INITIAL_CLUSTER_STATE=.*|ETCD_INITIAL_CLUSTER_STATE=new|' \
          -e 's|^ETCD_INITIAL_CLUSTER_TOKEN=.*|ETCD_INITIAL_CLUSTER_TOKEN={{ token }}|' \
          -e 's|^ETCD_INITIAL_CLUSTER=.*|ETCD_INITIAL_CLUSTER={{ initial_cluster }}|' {{ env_file }}
        systemctl reset-failed etcd 2>/dev/null || true

    - name: Unmask and start all together
      ansible.builtin.systemd:
        name: etcd
        masked: false
        state: started
        no_block: true

    - name: Wait until every member is healthy
      ansible.builtin.shell: "{{ with_env }}; {{ bin }}/etcdctl endpoint health"
      register: health
      until: health.rc == 0
      retries: 120
      delay: 1

    - name: Look at the cluster
      ansible.builtin.shell: |
        set -eu
        {{ with_env }}
        {{ bin }}/etcdctl endpoint hashkv --cluster -w json
        {{ bin }}/etcdctl endpoint status --cluster -w json
        {{ bin }}/etcdctl member list -w json
        {{ bin }}/etcdctl alarm list
        {{ bin }}/etcdctl get '' --from-key --count-only -w fields | sed -n 's/^"Count" : //p'
      register: look
      run_once: true
      delegate_to: "{{ source }}"

    - name: One hash, one leader, all members, every key, no alarm
      ansible.builtin.assert:
        that:
          - (look.stdout_lines[0] | from_json | map(attribute='HashKV.hash') | list | length) == (ansible_play_hosts_all | length)
          - (look.stdout_lines[0] | from_json | map(attribute='HashKV.hash') | unique | list | length) == 1
          - (look.stdout_lines[1] | from_json | map(attribute='Status.leader') | unique | list | length) == 1
          - (look.stdout_lines[2] | from_json).members | length == (ansible_play_hosts_all | length)
          - look.stdout_lines | length == 4
          - (look.stdout_lines[3] | int) == ((hostvars[source].unpacked.stdout_lines[-1] | from_json).totalKey | int)
        quiet: true
      run_once: true
