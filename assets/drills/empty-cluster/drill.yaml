level: 3
faults:
  - { name: empty-cluster }
causes: [cluster-id-mismatch]
repairs: [restore]
text:
  en:
    title: "All dashboards are green, but every shop is down"
    goal: "Find out what etcd is serving, and bring the original data back."
    story: |
      08:55  ansible  etcd role: changed=3, ok
      09:00  support  No customer can log in.
      09:02  oncall   kubectl get nodes: No resources found. etcd is healthy, 3 of 3!
    debrief: >-
      All members lost their data and bootstrapped a new, empty cluster. It is healthy, but it is not your
      cluster. While it serves, controllers clean up whatever they no longer find in it. Stop the API
      servers first, then restore the newest snapshot or data directory of the original cluster.
  ru:
    title: "Всё зелёное, а магазины не работают"
    goal: "Выясните, что отдаёт etcd, и верните прежние данные."
    story: |
      08:55  ansible  etcd role: changed=3, ok
      09:00  support  Никто из клиентов не может войти.
      09:02  oncall   kubectl get nodes: No resources found. etcd исправен, 3 из 3!
    debrief: >-
      Все участники потеряли данные и создали новый, пустой кластер. Он исправен, но это не ваш кластер.
      Пока он работает, контроллеры удаляют всё, чего в нём не находят. Сначала остановите API-серверы,
      затем восстановите самый свежий снапшот или каталог данных прежнего кластера.
