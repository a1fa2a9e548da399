package drill

import (
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
)

// DescribeScore returns the score of a drill whose wizard was left, or why it has none.
func DescribeScore(s drills.Scenario, state State) msg.Msg {
	grade := s.Judge(state.Attempt)
	switch {
	case state.Guided:
		return msg.M("cmd.drill.score.guided")
	case state.Graded && grade.Passed:
		return msg.M("drill.grade.passed", "points", grade.Points)
	case state.Graded:
		return msg.M("cmd.drill.score.failed", "points", grade.Points)
	case state.Attempt.Proved:
		return msg.M("cmd.drill.score.provisional", "points", grade.Points)
	}
	return msg.M("cmd.drill.score.none")
}
