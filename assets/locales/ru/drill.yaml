# Тренировки (drills, ui/screens/drill.go, commit.go, grade.go).
drill.story.title: "Канал инцидента"
drill.story.begin: "Проверить кластер"
drill.headline: "Исправных участников: {{.n}} из {{.of}}."
drill.ask: "Что сломано? e — подробности об участнике, l — его лог. Чтобы ответить, нажмите enter."
drill.unsure: "Не знаю"

drill.key.commit: "ответить"
drill.key.hint: "подсказка"
drill.key.log: "лог"
drill.key.grade: "результат"

drill.coach.look: "найдите причину. i — подсказка, за неё снимают очки. Чтобы ответить, нажмите enter."
drill.coach.commit: "выберите клавишами ↑ и ↓ и нажмите enter."
drill.coach.compared: "нажмите enter и чините: по-своему или по рекомендации."
drill.coach.grade: "нажмите enter, чтобы узнать результат."

drill.hint.title: "Подсказка {{.n}} из {{.of}}, каждая стоит 10 очков"
drill.hint.where: "Проверьте {{.node}}: e — подробности, l — лог."
drill.hint.whole: "Дело не в одном участнике. Сравните их данные и проверьте возраст снапшотов."
drill.hint.evidence: "Ключевая строка: {{.text}}"
drill.hint.headline: "{{.text}}"
drill.hint.answer: "Причина: {{.cause}}. Минимальное вмешательство: {{.procedure}}."

drill.commit.about: "Выберите причину и исправление. Затем novatui покажет свой диагноз."
drill.commit.cause: "В чём первопричина?"
drill.commit.procedure: "Что бы вы сделали?"
drill.commit.restore: "Восстановить снапшот / накатить WAL"
drill.commit.restore.about: "Восстанавливает все узлы из снапшота. Более поздние записи сохранятся, только если WAL участников целы и их можно накатить."
drill.compare.head: "Диагноз novatui:"
drill.compare.right: "{{.said}}: верно."
drill.compare.wrong: "{{.said}}: неверно. Правильный ответ: {{.best}}."
drill.compare.unsure: "Вы не знали. Правильный ответ: {{.best}}."
drill.compare.why: "Почему не {{.procedure}}: {{.why}}"

drill.part.cause: "причина"
drill.part.choice: "способ"
drill.part.hints: "подсказки"
drill.part.proof: "исправность"
drill.part.care: "аккуратность"
drill.cause.right: "верно"
drill.cause.wrong: "ваш ответ: {{.said}}; верно: {{.right}}"
drill.answer.stopped: "процесс остановлен или убит извне"
drill.choice.right: "выбрано минимальное вмешательство"
drill.choice.wrong: "ваш ответ: {{.said}}; лучше: {{.right}}"
drill.hints:
  one: "взята {{.n}}"
  few: "взято {{.n}}"
  many: "взято {{.n}}"
  other: "взято {{.n}}"
drill.proof.right: "все участники прошли проверку"
drill.proof.wrong: "исправность кластера не подтверждена"
drill.care.right: "лишних изменений нет"
drill.care.unproved: "засчитывается, только когда кластер исправен"
drill.care.wrong: "данные заменены без необходимости"

drill.grade.about: "Оценка и разбор."
drill.grade.place: "РЕЗУЛЬТАТ"
drill.grade.passed: "Сдано: {{.points}} из 100."
drill.grade.failed: "Не сдано: {{.points}} из 100, нужно 60."
drill.grade.times: "Время до ответа: {{.decided}}. До восстановления: {{.recovered}}."
drill.grade.diagnosis: "Диагноз"
drill.grade.repair: "Исправление"
drill.grade.points: "{{.n}}{{if .of}} из {{.of}}{{end}}"
drill.grade.incident: "Реальный инцидент:"
drill.grade.wait: "оценка засчитается по таймеру или при выходе. За выход сейчас баллы не снимаются."
drill.grade.coach: "нажмите q, чтобы выйти. Следующую тренировку начнёт `novatui drill`."
drill.key.debrief: "весь разбор"

cmd.drill.open: "Продолжаем открытую тренировку: {{.title}} (начата {{.ago}} назад). Закончить: `novatui drill end`"
cmd.drill.stays: "Стенд проработает ещё час. Продолжить: `novatui drill`. Закончить: `novatui drill end`"
cmd.drill.another: "открыта другая тренировка: {{.title}}"
cmd.drill.hint.another: "продолжить её: `novatui drill`; закончить: `novatui drill end`"
cmd.drill.ended: "Тренировка закончена."
cmd.drill.ended-unscored: "Тренировка закончена без оценки."
cmd.drill.over: "Тренировка закончена. Ваши результаты: `novatui drill list`. Следующая тренировка: `novatui drill`"
cmd.drill.score.failed: "Не сдано: {{.points}} из 100."
cmd.drill.score.provisional: "Предварительная оценка: {{.points}} из 100. Чтобы её засчитали, вернитесь в тренировку и откройте результат."
cmd.drill.score.none: "Оценки пока нет: тренировка не завершена."
cmd.drill.score.guided: "За тренировку с подсказками (--guided) оценка не ставится."
cmd.drill.none-open: "Открытых тренировок нет."
cmd.drill.no-result: "на этой машине ещё нет пройденных тренировок"
cmd.drill.hint.no-result: "начать: novatui drill"
cmd.drill.report.title: "Тренировка: {{.title}}"
cmd.drill.report.at: "{{.time}}, {{.name}}"
cmd.drill.report.next: "Следующая тренировка: novatui drill {{.name}} ({{.title}})"
cmd.drill.col.result: "РЕЗУЛЬТАТ"
cmd.drill.passed: "сдано, {{.points}}"
cmd.drill.failed: "{{.points}}"
cmd.drill.check.right: "{{.name}}: {{.cause}}, {{.procedure}}: исправен через {{.d}}, очков {{.points}}"
cmd.drill.check.wrong: "{{.name}}: {{.why}}"

help.drill.short: "Потренироваться на стенде с поломкой"
help.drill.long: |-
  Запускает стенд, ломает его и открывает интерфейс. Изучите подробности, выберите
  причину и исправление, затем почините кластер. В конце — оценка за диагноз и
  исправление и разбор. С --guided диагноз novatui виден с самого начала.
  Без NAME запускается тренировка, которую стоит пройти следующей.

  На стенде настоящие etcd, SSH и данные; за его пределами ничего не меняется. Стенд
  работает и после закрытия терминала: novatui drill возвращает к нему, novatui drill
  end удаляет его, а после часа простоя он останавливается сам.

  --cluster FILE ломает настоящие узлы вместо стенда. В FILE должно быть
  environment: staging, а на каждом узле — файл /etc/novatui/staging. Во время
  тренировки узлы работают на копии данных; novatui drill undo возвращает исходные.

  Своя тренировка — каталог с файлом drill.yaml; за образец возьмите встроенные.
  Родительский каталог передайте в --scenarios.

help.drill.check.short: "Проверить тренировки автоматически"
help.drill.check.long: |-
  Проходит тренировки с правильными ответами, каждую на отдельном стенде. Проверка не
  пройдена, если диагноз отличается от ожидаемого, кластер не становится исправным
  или тренировку можно сдать, не зная ответов.

  Код выхода: 0, если все тренировки прошли проверку, иначе 1.

help.drill.report.short: "Вывести результат последней тренировки"
help.drill.report.long: |-
  Выводит результат последней тренировки в Markdown и предлагает следующую.

  Вывод (-o): markdown, json (схема novatui/drill-result/v1).

help.drill.end.short: "Закончить открытую тренировку"
help.drill.end.long: |-
  Удаляет стенд открытой тренировки. Результат сохраняется, только если она пройдена
  до конца. Тренировка на staging откатывается, как в novatui drill undo, если не
  указан --keep-data.

help.drill.list.short: "Показать список тренировок"
help.drill.list.long: |-
  Выводит тренировки в рекомендуемом порядке.

  Вывод (-o): table, wide, json (схема novatui/drills/v1).

help.flag.guided: "сразу показывать диагноз и подсказывать клавиши"
help.flag.scenarios: "загрузить тренировки из каталога `DIR`"
