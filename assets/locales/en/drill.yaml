# Drills (drills, ui/screens/drill.go, commit.go, grade.go).
drill.story.title: "Incident channel"
drill.story.begin: "Inspect the cluster"
drill.headline: "{{.n}} of {{.of}} members healthy."
drill.ask: "What is wrong? e shows a member's evidence, l its log. Press enter to answer."
drill.unsure: "I don't know"

drill.key.commit: "answer"
drill.key.hint: "hint"
drill.key.log: "log"
drill.key.grade: "result"

drill.coach.look: "find the cause. i gives a hint, which costs points. Press enter to answer."
drill.coach.commit: "choose with ↑ and ↓, then press enter."
drill.coach.compared: "press enter, then apply your fix or the recommended one."
drill.coach.grade: "press enter for your result."

drill.hint.title: "Hint {{.n}} of {{.of}}, 10 points each"
drill.hint.where: "Check {{.node}}: e shows its evidence, l its log."
drill.hint.whole: "No single member is at fault. Compare the data they serve, and check the age of the snapshots."
drill.hint.evidence: "The key line: {{.text}}"
drill.hint.headline: "{{.text}}"
drill.hint.answer: "Cause: {{.cause}}. Least invasive fix: {{.procedure}}."

drill.commit.about: "Choose the cause and the fix. novatui then shows its diagnosis."
drill.commit.cause: "What is the root cause?"
drill.commit.procedure: "What would you do?"
drill.commit.restore: "Restore snapshot / replay WAL"
drill.commit.restore.about: "Restores all nodes from a snapshot. Later writes are lost, unless the members' WALs are intact and can be replayed onto it."
drill.compare.head: "novatui's diagnosis:"
drill.compare.right: "{{.said}}: correct."
drill.compare.wrong: "{{.said}}: wrong. Correct answer: {{.best}}."
drill.compare.unsure: "You didn't know. Correct answer: {{.best}}."
drill.compare.why: "Why not {{.procedure}}: {{.why}}"

drill.part.cause: "cause"
drill.part.choice: "fix"
drill.part.hints: "hints"
drill.part.proof: "health"
drill.part.care: "care"
drill.cause.right: "correct"
drill.cause.wrong: "your answer: {{.said}}; correct: {{.right}}"
drill.answer.stopped: "stopped or killed externally"
drill.choice.right: "you chose the least invasive fix"
drill.choice.wrong: "your answer: {{.said}}; better: {{.right}}"
drill.hints:
  one: "1 used"
  other: "{{.n}} used"
drill.proof.right: "all members verified healthy"
drill.proof.wrong: "cluster not verified healthy"
drill.care.right: "no unnecessary changes"
drill.care.unproved: "scored only once the cluster is healthy"
drill.care.wrong: "data was replaced unnecessarily"

drill.grade.about: "Your score and the debrief."
drill.grade.place: "RESULT"
drill.grade.passed: "Passed: {{.points}} of 100 points."
drill.grade.failed: "Not passed: {{.points}} of 100 points, 60 needed."
drill.grade.times: "Time to answer: {{.decided}}. Time to recovery: {{.recovered}}."
drill.grade.diagnosis: "Diagnosis"
drill.grade.repair: "Repair"
drill.grade.points: "{{.n}}{{if .of}} of {{.of}}{{end}}"
drill.grade.incident: "Real incident:"
drill.grade.wait: "the score is recorded when the timer ends, or when you quit. Quitting now costs no points."
drill.grade.coach: "press q to quit. `novatui drill` starts the next drill."
drill.key.debrief: "show the debrief"

cmd.drill.open: "Resuming the open drill: {{.title}} (started {{.ago}} ago). To end it: `novatui drill end`"
cmd.drill.stays: "The lab stays up for an hour. To resume: `novatui drill`. To end it: `novatui drill end`"
cmd.drill.another: "another drill is open: {{.title}}"
cmd.drill.hint.another: "resume it: `novatui drill`; or end it: `novatui drill end`"
cmd.drill.ended: "The drill has ended."
cmd.drill.ended-unscored: "The drill has ended without a score."
cmd.drill.over: "The drill has ended. Your results: `novatui drill list`. Next drill: `novatui drill`"
cmd.drill.score.failed: "Not passed: {{.points}} of 100 points."
cmd.drill.score.provisional: "Score so far: {{.points}} of 100 points. To record it, resume the drill and open its result."
cmd.drill.score.none: "No score yet: the drill is unfinished."
cmd.drill.score.guided: "A guided drill has no score."
cmd.drill.none-open: "No drill is open."
cmd.drill.no-result: "no drill has been completed on this machine yet"
cmd.drill.hint.no-result: "start one with novatui drill"
cmd.drill.report.title: "Drill: {{.title}}"
cmd.drill.report.at: "{{.time}}, {{.name}}"
cmd.drill.report.next: "Practise next: novatui drill {{.name}} ({{.title}})"
cmd.drill.col.result: "RESULT"
cmd.drill.passed: "passed, {{.points}}"
cmd.drill.failed: "{{.points}}"
cmd.drill.check.right: "{{.name}}: {{.cause}}, {{.procedure}}: healthy after {{.d}}, {{.points}} points"
cmd.drill.check.wrong: "{{.name}}: {{.why}}"

help.drill.short: "Practise repairs on a broken lab cluster"
help.drill.long: |-
  Start a lab, inject a fault, and open the wizard. Inspect the evidence, choose the
  cause and the fix, then repair the cluster. You get a score for the diagnosis and
  the repair, and a debrief. --guided shows novatui's diagnosis from the start.
  NAME defaults to the drill you should practise next.

  The lab runs real etcd, SSH and data, and touches nothing outside itself. It
  outlives the terminal: novatui drill resumes it, novatui drill end tears it down,
  and it shuts down after an hour of inactivity.

  --cluster FILE breaks real nodes instead. FILE must have environment: staging, and
  every node must have the file /etc/novatui/staging. The nodes run on a copy of
  their data during the drill; novatui drill undo brings back the original.

  A custom drill is a directory with a drill.yaml; use the built-in ones as examples.
  Pass its parent directory to --scenarios.

help.drill.check.short: "Test drills unattended"
help.drill.check.long: |-
  Run drills with the correct answers, each in its own lab. A drill fails the check
  if the diagnosis differs from the expected one, the cluster does not become
  healthy, or the drill can be passed without knowing the answers.

  Exit status: 0 if every drill passes the check, 1 otherwise.

help.drill.report.short: "Print the result of the last drill"
help.drill.report.long: |-
  Print the result of the last drill as Markdown, and what to practise next.

  Output (-o): markdown, json (schema novatui/drill-result/v1).

help.drill.end.short: "End the open drill"
help.drill.end.long: |-
  Tear down the lab of the open drill. Only a completed drill keeps its result.
  A staging drill is rolled back as with novatui drill undo, unless --keep-data
  is given.

help.drill.list.short: "List the drills"
help.drill.list.long: |-
  List the drills in the recommended order.

  Output (-o): table, wide, json (schema novatui/drills/v1).

help.flag.guided: "show the diagnosis and the keys to press from the start"
help.flag.scenarios: "load drills from `DIR`"
