# The same in YAML, as kubespray's inventory builder laid it out, with the group names of
# before 2021.
all:
  hosts:
    node1:
      ansible_host: 10.3.0.1
      ip: 10.3.0.1
      access_ip: 10.3.0.1
    node2:
      ansible_host: 10.3.0.2
      ip: 10.3.0.2
      access_ip: 10.3.0.2
    node3:
      ansible_host: 10.3.0.3
      ansible_user: root
      ip: 10.3.0.3
      access_ip: 10.3.0.3
  children:
    kube-master:
      hosts:
        node1:
        node2:
        node3:
    kube-node:
      hosts:
        node4:
          ansible_host: "{{ lookup('env', 'NODE4') }}"
    k8s-cluster:
      vars:
        ansible_ssh_common_args: "-J ops@bastion.example.com"
      children:
        kube-master:
        kube-node:
    calico-rr:
      hosts: {}
  vars:
    ansible_user: ubuntu
    ansible_password: !vault |
      $ANSIBLE_VAULT;1.1;AES256
      3133
