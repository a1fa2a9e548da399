# Errors in a drill.yaml.
scenario-file.invalid: "{{.path}}: {{.why}}"
scenario-file.empty: "the file is empty"
scenario-file.encoding: "line {{.line}} is not UTF-8: save the file as UTF-8"
scenario-file.unknown-field: "line {{.line}}: unknown field {{.field}}"
scenario-file.wrong-type: "line {{.line}}: the value has the wrong type (number, string, list or mapping)"
scenario-file.tab: "line {{.line}} is indented with a tab: YAML needs spaces"
scenario-file.syntax: "line {{.line}}: invalid YAML ({{.error}})"
