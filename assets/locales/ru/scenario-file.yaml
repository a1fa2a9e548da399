# Ошибки в файле drill.yaml.
scenario-file.invalid: "{{.path}}: {{.why}}"
scenario-file.empty: "файл пуст"
scenario-file.encoding: "строка {{.line}} не в UTF-8: сохраните файл в UTF-8"
scenario-file.unknown-field: "строка {{.line}}: неизвестное поле {{.field}}"
scenario-file.wrong-type: "строка {{.line}}: неверный тип значения (число, строка, список или словарь)"
scenario-file.tab: "в строке {{.line}} отступ сделан табуляцией: в YAML нужны пробелы"
scenario-file.syntax: "строка {{.line}}: ошибка в YAML ({{.error}})"
