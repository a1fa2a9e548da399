# The backups of K3s, RKE2 and k0s.
distro-backup.col.token: "ТОКЕН"
distro-backup.col.token.fits: "подходит"
distro-backup.col.token.mismatch: "не подходит"
distro-backup.col.token.unknown: "неизвестно"
distro-backup.list.mismatch: "Не тот токен: снапшот цел, но для восстановления нужен токен сервера, который действовал, когда снапшот был снят."
distro-backup.status.wrong-token: "не тот токен"
distro-backup.status.incomplete: "неполный"

distro-backup.token.fits: "Токен: подходит (хеш {{.have}})."
distro-backup.token.mismatch: "Токен: НЕ ПОДХОДИТ. Снапшоту нужен токен с хешем {{.needed}}, а на сервере {{.have}}. Без нужного токена восстановление не пройдёт: поищите прежнюю копию {{.path}}."
distro-backup.token.no-cluster: "Токен: не проверен. Для восстановления нужен токен сервера K3s или RKE2 с хешем {{.needed}}. Чтобы проверить его, укажите кластер через --nodes или --cluster."
distro-backup.token.unread: "Токен: неизвестно. Для восстановления нужен токен с хешем {{.needed}}, но прочитать токен не удалось ни на одном сервере."
distro-backup.token.servers-differ: "Токен: подходит не на всех серверах. Снапшоту нужен хеш {{.needed}}, а на серверах {{.have}}."
distro-backup.token.no-key: "Токен: неизвестно. В снапшоте нет ключа /bootstrap с CA кластера, поэтому после восстановления {{.distro}} может не запуститься."
distro-backup.token.unchecked: "Токен не проверен: {{.why}}"
distro-backup.no-checksum: "{{.distro}} не восстанавливает файл без контрольной суммы."

distro-backup.k0s.complete: "Бэкап k0s: полный.{{if .address}} Восстанавливается только на контроллере с peer-адресом {{.address}}.{{end}}"
distro-backup.k0s.incomplete: "Бэкап k0s: НЕПОЛНЫЙ. Отсутствуют или не читаются: {{.files}}. Снапшот в нём читается, но из одного этого архива k0s кластер не восстановит."

distro-backup.saved.needs-token: "Без токена сервера этот снапшот не восстановить, а в самом снапшоте токена нет. Храните копию {{.path}} вне серверов или сохраните всё вместе с --full."
distro-backup.saved.needs-pki: "Одного снапшота мало, чтобы восстановить потерянный кластер: k0s нужны ещё его CA и k0s.yaml. Храните копию {{.path}} вне контроллеров или сохраните всё вместе с --full."
distro-backup.saved.full: "В архивах узлов лежат {{if .token}}токен сервера и {{end}}закрытые ключи кластера. Ограничьте доступ к ним."
distro-backup.rebuild: "{{.path}} снят с узла {{.distro}}, а такие узлы novatui не пересобирает. Установите тот же релиз, распакуйте архив узла, чтобы вернуть {{if .token}}токен{{else}}CA{{end}} и конфигурацию, и восстановите кластер средствами {{.distro}}. Шаги описаны в docs/snapshots.md"

distro-backup.kubectl: "Только если на этой машине нет kubectl для кластера: скопируйте YAML на {{.node}}, выполните там от root эту команду и продолжайте в той же оболочке:"
