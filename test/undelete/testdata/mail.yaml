# The contents of the namespace. The test creates the Queues, and replaces QUEUE_UID.
apiVersion: v1
kind: Secret
metadata:
  name: queue-password
  ownerReferences: [{apiVersion: mq.example.com/v1, kind: Queue, name: outbox, uid: QUEUE_UID, controller: true}]
stringData: {password: example}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: spool
  ownerReferences: [{apiVersion: mq.example.com/v1, kind: Queue, name: outbox, uid: QUEUE_UID, controller: true}]
spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: ci}
---
apiVersion: v1
kind: Secret
metadata: {name: ci-token, annotations: {kubernetes.io/service-account.name: ci}}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ci}
rules: [{apiGroups: [apps], resources: [deployments], verbs: [patch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ci}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ci}
subjects: [{kind: ServiceAccount, name: ci, namespace: mail}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: texts}
data: {quoted: "\u0093Hello\u0094", ellipsis: "and\u0085more", script: " indented\n\ttab\n---\n", answer: "no"}
---
apiVersion: v1
kind: Service
metadata: {name: relay}
spec: {clusterIP: 10.96.0.25, ports: [{port: 25}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: relay}
subsets: [{addresses: [{ip: 192.0.2.25}], ports: [{port: 25}]}]
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec: {clusterIP: None, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: example.com/web:1, env: [{name: MODE, value: a}, {name: MODE, value: b}]}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: example.com/main:1}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: import}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: example.com/main:1}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: digest}
spec:
  schedule: "0 0 30 2 *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: example.com/main:1}]}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: once}
spec: {restartPolicy: Never, containers: [{name: main, image: example.com/main:1}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: pods}
spec: {hard: {pods: "20"}}
