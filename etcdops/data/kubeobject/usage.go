package kubeobject

// Usage is what the objects that exist take in a database, largest first. It holds names and sizes, and no values.
type Usage struct {
	Kinds      []Share `json:"kinds,omitempty"`
	Namespaces []Share `json:"namespaces,omitempty"`
	// Writers are the field managers in the objects' managedFields.
	Writers []Share  `json:"writers,omitempty"`
	Largest []Weight `json:"largest_objects,omitempty"`
	// Groups are the objects of one kind, namespace and writer.
	Groups []Group `json:"groups,omitempty"`
}

// Share is what the objects of one kind, namespace or writer take.
type Share struct {
	Name    string `json:"name"`
	Objects int64  `json:"objects"`
	Bytes   int64  `json:"bytes"`
	// HistoryBytes are in their old revisions, which a compaction drops.
	HistoryBytes int64 `json:"old_revisions_bytes,omitempty"`
}

// Weight is the size of one object.
type Weight struct {
	Object
	Bytes  int64  `json:"bytes"`
	Writer string `json:"writer,omitempty"`
}

// Group is the objects of one kind in one namespace that have the same writer.
type Group struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Writer    string `json:"writer,omitempty"`
	Objects   int64  `json:"objects"`
	Bytes     int64  `json:"bytes"`
	// Finalizers is true if any of them has one.
	Finalizers bool `json:"finalizers,omitempty"`
	// Whole is true if the namespace has no other object of the kind.
	Whole bool `json:"whole,omitempty"`
	// Names are its largest objects, and NamedBytes is their size. A whole group has none, unless it is of Secrets.
	Names      []string `json:"names,omitempty"`
	NamedBytes int64    `json:"named_bytes,omitempty"`
}
