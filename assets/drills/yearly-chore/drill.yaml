level: 2
script:
  nodes: 3
  changed: credentials
  inject: |
    cp "$kube/pki/front-proxy-client.key" "$kube/pki/apiserver.key"
    restart_containers kube-apiserver
causes: [credential-wrong]
repairs: [renew, fix-cause]
text:
  en:
    title: "Some requests fail after a routine task"
    goal: "Get every control-plane node serving again."
    story: |
      16:00  infra   The calendar reminder for the yearly chore went off. Done by hand, as last time.
      16:12  pager   KubeAPIErrorBudgetBurn
      16:20  dev     My kubectl gets "connection refused", at least some of the time.
    debrief: >-
      The serving certificate of one API server no longer matches its key, because files were copied by hand. The
      error says so, but not which of the several pairs is meant. novatui checks each key against its certificate.
      Certificates carry the names of their node, so reissue them there, and never copy them from a peer.
  ru:
    title: "После рутинной задачи часть запросов не проходит"
    goal: "Добейтесь, чтобы снова работали все узлы control plane."
    story: |
      16:00  infra   Сработало ежегодное напоминание в календаре. Сделал вручную, как в прошлый раз.
      16:12  pager   KubeAPIErrorBudgetBurn
      16:20  dev     Мой kubectl получает "connection refused", по крайней мере иногда.
    debrief: >-
      Сертификат одного из API-серверов больше не соответствует ключу, потому что файлы копировали вручную. В ошибке
      это сказано, но не сказано, о какой из пар речь. novatui сверяет каждый ключ с его сертификатом. В
      сертификатах записаны имена узла, поэтому перевыпускайте их на месте и не копируйте с соседей.
