// Package loss decides which writes a plan would lose. It has the statement of loss, and the guards that stop a plan
// from replacing newer data.
package loss
