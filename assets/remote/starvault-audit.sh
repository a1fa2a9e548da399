# starvault-audit.sh LOG SINCE STRING MAX: prints the responses that contain STRING in StarVault's audit log and its
# rotated files, the newest MAX of each, and changes nothing. Files last written before SINCE (Unix time) are skipped.
# A line from a file has a "|" before it. Anything on stderr means that the search is incomplete.
#include lib.sh
#include rotated.sh
log=$1 since=$2 string=$3 max=$4

select_lines() { match "$string" | match '"type":"response"' | tail -n "$max" | sed 's/^/|/'; }

stamp() { printf '@time %s\n' "$(grep -a -o '"time":"[^"]*"' | tail -n 1 | cut -d '"' -f 4)"; }

search "$log"
search_rotated "$log"
echo '@end'
