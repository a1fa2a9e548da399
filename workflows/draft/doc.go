// Package draft is what a procedure writes its plan with: a Planner has the builders of the steps, and a Plan collects
// the guards and stages. The guards and stages that several procedures share are here too.
package draft
