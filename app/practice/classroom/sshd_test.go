package classroom

import (
	"net"
	"strings"
	"testing"
)

func TestCheckPort(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := CheckPort(t.Context(), l.Addr().String()); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("a port that is taken: %v", err)
	}
}

func TestMemoryFree(t *testing.T) {
	const meminfo = "MemTotal:       24683580 kB\nMemFree:        22530832 kB\nMemAvailable:   23886712 kB\n"
	if free, known := parseMemAvailable([]byte(meminfo)); !known || free != 23886712<<10 {
		t.Errorf("%d, %t", free, known)
	}
	if _, known := parseMemAvailable([]byte("MemTotal: 1 kB\n")); known {
		t.Error("it knows what does not stand there")
	}
}
