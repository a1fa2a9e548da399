package etcdops

// StagingMarker is the file by which root says on a machine that drills may break it.
const StagingMarker = "/etc/novatui/staging"

// DrillMark is the file that says of a machine that a drill has broken it: with the tag of the run that has prepared it.
const DrillMark = "/etc/novatui/drill"
