// Package opensearch tests `novatui events` against a real OpenSearch without the security plugin. It looks for
// the program opensearch in the directory $NOVATUI_TEST_OPENSEARCH, or else in PATH, and expects conda-forge's layout.
package opensearch
