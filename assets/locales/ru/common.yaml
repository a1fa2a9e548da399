# Слова, которые нужны на каждом экране; правила те же, что в en/common.yaml.
common.yes: "да"
common.no: "нет"
common.unknown: "неизвестно"
common.nodes:
  one: "{{.n}} узел"
  few: "{{.n}} узла"
  many: "{{.n}} узлов"
  other: "{{.n}} узла"
number.tenths: "{{.whole}},{{.tenth}}"
