# Почему снапшоту нельзя доверять (etcdops.SnapshotDoubt).
snapshot.doubt.owner: "он принадлежит пользователю {{.who}}, а не root и не пользователю etcd"
snapshot.doubt.mode: "писать в него может не только владелец"
snapshot.doubt.folder: "другие пользователи могут подменить файл: каталог {{.path}} открыт им на запись"
snapshot.doubt.folder-owner: "{{.who}} может подменить файл: ему принадлежит каталог {{.path}}"
snapshot.doubt.link: "это симлинк, и его цель не проверена"
snapshot.doubt.unknown: "не удалось проверить права на запись"

# Почему выбранный снапшот нельзя использовать.
snapshot.damaged: "снапшот на {{.node}} повреждён: контрольная сумма не сходится"
snapshot.not-whole: "снапшот передан на {{.node}} не полностью: {{.got}} байт вместо {{.want}}"
snapshot.other: "{{.path}} на {{.node}} — не тот снапшот, который выбран: sha256 {{.got}} вместо {{.want}}"
