package drills

import (
	"encoding/json"
	"fmt"
	"slices"
)

// MostHints is how many a drill has.
const MostHints = 3

// Where a trainee is whose drill a trainer hosts.
const (
	PlaceStarts  = "starts"  // his lab is being made
	PlaceStory   = "story"   // he reads what people noticed
	PlaceLooks   = "looks"   // he looks for the cause
	PlaceAnswers = "answers" // he is asked what is wrong, and what to do
	PlaceChooses = "chooses" // he has answered, and looks for a way
	PlaceRepairs = "repairs" // a run of his goes on
	PlaceMended  = "mended"  // the cluster is proved healthy
	PlaceDone    = "done"    // he has his result
)

var places = []string{PlaceStarts, PlaceStory, PlaceLooks, PlaceAnswers, PlaceChooses, PlaceRepairs, PlaceMended, PlaceDone}

// Seen is what a trainee's wizard tells the trainer.
type Seen struct {
	Place   string   `json:"place"`
	Attempt Attempt  `json:"attempt"`
	Keys    []string `json:"keys,omitempty"` // the last ones that were pressed
	// Heard is the last word that the wizard has acted on: one that is opened again does nothing twice.
	Heard Word `json:"heard"`
}

// Word is what the trainer wants of a trainee's wizard. Hints and Strikes count how often, so that a word which comes
// late is still understood.
type Word struct {
	Paused  bool `json:"paused,omitempty"`
	Ended   bool `json:"ended,omitempty"`
	Hints   int  `json:"hints,omitempty"`
	Strikes int  `json:"strikes,omitempty"`
}

// What is read of a file between trainer and trainee.
const (
	MostSeat = 64 << 10
	MostKeys = 24
	longest  = 16 // a key's name
)

// ParseSeen reads what a wizard has told. What cannot be true is left out.
func ParseSeen(b []byte) (Seen, error) {
	var s Seen
	if err := parse(b, &s); err != nil {
		return Seen{}, err
	}
	if !slices.Contains(places, s.Place) {
		s.Place = PlaceStarts
	}
	s.Attempt.Hints = max(0, s.Attempt.Hints)
	s.Keys = slices.DeleteFunc(s.Keys[max(0, len(s.Keys)-MostKeys):], func(k string) bool { return len(k) > longest })
	return s, nil
}

// ParseWord reads what the trainer wants.
func ParseWord(b []byte) (Word, error) {
	var w Word
	return w, parse(b, &w)
}

func parse(b []byte, into any) error {
	if len(b) > MostSeat {
		return fmt.Errorf("a file of the seat is larger than %d kB", MostSeat>>10)
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("reading a file of the seat: %w", err)
	}
	return nil
}
