# What outlives the namespace.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.mq.example.com}
spec:
  group: mq.example.com
  scope: Namespaced
  names: {plural: queues, singular: queue, kind: Queue}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns: [{name: Offset, type: integer, jsonPath: .spec.offset}]
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.batch.example.org}
spec:
  group: batch.example.org
  scope: Namespaced
  names: {plural: queues, singular: queue, kind: Queue}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: mail-spool}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, persistentVolumeReclaimPolicy: Retain, hostPath: {path: /srv/spool}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: mail-view}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: ci, namespace: mail}]
---
apiVersion: v1
kind: Namespace
metadata: {name: mail, labels: {team: post}}
---
apiVersion: v1
kind: Namespace
metadata: {name: vault}
---
# The API server of the test encrypts this kind.
apiVersion: v1
kind: PodTemplate
metadata: {name: hidden, namespace: vault}
template: {spec: {containers: [{name: main, image: example.com/main:1}]}}
