// Package rollback plans the undoing of a run, from its plan and its journal.
package rollback
