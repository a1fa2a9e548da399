package runevents

import (
	"slices"
	"time"
)

// pageSize keeps a page of the longest container log lines, 16 kB each, below maxResponse.
const pageSize = 250

// Search says which events are wanted.
type Search struct {
	Catalog      Catalog
	Since, Until time.Time
	// Index is a list of index patterns, separated by commas. Query is an optional further condition.
	Index, Query string
	// Limit is how many of the newest events are returned.
	Limit int
}

// clause is an object of OpenSearch's query language.
type clause map[string]any

func matchAll(clauses ...clause) clause { return clause{"bool": clause{"filter": clauses}} }
func matchAny(clauses ...clause) clause { return clause{"bool": clause{"should": clauses}} }

// matchQuery returns a Lucene query, whose name each hit that matches it lists. It is lenient, because an unrelated index
// may have a field of the same name and another type.
func (s Search) matchQuery(name, query string) clause {
	options := clause{"_name": name, "query": query, "lenient": true, "default_operator": "AND"}
	if len(s.Catalog.TextFields) > 0 {
		options["fields"] = s.Catalog.TextFields
	}
	return clause{"query_string": options}
}

func (s Search) matchPeriod() clause {
	return clause{"range": clause{s.Catalog.TimeField: clause{"gte": s.Since.UnixMilli(), "lte": s.Until.UnixMilli(), "format": "epoch_millis"}}}
}

// buildEventRequest asks for the events, newest first, with only the fields that are shown: an audit record can contain
// a whole Secret.
func (s Search) buildEventRequest() clause {
	var sources []clause
	var fields []string
	for name, source := range s.Catalog.Sources {
		var kinds []clause
		for kind, query := range source.Kinds {
			kinds = append(kinds, s.matchQuery(name+"/"+kind, query))
		}
		sources = append(sources, matchAll(s.matchQuery(name, source.Query), matchAny(kinds...)))
		fields = slices.Concat(fields, source.User, source.Host, source.Summary)
	}
	filters := []clause{s.matchPeriod(), matchAny(sources...)}
	if s.Query != "" {
		filters = append(filters, s.matchQuery("--query", s.Query))
	}
	slices.Sort(fields)
	// numeric_type makes the sort value milliseconds in an index of nanoseconds too. Among equal times, _doc
	// approximates the order of arrival.
	order := []clause{{s.Catalog.TimeField: clause{"order": "desc", "unmapped_type": "date", "numeric_type": "date"}}, {"_doc": "desc"}}
	return clause{"size": min(pageSize, s.Limit), "query": matchAll(filters...), "sort": order, "_source": slices.Compact(fields)}
}

// buildCountRequest asks how many records each source has in the period, of any kind or none.
func (s Search) buildCountRequest() clause {
	sources := clause{}
	for name, source := range s.Catalog.Sources {
		sources[name] = s.matchQuery(name, source.Query)
	}
	return clause{"size": 0, "query": s.matchPeriod(), "aggs": clause{"sources": clause{"filters": clause{"filters": sources}}}}
}
