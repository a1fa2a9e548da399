package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	repository = os.DirFS("../..")

	fencedCode = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode = regexp.MustCompile("`[^`\n]*`")
	linkTarget = regexp.MustCompile(`(?m)\]\(([^)\s]+)\)|^\[[^\]]+\]: +(\S+)`)
	heading    = regexp.MustCompile(`(?m)^#+ +(.+)$`)
	// notInAnchor is what GitHub drops from a heading.
	notInAnchor = regexp.MustCompile(`[^\pL\d _-]`)
)

// link is a relative link, with its file as a path from the top of the repository.
type link struct{ page, file, anchor string }

func TestLinksResolve(t *testing.T) {
	for _, l := range listLinks(t) {
		if _, err := fs.Stat(repository, l.file); err != nil {
			t.Errorf("%s links to %s, which does not exist", l.page, l.file)
		} else if l.anchor != "" && !slices.Contains(listAnchors(readPage(t, l.file)), l.anchor) {
			t.Errorf("%s links to %s#%s, but that page has no such heading", l.page, l.file, l.anchor)
		}
	}
}

func TestPicturesAreLinkedAndGenerated(t *testing.T) {
	generated := []string{"docs/pictures/" + recording}
	for _, name := range manualScreens {
		generated = append(generated, "docs/pictures/"+name+".svg")
	}
	slices.Sort(generated)
	committed, links := listFiles(t, "docs", ".svg"), listLinks(t)
	if !slices.Equal(committed, generated) {
		t.Errorf("the repository has %q, but make pictures writes %q", committed, generated)
	}
	for _, picture := range committed {
		if !slices.ContainsFunc(links, func(l link) bool { return l.file == picture }) {
			t.Errorf("no page shows %s", picture)
		}
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	const index = "docs/README.md"
	links := listLinks(t)
	for _, page := range listFiles(t, "docs", ".md") {
		if page != index && !slices.Contains(links, link{page: index, file: page}) {
			t.Errorf("%s does not list %s", index, page)
		}
	}
}

// listFiles returns the files with an extension below a directory. It skips hidden directories and those of builds.
func listFiles(t *testing.T, dir, extension string) []string {
	t.Helper()
	var files []string
	err := fs.WalkDir(repository, dir, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || file == dir:
			return err
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || file == "bin" || file == "dist"):
			return fs.SkipDir
		case path.Ext(file) == extension:
			files = append(files, file)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("no %s file was found below %s: %v", extension, dir, err)
	}
	return files
}

func listLinks(t *testing.T) []link {
	t.Helper()
	var links []link
	for _, page := range listFiles(t, ".", ".md") {
		for _, match := range linkTarget.FindAllStringSubmatch(inlineCode.ReplaceAllString(readPage(t, page), ""), -1) {
			file, anchor, _ := strings.Cut(match[1]+match[2], "#")
			switch {
			case file == "":
				links = append(links, link{page, page, anchor})
			case !strings.Contains(file, ":"):
				links = append(links, link{page, path.Join(path.Dir(page), file), anchor})
			}
		}
	}
	return links
}

// readPage returns a page without its code blocks, whose comments look like headings.
func readPage(t *testing.T, page string) string {
	t.Helper()
	text, err := fs.ReadFile(repository, page)
	if err != nil {
		t.Fatal(err)
	}
	return fencedCode.ReplaceAllString(string(text), "")
}

// listAnchors returns the anchors that GitHub gives to the headings of a page. It numbers those that repeat.
func listAnchors(text string) []string {
	var anchors []string
	seen := map[string]int{}
	for _, match := range heading.FindAllStringSubmatch(text, -1) {
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		if n := seen[anchor]; n > 0 {
			anchors = append(anchors, fmt.Sprintf("%s-%d", anchor, n))
		} else {
			anchors = append(anchors, anchor)
		}
		seen[anchor]++
	}
	return anchors
}
