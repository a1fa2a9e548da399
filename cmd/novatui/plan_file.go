package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/workflows/engine"
)

// maxPlanBytes bounds a plan file; a plan of a large cluster has about 1 MB.
const maxPlanBytes = 32 << 20

// readPlanFile reads what plan --out or plan -o json wrote, and verifies that it is unmodified.
func readPlanFile(path string) (engine.Plan, error) {
	hint := msg.M("usage.hint.plan-file")
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxPlanBytes) {
		return engine.Plan{}, wrongUsage(msg.M("usage.not-a-plan", "path", path), hint)
	}
	data, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return engine.Plan{}, wrongUsage(msg.M("saved-plan.missing", "path", path), hint)
	case err != nil:
		return engine.Plan{}, badFile(err, hint)
	}
	text := textfile.Decode(data)
	plan, err := engine.DecodePlan(text)
	if err != nil {
		return plan, wrongUsage(describeBadPlan(path, text), hint)
	}
	return plan, nil
}

// describeBadPlan says why a text is not a valid plan.
func describeBadPlan(path string, text []byte) msg.Msg {
	var head struct{ Schema string }
	var syntax *json.SyntaxError
	err := json.Unmarshal(text, &head)
	switch {
	case errors.As(err, &syntax) && strings.Contains(syntax.Error(), "unexpected end"):
		return msg.M("saved-plan.truncated", "path", path)
	case syntax != nil:
		before := text[:min(max(syntax.Offset-1, 0), int64(len(text)))]
		return msg.M("saved-plan.not-json", "path", path, "line", 1+bytes.Count(before, []byte("\n")))
	case head.Schema == engine.PlanSchema:
		return msg.M("saved-plan.edited", "path", path)
	case strings.HasPrefix(head.Schema, "novatui/plan/"):
		return msg.M("saved-plan.schema", "path", path, "schema", head.Schema)
	case head.Schema != "":
		return msg.M("saved-plan.other-schema", "path", path, "schema", head.Schema)
	}
	return msg.M("usage.not-a-plan", "path", path)
}

// writePlanFile writes a plan where only its owner can read it: it holds the
// facts about the cluster. An existing file is replaced whole or not at all, and
// a link stays one.
func writePlanFile(path string, plan engine.Plan) error {
	b, err := engine.EncodePlan(plan)
	if err != nil {
		return err
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if err := engine.WriteFile(path, b); err != nil {
		return badFile(err, msg.M("usage.hint.writable"))
	}
	return nil
}

// checkOut refuses to write a plan over what is no file: renaming one onto
// /dev/stdout or /dev/null, as root, would take the device away from everybody.
// It is asked before anything is connected.
func checkOut(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return wrongUsage(msg.M("usage.out-not-file", "path", path), msg.M("usage.hint.out-not-file"))
	}
	if info, err := os.Stat(filepath.Dir(path)); err != nil || !info.IsDir() {
		return wrongUsage(msg.M("usage.out-no-folder", "path", filepath.Dir(path)), msg.M("usage.hint.out-no-folder"))
	}
	return nil
}
