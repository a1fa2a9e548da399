# Drills with a real Kubernetes control plane (app/practice/drill).
drill.plane.starting: "Starting a Kubernetes control plane and injecting the fault. This can take two minutes…"
drill.plane.not-hosted: "drill {{.name}} cannot be hosted: it would run Kubernetes API servers per trainee on this machine"
diagnosis.kube-cert-expired.title: "expired Kubernetes certificates"
diagnosis.kubelet-cert-expired.title: "expired kubelet certificate"
