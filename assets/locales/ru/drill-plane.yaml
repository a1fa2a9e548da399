# Тренировки с настоящим control plane Kubernetes (app/practice/drill).
drill.plane.starting: "Запускаем control plane Kubernetes из трёх узлов и вносим неисправность. Это может занять минуту…"
drill.plane.not-hosted: "тренировку {{.name}} нельзя провести для группы: на этой машине работало бы по три API-сервера Kubernetes на каждого обучаемого"
diagnosis.kube-cert-expired.title: "истекли сертификаты Kubernetes"
diagnosis.kubelet-cert-expired.title: "истёк сертификат kubelet"
