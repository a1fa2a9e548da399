package backupfile

import (
	"strconv"
	"strings"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// Cause is the recognised reason why a file cannot be read as a backup of etcd. The values appear in JSON.
type Cause string

// The causes.
const (
	CauseAge          Cause = "age"
	CauseGPG          Cause = "gpg"
	CauseOpenSSL      Cause = "openssl"
	CauseAnsibleVault Cause = "ansible-vault"
	CauseZipPassword  Cause = "zip-password"

	Cause7z        Cause = "7z"
	CauseRAR       Cause = "rar"
	CauseZipMethod Cause = "zip-method"
	CauseWindow    Cause = "window"
	CauseNesting   Cause = "nesting"
	CauseBase64    Cause = "base64"
	CauseCompress  Cause = "compress"
	CauseLzip      Cause = "lzip"
	CauseLZMA      Cause = "lzma"
	CauseLzop      Cause = "lzop"
	CauseXZFilter  Cause = "xz-filter"
	CauseCpio      Cause = "cpio"
	CauseSplit     Cause = "split"
	CauseSplitZip  Cause = "split-zip"

	CauseCRLF       Cause = "crlf"
	CauseTextBefore Cause = "text-before"
	CauseTextAfter  Cause = "text-after"
	CauseZerosAfter Cause = "zeros-after"
	CauseAppended   Cause = "appended"
	CauseDataAfter  Cause = "data-after"
	CauseUTF16      Cause = "utf-16"

	CauseErrorPage Cause = "error-page"
	CauseText      Cause = "text"
	CauseSQLite    Cause = "sqlite"
	CauseStarVault Cause = "starvault"
	CauseOtherBolt Cause = "other-bbolt"
)

// Class groups causes by what has to be done about them.
type Class int

// The classes.
const (
	Foreign     Class = iota // not a backup of etcd
	Encrypted                // may be one, once decrypted
	Unsupported              // may be one, once another program has unpacked it
	Mangled                  // was changed on its way
)

// causes has the class of each cause, and the command that gives a readable file. IN and OUT stand for file names, and
// OFFSET and PARTS for those fields of UnreadableError.
var causes = map[Cause]struct {
	class   Class
	command string
}{
	CauseAge:          {Encrypted, "age --decrypt -i KEY_FILE -o OUT IN"},
	CauseGPG:          {Encrypted, "gpg --output OUT --decrypt IN"},
	CauseOpenSSL:      {Encrypted, "openssl enc -d -aes-256-cbc -pbkdf2 -in IN -out OUT"},
	CauseAnsibleVault: {Encrypted, "ansible-vault decrypt --output OUT IN"},
	CauseZipPassword:  {Encrypted, "7z x -oOUT IN"}, // unzip cannot read AES
	Cause7z:           {Unsupported, "7z x -oOUT IN"},
	CauseRAR:          {Unsupported, "unrar x IN OUT/"},
	CauseZipMethod:    {Unsupported, "7z x -oOUT IN"},
	CauseWindow:       {Unsupported, ""},
	CauseNesting:      {Unsupported, ""},
	CauseBase64:       {Unsupported, `tr -d '\r' < IN | base64 -d > OUT`},
	CauseCompress:     {Unsupported, "gzip -dc < IN > OUT"},
	CauseLzip:         {Unsupported, "lzip -dc < IN > OUT"},
	CauseLZMA:         {Unsupported, "xz --format=lzma -dc < IN > OUT"},
	CauseLzop:         {Unsupported, "lzop -dc < IN > OUT"},
	CauseXZFilter:     {Unsupported, "xz -dc < IN > OUT"},
	CauseCpio:         {Unsupported, "7z x -oOUT IN"},
	CauseSplit:        {Unsupported, "cat -- PARTS > OUT"},
	CauseSplitZip:     {Unsupported, ""},
	CauseZerosAfter:   {Mangled, "head -c OFFSET IN > OUT"},
	CauseAppended:     {Mangled, "head -c OFFSET IN > OUT"},
	CauseDataAfter:    {Mangled, ""},
	CauseCRLF:         {Mangled, `perl -pe 's/\r\n/\n/' < IN > OUT`},
	CauseTextBefore:   {Mangled, "tail -c +OFFSET IN > OUT"},
	CauseTextAfter:    {Mangled, "head -c OFFSET IN > OUT"},
	CauseUTF16:        {Mangled, ""},
}

// Class returns the class of a cause.
func (c Cause) Class() Class { return causes[c].class }

// IsText reports whether the file is text.
func (c Cause) IsText() bool { return c == CauseText || c == CauseErrorPage || c == CauseUTF16 }

// UnreadableError says why a file is not read. It is also part of the JSON of an inspected file.
type UnreadableError struct {
	Cause Cause `json:"cause"`
	// Nested is set where the cause lies below a layer of compression or in an archive.
	Nested bool `json:"nested,omitempty"`
	// Offset is the position, from 1, of the first byte behind leading text or the last one before trailing text. Zero is unknown.
	Offset int64 `json:"offset,omitempty"`
	// parts is a shell pattern for the parts of a split file. It is known only on the machine that has them.
	parts string
}

// Error implements error.
func (e *UnreadableError) Error() string { return "the file cannot be read: " + string(e.Cause) }

// Command returns the shell command that makes a readable file of the one at path, or "" where none is known.
func (e *UnreadableError) Command(path string) string {
	command := causes[e.Cause].command
	if command == "" || e.Nested || path == "-" || e.Offset == 0 && strings.Contains(command, "OFFSET") || e.Cause == CauseSplit && e.parts == "" {
		return ""
	}
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	command = "(umask 077; " + command + ")" // the result holds the cluster's Secrets
	return strings.NewReplacer("PARTS", e.parts, "IN", untrusted.Quote(path), "OUT", untrusted.Quote(path+".out"), "OFFSET", strconv.FormatInt(e.Offset, 10)).Replace(command)
}
