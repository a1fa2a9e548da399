# Тренировки с настоящим control plane Kubernetes (app/practice/drill).
drill.plane.starting: "Запускаем control plane Kubernetes и вносим неисправность. Это может занять две минуты…"
drill.plane.not-hosted: "тренировку {{.name}} нельзя провести для группы: на этой машине у каждого обучаемого работали бы свои API-серверы Kubernetes"
diagnosis.kube-cert-expired.title: "истекли сертификаты Kubernetes"
diagnosis.kubelet-cert-expired.title: "истёк сертификат kubelet"
